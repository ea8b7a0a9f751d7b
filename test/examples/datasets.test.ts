/** The examples that are datasets, in the cases that their pages do not show. */

import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import join from "../../examples/join.ts";
import kMeans from "../../examples/k-means.ts";
import sessions from "../../examples/sessions.ts";

test("join: without customers, all sales have no country", async () => {
  const sales = [1, 2].map((amount) => ({ customer: `c${amount}`, amount }));
  const { output } = await testDataset(join, { inputs: { sales, customers: [] } });
  expect(output).toEqual([{ country: undefined, sales: 2, revenue: 3 }]);
});

test("sessions: a pause of more than half an hour ends a visit, in any order of the lines", async () => {
  const clocks = ["11:00:01 +0000", "12:30:00 +0200", "10:00:00 +0000", "99:00:00 +0000"];
  const input = clocks.map((clock) => `a - - [12/May/2025:${clock}] "GET /" 200 1`);
  const { output, counters } = await testDataset(sessions, { input });
  expect(output.map(({ start, requests }) => [start.getUTCHours(), requests])).toEqual([
    [10, 2],
    [11, 1],
  ]);
  expect(counters).toEqual({ "other lines": 1 });
});

test("k-means: the rounds go on until each centre is the mean of its cluster", async () => {
  const input = [0, 2, 30, 20, 22, 100, 102].map((x) => ({ x, y: 0 }));
  const { output } = await testDataset(kMeans, { input });
  expect(output.map(({ x }) => x)).toEqual([1, 24, 101]);
});
