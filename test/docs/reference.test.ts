/**
 * The reference in docs/ is generated from the present source, and everything in it is documented.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { API_FOLDER } from "../../scripts/docs/api-pages.ts";
import { referencePages } from "../../scripts/docs/reference-pages.ts";
import { publicDeclarations } from "./support/examples.ts";
import { allPages, ROOT } from "./support/pages.ts";
import { requireBuild } from "./support/snippet-project.ts";

describe("the reference", () => {
  test("is up to date", () => {
    requireBuild();
    const made = referencePages(ROOT);
    const topics = readdirSync(join(ROOT, API_FOLDER)).map((name) => `${API_FOLDER}/${name}`);
    for (const path of new Set([...made.keys(), ...topics])) {
      const text = readFileSync(join(ROOT, path), "utf8");
      expect(text, `${path}: run \`npm run docs\``).toBe(made.get(path));
    }
  });

  test("has no page above 40 KB; a comment in src/index.ts begins a new one", () => {
    const large = allPages().filter(({ text }) => Buffer.byteLength(text) > 40_000);
    expect(large.map(({ path }) => path)).toEqual([]);
  });

  test.each([
    ["InputFormat", /\): InputFormat</],
    ["OutputFormat", /\): BuiltinOutput</],
  ])("names every built-in format in the docstring of %s", (type, returned) => {
    const all = publicDeclarations();
    const { prose } = all.find(({ name }) => name === type)!.docstring!;
    const formats = all.filter(
      ({ name, signatures }) => name !== "located" && signatures.some((it) => returned.test(it)),
    );
    expect(formats.length).toBeGreaterThan(5);
    const names = formats.map(({ name }) => `\`${name}()\``);
    expect(names.filter((name) => !prose.includes(name))).toEqual([]);
  });

  test("everything that users import has a docstring", () => {
    const bare = publicDeclarations().filter(({ docstring }) => !docstring?.prose);
    expect(bare.map(({ file, name }) => `${name} in src/${file}.ts`)).toEqual([]);
  });

  test("everything that users call has an example", () => {
    const bare = publicDeclarations().filter(
      ({ isTypeOnly, docstring }) => !isTypeOnly && docstring?.examples.length === 0,
    );
    expect(bare.map(({ file, name }) => `${name} in src/${file}.ts`)).toEqual([]);
  });
});
