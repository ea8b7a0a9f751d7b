/**
 * Binary output: only the values, one after another, for formats that are neither lines nor JSON.
 * The bytes are copied from the merge into the part without being decoded.
 */

import { checkArity } from "../../api/arity.ts";
import { checkNames } from "../../api/format-options.ts";
import { type BuiltinOutput, builtinOutput, gzipOption } from "../../api/output.ts";
import { layoutFormatter } from "../text/text-layout.ts";

const NAME = "bytesOutput()";

/** Options of `bytesOutput`. */
export interface BytesOutputOptions {
  /** Compress the parts with gzip: `part-00000.gz`. */
  readonly gzip?: boolean;
}

/**
 * Writes only the values, one after another, without separators. Values of the codec `bytes()` are
 * copied unchanged; those of other codecs are written as the text that `textOutput()` would write.
 *
 * @throws SheafError `JOB_INVALID` for an unknown option.
 * @example
 * ```ts
 * import { bytes, bytesOutput, defineJob, fixedRecords, identity, range } from "sheaf";
 *
 * // Sorts records of 100 bytes by their first 10.
 * export default defineJob({
 *   input: fixedRecords({ bytes: 100 }),
 *   intermediate: { key: bytes(), value: bytes() },
 *   partition: range(),
 *   map: (_position, record, emit) => emit(record.slice(0, 10), record),
 *   reduce: identity,
 *   output: bytesOutput(),
 * });
 * ```
 */
export function bytesOutput<K, V>(options: BytesOutputOptions = {}): BuiltinOutput<K, V> {
  checkArity("bytesOutput()", arguments, 1);
  checkNames(NAME, options, ["gzip"]);
  return builtinOutput({
    name: NAME,
    compression: gzipOption(NAME, options),
    formatter: (codecs) => layoutFormatter(codecs, { key: false, value: true }),
  });
}
