/** `distinct`: a map task drops the keys that it has sent, and the reduce task keeps each first. */

import type { Row } from "../../../../formats/rows/make-row.ts";
import { isTwin } from "../../../../formats/rows/twins.ts";
import type { Path } from "../../expressions/uses.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { sentProjection } from "../../physical/projections.ts";
import { keyParts, recordKeyParts, valueParts } from "../batches/row-parts.ts";
import { writeKey, writeRecordKey } from "../encoding/keys.ts";
import { isPlainObject } from "../encoding/record-format.ts";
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
  const twins = isWholeRecord ? operator.twins : undefined;
  const sends = twins ? undefined : BatchedSends.of(task, writer, { kind: "repeated" });
  const projector = new Projector(sentProjection(task.graph, operator));
  const write = (row: unknown, isCheck: boolean): boolean => {
    if (names) writeRecordKey(writer.key, picked.record(row), names, keySite);
    else if (twins) writeKey(writer.key, keyWith(twins, picked.record(row)), keySite);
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

function keyWith(twins: readonly Path[], record: unknown): unknown {
  const at = (path: Path) => path.reduce((of, name) => (of as Row | undefined)?.[name], record);
  return [withoutTwins(record), ...twins.map(at)];
}

/** A join or a literal may have nested the records that have twins. */
function withoutTwins(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutTwins);
  if (typeof value !== "object" || value === null || !isPlainObject(value)) return value;
  const fields = Object.entries(value).filter(([name]) => !isTwin(name));
  return Object.fromEntries(fields.map(([name, it]) => [name, withoutTwins(it)]));
}
