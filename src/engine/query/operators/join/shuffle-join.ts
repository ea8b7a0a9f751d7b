/**
 * The reduce side of a partitioned hash join. For each bucket it builds a table of the right side,
 * and probes it with the left one.
 *
 * What always holds: a bucket's results are in the order of its left rows, and the matches of each
 * in that of its right rows; unmatched right rows come last. `spilled-join.ts` keeps this order.
 */

import { BATCH_ROWS_MAX, type Batch, NO_COLUMN, rowRange } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { MIB } from "../../../../base/limits.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { FlowTask } from "../flow-task.ts";
import type { ChannelReducer, HotKey } from "../shuffle/channel.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import { ChunkReader } from "../vectors/chunks.ts";
import { type Budget, ReusingBudget } from "../vectors/store.ts";
import { Vector } from "../vectors/vector.ts";
import { BucketTable, recordsOf } from "./bucket-table.ts";
import { Probe, pairsOf } from "./join-table.ts";
import { KeyTypes } from "./key-types.ts";
import { BUILD_CHUNK, SLICE_CHUNKS } from "./shuffle-join-sink.ts";
import { SpilledJoin } from "./spilled-join.ts";

/** Chunks with fewer rows than the first are coalesced, until they have the second. */
const [SHORT_ROWS, COALESCED_ROWS] = [256, 2048];
const COALESCED_BYTES_MAX = 4 * MIB;

/** For the next bucket of each join in this thread, since they are much alike. */
const expected = new WeakMap<object, Pick<Budget, "capacity" | "varied">>();

export function shuffleJoinReducer(task: FlowTask, join: OperatorOf<"join">): ChannelReducer {
  const [types, probe] = [new KeyTypes(), new Probe(join.how, 0)];
  const readers = [new ChunkReader(), new ChunkReader()];
  const bytesMax = task.spec.memoryBytes / 4;
  let spilled: SpilledJoin | undefined;
  let hottest: HotKey | undefined;
  const endTable = (table: BucketTable): void => {
    const hot = table.hottest();
    types.sides[0] |= probe.types;
    types.sides[1] |= table.types;
    if (hot && hot.records > (hottest?.records ?? 0)) hottest = hot;
  };

  function* reduce(groups: ShuffleGroups): Generator<Batch> {
    const { capacity, varied } = expected.get(join) ?? {};
    const budget = new ReusingBudget(capacity, varied);
    const table = new BucketTable(new Vector(budget));
    const sideOf = () => groups.source.recordKeyBytes[groups.orderStart]!;
    const chunkOf = () =>
      sideOf() < BUILD_CHUNK ? oldRecord(groups) : groups.readChunk(readers[sideOf() % 2]!);
    let hasMore = groups.next();
    spilled = hottest = undefined;
    // A slice of a hot key that has only copies gives nothing; see `hot-keys.ts`.
    const firstSide = hasMore ? sideOf() : BUILD_CHUNK;
    if (firstSide === SLICE_CHUNKS[1].probe) return;
    for (; hasMore && sideOf() % 2 === 0; hasMore = groups.next()) {
      if (table.sizeBytes > bytesMax) spilled ??= new SpilledJoin(task, join, bytesMax, endTable);
      if (spilled) spilled.add(1, chunkOf());
      else table.addChunk(chunkOf());
    }
    if (firstSide === SLICE_CHUNKS[0].build && !hasMore) return spilled?.close();
    expected.set(join, { capacity: Math.ceil(1.1 * table.index.count), varied: budget.varied });
    table.finish();
    if (spilled) {
      for (; hasMore; hasMore = groups.next()) spilled.add(0, chunkOf());
      return yield* spilled.results(table, probe);
    }
    for (const chunk of hasMore ? coalesced(chunkOf, () => groups.next(), bytesMax / 4) : [])
      yield* probe.results(table, recordsOf(chunk), table.find(probe, chunk), true);
    const unmatched = join.how === "fullJoin" ? table.unmatched() : rowRange(0, 0);
    for (let start = 0; start < unmatched.length; start += BATCH_ROWS_MAX) {
      const indices = unmatched.subarray(start, start + BATCH_ROWS_MAX);
      const rows = rowRange(0, indices.length);
      yield pairsOf(NO_COLUMN, table.records.gather(indices, rows), rows);
    }
    endTable(table);
    budget.release();
  }

  return {
    reduce,
    givesBatches: true,
    hotKey: () => hottest,
    finish() {
      types.finish(task, join);
      return [];
    },
    close: () => spilled?.close(),
  };
}

/**
 * The current chunk and those after it, with runs of short ones as one. A chunk of wide records has
 * few rows, and each batch costs each later operator a time for each column.
 */
function* coalesced(chunkOf: () => Vector, next: () => boolean, bytes: number): Generator<Vector> {
  const bytesMax = Math.min(bytes, COALESCED_BYTES_MAX);
  let chunk: Vector | undefined = chunkOf();
  const following = () => (next() ? chunkOf() : undefined);
  while (chunk) {
    if (chunk.length >= SHORT_ROWS) {
      yield chunk;
      chunk = following();
      continue;
    }
    const budget = new ReusingBudget(COALESCED_ROWS + SHORT_ROWS);
    const all = new Vector(budget);
    const isFull = () => all.length >= COALESCED_ROWS || budget.bytes > bytesMax;
    for (; chunk && chunk.length < SHORT_ROWS && !isFull(); chunk = following())
      all.append(chunk.slice(0, chunk.length), rowRange(0, chunk.length));
    noteFastPath("coalesced chunks", all.length);
    yield all;
    budget.release();
  }
}

/**
 * For a replay of an earlier version's task. There a group has one key, and each value is a byte
 * that is 0 if the key is missing, and a record.
 */
function oldRecord(groups: ShuffleGroups): Vector {
  const chunk = new Vector();
  chunk.add([groups.value.bytes[groups.value.position++] === 0 ? undefined : 0, groups.read()]);
  return chunk;
}
