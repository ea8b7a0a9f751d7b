import { expect, test } from "vitest";
import { lifted } from "../../../../../../test/support/lifted.ts";
import { STRING } from "../../../expressions/value-type.ts";
import { nodesOf } from "../../../expressions/walk.ts";
import { isChosenRecord, withoutChosenRecords } from "./chosen-records.ts";

const PARSE = `function parse(s) {
  if (!s.startsWith("M")) return null;
  return { id: s.slice(1), at: new Date(+s.slice(2)), name: { first: s[3], born: new Date(+s[4]) } };
}`;

async function readsRecord(result: string): Promise<boolean> {
  const { e } = await lifted(PARSE, `(s) => { const m = parse(s); return m ? ${result} : null; }`);
  const all = nodesOf(withoutChosenRecords(e, STRING));
  return all.some((it) => it.kind === "field" && isChosenRecord(it.of));
}

test.each([
  "{ first: m.name.first, id: m.id }",
  "{ at: m.at, year: m.at.getUTCFullYear() }",
  "{ at: s[5] ? m.at : null, first: m.name.first }",
  "{ name: m.name }",
  "{ born: m.name.born }",
])("%s needs no record", async (result) => expect(await readsRecord(result)).toBe(false));

test.each([
  "{ a: s[5] ? m.at : null, b: s[6] ? m.at : null }",
  "{ at: m.at, m }",
  "{ name: m.name, born: m.name.born }",
  "{ all: s.split(',').map(() => ({ at: m.at })) }",
  "{ same: m.at === (s[5] ? m : parse(s)).at }",
])("%s keeps the one date of the record", async (result) => {
  expect(await readsRecord(result)).toBe(true);
});
