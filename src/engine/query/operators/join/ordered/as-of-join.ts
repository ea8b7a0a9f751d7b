/**
 * The shuffle of `asOfJoin` and `rangeJoin`: both sides are sorted together by the last part of
 * their keys, right records first. Each left record then matches the latest right one, or the
 * ranges that have not ended, which is all that a task keeps.
 *
 *     key     [the other parts][last part][side]
 *     value   [the type of the last part, and the side][of a range: length, upper bound][record]
 */

import { valueAt } from "../../../../../api/batch.ts";
import { ByteWriter } from "../../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { encodedColumn } from "../../../../../formats/rows/encoded-column.ts";
import { FinalSharedFailure } from "../../../../task/record-failure.ts";
import type { OperatorOf } from "../../../physical/operators.ts";
import { joinProjection } from "../../../physical/projections.ts";
import { keyNames } from "../../../physical/schema/casts.ts";
import { fieldsOf, hasScalarKeys } from "../../batches/columns.ts";
import { presentRows } from "../../batches/missing-rows.ts";
import { FORM } from "../../batches/row-bytes.ts";
import { bytesByFlag, gapsAmong, orderedKeyParts, valueParts } from "../../batches/row-parts.ts";
import { writeOrderedKey } from "../../encoding/keys.ts";
import { writeNumber } from "../../encoding/record-encoder.ts";
import { type FlowTask, makerOf, refusedAt, type Sink } from "../../flow-task.ts";
import { BatchedSends } from "../../shuffle/batched-sends.ts";
import { type ChannelReducer, sendingSink } from "../../shuffle/channel.ts";
import type { ChannelWriter } from "../../shuffle/shuffle-writer.ts";
import { Projector } from "../../vectors/projector.ts";
import { EMPTY, typesOfKey } from "../key-types.ts";
import { CopiedPairs, HeldRecord } from "./encoded-pairs.ts";
import { OpenRanges } from "./open-ranges.ts";

type Join = OperatorOf<"join">;

/** The tag of a left record whose key has a missing part. */
export const UNMATCHED = 0;

export function asOfSink(task: FlowTask, join: Join, port: number, writer: ChannelWriter): Sink {
  const [picked, maker] = [join.picked[port]!, makerOf(join.parents[port]!)];
  const projector = new Projector(joinProjection(task.graph, join, port));
  const [sends, counters] = [BatchedSends.of(task, writer), task.context.task];
  const tagOf = (last: unknown) => ((typesOfKey(last) & ~EMPTY) << 1) | port;
  const [highOf, bound] = [picked.values[1], new ByteWriter()];
  const writeHigh = (to: ByteWriter, high: unknown, lowTag: number): boolean => {
    bound.position = 0;
    if (!writeOrderedKey(bound, high, join.site)) return false;
    if (tagOf(high) !== lowTag) throw differentTypes(join, "its two bounds");
    writeNumber(to, bound.position);
    to.writeBytes(bound.bytes, 0, bound.position);
    return true;
  };
  const write = (row: unknown, isCheck: boolean): boolean => {
    const key = picked.values[0]!(row);
    const parts: unknown[] = Array.isArray(key) ? key : [key];
    let isWhole = true;
    for (const part of parts.slice(0, -1))
      isWhole = writeOrderedKey(writer.key, part, join.site) && isWhole;
    writer.endGroup();
    isWhole = writeOrderedKey(writer.key, parts.at(-1), join.site) && isWhole;
    writer.key.writeByte(1 - port);
    writer.value.writeByte(isWhole ? tagOf(parts.at(-1)) : UNMATCHED);
    if (!isCheck) counters.JOIN_INPUT_RECORDS++;
    if (!isWhole && port === 1) return false;
    if (highOf && !writeHigh(writer.value, highOf(row), tagOf(parts.at(-1)))) return false;
    writer.encoder.write(writer.value, projector.value(picked.record(row)), maker);
    return true;
  };
  return sendingSink(writer, picked, write, ({ values, record }, given) => {
    const [key, high] = [values[0]!, highOf && values[1]!];
    const parts = fieldsOf(key)?.isList ? fieldsOf(key)!.columns : [key];
    if (!sends || parts.length === 0 || !parts.every(hasScalarKeys)) return false;
    if (high && !hasScalarKeys(high)) return false;
    const keyed = presentRows(key, given);
    const whole = high ? presentRows(high, keyed) : keyed;
    const rows = port === 0 ? given : whole;
    if (whole.length === 0) return false;
    const tag = Uint8Array.of(tagOf(valueAt(parts.at(-1)!, whole[0]!)));
    const gaps = gapsAmong(rows, whole);
    const highs =
      high && encodedColumn(rows, (to, at) => writeHigh(to, valueAt(high, at), tag[0]!));
    if (high && !highs) return false;
    if (highs) noteFastPath("sent ranges", rows.length);
    const isSent = sends.send(rows, {
      group: parts.slice(0, -1).flatMap((column) => orderedKeyParts(column, rows)),
      order: [...orderedKeyParts(parts.at(-1)!, rows), Uint8Array.of(1 - port)],
      value: [
        gaps ? bytesByFlag(gaps, tag, Uint8Array.of(UNMATCHED), FORM.raw) : tag,
        ...(highs ? [{ column: highs, form: FORM.raw }] : []),
        ...valueParts(projector.column(record), rows, writer.encoder),
      ],
    });
    if (isSent) counters.JOIN_INPUT_RECORDS += given.length;
    return isSent;
  });
}

export function differentTypes({ how, site }: Join, where: string): Error {
  return refusedAt(site, `${how}() cannot order values of different types: check ${where}.`);
}

/** One group at a time, so that a skipped record takes no other group with it. */
export function asOfReducer(task: FlowTask, join: Join): ChannelReducer {
  const pairs = new CopiedPairs();
  const ranges = join.how === "rangeJoin" ? new OpenRanges(task, join) : undefined;
  return {
    givesBatches: true,
    finish: () => pairs.take(),
    *reduce(groups) {
      const { value } = groups;
      let latest: HeldRecord | undefined;
      ranges?.clear();
      for (let type = 0; groups.next();) {
        const tag = value.bytes[value.position++]!;
        type ||= tag >> 1;
        if (tag !== UNMATCHED && tag >> 1 !== type) {
          const error = differentTypes(join, keyNames(join).join(" and "));
          // The rest of the group would be skipped with this record.
          throw groups.next() ? new FinalSharedFailure(error) : error;
        }
        if (tag & 1) {
          if (ranges) ranges.add(groups);
          else latest = new HeldRecord(groups);
          continue;
        }
        const around = tag === UNMATCHED ? undefined : ranges?.around(groups);
        for (let at = 0; at < (around?.length || 1); at++) {
          pairs.add(groups, tag === UNMATCHED ? undefined : around ? around[at] : latest);
          if (pairs.isFull) yield* pairs.take();
        }
      }
    },
  };
}
