/** The columns that a job selects with the options of `parquet()` and `arrow()`. */

import type { LookedAt } from "../../api/batch.ts";
import { checkNames, flag, timeZoneOption } from "../../api/format-options.ts";
import type { ScanFilter } from "../../api/scan.ts";
import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import type { CommonScales } from "../../types/data-type.ts";
import { parseColumnType, type TypeName } from "../../types/type-names.ts";
import { columnTypeAdvice, isColumnOptions } from "../rows/columns.ts";

/** A field that a job names. */
export interface WantedField {
  /** The name of the field in the rows that `map` gets. */
  readonly name: string;
  /** The name of the column in the file. */
  readonly column: string;
  readonly kind: TypeName;
  readonly isOptional: boolean;
}

/** What a job reads of each file. */
export interface Selection {
  /** See `InputFormat.schemaOf`. */
  readonly needsArrow?: boolean;
  readonly wanted: readonly WantedField[];
  /** Whether the rows also have all columns that `wanted` does not name. */
  readonly hasOthers: boolean;
  /** The zone of timestamps that name none; undefined for UTC. */
  readonly timeZone?: string | undefined;
  readonly scales?: CommonScales;
  /** If set, rows get no other fields. */
  readonly only?: readonly string[];
  /** If set, structs get no other fields. */
  readonly inner?: LookedAt | undefined;
  readonly filter?: ScanFilter;
  /** The "date" fields that keep their digits after the millisecond. */
  readonly fine?: readonly string[];
  /** The fields that get a twin, in which JSON and variants stay encoded and a map is a Map. */
  readonly twins?: readonly string[];
}

export const ALL_COLUMNS: Selection = { wanted: [], hasOthers: true };

/** Checks the options. */
export function selectionOf(
  call: string,
  options: {
    readonly columns?: object | undefined;
    readonly others?: boolean;
    readonly timeZone?: string;
  },
): Selection {
  checkNames(call, options, ["columns", "others", "timeZone"]);
  const { columns, others, timeZone } = options;
  return {
    wanted: Object.entries(columns ?? {}).map(([name, given]) => wantedField(call, name, given)),
    hasOthers: flag(call, "others", others) || !columns,
    timeZone: timeZoneOption(call, timeZone),
  };
}

function wantedField(call: string, name: string, given: unknown): WantedField {
  const { column = name, type } = isColumnOptions(given)
    ? (given as { readonly column?: string; readonly type?: unknown })
    : { type: given };
  const parsed = parseColumnType(type);
  if (parsed !== undefined) return { name, column, ...parsed };
  throw jobInvalid(
    `${call} cannot read the column "${name}" as ${show(type)}. ` +
      columnTypeAdvice(type, "values may be missing"),
  );
}
