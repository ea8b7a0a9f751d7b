/**
 * Translates the statistics of a chunk or a page into bounds for the values that functions get.
 *
 * What always holds: a zone is given only if the field's conversion keeps the order of the stored
 * values. Bounds need not be values of the column, so truncated statistics serve as well.
 */

import { ALL_MISSING, type Bound, isBound, type Zone } from "../../../api/scan.ts";
import { EXACT_DIGITS } from "../../../types/decimal.ts";
import { DAY_MS } from "../../../types/times.ts";
import type { Conversion } from "../page-values.ts";
import type { Statistics } from "../parquet-metadata.ts";
import type { StoredColumn } from "../parquet-schema.ts";
import { textOf } from "../values/texts.ts";
import { textType } from "../values/value-types.ts";

type StoredField = Conversion & { readonly column: StoredColumn };
type Bounds = NonNullable<Zone["bounds"]>;

/** Other writers, and earlier versions, may have compared decimals as signed bytes. */
const ORDERS_BINARY_DECIMALS =
  /^(parquet-cpp-arrow|parquet-mr|parquet-rs version [5-9]\d|DuckDB|sheaf)/;

/** `writer` names the program that wrote the file. */
export function zoneOf(
  field: StoredField,
  statistics: Statistics,
  rows: number,
  writer: string,
): Zone | undefined {
  const { node, type, isNested } = field.column;
  if (isNested) return undefined;
  const nulls = node.definition === 0 ? 0 : statistics.nulls;
  if (nulls === rows && !statistics.max?.length) return ALL_MISSING;
  const bounds = boundsOf(field, statistics, writer);
  if (bounds === undefined || !(bounds[0] <= bounds[1])) return undefined;
  const mayBeNaN = type.meaning?.name === "float";
  const dropsNaN = mayBeNaN && field.convert(Number.NaN as never) === undefined;
  return { bounds, mayBeMissing: nulls !== 0 || dropsNaN, mayBeNaN };
}

function boundsOf(field: StoredField, { min, max, isLegacy }: Statistics, writer: string) {
  const { column, convert, kind } = field;
  if (min === undefined || max === undefined) return undefined;
  const { meaning } = column.type;
  const isBinary = column.node.element.type!.endsWith("BYTE_ARRAY");
  if (isLegacy && (isBinary || meaning?.name === "unsigned")) return undefined;
  if (convert === textOf || (kind === undefined && column.type === textType))
    return textBounds(min, max);
  if (isBinary && !(meaning?.name === "decimal" && ORDERS_BINARY_DECIMALS.test(writer)))
    return undefined;
  const [least, greatest] = [min, max].map((bytes) => {
    const stored = isBinary && bytes.length > 0 ? bytes : storedNumber(bytes, column);
    return stored === undefined ? undefined : convert(stored as never);
  });
  if (!isBound(least) || !isBound(greatest) || !hasOneType(field, least, greatest))
    return undefined;
  if (field.readAs?.kind !== "timestamp") return [least, greatest] as const;
  // A change of the clocks breaks the order, by a day at most.
  return [new Date(Number(least) - DAY_MS), new Date(Number(greatest) + DAY_MS)] as const;
}

/** Whether all values between two converted numbers have their type, and their order. */
function hasOneType({ kind, column, readAs }: StoredField, least: Bound, greatest: Bound): boolean {
  if (typeof least !== typeof greatest || typeof least === "string") return false;
  if (kind !== undefined) return true;
  // Without a declaration, small integers are numbers, and decimals with many digits are strings.
  if (typeof least === "bigint") return least > 0 || Number(greatest) < 0;
  const { meaning } = column.type;
  if (meaning?.name !== "decimal" || (meaning.scale === 0 && !readAs)) return true;
  return Math.max(-Number(least), Number(greatest)) < 10 ** (EXACT_DIGITS - meaning.scale);
}

/** Undefined for other types, such as INT96, whose order is not defined. */
export function storedNumber(bytes: Buffer, { node }: StoredColumn): number | bigint | undefined {
  const [{ type }, { length }] = [node.element, bytes];
  if (type === "INT32" && length === 4) return bytes.readInt32LE();
  if (type === "INT64" && length === 8) return bytes.readBigInt64LE();
  if (type === "FLOAT" && length === 4) return bytes.readFloatLE();
  if (type === "DOUBLE" && length === 8) return bytes.readDoubleLE();
  return type === "BOOLEAN" && length === 1 ? bytes[0] : undefined;
}

/**
 * Parquet orders strings by UTF-8, and JavaScript by UTF-16. The two agree on any comparison with a
 * string of characters below U+D800, so each bound is cut before its first other character.
 */
function textBounds(min: Buffer, max: Buffer): Bounds | undefined {
  const safePrefix = (text: string) => text.split(/[\ud800-\uffff]/, 1)[0]!;
  const [least, greatest] = [safePrefix(min.toString()), max.toString()];
  const prefix = safePrefix(greatest);
  if (prefix === "") return undefined;
  if (prefix === greatest) return [least, greatest];
  const next = String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  return [least, prefix.slice(0, -1) + next];
}
