import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import { parquet } from "../../../formats/parquet/parquet.ts";
import { AttemptContext } from "../attempt-context.ts";
import { withAll } from "../emit/emit-all.ts";
import { ProgressCells } from "../progress.ts";
import { MapLoop } from "./map-loop.ts";
import type { RecordGuard } from "./record-guard.ts";

test("MapLoop maps each record that is not pruned once, wherever its task is divided", async () => {
  const columnData = [{ name: "id", data: [...Array(12).keys()], type: "INT32" as const }];
  using folder = new InputFolder({
    table: Buffer.from(parquetWriteBuffer({ columnData, rowGroupSize: 2 })),
  });
  const [split, wanted] = [folder.split("table"), [2, 3, 8, 9]];
  const mapped = async (start: number, end: number) => {
    const counts = { skippedRows: 0, skippedGroups: 0, groups: 0 };
    const format = parquet().pruning!({
      fields: ["id"],
      counts,
      judge: (zones) => (wanted.includes(Number(zones.get("id")!.bounds![0])) ? "all" : "none"),
    });
    const [progress, ordinals] = [new ProgressCells(), [] as number[]];
    progress.endAt(end);
    const loop = new MapLoop({
      ...{ split, start, progress, reader: format.open(split), pruned: counts },
      map: () => void ordinals.push(progress.read().ordinal),
      emitThrough: () => withAll(() => undefined),
      context: new AttemptContext(undefined, {}, { phase: "map", task: 0, attempt: 0 }),
      guard: { isActive: false } as RecordGuard,
    });
    await loop.run();
    return [ordinals, loop.records];
  };
  for (let start = 0; start < 13; start++) {
    for (let end = start + 1; end < 14; end++) {
      const own = wanted.filter((id) => id >= start && id < end);
      expect(await mapped(start, end)).toEqual([own, Math.min(12, end)]);
    }
  }
});
