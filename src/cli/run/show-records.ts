/** Prints the first records of a result on standard output, for `sheaf run --show`. */

import { jsonText } from "../../api/json/json-text.ts";
import type { JobResult } from "../../api/results/report.ts";
import { spellFor } from "../../base/wording/controls.ts";
import { findInputFiles } from "../../files/find/find-input-files.ts";
import { text } from "../../formats/text/text.ts";
import type { Dependencies } from "../dependencies.ts";
import { type Findings, triedRecords } from "../peek/peeked-file.ts";

/** The longest line that is shown whole. */
const LINE_CHARS_MAX = 10_000;

/** Prints the first `count` lines of the parts, in their order. A record of Parquet becomes JSON. */
export async function showRecords(
  { output, parts }: JobResult,
  count: number,
  { stdout, stderr, cwd }: Dependencies,
): Promise<void> {
  if (parts.every(({ records }) => records === 0)) return;
  const files = (await findInputFiles([output], cwd)).filter(({ sizeBytes }) => sizeBytes > 0);
  let left = count;
  for (const file of files) {
    if (left === 0) return;
    let lines = await triedRecords(() => text(), { file }, left);
    if (lines instanceof Error) {
      const { peekFile } = await import("../peek/peek-file.ts");
      const { columns, records = [] } = await peekFile(file).catch(() => ({}) as Partial<Findings>);
      if (columns === undefined) {
        stderr.write(`The result is not text. To see its records: sheaf peek ${output}\n`);
        return;
      }
      lines = records.slice(0, left).map((record) => jsonText(record));
    }
    for (const line of lines as string[])
      stdout.write(`${spellFor(stdout, line.slice(0, LINE_CHARS_MAX))}\n`);
    left -= lines.length;
  }
}
