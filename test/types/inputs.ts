/**
 * The uses of inputs that the compiler must accept, and those that it must refuse. `tsc` checks
 * this file, and nothing here runs.
 */

import * as v from "valibot";
import {
  type ByteView,
  csv,
  defineJob,
  files,
  fixedRecords,
  type InputFormat,
  type InputPiece,
  identity,
  int,
  located,
  ndjson,
  type Position,
  parquet,
  type SourcePosition,
  source,
  string,
  sum,
  text,
  words,
} from "../../src/index.ts";

/** Compiles only if the two types are the same. */
type Same<A, B> =
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
function same<A, B>(_equal: Same<A, B>): void {}

const lines = text();
same<typeof lines, InputFormat<Position, string>>(true);
const latin1 = text({ encoding: "latin1", invalid: "replace", lineBytesMax: 1000 });
same<typeof latin1, InputFormat<Position, string>>(true);
const strings = text({ as: "string" });
same<typeof strings, InputFormat<Position, string>>(true);
const views = text({ as: "bytes", lineBytesMax: 1000 });
same<typeof views, InputFormat<Position, ByteView>>(true);
const exactLines = text({ exact: true, encoding: "latin1" });
same<typeof exactLines, InputFormat<Position, string>>(true);
const exactViews = text({ as: "bytes", exact: true });
same<typeof exactViews, InputFormat<Position, ByteView>>(true);
const anything = ndjson();
same<typeof anything, InputFormat<Position, unknown>>(true);
const pages = ndjson<{ url: string }>({ lineBytesMax: 1000 });
same<typeof pages, InputFormat<Position, { url: string }>>(true);
const nested = parquet<{ tags: string[] }>();
same<typeof nested, InputFormat<Position, { tags: string[] }>>(true);
const checked = ndjson(
  v.object({ url: v.string(), size: v.pipe(v.string(), v.transform(Number)) }),
);
same<typeof checked, InputFormat<Position, { url: string; size: number }>>(true);
const picked = ndjson({
  columns: { url: "string", size: "int?", tags: "json", id: { column: "user-id", type: "bigint" } },
});
same<
  typeof picked,
  InputFormat<Position, { url: string; size: number | undefined; tags: unknown; id: bigint }>
>(true);
const documents = files();
same<typeof documents, InputFormat<string, string>>(true);
const blobs = files({ as: "bytes" });
same<typeof blobs, InputFormat<string, Uint8Array>>(true);
const records = fixedRecords({ bytes: 100 });
same<typeof records, InputFormat<Position, ByteView>>(true);

const texts = csv();
same<typeof texts, InputFormat<Position, Record<string, string>>>(true);
const tabbed = csv({ separator: "\t", header: false });
same<typeof tabbed, InputFormat<Position, Record<string, string>>>(true);
const sales = csv({
  columns: {
    customer: "string",
    date: "date",
    amount: { column: "Amount (EUR)", type: "number" },
    id: "bigint",
    paid: "boolean?",
    note: { column: 7, type: "string?" },
  },
  decimal: ",",
});
same<
  typeof sales,
  InputFormat<
    Position,
    {
      customer: string;
      date: Date;
      amount: number;
      id: bigint;
      paid: boolean | undefined;
      note: string | undefined;
    }
  >
>(true);
const rows = csv(v.object({ url: v.string(), size: v.pipe(v.string(), v.transform(Number)) }), {
  separator: ";",
});
same<typeof rows, InputFormat<Position, { url: string; size: number }>>(true);
const listedRows = source({
  pieces: () => [{ from: 0, to: 1000 }],
  async *read({ from }) {
    yield { id: from, name: "x" };
  },
});
type Range = { from: number; to: number };
same<typeof listedRows, InputFormat<SourcePosition<Range>, { id: number; name: string }>>(true);
const listed = source({
  pieces: async (inputs) => inputs.map(({ path }) => path),
  locate: (path) => [path.slice(0, 3)],
  read: async (path) => [path.length],
});
same<typeof listed, InputFormat<SourcePosition<string>, number>>(true);
const batches = source({
  pieces: () => [1, 2],
  *readBatches(page) {
    yield [{ page }];
  },
});
same<typeof batches, InputFormat<SourcePosition<number>, { page: number }>>(true);
// @ts-expect-error A batch is an array.
source({ pieces: () => [1], readBatches: () => [1] });
const whole = source({ read: () => [1] });
same<typeof whole, InputFormat<SourcePosition<unknown>, number>>(true);

const near = located(text({ as: "bytes" }), (piece) => {
  same<typeof piece, InputPiece>(true);
  return [piece.path, String(piece.end - piece.start)];
});
same<typeof near, InputFormat<Position, ByteView>>(true);

// @ts-expect-error Hosts are a list.
located(text(), () => "host-1");
// @ts-expect-error Where the input is must be known at once.
located(text(), async () => ["host-1"]);
// @ts-expect-error Views of bytes have no encoding.
text({ as: "bytes", encoding: "latin1" });
// @ts-expect-error An encoding is a text.
text({ encoding: 1252 });
// @ts-expect-error No such option.
text({ maxLineBytes: 3 });
// @ts-expect-error Whole files as bytes have no encoding.
files({ as: "bytes", invalid: "replace" });
// @ts-expect-error The length is needed.
fixedRecords({});
// @ts-expect-error No such type.
csv({ columns: { amount: "decimal" } });
// @ts-expect-error No such type of a column with another name.
csv({ columns: { amount: { column: "Amount", type: "decimal" } } });
// @ts-expect-error No such option.
csv({ delimiter: ";" });
// @ts-expect-error A schema has the columns.
csv(v.object({ url: v.string() }), { columns: { url: "string" } });
// @ts-expect-error A schema is not an option.
ndjson({ schema: v.string() });
// @ts-expect-error No such type of a property.
ndjson({ columns: { size: "integer" } });

/** `map` gets the types of the format. */
export const counted = defineJob({
  input: text({ as: "bytes" }),
  intermediate: { key: string(), value: int() },
  map(position, line, emit) {
    same<typeof position, Position>(true);
    same<typeof line, ByteView>(true);
    for (const word of words(line)) emit(word, position.offset);
    // @ts-expect-error A view is no string.
    line.split(" ");
    // @ts-expect-error A position is read, not written.
    position.offset = 3;
  },
  reduce: sum,
});

/** A schema types the value. */
export const hosts = defineJob({
  input: checked,
  intermediate: { key: string(), value: int() },
  map(_position, page, emit) {
    emit(page.url, page.size);
    // @ts-expect-error The schema knows no such property.
    emit(page.host, 1);
  },
  reduce: sum,
});

/** The named columns determine the type of the row. */
export const revenue = defineJob({
  input: csv({ columns: { customer: "string", amount: "number?" } }),
  intermediate: { key: string(), value: int() },
  map(_position, row, emit) {
    same<typeof row, { customer: string; amount: number | undefined }>(true);
    emit(row.customer, row.amount ?? 0);
    // @ts-expect-error The cell may be empty.
    emit(row.customer, row.amount);
    // @ts-expect-error No such column.
    emit(row.date, 1);
  },
  reduce: sum,
});

/** A format may be chosen by the params. */
export const chosen = defineJob({
  params: v.object({ encoding: v.picklist(["utf-8", "latin1"]) }),
  input: (params) => text({ encoding: params.encoding }),
  intermediate: { key: string(), value: string() },
  map(position, line, emit) {
    emit(position.path, line);
  },
  reduce: identity,
});
