/**
 * Reads leaves as another type than the stored one, at any depth: timestamps without a zone as
 * instants, and times of day, durations, decimals and nested numbers with the finest scale that a
 * file of their table has. Equal values of two files are then equal in JavaScript.
 */

import { type DataType, durationIn, isWideDecimal } from "../../../types/data-type.ts";
import { powerOfTen } from "../../../types/decimal.ts";
import { type TimeZone, zoneNamed } from "../../../types/time-zones.ts";
import { namesZone } from "../../../types/times.ts";
import { isInstant, type TypeName, typeNamed } from "../../../types/type-names.ts";
import type { ParquetField } from "../parquet-file.ts";
import { ARROW_SCHEMA, type FileSchema } from "../parquet-metadata.ts";
import { groupOf, type SchemaNode } from "../parquet-schema.ts";
import { leafOf, typeOfLeaf } from "../parquet-types.ts";
import type { Selection } from "../selection.ts";
import { unscaledOf } from "./numbers.ts";
import type { Convert } from "./unfit-value.ts";
import { after, conversionTo, valueTypeOf } from "./value-types.ts";

const UNITS = ["ms", "us", "ns"] as const;
/** What stands for the scale of a nested number. Only a 64-bit integer is a bigint there. */
const WIDTHS = { narrow: 0, long: 1, float: 2 };
/** The digits of a 64-bit integer. */
const LONG_DIGITS = 20;
/** Ends the path of a duration. */
const DURATION = " duration";
/** In the path of a map's key. No quoted name has a tab. */
const KEY = "\tkey";

/** The scale of each leaf of a file that is a duration, which only its Arrow schema tells. */
type Durations = readonly (number | undefined)[];

export async function durationsOf({ notes }: FileSchema): Promise<Durations> {
  const encoded = notes.get(ARROW_SCHEMA);
  return encoded ? (await import("../arrow-schema.ts")).durationScales(encoded) : [];
}

export function rescalesDurations({ scales = {} }: Selection): boolean {
  return Object.keys(scales).some((path) => path.endsWith(DURATION));
}

export function adjusted(
  field: ParquetField,
  { timeZone, scales }: Selection,
  durations: Durations,
): ParquetField {
  if (field.column === undefined || (timeZone === undefined && scales === undefined)) return field;
  const { name, kind, column } = field;
  const wantsInstants = kind === undefined || kind === "json" || isInstant(kind);
  const zone = timeZone !== undefined && wantsInstants ? zoneNamed(timeZone) : undefined;
  if (zone && kind && isInstant(kind) && column.type.words !== "dates")
    return { ...field, convert: placingTexts(field.convert, zone) };
  const node = mapLeaves(column.node, JSON.stringify(name), (leaf, path) => {
    const stored = typeOfLeaf(leaf.element);
    const own = durationAt(leaf, durations);
    if (own !== undefined) return multiplied(leaf, own, scales?.[path + DURATION]);
    if (scaleOf(stored, kind) !== undefined) return rescaled(leaf, kind, scales?.[path]);
    // Keys must stay distinct: two integers may be one float, and two wall-clock times one instant.
    if (path.includes(KEY)) return leaf;
    const wide = longScaleOf(stored, kind) === 0 ? scales?.[widePath(path)] : undefined;
    if (wide !== undefined) return asDecimal(leaf, scales![widePath(path, "decimal")] ?? wide);
    if (column.isNested && widthOf(stored) !== undefined) return widened(leaf, scales?.[path]);
    if (stored.kind !== "timestamp") return leaf;
    // Spark writes INT96 in UTC.
    if (zone === undefined || stored.isUtc || stored.isInt96) return leaf;
    const { usual, nested = usual } = leaf.type!;
    const type = { ...leaf.type!, nested: placing(nested, zone) };
    return { ...leaf, type, zone, readAs: { ...stored, isUtc: true } };
  });
  if (node === column.node) return field;
  if (column.isNested) return { ...field, column: { ...column, node } };
  const read = kind ? conversionTo(kind, node.type!)! : node.type!.usual;
  const isPlaced = node.readAs!.kind === "timestamp";
  const convert = isPlaced ? placing(field.convert, zone!) : read;
  return { ...field, column: { ...column, node }, convert, readAs: node.readAs, zone: node.zone };
}

/** The leaves whose values depend on their scale, by their paths. */
export function scalesOf(
  fields: readonly ParquetField[],
  durations: Durations = [],
): [path: string, scale: number][] {
  const scales: [string, number][] = [];
  for (const { name, kind, column } of fields) {
    if (column === undefined) continue;
    mapLeaves(column.node, JSON.stringify(name), (leaf, path) => {
      const stored = typeOfLeaf(leaf.element);
      const scale = scaleOf(stored, kind) ?? (column.isNested ? widthOf(stored) : undefined);
      if (scale !== undefined) scales.push([path, scale]);
      const long = longScaleOf(stored, kind);
      if (long !== undefined) scales.push([widePath(path), long]);
      const own = durationAt(leaf, durations);
      if (own !== undefined) scales.push([path + DURATION, own]);
      return leaf;
    });
  }
  return scales;
}

