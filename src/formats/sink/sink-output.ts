/**
 * Output into a system of the user, such as a database or an API. A reduce attempt first writes the
 * results of its partition to a private file. When all of them are there, it hands them to the
 * job's function in batches. So a transaction lasts only while the results are written, and a
 * reduce that fails earlier never starts a transaction.
 *
 * What always holds: an attempt succeeds only after the function has returned. Each attempt of a
 * partition gets the same records in the same batches, and the same id.
 */

import { checkArity } from "../../api/arity.ts";
import { checkNames } from "../../api/format-options.ts";
import { type BuiltinOutput, builtinOutput, type SinkPart } from "../../api/output.ts";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";

const NAME = "sinkOutput()";
const BATCH_RECORDS_DEFAULT = 1000;
const BATCH_RECORDS_MAX = 1_000_000;

/** Options of `sinkOutput`. */
export interface SinkOutputOptions<K, V> {
  /**
   * Writes the results of one partition. `batches` gives them in order, as lists of `[key, value]`.
   * The part counts as written when the function returns, so commit before that. If it throws, or
   * if its machine dies, the part is written again by another attempt.
   */
  readonly write: (
    batches: AsyncIterable<readonly (readonly [key: K, value: V])[]>,
    part: SinkPart,
  ) => Promise<void> | void;
  /** Records in a batch, 1 to 1,000,000; 1000 by default. Batches also end at 4 MB. */
  readonly batchRecords?: number;
}

/**
 * Hands the results to a function that writes them into a database, to an API, or anywhere else.
 * The output folder then holds only the manifest, skipped records and console logs.
 *
 * `write` is called once for each partition. It is called again if an attempt fails, if its machine
 * dies, or if a slow attempt gets a backup. Each call for a partition gets the same `part.id` and
 * the same records. So each record is written once if the sink does two things in one transaction:
 * it stores `part.id` beside the rows, and writes nothing if that id is there already.
 *
 * @throws SheafError `JOB_INVALID` for invalid options.
 * @example
 * ```ts
 * import { defineJob, int, sinkOutput, string, sum, text, words } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const word of words(line)) emit(word, 1);
 *   },
 *   combine: sum,
 *   reduce: sum,
 *   output: sinkOutput({
 *     // For SQLite and PostgreSQL, see docs/how-to/sinks.md.
 *     async write(batches, { id }) {
 *       for await (const batch of batches) console.log(`part ${id}:`, batch.length, "records");
 *     },
 *   }),
 * });
 * ```
 */
export function sinkOutput<K, V>(options: SinkOutputOptions<K, V>): BuiltinOutput<K, V> {
  checkArity("sinkOutput()", arguments, 1);
  checkNames(NAME, options ?? {}, ["write", "batchRecords"]);
  const { write, batchRecords = BATCH_RECORDS_DEFAULT } = options ?? {};
  if (typeof write !== "function") {
    throw invalid("takes write, a function that writes the results of a partition.");
  }
  const isCount = Number.isSafeInteger(batchRecords) && batchRecords >= 1;
  if (!isCount || batchRecords > BATCH_RECORDS_MAX) {
    throw invalid(
      `cannot take batchRecords ${show(batchRecords)}: it must be an integer from 1 to 1,000,000.`,
    );
  }
  return builtinOutput({
    name: NAME,
    compression: "none",
    formatter: () => ({ write() {} }),
    sink: { write, batchRecords },
  });
}

function invalid(reason: string): SheafError {
  return jobInvalid(`${NAME} ${reason}`);
}
