/** The folds of the measures (`fold.ts`), but for that of `quantile`. */

import { join } from "node:path";
import { type Column, valueAt } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { nanosOf } from "../../../../base/fine-date.ts";
import type { Getter, OperatorOf, Typing } from "../../physical/operators.ts";
import { converterOf } from "../../physical/schema/casts.ts";
import { writeOrderedKey } from "../encoding/keys.ts";
import { RecordCopier, readNumber } from "../encoding/record-decoder.ts";
import { type RecordEncoder, writeNumber } from "../encoding/record-encoder.ts";
import type { FlowTask } from "../flow-task.ts";
import { settled } from "../narrow.ts";
import { tableBytesOf } from "./channel.ts";
import { type Exact, isExact, plus, totalOf } from "./exact-totals.ts";
import { type Fold, type FoldRoom, numberOf, type SentStates } from "./fold.ts";
import { Quantile } from "./quantile.ts";
import { Sums } from "./sums.ts";

type TypedMeasure = MeasureNode & Typing;

const ROUNDED =
  'of.sum() has rounded a sum that has more digits than a number. Declare its column as "bigint" or "decimal(p,s)".';

/** Those of `countDistinct` and `list` do nothing: their values go through the shuffle. */
export function foldsOf(task: FlowTask, { id, measures }: OperatorOf<"aggregate">): Fold[] {
  const { directory, fileName } = task.spec;
  const quantiles = measures.filter(({ kind }) => kind === "quantile").length;
  return measures.map((measure, index) =>
    foldOf(task, measure, {
      measures: quantiles,
      bytes: tableBytesOf(task) / quantiles,
      path: join(directory, `${fileName}.values-${id}-${index}`),
      onAlive: () => task.progress.showAlive(),
    }),
  );
}

function foldOf(task: FlowTask, measure: TypedMeasure, room: FoldRoom): Fold {
  switch (measure.kind) {
    case "sum":
    case "average":
    case "standardDeviation":
      return new Moments(measure, () => task.warn(measure.site, ROUNDED));
    case "min":
    case "max":
    case "first":
    case "last":
      return new Chosen(measure);
    case "quantile":
      return new Quantile(measure, room);
    default:
      return new Count(measure);
  }
}

class Count implements Fold {
  readonly extraBytes = 0;
  readonly #measure: TypedMeasure;
  readonly #countsAll: boolean;
  #counts = new Float64Array(16);

  constructor(measure: TypedMeasure) {
    this.#measure = measure;
    this.#countsAll = measure.kind === "count" && measure.by === undefined;
  }

  check(value: unknown): boolean {
    const measure = this.#measure;
    return measure.kind === "count" && Boolean(settled(value, "of.count", measure.site));
  }

  start(group: number): void {
    this.#counts = grown(this.#counts, group + 1);
    this.#counts[group] = 0;
  }

