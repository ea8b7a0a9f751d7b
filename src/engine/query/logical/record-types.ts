/** The JavaScript type of records that a program lists. */

import { ANY, type ValueType } from "../expressions/value-type.ts";

/** Checking a larger array would delay the start more than its plan can gain. */
const RECORDS_MAX = 50_000;

/** The type of `from(array)`, if its records are plain objects. It calls no getter. */
export function typeOfRecords(records: readonly unknown[]): ValueType {
  if (records.length > RECORDS_MAX) return ANY;
  const columns = new Map<string, { kinds: Set<string>; count: number }>();
  for (const record of records) {
    if (!record || Object.getPrototypeOf(record) !== Object.prototype) return ANY;
    for (const name of Object.getOwnPropertyNames(record)) {
      const { value, get, enumerable } = Object.getOwnPropertyDescriptor(record, name)!;
      if (get !== undefined || !enumerable) return ANY;
      if (!columns.has(name)) columns.set(name, { kinds: new Set(), count: 0 });
      columns.get(name)!.kinds.add(typeof (value ?? undefined));
      columns.get(name)!.count++;
    }
  }
  const fields = new Map<string, ValueType>();
  for (const [name, { kinds, count }] of columns) {
    const isNullable = kinds.delete("undefined");
    const kind = (["number", "bigint", "string", "boolean"] as const).find((it) => kinds.has(it));
    if (count === records.length)
      fields.set(
        name,
        kind && kinds.size === 1 ? { kind, isNullable, mayBeNull: isNullable } : ANY,
      );
  }
  return { kind: "object", fields, isOpen: fields.size < columns.size };
}
