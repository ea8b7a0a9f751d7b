/**
 * Reads the shuffle of an aggregate in a task that an earlier version has kept for a replay. There
 * a byte follows each group's key, and the values of two measures are records of their own:
 *
 *     key [group][0]                     value [the group's key][a state of each measure]
 *     key [group][measure + 1]           value [a value of `list`]
 *     key [group][measure + 1][a value of `countDistinct`, as a key]
 */

import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import type { Accumulator } from "../../aggregates/aggregate.ts";
import { BYTES } from "../../aggregates/values/distinct-set.ts";
import { writeKey } from "../encoding/keys.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import { EncodedStates } from "./accumulators.ts";

export function isEarlier({ orderStart, source }: ShuffleGroups): boolean {
  return orderStart < source.recordKeyEnd - 1;
}

/** Merges the current record. `readKey` moves past the group's key. */
export function mergeEarlier(
  groups: ShuffleGroups,
  measures: readonly MeasureNode[],
  accumulators: readonly Accumulator[],
  readKey: () => void,
): void {
  const { recordKeyBytes: key, recordKeyEnd } = groups.source;
  const [part, value] = [key[groups.orderStart]! - 1, () => groups.read()];
  const states = new EncodedStates(groups.value, value);
  const addKey = (measure: number, bytes: Uint8Array): void => {
    const piece = Buffer.of(BYTES + 1, 1, 0, bytes.length, ...bytes, 0);
    accumulators[measure]!.merge(new EncodedStates(new ByteReader(piece), value));
  };
  if (measures[part]?.kind === "list")
    return accumulators[part]!.merge({ bytes: groups.value, number: () => 1, value });
  if (part >= 0) return addKey(part, key.subarray(groups.orderStart + 1, recordKeyEnd - 1));
  readKey();
  for (const [index, { kind, site }] of measures.entries()) {
    // The state of `countDistinct` is a list of numbers.
    if (kind !== "countDistinct") accumulators[index]!.merge(states);
    else
      for (let left = states.number(); left > 0; left--) {
        const writer = new ByteWriter();
        writeKey(writer, states.number(), site);
        addKey(index, writer.written());
      }
  }
}
