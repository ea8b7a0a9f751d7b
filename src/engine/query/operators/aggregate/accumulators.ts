/**
 * Connects the aggregate functions with a task. An aggregate has two phases, each with a row form
 * and a batch form. The *partial* one folds a map task's rows into a hash table of states, which it
 * sends when it is full. The *final* one merges them in a reduce task. A value of the shuffle is:
 *
 *     [the group's key, as a record has it][a state of each measure]
 *     [CONTINUED][a measure's index][its state]      after the above, if that `hasMore`
 */

import { join } from "node:path";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { type ByteReader, ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { nanosOf } from "../../../../base/fine-date.ts";
import { Decimal } from "../../../../types/decimal.ts";
import type { Accumulator, StateReader, StateWriter } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { PIECE_BYTES } from "../../aggregates/values/grouped-values.ts";
import type { Getter, OperatorOf } from "../../physical/operators.ts";
import { converterOf } from "../../physical/schema/casts.ts";
import { writeKey, writeSortKey } from "../encoding/keys.ts";
import { RecordCopier, readNumber } from "../encoding/record-decoder.ts";
import { writeNumber } from "../encoding/record-encoder.ts";
import { TAG } from "../encoding/record-format.ts";
import type { FlowTask } from "../flow-task.ts";
import { KeptValues } from "../shuffle/kept-values.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";

type Aggregate = OperatorOf<"aggregate">;

/** No value and no state begins with this byte. */
export const CONTINUED: number = TAG.chunk;

export type StateRest = Pick<Accumulator, "hasMore" | "writeMore">;

/** Sends the group that `writer` has, and then the values that its states have left out. */
export function sendGroup(
  writer: ChannelWriter,
  rests: readonly (StateRest | undefined)[],
  states: StateWriter,
): void {
  writer.send();
  for (let index = 0; index < rests.length; index++) {
    while (rests[index]?.hasMore) {
      writer.beginInGroup();
      writer.value.writeByte(CONTINUED);
      states.number(index);
      rests[index]!.writeMore!(states);
      writer.send();
    }
  }
}

/** How many of the picked values are those of the key. */
export function keyLengthOf({ grouping }: Aggregate): number {
  return grouping === undefined ? 0 : (grouping.names?.length ?? 1);
}

/** The input of each measure, among the picked values. `pair` joins a value and its `key`. */
export function inputsOf<T>(
  operator: Aggregate,
  picked: readonly T[],
  pair: (a: T, b: T) => T,
): T[] {
  const first = picked.length - operator.measures.length;
  let next = keyLengthOf(operator) + operator.descending.length;
  return operator.measures.map(({ key }, at) =>
    key === undefined ? picked[first + at]! : pair(picked[first + at]!, picked[next++]!),
  );
}

export type Measure = Aggregate["measures"][number];

export function inputGettersOf(operator: Aggregate): Getter[] {
  return inputsOf(operator, operator.picked.values, (a, b) => (row) => [a(row), b(row)]);
}

export function accumulatorsOf(
  task: FlowTask,
  { id, measures }: Pick<Aggregate, "id" | "measures">,
  writer?: ChannelWriter,
): Accumulator[] {
  const holding = Math.max(1, measures.filter(({ kind }) => AGGREGATES[kind].holdsValues).length);
  let spills = 0;
  const [{ directory, fileName }, copier] = [task.spec, new RecordCopier()];
  return measures.map((measure) => {
    const { kind, site, order } = measure;
    const keyOf = order && converterOf(order);
    return AGGREGATES[kind].accumulator(measure, {
      compare: (a, b) => (keyOf ? compare(keyOf(a), keyOf(b), site) : compare(a, b, site)),
      compareDescending: (a, b) => compareKeys(keyOf?.(a) ?? a, keyOf?.(b) ?? b, true, site),
      writeKey: (to, value) => writeKey(to, value, site),
      copier,
      stateFields: measure.fold && task.graph.stateFields.get(measure.fold),
      writeValue(to, value) {
        const start = to.position;
        writer!.encoder.write(to, value, site);
        if (to.position - start > PIECE_BYTES) writer!.checkSize(to.position - start + 8);
      },
      pieceBytes: Math.ceil(PIECE_BYTES / holding),
      bytes: task.spec.memoryBytes / 2 / task.work.shuffles.length / holding,
      openSpill: () => new KeptValues(join(directory, `${fileName}.values-${id}-${spills++}`), 0),
      warn: (message) => task.warn(site, message),
      onAlive: () => task.progress.showAlive(),
    });
  });
}

export function stateWriterOf({
  value: bytes,
  encoder,
}: Pick<ChannelWriter, "value" | "encoder">): StateWriter {
  return {
    bytes,
    number: (value) => writeNumber(bytes, value),
    value: (value, site) => encoder.write(bytes, value, site),
    // No value begins with this byte.
    none: () => bytes.writeByte(TAG.end),
  };
}

export class EncodedStates implements StateReader {
  readonly bytes: ByteReader;
  readonly value: () => unknown;

  constructor(bytes: ByteReader, value: () => unknown) {
    this.bytes = bytes;
    this.value = value;
  }

  number(): number {
    return readNumber(this.bytes);
  }

  skipsNone(): boolean {
    const isNone = this.bytes.bytes[this.bytes.position] === TAG.end;
    if (isNone) this.bytes.position++;
    return isNone;
  }
}

const keys = [new ByteWriter(), new ByteWriter()] as const;

function compare(a: unknown, b: unknown, site: Site): number {
  if (typeof a === "number" && typeof b === "number" && !Number.isNaN(a - b))
    return a === 0 && b === 0 ? Math.sign(1 / a) - Math.sign(1 / b) : a - b;
  if (a instanceof Date && b instanceof Date && !Number.isNaN(a.getTime() - b.getTime()))
    return a.getTime() - b.getTime() || nanosOf(a) - nanosOf(b);
  if (a instanceof Decimal && b instanceof Decimal) return a.compare(b);
  if (typeof a === "bigint" && typeof b === "bigint") return Number(a > b) - Number(a < b);
  if (typeof a === "string" && typeof b === "string") {
    if (a === b) return 0;
    let at = 0;
    while (a.charCodeAt(at) === b.charCodeAt(at)) at++;
    if (at === a.length || at === b.length) return a.length - b.length;
    // Below the surrogates, units sort as their bytes do.
    const [one, other] = [a.charCodeAt(at), b.charCodeAt(at)];
    if (one < 0xd800 && other < 0xd800) return one - other;
  }
  return compareKeys(a, b, false, site);
}

function compareKeys(a: unknown, b: unknown, isDescending: boolean, site: Site): number {
  const [first, second] = keys;
  first.position = second.position = 0;
  writeSortKey(first, a, isDescending, site);
  writeSortKey(second, b, isDescending, site);
  return compareBytes(first.bytes, 0, first.position, second.bytes, 0, second.position);
}
