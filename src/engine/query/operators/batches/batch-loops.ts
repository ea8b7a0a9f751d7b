/**
 * The generated loops that call the user's functions for the rows of a batch. Each operator has a
 * loop of its own, so V8 inlines the function, and mostly makes no record at all. Names of fields
 * appear in the code only as string literals.
 */

import {
  BATCH_ROWS_MAX,
  type Batch,
  type Column,
  type Fields,
  type InnerColumns,
  type NumberColumn,
  withRows,
} from "../../../../api/batch.ts";
import { compiled } from "../../../../base/compiled.ts";
import { dateAt } from "../../../../base/fine-date.ts";
import { timeOfNanos, wordsOf } from "../../../../base/longs.ts";
import { literal } from "../../../../formats/rows/make-row.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import type { FieldUse, FieldUses } from "../../expressions/uses.ts";
import { AskedDate, sharedDate } from "../encoding/asked-date.ts";
import type { Push } from "../flow-task.ts";
import { hasObjects, innerOf, isWhole, someOf, withNested } from "./columns.ts";
import { DistinctRows } from "./distinct-rows.ts";

/** What a loop does with each `record`. It may use `row`, `kept`, `break` and the names in `given`. */
export interface LoopCode {
  readonly id: number;
  readonly given: Readonly<Record<string, unknown>>;
  readonly body: string;
}

/** Returns `kept`, which begins as 0. Row 0 has the ordinal `base`. */
export type Loop = (batch: Batch, base: number) => number;

/**
 * A literal would share its hidden class with other objects of these names, such as the `columns`
 * of the input, and V8 would then box each number.
 */
function constructorOf(names: readonly string[]): unknown {
  const values = names.map((_, index) => `v${index}`);
  if (names.some((name) => name in Object.prototype))
    return compiled(values, `return ${literal(names, values)};`);
  const lines = names.map((name, index) => `this[${JSON.stringify(name)}] = v${index};`);
  const make = compiled<{ prototype: object }>(values, lines.join(" "))!;
  if (make.prototype !== Object.prototype) make.prototype = Object.prototype;
  return make;
}

/** Writes the code that makes the record of a `row`. It reads `cells`, as c0, c1 and so on. */
class RecordCode {
  readonly cells: unknown[] = [];
  readonly #makers = new WeakMap<object, Map<FieldUse, unknown>>();

  ofFields({ names, columns, isList }: Fields, use: FieldUse): string {
    const useOf = (name: string) => (typeof use === "object" ? use.get(name) : "kept");
    const values = columns.map((column, index) => {
      const inner = useOf(names[index]!);
      return inner && this.#ofColumn(column, inner);
    });
    if (isList) return `[${values.map(String)}]`;
    if (!this.#makers.has(names)) this.#makers.set(names, new Map());
    const makers = this.#makers.get(names)!;
    if (!makers.has(use)) makers.set(use, constructorOf(names.filter(useOf)));
    return `new ${this.#cell(makers.get(use))}(${values.filter(Boolean)})`;
  }

  #ofColumn(column: Column, use: FieldUse): string {
    const fields = fieldsFor(column, use);
    if (fields !== undefined) {
      const value = this.ofFields(fields, use);
      if (fields.present === undefined) return value;
      const missing = innerOf(column) ? "undefined" : `${this.#cell(column)}.at(row)`;
      return `${this.#cell(fields.present)}[row] < 0 ? ${missing} : ${value}`;
    }
    if (column.kind === "values" && column.longs?.kind === "date" && use !== "kept")
      return this.#ofNumber(
        `${this.#cell(timeOfNanos)}(${this.#cell(wordsOf(column.longs.values))}, row)`,
        { kind: "date", mayLack: true },
        use,
      );
    if (column.kind === "text" || column.kind === "values") return `${this.#cell(column)}.at(row)`;
    const cell = `${this.#cell(column.values)}[row]`;
    return column.kind === "bigint" ? cell : this.#ofNumber(cell, column, use);
  }

  #ofNumber(cell: string, { kind, mayLack }: Omit<NumberColumn, "values">, use: FieldUse): string {
    const make = use === "number" ? "" : use === "asked" ? "new AskedDate" : "sharedDate";
    const date = use === "kept" ? `dateAt(${cell})` : `${make}(Math.floor(${cell}))`;
    const value = kind === "date" ? date : cell;
    return mayLack ? `${cell} === ${cell} ? ${value} : undefined` : value;
  }

  #cell(value: unknown): string {
    return `c${this.cells.push(value) - 1}`;
  }
}

/**
 * A loop takes so many rows in one call, and shows progress between calls. So V8 compiles it once,
 * and not also for a call that is still running, or again after the watcher's first request.
 */
export const CALL_ROWS = 512;
const PARAMETERS = [
  "first",
  "end",
  "kept",
  "rows",
  "base",
  "ordinal",
  "sharedDate",
  "AskedDate",
  "dateAt",
];

