/**
 * The columns of `ndjson({ columns })`: the properties of each record that a job reads, with their
 * types. A column is the property of its name. In a record that has none, it is the property whose
 * name is spelled in another way, such as `coupon_code` for `couponCode`, or else the value in the
 * name of a folder.
 */

import type { InputFile } from "../../api/input.ts";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { zoneNamed } from "../../types/time-zones.ts";
import { namesZone } from "../../types/times.ts";
import {
  type ColumnValue,
  isInstant,
  parseColumnType,
  type TypeName,
  typeNamed,
} from "../../types/type-names.ts";
import { columnTypeAdvice, isColumnOptions } from "../rows/columns.ts";
import { type MakeRow, rowMaker } from "../rows/make-row.ts";
import { partitionValue } from "../rows/partition-values.ts";
import { parseLongNumbers } from "./exact-integers.ts";
import { numberIn, unwrapped } from "./extended-json.ts";

/** A property's type. With a question mark, a missing or `null` property becomes `undefined`. */
export type NdjsonColumnType = TypeName | `${TypeName}?`;

/** A column of `ndjson({ columns })` whose property in the records has another name. */
export interface NdjsonColumn {
  /** The name of the property, spelled exactly as in the records. */
  readonly column: string;
  readonly type: NdjsonColumnType;
}

/** The properties that a job reads, with their types. */
export type NdjsonColumns = Readonly<Record<string, NdjsonColumnType | NdjsonColumn>>;

/** The value of a property that is declared as T. */
export type NdjsonValue<T> = ColumnValue<T>;

/** A property that a job names. */
export interface WantedProperty {
  /** Its property name in the objects that `map` gets. */
  readonly name: string;
  /** Its name in the records. */
  readonly column: string;
  readonly kind: TypeName;
  readonly isOptional: boolean;
  /** Whether the job has given `column` itself, so that no other spelling counts. */
  readonly isExact: boolean;
  readonly timeZone?: string | undefined;
}

/** Gives the value that a column has in the folders of the current file, by its index. */
export type InFolder = (index: number) => { readonly value: unknown } | undefined;

/** How many names of properties are remembered with the column that they spell. */
const KNOWN_NAMES_MAX = 10_000;

/** What is wrong with a record, and what to do about it. */
export class PropertyFault {
  readonly why: string;
  readonly advice: string;

  constructor(why: string, advice: string) {
    this.why = why;
    this.advice = advice;
  }
}

export interface ColumnOptions {
  readonly timeZone?: string | undefined;
  readonly others?: boolean | undefined;
}

/** Extracts the job's properties from parsed records. */
export class JsonColumns {
  readonly wanted: readonly WantedProperty[];
  /** Builds the object for `map` from the property values, given in the order of `wanted`. */
  readonly make: MakeRow;
  /** Whether the other properties stay in the records. */
  readonly hasOthers: boolean;
  readonly #hasDecimals: boolean;
  /** The columns by their folded names; -1 if several columns have this one. */
  readonly #folded = new Map<string, number>();
  readonly #known = new Map<string, number>();

  /** Checks the columns that a job names, and keeps `only` these. Throws `JOB_INVALID`. */
  constructor(
    columns: unknown,
    only?: readonly string[],
    { timeZone, others }: ColumnOptions = {},
  ) {
    const isObject = typeof columns === "object" && columns !== null && !Array.isArray(columns);
    const entries = isObject ? Object.entries(columns) : [];
    if (entries.length === 0) {
      throw invalid('it names properties with their types: { url: "string", bytes: "int" }.');
    }
    const all = entries.map(([name, given]) => ({ ...wantedProperty(name, given), timeZone }));
    this.hasOthers = others === true;
    this.wanted = all.filter(({ name }) => only?.includes(name) ?? true);
    this.#hasDecimals = this.wanted.some(isDecimal);
    this.make = rowMaker(this.wanted.map(({ name }) => name));
    // A column that is left out still keeps its spellings from the others.
    for (const property of all) {
      const key = folded(property.column);
      const isTaken = property.isExact || this.#folded.has(key);
      this.#folded.set(key, isTaken ? -1 : this.wanted.indexOf(property));
    }
  }

