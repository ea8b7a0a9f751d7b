/** The row form of the final aggregate (`accumulators.ts`): one group of any size at a time. */

import { ByteReader } from "../../../../base/bytes/bytes.ts";
import { rowMaker } from "../../../../formats/rows/make-row.ts";
import type { AggregateFunction, ShuffledValues, StateReader } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { FlowTask } from "../flow-task.ts";
import type { ChannelReducer } from "../shuffle/channel.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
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

  begin(groups: ShuffleGroups | undefined): void {
    this.#groups = groups;
    this.#isTaken = true;
    this.#wanted = STATES;
  }

  valuesOf(measure: number, { shuffles }: AggregateFunction): this {
    this.#wanted = measure + 1;
    this.#isSorted = shuffles === "sorted";
    return this;
  }

  next(): boolean {
    const groups = this.#groups;
    if (groups === undefined) return false;
    const { source, value } = groups;
    if (this.#isTaken) this.#part = groups.next() ? source.recordKeyBytes[groups.orderStart]! : -1;
    this.#isTaken = this.#part === this.#wanted;
    if (!this.#isTaken) return false;
    if (!this.#isSorted) this.bytes.reset(value.bytes, value.position, value.end);
    else this.bytes.reset(source.recordKeyBytes, groups.orderStart + 1, source.recordKeyEnd - 1);
    return true;
  }

  value(): unknown {
    return this.#groups!.read();
  }
}
