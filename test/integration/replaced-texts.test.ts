/** Texts that are replaced and written as bytes are those that the methods of strings give. */

import { readFileSync } from "node:fs";
import fc from "fast-check";
import { from, run, text } from "sheaf";
import { expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const lineOf = (line: string) =>
  [
    ...[line.replace("a", ""), line.replaceAll("aa", "a"), line.replace("a-", "<a->")],
    ...[line.replace(/\s+/g, " "), line.replace(/[^a-z]/gi, "__"), line.replace(/\+/g, " ")],
    ...[line.replace(/./g, "*"), line.replaceAll(/[\]+]+/g, ""), line.replace(/\D+/g, "#").trim()],
    ...[line.replace(/a/, "b"), line.replace(/a+?/g, "é"), line.replace(/\b(a1|1a)\b/gi, "***")],
    ...[line.replace(/(\d)(-)?(a+)/g, "$3$2$$$1"), line.replaceAll(/-[^a]+/g, "[$&]")],
    // These are left to V8.
    ...[line.replace(/\b/g, "!"), line.replace(/(a)1/g, "$2"), line.replace(/(a)1/g, "$10")],
    ...[line.replace(/a1/g, "$'"), line.replace(/1(?=a)/g, ""), line.replace(/^a/gm, "")],
    ...[
      line.replace(/a*/g, "b").length,
      line.replaceAll("a", "$&$&"),
      line.replaceAll("", "-").length,
    ],
  ].join("|");

test("replace and a text output work on bytes", async () => {
  const unit = fc.constantFrom(..."aaaaA11-- \t+]".repeat(6), "é", "\u00a0", "😀", "a".repeat(300));
  const lines = fc.sample(fc.noBias(fc.string({ unit, minLength: 1 })), 3000);
  using folder = new RunFolder({ "a.txt": `${lines.join("\n")}\n` });
  const taken = { read: 0, replaced: 0, written: 0 };
  onFastPath("replaced bytes", () => taken.replaced++);
  onFastPath("written lines", () => taken.written++);
  const output = folder.at("out.txt");
  // A function that changes a variable keeps the run in this thread.
  const read = from(text(), { path: folder.at("a.txt") })
    .filter(() => ++taken.read > 0)
    .sortBy(() => 0);
  await run(read.map(lineOf), { output, inline: true, slots: 1 });
  expect(readFileSync(output, "utf8")).toBe(`${lines.map(lineOf).join("\n")}\n`);
  expect(taken.replaced).toBe(14);
  expect(taken.written).toBeGreaterThan(0);
});
