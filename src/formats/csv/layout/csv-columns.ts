/**
 * The columns that a job names in `csv({ columns })`, and the search for their names in the rows of
 * a file.
 */

import { jobInvalid, type SheafError } from "../../../base/error.ts";
import { show } from "../../../base/wording/show.ts";
import { parseColumnType, type TypeName } from "../../../types/type-names.ts";
import { columnTypeAdvice, looseName } from "../../rows/columns.ts";
import type { CsvColumn } from "../csv-types.ts";

/** A column that a job names. */
export interface WantedColumn {
  /** Its property name in the row objects that `map` gets. */
  readonly name: string;
  /** Its name in the file, or its number, from 1. */
  readonly column: string | number;
  readonly kind: TypeName;
  readonly isOptional: boolean;
}

/** Checks the columns that a job names. */
export function wantedColumns(columns: unknown, call = "csv()"): WantedColumn[] {
  const invalid = (why: string) => jobInvalid(`${call} cannot take these columns: ${why}`);
  if (typeof columns !== "object" || columns === null || Array.isArray(columns)) {
    throw invalid(`it names columns with their types: ${EXAMPLE}`);
  }
  const wanted = Object.entries(columns).map(([name, given]) => wantedColumn(name, given, invalid));
  if (wanted.length === 0) throw invalid(`it names at least one: ${EXAMPLE}`);
  return wanted;
}

const EXAMPLE = '{ customer: "string", amount: "number" }.';

function wantedColumn(
  name: string,
  given: unknown,
  invalid: (why: string) => SheafError,
): WantedColumn {
  const isObject = typeof given === "object" && given !== null;
  const {
    column = name,
    type,
    ...others
  } = isObject ? (given as Partial<CsvColumn>) : { type: given };
  const other = Object.keys(others)[0];
  if (other !== undefined) {
    throw invalid(`the column "${name}" has no option "${other}". Its options are column, type.`);
  }
  const isNumber = Number.isInteger(column) && Number(column) >= 1;
  if (!isNumber && (typeof column !== "string" || column.trim() === "")) {
    throw invalid(`the column "${name}" is ${show(column)}: write its name, or its number from 1.`);
  }
  const parsed = parseColumnType(type);
  if (parsed !== undefined) return { name, column, ...parsed };
  throw invalid(
    `the column "${name}" has the type ${show(type)}. ` +
      columnTypeAdvice(type, "cells may be empty"),
  );
}

/** Creates optional string columns from bare names, such as a schema's field names. */
export function columnsNamed(names: readonly string[]): WantedColumn[] {
  return names.map((name) => ({ name, column: name, kind: "string", isOptional: true }));
}

/** Searches rows for the job's column names, to find the header. */
export class WantedNames {
  readonly #names: readonly string[];
  readonly #charsMax: number;

  constructor(wanted: readonly WantedColumn[]) {
    this.#names = wanted.flatMap(({ column }) =>
      typeof column === "string" ? [looseName(column)] : [],
    );
    // A longer cell cannot be one of the names, even with blanks or underscores between its words.
    this.#charsMax = 2 * Math.max(0, ...this.#names.map(({ length }) => length));
  }

  /**
   * Finds the first row that contains the most column names. `count` is the number of names in that
   * row; 0 if no row has any.
   */
  find(rows: readonly { readonly cells: readonly string[] }[]): { index: number; count: number } {
    const best = { index: -1, count: 0 };
    for (let index = 0; index < rows.length && best.count < this.#names.length; index++) {
      const count = this.#countIn(rows[index]!.cells);
      if (count > best.count) Object.assign(best, { index, count });
    }
    return best;
  }

  get areSeveral(): boolean {
    return this.#names.length > 1;
  }

  /** Whether the job names several columns, and these cells have all of their names. */
  areAllIn(cells: readonly string[]): boolean {
    return this.areSeveral && this.#countIn(cells) === this.#names.length;
  }

  #countIn(cells: readonly string[]): number {
    const found = new Set(
      cells.flatMap((cell) => (cell.length > this.#charsMax ? [] : [looseName(cell)])),
    );
    return this.#names.filter((name) => found.has(name)).length;
  }
}
