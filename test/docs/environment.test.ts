/**
 * The page on environment variables has each variable that the source names, and none of Sheaf's
 * own that the source does not.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "./support/pages.ts";

/** The ways in which the source names variables. The first group has one name or several. */
const USES = [
  /\b((?:SHEAF|AWS|HADOOP)_[A-Z\d_]+)/g,
  /(?<!\$\{)\benv\.([A-Z][A-Z\d_]*)\b/g,
  /\benv(?:iron)?(?:\.get\(|\[)"(\w+)"/g,
  /\{([^{}]*)\} = (?:process\.)?env\b/g,
  /_VARIABLES? = (".*"|\[[^\]]*\])/g,
];
/** A file that looks variables up by computed names has these names in lists. */
const COMPUTED = /\benv\[name\]|\bnodeVariables\b/;
const LISTS = /\[\s*((?:"\w+",?\s*)+)\]/g;
/** A name that ends with an underscore is a prefix. */
const NAME = /\b[A-Z][A-Z\d_]*[A-Z\d]\b/g;

function namesIn(text: string): string[] {
  const uses = COMPUTED.test(text) ? [...USES, LISTS] : USES;
  return uses
    .flatMap((use) => [...text.matchAll(use)].flatMap((match) => match[1]!.match(NAME) ?? []))
    .filter((name) => !new RegExp(`\\bconst ${name}\\b`).test(text));
}

const used = new Set(
  readdirSync(join(ROOT, "src"), { recursive: true, encoding: "utf8" })
    .filter((name) => /\.(tsx?|py)$/.test(name) && !name.endsWith(".test.ts"))
    .flatMap((name) => namesIn(readFileSync(join(ROOT, "src", name), "utf8"))),
);
const page = readFileSync(join(ROOT, "docs/reference/environment.md"), "utf8");

test("each variable of the source is on the page", () => {
  const oneOfEachWay = ["SHEAF_CACHE", "NO_COLOR", "SPARK_LOCAL_DIRS", "NODE_OPTIONS", "CI", "TZ"];
  expect([...used]).toEqual(expect.arrayContaining(oneOfEachWay));
  expect([...used].filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});

test("each of Sheaf's own variables on the page is in the source", () => {
  const own = page.match(NAME)!.filter((name) => name.startsWith("SHEAF_"));
  expect(own.filter((name) => !used.has(name))).toEqual([]);
});
