/**
 * What both kinds of join share, and the join without a shuffle: each slot has one side as a hash
 * table, and looks up the records of the other side in it.
 */

import { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import type { OperatorOf } from "../graph/operators.ts";
import { FinalSharedFailure, isCausedByRecord } from "../task/record-failure.ts";
import { grown, KeyTable } from "./encoding/key-table.ts";
import { writeOrderedKey } from "./encoding/keys.ts";
import { RecordDecoder } from "./encoding/record-decoder.ts";
import { RecordEncoder } from "./encoding/record-encoder.ts";
import type { FlowTask, Push } from "./flow-task.ts";
import { keptSide, readSide } from "./sides.ts";

const TYPES = ["texts", "numbers", "bigints", "booleans", "dates", "arrays"];

/** The types in a key, as one bit for each of `TYPES`. */
export function typesOfKey(key: unknown): number {
  if (typeof key === "string") return 1;
  if (typeof key === "number") return 2;
  if (typeof key !== "object") return typeof key === "bigint" ? 4 : 8;
  return Array.isArray(key) ? key.reduce((bits, part) => bits | typesOfKey(part), 32) : 16;
}

/** What a task has seen of a join's keys. A text never equals a number, however alike they look. */
export class KeyTypes {
  readonly sides: [left: number, right: number] = [0, 0];
  hasMatched = false;

  finish(task: FlowTask, { how, site }: OperatorOf<"join">): void {
    const [left, right] = this.sides;
    if (this.hasMatched || left === 0 || right === 0 || left === right) return;
    const words = (bits: number) => TYPES.filter((_, bit) => (bits >> bit) & 1).join(" and ");
    task.warn(
      site,
      `${how}() finds no match: its first keys are ${words(left)}, and its second keys are ` +
        `${words(right)}. Give both the same type, as with columns: { id: "int" }.`,
    );
  }
}

/** The records of a side, encoded, in a list for each key. Each match gets objects of its own. */
class JoinTable {
  readonly keys = new KeyTable();
  types = 0;
  /** For each key: its first record, and its last. */
  #ends = new Int32Array(256);
  /** For each record: where its bytes begin, and the next record of its key, or -1. */
  #records = new Int32Array(256);
  #count = 0;
  readonly #bytes = new ByteWriter();
  readonly #reader = new ByteReader();
  readonly #encoder = new RecordEncoder();
  readonly #decoder = new RecordDecoder(this.#encoder.shapes);

  add(key: ByteWriter, record: unknown, site: object): void {
    const isNew = this.keys.count;
    const number = this.keys.add(key.bytes, key.position);
    const index = this.#count++;
    this.#ends = grown(this.#ends, 2 * number + 2);
    this.#records = grown(this.#records, 2 * index + 2);
    if (number === isNew) this.#ends[2 * number] = index;
    else this.#records[2 * this.#ends[2 * number + 1]! + 1] = index;
    this.#ends[2 * number + 1] = index;
    this.#records[2 * index] = this.#bytes.position;
    this.#records[2 * index + 1] = -1;
    this.#encoder.write(this.#bytes, record, site);
  }

  first(number: number): number {
    return this.#ends[2 * number]!;
  }

  after(index: number): number {
    return this.#records[2 * index + 1]!;
  }

  record(index: number): unknown {
    this.#reader.reset(this.#bytes.bytes, this.#records[2 * index]!, this.#bytes.position);
    return this.#decoder.read(this.#reader);
  }
}

async function loadTable(
  task: FlowTask,
  join: OperatorOf<"join">,
  side: number,
): Promise<JoinTable> {
  const { values, record } = join.picked[side]!;
  const [table, key] = [new JoinTable(), new ByteWriter()];
  try {
    await readSide(task, join.parents[side]!, (row) => {
      const value = values[0]!(row);
      key.position = 0;
      if (!writeOrderedKey(key, value, join.site)) return;
      table.types |= typesOfKey(value);
      table.add(key, record(row), join.site);
    });
  } catch (error) {
    throw isCausedByRecord(error) ? new FinalSharedFailure(error) : error;
  }
  return table;
}

/** Joins the records of the parent `port` with the other side, which is stored. */
export async function broadcastJoin(
  task: FlowTask,
  join: OperatorOf<"join">,
  port: number,
  next: Push,
): Promise<{ readonly push: Push; readonly finish: () => void }> {
  const side = 1 - port;
  const table = await keptSide(task, join, join.parents[side]!, () => loadTable(task, join, side));
  const { how, site } = join;
  const { values, record: recordOf } = join.picked[port]!;
  const keyOf = values[0]!;
  const [key, types, counters] = [new ByteWriter(), new KeyTypes(), task.context.task];
  types.sides[side] = table.types;
  const give = (result: unknown): void => {
    counters.JOIN_OUTPUT_RECORDS++;
    next(result);
  };
  const push: Push = (row) => {
    const value = keyOf(row);
    key.position = 0;
    const isWhole = writeOrderedKey(key, value, site);
    const number = isWhole ? table.keys.find(key.bytes, key.position) : -1;
    const record = recordOf(row);
    counters.JOIN_INPUT_RECORDS++;
    if (number === -1) {
      if (isWhole && !types.hasMatched) types.sides[port]! |= typesOfKey(value);
      if (how === "antiJoin") give(record);
      else if (how === "leftJoin") give([record, undefined]);
      return;
    }
    types.hasMatched = true;
    if (how === "semiJoin") give(record);
    if (how === "semiJoin" || how === "antiJoin") return;
    for (let index = table.first(number); index !== -1; index = table.after(index)) {
      give(port === 0 ? [record, table.record(index)] : [table.record(index), record]);
    }
  };
  return { push, finish: () => types.finish(task, join) };
}
