/**
 * Makes columns of what opaque functions return for the rows of a batch. A value that a function
 * only copies from its record stays the column that it is. One generated loop calls the functions
 * for the other values, and gives them records without the copied ones.
 */

import { type Batch, type Column, withRows } from "../../../../api/batch.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import { isCausedByRecord } from "../../../task/record-failure.ts";
import { bothUses, type FieldUses, NO_USES, type Returned, useAt } from "../../expressions/uses.ts";
import { changeableColumns, hasAll, type Loop, loopOf } from "./batch-loops.ts";
import {
  columnAt,
  columnOf,
  fieldsOf,
  hasObjects,
  innerOf,
  isData,
  listOf,
  withNested,
} from "./columns.ts";
import { DistinctRows } from "./distinct-rows.ts";
import { type HeldResults, ResultColumn } from "./result-column.ts";

export interface MappedFunction {
  /** Undefined if `returned` says all. */
  readonly f: unknown;
  readonly returned: Returned;
  readonly isPure: boolean;
  /** Set if its result follows from the fields that it uses, and a call leaves no trace. */
  readonly isRepeatable: boolean;
}

export interface MapOptions {
  readonly progress: ProgressCells;
  readonly id: number;
  /** The second argument of the functions, if they get one. */
  readonly scope: object | undefined;
  /** Whether no function of the user's gets the results in this task. */
  readonly isLast: boolean;
  /** Whether no later function of the task could notice the effects of these. */
  readonly mayRunAhead?: boolean;
  /** Set if the results end before a row whose function throws. */
  readonly endsAtError?: boolean;
}

/** The values of a result by name; "" for a single one. Undefined stands for a computed one. */
type Found = Map<string, Column | undefined>;

/** The loop for batches in which the same values have to be computed. */
interface Plan {
  readonly uses: FieldUses;
  readonly loop: Loop | undefined;
  readonly results: readonly ResultColumn[];
  readonly names: readonly (readonly string[])[];
}

interface Mapped {
  readonly columns: Column[];
  readonly rows: Int32Array;
  /** Set if the function has thrown for the row after these. */
  readonly hasFailed: boolean;
}

/** With more, the records have no common shape. */
const PLANS_MAX = 16;
/** When the results so far take more, they go on before the next row is mapped. */
export const HELD_BYTES_MAX: number = 4 * 1024 * 1024;

export class BatchedMap {
  readonly #functions: readonly MappedFunction[];
  readonly #options: MapOptions;
  readonly #plans = new Map<string, Plan | undefined>();
  readonly #held: HeldResults = { bytes: 0, hasChangeable: false };
  /** Undefined once a result was an object, which each row needs for itself. */
  #distinct: DistinctRows | undefined;

  constructor(functions: readonly MappedFunction[], options: MapOptions) {
    this.#functions = functions;
    this.#options = options;
    if (functions.every((it) => it.isRepeatable)) this.#distinct = new DistinctRows();
  }

  /**
   * A column for each function, and their rows: the first of the batch, if the results are large.
   * Undefined if no function was called, and records must be made.
   */
  columnsOf(batch: Batch, base: number): Mapped | undefined {
    const found = this.#functions.map(({ returned }) => find(returned, batch));
    if (found.includes(undefined) || this.#held.hasChangeable) return undefined;
    const all = found as Found[];
    const areColumns = this.#functions.map(({ returned }) =>
      returned.parts.map(({ path }) => path !== undefined && columnAt(batch, path) !== undefined),
    );
    const fields = all.map((each) => Array.from(each, ([name, column]) => [name, !column]));
    const key = JSON.stringify([areColumns, fields]);
    if (!this.#plans.has(key) && this.#plans.size < PLANS_MAX)
      this.#plans.set(key, this.#plan(all, areColumns));
    const plan = this.#plans.get(key);
    if (plan === undefined || (plan.loop !== undefined && !hasAll(batch, plan.uses))) return;
    const copied = all.map((each) =>
      [...each.values()].flatMap((it) => (it ? withNested(it) : [])),
    );
    // Each column makes objects of its own, so a change of one would not show in another.
    const changeable = changeableColumns(batch, plan.uses);
    const mayShare = changeable.some(
      (it) => it.kind === "values" && !it.inner && hasObjects(it) && !isData(it),
    );
    const isReached = (it: Column) =>
      changeable.includes(it) || (mayShare && hasObjects(it) && !innerOf(it));
    if (changeable.length > 0 && copied.flat().some(isReached)) return undefined;
    if (!this.#options.isLast && copied.some(repeatsObject)) return undefined;
    if (this.#held.bytes > 0)
      for (const each of this.#plans.values())
        for (const result of each?.results ?? []) result.clear();
    this.#held.bytes = 0;
    const { rows, computed, hasFailed } =
      this.#onceForEach(plan, batch, base) ?? this.#computed(plan, batch, base);
    const columns = this.#functions.map(({ returned: { kind } }, index) => {
      const names = plan.names[index]!;
      const columns = names.map((name) => all[index]!.get(name) ?? computed.shift()!);
      if (kind === "value") return columns[0]!;
      return columnOf(kind === "list" ? listOf(columns) : { names, columns });
    });
    return { columns, rows, hasFailed };
  }

  /** Undefined unless one call can stand for all rows with the same values. */
  #onceForEach(plan: Plan, batch: Batch, base: number): Computed | undefined {
    const newRows = plan.loop && this.#distinct?.newRowsOf(batch, plan.uses);
    if (newRows === undefined) return undefined;
    const own = this.#computed(plan, withRows(batch, newRows), base);
    const computed =
      own.rows.length === newRows.length &&
      this.#distinct!.columnsOf(own.computed, newRows, batch.rows, plan.results);
    if (computed) return { rows: batch.rows, computed, hasFailed: false };
    this.#distinct = undefined;
    this.#held.bytes = 0;
    return undefined;
  }

  #computed({ loop, results }: Plan, batch: Batch, base: number): Computed {
    const { progress, endsAtError } = this.#options;
    let [count, hasFailed] = [batch.rows.length, false];
    for (const result of results) result.begin();
    try {
      count = loop?.(batch, base) ?? count;
    } catch (error) {
      if (!endsAtError || !isCausedByRecord(error)) throw error;
      [count, hasFailed] = [batch.rows.indexOf(progress.read().ordinal - base), true];
    }
    const rows = batch.rows.subarray(0, count);
    return { rows, computed: results.map((result) => result.take(rows)), hasFailed };
  }

