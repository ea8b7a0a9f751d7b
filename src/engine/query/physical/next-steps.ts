/**
 * Finds the steps that can run next. A step has inputs, from which records flow through operators
 * into shuffles, and from the shuffles through more operators. So everything between two shuffles
 * is one loop in one task, and an input is read once for all branches that want it. This is the
 * "map, shuffle, combine, reduce" of FlumeJava (section 4.2).
 */

import { type Operator, pickersAt } from "./operators.ts";
import { type Feed, type Link, ownsInputs, type Remaining } from "./remaining.ts";

/** One MapReduce of a graph. */
export interface GraphStep {
  /** What the map tasks read, in the order of the tasks. */
  readonly inputs: readonly Feed[];
  /** None if the step has no reduce tasks. */
  readonly shuffles: readonly Operator[];
  /** The links in the reduce tasks. */
  readonly reduced: readonly Link[];
  /** All operators that it runs, in the order of their ids. */
  readonly operators: readonly Operator[];
  /** Those that write parts, and those whose records are stored for later steps. */
  readonly outputs: readonly Operator[];
  /** For each of its joins without a shuffle, the side that every slot has. */
  readonly broadcasts: ReadonlyMap<Operator, 0 | 1>;
  /** Those of its shuffles that are joins with a runtime filter. */
  readonly filtered: readonly Operator[];
  /** The stored operators that its tasks have whole. */
  readonly sides: readonly Operator[];
  /** Whether it stores records only because one of their readers has to wait for a side. */
  readonly isEarly: boolean;
}

/**
 * All steps that could run now. They have no operator in common. An operator runs in the tasks of
 * its *head*: a stored operator, a source or a `concat` in a map task, or a shuffle in a reduce
 * task.
 */
export function nextSteps(remaining: Remaining): GraphStep[] {
  const heads = headsOf(remaining);
  const running = runningOperators(remaining, heads);
  // A shuffle joins the heads of its parents into one step.
  const leaders = new Map<Operator, Operator>();
  const leaderOf = (head: Operator): Operator => {
    const leader = leaders.get(head);
    return leader === undefined ? head : leaderOf(leader);
  };
  for (const operator of running) {
    if (!remaining.isShuffle(operator) || ownsInputs(operator)) continue;
    for (const { from } of remaining.linksTo(operator)) {
      const [one, other] = [leaderOf(heads.get(from) ?? from), leaderOf(operator)];
      if (one !== other) leaders.set(one, other);
    }
  }
  const groups = new Map<Operator, Operator[]>();
  for (const operator of running) {
    const leader = leaderOf(heads.get(operator)!);
    groups.set(leader, [...(groups.get(leader) ?? []), operator]);
  }
  return [...groups.values()].map((operators) => stepOf(remaining, operators, heads));
}

/**
 * The head of each operator that can run now, but for those in the inputs of a concat or a sort.
 */
function headsOf(remaining: Remaining): Map<Operator, Operator> {
  const { stored } = remaining;
  const heads = new Map<Operator, Operator>();
  const headOf = (operator: Operator) => (stored.has(operator) ? operator : heads.get(operator));
  const isInMap = (operator: Operator): boolean => {
    const head = headOf(operator);
    return head !== undefined && (stored.has(head) || !remaining.isShuffle(head));
  };
  for (const operator of remaining.operators) {
    if (operator.kind === "repeat" || remaining.isOwned(operator)) continue;
    if (remaining.needsOf(operator).some((need) => !stored.has(need))) continue;
    const parents = remaining.linksTo(operator).map(({ from }) => from);
    let head: Operator | undefined = operator;
    if (ownsInputs(operator)) head = remaining.feedsOf(operator) && operator;
    else if (remaining.isShuffle(operator)) head = parents.every(isInMap) ? operator : undefined;
    else if (parents.length > 0) head = headOf(parents[0]!);
    if (head !== undefined) heads.set(operator, head);
  }
  return heads;
}

/** The operators that lead to a shuffle or an output, and what can follow them in the same task. */
function runningOperators(remaining: Remaining, heads: Map<Operator, Operator>): Operator[] {
  const { operators, toStore } = remaining;
  const running = new Set<Operator>();
  for (const operator of [...operators].reverse()) {
    if (!heads.has(operator)) continue;
    const isEnd =
      operator.kind === "write" || toStore.has(operator) || remaining.isShuffle(operator);
    const links = remaining.linksFrom(operator);
    if (isEnd || links.some(({ to }) => running.has(to))) running.add(operator);
  }
  // Records that must be stored for a later step go as far as they can first.
  for (const operator of operators) {
    if (!running.has(operator) || toStore.has(operator)) continue;
    const readers = remaining.linksFrom(operator).map(({ to }) => to);
    // If they are stored here in any case, the rows of their keys would be a second copy.
    const endsHere = readers.some((to) => !heads.has(to));
    for (const to of readers) if (heads.has(to) && !(endsHere && pickersAt(to))) running.add(to);
  }
  return operators.filter((operator) => running.has(operator));
}

function stepOf(
  remaining: Remaining,
  members: readonly Operator[],
  heads: ReadonlyMap<Operator, Operator>,
): GraphStep {
  const { stored, toStore } = remaining;
  const isMember = new Set(members);
  const shuffles = members.filter((operator) => remaining.isShuffle(operator));
  const linksOfHead = new Map<Operator, Link[]>();
  for (const operator of members) {
    if (heads.get(operator) === operator) linksOfHead.set(operator, []);
    if (ownsInputs(operator)) continue;
    for (const link of remaining.linksTo(operator)) {
      const head = heads.get(link.from) ?? link.from;
      linksOfHead.set(head, [...(linksOfHead.get(head) ?? []), link]);
    }
  }
  const inputs: Feed[] = [];
  const reduced: Link[] = [];
  for (const [head, links] of linksOfHead) {
    const isReduced = shuffles.includes(head);
    if (isReduced) reduced.push(...links);
    if (stored.has(head) || head.kind === "source") inputs.push({ root: head, links });
    else if (ownsInputs(head)) {
      for (const feed of remaining.feedsOf(head)!) {
        inputs.push({ root: feed.root, links: isReduced ? feed.links : [...feed.links, ...links] });
      }
    }
  }
  const waitingReaders = (operator: Operator): Link[] =>
    remaining.linksFrom(operator).filter(({ to }) => !isMember.has(to));
  const outputs = members.filter(
    (operator) =>
      operator.kind === "write" || toStore.has(operator) || waitingReaders(operator).length > 0,
  );
  // What follows a reduce is stored for the next shuffle in any case.
  const isEarly = outputs.some((operator) => {
    const isReduced = shuffles.includes(heads.get(operator)!);
    const waiting = waitingReaders(operator);
    if (toStore.has(operator) || waiting.length === 0) return false;
    return !isReduced || !waiting.some(({ to }) => remaining.isShuffle(to));
  });
  const fed = inputs.flatMap(({ root, links }) => [root, ...links.map(({ to }) => to)]);
  const all = new Set([...members, ...fed.filter((operator) => !stored.has(operator))]);
  const operators = [...all].sort((a, b) => a.id - b.id);
  const broadcasts = new Map([...remaining.broadcasts].filter(([join]) => all.has(join)));
  const sides = [...new Set(operators.flatMap((operator) => remaining.needsOf(operator)))];
  const filtered = shuffles.filter((operator) => remaining.filtered.has(operator));
  return { inputs, shuffles, reduced, operators, outputs, broadcasts, filtered, sides, isEarly };
}
