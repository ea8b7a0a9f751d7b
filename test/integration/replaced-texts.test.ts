/** Texts that are replaced and written as bytes are those that the methods of strings give. */

import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { csv, from, run, text } from "sheaf";
import { expect, test } from "vitest";
import { counted, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const lineOf = (line: string) =>
  [
    ...[line.replace("a", ""), line.replaceAll("aa", "a"), line.replace("a-", "<a->")],
    ...[line.replace(/\s+/g, " "), line.replace(/[^a-z]/gi, "__"), line.replace(/\+/g, " ")],
    ...[line.replace(/./g, "*"), line.replaceAll(/[\]+]+/g, ""), line.replace(/\D+/g, "#").trim()],
    ...[line.replace(/a/, "b"), line.replace(/a+?/g, "é"), line.replace(/\b(a1|1a)\b/gi, "***")],
    ...[line.replace(/(\d)(-)?(a+)/g, "$3$2$$$1"), line.replaceAll(/-[^a]+/g, "[$&]")],
    ...[line.replace("-", ":"), line.replaceAll("a", "1"), line.replace(/[a1]/g, "-")],
    ...[line.replace(/\W/g, "-"), line.replace(/a.+?1/g, "$&$&")],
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
  const lines = await fc.sample(fc.noBias(fc.string({ unit, minLength: 1 })), { numRuns: 3000 });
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
  expect(taken.replaced).toBe(19);
  expect(taken.written).toBeGreaterThan(0);
});

test("so do the texts of a large table of a join", async () => {
  const mails = Array.from(
    { length: 70_000 },
    (_, id) => `${id},${id % 9 ? `U${id}+x@É.org` : ""}`,
  );
  const ids = Array.from({ length: 100_000 }, (_, at) => (at * 7919) % mails.length);
  using folder = new RunFolder({
    "mails.csv": `id,mail\n${mails.join("\n")}\n`,
    "visits.csv": `id\n${ids.join("\n")}\n`,
  });
  const tableOf = (name: string) =>
    from(csv({ columns: { id: "int", ...(name === "mails" && { mail: "string?" }) } }), {
      path: folder.at(`${name}.csv`),
    });
  const clean = (mail?: string) => mail?.toLowerCase().replace(/\+[^@]*@/, "@");
  const joined = tableOf("visits").leftJoin(tableOf("mails"), "id", "id");
  const [replaced, output] = [counted("replaced bytes"), folder.at("out.ndjson")];
  await run(
    joined.map(([, user]) => ({ mail: clean(user!.mail) ?? "" })),
    { output, inline: true, slots: 1 },
  );
  const expected = ids.map((id) => JSON.stringify({ mail: id % 9 ? `u${id}@é.org` : "" }));
  expect(readFileSync(output, "utf8")).toBe(`${expected.join("\n")}\n`);
  expect(replaced.rows).toBeGreaterThan(0);
});
