import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join as joinPath } from "node:path";
import fc from "fast-check";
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
import { shuffleJoinReducer } from "./shuffle-join.ts";
import { shuffleJoinSink } from "./shuffle-join-sink.ts";

type Row = { readonly k: unknown; readonly n: number };
type Send = (task: FlowTask, join: OperatorOf<"join">, writer: ChannelWriter) => void;

const directory = mkdtempSync(joinPath(tmpdir(), "sheaf-join-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** Runs a shuffle join whose operators have so much memory. */
async function joined(how: JoinKind, memoryBytes: number, send: Send) {
  const [progress, counters] = [new ProgressCells(), zeroTaskCounters()];
  const spec = { task: 0, partitions: 1, memoryBytes: 2 ** 24, directory, fileName: "map" };
  const picked = { values: [(row: Row) => row.k], record: (row: Row) => row, fields: ["k"] };
  const parent = { parents: [], calls: [] };
  const sides = { picked: [picked, picked], parents: [parent, parent], keys: ["k", "k"] };
  const join = { id: 0, how, ...sides } as unknown as OperatorOf<"join">;
  const task = {
    ...{ spec: { ...spec, memoryBytes }, progress, context: { task: counters } },
    ...{ graph: { used: ["kept"] }, work: { shuffles: [0] } },
  } as unknown as FlowTask;
  const shuffle = new ShuffleWriter(spec as MapTaskSpec, false, progress);
  send(task, join, new ChannelWriter(shuffle, 0, join));
  const { path, regions } = await shuffle.finish(undefined);
  const merged = mergeRuns([{ path, ...regions[0]! }], spec);
  const [groups, reducer] = [new ShuffleGroups(merged, progress), shuffleJoinReducer(task, join)];
  const results: string[] = [];
  while (groups.nextGroup())
    for (const batch of reducer.reduce(groups) as Iterable<Batch>)
      for (const row of batch.rows) results.push(JSON.stringify(valueAt(asColumn(batch), row)));
  merged.close();
  rmSync(path, { force: true });
  expect(readdirSync(directory)).toEqual([]);
  return { results, spilled: counters.SPILLED_RECORDS };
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

const key = fc.oneof(fc.constantFrom<unknown>("hot", 0, null), fc.nat(40));
const rows = fc
  .array(key, { maxLength: 60, size: "max" })
  .map((all) => all.map((k, n) => ({ k, n })));
const KINDS = ["join", "leftJoin", "fullJoin", "semiJoin", "antiJoin"] as const;

it.each(KINDS)("%s gives the same rows in the same order if it spills", async (how) => {
  let spilled = 0;
  await fc.assert(
    fc.asyncProperty(fc.noBias(rows), fc.noBias(rows), async (left, right) => {
      const send: Send = (task, join, writer) => {
        for (const [port, side] of [left, right].entries()) {
          const sink = shuffleJoinSink(task, join, port, writer);
          for (const row of side) sink.push(row);
          void sink.finish!();
        }
      };
      const [small, large] = [await joined(how, 600, send), await joined(how, 2 ** 24, send)];
      expect(large).toEqual({ results: small.results, spilled: 0 });
      expect(large.results.sort()).toEqual(nestedLoops(how, left, right));
      spilled += small.spilled;
    }),
    { numRuns: 10 },
  );
  expect(spilled).toBeGreaterThan(0);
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
