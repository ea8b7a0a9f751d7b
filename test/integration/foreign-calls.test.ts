/**
 * A function that calls a package, or a helper with a state, is compiled around these calls. They
 * happen once each and in their order, as without the optimizer.
 */

import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 3000;
const OPTIONS = { inline: true, slots: 1, splitBytes: 2 ** 24, maxAttempts: 1 };
const lines = Array.from({ length: ROWS }, (_, id) => {
  const day = new Date(id * 864e5).toISOString();
  return `${id},a${id}.e${id % 3},${day},${id % 4 || ""},${id % 70}.25\n`;
});
const PACKAGE = `let calls = 0;
const scratch = { size: 0 };
export const next = () => ++calls;
export function measure(text) { scratch.size = text.length + next(); return scratch; }
export function nextDay(date) { date.setUTCDate(date.getUTCDate() + 1); return date.getUTCDay(); }
export const either = (n) => [n, String(n), null, BigInt(n), NaN, n > 9][n % 6];
export function refuse(n) { if (n === 2000) throw new RangeError("not " + n); return n; }
export let swapped = () => (swapped = () => 2) && 1;
export class Tally { total = 0; add(n) { return (this.total += n); } }`;
const FILES = {
  in: `id,file,at,n,price\n${lines.join("")}`,
  "node_modules/esm/package.json": '{ "type": "module", "main": "index.js" }',
  "node_modules/esm/index.js": PACKAGE,
  "node_modules/cjs/index.js": "let n = 0; module.exports = (text) => text + n++;",
};
let called = 0;
onFastPath("foreign calls", (rows) => {
  called += rows;
});

function folderFor(query: string): RunFolder {
  const job = `import { createHash } from "node:crypto";
import path from "node:path";
import numbered from "cjs";
import { either, measure, next, nextDay, refuse, swapped, Tally } from "esm";
import { csv, from, resource, text } from "sheaf";
const columns = { id: "int", file: "string", at: "date", n: "int?", price: "decimal(9,2)" };
const rows = from(csv({ columns }));
const [tally, ranks] = [new Tally(), new Map()];
const [DIGITS, RULES, captured] = [/\\d+/g, { e: [/e\\d/g] }, () => RegExp.$1];
const redact = (text) => (DIGITS.test(text) ? text.replace(DIGITS, "#") : text);
function rankOf({ n }) { if (!ranks.has(n)) ranks.set(n, ranks.size); return ranks.get(n); }
const timeOf = (r) => r.at.getTime(), dayOf = (r) => nextDay(r.at), toRow = (r) => ({ day: r.at.toISOString().slice(0, 10), k: next() });
export default ${query}
  .write({ format: "ndjson" });`;
  called = 0;
  return new RunFolder({ ...FILES, "job.ts": job });
}

async function expectAsWritten(query: string): Promise<void> {
  using folder = folderFor(query);
  const expected = await folder.run({ ...OPTIONS, optimize: false });
  expect((await folder.run(OPTIONS)).text).toBe(expected.text);
}

test.each([
  "rows.map((r) => ({ ...r, k: next(), type: path.extname(r.file), twice: r.price.times(2) }))",
  'rows.map(({ file, ...rest }) => ({ ...rest, h: createHash("md5").update(file).digest("hex") }))',
  "rows.map((r) => ({ a: measure(r.file).size, b: measure('').size, c: numbered(r.file) }))",
  "rows.map((r) => ({ before: r.at.getTime(), ...r, day: nextDay(r.at), after: +r.at }))",
  "rows.map((r) => (r.n ? { id: r.id, sum: tally.add(r.n) } : { k: next() }))",
  "rows.map((r) => ({ rank: rankOf(r), year: r.at.getUTCFullYear() })).groupBy('rank', 'year').count().sortBy('rank', 'year')",
  "rows.map((r) => toRow(r))",
  "rows.map((r) => ({ f: RULES.e[0].test(r.file) ? r.file.replace(RULES.e[0], '#') : r.file }))",
  "rows.map((r) => ({ f: r.file.replace(DIGITS, ''), has: DIGITS.test(r.file) })).select('has')",
  "rows.map((r) => ({ id: r.id, file: redact(r.file.slice(0, 2)) }))",
  "rows.aggregate((of) => ({ n: of.sum((r) => (DIGITS.test(r.file) ? r.file.match(DIGITS).length : 0)) }))",
  "rows.map((r) => ({ id: r.id, text: Buffer.from(r.file).toString('base64'), v: either(r.id) }))",
  "rows.flatMap((r) => (next() % 3 ? [{ id: r.id }, { k: next() }] : []))",
  "rows.join(rows, 'id', 'id').map(([a, b]) => ({ ...a, day: nextDay(a.at), file: b.file })).sortBy('id')",
  "rows.using({ t: resource(() => new Tally()) }).map((r, { t }) => ({ ...r, sum: t.add(r.id) }))",
  "rows.flatMap((r) => { if (r.id % 50 === 0) return []; const k = next(); return k % 3 ? [{ k }] : []; })",
  "rows.groupBy((r) => ({ k: next() % 5, year: r.at.getUTCFullYear() })).count().sortBy('k', 'year')",
  "rows.aggregate((of) => ({ a: of.max(timeOf), b: of.sum(dayOf), c: of.max(timeOf) }))",
  "rows.groupBy((r) => { let k; try { k = next() % 5; } finally { next(); } return { k }; }).count().sortBy('k')",
  "from(text()).map((line) => ({ id: line.split(',')[0], size: measure(line).size, n: line.length }))",
  "rows.map((r) => { const out = { id: r.id }; if (next() % 2) out.x = 1; if (r.n) out.a = 1; if (r.id % 5) out.b = 2; return out; })",
  // The loop refuses a string that it would have to cut within a character.
  "rows.map((r) => ({ k: next(), half: (r.id % 900 ? r.file : '😀').slice(0, 1).length }))",
])("%s", async (query) => {
  await expectAsWritten(query);
  expect(called).toBeGreaterThan(0.9 * ROWS);
});

