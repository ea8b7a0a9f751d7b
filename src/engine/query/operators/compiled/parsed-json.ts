/**
 * Runs `JSON.parse` of a text column before the rest of an expression, with the kernel of NDJSON.
 * The properties that are read are then columns, and no object is made.
 */

import { columnOfFlags, type LookedAt, withoutNull, withRows } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { ParsedTexts } from "../../../../formats/json/parsed-texts.ts";
import { constant, type Expression, INPUT, operator } from "../../expressions/expression.ts";
import { fieldOf, inputUse } from "../../expressions/field-uses.ts";
import { interpret } from "../../expressions/interpret.ts";
import { partsOf } from "../../expressions/loops.ts";
import { isNoJson } from "../../expressions/quick/parsers.ts";
import { simplify } from "../../expressions/tree.ts";
import { listUse, lookedAtOf, type Path } from "../../expressions/uses.ts";
import { ANY } from "../../expressions/value-type.ts";
import {
  childrenOf,
  field,
  isCallOf,
  isConstant,
  isSame,
  nodesOf,
  pathOf,
  pathsOf,
  transform,
} from "../../expressions/walk.ts";
import type { WholeGraph } from "../../physical/add-writers.ts";
import { functionsAt, type Operator } from "../../physical/operators.ts";
import { projectionOf } from "../../physical/projections.ts";
import { mayTellLacking, resultUse } from "../../physical/used-fields.ts";
import { type ChangeBatch, mappedOf, OddRows } from "../batches/batch-ways.ts";
import { asBatch, asColumn, columnAt, columnOf, listOf } from "../batches/columns.ts";
import { ofOutcomes, outcomesOf } from "./rewrites/chosen-records.ts";

/** The kernel also passes over the rows that are not selected. */
const SPAN_PER_ROW_MAX = 16;

/** `e` reads a list of the record, and of what the text at `path` holds. */
interface Rewritten {
  readonly e: Expression;
  /** For a function that catches the error. The list then also says whether the text `isNoJson`. */
  readonly catching: Expression | undefined;
  readonly path: Path;
  /** Those of undefined, null and "" that are parsed as "{}", or not at all. */
  readonly unparsed: readonly unknown[];
  readonly lookedAt: LookedAt;
}

/** Compiled loops are kept by expression, so all tasks of a thread must get the same. */
const rewritten = new WeakMap<Operator, Rewritten | undefined>();

/** Undefined if `given` has no such call. The result leaves other batches to the caller. */
export function withParsedJson(
  given: Expression,
  operator: Operator,
  graph: WholeGraph,
  compile: (e: Expression) => ChangeBatch | undefined,
): ChangeBatch | undefined {
  if (!rewritten.has(operator)) rewritten.set(operator, rewrite(given, operator, graph));
  const { e, catching, path = [], unparsed = [], lookedAt } = rewritten.get(operator) ?? {};
  const parser = lookedAt && ParsedTexts.open(lookedAt);
  const change = parser && compile(e!);
  if (parser === undefined || change === undefined) return undefined;
  const [odd, changeCatching] = [new OddRows(), catching && compile(catching)];
  let invalid = changeCatching && isNoJson;
  const parseAndChange: ChangeBatch = (batch, base) => {
    const [{ rows }, source] = [batch, columnAt(batch, path)];
    const texts = source && withoutNull(source);
    if (texts?.kind !== "text") return undefined;
    const isSparse = !(rows.at(-1)! - rows[0]! < SPAN_PER_ROW_MAX * rows.length);
    // A filter is evaluated once for each entry of a dictionary.
    if (isSparse || (texts.codes && operator.kind === "filter")) return undefined;
    const missing = unparsed.includes(undefined) && (texts === source || unparsed.includes(null));
    const parsed = parser.of(texts, rows, { missing, empty: unparsed.includes(""), invalid });
    if (parsed && !odd.allows(rows, parsed.count, parsed.isNextOdd)) return undefined;
    const flags = parsed?.invalid ? [columnOfFlags(parsed.invalid)] : [];
    const all = parsed && columnOf(listOf([asColumn(batch), parsed.column, ...flags]));
    const given = all && asBatch(all, rows.subarray(0, parsed.count));
    const result = given && (parsed.invalid ? changeCatching! : change)(given, base);
    // If the choice does not compile or needs the objects, later invalid texts end their batches.
    if (parsed?.invalid && (!result || result.refusesNext || 4 * parser.objectsMade > parsed.count))
      invalid = undefined;
    if (result === undefined) return parsed?.invalid && parseAndChange(batch, base);
    if (parsed!.invalid) noteFastPath("caught texts", parsed!.count);
    const count = parsed!.count - (result.left?.length ?? 0);
    noteFastPath("parsed texts", count);
    return mappedOf(
      operator.kind === "filter" ? withRows(batch, result.rows) : result,
      rows,
      count,
      result.left ? result.refusesNext : parsed!.isNextOdd,
    );
  };
  return parseAndChange;
}

