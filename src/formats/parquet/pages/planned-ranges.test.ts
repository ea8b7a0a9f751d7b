/** Counts the requests and bytes with which Parquet files are read from a server. */

import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { WebServer } from "../../../../test/support/web-server.ts";
import { withCutPoints } from "../../../engine/plan/input/cut-points.ts";
import { planSplits } from "../../../engine/plan/input/plan-splits.ts";
import { openReader } from "../../../engine/task/read/open-reader.ts";
import { findInputFiles } from "../../../files/find/find-input-files.ts";
import { parquet } from "../parquet.ts";

test.each([
  { of: 8, read: 8, groups: 1, aligned: true, tasks: 1, requests: 1, share: 1 },
  { of: 8, read: 8, groups: 1, aligned: false, tasks: 4, requests: 1, share: 1 },
  { of: 8, read: 8, groups: 100, aligned: true, tasks: 4, requests: 4, share: 1.01 },
  { of: 8, read: 1, groups: 20, aligned: true, tasks: 4, requests: 20, share: 0.14 },
  { of: 1, read: 1, groups: 1, aligned: false, tasks: 4, requests: 16, share: 2 },
])("$read of $of columns in $groups groups take $requests requests in $tasks tasks", async (it) => {
  const rows = 400_000 / it.of;
  const columnData = Array.from({ length: it.of }, (_, column) => ({
    name: `c${column}`,
    data: Array.from({ length: rows }, (_, row) => row + column),
    type: "DOUBLE" as const,
  }));
  const layout = { rowGroupSize: rows / it.groups, pageSize: 8000, codec: "UNCOMPRESSED" } as const;
  const bytes = Buffer.from(parquetWriteBuffer({ columnData, ...layout }));
  await using server = await WebServer.start({ "a.parquet": bytes });
  const names = columnData.slice(0, it.read).map(({ name }) => name);
  const format = parquet({
    columns: Object.fromEntries(names.map((name) => [name, "number"] as const)),
  });
  const files = await withCutPoints(format, await findInputFiles([server.url("a.parquet")], "/"));
  const splitBytes = Math.ceil(bytes.length / 4);
  const splits = planSplits(files, {
    splittable: true,
    slots: 1,
    splitBytes,
    usesCutPoints: it.aligned,
  });
  server.requests.length = 0;
  let [row, wrong] = [0, 0];
  for (const split of splits) {
    const reader = openReader(format, split);
    while (await reader.fill()) {
      for (; reader.next(); row++) {
        const value = reader.value as Record<string, number>;
        if (names.some((name, column) => value[name] !== row + column)) wrong++;
      }
    }
    reader.close();
  }
  expect([splits.length, row, wrong]).toEqual([it.tasks, rows, 0]);
  const ranges = server.requests.map(({ headers }) => headers.range!.match(/\d+/g)!.map(Number));
  expect(ranges.length).toBeLessThanOrEqual(it.requests);
  const asked = ranges.reduce((sum, [first, last]) => sum + last! + 1 - first!, 0);
  expect(asked / bytes.length).toBeLessThanOrEqual(it.share);
});
