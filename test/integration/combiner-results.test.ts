/**
 * A job's combiner returns an invalid result. The error occurs after the call has returned, so the
 * message shows the line where the combiner is defined.
 */

import { expect, test } from "vitest";
import { failOnce } from "./support/text-job.ts";

const ASYNC = "a combiner cannot be async. Remove `async`";

test.each([
  ["a fraction for int()", "int()", "1", "(a, b) => (a + b) / 4", "int() cannot carry 0.33"],
  ["nothing", "int()", "1", "(a, b) => {}", "int() cannot carry undefined"],
  ["a string of digits", "int()", "1", '(a, b) => a + "" + b', 'int() cannot carry "11"'],
  ["a promise of an int()", "int()", "1", "async (a, b) => a + b", ASYNC],
  ["a promise of a float()", "float()", "1", "async (a, b) => a + b", ASYNC],
  ["an array of fractions", "array(int())", "[1]", "(a, b) => [0.5]", "int() cannot carry 0.5"],
  ["a promise of an object", "json()", "{ n: 1 }", "async (a, b) => a", ASYNC],
  ["a promise, in the reduce form", "json()", "{ n: 1 }", "{ async reduce() {} }", ASYNC],
])("a combiner returns %s", async (_what, codec, value, combine, words) => {
  const failed = await failOnce(`  intermediate: { key: string(), value: ${codec} },
  map(_position, line, emit) {
    for (const _ of "abc") emit("a", ${value});
  },
  combine: ${combine},
  reduce(_key, _values, emit) { emit(${value}); },`);
  const { message } = failed.error;
  expect(message).toContain(words);
  expect(message).toMatch(/\n +at \w+ \(job.ts:8:\d+\)\n/);
  expect(message).toMatch(/\n> +8 \| {3}combine: .*\n +\| +\^\n/);
  expect(message).not.toContain("The record:");
});

test("the name distinguishes a combiner from another function with the same text", async () => {
  const failed = await failOnce(`  intermediate: { key: string(), value: int() },
  map(_position, line, emit) { for (const _ of "abc") emit("a", 2 ** 52); },
  reduce: (_key, values, emit) => emit([...values].reduce((a, b) => a + b)),
  combine: (a, b) => a + b,`);
  expect(failed.error.message).toContain("> 7 |   combine: (a, b) => a + b,");
});
