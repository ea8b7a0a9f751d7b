import { expect, test } from "vitest";
import { text } from "../formats/text/text.ts";
import { int } from "./codec/int.ts";
import { string } from "./codec/string.ts";
import { sum } from "./functions.ts";
import { defineJob } from "./job.ts";
import { located } from "./located.ts";
import { outputOf } from "./pipeline.ts";

const lengths = defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, line.length),
  reduce: sum,
});

test("located() has all properties of the given format, and adds the hosts of the input", () => {
  const format = text({ matching: /x/ });
  const locate = () => ["h1"];
  expect(located(format, locate)).toEqual({ ...format, locate });
});

test.each<[() => unknown, string]>([
  [() => located("in" as never, () => []), "located() takes an input format such as text(), and"],
  [() => located(undefined as never, () => []), "located() takes an input format such as text()"],
  [
    () => located(text(), ["h1"] as never),
    "located(text(), ...) takes a function that returns host names",
  ],
  [
    () => located(outputOf(lengths), () => []),
    "needs a format that reads files, and outputOf(...) reads none.",
  ],
])("located() refuses what it cannot be about: %o", (call, message) => {
  expect(call).toThrow(
    expect.objectContaining({ code: "JOB_INVALID", message: expect.stringContaining(message) }),
  );
});