  #plan(found: readonly Found[], areColumns: readonly boolean[][]): Plan | undefined {
    const { progress, id, scope, isLast, mayRunAhead = isLast } = this.#options;
    const isCalled = this.#functions.map(
      ({ returned }, index) => !returned.isAll || areColumns[index]!.includes(false),
    );
    const hasEffects = this.#functions.some(({ isPure }, index) => isCalled[index] && !isPure);
    if (hasEffects && !mayRunAhead) return undefined;
    // An object has the names that are integers first.
    const names = found.map((each) => Object.keys(Object.fromEntries(each)));
    const given: Record<string, unknown> = { scope, held: this.#held };
    const [lines, results]: [string[], ResultColumn[]] = [[], []];
    let uses = NO_USES;
    for (const [index, { f, returned }] of this.#functions.entries()) {
      if (!isCalled[index]) continue;
      const paths = returned.parts.flatMap(({ path }, part) => {
        if (path === undefined) return [];
        return areColumns[index]![part] ? useAt(path.slice(0, -1), NO_USES) : useAt(path, "kept");
      });
      uses = [returned.uses, ...paths].reduce(bothUses, uses) as FieldUses;
      if (f === undefined) return undefined;
      given[`f${index}`] = f;
      lines.push(`const r${index} = f${index}(record${scope ? ", scope" : ""});`);
      for (const name of names[index]!.filter((each) => !found[index]!.get(each))) {
        const result = new ResultColumn(isLast, this.#held, hasEffects);
        const n = results.push(result) - 1;
        Object.assign(given, { [`result${n}`]: result, [`numbers${n}`]: result.numbers });
        const field = returned.kind === "value" ? "" : `[${JSON.stringify(name)}]`;
        lines.push(`const v${n} = r${index}${field};
          if (typeof v${n} === "number" && v${n} === v${n}) numbers${n}[row] = v${n};
          else result${n}.keep(row, v${n});`);
      }
    }
    const body = `${lines.join("\n")}
      kept++;
      if (held.bytes > ${HELD_BYTES_MAX}) break;`;
    const loop = lines.length === 0 ? undefined : loopOf(progress, { id, given, body }, uses);
    return { uses, loop, results, names };
  }
}

interface Computed {
  readonly rows: Int32Array;
  readonly computed: Column[];
  readonly hasFailed: boolean;
}

/** Whether two of these columns stand for the same objects. */
export function repeatsObject(columns: readonly Column[]): boolean {
  const objects = columns
    .filter(hasObjects)
    .map((it) => (it.kind === "values" ? (it.inner?.columns ?? it.at) : it));
  return new Set(objects).size < objects.length;
}

/** Undefined if the fields of a spread value are not known. */
function find({ kind, parts }: Returned, batch: Batch): Found | undefined {
  const found: Found = new Map();
  for (const { name, path, except } of parts) {
    const column = path && columnAt(batch, path);
    if (name !== undefined || kind === "value") {
      found.set(name ?? "", column);
      continue;
    }
    const fields = column && fieldsOf(column);
    if (fields === undefined) return undefined;
    for (const [index, each] of fields.names.entries())
      if (!except?.includes(each)) found.set(each, fields.columns[index]);
  }
  return found;
}