type Run = (first: number, end: number, kept: number, ...given: unknown[]) => number;

/** Node must allow generated code. */
export function loopOf(progress: ProgressCells, code: LoopCode, use: FieldUse): Loop {
  const given = [progress.ordinal, sharedDate, AskedDate, dateAt, ...Object.values(code.given)];
  const record = new RecordCode();
  let known: { text: string; run: Run } | undefined;
  return (batch, base) => {
    const [{ cells }, { rows }] = [record, batch];
    cells.length = 0;
    const text = record.ofFields(batch, use);
    if (known?.text !== text) {
      const run = compiled<Run>(
        [...PARAMETERS, ...Object.keys(code.given), ...cells.map((_, i) => `c${i}`)],
        `// ${code.id}
        let i = first | 0;
        end |= 0;
        kept |= 0;
        for (; i < end; i++) {
          const row = rows[i];
          ordinal[0] = base + row;
          const record = ${text};
          ${code.body}
        }
        return i < end ? ~kept : kept;`,
      )!;
      known = { text, run };
    }
    const [{ run }, others] = [known, [rows, base, ...given, ...cells]];
    let kept = 0;
    for (let first = 0; first < rows.length && kept >= 0; first += CALL_ROWS) {
      progress.blame(base + rows[first]!);
      kept = run(first, Math.min(rows.length, first + CALL_ROWS), kept, ...others);
    }
    return kept < 0 ? ~kept : kept;
  };
}

/** Gives each row to `push` as a record. With `uses`, it may have only these fields. */
export function recordsLoop(
  progress: ProgressCells,
  id: number,
  push: Push,
  uses?: FieldUses,
): (batch: Batch, base: number) => true {
  const generated = loopOf(
    progress,
    { id, given: { push }, body: "push(record);" },
    uses ?? "kept",
  );
  return (batch, base) => {
    const { rows, recordAt } = batch;
    if (uses ? hasAll(batch, uses) : isWhole(batch)) generated(batch, base);
    else
      for (let i = 0; i < rows.length; i++) {
        progress.blame(base + rows[i]!);
        push(recordAt!(rows[i]!));
      }
    return true;
  };
}

/** Whether functions with these uses find their values in the batch's columns. */
export function hasAll(batch: Batch, uses: FieldUses): boolean {
  const { names } = batch;
  return isWhole(batch) || (names.length > 0 && [...uses.keys()].every((it) => names.includes(it)));
}

/** The columns that stand for the records of this one, to a function with this use. */
function fieldsFor(column: Column, use: FieldUse): InnerColumns | undefined {
  const some = someOf(column);
  const areAll =
    some && typeof use === "object" && [...use.keys()].every((it) => some.names.includes(it));
  return areAll ? some : innerOf(column);
}

/** The columns whose values functions with these uses may change, or replace in a nested record. */
export function changeableColumns({ names, columns }: Fields, uses: FieldUses): Column[] {
  return columns.flatMap((column, index) => {
    const use = uses.get(names[index]!);
    if (use === "kept") return hasObjects(column) ? withNested(column) : [];
    if (typeof use !== "object" || use.size === 0 || column.kind !== "values") return [];
    const inner = fieldsFor(column, use);
    return inner ? changeableColumns(inner, use) : hasObjects(column) ? withNested(column) : [];
  });
}

/** What a filter's loop calls. `isTrue` judges a result that is no boolean. */
export interface Filter {
  readonly f: (value: unknown, scope: object) => unknown;
  readonly field: string | undefined;
  readonly scope: object;
  readonly isTrue: (verdict: unknown) => unknown;
  readonly isPure: boolean;
  /** Set if the verdict follows from the fields that it uses, and a call leaves no trace. */
  readonly isRepeatable: boolean;
}

/** Returns the function that gives the rows which pass; undefined where records must be made. */
export function filterLoop(
  progress: ProgressCells,
  id: number,
  { field, isPure, isRepeatable, ...filter }: Filter,
  uses: FieldUses,
): (batch: Batch, base: number) => Batch | undefined {
  const passed = new Int32Array(BATCH_ROWS_MAX);
  const value = field === undefined ? "record" : `record[${JSON.stringify(field)}]`;
  const body = `const verdict = f(${value}, scope);
    if (verdict === true || (verdict !== false && isTrue(verdict))) passed[kept++] = row;`;
  const loop = loopOf(progress, { id, given: { ...filter, passed }, body }, uses);
  const distinct = isRepeatable ? new DistinctRows() : undefined;
  return (batch, base) => {
    if (!hasAll(batch, uses) || (!isPure && changeableColumns(batch, uses).length > 0))
      return undefined;
    const rows = distinct?.newRowsOf(batch, uses);
    const kept = passed.subarray(0, loop(rows ? withRows(batch, rows) : batch, base));
    return withRows(batch, rows ? distinct!.passing(kept, batch.rows, passed) : kept);
  };
}
