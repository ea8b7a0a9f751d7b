/**
 * The generated loops that call the user's functions for the rows of a batch. Each operator has a
 * loop of its own, so V8 inlines the function, and mostly makes no record at all. Names of fields
 * appear in the code only as string literals.
 */

import { BATCH_ROWS_MAX, type Batch, type Column, valueAt } from "../../../api/batch.ts";
import { compiled } from "../../../base/compiled.ts";
import { literal } from "../../../formats/rows/make-row.ts";
import type { FieldUse, FieldUses, Getter } from "../../graph/operators.ts";
import type { ProgressCells } from "../../task/progress.ts";
import type { Push } from "../flow-task.ts";

/** What a loop does with each `record`. It may use `row`, the names in `given`, and `kept`. */
interface LoopCode {
  readonly id: number;
  readonly given: Readonly<Record<string, unknown>>;
  readonly body: string;
}

/** Returns `kept`, which begins as 0. Row 0 has the ordinal `base`. */
type Loop = (batch: Batch, base: number) => number;
type Generated = (...given: unknown[]) => number;

const DAY_MS = 86_400_000;
/** Dates for functions that only look at them, by their day. */
const sharedDates = Array.from({ length: 4096 }, () => new Date(0));

function sharedDate(time: number): Date {
  const index = (time / DAY_MS) & (sharedDates.length - 1);
  if (sharedDates[index]!.getTime() !== time) sharedDates[index] = new Date(time);
  return sharedDates[index]!;
}

function valueCode(column: Column, name: string, use: FieldUse): string {
  if (column.kind === "text" || column.kind === "values") return `${name}.at(row)`;
  const cell = `${name}[row]`;
  const make = use === "kept" ? "new Date" : "sharedDate";
  const value = column.kind === "date" && use !== "number" ? `${make}(${cell})` : cell;
  return column.kind !== "bigint" && column.mayLack
    ? `${cell} === ${cell} ? ${value} : undefined`
    : value;
}

/**
 * A literal would share its hidden class with other objects of these names, such as the `columns`
 * of the input, and V8 would then box each number.
 */
function constructorOf(names: readonly string[]): unknown {
  const values = names.map((_, index) => `v${index}`);
  const lines = names.map((name, index) => `this[${JSON.stringify(name)}] = v${index};`);
  const make = compiled<{ prototype: object }>(values, lines.join(" "));
  if (make !== undefined && make.prototype !== Object.prototype) make.prototype = Object.prototype;
  return make;
}

/** Without `uses`, records have all fields. Undefined if Node forbids generated code. */
function loopOf(progress: ProgressCells, code: LoopCode, uses?: FieldUses): Loop | undefined {
  if (compiled([], "") === undefined) return undefined;
  const given = Object.values(code.given);
  let known: { names: readonly string[]; kinds: string; run: Generated; make: unknown } | undefined;
  let indices: number[] = [];
  return ({ names, columns, rows }, base) => {
    if (known?.names !== names)
      indices = names.flatMap((name, index) => (uses?.has(name) === false ? [] : [index]));
    const used = indices.map((index) => columns[index]!);
    const kinds = used
      .map((column) => column.kind + ("mayLack" in column && column.mayLack))
      .join();
    if (known?.names !== names || known.kinds !== kinds) {
      const fields = indices.map((index) => names[index]!);
      const values = used.map((column, i) =>
        valueCode(column, `c${i}`, uses?.get(fields[i]!) ?? "kept"),
      );
      const isPlain = fields.every((name) => !(name in Object.prototype));
      const parameters = [
        "rows",
        "base",
        "progress",
        "Row",
        "sharedDate",
        ...Object.keys(code.given),
      ];
      const run = compiled<Generated>(
        [...parameters, ...used.map((_, i) => `c${i}`)],
        `// ${code.id} ${JSON.stringify(fields).replace(/\W/g, "")}
        let kept = 0;
        for (let i = 0; i < rows.length; i++) {
          const row = rows[i];
          progress.blame(base + row);
          const record = ${isPlain ? `new Row(${values})` : literal(fields, values)};
          ${code.body}
        }
        return kept;`,
      )!;
      known = { names, kinds, run, make: isPlain && constructorOf(fields) };
    }
    const cells = used.map((column) => ("values" in column ? column.values : column));
    return known.run(rows, base, progress, known.make, sharedDate, ...given, ...cells);
  };
}

/** Gives each row to `push` as a record. */
export function recordsLoop(progress: ProgressCells, id: number, push: Push): Loop {
  const generated = loopOf(progress, { id, given: { push }, body: "push(record);" });
  return (batch, base) => {
    const { names, columns, rows, recordAt } = batch;
    if (generated !== undefined && recordAt === undefined) return generated(batch, base);
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      progress.blame(base + row);
      push(
        recordAt
          ? recordAt(row)
          : Object.fromEntries(names.map((name, index) => [name, valueAt(columns[index]!, row)])),
      );
    }
    return 0;
  };
}

