/**
 * The fields that a job names in `parquet({ columns })`, and the columns of a file in which they
 * are found.
 */

import { SheafError } from "../../../../base/error.ts";
import { show } from "../../../../base/wording/show.ts";
import { nearest } from "../../../../base/wording/suggest.ts";
import { columnIndexes, columnTypeAdvice, parseColumnType } from "../../columns.ts";
import type { InputFile } from "../../input.ts";
import { UnreadableContent } from "../../input-error.ts";
import { excerptOf } from "../../read/encoding/decode-text.ts";
import { PARQUET_KINDS, type ParquetKind } from "./parquet-kinds.ts";
import {
  converter,
  keepsNumbers,
  kindsOf,
  type StoredColumn,
  usualConverter,
} from "./parquet-values.ts";

/** A field that a job names. */
export interface WantedField {
  /** The name of the field in the rows that `map` gets. */
  readonly name: string;
  /** The name of the column in the file. */
  readonly column: string;
  readonly kind: ParquetKind;
  readonly isOptional: boolean;
}

/** A field, and the function that converts its stored values. */
export interface ParquetField extends WantedField {
  readonly toValue: (stored: unknown) => unknown;
  /** Whether `toValue` leaves a stored number unchanged, provided that it fits a double. */
  readonly getsNumbers: boolean;
}

/** Checks the type that a job gives to a column. */
export function wantedField(name: string, given: unknown): WantedField {
  const isObject = typeof given === "object" && given !== null;
  const { column = name, type } = isObject
    ? (given as { readonly column?: string; readonly type?: unknown })
    : { type: given };
  const parsed = parseColumnType(type, PARQUET_KINDS);
  if (parsed !== undefined) return { name, column, ...parsed };
  throw new SheafError(
    "JOB_INVALID",
    `parquet() cannot read the column "${name}" as ${show(type)}. ` +
      columnTypeAdvice(type, PARQUET_KINDS, "values may be missing"),
  );
}

/**
 * Finds the fields among the columns of a file; all columns if the job names none.
 *
 * @throws SheafError `JOB_INVALID` for a column that is not there, or that holds something else.
 */
export function fieldsOf(
  file: InputFile,
  columns: readonly StoredColumn[],
  wanted: readonly WantedField[] | undefined,
): ParquetField[] {
  if (wanted === undefined) {
    return columns.map((column) => {
      const kind = kindsOf(column)[0]!;
      const toValue = usualConverter(column);
      const getsNumbers = keepsNumbers(column, kind);
      return {
        name: column.name,
        column: column.name,
        kind,
        isOptional: true,
        toValue,
        getsNumbers,
      };
    });
  }
  return wanted.map((field) => {
    const column = columnOf(file, field.column, columns);
    if (!kindsOf(column).includes(field.kind)) throw wrongKind(file, column, field.kind);
    const toValue = converter(column, field.kind);
    const getsNumbers = keepsNumbers(column, field.kind);
    return { ...field, column: column.name, toValue, getsNumbers };
  });
}

function columnOf(file: InputFile, name: string, columns: readonly StoredColumn[]): StoredColumn {
  const names = columns.map((column) => column.name);
  const indexes = columnIndexes(name, names);
  if (indexes.length === 1) return columns[indexes[0]!]!;
  const meant = nearest(name, names);
  const hint = meant === undefined ? "" : ` Did you mean "${meant}"?`;
  const problem =
    indexes.length === 0
      ? `has no column "${name}".${hint}`
      : `has ${indexes.length} columns that "${name}" may mean: write the name as it stands there.`;
  const listed = excerptOf(names.join(", "), 300);
  throw new UnreadableContent(file, `${file.path} ${problem} It has ${listed}.`, "JOB_INVALID");
}

function wrongKind(file: InputFile, column: StoredColumn, kind: ParquetKind): SheafError {
  const kinds = kindsOf(column).map((each) => `"${each}"`);
  return new UnreadableContent(
    file,
    `Cannot read the column "${column.name}" of ${file.path} as "${kind}", because it holds ` +
      `${holdsInWords(column)}. Read it as ${kinds.join(" or ")}.`,
    "JOB_INVALID",
  );
}

/** What a column holds, for people: "texts". */
export function holdsInWords({ holds }: StoredColumn): string {
  if (holds === "other") return "lists or structures";
  return holds === "text or bytes" || holds === "bytes" ? "bytes" : `${holds}s`;
}
