/**
 * Decides whether an output is a folder of parts or one file, from its name, the job's format and
 * the option `oneFile`.
 *
 * Table and document formats write one file if the name has an extension: `report.csv`. Text,
 * NDJSON and bytes write a folder, whatever its name, unless `oneFile` is set.
 */

import { basename } from "node:path";
import type { OutputFormat } from "../../api/output.ts";
import { usage } from "../../base/error.ts";
import { joinFramed, readPart } from "../../files/commit/one-file/join-parts.ts";
import type { JoinParts } from "../../files/commit/one-file/output-file.ts";
import { STANDARD_STREAM } from "../../files/commit/one-file/standard-output.ts";

/** A file extension, such as `.csv` or `.json.gz`. The number at the end of `v1.2` is not one. */
const ENDING = /[^/\\]\.[A-Za-z][A-Za-z0-9]{0,9}$/;

/** Whether the name of an output has a file extension. */
export function hasEnding(output: string): boolean {
  return ENDING.test(output);
}

/** Whether the output is one file. `output` is as the user wrote it. */
export function isOneFile(
  output: string,
  format: OutputFormat<unknown, unknown>,
  oneFile: boolean | undefined,
): boolean {
  const isFile = oneFile ?? (format.isFile === true && hasEnding(output));
  if (output === STANDARD_STREAM) return true;
  if (isFile) checkName(output, format);
  return isFile;
}

/** The ending of the parts in a folder; undefined without `partEndings`. */
export function endingOf(
  { ending = "bin", sink }: OutputFormat<unknown, unknown>,
  partEndings: boolean | undefined,
): string | undefined {
  if (partEndings !== true || sink !== undefined) return undefined;
  if (/^(?!gz$)[a-z0-9]{1,16}$/.test(ending)) return ending;
  throw usage(
    `An output format cannot have the extension "${ending}": write it as "csv" or "avro".`,
  );
}

/** How the parts are joined. */
export function joinOf(format: OutputFormat<unknown, unknown>): JoinParts {
  if (format.join === undefined) return joinFramed(format.frame, format.compression);
  return (parts) =>
    format.join!(
      parts.map(({ path, records, bytes }) => {
        return { records, bytes, read: (start, end) => readPart({ path, bytes }, start, end) };
      }),
    );
}

/** Checks the name of a single-file output. It must end with `.gz` exactly if it is compressed. */
function checkName(output: string, { name, compression }: OutputFormat<unknown, unknown>): void {
  if (/[/\\]$/.test(output)) {
    throw usage(`Cannot write one file to ${output}, which is the name of a folder.`);
  }
  const isGzip = /\.gz$/i.test(output);
  if (isGzip === (compression === "gzip")) return;
  const call = name.replace("()", isGzip ? "({ gzip: true })" : "");
  throw usage(
    isGzip
      ? `Cannot write ${basename(output)}: the job's output is not compressed. Write ${call} in the ` +
          "job, or leave out .gz."
      : `Cannot write ${basename(output)}: the job's output is compressed. Name it ` +
          `${basename(output)}.gz, or leave out gzip: true in the job.`,
  );
}
