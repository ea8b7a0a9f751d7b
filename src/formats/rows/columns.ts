/**
 * Shared by `csv({ columns })` and `parquet({ columns })`: parses column types, and finds columns
 * by name. Names are compared loosely: `Order Date`, `order_date` and `orderDate` are the same,
 * unless a file has two of them.
 */

import { type DataType, structOf, UNKNOWN } from "../../types/data-type.ts";
import { parseColumnType, type TypeName, typeAdvice, typeNamed } from "../../types/type-names.ts";

/** Whether a column is declared as `{ column, type }`. Any other value is meant as its type. */
export function isColumnOptions(given: unknown): given is object {
  return typeof given === "object" && given !== null && ("type" in given || "column" in given);
}

/** Lists the valid column types, for the error message about an unknown type. */
export function columnTypeAdvice(type: unknown, whenOptional: string): string {
  if (typeof type === "object" && type !== null) return 'Read a list or a struct as "json".';
  return `${typeAdvice(type)}, with a question mark where ${whenOptional}: "string?".`;
}

/** The type of an input's column. Its "json" is any value, such as a list. */
export function declaredType(kind: TypeName): DataType {
  return kind === "json" ? UNKNOWN : typeNamed(kind).type;
}

/** The schema that `InputFormat.columns` declares. */
export function declaredSchema(
  columns: Readonly<Record<string, string | undefined>> | undefined,
): DataType {
  if (columns === undefined) return UNKNOWN;
  const typeOf = (declared = "json") => declaredType(parseColumnType(declared)!.kind);
  return structOf(Object.entries(columns).map(([name, type]) => ({ name, type: typeOf(type) })));
}

type NameIndex = ReadonlyMap<string, readonly number[]>;

/** Each list of names is indexed once, because a job may look up thousands of columns in it. */
const nameIndexes = new WeakMap<readonly string[], { exact: NameIndex; loose?: NameIndex }>();

/**
 * Returns the indexes of the columns with exactly this name. If there are none, it compares the
 * names loosely (`looseName`). `names` must not change afterwards.
 */
export function columnIndexes(column: string, names: readonly string[]): readonly number[] {
  const index = nameIndexes.get(names) ?? { exact: indexOf(names.map(exactName)) };
  nameIndexes.set(names, index);
  const exact = index.exact.get(exactName(column));
  if (exact !== undefined) return exact;
  index.loose ??= indexOf(names.map(looseName));
  return index.loose.get(looseName(column)) ?? [];
}

/** Beside each other, `_id` and `id` are two columns, as in the exports of MongoDB. */
export function areDistinct(one: string, other: string): boolean {
  return one.startsWith("_") !== other.startsWith("_") && looseName(one) === looseName(other);
}

/** A column that a job reads, by its name or its number. */
export interface ClaimingColumn {
  readonly column: string | number;
  readonly kind?: string;
  readonly isOptional?: boolean;
}

/**
 * `names` without those that `field` matches only loosely, and that the job reads as columns of
 * their own. A job may read one column twice in two spellings, but it would not do so with one
 * type, or where `field` has a source of its own (`isElsewhere`).
 */
export function unclaimedNames(
  field: ClaimingColumn,
  names: readonly string[],
  wanted: readonly ClaimingColumn[],
  isElsewhere: () => boolean = () => false,
): readonly string[] {
  const column = String(field.column);
  const claims = (name: string, other: ClaimingColumn) =>
    other.column === name &&
    (areDistinct(name, column) || (field.isOptional && other.kind === field.kind) || isElsewhere());
  const claimed = columnIndexes(column, names).filter(
    (at) => names[at] !== column && wanted.some((it) => claims(names[at]!, it)),
  );
  return claimed.length === 0 ? names : names.map((it, at) => (claimed.includes(at) ? "" : it));
}

function indexOf(names: readonly string[]): NameIndex {
  const index = new Map<string, number[]>();
  for (const [at, name] of names.entries()) {
    if (index.has(name)) index.get(name)!.push(at);
    else index.set(name, [at]);
  }
  return index;
}

/** Trims a name and normalizes its Unicode form. */
export function exactName(name: string): string {
  return name.normalize("NFC").trim();
}

/** Converts a name to lower case, and removes white space, "_", "." and "-". */
export function looseName(name: string): string {
  const words = exactName(name).normalize("NFKC").toLowerCase();
  // A name may consist of only such characters.
  return words.replace(/[\s_.-]+/g, "") || words;
}

/** The types of columns as a job writes them, for `InputFormat.columns`. */
export function typesOf(
  columns: readonly {
    readonly name: string;
    readonly kind: string;
    readonly isOptional: boolean;
  }[],
): Record<string, string> {
  return Object.fromEntries(
    columns.map(({ name, kind, isOptional }) => [name, isOptional ? `${kind}?` : kind]),
  );
}
