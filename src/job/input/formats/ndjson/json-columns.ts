/**
 * The columns of `ndjson({ columns })`: the properties of each record that a job reads, with their
 * types.
 */

import { SheafError } from "../../../../base/error.ts";
import { show } from "../../../../base/wording/show.ts";
import { nearest } from "../../../../base/wording/suggest.ts";
import { type ColumnValues, columnTypeAdvice, parseColumnType } from "../../columns.ts";
import { type MakeRow, rowMaker } from "../../make-row.ts";

const KINDS = ["string", "int", "number", "float", "bigint", "boolean", "json"] as const;

export type NdjsonKind = (typeof KINDS)[number];

/** A property's type. With a question mark, a missing or `null` property becomes `undefined`. */
export type NdjsonColumnType = NdjsonKind | `${NdjsonKind}?`;

/** A column of `ndjson({ columns })` whose property in the records has another name. */
export interface NdjsonColumn {
  /** The name of the property. */
  readonly column: string;
  readonly type: NdjsonColumnType;
}

/** The properties that a job reads, with their types. */
export type NdjsonColumns = Readonly<Record<string, NdjsonColumnType | NdjsonColumn>>;

/** The value of a property that is declared as T. */
export type NdjsonValue<T> = T extends { readonly type: infer U }
  ? NdjsonValue<U>
  : T extends `${infer K extends NdjsonKind}?`
    ? ColumnValues[K] | undefined
    : T extends NdjsonKind
      ? ColumnValues[T]
      : never;

/** A property that a job names. */
export interface WantedProperty {
  /** Its property name in the objects that `map` gets. */
  readonly name: string;
  /** Its name in the records. */
  readonly column: string;
  readonly kind: NdjsonKind;
  readonly isOptional: boolean;
}

/** What is wrong with a record, and what to do about it. */
export class PropertyFault {
  readonly why: string;
  readonly advice: string;

  constructor(why: string, advice: string) {
    this.why = why;
    this.advice = advice;
  }
}

/** Extracts the job's properties from parsed records. */
export class JsonColumns {
  readonly wanted: readonly WantedProperty[];
  /** Builds the object for `map` from the property values, given in the order of `wanted`. */
  readonly make: MakeRow;

  /** Checks the columns that a job names. Throws `JOB_INVALID`. */
  constructor(columns: unknown) {
    const isObject = typeof columns === "object" && columns !== null && !Array.isArray(columns);
    const entries = isObject ? Object.entries(columns) : [];
    if (entries.length === 0) {
      throw invalid('it names properties with their types: { url: "string", bytes: "int" }.');
    }
    this.wanted = entries.map(([name, given]) => wantedProperty(name, given));
    this.make = rowMaker(this.wanted.map(({ name }) => name));
  }

  /** The value that `map` gets for a record, or what is wrong with the record. */
  valueOf(record: unknown): object | PropertyFault {
    if (typeof record !== "object" || record === null || Array.isArray(record)) {
      return new PropertyFault(
        "it is not an object",
        "Leave out the columns to read any JSON value.",
      );
    }
    const values: unknown[] = [];
    for (const property of this.wanted) {
      const { column } = property;
      const held = Object.hasOwn(record, column) ? (record as Properties)[column] : undefined;
      const value = propertyValue(held, property, record);
      if (value instanceof PropertyFault) return value;
      values.push(value);
    }
    return this.make(values);
  }
}

type Properties = Readonly<Record<string, unknown>>;

function wantedProperty(name: string, given: unknown): WantedProperty {
  const isObject = typeof given === "object" && given !== null;
  const { column = name, type } = isObject ? (given as Partial<NdjsonColumn>) : { type: given };
  if (typeof column !== "string") throw invalid(`"${name}" is ${show(column)}: write its name.`);
  const parsed = parseColumnType(type, KINDS);
  if (parsed !== undefined) return { name, column, ...parsed };
  const advice = columnTypeAdvice(type, KINDS, "values may be missing");
  throw invalid(`"${name}" has the type ${show(type)}. ${advice}`);
}

function invalid(why: string): SheafError {
  return new SheafError("JOB_INVALID", `ndjson() cannot take these columns: ${why}`);
}

function propertyValue(
  held: unknown,
  { column, kind, isOptional }: WantedProperty,
  record: object,
): unknown {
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
  const value = converted(held, kind);
  if (value !== undefined) return value;
  const isLarge = typeof held === "bigint" && kind !== "string" && kind !== "boolean";
  return new PropertyFault(
    `its "${column}" is ${show(held)}, which ${isLarge ? "a number would round" : `is no ${NAMES[kind]}`}`,
    isLarge
      ? 'Read it as "bigint", or as "float" to round it.'
      : "Correct the record, or the type.",
  );
}

const NAMES: Readonly<Record<NdjsonKind, string>> = {
  string: "text",
  int: "whole number",
  number: "number",
  float: "number",
  bigint: "whole number",
  boolean: "boolean",
  json: "value",
};

/**
 * Converts a value to a kind; undefined if it does not fit. An integer beyond 2^53 - 1 is a bigint.
 */
function converted(held: unknown, kind: NdjsonKind): unknown {
  switch (kind) {
    case "string":
      return typeof held === "string" ? held : undefined;
    case "int":
      return Number.isSafeInteger(held) ? held : undefined;
    case "number":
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
  }
}
