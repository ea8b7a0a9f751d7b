/**
 * What a measure defines that folds its values into a state. A fold has the states of many groups
 * side by side, by the groups' numbers. A map task adds values and sends states; a reduce task
 * merges the states of one group at a time.
 *
 * What always holds: a result does not depend on how the values were divided among states.
 */

import type { Column } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { show } from "../../../../base/wording/show.ts";
import { Decimal } from "../../../../types/decimal.ts";
import type { RecordEncoder } from "../encoding/record-encoder.ts";
import { refusedAt } from "../flow-task.ts";
import type { ShuffleGroups } from "./shuffle-groups.ts";

/** At the states that a map task has sent for a group. */
export type SentStates = Pick<ShuffleGroups, "value" | "read">;

export interface Fold {
  /** About how much memory its states take beyond some numbers for each group. */
  readonly extraBytes: number;
  /** Throws what `add` would throw. */
  check(value: unknown): void;
  /** Gives a group the state of no values. Groups come in the order of their numbers. */
  start(group: number): void;
  add(group: number, value: unknown): void;
  /** As `add`, for each of these rows and its group. False if it needs them one by one. */
  addColumn?(groups: Int32Array, column: Column, rows: Int32Array): boolean;
  write(group: number, writer: ByteWriter, encoder: RecordEncoder): void;
  /** Reads a state, and adds it to that of group 0. */
  merge(groups: SentStates): void;
  /** The result of group 0. */
  result(): unknown;
  /** Removes its file. */
  close?(): void;
}

/** What a fold may use whose states grow with their values. */
export interface FoldRoom {
  /** How many measures a group has. */
  readonly measures: number;
  /** The memory for one group in a reduce task, and the file for the rest. */
  readonly bytes: number;
  readonly path: string;
  readonly onAlive: () => void;
}

/** The nearest number; undefined for a missing value. @throws SheafError if it is not numeric. */
export function numberOf(value: unknown, { kind, site }: MeasureNode): number | undefined {
  if (typeof value === "number") return value;
  if (value === undefined || value === null) return undefined;
  if (typeof value === "bigint") return Number(value);
  if (value instanceof Decimal) return value.toNumber();
  const advice =
    typeof value === "string"
      ? 'Give its column a type, as in columns: { amount: "number" }, or convert it with Number().'
      : "Convert it with Number().";
  throw refusedAt(site, `of.${kind}() takes numbers, and got ${show(value)}. ${advice}`);
}
