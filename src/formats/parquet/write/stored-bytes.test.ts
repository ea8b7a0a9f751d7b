import * as fc from "fast-check";
import { expect, test } from "vitest";
import { rowRange } from "../../../api/batch.ts";
import { dateAt } from "../../../base/fine-date.ts";
import { DATE_MS_MAX } from "../../../types/times.ts";
import { leafStore } from "./column-stores.ts";
import { storedBytesOf } from "./stored-bytes.ts";

test("a column of dates gets the INT96 of each record", async () => {
  const type = { kind: "timestamp", unit: "ns", isUtc: false, isInt96: true } as const;
  const times = fc.oneof(
    fc.integer({ min: -DATE_MS_MAX, max: DATE_MS_MAX }),
    fc.integer({ min: 0, max: 2 ** 42 * 1000 - 1 }).map((micros) => micros / 1000),
    fc.constant(Number.NaN),
  );
  await fc.assert(
    fc.property(fc.array(times, { minLength: 1 }), (all) => {
      const column = { kind: "date", values: Float64Array.from(all), mayLack: true } as const;
      const { bytes, places } = storedBytesOf(column, rowRange(0, all.length), type)!;
      for (const [row, time] of all.entries()) {
        const [start, length] = places.subarray(2 * row);
        const found =
          length! < 0 ? undefined : Buffer.from(bytes.subarray(start, start! + length!));
        expect(found).toEqual(Number.isNaN(time) ? undefined : leafStore(type)(dateAt(time)));
      }
    }),
  );
});
