/**
 * Finds the string columns that an expression takes longer to parse than to hash. If their strings
 * repeat, as user agents in CSV do, its loop gets them as dictionaries, which have memos.
 */

import type { Expression } from "../../expressions/expression.ts";
import { isOpen } from "../../expressions/loops.ts";
import { SELECTS } from "../../expressions/standard.ts";
import { childrenOf, has, makesList, pathsOf } from "../../expressions/walk.ts";
import { RepeatedTexts } from "../batches/text-dictionary.ts";

/** A tree like the record. `texts` is set where a field is parsed. */
export interface ParsedTexts {
  texts?: RepeatedTexts;
  readonly inner: Map<string, ParsedTexts>;
}

const MATCHES = /^(test|exec|match|search|replace(All)?)$/;
const CONVERTS = /^(normalize|to\w*(Lower|Upper)Case|(url|query)Par\w+|(de|en)codeURI\w*)$/;
/** So many other calls take as long as one of those. */
export const PARSING_COST = 3;
/** Each holds up to 5 MB. */
export const COLUMNS_MAX = 8;

/** All tasks and operators of a thread with one expression share its dictionaries and memos. */
const known = new WeakMap<Expression, ParsedTexts>();

export function parsedTexts(root: Expression): ParsedTexts {
  return known.getOrInsertComputed(root, () => {
    const record: ParsedTexts = { inner: new Map() };
    const fieldOf = ({ inner }: ParsedTexts, name: string) =>
      inner.getOrInsert(name, { inner: new Map() });
    for (const path of parsedPaths(root).slice(0, COLUMNS_MAX))
      (JSON.parse(path) as string[]).reduce(fieldOf, record).texts = new RepeatedTexts();
    return record;
  });
}

/** As JSON. All rows are hashed, so it omits what is parsed only after a test of another field. */
export function parsedPaths(root: Expression): string[] {
  const costs = new Map<string, number>();
  /** By node: the one path that the tests around it read, if there are any. */
  const reached = new Map<Expression, string | undefined>([[root, undefined]]);
  for (const [e, tested] of reached) {
    const key = costOf(e) > 0 ? onlyPathOf(e) : undefined;
    if (key && key === (tested ?? key)) costs.set(key, (costs.get(key) ?? 0) + costOf(e));
    const [first, ...others] = childrenOf(e);
    const selects = e.kind === "operator" && SELECTS.test(e.name);
    const own = selects ? onlyPathOf(first!) : tested;
    const mayBeRare = e.kind === "loop" || (selects && (!own || own !== (tested ?? own)));
    if (first && !reached.has(first)) reached.set(first, tested);
    for (const it of mayBeRare ? [] : others) if (!reached.has(it)) reached.set(it, own);
  }
  return [...costs.keys()].filter((key) => costs.get(key)! >= PARSING_COST);
}

/** As JSON. Undefined unless the value follows from one field alone. */
function onlyPathOf(e: Expression): string | undefined {
  const [path, other] = pathsOf(e);
  return path && !other && !has(e, "scope", "count") && !isOpen(e)
    ? JSON.stringify(path)
    : undefined;
}

/** Of the node alone, in simple calls. One that gives a list has 0, since no memo holds that. */
export function costOf(e: Expression): number {
  if (e.kind === "loop") return makesList(e) ? 0 : PARSING_COST;
  if (e.kind !== "call") return 0;
  const by = e.name === "match" ? e.args[1] : undefined;
  if (by?.kind === "constant" && by.value instanceof RegExp && by.value.global) return 0;
  return MATCHES.test(e.name) || CONVERTS.test(e.name) ? PARSING_COST : 1;
}
