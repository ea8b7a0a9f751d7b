/** Jobs read Parquet files in several splits, and name the row that a function failed at. */

import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 20_000;

const JOB = `
  import { defineJob, identity, int, parquet, range, string } from "sheaf";
  export default defineJob({
    input: parquet({ columns: { id: "int", name: "string" } }),
    intermediate: { key: int(), value: string() },
    partition: range(),
    map({ offset }, { id, name }, emit) {
      if (name === "FAIL") throw new Error("no such name");
      emit(id, name + " " + offset);
    },
    reduce: identity,
  });`;

function fileOf(names: readonly string[]): Uint8Array {
  const ids = names.map((_name, id) => id);
  const columnData = [
    { name: "id", data: ids, type: "INT32" as const },
    { name: "name", data: [...names], type: "STRING" as const },
  ];
  return new Uint8Array(
    parquetWriteBuffer({ columnData, rowGroupSize: ROWS, codec: "UNCOMPRESSED" }),
  );
}

test("many tasks read a file with one row group, and a sample of it gives a total order", async () => {
  const names = Array.from({ length: ROWS }, (_, id) => `name ${id * 7}`);
  using folder = new RunFolder({ "job.ts": JOB, "in/a.parquet": fileOf(names) });
  const { text, result } = await folder.run({ partitions: 3, splitBytes: 50_000 });
  expect(text).toBe(names.map((name, id) => `${id}\t${name} ${id}\n`).join(""));
  expect(result.counters.task.MAP_INPUT_RECORDS).toBe(ROWS);
  const sizes = result.parts.map(({ records }) => records);
  expect(Math.min(...sizes)).toBeGreaterThan(ROWS / 5);
});

test("a failure names the row", async () => {
  using folder = new RunFolder({ "job.ts": JOB, "in/a.parquet": fileOf(["a", "b", "FAIL"]) });
  await expect(folder.run({ partitions: 1 })).rejects.toThrow(/a\.parquet, at row 2/);
});

/** More than 16 MB, in the order of `id`. */
function clusteredFile(rows: number): Uint8Array {
  const ids = Array.from({ length: rows }, (_, id) => id);
  const columnData = [
    { name: "id", data: ids, type: "INT32" as const },
    { name: "name", data: ids.map((id) => String(id).padEnd(220)), type: "STRING" as const },
  ];
  return new Uint8Array(
    parquetWriteBuffer({ columnData, rowGroupSize: 2000, codec: "UNCOMPRESSED" }),
  );
}

test("the rows that a filter leaves of a clustered file are divided evenly", async () => {
  const late = `import { from, parquet } from "sheaf";
    export default from(parquet()).filter((it) => it.id >= 48_000)`;
  using folder = new RunFolder({
    "job.ts": `${late}.groupBy((it) => ({ odd: it.id % 2 })).count();`,
    "sort.ts": `${late}.sortBy({ descending: "id" }).map((it) => it.id);`,
    "in/a.parquet": clusteredFile(80_000),
  });
  const { text, result } = await folder.run({ splitBytes: undefined as never, partitions: 1 });
  expect(text).toBe('{"odd":0,"count":16000}\n{"odd":1,"count":16000}\n');
  // Each of the two map tasks sends both groups.
  expect(result.counters.task.MAP_OUTPUT_RECORDS).toBe(4);

  const sorted = await folder.run({ job: "sort.ts", partitions: 3 });
  expect(sorted.text).toBe(Array.from({ length: 32_000 }, (_, at) => `${79_999 - at}\n`).join(""));
  for (const { records } of sorted.result.parts) expect(records).toBeGreaterThan(5000);
  const unpruned = await folder.run({ job: "sort.ts", partitions: 3, optimize: false });
  expect(unpruned.parts).toEqual(sorted.parts);
});

test("a folder gives its value, after a file with the same columns and without that folder", async () => {
  const columnData = [{ name: "Day", data: [1], type: "INT32" as const }];
  const file = new Uint8Array(parquetWriteBuffer({ columnData }));
  const job = `
    import { defineJob, int, parquet, sum } from "sheaf";
    export default defineJob({
      input: parquet({ columns: { day: "int", Day: "int" } }),
      intermediate: { key: int(), value: int() },
      map: (_position, { day, Day }, emit) => emit(day, Day),
      reduce: sum,
    });`;
  using folder = new RunFolder({ "job.ts": job, "in/a.parquet": file, "in/day=7/b.parquet": file });
  expect((await folder.run({ partitions: 1, inline: true })).text).toBe("1\t1\n7\t1\n");
});
