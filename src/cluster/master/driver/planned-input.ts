/**
 * The list of a job's input files, as a text that is stored with the output until the output is
 * published. The driver of another leader plans the job again for exactly these files. If it listed
 * the input again, some files might have grown, new ones might be there, and all might have other
 * inodes on that machine.
 *
 *     {"format":1,"files":2}
 *     a thousand files as JSON, deflated, in base64; and so on
 */

import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { InputFile } from "../../../api/input.ts";
import type { OutputCommitter } from "../../../files/commit/output-committer.ts";

const FORMAT = 1;
const FILES_PER_LINE = 1000;

export interface PlannedInput {
  /** For each input of the job. */
  readonly files: readonly (readonly InputFile[])[];
}

/** The first line. */
interface Head {
  readonly format: number;
  /** The number of files. */
  readonly files: number;
  /** How many of them each input has; absent if there is one input. */
  readonly counts?: readonly number[];
}

/** The input that an earlier driver has stored, if it can be read. */
export async function readInput(committer: OutputCommitter): Promise<PlannedInput | undefined> {
  const text = await committer.keptInput();
  return text === undefined ? undefined : unpackInput(text);
}

/** Stores the input. If two drivers race, both continue with the list that was stored first. */
export async function keepInput(
  committer: OutputCommitter,
  input: PlannedInput,
): Promise<PlannedInput> {
  if (await committer.keepInput(packInput(input))) return input;
  return (await readInput(committer)) ?? input;
}

export function packInput({ files: inputs }: PlannedInput): Buffer {
  const files = inputs.flat();
  const counts = inputs.length === 1 ? {} : { counts: inputs.map(({ length }) => length) };
  const head: Head = { format: FORMAT, files: files.length, ...counts };
  const lines = [Buffer.from(JSON.stringify(head))];
  for (let i = 0; i < files.length; i += FILES_PER_LINE) {
    const packed = deflateRawSync(JSON.stringify(files.slice(i, i + FILES_PER_LINE)), { level: 1 });
    lines.push(Buffer.from(`\n${packed.toString("base64")}`));
  }
  return Buffer.concat(lines);
}

/**
 * Undefined if the text is incomplete, for example after a power failure, or if a later version
 * wrote it.
 */
export function unpackInput(text: string): PlannedInput | undefined {
  try {
    const [first, ...lines] = text.split("\n");
    const head = JSON.parse(first!) as Head;
    if (head.format !== FORMAT) return undefined;
    const files: InputFile[] = [];
    for (const line of lines) {
      const unpacked = inflateRawSync(Buffer.from(line, "base64")).toString();
      for (const file of JSON.parse(unpacked) as InputFile[]) files.push(file);
    }
    if (files.length !== head.files) return undefined;
    const { counts = [files.length] } = head;
    return { files: counts.map((count) => files.splice(0, count)) };
  } catch {
    return undefined;
  }
}
