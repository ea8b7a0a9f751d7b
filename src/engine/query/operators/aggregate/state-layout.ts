/** The doubles that each measure has in an entry of a partial aggregate's hash table. */

import type { ExactSum } from "../../../../api/aggregates/exact-sum.ts";
import type { MeasureKind } from "../../../../api/dataset/nodes.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { ENTRY_HEAD_BYTES } from "../../../../kernels/group-table.ts";
import { Decimal, powerOfTen } from "../../../../types/decimal.ts";
import type { Kernel } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { writeNumber } from "../encoding/record-encoder.ts";
import { TAG } from "../encoding/record-format.ts";

/**
 * The steps of the kernel's plan: a count, values that may be missing, and lists of doubles. But
 * for `CHOSEN_DATE`, each has as many doubles as its size says.
 */
export const STEP = {
  ...{ COUNT: 1, CHOSEN: -1, CHOSEN_DATE: -2, ENCODED: -9 },
  ...{ SUM: 2, SQUARES: 5 },
};
const { COUNT, CHOSEN, ENCODED, SUM, SQUARES } = STEP;
/** This step, less the doubles that it skips, copies a state that JavaScript has written. */
export const WRITTEN_STEP = -16;
/** This step, plus a scale, writes the count and the sum of decimals or bigints as digits. */
const DIGITS_STEP = 16;
/** Likewise for a chosen one, and for a sum of `MixedDecimals`. */
const [CHOSEN_DIGITS_STEP, MIXED_DIGITS_STEP] = [48, 80];
/** This step, plus the index of a `LogKind`, writes the values in a log. */
export const LOGGED_STEP = 112;
/** What the step `ENCODED` holds after its key and its length. */
export const ENCODED_BYTES_MAX = 63;
/** In the place of a scale: the digits are those of bigints. Each step below it adds a zero. */
export const BIGINTS = -1;
/**
 * A sum of `MixedDecimals` has the greatest scale of its addends, and needs its count only to know
 * that there are any. So the count is raised to this times each scale plus 1.
 */
export const SCALE_RANK: number = 2 ** 45;
export const STEPS: Record<Kernel, readonly number[]> = {
  ...{ count: [COUNT], least: [CHOSEN], most: [CHOSEN] },
  ...{ sum: [COUNT, SUM], squares: [COUNT, SUM, SQUARES] },
};

/** The values of `quantile`, of `list`, and four kinds of those of `countDistinct`. */
export const LOG_KINDS = ["doubles", "items", "numbers", "times", "longs", "texts"] as const;
export type LogKind = (typeof LOG_KINDS)[number];

/** What a measure's states hold, if not numbers: digits with this scale, or values. */
export type StateForm = number | "encoded" | `by ${string}` | LogKind | undefined;

export function stepsOf(kind: MeasureKind): readonly number[] {
  const { kernel, chooses } = AGGREGATES[kind];
  return kernel ? STEPS[kernel] : chooses ? [ENCODED] : [];
}

/** How the kernel writes such states; undefined if it cannot. */
export function sentStepsOf(
  kind: MeasureKind,
  form: StateForm,
  chosen: "number" | "date" | undefined,
  isMixed = false,
): readonly number[] | undefined {
  if (typeof form !== "number") return chosen === "date" ? [STEP.CHOSEN_DATE] : stepsOf(kind);
  if (form < BIGINTS) return undefined;
  noteFastPath("written digits", 1);
  return [form + (kind !== "sum" ? CHOSEN_DIGITS_STEP : isMixed ? MIXED_DIGITS_STEP : DIGITS_STEP)];
}

export function initialOf(kind: MeasureKind): number[] {
  if (AGGREGATES[kind].holdsValues) return [0];
  return stepsOf(kind).flatMap((step) =>
    step === CHOSEN ? [Number.NaN] : new Array<number>(Math.abs(step)).fill(0),
  );
}

export function doublesOf(kind: MeasureKind): number {
  return initialOf(kind).length;
}

/** Where the states of each measure begin in an entry. */
export function offsetsOf(measures: readonly { readonly kind: MeasureKind }[]): number[] {
  const offsets = [ENTRY_HEAD_BYTES];
  for (const { kind } of measures) offsets.push(offsets.at(-1)! + 8 * doublesOf(kind));
  return offsets.slice(0, -1);
}

/** Whether the accumulator of a measure may get values. */
export function accumulates(kind: MeasureKind): boolean {
  const { kernel, takes } = AGGREGATES[kind];
  return !kernel || takes === "keys";
}

/** The slot's memory, and by the address of a sum, what its doubles cannot hold. */
export interface TableStates {
  readonly bytes: Buffer;
  readonly doubles: Float64Array;
  readonly rests: ReadonlyMap<number, ExactSum>;
}

/** As the kernel does, and with the rests. `first` is the index of the first double. */
export function writeSteps(
  to: ByteWriter,
  { bytes, doubles, rests }: TableStates,
  first: number,
  steps: readonly number[],
  isDate: boolean,
): void {
  if (steps[0] === ENCODED) {
    const [start, length] = [8 * first + 9, bytes[8 * first + 8]!];
    to.writeByte(Number(length > 0));
    return to.writeBytes(bytes, start, start + length);
  }
  let at = first;
  for (const step of steps) {
    const parts: number[] = [];
    rests.get(8 * at)?.eachPart((part) => parts.push(part));
    for (const stop = at + Math.abs(step); at < stop; at++)
      if (step <= COUNT || doubles[at] !== 0) parts.push(doubles[at]!);
    if (step === CHOSEN && Number.isNaN(parts[0])) parts.pop();
    if (step === CHOSEN) to.writeByte(parts.length);
    else if (step !== COUNT) writeNumber(to, parts.length);
    if (isDate && parts.length > 0) to.writeByte(TAG.date);
    for (const part of parts) writeNumber(to, part);
  }
}

/** The sum, or the chosen value, of a state that holds digits. Undefined if it has got none. */
export function exactOf(
  { doubles, rests }: TableStates,
  at: number,
  kind: MeasureKind,
  scale: number,
): bigint | Decimal | undefined {
  const isChosen = stepsOf(kind)[0] === CHOSEN;
  if (isChosen ? Number.isNaN(doubles[at]) : doubles[at] === 0) return undefined;
  const parts = isChosen ? [doubles[at]!] : [doubles[at + 1]!, doubles[at + 2]!];
  if (!isChosen) rests.get(8 * (at + COUNT))?.eachPart((part) => parts.push(part));
  const digits = parts.reduce((sum, part) => sum + BigInt(part), 0n);
  return scale <= BIGINTS ? digits * powerOfTen(BIGINTS - scale) : new Decimal(digits, scale);
}

/** The digits of a sum's state; undefined if it has got none, or a double does not hold them. */
export function safeSumAt({ doubles, rests }: TableStates, at: number): number | undefined {
  const digits = doubles[at + 1]! + doubles[at + 2]!;
  const hasRest = rests.size > 0 && rests.has(8 * (at + COUNT));
  return doubles[at] !== 0 && !hasRest && Number.isSafeInteger(digits) ? digits + 0 : undefined;
}
