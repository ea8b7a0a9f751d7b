import { expect, test } from "vitest";
import * as sheaf from "../index.ts";

/** These take any number of arguments, are called for each record, or have checks of their own. */
const OTHERS = /^([A-Z].*|tuple|pipeline|run|words|distinctWords|hashOf|compareUtf8|sum|min|max)$/;
const functions = Object.entries<unknown>(sheaf).filter(
  ([name, value]) => typeof value === "function" && !OTHERS.test(name),
);

test.each(functions)("%s rejects surplus arguments", (_name, f) => {
  expect(() => (f as (...given: unknown[]) => unknown)({}, {}, {})).toThrow("so it cannot use {}");
});

test("a function of the API can be a callback", () => {
  expect([[1], [2]].map(sheaf.from<number>)).toHaveLength(2);
  expect([{}, {}].map(sheaf.csv as (options: object) => unknown)).toHaveLength(2);
  expect(Array.from({ length: 2 }, sheaf.int)).toEqual([sheaf.int(), sheaf.int()]);
});

test.each(functions.filter(([name]) => /^(csv|ndjson|parquet|arrow|xlsx|text)$/.test(name)))(
  "%s rejects a path in place of its options",
  (_name, format) => {
    expect(() => (format as (options: unknown) => unknown)("sales")).toThrow(
      /takes an object of options .*, not 'sales'/,
    );
  },
);