  /** The index of the column that a name spells, exactly or in another way; -1 if there is none. */
  looseIndexOf(name: string): number {
    let index = this.#known.get(name);
    if (index === undefined) {
      index = this.#folded.get(folded(name)) ?? -1;
      if (this.#known.size === KNOWN_NAMES_MAX) this.#known.clear();
      if (name.length < 100) this.#known.set(name, index);
    }
    return index;
  }

  /** The value that `map` gets for a record, or what is wrong with the record. */
  valueOf(record: unknown, inFolder?: InFolder, text = ""): object | PropertyFault {
    if (typeof record !== "object" || record === null || Array.isArray(record)) {
      return new PropertyFault(
        "it is not an object",
        "Leave out the columns to read any JSON value.",
      );
    }
    const values: unknown[] = [];
    // JSON.parse has rounded a number with many digits.
    const spelt = this.#hasDecimals ? parseLongNumbers(text) : undefined;
    for (const property of this.wanted) {
      const { column } = property;
      const source = (spelt && isDecimal(property) ? spelt : record) as Properties;
      const value = Object.hasOwn(source, column)
        ? propertyValue(source[column], property, source)
        : this.#valueElsewhere(source, values.length, inFolder);
      if (value instanceof PropertyFault) return value;
      values.push(value);
    }
    return this.hasOthers ? { ...record, ...this.make(values) } : this.make(values);
  }

  #valueElsewhere(record: Properties, index: number, inFolder: InFolder | undefined): unknown {
    const property = this.wanted[index]!;
    let found: string | undefined;
    for (const name in record) {
      if (this.looseIndexOf(name) !== index) continue;
      if (found !== undefined) {
        return new PropertyFault(
          `both its "${found}" and its "${name}" may be "${property.column}"`,
          `Name one of them: { column: "${found}", type: ... }.`,
        );
      }
      found = name;
    }
    if (found !== undefined)
      return propertyValue(record[found], { ...property, column: found }, record);
    const folder = inFolder?.(index);
    return folder === undefined ? propertyValue(undefined, property, record) : folder.value;
  }
}

/**
 * A name without capitals and separators; `assembly/json.ts` has the same rule. The first character
 * stays, because `_id` is not `id`.
 */
function folded(name: string): string {
  return name.replace(/(?<!^)[ _.-]/g, "").replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}

/**
 * The values of columns in the folders of one file after another. Each is looked for when a record
 * first lacks it, because the folder's text need not fit a column that the records have themselves.
 */
export class FolderValues {
  readonly #columns: JsonColumns;
  #file: InputFile | undefined;
  /** Null if no folder has the column. */
  #values: ({ readonly value: unknown } | null | undefined)[] = [];

  constructor(columns: JsonColumns) {
    this.#columns = columns;
  }

