import * as fc from "fast-check";
import { expect, test } from "vitest";
import { counted } from "../../../../../test/support/fast-paths.ts";
import { lifted } from "../../../../../test/support/lifted.ts";
import { rowRange, valueAt } from "../../../../api/batch.ts";
import { ProgressCells } from "../../../task/progress.ts";
import { asBatch, asColumn } from "../batches/columns.ts";
import { Vector } from "../vectors/vector.ts";
import { compiledMap } from "./compiled-map.ts";

const WIDTH = 40;
/** `#` is the index of the field. */
const FIELDS = [
  "(r.n# ?? 0) * 2",
  "r.n# > 3 ? 'high' : 'low'",
  "r.s#?.toUpperCase() ?? 'NONE'",
  "r.n# > 3 ? r.s# : null",
  "r.s#?.split('-')[1]",
  "r.s#?.match(/^([a-z]+)-/)?.[1]",
  "r.id + ':' + r.n#",
  "r.n0 + r.n#",
  "r.at.getUTCDate() + #",
];

function recordOf(id: number) {
  const cells = Array.from({ length: WIDTH }, (_, at) => [
    [`n${at}`, (id + at) % 7 || undefined],
    [`s${at}`, (id + at) % 11 ? `aé-${(id * at) % 5}` : undefined],
  ]);
  return { id, at: new Date(id * 4e7), ...Object.fromEntries(cells.flat()) };
}

const RECORDS = Array.from({ length: 300 }, (_, id) => recordOf(id));

/** The results of the rows that the compiled map has taken, and those of the function. */
async function resultsOf(fields: readonly string[], records: readonly object[] = RECORDS) {
  const parts = fields.map((it, at) => `f${at}: ${it.replaceAll("#", `${at}`)}`);
  const { functions, e } = await lifted("", `(r) => ({ ${parts} })`);
  const vector = new Vector();
  for (const record of records) vector.add(record);
  const batch = asBatch(vector.slice(0, records.length), rowRange(0, records.length));
  const host = { progress: new ProgressCells(), scope: {} };
  const result = compiledMap(e, host, { mayCopy: true })(batch, 0)!;
  const found = Array.from(result.rows, (row) => valueAt(asColumn(result), row));
  expect(found).toStrictEqual(records.slice(0, found.length).map((it) => functions[0]!(it, {})));
  return found;
}

test("a wide map gives the same results in several loops", async () => {
  const divided = counted("divided loop");
  const field = fc.oneof(
    { weight: 12, arbitrary: fc.constantFrom(...FIELDS.slice(0, 6)) },
    fc.constantFrom(...FIELDS),
  );
  await fc.assert(
    fc.property(fc.array(field, { minLength: WIDTH, maxLength: WIDTH }), async (fields) => {
      expect(await resultsOf(fields)).toHaveLength(RECORDS.length);
    }),
    { numRuns: 15 },
  );
  expect(divided.rows).toBeGreaterThan(5 * RECORDS.length);
});

test("all loops complete the rows before the first one that fails in any of them", async () => {
  const fields: string[] = Array(WIDTH).fill(FIELDS[0]);
  fields[12] = "Number(BigInt(r.id === 250 ? 0.5 : 1))";
  fields[25] = "Number(BigInt(r.late))";
  const records = RECORDS.map((it) => ({ ...it, late: it.id === 200 ? 0.5 : 1 }));
  expect(await resultsOf(fields, records)).toHaveLength(200);
});

test("they end together once the results are large", async () => {
  const fields: string[] = Array(WIDTH).fill(FIELDS[0]);
  fields[0] = "r.long + r.id";
  const records = RECORDS.map((it) => ({ ...it, long: "x".repeat(40_000) + it.id }));
  expect(await resultsOf(fields, records)).toHaveLength(128);
});

test("a map that stores the parts of long texts takes as many rows as it has room for", async () => {
  const fields: string[] = Array(WIDTH).fill(FIELDS[0]);
  fields[0] = "r.text.split(' ')";
  const records = RECORDS.map((it) => ({ ...it, text: `${"a ".repeat(400)}${it.id}` }));
  expect((await resultsOf(fields, records)).length).toBeGreaterThan(30);
});
