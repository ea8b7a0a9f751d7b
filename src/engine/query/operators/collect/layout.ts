/**
 * The fields of a record and the types of their values, and the generated code that takes apart
 * records of such a layout. Names of fields appear in the code only as string literals.
 */

import type { Shape } from "../../../../api/batch.ts";
import { mayShareColumns, ShapeTable } from "../../../../formats/rows/record-shapes.ts";
import { isLong, isNanos, scaleOf, timeOf } from "../batches/column-values.ts";
import { fieldsOfArray } from "../encoding/record-format.ts";

/** An "index" is one in the `shapes` of an object, or that of `InnerColumns.present`. */
type Scalar = "number" | "text" | "date" | "nanos" | "bigint" | "flag" | "index" | "nothing";

/** Each also allows `undefined`. "items" are lists of any length. */
export type Leaf =
  | Scalar
  | { readonly kind: "decimal"; readonly scale: number }
  | { readonly kind: "items"; readonly item: Layout };

interface Nested {
  /**
   * Of "fields", only these are read, and the value need not be a plain object. The parts of
   * "nullable" are the value, and the flag that says whether it is null. Those of "optional" are
   * an object or a list, and the index that says whether it is there.
   */
  readonly kind: "object" | "list" | "fields" | "nullable" | "optional";
  readonly names: readonly string[];
  readonly parts: readonly Layout[];
  /** Set for objects of several shapes. `names` then has those of all. */
  readonly shapes?: readonly Shape[];
}

export type Layout = Leaf | Nested;

export function isNested(layout: Layout | undefined): layout is Nested {
  return typeof layout === "object" && "parts" in layout;
}

/** Each takes 64 KiB. This also ends a record that contains itself. */
const PARTS_MAX = 64;
/** Longer lists are data, whose length differs from record to record. */
const LIST_LENGTH_MAX = 16;
/** That of all lists of a record together. */
export const ITEMS_MAX = 120;

/**
 * Undefined if the record has a value that no column holds. With `fields`, the layout has only
 * these. A missing value has the type that it has in `before`, whose nulls and shapes stay allowed.
 */
export function layoutOf(
  record: unknown,
  fields: readonly string[] | undefined,
  before: Layout | undefined,
): Layout | undefined {
  let [left, itemsLeft] = [PARTS_MAX, ITEMS_MAX];
  const nested = (kind: Nested["kind"], names: readonly string[], value: object, old?: Layout) => {
    left -= names.length;
    if (left < 0) return undefined;
    const parts = names.map((name) =>
      find(
        (value as Record<string, unknown>)[name],
        isNested(old) ? old.parts[old.names.indexOf(name)] : undefined,
      ),
    );
    return parts.includes(undefined) ? undefined : { kind, names, parts: parts as Layout[] };
  };
  const find = (value: unknown, old: Layout | undefined): Layout | undefined => {
    const wasNull = typeof old === "object" && old.kind === "nullable";
    const own = findOptional(value, wasNull ? old.parts[0] : old);
    const isNullable = own && (wasNull || value === null);
    return isNullable ? { kind: "nullable", names: [], parts: [own, "flag"] } : own;
  };
  const findOptional = (value: unknown, old: Layout | undefined): Layout | undefined => {
    const wasMissing = isNested(old) && old.kind === "optional";
    const own = findPresent(value, wasMissing ? old.parts[0] : old);
    const isOptional = isNested(own) && (wasMissing || value === undefined || value === null);
    return isOptional ? { kind: "optional", names: [], parts: [own, "index"] } : own;
  };
  const findList = (list: readonly unknown[], old: Layout | undefined): Layout | undefined => {
    let item = typeof old === "object" && old.kind === "items" ? old.item : undefined;
    const hadLength = !isNested(old) || old.kind !== "list" || old.parts.length === list.length;
    if (list.length > itemsLeft || fieldsOfArray(list)) return undefined;
    if (list === record || (!item && hadLength && list.length <= LIST_LENGTH_MAX))
      return nested("list", Array.from(list.keys(), String), list, old);
    itemsLeft -= list.length;
    const leftForEach = --left;
    for (const value of list) {
      left = leftForEach;
      item = find(value, item);
      if (item === undefined) return undefined;
    }
    return { kind: "items", item: item ?? "nothing" };
  };
  const findPresent = (value: unknown, old: Layout | undefined): Layout | undefined => {
    if (value === undefined || value === null) return old ?? "nothing";
    if (typeof value === "number") return "number";
    if (typeof value === "string") return "text";
    if (typeof value === "boolean") return "flag";
    if (typeof value !== "object") return isLong(value) ? "bigint" : undefined;
    if (value instanceof Date) {
      if (old === "nanos" && isNanos(value)) return old;
      return !Number.isNaN(timeOf(value)) ? "date" : isNanos(value) ? "nanos" : undefined;
    }
    if (Array.isArray(value)) return findList(value, old);
    if (scaleOf(value) >= 0) return { kind: "decimal", scale: scaleOf(value) };
    if (Object.getPrototypeOf(value) !== Object.prototype) return undefined;
    const shapes = shapesWith(Object.keys(value), old);
    const names = shapes ? [...new Set(shapes.flat())].sort() : Object.keys(value);
    const own = nested("object", names, value, old);
    return own && shapes ? { ...own, shapes } : own;
  };
  if (fields === undefined) return find(record, before);
  const isObject = typeof record === "object" && record !== null;
  return isObject ? nested("fields", fields, record, before) : undefined;
}

