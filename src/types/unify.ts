/** The common type of two columns: those of a table's files, or those that `concat` appends. */

import {
  type DataType,
  type Field,
  hasDuration,
  isWideDecimal,
  nullable,
  partly,
  structOf,
  tentative,
  UNKNOWN,
} from "./data-type.ts";
import { DECIMAL_DIGITS_MAX } from "./decimal.ts";
import { TICKS_PER_MS } from "./times.ts";
import { typeName } from "./type-names.ts";

/** The narrowest type that holds the values of both exactly; `unknown` if there is none. */
export function unify(a: DataType, b: DataType): DataType {
  if (isNull(a)) return nullable(b);
  if (isNull(b)) return nullable(a);
  const type = widened(a, b);
  return {
    ...type,
    isRequired: a.isRequired && b.isRequired,
    isTentative: type.isTentative || a.isTentative || b.isTentative,
    // What is appended to a wide decimal gets its order.
    isWeak: isWideDecimal(type) ? a.isWeak && b.isWeak : a.isWeak || b.isWeak,
    arrow: a.arrow === b.arrow ? a.arrow : commonArrow(a, b),
    geo: a.geo === b.geo ? a.geo : undefined,
  };
}

/** What two different Arrow types may share: the name of a zone, or the unit of a duration. */
function commonArrow(a: DataType, b: DataType): string | undefined {
  if (a.arrow === undefined || b.arrow === undefined || a.kind !== b.kind) return undefined;
  const [one, other] = [a.arrow, b.arrow].map((it) => JSON.parse(it).type);
  const isShared = one.timezone
    ? one.timezone === other.timezone
    : a.kind === "int" && hasDuration(a) && JSON.stringify(one) === JSON.stringify(other);
  return isShared ? JSON.stringify({ type: one.unit > other.unit ? one : other }) : undefined;
}

function isNull(type: DataType): boolean {
  return (
    !type.isTentative && (type.kind === "unknown" ? type.isNull === true : type.kind === "null")
  );
}

function widened(a: DataType, b: DataType): DataType {
  if (a.kind === "struct" && b.kind === "struct") {
    const others = new Map(b.fields.map((field) => [field.name, field]));
    // An open struct may have the field with any type.
    const absent = ({ name, type }: Field, isOpen = false): Field => ({
      name,
      type: nullable(isOpen ? tentative(type) : type),
      mayBeAbsent: true,
    });
    const fields = a.fields.map((field): Field => {
      const [{ name, type, mayBeAbsent }, other] = [field, others.get(field.name)];
      if (other === undefined) return absent(field, b.isOpen);
      others.delete(name);
      return { name, type: unify(type, other.type), mayBeAbsent: mayBeAbsent || other.mayBeAbsent };
    });
    for (const field of others.values()) fields.push(absent(field, a.isOpen));
    return structOf(fields, a.isOpen || b.isOpen);
  }
  if (a.kind === "tuple" && b.kind === "tuple" && a.items.length === b.items.length)
    return { ...a, items: a.items.map((item, index) => unify(item, b.items[index]!)) };
  if (a.kind === "list" && b.kind === "list") return { ...a, item: unify(a.item, b.item) };
  if (a.kind === "map" && b.kind === "map")
    return { ...a, key: unify(a.key, b.key), item: unify(a.item, b.item) };
  if (a.kind === "encoded" && b.kind === "encoded")
    return JSON.stringify(a.layout) === JSON.stringify(b.layout) ? a : UNKNOWN;
  if (a.kind === "string" && b.kind === "string") {
    if (a.storedAs && b.storedAs && typeName(a.storedAs) === typeName(b.storedAs)) return a;
    return a.spells && b.spells ? { ...a, spells: unify(a.spells, b.spells) } : { kind: "string" };
  }
  // Of decimals that are read as strings, only the wide ones keep their kind.
  const [text, other] = a.kind === "string" ? [a, b] : [b, a];
  if (text.kind === "string" && text.spells?.kind === "decimal" && isWideDecimal(other))
    return widenedNumber(text.spells, other);
  if (a.kind === "timestamp" && b.kind === "timestamp" && a.isUtc === b.isUtc) {
    if (a.isInt96 || b.isInt96) return a.isInt96 ? a : b;
    const finer = TICKS_PER_MS[a.unit] > TICKS_PER_MS[b.unit] ? a : b;
    // A finer unit has a shorter range.
    return a.unit === b.unit ? a : { ...finer, isTentative: true };
  }
  if (a.kind === "timestamp" && b.kind === "timestamp") {
    // Both are read as instants. Spark writes no more than microseconds as INT96.
    const [one, other] = [a, b].map(({ unit, isInt96 }) => (isInt96 ? "us" : unit));
    const unit = TICKS_PER_MS[one!] > TICKS_PER_MS[other!] ? one! : other!;
    return { kind: "timestamp", unit, isUtc: true, isTentative: true };
  }
  return a.kind !== "unknown" && typeName(a) === typeName(b) ? a : widenedNumber(a, b);
}

function widenedNumber(a: DataType, b: DataType): DataType {
  if (a.kind === "float" && b.kind === "float") return a.bits > b.bits ? a : b;
  if (a.kind === "int" && b.kind === "int") {
    const isSigned = a.isSigned || b.isSigned;
    const bits = Math.max(...[a, b].map((it) => (it.isSigned === isSigned ? 1 : 2) * it.bits));
    return bits > 64 ? { kind: "decimal", precision: 20, scale: 0 } : { ...a, bits, isSigned };
  }
  if (a.kind === "decimal" && b.kind === "decimal") {
    const scale = Math.max(a.scale, b.scale);
    const precision = Math.max(a.precision - a.scale, b.precision - b.scale) + scale;
    return precision > DECIMAL_DIGITS_MAX ? mixed(a, b) : { ...a, precision, scale };
  }
  const [int, decimal] = a.kind === "int" ? [a, b] : [b, a];
  if (int.kind === "int" && decimal.kind === "decimal") {
    const precision = `${2n ** BigInt(int.bits)}`.length;
    const both = widenedNumber({ kind: "decimal", precision, scale: 0 }, decimal);
    // Wide decimals may be strings, which only a proven type orders among integers.
    return isWideDecimal(decimal) ? both : tentative(both);
  }
  const isMixed = [a.kind, b.kind].sort().join() === "float,int";
  return isMixed ? { kind: "float", bits: 64, isTentative: true } : mixed(a, b);
}

/** The strings of a column of strings must not be taken for decimals. */
function mixed(a: DataType, b: DataType): DataType {
  if (a.kind === "string" || b.kind === "string") return UNKNOWN;
  return [a, b].map(partly).find((it) => it !== UNKNOWN) ?? UNKNOWN;
}
