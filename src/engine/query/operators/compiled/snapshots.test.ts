import { expect, test } from "vitest";
import { lifted } from "../../../../../test/support/lifted.ts";
import { rowRange, valueAt } from "../../../../api/batch.ts";
import { ProgressCells } from "../../../task/progress.ts";
import { speculationOf } from "../../expressions/lift.ts";
import { asBatch, asColumn } from "../batches/columns.ts";
import { compiledFilter } from "./compiled-filter.ts";
import { compiledMap } from "./compiled-map.ts";

const MODULE = `var T = { list: [1, 2], map: new Map([[0, 10]]), at: new Date(100), more: { n: 0 } };
T.rows = Array.from({ length: 300 }, (_, id) => ({ id, a: 1, b: 2, c: 3 }));`;
const BATCH = asBatch(
  { kind: "number", values: Float64Array.of(0), mayLack: false },
  rowRange(0, 1),
);

test.each([
  "T.list.reverse()",
  "T.map.set(0, 20)",
  "T.rows[299].c++",
  "T.at.setTime(200)",
  "{ delete T.more.n; T.more.other = 0; }",
  "Object.defineProperty(T.more, 'n', { get: () => 0 })",
  "Object.defineProperty(T.more, 'hidden', { value: 1 })",
  "Object.setPrototypeOf(T.more, { inherited: 1 })",
])("a loop takes a captured value for a constant until %s", async (change) => {
  const read = "(n) => T.list[n] + T.map.get(n) + T.at.getTime() + T.more.n";
  const { functions, e } = await lifted(MODULE, read, `() => ${change}`);
  const host = { progress: new ProgressCells(), scope: {} };
  const map = compiledMap(speculationOf(e)!, host, { mayCopy: true });
  const filter = compiledFilter(speculationOf(e)!, host);
  expect([valueAt(asColumn(map(BATCH, 0)!), 0), filter(BATCH, 0)?.rows.length]).toEqual([111, 1]);
  functions[1]!(0, {});
  expect([map(BATCH, 0), filter(BATCH, 0)]).toEqual([undefined, undefined]);
});
