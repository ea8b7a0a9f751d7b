import * as v from "valibot";
import { describe, expect, test } from "vitest";
import { SheafError } from "../base/error.ts";
import { text } from "../formats/text/text.ts";
import { textOutput } from "../formats/text/text-output.ts";
import { array } from "./codec/array.ts";
import { date } from "./codec/date.ts";
import { grouped } from "./codec/grouped.ts";
import { int } from "./codec/int.ts";
import { json } from "./codec/json.ts";
import { optional } from "./codec/optional.ts";
import { string } from "./codec/string.ts";
import { tuple } from "./codec/tuple.ts";
import { max, min, sum } from "./functions.ts";
import { type AnyJob, defineJob } from "./job.ts";
import { range } from "./partitioner.ts";

const LEAST = {
  input: text(),
  intermediate: { key: string(), value: int() },
  map() {},
  reduce: sum,
};

/** Calls without type checking. */
const unchecked = defineJob as unknown as (definition: unknown) => AnyJob;

function refusalOf(definition: unknown): string {
  try {
    unchecked(definition);
  } catch (error) {
    if (!(error instanceof SheafError)) throw error;
    expect(error.code).toBe("JOB_INVALID");
    return error.message;
  }
  throw new Error("It was taken.");
}

describe("defineJob", () => {
  test("adds defaults, and freezes the job", () => {
    const job = defineJob(LEAST);
    const { definition } = job;
    expect(definition.result).toBe(definition.value);
    expect(definition.partition).toMatchObject({ kind: "hash" });
    expect(definition.output).toBeUndefined();
    expect(definition.input({}).name).toBe("text()");
    expect(Object.isFrozen(job) && Object.isFrozen(definition)).toBe(true);
  });

  test("accepts every field with each of its types", () => {
    const schema = v.object({ format: v.string() });
    const functionSchema = Object.assign(() => undefined, schema);
    for (const params of [schema, functionSchema]) {
      const job = unchecked({
        ...LEAST,
        params,
        input: () => text(),
        result: json(),
        partition: range(),
        combine: (a: number, b: number) => a + b,
        output: () => textOutput(),
      });
      expect(job.definition.params).toBe(params);
    }
  });

  test.each([
    [{ concurrency: 0 }, "calls cannot take concurrency 0: it must be an integer from 1 to 1,000."],
    [{ retries: -1 }, "calls cannot take retries -1: it must be an integer from 0 to 100."],
    [
      { perSecond: "5" },
      "calls cannot take perSecond '5': it must be a number, such as 50 or 0.5.",
    ],
    [{ rate: 5 }, 'calls has no option "rate". Its options are concurrency, retries, perSecond.'],
    [16, '"calls" must be an object, such as { concurrency: 8 }.'],
  ])("calls of %j are refused", (calls, message) => {
    expect(refusalOf({ ...LEAST, calls })).toBe(message);
  });

  test.each([
    ["reducer", "reduce"],
    ["combiner", "combine"],
    ["partitoin", "partition"],
    ["Output", "output"],
    ["intermediates", "intermediate"],
  ])("a field that is called %s was meant to be %s", (name, meant) => {
    expect(refusalOf({ ...LEAST, [name]: sum })).toBe(
      `"${name}" is not a field of a job. Did you mean "${meant}"?`,
    );
  });

  test("an unknown field is refused with the names of all fields", () => {
    expect(refusalOf({ ...LEAST, sorting: true })).toBe(
      '"sorting" is not a field of a job. The fields are params, input, intermediate, result, ' +
        "partition, map, calls, combine, reduce, output.",
    );
  });

  test.each([
    ["params", { n: 1 }, '"params" must be a Standard Schema'],
    ["params", () => ({}), '"params" must be a Standard Schema'],
    ["input", "logs/", '"input" must be an input format such as text()'],
    ["intermediate", undefined, '"intermediate.key" must be an order-preserving codec'],
    [
      "intermediate",
      { key: json(), value: int() },
      '"intermediate.key" must be an order-preserving codec',
    ],
    ["intermediate", { key: string() }, '"intermediate.value" must be a codec'],
    ["result", "string", '"result" must be a codec'],
    ["map", undefined, '"map" must be a function'],
    ["combine", "sum", '"combine" must be a function of two values'],
    ["reduce", undefined, '"reduce" must be a function, or a built-in'],
    ["partition", "hash", '"partition" must be hash(), range() or a function'],
    ["output", "text", '"output" must be an output format'],
  ])("%s may not be %j", (name, value, message) => {
    expect(refusalOf({ ...LEAST, [name]: value })).toContain(message);
  });

  test.each([
    ["map", function* () {}],
    ["reduce", async function* () {}],
    ["combine", { *reduce() {} }],
  ])("%s may not be a generator, whose body nobody would run", (name, value) => {
    expect(refusalOf({ ...LEAST, [name]: value })).toBe(
      `"${name}" is a generator function (function*), which does nothing when it is called. ` +
        "Leave out the * and pass what it yields to emit().",
    );
  });

  test.each([
    ["reduce", sum, string()],
    ["combine", max, date()],
    ["reduce", min, array(int())],
    ["reduce", sum, optional(string())],
  ])("%s may not be a built-in for numbers where values are none", (name, builtin, value) => {
    const job = { ...LEAST, reduce: () => {}, intermediate: { key: string(), value } };
    const message = `"${name}" is ${builtin.builtin}, which takes numbers; the values are ${value.name}.`;
    expect(refusalOf({ ...job, [name]: builtin })).toBe(message);
  });

  test("built-in functions for numbers also accept numbers of json()", () => {
    const intermediate = { key: string(), value: json<number>() };
    expect(defineJob({ ...LEAST, intermediate, combine: sum }).kind).toBe("job");
  });

  test.each([
    [
      () => array(string as never),
      "array() takes codecs, not the function string. Write string().",
    ],
    [
      () => tuple(int(), undefined as never),
      "tuple() takes codecs, such as string(), not undefined.",
    ],
    [() => optional("x" as never), "optional() takes codecs, such as string(), not 'x'."],
    [
      () => grouped(string(), int as never),
      "grouped() takes codecs, not the function int. Write int().",
    ],
  ])("a codec of what is none is refused", (make, message) => {
    expect(make).toThrow(message);
  });

  test("anything but an object is refused", () => {
    expect(refusalOf(undefined)).toContain("defineJob takes an object");
  });
});
