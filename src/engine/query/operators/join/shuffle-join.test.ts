import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join as joinPath } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { type Batch, valueAt } from "../../../../api/batch.ts";
import type { JoinKind } from "../../../../api/dataset/nodes.ts";
import { zeroTaskCounters } from "../../../../api/results/counters.ts";
import { mergeRuns } from "../../../shuffle/merge/merge-runs.ts";
import { RunReader } from "../../../shuffle/run-file/run-reader.ts";
import { RunWriter } from "../../../shuffle/run-file/run-writer.ts";
import { ProgressCells } from "../../../task/progress.ts";
import type { MapTaskSpec } from "../../../task/task-spec.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { asColumn } from "../batches/columns.ts";
import { writeKey } from "../encoding/keys.ts";
import { StoredRecordsWriter } from "../encoding/stored-records.ts";
import type { FlowTask } from "../flow-task.ts";
import { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import { ChannelWriter, ShuffleWriter } from "../shuffle/shuffle-writer.ts";
import { storedReader } from "../vectors/stored-chunks.ts";
import { JoinSample } from "./hot-keys.ts";
import { joinKeys } from "./join-keys.ts";
import { shuffleJoinReducer } from "./shuffle-join.ts";
import { shuffleJoinSink } from "./shuffle-join-sink.ts";

type Row = { readonly k: unknown; readonly n: number };
type Send = (task: FlowTask, join: OperatorOf<"join">, writer: ChannelWriter) => void;

const directory = mkdtempSync(joinPath(tmpdir(), "sheaf-join-"));
afterAll(() => rmSync(directory, { recursive: true }));

function joinOf(how: JoinKind): OperatorOf<"join"> {
  const picked = { values: [(row: Row) => row.k], record: (row: Row) => row, fields: ["k"] };
  const parent = { parents: [], calls: [] };
  const sides = { picked: [picked, picked], parents: [parent, parent], keys: ["k", "k"] };
  return { id: 0, kind: "join", how, ...sides } as unknown as OperatorOf<"join">;
}

/** Runs a shuffle join whose operators have so much memory. `sizes` count each partition's results. */
async function joined(
  how: JoinKind,
  memoryBytes: number,
  send: Send,
  { partitions = 1, boundaries = [] as Uint8Array[] } = {},
) {
  const [progress, counters, join] = [new ProgressCells(), zeroTaskCounters(), joinOf(how)];
  const spec = { task: 0, partitions, memoryBytes: 2 ** 24, directory, fileName: "map" };
  const task = {
    ...{ spec: { ...spec, kind: "map", memoryBytes, boundaries }, progress },
    ...{ context: { task: counters }, graph: { used: ["kept"] }, work: { shuffles: [0] } },
  } as unknown as FlowTask;
  const shuffle = new ShuffleWriter(spec as MapTaskSpec, false, progress);
  send(task, join, new ChannelWriter(shuffle, 0, join));
  const { path, regions } = await shuffle.finish(undefined);
  const results: string[] = [];
  const sizes = regions.map((region) => {
    const [merged, before] = [mergeRuns([{ path, ...region }], spec), results.length];
    const [groups, reducer] = [new ShuffleGroups(merged, progress), shuffleJoinReducer(task, join)];
    while (groups.nextGroup())
      for (const batch of reducer.reduce(groups) as Iterable<Batch>)
        for (const row of batch.rows) results.push(JSON.stringify(valueAt(asColumn(batch), row)));
    merged.close();
    return results.length - before;
  });
  rmSync(path, { force: true });
  expect(readdirSync(directory)).toEqual([]);
  return { results, sizes, spilled: counters.SPILLED_RECORDS };
}

/** Each list of rows goes through a sink of its own, as in a map task. */
function sending(...sides: (readonly (readonly Row[])[])[]): Send {
  return (task, join, writer) => {
    for (const [port, pieces] of sides.entries()) {
      for (const piece of pieces) {
        const sink = shuffleJoinSink(task, join, port, writer);
        for (const row of piece) sink.push(row);
        void sink.finish!();
      }
    }
  };
}

function hotKeys(how: JoinKind, partitions: number, ...sides: (readonly Row[])[]) {
  const sample = new JoinSample(joinOf(how));
  for (const [port, side] of sides.entries())
    for (const { k } of side) sample.add(port, joinKeys.ofValue(k));
  return { partitions, boundaries: sample.boundaries(0, 1, partitions) };
}

function nestedLoops(how: JoinKind, left: readonly Row[], right: readonly Row[]): string[] {
  const matches = ({ k }: Row, all: readonly Row[]) => all.filter((it) => k !== null && it.k === k);
  const results = left.flatMap((row): unknown[] => {
    const pairs = matches(row, right).map((other) => [row, other]);
    if (/semi|anti/.test(how)) return pairs.length > 0 === (how === "semiJoin") ? [row] : [];
    return pairs.length > 0 || how === "join" ? pairs : [[row, undefined]];
  });
  const alone = right.filter((row) => how === "fullJoin" && matches(row, left).length === 0);
  return [...results, ...alone.map((row) => [undefined, row])]
    .map((it) => JSON.stringify(it))
    .sort();
}

// Some integers differ only in the bits that a bucket drops, and some only in the others.
const integers = fc.nat(40).map((n) => (n % 4) + 64 * ((n >> 2) - 5));
const key = fc.oneof(fc.constantFrom<unknown>("hot", 0, null), integers);
const rows = fc
  .array(key, { maxLength: 60, size: "max" })
  .map((all) => all.map((k, n) => ({ k, n })));
const KINDS = ["join", "leftJoin", "fullJoin", "semiJoin", "antiJoin"] as const;

it.each(KINDS)("%s gives the same rows in the same order if it spills", async (how) => {
  let spilled = 0;
  await fc.assert(
    fc.property(fc.noBias(rows), fc.noBias(rows), async (left, right) => {
      const send = sending([left], [right]);
      const [small, large] = [await joined(how, 600, send), await joined(how, 2 ** 24, send)];
      expect(large).toEqual({ ...small, spilled: 0 });
      expect(large.results.sort()).toEqual(nestedLoops(how, left, right));
      spilled += small.spilled;
    }),
    { numRuns: 10 },
  );
  expect(spilled).toBeGreaterThan(0);
});

const repeated = (k: unknown, length: number) => Array.from({ length }, (_, n) => ({ k, n }));

it.each(KINDS)("%s gives the same rows whichever keys a sample takes for hot", async (how) => {
  const heavy = fc.tuple(
    fc.constantFrom<unknown>("hot", 0, null, 3, 99),
    fc.integer({ min: 8, max: 30 }),
  );
  const sampled = fc
    .array(heavy, { maxLength: 3 })
    .map((all) => all.flatMap((it) => repeated(...it)));
  const pieces = fc.array(rows, { maxLength: 2 });
  let [hot, spilled] = [0, 0];
  await fc.assert(
    fc.property(pieces, pieces, fc.tuple(sampled, sampled), async (left, right, sample) => {
      const [send, keys] = [sending(left, right), hotKeys(how, 5, ...sample)];
      const small = await joined(how, 600, send, keys);
      const large = await joined(how, 2 ** 24, send, keys);
      expect(large).toEqual({ ...small, spilled: 0 });
      expect(large.results.sort()).toEqual(nestedLoops(how, left.flat(), right.flat()));
      hot += keys.boundaries.length;
      spilled += small.spilled;
    }),
    { numRuns: 12 },
  );
  expect(Math.min(hot, spilled)).toBeGreaterThan(0);
});

it.each([
  ["join", "a", 400, 1],
  ["join", "a", 1, 400],
  ["join", 5, 20, 20],
  ["leftJoin", null, 400, 0],
  ["leftJoin", "a", 1, 400],
  ["fullJoin", "a", 0, 400],
  ["fullJoin", null, 200, 200],
  ["semiJoin", "a", 400, 900],
  ["antiJoin", "a", 400, 0],
] as const)("%s divides the key %s of %i and %i rows evenly", async (how, k, lefts, rights) => {
  const [left, right] = [repeated(k, lefts), repeated(k, rights)];
  const keys = hotKeys(how, 4, left, right);
  const { sizes } = await joined(how, 2 ** 24, sending([left], [right]), keys);
  expect(sizes).toEqual([100, 100, 100, 100]);
});

it("reads the shuffle and the stored runs of earlier versions, which have single records", async () => {
  const [left, right] = [
    [1, 2, null, 2],
    [2, 2, null, 3],
  ].map((all) => all.map((k, n) => ({ k, n })));
  const { results } = await joined("fullJoin", 2 ** 24, (_task, _join, writer) => {
    for (const row of [...left!, ...right!]) {
      writer.begin();
      writeKey(writer.key, row.k, {});
      writer.endGroup();
      writer.key.writeByte(Number(left!.includes(row)));
      writer.value.writeByte(row.k === null ? 0 : 2);
      writer.encoder.write(writer.value, row, {});
      writer.send();
    }
  });
  expect(results.sort()).toEqual(nestedLoops("fullJoin", left!, right!));

  const file = new RunWriter(joinPath(directory, "stored"));
  const [writer, read, found] = [new StoredRecordsWriter(file), storedReader(), [] as unknown[]];
  for (const row of left!) writer.write(row, {});
  const region = file.endRegion();
  const run = new RunReader(file.finish().path, region);
  while (run.next()) found.push(read(run).at(0));
  run.close();
  file.discard();
  expect(found).toEqual(left);
});
