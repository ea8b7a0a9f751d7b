/**
 * Recovers the exact bytes of the input names on the command line. Node decodes its arguments as
 * UTF-8 and replaces invalid bytes by U+FFFD, so two names may become equal. Linux still has their
 * bytes.
 */

import { readFileSync } from "node:fs";
import { mayHaveLostBytes, portablePath, textOfBytes } from "../../base/paths/path-bytes.ts";
import { absoluteInput } from "../../cluster/client/cluster-paths.ts";

const COMMAND_LINE = "/proc/self/cmdline";

/**
 * Replaces each input name that is not UTF-8 by a `file:` URL. Only Linux provides the bytes. On
 * other systems the inputs stay as they are, and the run looks for a file whose name Node decodes
 * to the same text.
 */
export function exactInputs(inputs: readonly string[], cwd: string): readonly string[] {
  const exact = new Map<string, string[]>();
  for (const word of commandLine()) {
    const read = word.toString();
    if (mayHaveLostBytes(read)) exact.set(read, [...(exact.get(read) ?? []), textOfBytes(word)]);
  }
  return inputs.map((input) => {
    const text = exact.get(input)?.shift() ?? input;
    return text === input ? input : portablePath(absoluteInput(text, cwd));
  });
}

function commandLine(): Buffer[] {
  let bytes: Buffer;
  try {
    bytes = readFileSync(COMMAND_LINE);
  } catch {
    return [];
  }
  const words: Buffer[] = [];
  for (let start = 0; start < bytes.length;) {
    const end = bytes.indexOf(0, start);
    words.push(bytes.subarray(start, end === -1 ? bytes.length : end));
    start = end === -1 ? bytes.length : end + 1;
  }
  return words;
}
