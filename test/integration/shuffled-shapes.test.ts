/** After a sort or `partitionBy`, reduce tasks write with the shapes that the map tasks have noted. */

import { readdirSync, readFileSync } from "node:fs";
import { parquetMetadata } from "hyparquet";
import { type Dataset, Decimal, from, type Output, outputs, parquet, run } from "sheaf";
import { afterAll, expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const [COUNT, RARE] = [6000, 4321];
const OPTIONS = { ...IN_THIS_THREAD, mapTasks: 3, partitions: 4, memoryBytes: 16 * 2 ** 20 };
const folder = new RunFolder();
afterAll(() => folder[Symbol.dispose]());
const path = folder.at("in");
const ids = Array.from({ length: COUNT }, (_, id) => ({ id }));
await run(from(ids).write({ format: "parquet" }), { ...OPTIONS, output: path });
const table = from(parquet({ columns: { id: "int" } }), { path });

const schemaOf = (part: Buffer) => parquetMetadata(Uint8Array.from(part).buffer).schema;
let runs = 0;

async function written(query: Output) {
  const [output, noted] = [folder.at(`written-${runs++}`), counted("shuffled shapes")];
  const { steps } = await run(query, { ...OPTIONS, output });
  const names = readdirSync(output, { recursive: true, encoding: "utf8" });
  const parts = names.filter((it) => it.endsWith(".parquet")).sort();
  const bytes = parts.map((it) => readFileSync(`${output}/${it}`));
  const schemas = new Set(bytes.map((it) => JSON.stringify(schemaOf(it))));
  return { output, steps: steps.length, noted: noted.rows, bytes, schemas: [...schemas] };
}

const sorted = (value: (id: number) => unknown) =>
  table.map(({ id }) => ({ id, value: value(id) })).sortBy(({ id }) => -id);
const asParquet = <T extends object>(rows: Dataset<T>) => rows.write({ format: "parquet" });

test.each<[string, (id: number) => unknown]>([
  ["one float among integers", (id) => (id === RARE ? 0.5 : id)],
  ["one value among nulls", (id) => (id === RARE ? new Date(id) : null)],
  ["one finer decimal", (id) => Decimal.from(id === RARE ? "0.125" : "1.5")],
  ["one wide bigint", (id) => (id === RARE ? 2n ** 70n : BigInt(id))],
  ["one list with items", (id) => (id === RARE ? [{ is: true }] : [])],
  ["one more inner field", (id) => (id === RARE ? { id, rare: "" } : { id })],
  ["maps", (id) => new Map([[`${id}`, id === RARE ? 0.5 : 1]])],
  ["vectors", (id) => Float32Array.of(id)],
  ["bytes", (id) => Uint8Array.of(id)],
])("a sort of %s gives the parts that a further step would write", async (_, value) => {
  const direct = await written(asParquet(sorted(value)));
  let calls = 0;
  const later = await written(asParquet(sorted(value).filter(() => ++calls > 0)));
  expect([direct.steps, later.steps, later.noted]).toEqual([1, 2, 0]);
  expect(direct.noted).toBeGreaterThan(1);
  expect(direct.schemas).toHaveLength(1);
  expect(direct.bytes).toEqual(later.bytes);
});

test("a partition knows the columns that only others have", async () => {
  const rows = table.map(({ id }) => (id === RARE ? { id, day: 9, n: 0.5 } : { id, day: id % 2 }));
  const found = await written(rows.write({ format: "parquet", partitionBy: ["day"] }));
  expect([found.steps, found.schemas.length]).toEqual([1, 1]);
  const read = await from(parquet<{ n?: number }>(), { path: found.output }).toArray(OPTIONS);
  expect(read).toHaveLength(COUNT);
  expect(read.filter(({ n }) => n === 0.5)).toHaveLength(1);
});

test("two partitioned outputs of one step have their own columns", async () => {
  const rows = table.map(({ id }) => ({ day: id % 2, n: id / 2 }));
  const how = { format: "parquet", partitionBy: ["day"] } as const;
  const labels = rows.map(({ day, n }) => ({ day, n: `${n}` }));
  const found = await written(outputs({ numbers: rows.write(how), labels: labels.write(how) }));
  expect([found.steps, found.schemas.length]).toEqual([1, 2]);
});

test("a sort with another reader is stored, so that a skipped record still reaches that", async () => {
  const rows = sorted((id) => id / 2);
  const found = await written(outputs({ a: asParquet(rows), b: rows.write({ format: "ndjson" }) }));
  expect([found.steps, found.noted]).toEqual([2, 0]);
});

test("the shuffle names a value that it cannot carry", async () => {
  const rows = sorted(() => /a/);
  await expect(written(asParquet(rows))).rejects.toThrow("Cannot pass on a record");
});

test("mixed types are refused, also if different tasks have them", async () => {
  const rows = sorted((id) => (id < 3000 ? id : "text"));
  await expect(written(asParquet(rows))).rejects.toThrow(/'value'.*holds both 0 and 'text'/);
});

test("a skipped record leaves no type", async () => {
  folder.write(
    "job.ts",
    `import { from, parquet } from "sheaf";
    export default from(parquet())
      .map(({ id }) => ({ id, value: id === ${RARE} ? [0.5, Symbol.iterator] : [id] }))
      .sortBy("id")
      .write({ format: "parquet" });`,
  );
  const { result, parts } = await folder.run({ skipBadRecords: 1, partitions: 1 });
  expect([result.steps.length, result.counters.task.MAP_SKIPPED_RECORDS]).toEqual([1, 1]);
  expect(schemaOf(Buffer.from(parts[0]!, "latin1")).at(-1)!.type).toBe("INT64");
});
