/**
 * The page on limits has the values of the source. A comment after each value names its constant:
 * `16 MB<!-- LINE_BYTES_MAX -->` for one in `src/base/limits.ts`, else with its file before it.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import * as limits from "../../src/base/limits.ts";
import { ROOT } from "./support/pages.ts";

const UNITS: Readonly<Record<string, number>> = {
  "": 1,
  characters: 1,
  "%": 0.01,
  KB: 2 ** 10,
  MB: 2 ** 20,
  GB: 2 ** 30,
  ms: 1,
  s: 1000,
  min: 60_000,
  h: 3_600_000,
  days: 86_400_000,
};

/** Bounds of the engine's own buffers, which no job can notice. */
const INTERNAL = /^(READ_|MERGE_|KEPT_INPUT_)/;

const page = readFileSync(join(ROOT, "docs/reference/limits.md"), "utf8");
const stated = [...page.matchAll(/(\d[\d,]*) ?([a-zA-Z%]*)<!-- (?:(\S+) )?(\w+) -->/g)];

/** Most of these constants are not exported, so their expressions are read from the source. */
function constantIn(file: string, name: string): unknown {
  const source = readFileSync(join(ROOT, "src", `${file}.ts`), "utf8");
  const expression = new RegExp(`const ${name} = ([^;]+);`).exec(source)?.[1];
  if (expression === undefined) throw new Error(`src/${file}.ts has no ${name}.`);
  const numbers = expression.replace(/\b[A-Z]\w+/g, (inner) => `(${constantIn(file, inner)})`);
  return runInNewContext(numbers);
}

test("each limit on the page has the value of its constant", () => {
  expect(stated).toHaveLength(page.split("<!--").length - 1);
  for (const [text, digits, unit, file = "base/limits", name] of stated) {
    const value = Number(digits!.replaceAll(",", "")) * UNITS[unit!]!;
    expect(value, text).toBe(constantIn(file, name!));
  }
});

test("each limit of the engine is on the page", () => {
  const named = stated.filter((match) => match[3] === undefined).map((match) => match[4]);
  const bounds = Object.keys(limits).filter((name) => /_(MAX|MIN|LIMIT)/.test(name));
  expect(bounds.filter((name) => !INTERNAL.test(name) && !named.includes(name))).toEqual([]);
});
