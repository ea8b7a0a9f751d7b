/**
 * Gives an encoder the values that it should write in place of a record's own: the twin of a
 * verbatim column, the text of a type that prints differently from its JavaScript value, or that of
 * a time of day whose unit changes.
 */

import { type Batch, type Column, valueAt, withoutNull } from "../../api/batch.ts";
import { fieldNames, isScalar } from "../../types/data-type.ts";
import { type Conversion, scalarOf } from "../../types/scalars.ts";
import { type Row, rowMaker, rowValues } from "../rows/make-row.ts";
import { twinOf } from "../rows/twins.ts";
import { plannedFields } from "./column-types.ts";
import { type Destination, isTyped } from "./destination.ts";
import type { RecordEncoder } from "./record-encoder.ts";
import { clockPrinters } from "./time-units.ts";

/** Without `usesTwins`, the twins are only left out. */
export function projected<Encoded>(
  encoder: RecordEncoder<Encoded>,
  destination: Destination,
  usesTwins: boolean,
): RecordEncoder<Encoded> {
  const { format, schema, verbatim = [] } = destination;
  const printers = new Map<string, Conversion>();
  for (const { name, type } of isTyped(format) || format === "xlsx"
    ? []
    : plannedFields(destination)) {
    const print = isScalar(type) && scalarOf(type).print;
    if (print) printers.set(name, (value) => print(value) ?? value);
  }
  if (isTyped(format))
    for (const [name, print] of clockPrinters(destination)) printers.set(name, print);
  const names = fieldNames(schema) ?? [];
  const sources = names.map((name) => (usesTwins && verbatim.includes(name) ? twinOf(name) : name));
  const printing = printers.size === 0 ? encoder : before(encoder, printed(printers));
  return verbatim.length === 0 ? printing : before(printing, renamed(names, sources));
}

interface Change {
  record(row: Row): Row;
  /** Undefined if the records must come one by one. */
  batch(batch: Batch): Batch | undefined;
}

function before<Encoded>(encoder: RecordEncoder<Encoded>, change: Change): RecordEncoder<Encoded> {
  return {
    frame: encoder.frame,
    encode: (record) => encoder.encode(record && change.record(record as Row)),
    open() {
      const inner = encoder.open();
      return {
        ...inner,
        takesRecordAt: false,
        appendBatch(part, batch, room) {
          const changed = change.batch(batch);
          return changed !== undefined && inner.appendBatch?.(part, changed, room) === true;
        },
      };
    },
  };
}

function renamed(names: readonly string[], sources: readonly string[]): Change {
  const [make, valuesOf] = [rowMaker(names), rowValues(sources)];
  return {
    record: (row) => make(valuesOf(row)),
    batch(batch) {
      const columns = sources.flatMap((name) => batch.columns[batch.names.indexOf(name)] ?? []);
      return columns.length === names.length ? { names, columns, rows: batch.rows } : undefined;
    },
  };
}

function printed(printers: ReadonlyMap<string, Conversion>): Change {
  return {
    record(row) {
      // A tentative schema does not even prove that it is a record.
      if (typeof row !== "object" || Array.isArray(row) || typeof row.toJSON === "function")
        return row;
      let copy: Record<string, unknown> | undefined;
      for (const [name, print] of printers) {
        if (!Object.hasOwn(row, name)) continue;
        copy ??= { ...row };
        copy[name] = print(row[name]);
      }
      return copy ?? row;
    },
    batch(batch) {
      const columns = batch.columns.map((column, index): Column => {
        const print = printers.get(batch.names[index]!);
        if (print === undefined) return column;
        const at = (row: number) => print(valueAt(column, row));
        const dates = withoutNull(column);
        // Days are the only dates that have a printer.
        return dates.kind === "date"
          ? { kind: "values", at, isPrimitive: true, days: dates.values }
          : { kind: "values", at };
      });
      return { ...batch, columns };
    },
  };
}
