/**
 * The faults of a test, as plain data that follows from a seed. Workers and masters are killed,
 * suspended or shut down, and links are cut, also those of clients. A worker is named by its
 * position among the running ones. All clients are cut off together.
 */

import { seededRandom } from "../../raft/support/seeded-random.ts";
import type { Cut } from "./cluster-network.ts";

/** A master or worker by its position among its kind, or all clients. */
export interface ChaosNode {
  readonly kind: "master" | "worker" | "client";
  readonly place: number;
}

/** Kills, suspends or shuts down processes. Ended ones are restarted. */
export interface ProcessFault {
  readonly type: "kill" | "stop" | "end";
  readonly nodes: readonly ChaosNode[];
  /** How long a node is suspended, or a master is down. */
  readonly forMs: number;
}

/** Cuts all links between two sides, once or several times, while other faults occur. */
export interface LinkFault {
  readonly type: "cut";
  readonly from: readonly ChaosNode[];
  readonly to: readonly ChaosNode[];
  readonly how: Cut;
  /** How often the links are cut. */
  readonly times: number;
  /** From the first cut until the links work again. */
  readonly forMs: number;
}

export type ChaosFault = ProcessFault | LinkFault;

/** A fault, and its time after the fault before it. */
export interface ScheduledFault {
  readonly afterMs: number;
  readonly fault: ChaosFault;
}

/** The numbers of nodes. */
export interface ChaosNodes {
  readonly masters: number;
  readonly workers: number;
}

/** After the last one, the jobs must end. */
const FAULTS_PER_SEED = 10;
const PAUSE_MS_MAX = 700;
const STOP_MS_MAX = 2500;
/**
 * A silent worker is declared lost after a second, and a leader without a majority resigns after
 * one or two.
 */
const CUT_MS_MIN = 300;
const CUT_MS_MAX = 4000;
/** One cut of each seed may be longer than a new leader waits for its predecessor's workers. */
const LONG_CUT_MS_MIN = 11_000;
const LONG_CUT_MS_MAX = 14_000;
const FLAPS = 5;

/** Odd seeds have one master, even ones three. */
export function chaosNodes(seed: number): ChaosNodes {
  return { masters: seed % 2 === 1 ? 1 : 3, workers: 3 };
}

/**
 * The faults of a seed, in random order: one of each kind that these nodes allow, and more random
 * ones.
 */
export function chaosSchedule(seed: number, nodes: ChaosNodes): readonly ScheduledFault[] {
  const draw = new Draw(seed);
  const long = draw.below(FAULTS_PER_SEED);
  const kinds = nodes.masters === 1 ? KINDS : [...KINDS, ...KINDS_AMONG_MASTERS];
  const more = Array.from({ length: FAULTS_PER_SEED - kinds.length }, () => draw.one(kinds));
  return draw.shuffled([...kinds, ...more]).map((kind, number) => ({
    afterMs: draw.below(PAUSE_MS_MAX),
    fault: kind(draw, nodes, number === long),
  }));
}

/** Draws a fault of one kind: its nodes and its duration. */
type FaultKind = (draw: Draw, nodes: ChaosNodes, isLong: boolean) => ChaosFault;
type Sides = readonly [readonly ChaosNode[], readonly ChaosNode[]];

const KINDS: readonly FaultKind[] = [
  ...(["kill", "stop"] as const).flatMap((type): FaultKind[] => [
    (draw, { workers }) => processFault(draw, type, [draw.node("worker", workers)]),
    (draw, { masters }) => processFault(draw, type, [draw.node("master", masters)]),
  ]),
  (draw, { masters, workers }) => {
    const nodes = [draw.node("worker", workers), draw.node("master", masters)];
    return processFault(draw, "end", [draw.one(nodes)]);
  },
  cutting((draw, { masters, workers }) => [
    [[draw.node("worker", workers)], [draw.node("master", masters)]],
    [[draw.node("worker", workers)], all("master", masters)],
    [[draw.node("master", masters)], all("worker", workers)],
  ]),
  cutting((draw, { workers }) => [draw.oneFromOthers("worker", workers)]),
  cutting((draw, { masters }) => [
    [all("client", 1), all("master", masters)],
    [all("client", 1), [draw.node("master", masters)]],
  ]),
];

const KINDS_AMONG_MASTERS: readonly FaultKind[] = [
  (draw, { masters }) => processFault(draw, "kill", all("master", masters)),
  cutting((draw, { masters, workers }) => {
    const [master, others] = draw.oneFromOthers("master", masters);
    return [
      [master, [draw.one(others)]],
      [master, others],
      [master, [...others, ...all("worker", workers)]],
      [all("master", masters), all("master", masters)],
    ];
  }),
];

function processFault(
  draw: Draw,
  type: ProcessFault["type"],
  nodes: readonly ChaosNode[],
): ProcessFault {
  return { type, nodes, forMs: draw.below(type === "stop" ? STOP_MS_MAX : PAUSE_MS_MAX) };
}

/** Cuts the links of one of these pairs of sides. */
function cutting(pairs: (draw: Draw, nodes: ChaosNodes) => readonly Sides[]): FaultKind {
  return (draw, nodes, isLong) => {
    const leastMs = isLong ? LONG_CUT_MS_MIN : CUT_MS_MIN;
    const mostMs = isLong ? LONG_CUT_MS_MAX : CUT_MS_MAX;
    const [from, to] = draw.turned(draw.one(pairs(draw, nodes)));
    return {
      type: "cut",
      from,
      to,
      times: isLong ? 1 : draw.one([1, FLAPS]),
      how: draw.one(["reset", "silent", "one way"] as const),
      forMs: leastMs + draw.below(mostMs - leastMs),
    };
  };
}

function all(kind: ChaosNode["kind"], count: number): readonly ChaosNode[] {
  return Array.from({ length: count }, (_, place) => ({ kind, place }));
}

/** Random choices that follow from a seed. */
class Draw {
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  /** A whole number from 0 to `most` - 1. */
  below(most: number): number {
    return Math.floor(this.#random() * most);
  }

  one<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }

  node(kind: ChaosNode["kind"], count: number): ChaosNode {
    return { kind, place: this.below(count) };
  }

  /** One node of a kind, and all others of that kind. */
  oneFromOthers(kind: ChaosNode["kind"], count: number): Sides {
    const one = this.node(kind, count);
    return [[one], all(kind, count).filter(({ place }) => place !== one.place)];
  }

  /** The items in random order. */
  shuffled<T>(items: readonly T[]): readonly T[] {
    const rest = [...items];
    return items.map(() => rest.splice(this.below(rest.length), 1)[0]!);
  }

  /** The two sides in random order, because a cut may affect one direction only. */
  turned([one, other]: Sides): Sides {
    return this.below(2) === 0 ? [one, other] : [other, one];
  }
}

/** The fault in words, for the message of a failed seed. */
export function describeScheduledFault({ afterMs, fault }: ScheduledFault): string {
  const when = `after ${afterMs} ms:`;
  if (fault.type !== "cut") return `${when} ${fault.type} ${names(fault.nodes)}, ${fault.forMs} ms`;
  const { from, to, how, times, forMs } = fault;
  return `${when} cut ${names(from)} from ${names(to)} (${how}), ${times} times in ${forMs} ms`;
}

function names(nodes: readonly ChaosNode[]): string {
  return nodes.map(({ kind, place }) => `${kind} ${place + 1}`).join(" and ");
}
