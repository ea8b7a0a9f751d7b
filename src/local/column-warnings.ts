/**
 * Compares the records of a test with the columns that their input declares. A test may leave out
 * columns, and its dataset may not mind a type, so a difference is only a warning.
 */

import type { DatasetNode } from "../api/dataset/nodes.ts";
import { show } from "../base/wording/show.ts";
import { nearest } from "../base/wording/suggest.ts";
import { Decimal } from "../types/decimal.ts";
import { parseColumnType, type TypeName, typeNamed } from "../types/type-names.ts";

/** At most one for each field. */
export function columnWarnings(
  { format, withKeys }: Extract<DatasetNode, { readonly kind: "files" }>,
  records: readonly unknown[],
): string[] {
  if (typeof format.guarantee !== "object") return [];
  const { columns, others } = format.guarantee;
  const found = new Map<string, string>();
  for (const [index, given] of records.entries()) {
    const record: Record<string, unknown> = Object(withKeys ? (given as unknown[])[1] : given);
    for (const [name, value] of Object.entries(record)) {
      if (found.has(name)) continue;
      const start = `testDataset(): the record at index ${index} has`;
      if (Object.hasOwn(columns, name)) {
        const { kind, isOptional } = parseColumnType(columns[name])!;
        if (value === undefined ? isOptional : isValueOf(kind, value)) continue;
        const declared = `${format.name} declares it as "${columns[name]}"`;
        found.set(name, `${start} ${show(value)} in "${name}", but ${declared}.`);
      } else if (others === undefined) {
        const meant = nearest(
          name,
          Object.keys(columns).filter((it) => !(it in record)),
        );
        const advice = meant === undefined ? "" : ` Did you mean "${meant}"?`;
        found.set(
          name,
          `${start} the field "${name}", which ${format.name} does not read.${advice}`,
        );
      }
    }
  }
  return [...found.values()];
}

/** Whether a reader can give this value for the type. */
function isValueOf(kind: TypeName, value: unknown): boolean {
  if (kind === "json") return true;
  if (kind === "number") return typeof value === "number";
  const parsed = value === null ? undefined : typeNamed(kind).parse(value);
  const classOf = (it: unknown) => [Date, Decimal, Uint8Array].find((each) => it instanceof each);
  return (
    parsed !== undefined && typeof parsed === typeof value && classOf(parsed) === classOf(value)
  );
}
