/**
 * Notes the fields and types of a task's records, so that all parts of an output get one schema.
 *
 * What always holds: the columns depend on the records and their order, not on how tasks divide
 * them. So a field with mixed types is refused only when all summaries are together.
 */

import { type Batch, valueAt, withoutNull } from "../../api/batch.ts";
import { jobInvalid } from "../../base/error.ts";
import { nanosOf } from "../../base/fine-date.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { show } from "../../base/wording/show.ts";
import { type DataType, isComplete, nullable, someType, UNKNOWN } from "../../types/data-type.ts";
import type { Decimal } from "../../types/decimal.ts";
import type { Row } from "../rows/make-row.ts";
import { codesIn, rowsWith, wholeShapes } from "../rows/record-shapes.ts";
import { isTwin } from "../rows/twins.ts";
import {
  entriesReader,
  fieldOf,
  fitTest,
  givenTypes,
  hasTentativeScalar,
  isTentativeScalar,
  likelyEntriesReader,
  partOf,
  plannedFields,
} from "./column-types.ts";
import { type Destination, isTyped } from "./destination.ts";
import { isNested, kindOf, rowOf, unwritable, type ValueKind } from "./record-values.ts";
import { tellingRows } from "./telling-rows.ts";

/** More fields than this are data, such as the words of a text. */
const FIELDS_MAX = 10_000;
const DEPTH_MAX = 32;
const EXAMPLE_CHARS_MAX = 40;

/** The most digits of decimals, of bigints beyond 64 bits, and of times after the second. */
type Digits = readonly [whole: number, fraction: number];

export interface Summary {
  readonly examples: readonly (readonly [ValueKind, string])[];
  readonly fields: readonly (readonly [string, Summary])[];
  readonly key?: Summary;
  readonly item?: Summary;
  readonly digits?: Digits;
  /** Set if a scalar in an object, a list or a map did not fit its tentative type. */
  readonly isMisfit?: boolean;
  /** At the top: the fields in which a value did not fit the planned type. */
  readonly misfits?: readonly string[];
}

/** Of a whole tree of shapes. */
interface Totals {
  fields: number;
  /** Grows with all that is noted, but for new fields. */
  changes: number;
}

/** The values that were seen in one place of the records. */
export class Shape {
  /** The first value of each kind. */
  readonly examples = new Map<ValueKind, string>();
  readonly fields = new Map<string, Shape>();
  key: Shape | undefined;
  item: Shape | undefined;
  digits: Digits = [0, 0];
  isMisfit = false;
  #lastKind: ValueKind = "null";
  readonly #all: Totals;
  /** The type that the plan gives this place. */
  readonly #planned: DataType;
  /** Set if that is a map. The objects that it accepts have keys, and no fields. */
  readonly entriesOf: ReturnType<typeof entriesReader> | undefined;
  /** Whether it accepts only keys of the planned type, which so need no look. */
  readonly testsKeys: boolean = false;
  /** JSON holds any value. Its keys are data, and may be too many to note as fields. */
  readonly isJson: boolean;
  /** Set until a value does not fit, if the planned type is a tentative scalar. */
  #fits: ((value: unknown) => boolean) | undefined;

  constructor(planned = UNKNOWN, all: Totals = { fields: 0, changes: 0 }) {
    this.#all = all;
    this.#planned = planned;
    this.isJson = planned.kind === "json";
    if (isTentativeScalar(planned)) this.#fits = fitTest(nullable(planned));
    if (planned.kind !== "map") return;
    this.entriesOf = planned.isTentative
      ? likelyEntriesReader(planned)
      : entriesReader(planned.key);
    this.testsKeys = planned.isTentative === true && isComplete(planned.key);
  }