  of(file: InputFile, index: number): ReturnType<InFolder> {
    if (file !== this.#file) this.#values = [];
    this.#file = file;
    if (this.#values[index] === undefined) {
      this.#values[index] = partitionValue(file, this.#columns.wanted[index]!) ?? null;
    }
    return this.#values[index] ?? undefined;
  }
}

type Properties = Readonly<Record<string, unknown>>;

function wantedProperty(name: string, given: unknown): WantedProperty {
  const isObject = isColumnOptions(given);
  const { column = name, type } = isObject ? (given as Partial<NdjsonColumn>) : { type: given };
  if (typeof column !== "string") throw invalid(`"${name}" is ${show(column)}: write its name.`);
  const parsed = parseColumnType(type);
  if (parsed !== undefined)
    return { name, column, ...parsed, isExact: isObject && "column" in given };
  const advice = columnTypeAdvice(type, "values may be missing");
  throw invalid(`"${name}" has the type ${show(type)}. ${advice}`);
}

function isDecimal({ kind }: WantedProperty): boolean {
  return typeNamed(kind).type.kind === "decimal";
}

function invalid(why: string): SheafError {
  return jobInvalid(`ndjson() cannot take these columns: ${why}`);
}

/** pandas has NaN in the place of a missing value of any type. */
export function dropsNaN({ kind, isOptional }: WantedProperty): boolean {
  return isOptional && !/number|float|json/.test(kind);
}

function propertyValue(held: unknown, property: WantedProperty, record: object): unknown {
  const { column, kind, isOptional } = property;
  if (Number.isNaN(held) && dropsNaN(property)) return undefined;
  if (held === undefined || held === null) {
    if (isOptional) return undefined;
    if (held === null && kind === "json") return null;
    const meant = held === null ? undefined : nearest(column, Object.keys(record));
    const question = meant === undefined ? "" : `Did you mean "${meant}"? `;
    return new PropertyFault(
      held === null ? `its "${column}" is null` : `it has no "${column}"`,
      `${question}If it may be ${held === null ? "null" : "missing"}, write "${kind}?" and get undefined.`,
    );
  }
  if (NAMES[kind] === undefined) return parsedValue(held, property);
  const plain = converted(held, kind);
  if (plain !== undefined) return plain;
  const isQuoted = typeof held === "string" && QUOTED[kind]?.test(held);
  const inner = isQuoted ? numberIn(held) : unwrapped(held, kind);
  const value = converted(inner, kind);
  if (value !== undefined) return value;
  const isLarge = typeof inner === "bigint" && kind !== "string" && kind !== "boolean";
  return new PropertyFault(
    `its "${column}" is ${show(held)}, which ${isLarge ? "a number would round" : `is not ${NAMES[kind]}`}`,
    isLarge
      ? 'Read it as "bigint", or as "float" to round it.'
      : "Correct the record, or the type.",
  );
}

const [INTEGER, NUMBER] = [/^-?(0|[1-9]\d*)$/, /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i];

/** The strings that a type reads as numbers. BigQuery and Protobuf quote integers of 64 bits. */
export const QUOTED: Partial<Record<TypeName, RegExp>> = {
  ...{ int: INTEGER, bigint: INTEGER, int64: INTEGER },
  ...{ number: NUMBER, float: NUMBER },
};

/** The types that JSON has itself. */
const NAMES: Partial<Record<TypeName, string>> = {
  string: "a string",
  int: "an integer",
  number: "a number",
  float: "a number",
  bigint: "an integer",
  boolean: "a boolean",
  json: "a value",
};

/**
 * Converts a value to a kind; undefined if it does not fit. An integer beyond 2^53 - 1 is a bigint.
 */
function converted(held: unknown, kind: TypeName): unknown {
  switch (kind) {
    case "string":
      return typeof held === "string" ? held : undefined;
    case "int":
      return Number.isSafeInteger(held) ? held : undefined;
    case "number":
      if (typeof held === "bigint") return doubleOf(held);
      return typeof held === "number" ? held : undefined;
    case "float":
      return typeof held === "number" || typeof held === "bigint" ? Number(held) : undefined;
    case "bigint":
      if (typeof held === "bigint") return held;
      return Number.isSafeInteger(held) ? BigInt(held as number) : undefined;
    case "boolean":
      return typeof held === "boolean" ? held : undefined;
    case "json":
      return held;
    default:
      return undefined;
  }
}

/** The double that equals the integer, or that is written with its digits. */
function doubleOf(integer: bigint): number | undefined {
  const number = Number(integer);
  if (!Number.isFinite(number)) return undefined;
  return BigInt(number) === integer || `${number}` === `${integer}` ? number : undefined;
}

const EPOCH_ADVICE =
  ' Read a time since 1970 as "number", and pass its milliseconds to new Date().';

/** The value of a type that JSON does not have, from a string or a number. */
export function parsedValue(held: unknown, { column, kind, timeZone }: WantedProperty): unknown {
  const { parse, words, family } = typeNamed(kind);
  const inner = unwrapped(unwrapped(held, "string"), "number");
  const value = typeof inner === "object" ? undefined : parse(inner);
  if (value === undefined) {
    const epoch = typeof inner === "number" ? EPOCH_ADVICE : "";
    const form = family === "date" ? ` JSON has them as strings in ISO 8601.${epoch}` : "";
    const why = `its "${column}" is ${show(held)}, but "${kind}" holds ${words}`;
    return new PropertyFault(why, `Correct the record, or the type.${form}`);
  }
  const isLocal = timeZone !== undefined && isInstant(kind) && !namesZone(inner as string);
  return isLocal ? zoneNamed(timeZone).place(value as Date) : value;
}
