/** A large constant of records is looked up as the table of a join, and gives what V8 gives. */

import { from, ndjson } from "sheaf";
import { afterAll, expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 1200;
const NUMBERS = [0, -0, 1.5, Number.NaN, -Infinity, null, undefined];
const TEXTS = ["", "é", "\ud800", "b", undefined];
const records = Array.from({ length: 100 }, (_, id) => ({
  id,
  size: NUMBERS[id % NUMBERS.length],
  name: `n${id % 9}`,
  ...(id % 11 ? { note: TEXTS[id % TEXTS.length] } : {}),
  mixed: id % 2 ? id : `${id}`,
  since: new Date(id * 864e5),
  tags: [`t${id % 3}`],
}));
const byId = new Map(records.map((it) => [it.id, it]));
const byCode = new Map(records.map((it) => [`c${it.id}`, it]));
const ofId = Object.fromEntries(byId);
const ofCode = Object.fromEntries(byCode);
const FIRST = records[0]!.since;
const ofObject: typeof ofCode = { ...ofCode, [String({})]: records[1]! };
const ofMissing: typeof ofCode = { ...ofCode, undefined: records[1]! };

const rows = Array.from({ length: ROWS }, (_, at) => ({
  at,
  id: at % 50 ? (at % 130) - 3 + (at % 97 ? 0 : 0.5) : undefined,
  code: at % 60 ? `c${at % 130}` : undefined,
  word: at === ROWS - 1 ? "constructor" : `c${at % 130}`,
}));
const folder = new RunFolder({ "a.ndjson": rows.map((it) => `${JSON.stringify(it)}\n`).join("") });
const columns = { at: "int", id: "number?", code: "string?", word: "string" } as const;
const table = from(ndjson({ columns }), { path: folder.at("a.ndjson") });
afterAll(() => folder[Symbol.dispose]());

type Row = (typeof rows)[number];

test.each<[string, boolean, (row: Row) => unknown]>([
  ["numbers", true, (r) => byId.get(r.id!)?.size],
  ["-0", true, (r) => byId.get(-(r.at % 2))?.id],
  ["strings", true, (r) => byCode.get(r.code!)?.note ?? byCode.get(r.word)?.name.toUpperCase()],
  ["mixed fields", true, (r) => byId.get(r.id!)?.mixed],
  ["has", true, (r) => (byCode.has(r.code!) ? byCode.get(r.code!)!.id : -1)],
  ["what another has found", true, (r) => byId.get(byCode.get(r.code!)?.id as number)?.name],
  ["an object by numbers", true, (r) => ofId[r.id!]?.name],
  ["an object by strings", true, (r) => ofCode[r.code!]?.name],
  ["a name that an object inherits", false, (r) => ofCode[r.word]?.name],
  ["an object of numbers by strings", false, (r) => ofId[r.word]?.name],
  ["the name of a missing key", false, (r) => ofMissing[r.code!]?.name],
  ["a key of the other type", false, (r) => byCode.get(r.id as never)?.name],
  ["a date that is compared", false, (r) => byId.get(r.id!)?.since === FIRST],
  ["a key that is an object", false, (r) => ofObject[{ no: r.code?.[9] } as never]?.name],
  ["a list", false, (r) => byId.get(r.id!)?.tags.join()],
  ["two records", false, (r) => byId.get(r.id!) === byCode.get(r.code!)],
  ["the names of a record", false, (r) => "note" in (byId.get(r.id!) ?? {})],
])("a lookup of %s", async (_, isJoined, f) => {
  const joined = counted("side lookups");
  const query = table.map((row) => ({ at: row.at, found: f(row as Row) }));
  const found = await query.sortBy("at").toArray(IN_THIS_THREAD);
  expect(found).toEqual(rows.map((row) => ({ at: row.at, found: f(row) })));
  if (isJoined) expect(joined.rows).toBeGreaterThan(0.9 * ROWS);
});
