/**
 * Validates rows for `csv(schema)`. A schema does not list the columns that it needs, so it is
 * first run on a probe row, which records the fields that are read.
 */

import { keyOf, type Schema } from "../../../api/params.ts";
import { checkRecord } from "../../rows/record-schema.ts";
import type { RowFault } from "./row-fault.ts";

const CALL = "csv(schema)";

/** A schema, and the fields that it reads. */
export interface RowSchema {
  /** The fields that the schema has read from the probe row. */
  readonly fields: readonly string[];
  /** Validates a row. Returns the schema's output, or the row's fault. */
  readonly check: (row: unknown) => { readonly value: unknown } | RowFault;
  /** A field that the schema needs but the row does not have; undefined if there is none. */
  readonly missingIn: (row: Readonly<Record<string, unknown>>) => string | undefined;
}

export function rowSchema(schema: Schema<unknown, unknown>): RowSchema {
  return {
    fields: fieldsOf(schema),
    check: (row) => {
      const checked = checkRecord(schema, row, CALL);
      if ("value" in checked) return checked;
      const why = `it does not match the schema: ${checked.issues}`;
      return { why, advice: `Correct the row, or the schema of ${CALL}.` };
    },
    missingIn: (row) => {
      const result = schema["~standard"].validate(row);
      if (result instanceof Promise) result.catch(() => {});
      const issues = result instanceof Promise ? [] : (result.issues ?? []);
      const fields = issues.flatMap(({ path }) =>
        path?.[0] === undefined ? [] : [keyOf(path[0])],
      );
      return fields.find((field) => !Object.hasOwn(row, field));
    },
  };
}

/**
 * Lets the schema read a row in which every field is an empty text, and notes the fields. If the
 * schema reads a field only when another one has a certain value, that field may be missing here.
 */
function fieldsOf(schema: Schema<unknown, unknown>): string[] {
  const fields = new Set<string>();
  const note = (field: string | symbol): void => {
    if (typeof field === "string" && !(field in Object.prototype)) fields.add(field);
  };
  const row = new Proxy(
    {},
    {
      get: (_target, field) => {
        note(field);
        return typeof field === "symbol" || field in Object.prototype
          ? Reflect.get(Object.prototype, field)
          : "";
      },
      has: (_target, field) => {
        note(field);
        return typeof field === "string" && !(field in Object.prototype);
      },
    },
  );
  try {
    const result = schema["~standard"].validate(row);
    if (result instanceof Promise) result.catch(() => {});
  } catch {
    // A transformation in the schema may throw for an empty text.
  }
  return [...fields];
}
