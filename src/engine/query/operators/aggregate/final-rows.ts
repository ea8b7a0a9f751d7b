/** The row form of the final aggregate (`accumulators.ts`): one group of any size at a time. */

import { ByteReader, ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { rowMaker } from "../../../../formats/rows/make-row.ts";
import type { AggregateFunction, ShuffledValues, StateReader } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { FlowTask } from "../flow-task.ts";
import type { ChannelReducer } from "../shuffle/channel.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import type { WholeGroups } from "../shuffle/whole-groups.ts";
import { accumulatorsOf, EncodedStates, keyLengthOf, STATES } from "./accumulators.ts";
import { finalInBatches } from "./final-batches.ts";
export function aggregateReducer(
  task: FlowTask,
  operator: OperatorOf<"aggregate">,
): ChannelReducer {
  const { grouping, measures } = operator;
  const keyLength = keyLengthOf(operator);
  const accumulators = accumulatorsOf(task, operator);
  const hasKeyObject = grouping !== undefined && grouping.names === undefined;
  const names = measures.map(({ name }) => name);
  const make = rowMaker([...(grouping?.names ?? []), ...names]);
  const functions = measures.map(({ kind }) => AGGREGATES[kind]);
  const callsUser = functions.some((it) => it.callsUser);
  let states: StateReader | undefined;
  const cursor = new GroupCursor();
  /** The values of the latest result: its key, unless that is an object, and its measures. */
  const values: unknown[] = [];
  const first = hasKeyObject ? 0 : keyLength;
  const key = hasKeyObject ? [] : values;

  /** Without `groups`, the result of no records. */
  const resultOf = (groups: ShuffleGroups | undefined): unknown => {
    for (let i = 0; i < accumulators.length; i++) accumulators[i]!.start(0);
    cursor.begin(groups);
    for (let isFirst = true; cursor.next(); isFirst = false) {
      states ??= new EncodedStates(groups!.value, () => groups!.read());
      for (let i = 0; i < keyLength; i++) {
        const value = groups!.read();
        if (isFirst) key[i] = value;
      }
      for (let i = 0; i < accumulators.length; i++) accumulators[i]!.merge(states);
    }
    for (let i = 0; i < accumulators.length; i++) {
      values[first + i] = accumulators[i]!.finish(cursor.valuesOf(i, functions[i]!));
    }
    return hasKeyObject ? Object.assign({}, key[0], make(values)) : make(values);
  };

  let hasGroup = false;
  return {
    reduce(groups) {
      hasGroup = true;
      return [resultOf(groups)];
    },
    callsUser,
    ...(grouping &&
      !callsUser && { reduceBatch: finalInBatches(grouping, measures, accumulators) }),
    key: () => (keyLength === 1 ? key[0] : hasGroup ? key.slice(0, keyLength) : undefined),
    close() {
      for (const accumulator of accumulators) accumulator.close?.();
    },
    // The one group of a whole dataset belongs to the first partition, and exists without records.
    finish: () =>
      grouping === undefined && !hasGroup && task.spec.task === 0 ? [resultOf(undefined)] : [],
  };
}

/** Goes through the records of a group: its states, and then the values of each measure. */
class GroupCursor implements ShuffledValues {
  readonly bytes = new ByteReader();
  #groups: ShuffleGroups | undefined;
  /** What the current record belongs to; -1 after the last. */
  #part = -1;
  #isTaken = false;
  #wanted = STATES;
  #isSorted = false;
  /** The latest sorted value that was taken from the shuffle. */
  readonly #latest = new ByteWriter();
  /** The records [#next, #end) of these were taken ahead. */
  #ahead: WholeGroups | undefined;
  #next = 0;
  #end = 0;

  begin(groups: ShuffleGroups | undefined): void {
    this.#groups = groups;
    this.#isTaken = true;
    this.#wanted = STATES;
    this.#isSorted = false;
    this.#next = this.#end;
  }

  valuesOf(measure: number, { shuffles }: AggregateFunction): this {
    this.#wanted = measure + 1;
    this.#isSorted = shuffles === "sorted";
    this.#latest.position = 0;
    return this;
  }

  next(): boolean {
    while (this.#next < this.#end) {
      const ahead = this.#ahead!;
      const record = this.#next++;
      if (ahead.repeats[record] === 1) continue;
      this.bytes.reset(ahead.bytes, ahead.orders[record]! + 1, ahead.keyEnds[record]! - 1);
      return true;
    }
    return this.#takeNext();
  }

  #takeNext(): boolean {
    const [groups, latest] = [this.#groups, this.#latest];
    while (groups !== undefined) {
      const { source, value } = groups;
      if (this.#isTaken)
        this.#part = groups.next() ? source.recordKeyBytes[groups.orderStart]! : -1;
      this.#isTaken = this.#part === this.#wanted;
      if (!this.#isTaken) break;
      if (!this.#isSorted) {
        this.bytes.reset(value.bytes, value.position, value.end);
        return true;
      }
      const [bytes, start, end] = [
        source.recordKeyBytes,
        groups.orderStart + 1,
        source.recordKeyEnd - 1,
      ];
      if (compareBytes(bytes, start, end, latest.bytes, 0, latest.position) === 0) continue;
      this.bytes.reset(bytes, start, end);
      this.#takeAhead(groups);
      latest.position = 0;
      latest.writeBytes(source.recordKeyBytes, groups.orderStart + 1, source.recordKeyEnd - 1);
      return true;
    }
    return false;
  }

  /** Takes the following records of this measure that are in memory. */
  #takeAhead(groups: ShuffleGroups): void {
    const rest = groups.restOfGroup();
    if (rest === undefined || rest.count === 0) return;
    const [first, all] = [rest.starts[0]!, rest.starts[1]!];
    let end = all;
    while (end > first && rest.bytes[rest.orders[end - 1]!] !== this.#wanted) end--;
    groups.skip(end - first, 0);
    [this.#ahead, this.#next, this.#end] = [rest, first, end];
  }

  value(): unknown {
    return this.#groups!.read();
  }
}
