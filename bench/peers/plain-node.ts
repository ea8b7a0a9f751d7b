/** Node without Sheaf as a peer, and the library that its scripts share with the datasets. */

import type { Contender, FoundTool, Tool } from "../suite.ts";
import { compilePeer, installPackage, type PeerFolders } from "./packages.ts";

export class PlainNode implements Tool {
  readonly name = "node";
  #script = "";
  readonly #folders: PeerFolders;

  constructor(folders: PeerFolders) {
    this.#folders = folders;
  }

  find(): FoundTool {
    if (!installPackage("ua-parser-js", this.#folders))
      return { absent: "ua-parser-js could not be installed" };
    this.#script = compilePeer("node-pipelines", this.#folders);
    return { version: process.version };
  }

  pipeline(name: string): Contender {
    return {
      id: this.name,
      label: "a plain Node script",
      tool: this,
      command: ({ output }) => ({ argv: [process.execPath, this.#script, name, output] }),
      output: ({ output }) => [output],
    };
  }
}
