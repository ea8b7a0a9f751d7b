/** Picks the two ends of an operator's shuffle. */

import { isOrderedJoin } from "../../../api/dataset/nodes.ts";
import { AssertionError } from "../../../base/assert.ts";
import { currentSlotMemory } from "../../../kernels/slot-memory.ts";
import { maySkipRecords } from "../../task/map/record-guard.ts";
import type { Operator } from "../physical/operators.ts";
import { shuffleProjection } from "../physical/projections.ts";
import { aggregateReducer } from "./aggregate/final-rows.ts";
import { aggregateSink } from "./aggregate/partial-batches.ts";
import { sortedRowsSink } from "./aggregate/sorted-rows.ts";
import { distinctSink } from "./distinct/distinct.ts";
import type { FlowTask, Sink } from "./flow-task.ts";
import { groupReducer } from "./groups/group-records.ts";
import { groupSink } from "./groups/groups.ts";
import { listingSink } from "./groups/listed-groups.ts";
import { BucketPacker } from "./hash-shuffle/bucket-packer.ts";
import { asOfReducer, asOfSink } from "./join/ordered/as-of-join.ts";
import { latestMatches } from "./join/ordered/latest-matches.ts";
import { shuffleJoinReducer } from "./join/shuffle-join.ts";
import { shuffleJoinSink } from "./join/shuffle-join-sink.ts";
import { projected } from "./outputs.ts";
import type { ChannelReducer } from "./shuffle/channel.ts";
import { ChannelWriter, type ShuffleOutput } from "./shuffle/shuffle-writer.ts";
import { firstRecords, sortSink } from "./sort/sort.ts";
import { windowReducer, windowSink } from "./window/window.ts";

export function channelSink(
  task: FlowTask,
  operator: Operator,
  port: number,
  shuffle: ShuffleOutput,
): Sink {
  const { shuffles, isHashed } = task.work;
  const channel = shuffles.indexOf(operator.id);
  if (!isHashed) return sinkOf(task, operator, port, new ChannelWriter(shuffle, channel, operator));
  const packer = new BucketPacker(shuffle, currentSlotMemory()!, channel, shuffles.length);
  const sink = sinkOf(task, operator, port, new ChannelWriter(packer, channel, operator));
  const finish = sink.finish?.bind(sink);
  sink.finish = () => {
    // The sinks of channels never wait.
    void finish?.();
    packer.finish();
  };
  return sink;
}

function sinkOf(task: FlowTask, operator: Operator, port: number, writer: ChannelWriter): Sink {
  const projecting = (sink: Sink) => projected(shuffleProjection(task.graph, operator), sink);
  switch (operator.kind) {
    case "aggregate":
      return projecting(
        (operator.descending.length > 0 ? sortedRowsSink : aggregateSink)(task, operator, writer),
      );
    case "groups":
      return listingSink(task, operator, writer, projecting(groupSink(task, operator, writer)));
    case "distinct":
      return projecting(distinctSink(task, operator, writer));
    case "sort":
      return projecting(sortSink(task, operator, writer));
    case "window":
      return projecting(windowSink(task, operator, writer));
    case "join":
      return (isOrderedJoin(operator.how) ? asOfSink : shuffleJoinSink)(
        task,
        operator,
        port,
        writer,
      );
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
    case "window":
      return windowReducer(task, operator);
    case "join":
      if (operator.how === "asOfJoin" && !maySkipRecords(task.spec))
        return latestMatches(task, operator);
      return isOrderedJoin(operator.how)
        ? asOfReducer(task, operator)
        : shuffleJoinReducer(task, operator);
    default:
      throw new AssertionError("only a wide operator has a channel");
  }
}
