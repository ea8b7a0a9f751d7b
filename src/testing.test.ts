/** Options of `testJob` that the compiler would refuse, and wrong ones that it cannot find. */

import { expect, test, vi } from "vitest";
import { int } from "./api/codec/int.ts";
import { string } from "./api/codec/string.ts";
import { from } from "./api/dataset/from.ts";
import { type AnyJob, defineJob } from "./api/job.ts";
import { csv } from "./formats/csv/csv.ts";
import { text } from "./formats/text/text.ts";
import { testDataset, testJob } from "./testing.ts";
import { Decimal } from "./types/decimal.ts";

const job = defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, 1),
  reduce: (_key, _values, emit) => emit(1),
});

test.each([
  [undefined, "testJob takes options, such as { input: [...] } or { records: [...] }."],
  [{ inputs: ["a"] }, 'testJob has no option "inputs". Did you mean "input"?'],
  [{}, "testJob takes input, which is a list of values, or records, a list of [key, value]."],
  [{ input: "a line" }, "testJob takes a list as its input, not a string: input: ['a line']."],
  [{ input: 5 }, "testJob takes a list as its input, not 5."],
  [{ records: "ab" }, "testJob takes a list as its records, not 'ab'."],
  [{ input: ["a"], partitions: 0 }, "partitions is 0; it must be an integer, 1 or more."],
])("testJob refuses %o", async (options, message) => {
  await expect(testJob(job, options as never)).rejects.toThrow(
    expect.objectContaining({ code: "USAGE", message }),
  );
});

test.each([undefined, {}, text()])("testJob refuses %o as a job", async (none) => {
  await expect(testJob(none as unknown as AnyJob, { input: [] } as never)).rejects.toThrow(
    "testJob takes what defineJob or pipeline returns.",
  );
});

test("testDataset warns of records that its columns rule out, and still runs", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const columns = { user: "int", ts: "date", price: "decimal(9,2)?", note: "string" } as const;
  const rows = from(csv({ columns }));
  await testDataset(rows, { input: [{ user: 1, ts: new Date(), price: Decimal.from("1.5") }, {}] });
  expect(warn).not.toHaveBeenCalled();
  const { output } = await testDataset(rows, { input: [{ usr: 1, ts: "2024-01-02", price: 1.5 }] });
  expect([output.length, warn.mock.calls.join("\n")]).toEqual([
    1,
    expect.stringMatching(/Did you mean "user"\?\n.*in "ts".*\n.*in "price"/),
  ]);
});
