/** The lines that show the columns of a table are complete, and short enough to read. */

import { expect, test } from "vitest";
import { INT64, STRING } from "../../src/types/data-type.ts";
import { tableOf } from "../support/typed-tables.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const JOB = 'import { from, parquet } from "sheaf"; export default from(parquet());';

test.each([
  [20, 4, "column19: int64 }"],
  [500, 10, "... } (--json has all fields)"],
])("explain shows a schema of %i columns in %i lines", async (length, count, end) => {
  const fields = Array.from({ length }, (_, at) => ({ name: `column${at}`, type: INT64 }));
  using folder = new RunFolder({ "job.ts": JOB, "in.parquet": await tableOf(fields, [{}]) });
  const { stdout } = await sheaf(folder.path, "explain", "job.ts", "in.parquet");
  const lines = /^ {2}schema .*?(?=\n\n)/ms.exec(stdout)![0].split("\n");
  expect(lines).toHaveLength(count);
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
  expect(lines.at(-1)).toContain(end);
});

test("a run names a column once, also if it copies it as it is stored", async () => {
  const table = await tableOf({ tags: { kind: "map", key: STRING, item: STRING } }, [{ tags: {} }]);
  using folder = new RunFolder({ "job.ts": JOB, "in.parquet": table });
  const { stderr } = await sheaf(folder.path, "run", "job.ts", "in.parquet", "-o", "out.parquet");
  expect(stderr).toContain("in.parquet: 1 row, tags (lists or structs)\n");
});
