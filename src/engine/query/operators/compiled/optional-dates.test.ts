/** A compiled loop tests and subtracts dates that may be missing, and makes no `Date` for that. */

import { expect, test, vi } from "vitest";
import { lifted } from "../../../../../test/support/lifted.ts";
import { rowRange, valueAt } from "../../../../api/batch.ts";
import { ProgressCells } from "../../../task/progress.ts";
import { asBatch, asColumn } from "../batches/columns.ts";
import { Vector } from "../vectors/vector.ts";
import { compiledMap } from "./compiled-map.ts";

const dates = [undefined, new Date(0), new Date(2e11), new Date(-5)];
const records = dates.flatMap((a) =>
  dates.flatMap((b) => ["", "x", undefined].map((s, n) => ({ a, b, s, n, at: new Date(n) }))),
);

test.each([
  "r.a && r.b ? r.b - r.a : null",
  "r.a || r.b ? 1 : 2",
  "!(r.a && r.s && r.n) || (r.b && r.n > 1) ? 1 : 2",
  "r.a && r.a.getTime() - r.at.getTime()",
  "(r.a ?? END) > r.at",
  "(r.a || r.b || END) - r.at",
  "(r.a ?? r.b ?? r.at).getTime()",
  "(r.a ?? r.b) - r.at",
  "(({ at, a = at }) => +a)(r)",
  "[r.a, r.b].reduce((last, it) => (it > last ? it : last), r.at) - r.at",
  "(r.a ?? new Date(r.n)).getTime()",
])("%s", async (value) => {
  const { functions, e } = await lifted("var END = new Date(1e11);", `(r) => ({ v: ${value} })`);
  const vector = new Vector();
  for (const record of records) vector.add(record);
  const batch = asBatch(vector.slice(0, records.length), rowRange(0, records.length));
  const map = compiledMap(e, { progress: new ProgressCells(), scope: {} }, { mayCopy: true });
  const expected = records.map((record) => functions[0]!(record, {}));
  map(batch, 0);
  let made = 0;
  const construct = (type: DateConstructor, args: unknown[]) => {
    made++;
    return Reflect.construct(type, args);
  };
  vi.stubGlobal("Date", new Proxy(Date, { construct }));
  const result = map(batch, 0)!;
  vi.unstubAllGlobals();
  expect(Array.from(result.rows, (row) => valueAt(asColumn(result), row))).toStrictEqual(expected);
  expect(made).toBeLessThan(records.length / 8);
});