/** The digits after the point, which for a time are those of its seconds. */
function scaleOf(stored: DataType, kind: TypeName | undefined): number | undefined {
  const isUsual = kind === undefined || kind === "json";
  if (stored.kind === "decimal") return isUsual ? stored.scale : undefined;
  const isCount = isUsual || typeNamed(kind).family === "number";
  return stored.kind === "time" && isCount ? 3 * (UNITS.indexOf(stored.unit) + 1) : undefined;
}

function rescaled(leaf: SchemaNode, kind: TypeName | undefined, scale = 0): SchemaNode {
  const stored = typeOfLeaf(leaf.element);
  const added = scale - (scaleOf(stored, kind) ?? scale);
  if (added <= 0) return leaf;
  const readAs =
    stored.kind === "decimal"
      ? { ...stored, scale, precision: stored.precision + added }
      : { ...stored, unit: UNITS[scale / 3 - 1]! };
  const type = after(
    (value: Buffer) => unscaledOf(value) * powerOfTen(added),
    valueTypeOf({ name: "", ...leafOf(readAs) }),
  );
  return { ...leaf, type, readAs };
}

/** For types whose integers may exceed a number. With a scale, these are read as strings. */
function longScaleOf(stored: DataType, kind: TypeName | undefined): number | undefined {
  if (isWideDecimal(stored)) return scaleOf(stored, kind);
  return widthOf(stored) === WIDTHS.long && (kind ?? "json") === "json" ? 0 : undefined;
}

/** The path that such integers and decimals share. */
function widePath(path: string, ending = "wide"): string {
  return path.replace(/\w+$/, ending);
}

function asDecimal(leaf: SchemaNode, scale: number): SchemaNode {
  const readAs: DataType = { kind: "decimal", precision: LONG_DIGITS + scale, scale };
  const integerOf = leaf.type!.kinds.bigint!;
  const type = after(
    (value) => (integerOf(value) as bigint) * powerOfTen(scale),
    valueTypeOf({ name: "", ...leafOf(readAs) }),
  );
  return { ...leaf, type, readAs };
}

function durationAt(leaf: SchemaNode, durations: Durations): number | undefined {
  const scale = durations[leaf.firstLeaf];
  return scale !== undefined && widthOf(typeOfLeaf(leaf.element)) === WIDTHS.long
    ? scale
    : undefined;
}

function multiplied(leaf: SchemaNode, own: number, scale = own): SchemaNode {
  if (scale === own) return leaf;
  const type = after((value: Buffer) => unscaledOf(value) * powerOfTen(scale - own), leaf.type!);
  return { ...leaf, type, readAs: { ...typeOfLeaf(leaf.element), arrow: durationIn(scale / 3) } };
}

function widthOf(stored: DataType): number | undefined {
  if (stored.kind === "int") return stored.bits === 64 ? WIDTHS.long : WIDTHS.narrow;
  return stored.kind === "float" ? WIDTHS.float : undefined;
}

/** Beside 64-bit integers, narrow ones are bigints. Beside floats, 64-bit ones are numbers. */
function widened(leaf: SchemaNode, width: number | undefined): SchemaNode {
  const [stored, type] = [typeOfLeaf(leaf.element), leaf.type!];
  if (width !== widthOf(stored)! + 1) return leaf;
  const nested = width === WIDTHS.long ? type.kinds.bigint! : type.usual;
  return { ...leaf, type: { ...type, nested }, readAs: stored };
}

function placing(convert: Convert, zone: TimeZone): Convert {
  return (stored) => {
    const date = convert(stored);
    return date instanceof Date ? zone.place(date) : date;
  };
}

function placingTexts(convert: Convert, zone: TimeZone): Convert {
  const place = placing(convert, zone);
  return (stored) =>
    (Buffer.isBuffer(stored) && !namesZone(String(stored)) ? place : convert)(stored);
}

/**
 * A path ends with the leaf's type. It lacks the stored names of the levels of lists and maps, which
 * differ among writers.
 */
function mapLeaves(
  node: SchemaNode,
  path: string,
  change: (leaf: SchemaNode, path: string) => SchemaNode,
  around?: { readonly key?: SchemaNode; readonly item: SchemaNode | undefined },
): SchemaNode {
  if (node.type !== undefined) {
    const stored = typeOfLeaf(node.element);
    return change(node, `${path} ${widthOf(stored) === undefined ? stored.kind : "number"}`);
  }
  const group = groupOf(node);
  if (group.kind === "variant") return node;
  const children = node.children.map((child) => {
    if (around?.key)
      return mapLeaves(child, path + (child === around.key ? KEY : " value"), change);
    if (around?.item) return mapLeaves(child, path, change);
    if ("item" in group) return mapLeaves(child, path, change, group);
    return mapLeaves(child, path + JSON.stringify(child.element.name), change);
  });
  return children.every((it, at) => it === node.children[at]) ? node : { ...node, children };
}
