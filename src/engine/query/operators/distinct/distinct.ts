/** `distinct`: a map task drops the keys that it has sent, and the reduce task keeps each first. */

import type { OperatorOf } from "../../physical/operators.ts";
import { sentProjection } from "../../physical/projections.ts";
import { keyParts, recordKeyParts, valueParts } from "../batches/row-parts.ts";
import { writeKey, writeRecordKey } from "../encoding/keys.ts";
import { type FlowTask, makerOf, type Sink } from "../flow-task.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import { sendingSink } from "../shuffle/channel.ts";
import { SentKeys } from "../shuffle/sent-keys.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { Projector } from "../vectors/projector.ts";

export function distinctSink(
  task: FlowTask,
  operator: OperatorOf<"distinct">,
  writer: ChannelWriter,
): Sink {
  const { picked, site } = operator;
  const [sent, maker] = [new SentKeys(task), makerOf(operator)];
  const isWholeRecord = picked.values[0] === picked.record;
  const names = operator.names && new Set(operator.names);
  const keySite = isWholeRecord ? maker : site;
  const sends = BatchedSends.of(task, writer, { kind: "repeated" });
  const projector = new Projector(sentProjection(task.graph, operator));
  const write = (row: unknown, isCheck: boolean): boolean => {
    if (names) writeRecordKey(writer.key, picked.record(row), names, keySite);
    else for (const keyOf of picked.values) writeKey(writer.key, keyOf(row), keySite);
    writer.endGroup();
    if (!isCheck && !sent.isNew(writer.key)) return false;
    writer.encoder.write(writer.value, projector.value(picked.record(row)), maker);
    return true;
  };
  return sendingSink(writer, picked, write, ({ values, record }, rows) =>
    sends?.send(rows, {
      group: names
        ? recordKeyParts(record, rows, names)
        : (isWholeRecord ? [record] : values).flatMap((column) => keyParts(column, rows)),
      order: [],
      value: valueParts(projector.column(record), rows, writer.encoder),
    }),
  );
}
