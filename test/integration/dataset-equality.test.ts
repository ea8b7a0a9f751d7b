/** Random graphs give the records of the model, and the same bytes however they run. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import * as fc from "fast-check";
import { type JobSource, type RunOptions, run, withParams } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, onTestFinished, test } from "vitest";
import randomGraph, { type Graph, KINDS, type Row, resultsOf } from "./jobs/random-graph.ts";
import { RunFolder } from "./support/run-folder.ts";

const JOB = join(import.meta.dirname, "jobs/random-graph.ts");
const GRAPHS = Number(
  process.env.SHEAF_TEST_GRAPHS ?? (process.env.SHEAF_TEST_SHORT === "1" ? 3 : 12),
);

const key = fc.oneof(
  fc.constant("hot"),
  fc.constantFrom(null, "", "é", "a", "a\0", "😀", 1, 2.5),
  fc.nat(20),
);
const row: fc.Arbitrary<Row> = fc.record(
  {
    k: key,
    j: fc.oneof(fc.nat(2), fc.constant(null)),
    v: fc.oneof(
      fc.integer({ min: -1000, max: 1000 }).map((n) => n / 10),
      fc.constant(null),
    ),
    extra: fc.dictionary(fc.constantFrom("x", "y", "constructor"), fc.boolean(), {
      noNullPrototype: true,
    }),
  },
  { requiredKeys: [], noNullPrototype: true },
);
const rows = fc.oneof(
  { arbitrary: fc.constant([]), weight: 1 },
  { arbitrary: fc.array(row, { maxLength: 120, size: "max" }), weight: 7 },
);
const back = fc.oneof(fc.constant(0), fc.nat(6));
const call = fc.record({ kind: fc.constantFrom(...KINDS), a: back, b: fc.nat(6), n: fc.nat(9) });
const graphs: fc.Arbitrary<Graph> = fc.record({
  calls: fc.array(call, { minLength: 6, maxLength: 14, size: "max" }),
  own: rows,
});
/** These decide the parts. */
const borders = fc.record(
  { partitions: fc.integer({ min: 1, max: 4 }), mapTasks: fc.integer({ min: 1, max: 4 }) },
  { requiredKeys: [] },
);
/** These must not change a byte. */
const ways = fc.record(
  {
    slots: fc.integer({ min: 1, max: 3 }),
    splitBytes: fc.constant(1024),
    memoryBytes: fc.constant(16 * 2 ** 20),
    skipBadRecords: fc.constant(1),
  },
  { requiredKeys: ["slots"] },
);

test("the engine gives what the model gives, with the bytes of a run in one thread", async () => {
  let threads = 0;
  const countThread = () => threads++;
  process.on("worker", countThread);
  onTestFinished(() => void process.off("worker", countThread));
  await fc.assert(
    fc.property(fc.noBias(graphs), rows, rows, borders, ways, async (graph, a, b, border, way) => {
      const lines = (all: readonly Row[]) =>
        all.map((each) => `${JSON.stringify(each)}\n`).join("");
      using folder = new RunFolder({ "a.ndjson": lines(a), "b.ndjson": lines(b) });
      const runWith = async (options: Partial<RunOptions>, job: JobSource = JOB) => {
        const inputs = { a: folder.at("a.ndjson"), b: folder.at("b.ndjson") };
        const [output, workDirectory] = [folder.freshOutput(), folder.at("work")];
        const result = await run(job, {
          inputs,
          output,
          workDirectory,
          params: { graph },
          ...border,
          ...options,
        });
        const parts = result.parts.map(
          ({ name }) => [name, readFileSync(join(result.output, name), "utf8")] as const,
        );
        return { parts, counters: result.counters.user, skipped: result.skippedRecords };
      };
      threads = 0;
      const inline = await runWith({ inline: true });
      expect(threads).toBe(0);
      const found = await runWith(way);
      expect(threads).toBeGreaterThan(0);
      expect(inline).toEqual(found);
      const { schema, build } = Reflect.get(randomGraph, "node");
      let [builds, slots] = [0, 0];
      // It changes a variable, and so runs in this thread.
      const live = withParams(schema, (params) => ++builds && build(params));
      const onEvent: RunOptions["onEvent"] = (event) => {
        if (event.type === "job-started") slots = event.slots;
      };
      expect(await runWith({ ...way, slots: 2, onEvent }, live)).toEqual(found);
      expect([builds, slots]).toEqual([1, 1]);
      const model = await testDataset(randomGraph, { inputs: { a, b }, params: { graph } });
      for (const [name, { isOrdered }] of Object.entries(resultsOf(graph))) {
        const own = found.parts.filter(([part]) => part.startsWith(`${name}/`));
        const written = own.flatMap(([, text]) => text.split("\n").slice(0, -1));
        const expected = model.outputs[name] as string[];
        expect(isOrdered ? written : written.sort()).toEqual(
          isOrdered ? expected : expected.sort(),
        );
      }
      // A task that has the records for a take() reads no further.
      expect(found.counters.mapped ?? 0).toBeLessThanOrEqual(model.counters.mapped ?? 0);
    }),
    { numRuns: GRAPHS, endOnFailure: true },
  );
}, 1_200_000);
