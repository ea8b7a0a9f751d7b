/**
 * What an aggregate function defines. A map task adds values to a state for each group, and writes
 * the states; a reduce task merges those of one group, in the order of the input, and finishes it.
 *
 * What always holds: a result does not depend on how the values were divided among states.
 */

import type { MeasureNode, Site } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import type { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { SheafError } from "../../../base/error.ts";
import { show } from "../../../base/wording/show.ts";
import type { DataType } from "../../../types/data-type.ts";
import { Decimal } from "../../../types/decimal.ts";
import type { BestValues } from "./values/best-values.ts";

export interface AggregateFunction {
  /**
   * Its input: whether to count a row; numbers; values that it compares; or any values, of which
   * missing ones count too. If its measure has a `key`, each value is a pair `[value, key]`.
   */
  readonly takes: "conditions" | "numbers" | "keys" | "values";
  /** Whether its result depends on the order of the rows. */
  readonly isOrderSensitive?: boolean;
  /** Set if its accumulator calls functions of the user's. An error must then name its record. */
  readonly callsUser?: boolean;
  /** Set if its state grows with its values. Such measures share the memory. */
  readonly holdsValues?: boolean;
  /** A kernel that adds columns of numbers to states, and writes them as the accumulator does. */
  readonly kernel?: Kernel;
  /**
   * Set if it keeps one value, which a kernel can do for short ones: that of the least (-1) or the
   * greatest (1) key, or else of the first or the last row.
   */
  readonly chooses?: -1 | 1;
  /**
   * Set if its result of decimals is a decimal, and that of bigints a bigint. Its kernel then gets
   * their digits. Others that take numbers get the nearest ones.
   */
  readonly keepsDecimals?: boolean;
  resultType(input: DataType): DataType;
  accumulator(measure: MeasureNode & SumTyping, context: AggregateContext): Accumulator;
}

/** See `kernels/assembly/measures.ts`. */
export type Kernel = "count" | "least" | "most" | "sum" | "squares";

export interface SumTyping {
  /** For a sum of decimals, which gets them unscaled. */
  readonly scale?: number;
  /** No function gets the sum, so it need not be a number if that would lose digits. */
  readonly mayWiden?: boolean;
}

/** The states of many groups, by their numbers. */
export interface Accumulator {
  /** About how much memory its states take beyond some numbers for each group. */
  readonly extraBytes: number;
  /** Throws what `add` would throw. */
  check(value: unknown): void;
  /** Gives a group the state of no values. Groups start in order, and 0 ends all earlier ones. */
  start(group: number): void;
  /** Called for a group that has started, and will get no value. */
  leaveEmpty?(group: number): void;
  /** With `isOwn`, it may keep and change the value without a copy. */
  add(group: number, value: unknown, isOwn?: boolean): void;
  /** Where it keeps one encoded value per group. It then gets no others until group 0 starts. */
  readonly best?: BestValues;
  /** For a moving window: takes a value out of group 0 again. False if that would not be exact. */
  remove?(value: unknown): boolean;
  /** It may be called again for a group. */
  write(group: number, to: StateWriter): void;
  /** Writes a sum of decimals, or with a negative scale of bigints, as a state. */
  writeDigits?(digits: number, scale: number, to: StateWriter): void;
  /** Whether digits with this scale are its results. With `mayLack`, some groups have none. */
  givesDigits?(scale: number, mayLack: boolean): boolean;
  /**
   * Whether the latest state has left out values. `writeMore` writes a state with the next ones.
   */
  readonly hasMore?: boolean;
  writeMore?(to: StateWriter): void;
  /** Reads a state, and adds it to that of group 0. */
  merge(from: StateReader): void;
  /** The result of group 0. */
  finish(): unknown;
  /**
   * Turns the totals and counts that its kernel has merged into results, in `totals`. NaN stands
   * for a missing one. False if the states must be merged one by one.
   */
  finishAll?(totals: Float64Array, counts: Float64Array): boolean;
  /** For a running window: as `finish`, but later values cannot change the result. */
  snapshot?(): unknown;
  /** Removes its file. */
  close?(): void;
}

export interface StateWriter {
  readonly bytes: ByteWriter;
  number(value: number): void;
  value(value: unknown, site: Site): void;
  /** In place of a value. */
  none(): void;
}

export interface StateReader {
  readonly bytes: ByteReader;
  number(): number;
  value(): unknown;
  /** Moves past what `none` has written, if that is next. */
  skipsNone?(): boolean;
}

/** What the engine provides for one measure. */
export interface AggregateContext {
  /** In the order of `sortBy`, but -0 is less than 0. @throws SheafError if one has no order. */
  compare(a: unknown, b: unknown): number;
  /** In the descending order, in which the missing parts of lists still come last. */
  compareDescending(a: unknown, b: unknown): number;
  writeKey(to: ByteWriter, value: unknown): void;
  /** In a map task: encodes what `StateReader.value` reads. Refuses what is too large to send. */
  writeValue(to: ByteWriter, value: unknown): void;
  /** Both methods refuse what is no record, and set `sizeBytes` to its encoded size. */
  readonly copier: {
    readonly sizeBytes: number;
    check(value: unknown, site: Site): number;
    copy(value: unknown, site: Site): unknown;
  };
  /** Set for a `fold` whose `add` may get a copy of these fields instead of its state. */
  readonly stateFields: readonly string[] | undefined;
  /** About the size of a state that holds values, and the memory that the measure may use. */
  readonly pieceBytes: number;
  readonly bytes: number;
  /** Each call gives another file. */
  readonly openSpill: () => Spill;
  warn(message: string): void;
  onAlive(): void;
}

/** Pieces of bytes in a file, which can be read several times. */
export interface Spill {
  add(bytes: Buffer, start: number, end: number): void;
  rewind(): void;
  next(target: Pick<ByteReader, "reset">): boolean;
  clear(): void;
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
  const message = `of.${kind}() takes numbers, and got ${show(value)}. ${advice}`;
  throw errorAt(site, new SheafError("VALUE_INVALID", message));
}

/** The number that lies this share of the way from `low` to `high`, as a quantile has it. */
export function interpolate(low: number, high: number, share: number): number {
  if (low === high) return high;
  // The distance may be infinite, which would make NaN or Infinity of any result.
  return Number.isFinite(high - low)
    ? low + (high - low) * share
    : low * (1 - share) + high * share;
}
