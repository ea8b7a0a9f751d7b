/**
 * The types of output formats in a job: `line` and `record` get theirs from the job, in any order
 * of its fields. `tsc` checks this file, and nothing here runs.
 */

import type { Codec, KeyCodec } from "../../src/api/codec/codec.ts";
import { identity, sum } from "../../src/api/functions.ts";
import type { InputFormat } from "../../src/api/input.ts";
import { defineJob } from "../../src/api/job.ts";
import type { OutputFormat } from "../../src/api/output.ts";
import type { Schema } from "../../src/api/params.ts";
import { csvOutput } from "../../src/formats/csv/write/csv-output.ts";
import { bytesOutput } from "../../src/formats/fixed-records/bytes-output.ts";
import { ndjsonOutput } from "../../src/formats/json/ndjson-output.ts";
import { parquetOutput } from "../../src/formats/parquet/write/parquet-output.ts";
import { sinkOutput } from "../../src/formats/sink/sink-output.ts";
import { textOutput } from "../../src/formats/text/text-output.ts";

declare const text: () => InputFormat<number, string>;
declare const string: () => KeyCodec<string, string | Uint8Array>;
declare const int: () => KeyCodec<number>;
declare const date: () => Codec<Date>;
declare const pair: () => KeyCodec<[string, Date]>;
declare const object: () => Codec<{ total: number }>;
declare const schema: Schema<unknown, { digits: number }>;
declare const same: <A, B extends A>(b: B) => A extends B ? true : false;

const counts = {
  input: text(),
  intermediate: { key: string(), value: int() },
};

export const typesComeFromTheIntermediate = defineJob({
  ...counts,
  map: (_position, line, emit) => emit(line, 1),
  reduce: sum,
  output: textOutput({
    line(key, value) {
      same<string, typeof key>(key) satisfies true;
      same<number, typeof value>(value) satisfies true;
      return key + value;
    },
  }),
});

export const typesComeFromTheResultWhereThereIsOne = defineJob({
  ...counts,
  result: date(),
  map: (_position, line, emit) => emit(line, 1),
  reduce(_key, values, emit) {
    for (const value of values) emit(new Date(value));
  },
  output: ndjsonOutput({ record: (key, value) => [key.length, value.toISOString()] }),
});

export const theOrderOfTheFieldsIsFree = defineJob({
  output: textOutput({ gzip: true, line: (key, value) => key.padEnd(9) + value.toFixed(1) }),
  reduce(_key, values, emit) {
    for (const value of values) emit(value);
  },
  map: (_position, line, emit) => emit(line, 1),
  intermediate: { value: int(), key: string() },
  input: text(),
});

export const aFunctionOfTheParamsKnowsThemToo = defineJob({
  ...counts,
  params: schema,
  map: (_position, line, emit) => emit(line, 1),
  reduce: sum,
  output: (params) =>
    textOutput({ line: (key, value) => key.trim() + value.toFixed(params.digits) }),
});

export const formatsWithoutFunctionsFitAnyJob = [
  defineJob({ ...counts, map() {}, reduce: identity, output: textOutput() }),
  defineJob({ ...counts, map() {}, reduce: identity, output: textOutput({ only: "keys" }) }),
  defineJob({ ...counts, map() {}, reduce: identity, output: ndjsonOutput({ gzip: true }) }),
  defineJob({ ...counts, map() {}, reduce: identity, output: () => ndjsonOutput() }),
  defineJob({ ...counts, map() {}, reduce: identity, output: bytesOutput({ gzip: true }) }),
];

export const aFormatMayBeMadeOutsideTheJob: OutputFormat<string, number> = textOutput({
  line: (key: string, value: number) => key + value,
});

const sales = {
  input: text(),
  intermediate: { key: pair(), value: int() },
  map() {},
  reduce: sum,
};

export const columnsNameTheFieldsOfKeyAndValue = [
  defineJob({ ...counts, map() {}, reduce: sum, output: csvOutput({ columns: ["word", "n"] }) }),
  defineJob({ ...sales, output: csvOutput({ columns: ["customer", "month", "revenue"] }) }),
  defineJob({ ...sales, output: () => csvOutput({ columns: ["customer", "month", "revenue"] }) }),
];

export const rowsGetTheirTypesFromTheJob = defineJob({
  ...sales,
  result: object(),
  reduce: (_key, _values, emit) => emit({ total: 5 }),
  output: csvOutput({
    columns: ["customer", "year", "total"],
    row: ([customer, month], { total }) => [customer.trim(), month.getFullYear(), total.toFixed(2)],
  }),
});

export const columnsOfParquetHaveKinds = [
  defineJob({ ...sales, output: parquetOutput({ columns: ["customer", "month", "revenue"] }) }),
  defineJob({
    ...sales,
    output: parquetOutput({
      columns: { customer: "string", month: "date" },
      row: ([customer, month]) => ({ customer, month }),
    }),
  }),
];

export const aSinkGetsKeysAndValues = defineJob({
  ...sales,
  output: sinkOutput({
    async write(batches, { id }) {
      for await (const batch of batches) {
        for (const [[customer, month], revenue] of batch) {
          same<string, typeof customer>(customer) satisfies true;
          same<number, typeof revenue>(revenue) satisfies true;
          console.log(id.length, month.getTime());
        }
      }
    },
  }),
});

// @ts-expect-error: a name is missing.
defineJob({ ...sales, output: parquetOutput({ columns: ["customer", "month"] }) });
defineJob({
  ...sales,
  output: parquetOutput({
    // @ts-expect-error: a customer is text.
    columns: { customer: "int" },
    // @ts-expect-error: likewise.
    row: ([customer]) => ({ customer }),
  }),
});

// @ts-expect-error: a name is missing.
defineJob({ ...sales, output: csvOutput({ columns: ["customer", "month"] }) });
// @ts-expect-error: there is one name too many.
defineJob({ ...sales, output: csvOutput({ columns: ["customer", "month", "revenue", "more"] }) });
// @ts-expect-error: an object is no cell.
defineJob({ ...sales, result: object(), output: csvOutput({ columns: ["a", "b", "c"] }) });
// @ts-expect-error: there is a cell for each column.
defineJob({ ...sales, output: csvOutput({ columns: ["a", "b"], row: ([a]) => [a] }) });

defineJob({
  ...counts,
  map() {},
  reduce: sum,
  // @ts-expect-error: the keys of this job are strings.
  output: textOutput({ line: (key: number) => key.toFixed() }),
});
defineJob({
  ...counts,
  map() {},
  reduce: sum,
  // @ts-expect-error: the values of this job are numbers.
  output: ndjsonOutput({ record: (_key, value) => value.toISOString() }),
});
// @ts-expect-error: a line is a string.
textOutput({ line: () => 5 });
// @ts-expect-error: a line of one's own leaves nothing to choose.
textOutput({ only: "keys", line: () => "" });
// @ts-expect-error: "only" takes "keys" or "values".
textOutput({ only: "value" });
// @ts-expect-error: the values are all that it writes.
bytesOutput({ only: "values" });
// @ts-expect-error: NDJSON has records, not lines.
ndjsonOutput({ line: () => "" });
