/**
 * Finds what a function that has no exact expression reads of its records and of the items of their
 * lists, so that other fields need not be decoded or shuffled. It follows the records forward
 * through the function's own variables, loops, containers and callbacks, into its helpers, and to
 * its results. A value that goes anywhere else is needed whole.
 */

import { EACH_ITEM } from "../../../../../api/batch.ts";
import type { RecordArgument, TracedUses } from "../../front-end/parsed.ts";
import { AS_LIST, type Path, REORDERED } from "../../uses.ts";
import { type Flow, isFlat, listOf } from "./flow.ts";
import { type Found, type FunctionSyntax, type HelperAt, nothingFoundIn } from "./found.ts";
import { listsRecords } from "./listed-argument.ts";
import { TracedCall } from "./traced-call.ts";

const RECORD: Flow = { path: [], layers: [] };
const ARGUMENTS = { all: [undefined, listOf(RECORD)], each: [undefined, RECORD], first: [RECORD] };
/** It also ends a recursion. */
const HELPER_CALLS_MAX = 32;

export function tracedUsesOf(
  f: FunctionSyntax,
  given: RecordArgument,
  helperAt: HelperAt,
): TracedUses {
  const uses = nothingFoundIn(f.root);
  let calls = 0;
  const traced = new TracedCall(f, uses, (...at) =>
    ++calls > HELPER_CALLS_MAX ? undefined : helperAt(...at),
  );
  traced.call(f.root, ARGUMENTS[given]);
  // Another spread may have given the copy an iterator, which can read any field.
  const touched = new Set(uses.touched.map((path) => JSON.stringify(path)));
  const iterated = uses.spread.filter((path) => touched.has(JSON.stringify([...path, AS_LIST])));
  const nested = traced.results.filter((it) => !isFlat(it)).map(({ path }) => path);
  const results = traced.results.map(({ path, layers }) => ({ path, isList: layers.length > 0 }));
  const kept = [...uses.kept, ...iterated, ...nested];
  const lists = given === "all" && listsRecords(f);
  return {
    touched: distinct(uses.touched),
    kept: distinct([...kept, ...uses.asked]),
    asked: askedPaths(uses, [...kept, ...results.map(({ path }) => path)]),
    results: distinct(results),
    globals: distinct([...uses.globals, ...(lists ? ["Array"] : [])]),
    lists,
    overridden: distinct(uses.overridden),
    assignsOrCopies: uses.assignsOrCopies,
    merges: uses.merges,
  };
}

/** `leaving` are the values that other code may get. A clone would lack a stand-in's methods. */
function askedPaths({ asked, touched, globals }: Found, leaving: readonly Path[]): Path[] {
  if (globals.includes("structuredClone")) return [];
  const read = distinct(touched);
  // An item of a list that is reordered may be read at any index.
  const reordered = read.filter((it) => it.at(-1) === REORDERED).map((it) => it.slice(0, -1));
  const exposed = [...distinct(leaving), ...reordered];
  return distinct(asked).filter(
    (path) =>
      !exposed.some((it) => mayOverlap(it, path)) &&
      !read.some((it) => it.length > path.length && mayOverlap(it, path)),
  );
}

/** Whether one value may be within the other. A step into a list stands for any index. */
function mayOverlap(one: Path, other: Path): boolean {
  const isAny = (name = EACH_ITEM) => name === EACH_ITEM || name === AS_LIST;
  return one.every((name, at) => name === other[at] || isAny(name) || isAny(other[at]));
}

/** Each field that is pushed to a list is found again at each mention of that list. */
function distinct<T>(all: readonly T[]): T[] {
  return [...new Map(all.map((it) => [JSON.stringify(it), it])).values()];
}
