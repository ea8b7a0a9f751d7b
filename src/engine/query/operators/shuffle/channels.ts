/** Picks the two ends of an operator's shuffle. */

import { AssertionError } from "../../../../base/assert.ts";
import type { Operator } from "../../physical/operators.ts";
import { aggregateSink } from "../batches/batched-aggregate.ts";
import type { FlowTask, Sink } from "../flow-task.ts";
import { aggregateReducer } from "./aggregate-channel.ts";
import type { ChannelReducer } from "./channel.ts";
import { groupReducer, groupSink } from "./group-channel.ts";
import { joinReducer, joinSink } from "./join-channel.ts";
import { ChannelWriter, type ShuffleOutput } from "./shuffle-writer.ts";
import { distinctSink, firstRecords, sortSink } from "./sort-channel.ts";

export function channelSink(
  task: FlowTask,
  operator: Operator,
  port: number,
  shuffle: ShuffleOutput,
): Sink {
  const writer = new ChannelWriter(shuffle, task.work.shuffles.indexOf(operator.id), operator);
  switch (operator.kind) {
    case "aggregate":
      return aggregateSink(task, operator, writer);
    case "groups":
      return groupSink(task, operator, writer);
    case "distinct":
      return distinctSink(task, operator, writer);
    case "sort":
      return sortSink(task, operator, writer);
    case "join":
      return joinSink(task, operator, port, writer);
    default:
      throw new AssertionError("only a wide operator has a channel");
  }
}

export async function channelReducer(task: FlowTask, operator: Operator): Promise<ChannelReducer> {
  switch (operator.kind) {
    case "aggregate":
      return aggregateReducer(task, operator);
    case "groups":
      return await groupReducer(task, operator);
    case "distinct":
      return firstRecords(1);
    case "sort":
      return firstRecords(operator.count ?? Number.POSITIVE_INFINITY);
    case "join":
      return joinReducer(task, operator);
    default:
      throw new AssertionError("only a wide operator has a channel");
  }
}
