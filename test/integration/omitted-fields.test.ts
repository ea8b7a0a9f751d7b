/** A function that leaves out fields by their names or values still writes columns. */

import { type Dataset, from, parquet, run } from "sheaf";
import { afterAll, beforeAll, expect, test } from "vitest";
import { IN_THIS_THREAD, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 3000;
const columns = { id: "int", kind: "string", n: "number?", note: "string?", at: "date?" } as const;
const folder = new RunFolder();
const table = from(parquet({ columns }), { path: folder.at("a.parquet") });
let written = 0;
onFastPath("written shapes", (rows) => {
  written += rows;
});

beforeAll(async () => {
  const rows = Array.from({ length: ROWS }, (_, id) => ({
    id,
    kind: ["a", "", "é"][id % 3],
    n: [undefined, 0, 2.5, -1][id % 4],
    note: [undefined, "", "0", "x", "null"][id % 5],
    at: id % 7 ? new Date(864e5 * id) : undefined,
  }));
  const output = folder.at("a.parquet");
  await run(from(rows).write({ format: "parquet", columns }), { output, slots: 1, mapTasks: 1 });
});
afterAll(() => folder[Symbol.dispose]());

const kept = (test: string) => `Object.fromEntries(Object.entries(r).filter(([k, v]) => ${test}))`;
const copied = (body: string) =>
  `{ const o = {}; for (const [k, v] of Object.entries(r)) ${body} return o; }`;

test.each([
  kept("v != null"),
  kept('v !== undefined && v !== ""'),
  kept('!(v === null || v === undefined || v === 0 || v === "0")'),
  kept("v"),
  // Loose equality converts, so the type of a column does not decide.
  kept('k === "id" || v != "0"'),
  kept('k !== "note" && v !== null'),
  kept('(count(k), v != null && v !== "")'),
  "Object.fromEntries(Object.entries(r).filter(([, v]) => v).map(([k, v]) => [k.toUpperCase(), v]))",
  "Object.fromEntries(Object.entries(r).filter(([, v]) => v != null).map(([k, v]) => (count(k), [k, v])))",
  copied("if (v != null) o[k] = v;"),
  copied('{ if (v === undefined) continue; o[k] = v === "" ? "none" : v; }'),
  "{ const o = { id: r.id }; if (r.n) o.n = r.n; else o.why = r.kind; if (r.note) o.id = -1; return o; }",
  "{ const o = { id: r.id }; if (r.n) { o.b = r.n; if (r.note) o.a = r.note; } o.last = 1; return o; }",
])("%s", async (body) => {
  const f = new Function(`return (r, { count }) => ${body}`)();
  const resultOf = async (optimize: boolean) => {
    const output = `${folder.freshOutput()}.ndjson`;
    const job = (table as Dataset<object>).map(f);
    const { counters } = await run(job, { ...IN_THIS_THREAD, output, optimize });
    return [counters.user, folder.read(output.slice(folder.path.length))];
  };
  const expected = await resultOf(false);
  written = 0;
  expect(await resultOf(true)).toEqual(expected);
  expect(written).toBeGreaterThanOrEqual(ROWS);
});
