/** A folder for tests of `sheaf replay`. */

import { expect } from "vitest";
import { Command, type Ended } from "./command.ts";
import { RunFolder } from "./run-folder.ts";

/** A folder whose runs are kept in it. */
export class KeptFolder extends RunFolder {
  async sheaf(words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Ended> {
    const history = { SHEAF_HISTORY: this.at("history") };
    const all = { ...process.env, ...history, ...env };
    return await new Command(this.path, words, false, all).ended();
  }

  /**
   * Runs a job that fails, and gives the words of the command that its error names. Each retry
   * starts a thread, so there is none unless `flags` ask for it.
   */
  async failure(...flags: readonly string[]): Promise<string[]> {
    const words = ["run", "job.ts", "in", "-o", "out", "-q", "--max-attempts", "1", ...flags];
    const { code, stderr } = await this.sheaf(words);
    expect(code).toBe(1);
    const command = /in a debugger if you like: sheaf (replay .+)$/m.exec(stderr)?.[1];
    expect(stderr).toContain(`${command}`);
    return command!.split(" ");
  }
}
