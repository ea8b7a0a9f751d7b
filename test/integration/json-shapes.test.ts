/** Lines of one shape become batches of columns, which have the same records. */

import fc from "fast-check";
import { from, ndjson, run } from "sheaf";
import { expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const usual = (id: number) =>
  `{"id":${id},"name":${id % 9 ? `"é\\n${id}"` : null},"at":{"x":${id / 8},"tags":["a"]},"is":true}`;
/** Each differs from the shape in one way. */
const OTHERS = [
  '{"id":1,"name":"a","at":{"x":1,"tags":[]}}',
  '{"id":1,"at":{"x":1,"tags":[]},"is":true}',
  '{"name":"a","id":1,"at":{"x":1,"tags":[]},"is":true}',
  '{"id":1,"name":"a","at":{"x":1,"tags":[]},"is":true,"more":1}',
  '{"id":1,"name":"a","at":{"x":1,"tags":[]},"is":true,"id":2}',
  '{"id":1,"name":"a","at":{"tags":[],"x":1},"is":true}',
  '{"id":1,"name":"a","at":{"x":1},"is":true}',
  '{"id":1,"name":"a","at":{"x":1,"tags":[],"y":2},"is":true}',
  '{"id":1,"name":"a","at":{},"is":true}',
  '{"id":"1","name":7,"at":null,"is":[]}',
  '{"id":1e400,"name":"\\ud83d","at":{"x":-0,"tags":[]},"is":null}',
  "{}",
];

test("whole records are the same, whichever lines have another shape", async () => {
  let taken = 0;
  onFastPath("lines of one shape", (rows) => {
    taken += rows;
  });
  const others = fc.sample(fc.shuffledSubarray(OTHERS, { minLength: OTHERS.length }), 1)[0]!;
  // A piece has about 3,500 lines, and most have no other line.
  const lines = Array.from({ length: 9000 * others.length }, (_, id) =>
    id % 9000 === 8000 ? others[Math.floor(id / 9000)]! : usual(id),
  );
  using folder = new RunFolder({ "a.ndjson": `${lines.join("\n")}\n` });
  const records = from(ndjson<{ id: number }>(), { path: folder.at("a.ndjson") });
  const spelt = (it: object) => ({ text: JSON.stringify(it, (_, value) => value ?? `${value}`) });
  const isKept = (it: { id: number }) => it.id !== 5;
  for (const [at, rows] of [records, records.filter(isKept)].entries()) {
    const output = folder.at(`${at}.ndjson`);
    await run(rows.map(spelt), { output, inline: true, mapTasks: 1, partitions: 1 });
    const all = lines.map((it) => JSON.parse(it)).filter((it) => at === 0 || isKept(it));
    const expected = all.map((it) => `${JSON.stringify(spelt(it))}\n`).join("");
    expect(folder.read(`${at}.ndjson`) === expected).toBe(true);
  }
  expect(taken).toBeGreaterThan(lines.length / 2);
});
