/**
 * What a function parses of one cut alone, such as the user agent of a log's line, is remembered by
 * the bytes of that cut, for as long as they repeat.
 */

import { KeyTable } from "../../../../../base/bytes/key-table.ts";
import { interned } from "../../../../../base/compiled.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import type { Expression } from "../../../expressions/expression.ts";
import { childrenOf, isSame, nodesOf } from "../../../expressions/walk.ts";
import { BYTES_MAX, ENTRIES_MAX, Repeats, TEXT_BYTES_MAX } from "../../batches/text-dictionary.ts";
import type { Slot } from "../layout.ts";
import { costOf, PARSING_COST } from "../parsed-texts.ts";
import type { KeptStrings } from "../runtime/kept-strings.ts";

/** So many lookups are judged together. */
const WINDOW = 2048;

/** For each node that is worth a memo: the last cut through which all its input comes. */
export function parsedCuts(
  root: Expression,
  slotOfCut: (e: Expression) => Slot | undefined,
): Map<Expression, Expression> {
  /** By node: all such cuts, each taken from the one before. */
  const chains = new Map<Expression, readonly Expression[]>();
  const found = new Map<Expression, Expression>();
  for (const e of nodesOf(root)) {
    const isOwn = !/^(variable|loop|count|orTrue)$/.test(e.kind);
    const inputs = isOwn ? childrenOf(e).filter((it) => it.kind !== "constant") : [];
    const [first = [], ...others] = inputs.map((it) => chains.get(it)!);
    const chain = first.filter((cut, at) => others.every((it) => it[at] && isSame(it[at], cut)));
    chains.set(e, slotOfCut(e)?.kind === "text" ? [...chain, e] : chain);
    if (chain.length > 0 && isCostly(e, slotOfCut)) found.set(e, chain.at(-1)!);
  }
  return found;
}

/** To cut takes about as long as to hash. */
function isCostly(root: Expression, isCut: (e: Expression) => unknown): boolean {
  const nodes = new Set([root]);
  let cost = 0;
  for (const e of nodes) {
    if (isCut(e)) continue;
    cost += costOf(e);
    if (cost >= PARSING_COST) return true;
    for (const it of childrenOf(e)) nodes.add(it);
  }
  return false;
}

/** Numbers the values of one cut, and has the results of its memos by these codes. */
export class CutMemos {
  readonly #table = new KeyTable();
  readonly #repeats = new Repeats();
  readonly #results: unknown[][] = [];
  readonly #kept: KeptStrings;
  #lookups = 0;
  #added = 0;

  constructor(kept: KeptStrings) {
    this.#kept = kept;
  }

  /** For one expression. An entry is this object until its result is known. */
  newResults(): unknown[] {
    return this.#results[this.#results.push([this]) - 1]!;
  }

  /** 0 if it has no code. A `length` of -1 stands for a missing text. */
  codeOf(bytes: Uint8Array, start: number, length: number): number {
    if (++this.#lookups === WINDOW) this.#judge();
    if (this.#repeats.isPaused || length >>> 0 > TEXT_BYTES_MAX) return 0;
    const table = this.#table;
    const known = table.count;
    const code = table.add(bytes, start + length, start);
    if (code < known) return code + 1;
    this.#added++;
    if (known === ENTRIES_MAX || table.keys.position > BYTES_MAX) return this.#forget();
    for (const it of this.#results) it.push(this);
    return code + 1;
  }

  /** Returns the result. */
  keep(results: unknown[], code: number, result: unknown): unknown {
    if (code === 0) return result;
    if (typeof result !== "string") results[code] = result;
    else if (result.length <= TEXT_BYTES_MAX && this.#kept.take(2 * result.length))
      results[code] = interned(result);
    return result;
  }

  #judge(): void {
    if (this.#repeats.note(WINDOW, this.#added)) noteFastPath("repeated cuts", WINDOW);
    this.#lookups = this.#added = 0;
  }

  #forget(): 0 {
    this.#table.clear();
    this.#kept.release();
    for (const it of this.#results) it.length = 1;
    return 0;
  }
}
