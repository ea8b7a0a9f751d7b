/** A field whose name comes from a table, the record or the environment is read from its column. */

import { expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 3000;
const OPTIONS = { inline: true, slots: 1, splitBytes: 2 ** 24, maxAttempts: 1 };
const KINDS = ["net", "at", "price", "note", "none", "id"];
const lines = Array.from({ length: ROWS }, (_, id) => {
  const kind = id === 77 ? "toString" : KINDS[id % KINDS.length];
  return `${id},${kind},${id % 4 || ""},${new Date(id * 864e5).toISOString()},${id % 70}.25,n${id}\n`;
});
let listed = 0;
onFastPath("listed fields", (rows) => {
  listed += rows;
});

function folderFor(query: string): RunFolder {
  const job = `import assert from "node:assert/strict";
import { csv, from } from "sheaf";
const columns = { id: "int", kind: "string", net: "int?", at: "date", price: "decimal(9,2)", note: "string" };
const rows = from(csv({ columns }), { path: "in" });
const COLUMNS = { net: "net", at: "id", none: "other" }, OPS = { gt: (a, b) => a > b, ne: (a, b) => a !== b };
const CONFIG = JSON.parse(process.env.NO_SUCH_CONFIG ?? \`{ "by": ["kind", "net"], "sum": "id",
  "where": [{ "name": "net", "op": "gt", "value": 1 }, { "name": "kind", "op": "ne", "value": "at" }] }\`);
const sizeOf = process.env.NO_SUCH_CONFIG ? (r) => r.net : (r) => r.note.length;
const logger = { debug(...all) { if (process.env.NO_SUCH_CONFIG) console.log(...all); } };
export default ${query}.write({ format: "ndjson" });`;
  listed = 0;
  return new RunFolder({ in: `id,kind,net,at,price,note\n${lines.join("")}`, "job.ts": job });
}

test.each([
  "rows.map((r) => ({ id: r.id, value: String(r[r.kind]) }))",
  "rows.filter((r) => r.id !== 77).map((r) => ({ value: r[r.kind], at: r.at }))",
  "rows.map((r) => ({ value: r[COLUMNS[r.kind]] ?? -1 }))",
  "rows.map((r) => ({ key: CONFIG.by.map((name) => r[name]).join(), n: r[CONFIG.sum] }))",
  "rows.map((r) => Object.fromEntries(CONFIG.by.map((name) => [name, r[name]])))",
  "rows.filter((r) => CONFIG.where.every(({ name, op, value }) => OPS[op](r[name], value)))",
  "rows.map((r) => ({ size: sizeOf(r) }))",
  "rows.map((r) => { logger.debug(r); return { value: r[process.env.NO_SUCH_CONFIG ?? 'note'], n: r[r.id ? 'id' : r.kind] }; })",
  "rows.join(rows, 'id', 'id').aggregate((of) => ({ all: of.sum(([, r]) => r[CONFIG.sum]) }))",
])("%s", async (query) => {
  using folder = folderFor(query);
  const expected = await folder.run({ ...OPTIONS, inputs: [], optimize: false });
  expect((await folder.run({ ...OPTIONS, inputs: [] })).text).toBe(expected.text);
  expect(listed).toBeGreaterThan(0.9 * ROWS);
});

test("a record that is only asserted needs no further column", async () => {
  using folder = folderFor("rows.map((r) => { assert(r, r.note); return r.id; })");
  const { stdout } = await sheaf(folder.path, "explain", "job.ts");
  expect(
    stdout
      .match(/; columns (.*)/)![1]!
      .split(", ")
      .sort(),
  ).toEqual(["id", "note"]);
});

test("a variable of the environment is read again once a function has set it", async () => {
  using folder =
    folderFor(`rows.map((r) => { Object.assign(process.env, { STEP: "s" + r.id }); return r; })
    .map(() => process.env.STEP)`);
  const { text } = await folder.run({ ...OPTIONS, inputs: [], inline: false });
  expect(text.match(/"s\d+"/g)).toEqual(lines.map((_, id) => `"s${id}"`));
});

test("a rest pattern leaves out a field whose name is computed", async () => {
  using folder = folderFor("rows.take(1).map(({ [CONFIG.sum]: _, at, price, ...rest }) => rest)");
  const { text } = await folder.run({ ...OPTIONS, inputs: [] });
  expect(text).toBe('{"kind":"net","net":null,"note":"n0"}\n');
});

test("a record that assert formats into its message is whole", async () => {
  const check = "try { assert(r.id > 0, 'bad %j', r); } catch (error) { return [error.message]; }";
  using folder = folderFor(`rows.flatMap((r) => { ${check} return []; })`);
  const expected = await folder.run({ ...OPTIONS, inputs: [], optimize: false });
  const { text } = await folder.run({ ...OPTIONS, inputs: [] });
  expect(text).toBe(expected.text);
  expect(text).toContain("note");
});
