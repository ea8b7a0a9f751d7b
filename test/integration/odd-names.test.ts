/**
 * Users may choose names that every object has, such as `constructor`. Such counters must work
 * wherever they are read or stored.
 */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { from } from "sheaf";
import { testJob } from "sheaf/testing";
import { expect, test } from "vitest";
import { IN_THIS_THREAD } from "../support/fast-paths.ts";
import oddNamesJob from "./support/odd-names-job.ts";
import { RunFolder } from "./support/run-folder.ts";
import { outputOf } from "./support/written-types.ts";

const JOB = fileURLToPath(new URL("support/odd-names-job.ts", import.meta.url));
const LINES = ["constructor __proto__ toString", "hasOwnProperty valueOf __proto__ valueOf"];
/** The first step's counters; `valueOf` ends in an f, and is not counted. */
const COUNTED = [
  ["__proto__", 2],
  ["constructor", 1],
  ["hasOwnProperty", 1],
  ["toString", 1],
];

test("counters may have any name, and those that were not counted are 0", async () => {
  using folder = new RunFolder({
    "job.ts": `export { default } from ${JSON.stringify(JOB)};`,
    "in/lines.txt": LINES.join("\n"),
  });
  const threads = await folder.run({ partitions: 1 });
  const manifest = JSON.parse(readFileSync(`${threads.result.output}/_SUCCESS`, "utf8"));
  const inline = await folder.run({ partitions: 1, inline: true });
  const tested = await testJob(oddNamesJob, { input: LINES });
  const expected = [...COUNTED, ["valueOf", 0]].map((record) => `${record.join("\t")}\n`).join("");
  for (const { text } of [threads, inline, tested]) expect(text).toBe(expected);
  for (const result of [threads.result, inline.result, manifest]) {
    expect(result.steps).toHaveLength(3);
    for (const { counters } of result.steps) {
      expect(Object.entries(counters.user)).toEqual(COUNTED);
    }
  }
});

test("a computed key of a group may be named __proto__", async () => {
  const name = "__proto__";
  const counts = from([1, 2, 2])
    .groupBy((it) => ({ [name]: it }))
    .count();
  expect(JSON.stringify(await counts.toArray(IN_THIS_THREAD))).toBe(
    '[{"__proto__":1,"count":1},{"__proto__":2,"count":2}]',
  );
});

test("a column __proto__ of CSV gets its number as a suffix", async () => {
  const query = 'read(csv(), "in").groupBy("__proto___2").count()';
  expect(await outputOf(query, { in: "id,__proto__\n1,a\n2,b\n3,b\n" })).toMatchObject({
    text: "__proto___2,count\na,1\nb,2\n",
    warnings: [],
  });
});

test("a name that records only inherit is no field of theirs", async () => {
  const { warnings } = await outputOf('from([{ id: 1 }]).groupBy("__proto__").count()', {});
  expect(warnings.join()).toContain("No record of a task has a field '__proto__'");
});
