/**
 * The rules of CONTRIBUTING.md that a program can check: names, sizes, and the first comment of a
 * file.
 */

import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, it } from "vitest";

const ROOT = join(import.meta.dirname, "../..");
const LINES_MAX = 350;
const COLUMNS_MAX = 100;
const VAGUE = /^(utils?|helpers?|common|manager|misc|shared|stuff)\b/;

function filesOf(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => /\.tsx?$/.test(name) && !/node_modules|^cluster.rpc.generated|^\./.test(name))
    .map((name) => join(folder, name))
    .sort();
}

const SOURCES = filesOf("src");
const ALL = [...SOURCES, ...filesOf("test"), ...filesOf("examples"), ...filesOf("bench")];

describe("source files", () => {
  it("have names in kebab-case that match their content", () => {
    const names = ALL.map((path) => basename(path).replace(/\.tsx?$/, ""));
    expect(names.filter((name) => !/^_?[a-z0-9]+([-.][a-z0-9]+)*$/.test(name))).toEqual([]);
    expect(names.filter((name) => VAGUE.test(name))).toEqual([]);
  });

  it("begin with a comment that says what they are for", () => {
    const bare = SOURCES.filter((path) => !path.endsWith(".test.ts")).filter(
      (path) => !readFileSync(join(ROOT, path), "utf8").startsWith("/**"),
    );
    expect(bare).toEqual([]);
  });

  it(`have at most ${LINES_MAX} lines of at most ${COLUMNS_MAX} columns, except long texts`, () => {
    const isLong = (line: string): boolean => line.length > COLUMNS_MAX && !/["'`]/.test(line);
    const long = SOURCES.filter((path) => !path.endsWith(".test.ts")).filter((path) => {
      const lines = readFileSync(join(ROOT, path), "utf8").split("\n");
      return lines.length > LINES_MAX || lines.some(isLong);
    });
    expect(long).toEqual([]);
  });
});