test.each([
  ["a package assigns its export", "rows.map((r) => ({ id: r.id, k: swapped() }))"],
  ["a call gives an object", "rows.map((r) => ({ id: r.id, m: measure(r.file) }))"],
  ["a call may change the record", "rows.map((r) => ({ k: Reflect.set(r, 'id', 0), id: r.id }))"],
  ["a string is destructured", "rows.map((r) => { const [c] = r.file; return { c, k: next() }; })"],
  ["a later call is made", "rows.map((r) => ({ k: next() })).map((r) => ({ ...r, l: next() }))"],
])("a function runs as written if %s", async (_, query) => {
  await expectAsWritten(query);
  expect(called).toBeLessThan(ROWS / 100);
});

test.each([
  "rows.map((r) => ({ id: r.id, k: refuse(r.id) }))",
  "rows.map((r) => ({ text: (r.id === 2000 ? r.n : 1).toFixed(), k: refuse(r.id) }))",
  "rows.map((r) => ({ id: r.id, k: (r.id === 2000 ? either(2) : path).sep }))",
  "rows.map((r) => ({ k: next(), day: new Date(r.id === 2000 ? NaN : 0).toISOString() }))",
])("an error has the line and the record of %s", async (query) => {
  using folder = folderFor(query);
  const { error } = await folder.fail({ ...OPTIONS, optimize: false });
  const textOf = ({ message }: Error) => message.replace(/sheaf replay .*/, "");
  expect(error.message).toMatch(/job\.ts:13[\s\S]*2000,a2000/);
  expect(textOf((await folder.fail(OPTIONS)).error)).toBe(textOf(error));
});

test("an error that a second call does not repeat has the line of its operator", async () => {
  using folder = folderFor("rows.map((r) => ({ id: r.id, k: refuse(next() - 1) }))");
  expect((await folder.fail(OPTIONS)).error.message).toMatch(
    /not 2000[\s\S]*job\.ts:13[\s\S]*2000,a2000/,
  );
});

test("a count within its arguments happens once", async () => {
  using folder = folderFor(
    'rows.map((r, { count }) => { const n = r.n ?? (count("none"), 0); return { n, k: tally.add(n) }; })',
  );
  const { result } = await folder.run(OPTIONS);
  expect([result.counters.user, called]).toEqual([{ none: ROWS / 4 }, expect.closeTo(ROWS, -1)]);
});

test.each([
  ["r.id % 2 && r.file.endsWith('1') && next() % 3 && r.n", ROWS],
  ["{ if (r.id % 2) return false; return next() % 3 > 0; }", ROWS],
  ["{ const k = next(); return k % 3 && r.id % 2; }", 0],
])("the tests before the call of a filter are compiled: %s", async (body, rows) => {
  let tested = 0;
  onFastPath("foreign operands", (count) => {
    tested += count;
  });
  await expectAsWritten(`rows.filter((r) => ${body})`);
  expect(tested).toBeCloseTo(rows, -2);
});

test.each([
  ["a call", "refuse(r.id)", 1],
  ["the first call of a batch", "refuse(r.id + 2000)", 1],
  ["a third of the calls", "refuse(r.id % 3 || 2000)", ROWS / 3],
  ["the rest", "new Date(r.id === 2990 ? NaN : 0).toISOString(), last: next()", 1],
])(
  "a record is skipped if %s fails, after as many calls as without batches",
  async (_, value, bad) => {
    using folder = folderFor(`rows.map((r) => ({ id: r.id, calls: next(), v: ${value} }))`);
    const noting = `import { subscribe } from "node:diagnostics_channel";
import { appendFileSync } from "node:fs";
import { isMainThread } from "node:worker_threads";
if (!isMainThread) subscribe("sheaf:fast-path", ({ path, rows }) => {
  if (path === "foreign calls") appendFileSync(${JSON.stringify(folder.at("called"))}, "x".repeat(rows));
});`;
    folder.write("job.ts", `${folder.read("job.ts")}\n${noting}`);
    const options = { slots: 1, splitBytes: 2 ** 24, skipBadRecords: ROWS };
    const [expected, found] = [
      await folder.run({ ...options, optimize: false }),
      await folder.run(options),
    ];
    const badOf = ({ result }: typeof found) =>
      globSync("_bad/*", { cwd: result.output, absolute: true }).map((it) =>
        readFileSync(it, "utf8"),
      );
    expect([found.text, badOf(found)]).toEqual([expected.text, badOf(expected)]);
    expect(found.result.counters.task.MAP_SKIPPED_RECORDS).toBe(bad);
    expect(folder.read("called").length).toBeGreaterThan(bad === 1 ? ROWS / 2 : 0);
  },
);

test("a helper that reads RegExp.$1 gets the match of its own record", async () => {
  await expectAsWritten("rows.map((r) => ({ n: /(\\d+)/.test(r.file) ? captured() : '' }))");
});
