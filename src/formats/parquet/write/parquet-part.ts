/**
 * Writes the rows of one part of `parquetOutput()` as a Parquet file. Memory holds one row group,
 * whatever the size of the part.
 */

import { jsonText } from "../../../api/json/json-text.ts";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { SheafError } from "../../../base/error.ts";
import { show } from "../../../base/wording/show.ts";
import type { ScalarType } from "../../../types/data-type.ts";
import { scalarOf } from "../../../types/scalars.ts";
import { typeNamed } from "../../../types/type-names.ts";
import { storerOf } from "./cell-groups.ts";
import type { ParquetOutputKind } from "./column-kinds.ts";
import { elementsOf, leafStore } from "./column-stores.ts";
import { RecordGroups } from "./record-groups.ts";

/** The name and the type of a column. */
export interface ParquetOutputColumn {
  readonly name: string;
  readonly kind: ParquetOutputKind;
}

export class ParquetPart {
  readonly #storeAll: (row: readonly unknown[]) => unknown[];
  readonly #groups: RecordGroups;

  constructor(columns: readonly ParquetOutputColumn[]) {
    this.#storeAll = storerOf(columns.map(({ name, kind }) => storeOfColumn(name, kind)));
    this.#groups = new RecordGroups(
      columns.map(({ name, kind }) => elementsOf({ name, type: typeOf(kind) })),
    );
  }

  /** A row with a value that does not fit is not added, and throws `VALUE_INVALID`. */
  write(part: ByteWriter, row: readonly unknown[]): void {
    this.#groups.addRow(part, this.#storeAll(row), 0);
  }

  finish(part: ByteWriter): void {
    this.#groups.finish(part);
  }
}

/** The Dates of a job have milliseconds, as its codec has. */
function typeOf(kind: ParquetOutputKind): ScalarType {
  return typeNamed(kind === "date" ? "timestamp(ms,UTC)" : kind).type;
}

/** Returns the function that gives a value as it is stored, or throws `VALUE_INVALID`. */
function storeOfColumn(name: string, kind: ParquetOutputKind): (value: unknown) => unknown {
  const store =
    kind === "json" ? jsonOf : kind === "date" ? millisecondsOf : leafStore(typeOf(kind));
  const { words } = scalarOf(typeOf(kind));
  return (value) => {
    const stored = value === undefined || value === null ? null : store(value);
    if (stored !== undefined) return stored;
    throw new SheafError(
      "VALUE_INVALID",
      `parquetOutput() cannot write ${show(value)} into the column "${name}", which holds ${words}.`,
    );
  };
}

function jsonOf(value: unknown): string | null {
  const text = jsonText(value);
  return text === "null" ? null : text;
}

function millisecondsOf(value: unknown): number | undefined {
  return value instanceof Date && !Number.isNaN(value.getTime()) ? value.getTime() : undefined;
}