function isParsing(e: Expression): boolean {
  return e.kind === "call" && e.name === "JSON.parse" && e.args.length === 1;
}

function rewrite(given: Expression, owner: Operator, graph: WholeGraph): Rewritten | undefined {
  const calls = nodesOf(given).filter(isParsing);
  const text = calls[0] && childrenOf(calls[0])[0]!;
  const mayLack =
    text?.kind === "operator" && /^(\?\?|\|\|)$/.test(text.name) && isConstant(text.args[1]!, "{}");
  const path = text && pathOf(mayLack ? text.args[0]! : text);
  if (path === undefined || followsParsing(owner, graph)) return undefined;
  // Each turn of a loop would get objects of its own.
  const bodies = nodesOf(given).flatMap((it) => (it.kind === "loop" ? [partsOf(it).body] : []));
  if (bodies.some((it) => nodesOf(it).includes(calls[0]!))) return undefined;
  const [record, parsed] = [field(INPUT, "0"), field(INPUT, "1")];
  const isTest = (it: Expression) => isCallOf(it, "isNoJson") && isSame(it.args[0]!, text!);
  const withTest = (test: Expression) =>
    transform(given, (it, original) =>
      it.kind === "input" ? record : original === calls[0] ? parsed : isTest(original) ? test : it,
    );
  const catches = nodesOf(given).some(isTest);
  const e = catches ? simplify(withTest(constant(false)), ANY) : withTest(constant(false));
  const isFlat = owner.kind === "flatMap";
  const wanted = isFlat ? listUse(graph.used[owner.id]!) : resultUse(graph.used, owner);
  const use = fieldOf(inputUse(e, wanted), "1");
  const lookedAt = typeof use === "object" ? lookedAtOf(use) : undefined;
  const unparsed = [undefined, null, ""].filter(
    (it) =>
      (mayLack && (it !== "" || text.name === "||")) ||
      !reachedWith(given, path, it).has(calls[0]!),
  );
  if (!lookedAt?.size) return undefined;
  // The call may also stand outside of the `try`.
  const avoids =
    catches && pathsOf(simplify(withTest(constant(true)), ANY)).every(([it]) => it === "0");
  const caught = avoids ? withTest(operator("===", field(INPUT, "2"), constant(true))) : undefined;
  const catching =
    caught && (owner.kind === "map" ? withUsedFields(caught, parsed, owner, graph) : caught);
  return { e, catching, path, unparsed, lookedAt };
}

/** A choice between `parsed` and null would make each object, so it gets the used fields. */
function withUsedFields(e: Expression, parsed: Expression, map: Operator, graph: WholeGraph) {
  const used = projectionOf(resultUse(graph.used, map));
  if (!outcomesOf(e).includes(parsed)) return e;
  if (used === "all" || mayTellLacking(graph, map)) return undefined;
  const parts = used.map(([name]) => ({ name, value: field(parsed, name) }));
  return ofOutcomes(e, (it) => (it === parsed ? { kind: "object", parts } : it));
}

/** At least the nodes that are evaluated for a record with this value at this path. */
function reachedWith(root: Expression, path: Path, value: unknown): Set<Expression> {
  const record = path.reduceRight((inner, name) => ({ [name]: inner }), value);
  const truthOf = (test: Expression) => {
    const isDecided =
      nodesOf(test).every((it) => /^(input|field|operator|constant)$/.test(it.kind)) &&
      pathsOf(test).every((it) => JSON.stringify(it) === JSON.stringify(path));
    try {
      return isDecided ? Boolean(interpret(test, record)) : undefined;
    } catch {
      return undefined;
    }
  };
  const reached = new Set([root]);
  for (const e of reached) {
    const chooses = e.kind === "operator" && /^(\?:|&&)$/.test(e.name);
    const truth = chooses ? truthOf(e.args[0]!) : undefined;
    for (const [at, it] of childrenOf(e).entries())
      if (truth === undefined || at === (truth ? 1 : 2)) reached.add(it);
  }
  return reached;
}

/** Whether an earlier operator may have its columns where this one would put them. */
function followsParsing({ parents }: Operator, { compilable }: WholeGraph): boolean {
  const earlier = new Set(parents);
  for (const it of earlier) for (const parent of it.parents) earlier.add(parent);
  return [...earlier]
    .flatMap((it) => (it.kind === "filter" ? [] : functionsAt(it)))
    .some((f) => compilable.has(f) && nodesOf(compilable.get(f)!).some(isParsing));
}
