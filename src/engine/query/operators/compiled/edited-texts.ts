/**
 * Computes a text such as `line.toLowerCase()` as a column, before the rest of an expression splits
 * it. The parts are then cuts of that column (`substrings/find-cuts.ts`), and no string is made.
 */

import { withoutNull, withRows } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { type Expression, INPUT, operator, UNDEFINED } from "../../expressions/expression.ts";
import type { Path } from "../../expressions/uses.ts";
import {
  childrenOf,
  field,
  isCallOf,
  isSame,
  nodesOf,
  pathOf,
  transform,
  withChildren,
} from "../../expressions/walk.ts";
import type { Operator } from "../../physical/operators.ts";
import { type ChangeBatch, mappedOf } from "../batches/batch-ways.ts";
import { asBatch, asColumn, columnAt, columnOf, listOf } from "../batches/columns.ts";
import { compiledMap } from "./compiled-map.ts";
import { parsedPaths } from "./parsed-texts.ts";
import { type LoopHost, uncut } from "./row-loop.ts";
import { hasDefault } from "./substrings/find-cuts.ts";

const EDITS = ["toLowerCase", "toUpperCase", "replace", "replaceAll"];

/** `e` reads a list of the record, and of what `edit` gives for it. */
interface Rewritten {
  readonly e: Expression;
  /** It is undefined where the text at `path` is missing, so `e` fails where the function would. */
  readonly edit: Expression;
  readonly path: Path;
}

/** Compiled loops are kept by expression, so all tasks of a thread must get the same. */
const rewritten = new WeakMap<Expression, Rewritten | undefined>();

/** Undefined if `given` splits no such text. The result leaves other batches to the caller. */
export function withEditedTexts(
  given: Expression,
  { kind }: Operator,
  host: LoopHost,
  compile: (e: Expression) => ChangeBatch | undefined,
): ChangeBatch | undefined {
  const found = rewritten.getOrInsertComputed(given, rewrite);
  const change = found && compile(found.e);
  if (found === undefined || change === undefined) return undefined;
  const edit = compiledMap(found.edit, host, { mayCopy: false });
  return (batch, base) => {
    const source = columnAt(batch, found.path);
    const texts = source && withoutNull(source);
    if (texts?.kind !== "text" || uncut.has(found.e)) return undefined;
    // With a dictionary, the whole expression is evaluated only once for each entry.
    if (texts.codes) return undefined;
    const edited = edit(batch, base);
    if (edited === undefined || asColumn(edited).kind !== "text") return undefined;
    const both = columnOf(listOf([asColumn(batch), asColumn(edited)]));
    const result = change(asBatch(both, edited.rows), base);
    if (result === undefined) return undefined;
    const count = edited.rows.length - (result.left?.length ?? 0);
    noteFastPath("edited texts", count);
    const passed = kind === "filter" ? withRows(batch, result.rows) : result;
    return mappedOf(passed, batch.rows, count, (result.left ? result : edited).refusesNext);
  };
}

function rewrite(given: Expression): Rewritten | undefined {
  const text = nodesOf(given)
    .flatMap((it) => (isSplit(it) ? childrenOf(it)[0]! : []))
    .find((it) => sourceOf(it) && nodesOf(it).some((each) => isCallOf(each, ...EDITS)));
  if (text === undefined) return undefined;
  const source = sourceOf(text)!;
  const path = columnPathOf(source)!;
  // All rows are edited, which does not pay if few get that far.
  if (!parsedPaths(given).includes(JSON.stringify(path))) return undefined;
  const e = transform(given, (it, original) => {
    if (it.kind === "input") return field(INPUT, "0");
    if (!isSplit(original) || !isSame(childrenOf(original)[0]!, text)) return it;
    return withChildren(it, childrenOf(it).with(0, field(INPUT, "1")));
  });
  const edit = operator("?:", operator("==", source, UNDEFINED), UNDEFINED, text);
  return { e, edit, path };
}

/** Whether it gives any number of parts of a text. */
function isSplit(e: Expression): boolean {
  const by = isCallOf(e, "match", "allMatches") ? e.args[1] : undefined;
  const isGlobal = by?.kind === "constant" && by.value instanceof RegExp && by.value.global;
  return isGlobal || isCallOf(e, "split");
}

/** The column, perhaps with a default, from which only edits with constants make this text. */
function sourceOf(e: Expression): Expression | undefined {
  if (columnPathOf(e)) return e;
  const [text, ...rest] = isCallOf(e, "trim", ...EDITS) ? e.args : [];
  return text && rest.every((it) => it.kind === "constant") ? sourceOf(text) : undefined;
}

/** Of a column, also one with "" as its default. */
function columnPathOf(e: Expression): Path | undefined {
  return pathOf(hasDefault(e, "string") ? childrenOf(e)[0]! : e);
}