  add(group: number, value: unknown): void {
    if (this.#countsAll || this.check(value)) this.#counts[group]!++;
  }

  write(group: number, writer: ByteWriter): void {
    writeNumber(writer, this.#counts[group]!);
  }

  merge(groups: SentStates): void {
    this.#counts[0]! += readNumber(groups.value);
  }

  result(): number {
    return this.#counts[0]!;
  }
}

/** The count of the values, their sum, and for a standard deviation the sum of their squares. */
class Moments implements Fold {
  readonly #measure: TypedMeasure;
  #counts = new Float64Array(16);
  readonly #sums = new Sums();
  readonly #squares: Sums | undefined;
  /** By group: the sum of its bigints and decimals. A state that has one has a negative count. */
  readonly #exact = new Map<number, Exact>();
  readonly #factor: number;
  readonly #onRounded: () => void;

  constructor(measure: TypedMeasure, onRounded: () => void) {
    this.#onRounded = onRounded;
    this.#factor = Number(`1e${measure.scale ?? 0}`);
    this.#measure = measure;
    this.#squares = measure.kind === "standardDeviation" ? new Sums() : undefined;
  }

  get extraBytes(): number {
    return 200 * (this.#exact.size + this.#sums.rests.size + (this.#squares?.rests.size ?? 0));
  }

  check(value: unknown): void {
    numberOf(value, this.#measure);
  }

  start(group: number): void {
    this.#counts = grown(this.#counts, group + 1);
    this.#counts[group] = 0;
    if (group === 0 && this.#exact.size > 0) this.#exact.clear();
    this.#sums.start(2 * group);
    this.#squares?.start(2 * group);
  }

  add(group: number, value: unknown): void {
    if (typeof value !== "number" && this.#measure.kind === "sum" && isExact(value)) {
      this.#counts[group]!++;
      return this.#addExact(group, value);
    }
    const number = numberOf(value, this.#measure);
    if (number === undefined) return;
    this.#counts[group]!++;
    this.#sums.add(2 * group, number);
    this.#squares?.addProduct(2 * group, number, number);
  }

  #addExact(group: number, value: Exact): void {
    this.#exact.set(group, plus(this.#exact.get(group), value, this.#measure.scale));
  }

  write(group: number, writer: ByteWriter, encoder: RecordEncoder): void {
    const exact = this.#exact.get(group);
    writeNumber(writer, exact === undefined ? this.#counts[group]! : -this.#counts[group]!);
    this.#sums.write(2 * group, writer);
    this.#squares?.write(2 * group, writer);
    if (exact !== undefined) encoder.write(writer, exact, this.#measure.site);
  }

  merge(groups: SentStates): void {
    const count = readNumber(groups.value);
    this.#counts[0]! += Math.abs(count);
    this.#sums.merge(groups.value);
    this.#squares?.merge(groups.value);
    if (count < 0) this.#addExact(0, groups.read() as Exact);
  }

  #sum(): unknown {
    const { total } = this.#sums;
    const isPlain = Math.abs(total) < 1e15 && this.#factor <= 1e22 && this.#exact.size === 0;
    if (isPlain) return total / this.#factor;
    return totalOf(this.#sums.partsOf(0), this.#exact.get(0), this.#measure, this.#onRounded);
  }

  result(): unknown {
    const count = this.#counts[0]!;
    if (this.#measure.kind === "sum") return this.#sum();
    if (this.#squares === undefined) return count === 0 ? undefined : this.#sums.total / count;
    if (count < 2) return undefined;
    // The count times the squares, minus the square of the sum. It is exact, so nothing cancels
    // out.
    const spread = new Sums();
    const parts = this.#sums.partsOf(0);
    for (const square of this.#squares.partsOf(0)) spread.addProduct(0, count, square);
    for (const a of parts) for (const b of parts) spread.addProduct(0, -a, b);
    return Math.sqrt(Math.max(0, spread.total) / count / (count - 1));
  }
}

/** Stands for no value, where `undefined` can be one. */
const NONE = Symbol("none");
const keys = [new ByteWriter(), new ByteWriter()] as const;

/** One of the values: the least, the greatest, the first or the last. */
class Chosen implements Fold {
  extraBytes = 0;
  readonly #measure: TypedMeasure;
  readonly #isOrdered: boolean;
  readonly #keyOf: Getter | undefined;
  readonly #copier = new RecordCopier();
  #values: unknown[] = [];

  constructor(measure: TypedMeasure) {
    this.#measure = measure;
    this.#keyOf = measure.order ? converterOf(measure.order) : undefined;
    this.#isOrdered = measure.kind === "min" || measure.kind === "max";
  }

  check(value: unknown): void {
    if (this.#isOrdered) this.#compare(value, value);
    this.#copier.check(value, this.#measure.site);
  }

  start(group: number): void {
    if (group === 0) {
      this.#values = [];
      this.extraBytes = 0;
    }
    this.#values[group] = NONE;
  }

  add(group: number, value: unknown): void {
    if (!this.#replaces(this.#values[group], value)) return;
    const { site } = this.#measure;
    if (value === this.#values[group] && typeof value === "string") return;
    // A copy, because a text may be a slice that keeps a whole block of the input in memory.
    const isSmall = typeof value === "number" || typeof value === "boolean";
    this.#values[group] = isSmall ? value : this.#copier.copy(value, site);
    if (!isSmall) this.extraBytes += 2 * this.#copier.sizeBytes;
  }

  /** For `first`, only the value of a group's first row is made. */
  addColumn(groups: Int32Array, column: Column, rows: Int32Array): boolean {
    if (this.#measure.kind !== "first") return false;
    for (let i = 0; i < rows.length; i++)
      if (this.#values[groups[i]!] === NONE) this.add(groups[i]!, valueAt(column, rows[i]!));
    return true;
  }

  #replaces(old: unknown, value: unknown): boolean {
    const { kind } = this.#measure;
    if (!this.#isOrdered) return kind === "last" || old === NONE;
    if (value === undefined || value === null) return false;
    const keyOf = this.#keyOf;
    const other = old === NONE ? value : old;
    const order =
      (keyOf ? this.#compare(keyOf(value), keyOf(other)) : this.#compare(value, other)) ||
      // Kernels fold numbers apart from other values, so a tie must not depend on the order.
      Number(typeof other === "number") - Number(typeof value === "number");
    return old === NONE || (kind === "min" ? order < 0 : order >= 0);
  }

  /** In the order of `sortBy`, but -0 is less than 0, as for `Math.min`. */
  #compare(a: unknown, b: unknown): number {
    if (typeof a === "number" && typeof b === "number" && !Number.isNaN(a - b))
      return a === 0 && b === 0 ? Math.sign(1 / a) - Math.sign(1 / b) : a - b;
    if (a instanceof Date && b instanceof Date && !Number.isNaN(a.getTime() - b.getTime()))
      return a.getTime() - b.getTime() || nanosOf(a) - nanosOf(b);
    if (typeof a === "string" && typeof b === "string") {
      if (a === b) return 0;
      let at = 0;
      while (a.charCodeAt(at) === b.charCodeAt(at)) at++;
      if (at === a.length || at === b.length) return a.length - b.length;
      // Below the surrogates, units sort as their bytes do.
      const [one, other] = [a.charCodeAt(at), b.charCodeAt(at)];
      if (one < 0xd800 && other < 0xd800) return one - other;
    }
    const [first, second] = keys;
    first.position = second.position = 0;
    writeOrderedKey(first, a, this.#measure.site);
    writeOrderedKey(second, b, this.#measure.site);
    return compareBytes(first.bytes, 0, first.position, second.bytes, 0, second.position);
  }

  write(group: number, writer: ByteWriter, encoder: RecordEncoder): void {
    const value = this.#values[group];
    writer.writeByte(value === NONE ? 0 : 1);
    if (value !== NONE) encoder.write(writer, value, this.#measure.site);
  }

  merge(groups: SentStates): void {
    if (groups.value.bytes[groups.value.position++] === 0) return;
    const value = groups.read();
    if (this.#replaces(this.#values[0], value)) this.#values[0] = value;
  }

  result(): unknown {
    return this.#values[0] === NONE ? undefined : this.#values[0];
  }
}
