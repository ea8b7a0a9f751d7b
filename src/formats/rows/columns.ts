/**
 * Shared by `csv({ columns })` and `parquet({ columns })`: parses column types, and finds columns
 * by name. Names are compared loosely: `Order Date`, `order_date` and `orderDate` are the same,
 * unless a file has two of them.
 */

import { nearest } from "../../base/wording/suggest.ts";

/** The TypeScript type for each column kind. */
export interface ColumnValues {
  string: string;
  int: number;
  number: number;
  float: number;
  bigint: bigint;
  boolean: boolean;
  date: Date;
  bytes: Uint8Array;
  json: unknown;
}

/**
 * Splits a type such as `"int?"` into its kind (`int`) and its question mark. Returns undefined if
 * the kind is not in `kinds`.
 */
export function parseColumnType<Kind extends string>(
  type: unknown,
  kinds: readonly Kind[],
): { readonly kind: Kind; readonly isOptional: boolean } | undefined {
  const { word, isOptional } = partsOfType(type);
  const kind = kinds.find((each) => each === word);
  return kind && { kind, isOptional };
}

/** Lists the valid column types, for the error message about an unknown type. */
export function columnTypeAdvice(
  type: unknown,
  kinds: readonly string[],
  whenOptional: string,
): string {
  const meant = nearest(partsOfType(type).word, kinds);
  return (
    (meant === undefined ? "" : `Did you mean "${meant}"? `) +
    `Types are ${kinds.map((each) => `"${each}"`).join(", ")}, ` +
    `with a question mark where ${whenOptional}: "string?".`
  );
}

function partsOfType(type: unknown): { readonly word: string; readonly isOptional: boolean } {
  const [, word = "", mark] = /^([^?]*)(\?)?$/.exec(String(type)) ?? [];
  return { word, isOptional: mark !== undefined };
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

function indexOf(names: readonly string[]): NameIndex {
  const index = new Map<string, number[]>();
  for (const [at, name] of names.entries()) {
    if (index.has(name)) index.get(name)!.push(at);
    else index.set(name, [at]);
  }
  return index;
}

/** Trims a name and normalizes its Unicode form. */
function exactName(name: string): string {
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
