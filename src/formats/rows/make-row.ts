/**
 * Makes the rows that `map` gets. V8 makes an object several times as fast from a literal with all
 * names as by adding one property after the other. So this module generates a function for each set
 * of names. The names appear in its code only as string literals, so they may contain any
 * character.
 */

import { type Column, valueAt } from "../../api/batch.ts";
import { compiled } from "../../base/compiled.ts";
import { dateAt } from "../../base/fine-date.ts";

export type Row = Record<string, unknown>;
/** Makes an object whose properties have these values, in the order of the names. */
export type MakeRow = (values: readonly unknown[]) => Row;

export function rowMaker(names: readonly string[]): MakeRow {
  const values = names.map((_, index) => `values[${index}]`);
  const make = compiled<MakeRow>(["values"], `return ${literal(names, values)};`);
  if (make === undefined)
    return (given) => Object.fromEntries(names.map((name, index) => [name, given[index]]));
  if (!samples.has(make)) {
    samples.set(
      make,
      [null, 0].map((it) => make(names.map(() => it))),
    );
    // V8 then caches the names of such rows, with which `Object.entries` is four times as fast.
    Object.keys(samples.get(make)![0]!);
  }
  return make;
}

/**
 * Rows that tell V8 that their fields may hold anything. A user's literal with the same names has
 * the same hidden class. If a double from a column replaced that class, the user's optimized code
 * would go on making objects of the old one, and each would be migrated, which takes 1 µs.
 */
const samples = new WeakMap<MakeRow, Row[]>();

/** With so many names, rows may be sparse: each has few of them, and a hidden class of its own. */
const SPARSE_NAMES_MIN = 24;
/** After a row that has most names, so many more are expected to. */
const DENSE_ROWS = 256;

/** Returns the function that gives a new list of a row's own values, in the order of the names. */
export function rowValues(names: readonly string[]): (row: Row) => unknown[] {
  const lookUpAll = denseValues(names);
  const places = new Map(names.map((name, index) => [name, index]));
  const repeatsName = places.size < names.length;
  if (names.length < SPARSE_NAMES_MIN || repeatsName) return lookUpAll;
  const none: unknown[] = names.map(() => undefined);
  let denseRows = 0;
  return (row) => {
    if (denseRows-- > 0 || Object.getPrototypeOf(row) !== Object.prototype) return lookUpAll(row);
    const [own, values] = [Object.getOwnPropertyNames(row), none.slice()];
    denseRows = 2 * own.length > names.length ? DENSE_ROWS : 0;
    for (const name of own) {
      const place = places.get(name);
      if (place !== undefined) values[place] = row[name];
    }
    return values;
  };
}

function denseValues(names: readonly string[]): (row: Row) => unknown[] {
  const values = names.map((name) => {
    const key = JSON.stringify(name);
    return name in Object.prototype
      ? `Object.hasOwn(row, ${key}) ? row[${key}] : undefined`
      : `row[${key}]`;
  });
  const get = compiled<(row: Row) => unknown[]>(["row"], `return [${values.join(", ")}];`);
  return get ?? ((row) => names.map((name) => (Object.hasOwn(row, name) ? row[name] : undefined)));
}

/** Makes a row of a batch. */
export type MakeRowOfColumns = (columns: readonly Column[], row: number) => Row;

/** Each split gets the same function, so that V8 need not optimize its caller again. */
const makers = new WeakMap<object, MakeRowOfColumns>();

/** The function takes columns of these kinds. `areWhole` says which hold only whole numbers. */
export function rowOfColumnsMaker(
  names: readonly string[],
  kinds: readonly Column["kind"][],
  areWhole: readonly boolean[],
): MakeRowOfColumns {
  const lines = kinds.map((kind, index) => {
    const isCalled = kind === "text" || kind === "values";
    return `const v${index} = columns[${index}].${isCalled ? "at(row)" : "values[row]"};`;
  });
  const values = kinds.map((kind, index) => {
    const v = `v${index}`;
    if (kind === "date") return `${v} === ${v} ? dateAt(${v}) : undefined`;
    if (kind !== "number") return v;
    // After `| 0`, V8 stores an integer without a heap object.
    const small = areWhole[index] ? `Object.is(${v} | 0, ${v}) ? ${v} | 0 : ` : "";
    return `${small}${v} === ${v} ? ${v} : undefined`;
  });
  const code = `${lines.join(" ")} return ${literal(names, values)};`;
  const source = `return (columns, row) => { ${code} };`;
  const make = compiled<(make: typeof dateAt) => MakeRowOfColumns>(["dateAt"], source);
  if (make === undefined)
    return (columns, row) =>
      Object.fromEntries(columns.map((it, i) => [names[i], valueAt(it, row)]));
  if (!makers.has(make)) makers.set(make, make(dateAt));
  return makers.get(make)!;
}

/** The code of an object with these names, and the code of each value. */
export function literal(names: readonly string[], values: readonly string[]): string {
  return `{ ${names.map((name, index) => `${keyCode(name)}: ${values[index]}`).join(", ")} }`;
}

/** In brackets, "__proto__" is a property like any other. Without, it sets the prototype. */
function keyCode(name: string): string {
  return name === "__proto__" ? '["__proto__"]' : JSON.stringify(name);
}
