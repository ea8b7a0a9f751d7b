/**
 * Notes the shapes of the records that a shuffle brings to a writer. Each map task sends its
 * summary to all partitions, so a reduce task knows the columns before its first record.
 */

import { valueAt } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { Shapes } from "../../../../formats/records/shapes.ts";
import { outputShapedBy } from "../../physical/add-writers.ts";
import type { Operator, Picked } from "../../physical/operators.ts";
import { asBatch, pickedColumns } from "../batches/columns.ts";
import type { FlowTask, Sink } from "../flow-task.ts";
import { shapesSink } from "../outputs.ts";
import type { ShuffleWriter } from "./shuffle-writer.ts";

/** Wraps the sink of the operator's channel. */
export function notingShapes(
  { graph, work }: FlowTask,
  operator: Operator,
  shuffle: ShuffleWriter,
  channel: Sink,
): Sink {
  const output = outputShapedBy(graph, work.destinations, operator);
  if (output === -1) return channel;
  const shapes = new Shapes(work.destinations[output]!);
  const noting = shapesSink(operator.parents[0]!, shapes, (summary) => {
    noteFastPath("shuffled shapes", 1);
    shuffle.summaries[output] = summary;
  });
  return together(channel, noting, (operator as { picked: Picked }).picked);
}

/** The channel refuses a record first, as a shuffle is stricter. To note one twice does no harm. */
function together(channel: Sink, noting: Sink, picked: Picked): Sink {
  return {
    check(row) {
      channel.check(row);
      noting.check(picked.record(row));
    },
    push(row) {
      channel.push(row);
      noting.push(picked.record(row));
    },
    takeBatch(batch, base) {
      const records = pickedColumns(batch, picked)?.record;
      if (records === undefined) return false;
      try {
        if (!noting.takeBatch!(asBatch(records, batch.rows)))
          for (const row of batch.rows) noting.push(valueAt(records, row));
      } catch {
        // The plain path names the record.
        return false;
      }
      return channel.takeBatch?.(batch, base) === true;
    },
    async finish() {
      await noting.finish!();
      await channel.finish?.();
    },
  };
}
