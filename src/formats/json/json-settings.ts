/** What a reader of JSON files is told. */

import type { LookedAt } from "../../api/batch.ts";
import type { Schema } from "../../api/params.ts";
import type { TextSettings } from "../text/lines/text-settings.ts";
import type { JsonColumns } from "./json-columns.ts";
import type { LayoutFinder } from "./layout-finder.ts";

export const BIG_INTEGERS = ["bigint", "string", "number", "error"] as const;

/** The options of `ndjson()`, with defaults filled in. */
export interface JsonSettings {
  readonly schema: Schema<unknown, unknown> | undefined;
  /** The properties that the job reads; undefined if it reads whole values. */
  readonly columns?: JsonColumns | undefined;
  /** For whole values: the properties that batches have as columns. Without it there are none. */
  readonly lookedAt?: LookedAt | undefined;
  /** Of `columns`: the parts of their values that are read. */
  readonly inner?: LookedAt | undefined;
  readonly integers: (typeof BIG_INTEGERS)[number];
  /** Undefined if all files are NDJSON. */
  readonly finder: LayoutFinder | undefined;
  readonly text: TextSettings;
}
