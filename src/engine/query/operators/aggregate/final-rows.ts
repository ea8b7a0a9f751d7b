/** The row form of the final aggregate (`accumulators.ts`): one group of any size at a time. */

import { rowMaker } from "../../../../formats/rows/make-row.ts";
import type { StateReader } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { FlowTask } from "../flow-task.ts";
import type { ChannelReducer } from "../shuffle/channel.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import { accumulatorsOf, CONTINUED, EncodedStates, keyLengthOf } from "./accumulators.ts";
import { isEarlier, mergeEarlier } from "./earlier-states.ts";
import { finalInBatches, type ReduceBatch } from "./final-batches.ts";
import { addInputs, resultOfInputs } from "./sorted-rows.ts";

export function aggregateReducer(
  task: FlowTask,
  operator: OperatorOf<"aggregate">,
): ChannelReducer {
  const { grouping, measures } = operator;
  const keyLength = keyLengthOf(operator);
  const accumulators = accumulatorsOf(task, operator);
  const hasKeyObject = grouping !== undefined && grouping.names === undefined;
  const isSorted = operator.descending.length > 0;
  const names = measures.map(({ name }) => name);
  const make = rowMaker([...(grouping?.names ?? []), ...names]);
  const callsUser = measures.some(({ kind }) => AGGREGATES[kind].callsUser);
  let states: StateReader | undefined;
  /** The values of the latest result: its key, unless that is an object, and its measures. */
  const values: unknown[] = [];
  const first = hasKeyObject ? 0 : keyLength;
  const key = hasKeyObject ? [] : values;

  const mayContinue = accumulators.some((it) => it.writeMore);
  const readKey = (groups: ShuffleGroups, isFirst: boolean): void => {
    for (let i = 0; i < keyLength; i++) {
      const value = groups.read();
      if (isFirst) key[i] = value;
    }
  };
  /** Without `groups`, the result of no records. */
  const resultOf = (groups: ShuffleGroups | undefined): unknown => {
    for (let i = 0; i < accumulators.length; i++) accumulators[i]!.start(0);
    for (let isFirst = true; groups?.next(); isFirst = false) {
      states ??= new EncodedStates(groups.value, () => groups.read());
      if (isSorted)
        addInputs(measures, accumulators, states, readKey.bind(undefined, groups, isFirst));
      else if (isEarlier(groups))
        mergeEarlier(groups, measures, accumulators, readKey.bind(undefined, groups, isFirst));
      else if (!isFirst && mayContinue && groups.value.bytes[groups.value.position] === CONTINUED) {
        groups.value.position++;
        accumulators[states.number()]!.merge(states);
      } else {
        readKey(groups, isFirst);
        for (let i = 0; i < accumulators.length; i++) accumulators[i]!.merge(states);
      }
    }
    for (let i = 0; i < accumulators.length; i++)
      values[first + i] = isSorted
        ? resultOfInputs(measures[i]!, accumulators[i]!)
        : accumulators[i]!.finish();
    return hasKeyObject ? { ...(key[0] as object), ...make(values) } : make(values);
  };

  const inBatches = grouping && finalInBatches(operator, accumulators);
  let hasGroup = false;
  return {
    reduce(groups) {
      hasGroup = true;
      return [resultOf(groups)];
    },
    callsUser,
    ...(inBatches && { reduceBatch: callsUser ? untilFailure(inBatches) : inBatches }),
    key: () => (keyLength === 1 ? key[0] : hasGroup ? key.slice(0, keyLength) : undefined),
    close() {
      for (const accumulator of accumulators) accumulator.close?.();
    },
    // The one group of a whole dataset belongs to the first partition, and exists without records.
    finish: () =>
      grouping === undefined && !hasGroup && task.spec.task === 0 ? [resultOf(undefined)] : [],
  };
}

/**
 * The functions of a `fold` may be called again. So the row form takes over where a batch throws:
 * it names a failure, and holds only one result at a time.
 */
function untilFailure(reduce: ReduceBatch): ReduceBatch {
  let hasFailed = false;
  return (groups) => {
    try {
      return hasFailed ? undefined : reduce(groups);
    } catch {
      hasFailed = true;
      return undefined;
    }
  };
}
