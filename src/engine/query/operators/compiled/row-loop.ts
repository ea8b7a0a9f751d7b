/**
 * Compiles the code of one row into a loop over a batch.
 *
 * What always holds: a loop that throws has had no effect on that row. The row or its batch then
 * goes to the user's own function, which throws the real error at the real line.
 */

import type { Column } from "../../../../api/batch.ts";
import { compiled } from "../../../../base/compiled.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import { UNFIT } from "../../expressions/code-writer.ts";
import type { Expression } from "../../expressions/expression.ts";
import { quickSplit } from "../../expressions/quick/parts.ts";
import { simplify } from "../../expressions/tree.ts";
import { infer } from "../../expressions/typing.ts";
import { DATA } from "../../expressions/value-type.ts";
import { childrenOf, nodesOf, transform } from "../../expressions/walk.ts";
import { CALL_ROWS } from "../batches/batch-loops.ts";
import type { Slot } from "./layout.ts";
import { withoutChosenOwners } from "./rewrites/chosen-owners.ts";
import { withoutChosenRecords } from "./rewrites/chosen-records.ts";
import { withoutCopies } from "./rewrites/copied-lists.ts";
import { withTimeStates } from "./rewrites/date-states.ts";
import { fusedLoops } from "./rewrites/fused-loops.ts";
import { withIgnoredNulls } from "./rewrites/ignored-nulls.ts";
import { withIndexedSearches } from "./rewrites/indexed-searches.ts";
import { withoutKeyedRecords } from "./rewrites/keyed-records.ts";
import { withoutObjectStates } from "./rewrites/object-states.ts";
import { withChosenDefaults } from "./rewrites/optional-defaults.ts";
import { withoutMappedSplits } from "./rewrites/split-lists.ts";
import { withRememberedCells } from "./rewrites/table-cells.ts";
import { BLAME, type Bound } from "./writers/cell-writer.ts";
import type { ColumnWriter } from "./writers/column-writer.ts";

export interface LoopHost {
  readonly progress: ProgressCells;
  /** It has no resource that the expression reads. */
  readonly scope: object;
}

/** The expressions whose substrings are strings, since their texts have not suited the cutters. */
export const uncut: WeakSet<Expression> = new WeakSet();

/**
 * Undefined if the values of this layout may run code of the user's. `key` stands for it in
 * `uncut`.
 */
export function bind(given: Expression, input: Slot, key: Expression = given): Bound | undefined {
  const direct = withoutMappedSplits(simplify(withoutCopies(given), input.type, DATA), input.type);
  const simple = withoutChosenRecords(direct, input.type);
  const fused = fusedLoops(withIndexedSearches(withoutChosenOwners(simple, input)), input);
  const scalar = withoutObjectStates(withoutKeyedRecords(fused, input.type), input);
  const indexed = withIndices(withTimeStates(scalar, input), input);
  const e = withRememberedCells(withChosenDefaults(withIgnoredNulls(indexed, input), input.type));
  const inference = infer(e, input.type, DATA);
  const isFixed = ([name, , more]: readonly Expression[]) =>
    name?.kind === "constant" && typeof name.value === "string" && !more;
  const hasFixedCounters = nodesOf(e).every((it) => it.kind !== "count" || isFixed(it.args));
  if (!hasFixedCounters || inference.hasHiddenCode) return undefined;
  const stopCutting = (): never => {
    uncut.add(key);
    throw UNFIT;
  };
  return { e, input, inference, stopCutting: uncut.has(key) ? undefined : stopCutting };
}

/** Marks each `list[key]` that can be read from a column of items. */
function withIndices(root: Expression, input: Slot): Expression {
  const isLookup = (e: Expression) => e.kind === "operator" && e.name === "[]";
  if (!nodesOf(root).some(isLookup)) return root;
  const { types } = infer(root, input.type, DATA);
  return transform(root, (e, original) =>
    isLookup(e) && types.get(childrenOf(original)[1]!)?.kind === "number"
      ? { ...e, hasIndex: true }
      : e,
  );
}

type Run = (first: number, end: number, kept: number, ...given: unknown[]) => number;

export class RowLoop {
  /** Whether a run that fails has blamed that very row, and is complete for those before. */
  readonly keepsEarlierRows: boolean;
  readonly #run: Run | undefined;
  readonly #cells: readonly ((columns: readonly Column[]) => unknown)[];
  readonly #counters: readonly string[];
  readonly #counts: Float64Array;

  /** The writer's code may use `kept`, `break`, and the names in `outputs`. */
  constructor(writer: ColumnWriter, outputs: readonly string[]) {
    this.#cells = [...writer.cells.values()];
    this.#counters = writer.counters;
    this.#counts = new Float64Array(2 * writer.counters.length);
    // A watcher names the record at which a regular expression or a loop hangs.
    const mayHang =
      writer.mayTakeLong ||
      /\.(test|exec|match|search|replace|replaceAll|split)\(/.test(writer.statements) ||
      writer.constants.includes(quickSplit);
    const blames = mayHang || writer.mayBailOut;
    this.keepsEarlierRows = blames && writer.counters.length === 0;
    const make = compiled<(...constants: unknown[]) => Run>(
      ["counts", ...writer.constants.map((_, index) => `k${index}`)],
      `return function compiledLoop(first, end, kept, rows, base, ordinal, scope, ${[...outputs, ...writer.cells.keys()]}) {
        let i = first | 0;
        end |= 0;
        kept |= 0;
        ${writer.lasting.join("\n")}
        for (; i < end; i++) {
          const row = rows[i];
          ${blames ? `${BLAME};` : ""}
          ${writer.statements}
        }
        return i < end ? ~kept : kept;
      };`,
    );
    this.#run = make?.(this.#counts, ...writer.constants);
  }

  /** Returns `kept`, which begins as 0; undefined if a row has failed. */
  run(
    { progress, scope }: LoopHost,
    columns: readonly Column[],
    rows: Int32Array,
    base: number,
    outputs: readonly unknown[],
  ): number | undefined {
    const given = [
      rows,
      base,
      progress.ordinal,
      scope,
      ...outputs,
      ...this.#cells.map((get) => get(columns)),
    ];
    const counts = this.#counts.fill(0);
    let kept = 0;
    for (let first = 0; first < rows.length && kept >= 0; first += CALL_ROWS) {
      progress.blame(base + rows[first]!);
      try {
        kept = this.#run!(first, Math.min(rows.length, first + CALL_ROWS), kept, ...given);
      } catch {
        return undefined;
      }
    }
    for (const [at, name] of this.#counters.entries())
      if (counts[2 * at]! > 0)
        (scope as { count(name: string, amount: number): void }).count(name, counts[2 * at + 1]!);
    noteFastPath("compiled loop", rows.length);
    return kept < 0 ? ~kept : kept;
  }
}
