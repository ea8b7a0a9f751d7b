/**
 * PageRank: the probability that a reader is at a page. The reader follows one of the page's links
 * with probability `damping`, and otherwise goes to a random page. From a page without links, the
 * reader always goes to a random page.
 *
 *     sheaf run examples/page-rank.ts examples/data/links.txt -o out --param iterations=20
 *
 * Each line of the input has a page and the pages that it links to, separated by spaces or tabs. A
 * page may have several lines. Each line of the output has a page, a tab and its rank. The ranks
 * add up to 1. The job ends after `iterations`, or when no rank changes by more than `tolerance`.
 */

import {
  array,
  type Context,
  defineJob,
  float,
  optional,
  outputOf,
  pipeline,
  string,
  text,
  textOutput,
  tuple,
} from "sheaf";
import * as v from "valibot";

/** A page's rank, and its links. */
const RANKED = tuple(float(), array(string()));

/** Params from the command line are texts. */
const number = v.pipe(v.unknown(), v.toNumber());

/** Counters are whole numbers, so they count ranks in units of `1 / UNITS`. */
const UNITS = 2 ** 52;

/** Counts the pages, and the rank of those without links, for the next iteration. */
function countPage(rank: number, links: readonly string[], count: Context["count"]): void {
  count("pages");
  if (links.length === 0) count("dangling", Math.round(rank * UNITS));
}

/** Collects the links of each page. */
const graph = defineJob({
  input: text(),
  intermediate: { key: string(), value: array(string()) },
  result: RANKED,
  map(_position, line, emit) {
    const [page, ...links] = line.split(/\s+/).filter((word) => word !== "");
    if (page === undefined || page.startsWith("#")) return;
    emit(page, links);
    for (const link of links) emit(link, []);
  },
  reduce(_page, lists, emit, { count }) {
    const links = new Set<string>();
    for (const list of lists) for (const link of list) links.add(link);
    count("pages");
    emit([0, [...links]]);
  },
});

/** Gives every page the same rank. */
const start = defineJob({
  input: outputOf(graph),
  intermediate: { key: string(), value: RANKED },
  map(page, [, links], emit, { previous }) {
    emit(page, [1 / previous.pages!, links]);
  },
  reduce(_page, pages, emit, { count }) {
    for (const page of pages) {
      countPage(...page, count);
      emit(page);
    }
  },
});

/** Each page divides its rank among the pages that it links to. */
const rank = defineJob({
  params: v.strictObject({
    damping: v.optional(v.pipe(number, v.minValue(0), v.maxValue(1)), 0.85),
    iterations: v.optional(v.pipe(number, v.integer(), v.minValue(1)), 50),
    tolerance: v.optional(v.pipe(number, v.minValue(0)), 1e-9),
  }),
  input: outputOf(start),
  // A page sends itself its rank and its links, and the others only a share.
  intermediate: { key: string(), value: tuple(float(), optional(array(string()))) },
  result: RANKED,
  map(page, [rank, links], emit) {
    emit(page, [rank, links]);
    for (const link of links) emit(link, [rank / links.length, undefined]);
  },
  reduce(_page, values, emit, { params: { damping, tolerance }, previous, count }) {
    let given = 0;
    let before = { rank: 0, links: [] as readonly string[] };
    for (const [rank, links] of values) {
      if (links === undefined) given += rank;
      else before = { rank, links };
    }
    const pages = previous.pages!;
    const dangling = (previous.dangling ?? 0) / UNITS;
    const rank = (1 - damping) / pages + damping * (given + dangling / pages);
    countPage(rank, before.links, count);
    count("moving", Math.abs(rank - before.rank) > tolerance ? 1 : 0);
    emit([rank, before.links]);
  },
  output: textOutput({ line: (page, [rank]) => `${page}\t${rank}` }),
});

export default pipeline(graph)
  .step(start)
  .repeat(rank, {
    times: ({ iterations }) => iterations,
    until: ({ counters }) => counters.moving === 0,
  });