/**
 * Gives `push` records with only the fields that its function uses. The function that it returns
 * gives false where whole records must be made.
 */
export function narrowLoop(
  progress: ProgressCells,
  id: number,
  push: Push,
  uses: FieldUses,
): (batch: Batch, base: number) => boolean {
  const loop = loopOf(progress, { id, given: { push }, body: "push(record);" }, uses);
  return (batch, base) => hasAll(batch, uses) && loop?.(batch, base) !== undefined;
}

function hasAll({ names, recordAt }: Batch, uses: FieldUses): boolean {
  return recordAt === undefined || [...uses.keys()].every((name) => names.includes(name));
}

/** Whether functions with these uses find their values in the batch, and cannot change them. */
function leavesAlone(batch: Batch, uses: FieldUses): boolean {
  const isSafe = (column: Column, index: number): boolean =>
    uses.get(batch.names[index]!) !== "kept" ||
    (column.kind === "values" ? column.isPrimitive === true : column.kind !== "date");
  return hasAll(batch, uses) && batch.columns.every(isSafe);
}

/** What a filter's loop calls. `isTrue` judges a result that is no boolean. */
export interface Filter {
  readonly f: (value: unknown, scope: object) => unknown;
  readonly field: string | undefined;
  readonly scope: object;
  readonly isTrue: (verdict: unknown) => unknown;
}

/** Returns the function that gives the rows which pass; undefined where records must be made. */
export function filterLoop(
  progress: ProgressCells,
  id: number,
  { field, ...filter }: Filter,
  uses: FieldUses,
): (batch: Batch, base: number) => Batch | undefined {
  const passed = new Int32Array(BATCH_ROWS_MAX);
  const value = field === undefined ? "record" : `record[${JSON.stringify(field)}]`;
  const body = `const verdict = f(${value}, scope);
    if (verdict === true || (verdict !== false && isTrue(verdict))) passed[kept++] = row;`;
  const loop = loopOf(progress, { id, given: { ...filter, passed }, body }, uses);
  return (batch, base) =>
    loop && leavesAlone(batch, uses)
      ? { ...batch, rows: passed.subarray(0, loop(batch, base)) }
      : undefined;
}

/**
 * Returns the function that gives a column with the results of each of these functions, by row;
 * undefined where records must be made.
 */
export function columnsLoop(
  progress: ProgressCells,
  id: number,
  functions: readonly Getter[],
  uses: FieldUses,
): (batch: Batch, base: number) => Column[] | undefined {
  const numbers = functions.map(() => new Float64Array(BATCH_ROWS_MAX));
  const others = functions.map((): unknown[] => []);
  const given = Object.fromEntries(
    functions.flatMap((f, i) => [
      [`f${i}`, f],
      [`numbers${i}`, numbers[i]],
      [`others${i}`, others[i]],
    ]),
  );
  const lines = functions.map(
    (_, i) => `const v${i} = f${i}(record);
      if (typeof v${i} === "number" && v${i} === v${i}) numbers${i}[row] = v${i};
      else { numbers${i}[row] = NaN; others${i}.push(row, v${i}); }`,
  );
  const loop = loopOf(progress, { id, given, body: lines.join("\n") }, uses);
  return (batch, base) => {
    if (loop === undefined || !leavesAlone(batch, uses)) return undefined;
    for (const list of others) list.length = 0;
    loop(batch, base);
    return numbers.map((values, i) => columnOf(values, others[i]!));
  };
}

/** `others` has rows and their values, in turn, for the rows whose number is NaN. */
function columnOf(values: Float64Array, others: readonly unknown[]): Column {
  if (others.every((value, index) => index % 2 === 0 || value === undefined))
    return { kind: "number", values, mayLack: others.length > 0 };
  const byRow = new Array<unknown>(BATCH_ROWS_MAX);
  for (let i = 0; i < others.length; i += 2) byRow[others[i] as number] = others[i + 1];
  return { kind: "values", at: (row) => (Number.isNaN(values[row]) ? byRow[row] : values[row]) };
}

/** The uses of several functions together; undefined if those of one are not known. */
export function allUses(each: readonly (FieldUses | undefined)[]): FieldUses | undefined {
  const all = new Map<string, FieldUse>();
  for (const uses of each) {
    if (uses === undefined) return undefined;
    for (const [name, use] of uses)
      if (use === "kept" || (all.get(name) ?? "number") === "number") all.set(name, use);
  }
  return all;
}
