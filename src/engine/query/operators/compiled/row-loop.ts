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
import { bodiesOf, namesIn } from "./loop-fission.ts";
import { withoutChosenOwners } from "./rewrites/chosen-owners.ts";
import { withoutChosenRecords } from "./rewrites/chosen-records.ts";
import { withoutCopies } from "./rewrites/copied-lists.ts";
import { withTimeStates } from "./rewrites/date-states.ts";
import { fusedLoops } from "./rewrites/fused-loops.ts";
import { withIgnoredNulls } from "./rewrites/ignored-nulls.ts";
import { withIndexedSearches } from "./rewrites/indexed-searches.ts";
import { withInvariants } from "./rewrites/invariants.ts";
import { withoutKeyedRecords } from "./rewrites/keyed-records.ts";
import { withoutObjectStates } from "./rewrites/object-states.ts";
import { withChosenDefaults } from "./rewrites/optional-defaults.ts";
import { withoutMappedSplits } from "./rewrites/split-lists.ts";
import { withRememberedCells } from "./rewrites/table-cells.ts";
import { withoutTemporal } from "./temporal/without-temporal.ts";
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
  const plain = withoutTemporal(
    simplify(withoutCopies(withInvariants(given)), input.type, DATA),
    input,
  );
  const direct = withoutMappedSplits(plain, input.type);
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

/** What each loop gets, before the outputs and the cells. */
const PARAMETERS = ["rows", "base", "ordinal", "scope"];
/** Several loops take turns with so many rows, after which the results may be full. */
const TURN_ROWS = 128;

interface Part {
  readonly run: Run;
  /** The indices of the values that it gets. */
  readonly takes: readonly number[];
}

export class RowLoop {
  /** Whether a run that fails has blamed that very row, and is complete for those before. */
  readonly keepsEarlierRows: boolean;
  /** The loop. Or the parts of a divided one, and then its `ending`, which gets their last row. */
  readonly #parts: readonly Part[];
  readonly #cells: readonly ((columns: readonly Column[]) => unknown)[];
  readonly #counters: readonly string[];
  readonly #counts: Float64Array;

  /** The writer's code and the `ending` of each row may use `kept`, `break`, and the `outputs`. */
  constructor(writer: ColumnWriter, outputs: readonly string[], ending = "", mayDivide = false) {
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
    const parameters = [...PARAMETERS, ...outputs, ...writer.cells.keys()];
    const bodies = (mayDivide ? bodiesOf(writer) : [writer.statements]).map((it) =>
      blames ? `${BLAME};\n${it}` : it,
    );
    this.#parts = (bodies.length > 1 ? [...bodies, ending] : [`${bodies[0]}\n${ending}`]).map(
      (body) => partOf(body, writer, parameters, this.#counts),
    );
  }

  /** Returns `kept`, which begins as 0; undefined if a row has failed. */
  run(
    { progress, scope }: LoopHost,
    columns: readonly Column[],
    rows: Int32Array,
    base: number,
    outputs: readonly unknown[],
  ): number | undefined {
    const cells = this.#cells.map((get) => get(columns));
    const all = [rows, base, progress.ordinal, scope, ...outputs, ...cells];
    const [parts, counts] = [this.#parts, this.#counts.fill(0)];
    const given = parts.map(({ takes }) => takes.map((at) => all[at]));
    const step = parts.length > 1 ? TURN_ROWS : CALL_ROWS;
    let kept = 0;
    for (let first = 0; first < rows.length && kept >= 0; first += step) {
      let end = Math.min(rows.length, first + step);
      let hasFailed = false;
      for (let at = 0; at < parts.length; at++) {
        const isEnding = at > 0 && at === parts.length - 1;
        const from = isEnding ? end - 1 : first;
        if (isEnding && hasFailed) return void progress.blame(base + rows[end]!);
        progress.blame(base + rows[from]!);
        try {
          kept = parts[at]!.run(from, end, isEnding ? from : kept, ...given[at]!);
        } catch {
          if (at === parts.length - 1 || !this.keepsEarlierRows) return undefined;
          end = rows.indexOf(progress.read().ordinal - base, first);
          hasFailed = true;
        }
      }
    }
    for (const [at, name] of this.#counters.entries())
      if (counts[2 * at]! > 0)
        (scope as { count(name: string, amount: number): void }).count(name, counts[2 * at + 1]!);
    noteFastPath("compiled loop", rows.length);
    if (parts.length > 1) noteFastPath("divided loop", rows.length);
    return kept < 0 ? ~kept : kept;
  }
}

function partOf(
  body: string,
  { constants, lasting }: ColumnWriter,
  parameters: readonly string[],
  counts: Float64Array,
): Part {
  const used = namesIn(body);
  // Each such line begins with the variable that it sets.
  const before = lasting.filter((it) => used.has(/[a-z]+\d+/.exec(it)![0])).join("\n");
  const names = new Set([...PARAMETERS, ...used, ...namesIn(before)]);
  const takes = [...parameters.keys()].filter((at) => names.has(parameters[at]!));
  const make = compiled<(...constants: unknown[]) => Run>(
    ["counts", ...constants.map((_, index) => `k${index}`)],
    `return function compiledLoop(first, end, kept, ${takes.map((at) => parameters[at])}) {
      let i = first | 0;
      end |= 0;
      kept |= 0;
      ${before}
      for (; i < end; i++) {
        const row = rows[i];
        ${body}
      }
      return i < end ? ~kept : kept;
    };`,
  );
  // Without generated code, each run fails.
  return { run: make?.(counts, ...constants) as Run, takes };
}
