/**
 * Checks records by the schema of the job, for `ndjson(schema)` and `csv(schema)`.
 */

import { describePath, type Schema } from "../../api/params.ts";
import { jobInvalid } from "../../base/error.ts";

/** How many issues of a schema a message shows. */
const ISSUES_MAX = 3;

/** The value that the schema gives, or what is wrong with the record. */
export type CheckedRecord = { readonly value: unknown } | { readonly issues: string };

/** Checks a record. `call` is the format as the job writes it, such as `csv(schema)`. */
export function checkRecord(
  schema: Schema<unknown, unknown>,
  value: unknown,
  call: string,
): CheckedRecord {
  const result = schema["~standard"].validate(value);
  if (result instanceof Promise) {
    result.catch(() => {});
    throw jobInvalid(
      `${call} needs a synchronous schema, but this one returns a promise. Move its ` +
        "asynchronous checks to map.",
    );
  }
  if (result.issues === undefined) return { value: result.value };
  const words = result.issues
    .slice(0, ISSUES_MAX)
    .map((issue) => describePath(issue) + issue.message);
  return { issues: words.join("; ") + (result.issues.length > ISSUES_MAX ? "; ..." : "") };
}
