/** `=== null` is no test for a missing value, and a run says so. */

import { csv, type Dataset, from, ndjson, parquet, run } from "sheaf";
import { expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

type Rows = Dataset<{ id: number; note: string | null | undefined }>;

test.each<[string, number, (rows: Rows) => unknown]>([
  ["a filter", 1, (rows) => rows.filter(({ note }) => note !== null)],
  ["a measure", 1, (rows) => rows.aggregate((of) => ({ n: of.count((it) => it.note === null) }))],
  ["a join", 1, (rows) => rows.leftJoin(rows, "id", "id").filter(([, it]) => it === null)],
  ["both tests", 0, (rows) => rows.filter(({ note }) => note !== null && note !== undefined)],
  ["a loose test", 0, (rows) => rows.filter(({ note }) => note != null)],
  ["a truth", 0, (rows) => rows.filter(({ note }) => note?.includes("a"))],
  ["a real null", 0, (rows) => rows.map(({ note }) => note ?? null).filter((it) => it !== null)],
])("%s gives %i warnings", async (_, count, query) => {
  using folder = new RunFolder({
    "a.csv": "id,note\n1,\n2,a\n",
    "a.ndjson": '{"id":1,"note":null}\n',
  });
  const table = from(csv({ columns: { id: "int", note: "string?" } }), {
    path: folder.at("a.csv"),
  });
  await run(table, { output: folder.at("a.parquet") });
  const warningsOf = async (rows: unknown) => {
    const warnings: string[] = [];
    await (query(rows as Rows) as Rows).toArray({
      onEvent: (it) => void (it.type === "warning" && warnings.push(it.message)),
    });
    return warnings.filter((it) => it.includes("Use == null"));
  };
  expect(await warningsOf(table)).toHaveLength(count);
  expect(await warningsOf(from(parquet(), { path: folder.at("a.parquet") }))).toHaveLength(count);
  expect(await warningsOf(from(ndjson(), { path: folder.at("a.ndjson") }))).toEqual([]);
});