  note(kind: ValueKind, value: unknown): void {
    if (kind === "decimal") {
      const { unscaled, scale } = value as Decimal;
      this.#widen([String(unscaled).replace("-", "").length - scale, scale]);
    } else if (kind === "bigint" && BigInt.asIntN(64, value as bigint) !== value)
      this.#widen([String(value).replace("-", "").length, 0]);
    else if (kind === "date" && nanosOf(value as Date) % 1000 !== 0) this.#widen([0, 9]);
    if (kind === this.#lastKind || kind === "null") return;
    this.#lastKind = kind;
    if (this.examples.has(kind)) return;
    this.examples.set(kind, show(value, EXAMPLE_CHARS_MAX));
    this.#all.changes++;
  }

  /** For a nested value, so that a misfit does not cost its siblings their types. */
  test(value: unknown): void {
    if (this.#fits?.(value) === false) this.noteMisfit();
  }

  noteMisfit(): void {
    if (!this.isMisfit) this.#all.changes++;
    [this.isMisfit, this.#fits] = [true, undefined];
  }

  #widen([whole, fraction]: Digits): void {
    if (whole <= this.digits[0] && fraction <= this.digits[1]) return;
    this.#all.changes++;
    this.digits = [Math.max(whole, this.digits[0]), Math.max(fraction, this.digits[1])];
  }

  field(name: string): Shape {
    let shape = this.fields.get(name);
    if (shape !== undefined) return shape;
    if (++this.#all.fields > FIELDS_MAX) {
      throw jobInvalid(
        `Cannot write records with more than ${withCommas(FIELDS_MAX)} different fields, such as ` +
          `${show(name)}, as columns. Store dynamic keys in a Map, or write NDJSON.`,
      );
    }
    shape = new Shape(fieldOf(this.#planned, name), this.#all);
    this.fields.set(name, shape);
    return shape;
  }

  inner(place: "key" | "item"): Shape {
    this[place] ??= new Shape(partOf(this.#planned, place), this.#all);
    return this[place];
  }

  summary(): Summary {
    return {
      examples: [...this.examples],
      digits: this.digits,
      fields: Array.from(this.fields, ([name, shape]) => [name, shape.summary()]),
      ...(this.isMisfit && { isMisfit: true }),
      ...(this.key && { key: this.key.summary() }),
      ...(this.item && { item: this.item.summary() }),
    };
  }

  merge({ examples, fields, key, item, digits, isMisfit }: Summary): void {
    if (isMisfit) this.noteMisfit();
    if (digits !== undefined) this.#widen(digits);
    for (const [kind, text] of examples)
      if (!this.examples.has(kind)) this.examples.set(kind, text);
    for (const [name, summary] of fields) this.field(name).merge(summary);
    if (key !== undefined) this.inner("key").merge(key);
    if (item !== undefined) this.inner("item").merge(item);
  }
}

interface Tentative {
  readonly name: string;
  readonly type: DataType;
  readonly fits: (value: unknown) => boolean;
  readonly isOpaque: boolean;
}

export class Shapes {
  readonly #totals: Totals = { fields: 0, changes: 0 };
  readonly #root: Shape;
  readonly #format: Destination["format"];
  /** The fields whose values need no look. */
  readonly #settled: Set<string>;
  /** The fields whose planned types hold only if all values fit them. */
  readonly #tentative: Tentative[] = [];
  /** The types of those, and of the fields of which only some parts have such a type. */
  readonly #tested = new Map<string, DataType>();
  readonly #misfits = new Set<string>();
  readonly #hasTwins: boolean;
  #isFlat = true;

  constructor(destination: Destination) {
    this.#root = new Shape(destination.schema, this.#totals);
    this.#format = destination.format;
    this.#hasTwins = (destination.verbatim?.length ?? 0) > 0;
    this.#settled = new Set([...givenTypes(destination).keys(), ...destination.partitionBy]);
    for (const { name, type } of isTyped(this.#format) ? plannedFields(destination) : []) {
      if (this.#settled.has(name)) continue;
      if (isComplete(type) || hasTentativeScalar(fieldOf(destination.schema, name)))
        this.#tested.set(name, type);
      if (!isComplete(type)) continue;
      const isOpaque = someType(type, (it) => it.kind === "json");
      this.#tentative.push({ name, type, fits: fitTest(type), isOpaque });
      if (isOpaque) this.#settled.add(name);
    }
  }

  /** At all depths. */
  get fieldCount(): number {
    return this.#totals.fields;
  }

  /** Grows whenever the summary changes. */
  get changes(): number {
    return this.fieldCount + this.#totals.changes + this.#misfits.size + Number(!this.#isFlat);
  }

  /** Adds what another has seen. */
  merge(summary: Summary): void {
    this.#root.merge(summary);
    for (const name of summary.misfits ?? []) this.#misfits.add(name);
    this.#isFlat &&= summary.examples.length === 0;
  }

  /** Throws `VALUE_INVALID` if `add` would, and changes nothing. */
  check(record: unknown): void {
    this.#visit(record, undefined);
  }

  /** Throws `VALUE_INVALID` for a record that the destination's format cannot hold. */
  add(record: unknown): void {
    this.#visit(record, this.#root);
  }

  /** As `add`, column by column. False if the caller must add the records too, as if one throws. */
  addBatch(batch: Batch): boolean {
    const { names, columns, rows, recordAt } = batch;
    const isInOrder = names.every((name) => !/^\d+$/.test(name));
    const shapes = wholeShapes(recordAt?.some);
    if ((recordAt && !shapes) || !isInOrder || this.#format === "piped") return false;
    const seen = new Set(shapes ? codesIn(shapes, rows).flatMap((it) => shapes.all[it]!) : names);
    const fields = Array.from(seen, (name) => {
      const shape = this.#hasTwins && isTwin(name) ? undefined : this.#root.field(name);
      return [name, shape] as const;
    });
    try {
      for (const [name, shape] of fields) {
        const column = columns[names.indexOf(name)]!;
        const planned = this.#tentative.find((it) => it.name === name);
        const isSettled = isTyped(this.#format) && this.#settled.has(name);
        if (shape === undefined || (isSettled && !planned)) continue;
        const own = shapes ? rowsWith(shapes, name, rows) : rows;
        for (const row of tellingRows(withoutNull(column), own, this.#tested.get(name))) {
          const value = valueAt(column, row);
          this.#note(name, value, shape);
          if (planned) this.#test(planned, value, this.#root);
        }
        if (planned && own.length < rows.length) this.#test(planned, undefined, this.#root);
      }
      for (const it of rows.length > 0 ? this.#tentative : [])
        if (!seen.has(it.name)) this.#test(it, undefined, this.#root);
      return true;
    } catch {
      return false;
    }
  }

  /** What was seen, as a small record: plain objects, arrays, texts and numbers. */
  summary(): unknown {
    // Records that are not flat are written as NDJSON, which needs no columns.
    if (!this.#isFlat) return { examples: [["list", ""]], fields: [] };
    return { ...this.#root.summary(), misfits: [...this.#misfits] };
  }

  #visit(record: unknown, root: Shape | undefined): void {
    if (this.#format === "piped") {
      if (root !== undefined && this.#isFlat) this.#isFlat = isFlat(record);
      if (root === undefined || !this.#isFlat) return;
    }
    const row = rowOf(record);
    for (const name in row) {
      if (this.#hasTwins && isTwin(name)) continue;
      this.#note(name, row[name], root?.field(name));
    }
    for (const it of this.#tentative)
      this.#test(it, Object.hasOwn(row, it.name) ? row[it.name] : undefined, root);
  }

  #note(name: string, value: unknown, shape: Shape | undefined): void {
    if (!isTyped(this.#format)) kindOf(value, name);
    else if (!this.#settled.has(name)) visit(value, shape, name, 0);
  }

  #test({ name, fits, isOpaque }: Tentative, value: unknown, root: Shape | undefined): void {
    const isFit = fits(value);
    if (root !== undefined && !isFit) this.#misfits.add(name);
    // Without a shape, a visit cannot tell where JSON begins.
    if (isOpaque && value !== undefined && (root !== undefined || !isFit))
      visit(value, root?.field(name), name, 0);
  }
}

function isFlat(record: unknown): boolean {
  const kind = kindOf(record, "");
  if (kind !== "object") return !isNested(kind);
  for (const name in record as Row) if (isNested(kindOf((record as Row)[name], name))) return false;
  return true;
}

function visit(value: unknown, shape: Shape | undefined, field: string, depth: number): void {
  if (shape?.isJson) return;
  const entries = shape?.entriesOf?.(value);
  const kind = entries ? "map" : kindOf(value, field);
  shape?.note(kind, value);
  if (depth > 0) shape?.test(value);
  if (!isNested(kind)) return;
  if (depth === DEPTH_MAX) {
    const advice = `Write it as JSON: ${statement(field, "json")}.`;
    throw unwritable(value, field, `it is more than ${DEPTH_MAX} levels deep. ${advice}`);
  }
  if (kind === "object") {
    for (const name in value as Row)
      visit((value as Row)[name], shape?.field(name), field, depth + 1);
  } else if (kind === "map") {
    for (const [key, item] of entries ?? (value as Map<unknown, unknown>)) {
      if (!(entries && shape?.testsKeys)) visit(key, shape?.inner("key"), field, depth + 1);
      visit(item, shape?.inner("item"), field, depth + 1);
    }
  } else if (value instanceof Float32Array || value instanceof Float64Array) {
    shape?.inner("item").note("float", value[0] ?? 0);
    shape?.inner("item").noteMisfit();
  } else {
    const items = shape?.inner("item");
    for (const item of value as Iterable<unknown>) visit(item, items, field, depth + 1);
  }
}

/** The call that states the type of a column, for advice. */
export function statement(field: string, type: string, format = "parquet"): string {
  const key = /^[A-Za-z_$][\w$]*$/.test(field) ? field : JSON.stringify(field);
  return `write({ format: "${format}", columns: { ${key}: "${type}" } })`;
}
