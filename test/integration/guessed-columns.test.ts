/** A large output is written with the columns of a sample, and has the same bytes as without. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { from, ndjson, type Output, run } from "sheaf";
import { afterAll, expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const COUNT = 36_000;
const folder = new RunFolder({});
afterAll(() => folder[Symbol.dispose]());

const path = folder.at("events.ndjson");
const lines = Array.from({ length: COUNT }, (_, id) => {
  const event = { id, text: String(id).repeat(100), ...(id % 50 === 7 && { at: { x: id } }) };
  return `${JSON.stringify(event)}\n`;
});
writeFileSync(path, `\n${lines.join("")}`);
type Event = { id: number; text: string; at?: { x: number } };
const events = from(ndjson<Event>(), { path });
const late = from(ndjson({ columns: { id: "int" } }), { path }).filter(({ id }) => id > 9000);
const kinds = from([0, 1, 2].map((id) => ({ id, name: `kind ${id}` })));

type Writable = { write(how: { format: "parquet" | "csv" }): Output };

let outputs = 0;

async function written(rows: Writable, format: "parquet" | "csv", options = {}) {
  const output = folder.at(`out-${outputs++}`);
  const reads: string[] = [];
  const { counters } = await run(rows.write({ format }), {
    output,
    inline: true,
    ...options,
    onEvent(event) {
      if (event.type !== "step-started") return;
      const [first] = event.description!.inputs;
      if (first?.kind !== "files" || first.files > 0) reads.push(first!.kind);
    },
  });
  const names = readdirSync(output).filter((name) => name.startsWith("part"));
  const parts = names.map((name) => readFileSync(join(output, name)));
  return { reads, parts, records: counters.task.MAP_INPUT_RECORDS };
}

const [HOLDS, WRONG, NONE] = [["files"], ["files", "files"], ["files", "step"]];

// The sample has the first thousand records, and as many in the middle and near the end.
test.each<[string, Writable, string[]]>([
  ["the records of a file", events, HOLDS],
  ["computed columns", events.map(({ id }) => ({ id, third: id / 3, is: id > 9 })), HOLDS],
  ["a late integer among floats", events.map(({ id }) => ({ n: id < 9000 ? 0.5 : id })), HOLDS],
  ["floats only near the end", events.map(({ id }) => ({ n: id > 25_000 ? 0.5 : id })), HOLDS],
  [
    "a join",
    events.join(kinds, (it) => it.id % 3, "id").map(([{ id }, { name }]) => ({ name, n: id / 2 })),
    HOLDS,
  ],
  ["one float", events.map(({ id }) => ({ n: id === 9000 ? 0.5 : id })), WRONG],
  ["one value", events.map(({ id }) => ({ id, is: id === 9000 ? true : null })), WRONG],
  ["one more field", events.map(({ id }) => (id === 9000 ? { id, rare: 1 } : { id })), WRONG],
  [
    "one more inner field",
    events.map(({ id }) => ({ at: id === 9000 ? { y: 1 } : { id } })),
    WRONG,
  ],
  [
    "fields in another order than the sample's",
    events.map(({ id }) => (id > 14_000 ? { id, b: 1, a: 1 } : id > 9000 ? { id, a: 1 } : { id })),
    NONE,
  ],
  ["planned fields after a late start", late.map(({ id }) => ({ n: id / 2, id })), HOLDS],
  [
    "inner fields after a late start",
    late.map(({ id }) => ({ at: id < 12_000 ? { b: 1, a: 1 } : { a: 1, b: 1 } })),
    NONE,
  ],
  ["few records", events.filter(({ id }) => id % 100 === 7), NONE],
  ["a function that reads the clock", events.map(({ id }) => ({ n: id + 0 * Date.now() })), NONE],
])("Parquet of %s", async (_, rows, reads) => {
  const [guessed, stored] = [
    await written(rows, "parquet"),
    await written(rows, "parquet", { optimize: false }),
  ];
  expect([guessed.reads, stored.reads]).toEqual([reads, NONE]);
  expect(guessed.parts).toEqual(stored.parts);
  if (reads === WRONG) expect(guessed.records).toBe(COUNT);
});

test("the header of a CSV is guessed too, but not with a cache", async () => {
  const rare = events.map((it) => (it.id === 9000 ? { ...it, rare: 1 } : it));
  for (const [rows, reads] of [
    [events, HOLDS],
    [rare, WRONG],
  ] as const) {
    const guessed = await written(rows, "csv", { inline: false });
    const stored = await written(rows, "csv", { inline: false, cache: folder.at("cache") });
    expect([guessed.reads, stored.reads]).toEqual([reads, NONE]);
    expect(guessed.parts).toEqual(stored.parts);
  }
});

test("a type that the sample does not have is refused as ever", async () => {
  const mixed = events.map(({ id }) => ({ n: id === 9000 ? "many" : id }));
  await expect(written(mixed, "parquet")).rejects.toThrow("it holds both 0 and 'many'");
});
