/**
 * Maps scalar types to the leaves of a Parquet schema, and back:
 * https://github.com/apache/parquet-format/blob/master/LogicalTypes.md
 *
 * A leaf gets its logical type and, for old readers, the converted type that corresponds to it.
 */

import type { SchemaElement } from "hyparquet";
import { unconvertFloat16 } from "hyparquet-writer/src/unconvert.js";
import type { ScalarKind, ScalarType, TimeUnit } from "../../types/data-type.ts";
import { writeBigEndian } from "../../types/wide-decimals.ts";
import { int96Bytes } from "./values/times.ts";

type Leaf = Omit<SchemaElement, "name"> & {
  /** Makes the bytes of a physical value (`Scalar.store`) that is a number. */
  readonly pack?: (stored: number | bigint) => unknown;
};

const UNITS = { ms: "MILLIS", us: "MICROS", ns: "NANOS" } as const;

const fixed = (type_length: number) => ({ type: "FIXED_LEN_BYTE_ARRAY", type_length }) as const;

const LEAVES: { readonly [Kind in ScalarKind]: (type: ScalarType<Kind>) => Leaf } = {
  null: () => ({ type: "INT32", logical_type: { type: "NULL" } }),
  boolean: () => ({ type: "BOOLEAN" }),
  int: ({ bits, isSigned }) => ({
    type: bits > 32 ? "INT64" : "INT32",
    ...((bits < 32 || !isSigned) && {
      converted_type: `${isSigned ? "" : "U"}INT_${bits as 8}`,
      logical_type: { type: "INTEGER", bitWidth: bits, isSigned },
    }),
  }),
  float: ({ bits }) =>
    bits === 16
      ? {
          ...fixed(2),
          logical_type: { type: "FLOAT16" },
          pack: (it) => unconvertFloat16(Number(it)),
        }
      : { type: bits === 32 ? "FLOAT" : "DOUBLE" },
  decimal({ precision, scale }) {
    const logical_type = { type: "DECIMAL", precision, scale } as const;
    const annotation = { converted_type: "DECIMAL", precision, scale, logical_type } as const;
    if (precision <= 18) return { type: precision <= 9 ? "INT32" : "INT64", ...annotation };
    const width = Math.ceil((precision * Math.log2(10) + 1) / 8);
    const pack = (digits: number | bigint) => {
      const bytes = new Uint8Array(width);
      writeBigEndian(BigInt(digits), bytes, 0, width);
      return bytes;
    };
    return { ...fixed(width), ...annotation, pack };
  },
  string: () => ({ type: "BYTE_ARRAY", converted_type: "UTF8", logical_type: { type: "STRING" } }),
  uuid: () => ({ ...fixed(16), logical_type: { type: "UUID" } }),
  bytes: ({ length }) => (length === undefined ? { type: "BYTE_ARRAY" } : fixed(length)),
  day: () => ({ type: "INT32", converted_type: "DATE", logical_type: { type: "DATE" } }),
  time: (type) => ({ type: type.unit === "ms" ? "INT32" : "INT64", ...clocked("TIME", type) }),
  timestamp: (type) =>
    type.isInt96
      ? { type: "INT96", pack: (nanos) => int96Bytes(BigInt(nanos)) }
      : { type: "INT64", ...clocked("TIMESTAMP", type) },
  interval: () => ({ ...fixed(12), converted_type: "INTERVAL" }),
  json: () => ({ type: "BYTE_ARRAY", converted_type: "JSON", logical_type: { type: "JSON" } }),
};

function clocked(
  type: "TIME" | "TIMESTAMP",
  { unit, isUtc }: ScalarType<"time" | "timestamp">,
): Leaf {
  return {
    logical_type: { type, unit: UNITS[unit], isAdjustedToUTC: isUtc },
    ...(unit !== "ns" && { converted_type: `${type}_${UNITS[unit]}` }),
  };
}

export function leafOf<Kind extends ScalarKind>(type: ScalarType<Kind>): Leaf {
  return LEAVES[type.kind as Kind](type);
}

/** The type of a leaf. An annotation that Sheaf does not know counts as none. */
export function typeOfLeaf(element: SchemaElement): ScalarType {
  const { logical_type: logical, converted_type: converted } = element;
  // Old writers give only the converted type, such as TIME_MILLIS or UINT_8.
  const [name, detail] = (logical?.type ?? converted ?? "").split("_");
  switch (name) {
    case "STRING":
    case "UTF8":
    case "ENUM":
      return { kind: "string" };
    case "JSON":
      return { kind: "json" };
    case "UUID":
      return element.type_length === 16 ? { kind: "uuid" } : { kind: "bytes" };
    case "NULL":
      return { kind: "null" };
    case "INTERVAL":
      return { kind: "interval" };
    case "FLOAT16":
      return { kind: "float", bits: 16 };
    case "DATE":
      return { kind: "day" };
    case "DECIMAL": {
      const { precision = 38, scale = 0 } = logical?.type === "DECIMAL" ? logical : element;
      return { kind: "decimal", precision, scale };
    }
    case "TIME":
    case "TIMESTAMP": {
      const clock =
        logical && "unit" in logical ? logical : { unit: detail, isAdjustedToUTC: true };
      const unit: TimeUnit = clock.unit === "NANOS" ? "ns" : clock.unit === "MICROS" ? "us" : "ms";
      return { kind: name === "TIME" ? "time" : "timestamp", unit, isUtc: clock.isAdjustedToUTC };
    }
    case "INT":
    case "UINT":
      return { kind: "int", bits: Number(detail), isSigned: name === "INT" };
    default:
      if (logical?.type !== "INTEGER") return physicalTypeOf(element);
      return { kind: "int", bits: logical.bitWidth, isSigned: logical.isSigned };
  }
}

function physicalTypeOf({ type, type_length: length = 0 }: SchemaElement): ScalarType {
  switch (type!) {
    case "BOOLEAN":
      return { kind: "boolean" };
    case "INT32":
    case "INT64":
      return { kind: "int", bits: type === "INT32" ? 32 : 64, isSigned: true };
    case "INT96":
      return { kind: "timestamp", unit: "ns", isUtc: false, isInt96: true };
    case "FLOAT":
    case "DOUBLE":
      return { kind: "float", bits: type === "FLOAT" ? 32 : 64 };
    case "BYTE_ARRAY":
      return { kind: "bytes" };
    case "FIXED_LEN_BYTE_ARRAY":
      return { kind: "bytes", length };
  }
}
