/** A text that is edited and then split becomes a column first, and gives what the function does. */

import * as fc from "fast-check";
import { type Dataset, from, ndjson, run, text } from "sheaf";
import { afterAll, beforeAll, expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 3000;

const PIECES = [..."  ,-", "Noob", "GG", "gg", "x1", "Éa", "Hello there", "well played"];
const bodies = await fc.sample(fc.array(fc.constantFrom(...PIECES), { maxLength: 9 }), {
  numRuns: ROWS,
});
// The lower case of İ is longer, and that of Σ depends on its neighbours.
const rows = bodies.map((pieces, id) => ({
  id,
  body: `${pieces.join("")}${id % 101 === 0 ? "İΣ ΟΣ" : ""}`,
  note: id % 7 === 0 ? undefined : id % 7 === 1 ? null : `A${id} Noob`,
}));
type Row = (typeof rows)[number];
const INSULTS = new Set(["noob", "gg"]);

const folder = new RunFolder({});
beforeAll(() => folder.write("a.ndjson", rows.map((it) => JSON.stringify(it)).join("\n")));
afterAll(() => folder[Symbol.dispose]());
const table = from(ndjson<Row>(), { path: folder.at("a.ndjson") });

/** Checks the records, and returns the share of the rows that has taken the path. */
async function shareOf<T extends { id: number }>(dataset: Dataset<T>, expected: T[]) {
  const taken = counted("edited texts");
  expect(await dataset.sortBy((it) => it.id).toArray(IN_THIS_THREAD)).toEqual(expected);
  return taken.rows / ROWS;
}

test.each<(row: Row) => unknown>([
  (r) => r.id % 9 === 0 && r.body.toLowerCase().split(" ").length,
  (r) => r.body.trim().split(" ").length,
])("%s is computed in one loop", async (f) => {
  const g = (row: Row) => ({ id: row.id, value: f(row) });
  expect(await shareOf(table.map(g), rows.map(g))).toBe(0);
});

test.each<(row: Row) => unknown>([
  (r) => r.body.toUpperCase().split(" ").length,
  (r) => r.body.toLowerCase().match(/[a-z]+/g)?.[1],
  (r) => r.note?.toLowerCase().split(" ")[1],
  (r) => (r.note ?? "").toLowerCase().split(" ").at(-1),
  (r) => (r.note || "").toUpperCase().split(" ").length,
  (r) => r.body.replace(/[,-]/g, " ").trim().toLowerCase().split(/\s+/),
  ({ body }) => {
    const lower = body.toLowerCase();
    return [lower, lower.split(",").some((word) => INSULTS.has(word)), body.split(" ")[0]];
  },
])("%s splits a column", async (f) => {
  const g = (row: Row) => ({ id: row.id, value: f(row) });
  expect(await shareOf(table.map(g), rows.map(g))).toBeGreaterThan(0.95);
});

test("so do a filter and a flatMap", async () => {
  const wordsOf = ({ body }: Row) => body.toLowerCase().split(" ");
  const insults = (row: Row) => wordsOf(row).some((word) => INSULTS.has(word));
  const words = (row: Row) => wordsOf(row).map((word) => ({ id: row.id, word }));
  expect(await shareOf(table.filter(insults), rows.filter(insults))).toBeGreaterThan(0.95);
  expect(await shareOf(table.flatMap(words), rows.flatMap(words))).toBeGreaterThan(0.95);
});

test("a missing text fails in the function, and only its record is skipped", async () => {
  const f = (row: Row) => ({ id: row.id, words: row.note!.toLowerCase().split(" ").length });
  const query = table.filter((row) => row.id % 7 > 1 || row.id === 700).map(f);
  const sorted = query.sortBy("id");
  await expect(sorted.toArray(IN_THIS_THREAD)).rejects.toThrow(/toLowerCase/);
  expect(await sorted.toArray({ slots: 1, skipBadRecords: 1 })).toEqual(
    rows.filter((row) => row.note).map(f),
  );
});

test("lines that grow beyond the room of a batch are all counted", async () => {
  const [lines, filler] = [400, "X".repeat(40)];
  folder.write("a.txt", `${"A-".repeat(500)}\n`.repeat(lines));
  const taken = counted("edited texts");
  const counts = from(text(), { path: folder.at("a.txt") })
    .map((line) => ({ parts: line.replaceAll("-", filler).split("A").length }))
    .aggregate((of) => ({ parts: of.sum("parts") }));
  await run(counts, { ...IN_THIS_THREAD, output: folder.at("b.ndjson") });
  expect([folder.read("b.ndjson"), taken.rows]).toEqual([`{"parts":${501 * lines}}\n`, lines]);
});