/** They are sorted, so that tasks share their code. Undefined for one, or for unlike ones. */
function shapesWith(shape: Shape, old: Layout | undefined): Shape[] | undefined {
  if (typeof old !== "object" || old.kind !== "object") return undefined;
  const table = new ShapeTable();
  for (const each of [...(old.shapes ?? [old.names]), shape].sort()) table.add(each);
  return table.all.length > 1 && mayShareColumns(table.all) ? table.all : undefined;
}

/** Code that finds an object's shape, name by name, as the variable `it` + "Shape". */
function shapeCode(shapes: readonly Shape[], it: string, refusal: string): string {
  const prefixes = new ShapeTable();
  for (const shape of shapes) prefixes.add(shape);
  const steps: Set<string>[] = [];
  for (const shape of shapes)
    for (const [at, name] of shape.entries()) {
      const [from, to] = [prefixes.add(shape.slice(0, at)), prefixes.add(shape.slice(0, at + 1))];
      steps[from] ??= new Set();
      steps[from].add(`if (name === ${JSON.stringify(name)}) ${it}Shape = ${to}; else`);
    }
  const cases = steps.map((all, from) => `case ${from}: ${[...all].join(" ")} ${refusal} break;`);
  return `var ${it}Shape = ${prefixes.add([])};
    for (const name in ${it}) switch (${it}Shape) { ${cases.join(" ")} default: ${refusal} }
    if (${it}Shape >= ${shapes.length}) ${refusal}`;
}

/**
 * Code that runs `refusal` unless `record` has the layout, and the variables that it fills. With
 * `areLiterals`, the record is a list whose values are in `record_0`, `record_1` and so on. It says
 * for each whether it always has the same fields; V8 then need not make the object. The code needs
 * the functions in `CHECKS`. It leaves the check of "items" to the caller.
 */
export function checksOf(
  layout: Layout,
  refusal: string,
  areLiterals?: readonly boolean[],
): { code: string; leaves: [Leaf, variable: string][] } {
  const [lines, leaves]: [string[], [Leaf, string][]] = [[], []];
  const refuse = (condition: string) => lines.push(`if (${condition}) ${refusal}`);
  const visit = (part: Layout, it: string, isLiteral = false): void => {
    if (!isNested(part)) {
      refuse(`${it} !== undefined && !(${testOf(part).replaceAll("$", it)})`);
      leaves.push([part, it]);
      return;
    }
    const { kind, names, parts, shapes } = part;
    if (kind === "nullable") {
      lines.push(`var ${it}_0 = ${it} ?? undefined, ${it}_1 = ${it} === null;`);
      for (const [i, each] of parts.entries()) visit(each, `${it}_${i}`);
      return;
    }
    if (kind === "optional") {
      // The variables of its leaves are `var`, so they are undefined if the block is skipped.
      lines.push(`if (${it} !== undefined) {`);
      visit(parts[0]!, it);
      lines.push("}");
      leaves.push(["index", `(${it} === undefined ? -1 : 0)`]);
      return;
    }
    const keys = names.map((name) => JSON.stringify(name));
    if (kind === "list") refuse(`!Array.isArray(${it}) || ${it}.length !== ${names.length}`);
    else refuse(`typeof ${it} !== "object" || ${it} === null`);
    if (kind === "list" && !isLiteral) refuse(`fieldsOfArray(${it})`);
    const isChecked = kind === "object" && (!isLiteral || shapes !== undefined);
    if (isChecked) lines.push(shapeCode(shapes ?? [names], it, refusal));
    for (const [i, key] of keys.entries())
      lines.push(`var ${it}_${i} = ${it}[${kind === "list" ? i : key}];`);
    // After a field was read, V8 knows the prototype without a call.
    if (isChecked) refuse(`Object.getPrototypeOf(${it}) !== Object.prototype || ${it}.toJSON`);
    for (const [i, each] of parts.entries()) visit(each, `${it}_${i}`);
    if (shapes) visit("index", `${it}Shape`);
  };
  if (areLiterals === undefined) visit(layout, "record");
  else (layout as Nested).parts.forEach((it, i) => void visit(it, `record_${i}`, areLiterals[i]));
  return { code: lines.join("\n"), leaves };
}

export const CHECKS: Readonly<Record<string, unknown>> = {
  fieldsOfArray,
  isLong,
  isNanos,
  scaleOf,
  timeOf,
};

function testOf(leaf: Leaf): string {
  if (typeof leaf === "string") return TESTS[leaf];
  return leaf.kind === "decimal" ? `scaleOf($) === ${leaf.scale}` : "Array.isArray($)";
}

/** In a column, NaN stands for `undefined`. */
const TESTS: Readonly<Record<Scalar, string>> = {
  number: 'typeof $ === "number" && $ === $',
  text: 'typeof $ === "string"',
  date: "timeOf($) > -1 / 0",
  nanos: "isNanos($)",
  bigint: "isLong($)",
  flag: 'typeof $ === "boolean"',
  index: "true",
  nothing: "false",
};
