import { afterEach, expect, test, vi } from "vitest";
import { lifted } from "../../../../../../test/support/lifted.ts";
import { rowRange, valueAt } from "../../../../../api/batch.ts";
import { ProgressCells } from "../../../../task/progress.ts";
import { speculationOf } from "../../../expressions/lift.ts";
import { asBatch, asColumn } from "../../batches/columns.ts";
import { Vector } from "../../vectors/vector.ts";
import { compiledMap } from "../compiled-map.ts";

const MODULE = "var DAYS = Array.from({ length: 100 }, (_, day) => day);";

afterEach(() => vi.restoreAllMocks());

test.each([
  "(r) => r.ends.split(',').some((it) => Number(it) > Date.now())",
  "(r) => r.ends.split(',').filter((it) => new Date(+it) > new Date(Date.now())).length",
  "(r) => DAYS.findIndex((it) => it + r.at.getUTCDate() > Date.now())",
])("a loop that reads the clock is evaluated again in the next batch: %s", async (source) => {
  const { functions, e } = await lifted(MODULE, source);
  const host = { progress: new ProgressCells(), scope: {} };
  const map = compiledMap(speculationOf(e)!, host, { mayCopy: true });
  const [record, vector] = [{ ends: "10,20", at: new Date(0) }, new Vector()];
  vector.add(record);
  const batch = asBatch(vector.slice(0, 1), rowRange(0, 1));
  for (const time of [15, 25]) {
    vi.spyOn(Date, "now").mockReturnValue(time);
    expect(valueAt(asColumn(map(batch, 0)!), 0)).toBe(functions[0]!(record, {}));
  }
});
