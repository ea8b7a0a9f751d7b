/**
 * Joins a bucket whose right side does not fit in memory, even if it has a single key. Both sides
 * go to files. Each table that fits is probed with all left rows, and its matches are written as a
 * run, keyed by the left row's ordinal. Merging the runs gives the order of a join in memory.
 */

import { join as joinPath } from "node:path";
import { BATCH_ROWS_MAX, type Batch } from "../../../../api/batch.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { type MergedRuns, mergeRuns } from "../../../shuffle/merge/merge-runs.ts";
import { RunWriter } from "../../../shuffle/run-file/run-writer.ts";
import { isFilter, type OperatorOf } from "../../physical/operators.ts";
import { RecordDecoder } from "../encoding/record-decoder.ts";
import { RecordEncoder } from "../encoding/record-encoder.ts";
import type { FlowTask } from "../flow-task.ts";
import { KeptValues } from "../shuffle/kept-values.ts";
import { batchOf, ChunkReader, writeChunk } from "../vectors/chunks.ts";
import { Vector } from "../vectors/vector.ts";
import { BucketTable } from "./bucket-table.ts";
import { keepsUnmatched, type Probe } from "./join-table.ts";

const ORDINAL_BYTES = 6;
/** The key of right rows without a match. */
const LAST_ORDINAL = 2 ** (8 * ORDINAL_BYTES) - 1;
const RESULTS_BYTES = 256 * 1024;

export class SpilledJoin {
  readonly #task: FlowTask;
  readonly #join: OperatorOf<"join">;
  readonly #bytesMax: number;
  readonly #endTable: (table: BucketTable) => void;
  readonly #fileName: string;
  readonly #sides: readonly KeptValues[];
  readonly #matches: RunWriter;
  readonly #encoder = new RecordEncoder();
  readonly #bytes = new ByteWriter();
  #merged: MergedRuns | undefined;

  constructor(
    task: FlowTask,
    join: OperatorOf<"join">,
    bytesMax: number,
    endTable: (table: BucketTable) => void,
  ) {
    this.#task = task;
    this.#join = join;
    this.#bytesMax = bytesMax;
    this.#endTable = endTable;
    this.#fileName = `${task.spec.fileName}.join-${join.id}`;
    const path = joinPath(task.spec.directory, this.#fileName);
    this.#sides = [0, 1].map((port) => new KeptValues(`${path}-${port}`, 0));
    this.#matches = new RunWriter(`${path}-matches`);
  }

  add(port: number, chunk: Vector): void {
    const bytes = this.#bytes;
    bytes.position = 0;
    writeChunk(bytes, chunk);
    this.#sides[port]!.add(bytes.bytes, 0, bytes.position);
    this.#task.context.task.SPILLED_RECORDS += chunk.length;
  }

  /** `first` has the right rows before those that were added. */
  *results(first: BucketTable, probe: Probe): Generator<Batch> {
    this.#writeMatches(first, probe);
    const chunks = this.#chunks(1);
    for (let next = chunks.next(); !next.done;) {
      const table = new BucketTable();
      for (; !next.done && table.sizeBytes <= this.#bytesMax; next = chunks.next())
        table.addChunk(next.value);
      table.finish();
      this.#writeMatches(table, probe);
    }
    let results = new Vector();
    for (const result of this.#mergedResults()) {
      results.add(result);
      if (results.length < BATCH_ROWS_MAX && results.budget.bytes < RESULTS_BYTES) continue;
      yield batchOf(results);
      results = new Vector();
    }
    yield batchOf(results);
    this.close();
  }

  *#chunks(port: number): Generator<Vector> {
    const [side, chunks, value] = [this.#sides[port]!, new ChunkReader(), new ByteReader()];
    for (side.rewind(); side.next(value); this.#task.progress.showAlive())
      yield chunks.read(value.bytes, value.position);
  }

  #writeMatches(table: BucketTable, probe: Probe): void {
    const [{ how, site }, to] = [this.#join, this.#bytes];
    const write = (ordinal: number, match: number): void => {
      to.position = to.bytes.writeUIntBE(ordinal, 0, ORDINAL_BYTES);
      this.#encoder.write(to, table.records.at(match), site);
      this.#matches.write(to.bytes, 0, ORDINAL_BYTES, to.bytes, ORDINAL_BYTES, to.position);
      this.#task.progress.showAlive();
    };
    let ordinal = 0;
    for (const chunk of this.#chunks(0)) {
      table.find(probe, chunk);
      for (let row = 0; row < chunk.length; row++, ordinal++)
        for (let at = probe.firsts[row]!; at >= 0; at = isFilter(how) ? -1 : table.after(at))
          write(ordinal, at);
    }
    if (how === "fullJoin") for (const row of table.unmatched()) write(LAST_ORDINAL, row);
    this.#matches.endRegion();
    this.#endTable(table);
  }

  *#mergedResults(): Generator<unknown> {
    const [{ how }, { memoryBytes, directory }] = [this.#join, this.#task.spec];
    const { path, regions } = this.#matches.finish();
    const runs = regions.map((region) => ({ path, ...region }));
    this.#merged = mergeRuns(runs, { memoryBytes, directory, fileName: this.#fileName });
    const [{ records }, decoder] = [this.#merged, new RecordDecoder(this.#encoder.shapes)];
    const move = () =>
      records.next() ? records.keyBytes.readUIntBE(records.keyStart, ORDINAL_BYTES) : -1;
    const right = () => decoder.read(new ByteReader(records.valueBytes, records.valueStart));
    let [ordinal, next] = [0, move()];
    for (const chunk of this.#chunks(0)) {
      for (let row = 0; row < chunk.length; row++, ordinal++) {
        const [left, isMatched] = [chunk.field(1).at(row), next === ordinal];
        for (; next === ordinal; next = move()) if (!isFilter(how)) yield [left, right()];
        if (isMatched ? how === "semiJoin" : keepsUnmatched(how, 0))
          yield isFilter(how) ? left : [left, undefined];
      }
    }
    for (; next === LAST_ORDINAL; next = move()) yield [undefined, right()];
  }

  close(): void {
    this.#merged?.close();
    this.#merged = undefined;
    this.#matches.discard();
    for (const side of this.#sides) side.clear();
  }
}
