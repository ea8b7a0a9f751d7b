/**
 * Chooses how a join runs. If one side is small, it is the build side in every slot, and the other
 * side probes it without a shuffle. Estimates say which side to compute first; its real size then
 * decides, and corrects the estimates of all that depends on it.
 *
 * What always holds: the choice depends on the data alone, never on slots or memory.
 */

import { isOrderedJoin } from "../../../api/dataset/nodes.ts";
import {
  BROADCAST_BYTES_MAX,
  BROADCAST_RECORDS_MAX,
  LARGE_BROADCAST_BYTES_MAX,
  ORDERED_BYTES_MAX,
  ORDERED_RECORDS_MAX,
} from "../../../base/limits.ts";
import { isWide, type Operator, type OperatorOf } from "./operators.ts";

/** The size of an operator's records, once they are stored. */
export interface StoredSize {
  readonly records: number;
  readonly bytes: number;
}

/** What is known before the first step. */
export interface InputSizes {
  readonly sourceBytes: readonly number[];
  /** The optimizer's cardinalities, by the ids of operators. */
  readonly estimates?: ReadonlyMap<number, number> | undefined;
  readonly sampledFilters?: ReadonlySet<number> | undefined;
}

/**
 * `side` (0 is the left) is stored first. It is broadcast, or its keys become a runtime filter that
 * keeps the other side's rows without a match out of the shuffle.
 */
export type JoinChoice =
  { readonly kind: "broadcast" | "filtered"; readonly side: 0 | 1 } | { readonly kind: "shuffle" };

/** The guess for the size of a record. */
const RECORD_BYTES = 100;
/** A record that is larger counts as several. */
const WIDE_RECORD_BYTES = 256;
/** A right side of this size is built even if the left one is smaller, which keeps their order. */
const FEW_RECORDS = 20_000;
/** Storing a side in vain costs one more pass. That is risked up to this multiple of the limit. */
const TRIED = { whole: 1, sampled: 1.25, shrunk: 8 };
/** With so many probes for each of its rows, even a large table costs less than a shuffle. */
const PROBES_PER_ROW_MIN = 4;

/** What is guessed about an operator's records before they are stored. */
interface Guess extends StoredSize {
  /** Whether they may be far fewer than their input. */
  readonly mayShrink: boolean;
  /** Whether they come out of a reduce task, so that a shuffle would store them too. */
  readonly followsShuffle: boolean;
}

export class SizeGuesses {
  readonly #stored: ReadonlyMap<Operator, StoredSize>;
  readonly #sizes: InputSizes;
  readonly #guesses = new Map<Operator, Guess>();
  /** The stored sides of joins that may become tables. */
  readonly #tables: readonly StoredSize[];

  /** `needed` are the operators that are not stored yet, in the order of their ids. */
  constructor(
    needed: readonly Operator[],
    stored: ReadonlyMap<Operator, StoredSize>,
    sizes: InputSizes,
  ) {
    this.#stored = stored;
    this.#sizes = sizes;
    this.#tables = needed
      .flatMap((it) => (it.kind === "join" && !it.isRuntimeFilter ? it.parents : []))
      .flatMap((it) => stored.get(it) ?? [])
      .filter(fitsAlone);
    for (const operator of needed) this.#guesses.set(operator, this.#guess(operator));
  }

  of(operator: Operator): Guess {
    const { records = 0, bytes = 0 } = this.#stored.get(operator) ?? {};
    return (
      this.#guesses.get(operator) ?? { records, bytes, mayShrink: false, followsShuffle: false }
    );
  }

  #guess(operator: Operator): Guess {
    const { kind } = operator;
    const estimate = this.#sizes.estimates?.get(operator.id);
    if (operator.kind === "source") {
      const bytes = this.#sizes.sourceBytes[operator.source]!;
      return {
        records: estimate ?? bytes / RECORD_BYTES,
        bytes,
        mayShrink: false,
        followsShuffle: false,
      };
    }
    const inputs = operator.kind === "repeat" ? [operator.start] : operator.parents;
    const parents = inputs.map((parent) => this.of(parent));
    const sum = (of: keyof StoredSize) => parents.reduce((all, parent) => all + parent[of], 0);
    let records = estimate === undefined ? sum("records") : estimate * this.#correction(operator);
    if (operator.kind === "aggregate" && operator.grouping === undefined) records = 1;
    else if (operator.kind === "sort") records = Math.min(records, operator.count ?? records);
    const follows = kind !== "concat" && parents.some((parent) => parent.followsShuffle);
    return {
      records,
      bytes: (records * sum("bytes")) / (sum("records") || 1),
      mayShrink:
        isWide(operator) ||
        /^(filter|flatMap|join)$/.test(kind) ||
        parents.some((it) => it.mayShrink),
      followsShuffle: follows || isWide(operator) || kind === "repeat",
    };
  }

  /** By which factor the inputs that bound an operator's rows have turned out to differ. */
  #correction(operator: Operator): number {
    const isInner = operator.kind === "join" && operator.how === "join";
    const inputs = operator.parents.slice(0, isInner ? 2 : operator.kind === "concat" ? 0 : 1);
    return inputs.reduce((factor, input) => {
      const estimate = this.#sizes.estimates?.get(input.id);
      return estimate === undefined ? factor : (factor * this.of(input).records) / estimate;
    }, 1);
  }

  /** Whether a runtime filter would have many keys, and is expected to drop few rows. */
  #filtersInVain(join: Operator, keys: StoredSize, probing: StoredSize): boolean {
    const hasManyKeys = 4 * keys.records > probing.records;
    const isEstimated = this.#sizes.estimates?.has(join.id) === true;
    return hasManyKeys && isEstimated && this.of(join).records > 0.8 * probing.records;
  }

  /** Whether it is a table, of which only filters drop rows, and a sample has shown how many. */
  #isSampled(operator: Operator): boolean {
    const { id, kind, parents } = operator;
    if (kind === "source" || this.#stored.has(operator)) return true;
    const isKnown = kind === "map" || this.#sizes.sampledFilters?.has(id) === true;
    return isKnown && this.#isSampled(parents[0]!);
  }

  /** A large table must fit the default memory together with all others. */
  #fits(side: StoredSize, probing: StoredSize): boolean {
    if (!fitsAlone(side)) return false;
    if (side.bytes <= BROADCAST_BYTES_MAX) return true;
    const sum = (of: keyof StoredSize) => this.#tables.reduce((all, it) => all + it[of], 0);
    const pays = probing.records >= PROBES_PER_ROW_MIN * side.records;
    return pays && fitsAlone({ bytes: sum("bytes"), records: sum("records") });
  }

  choose(join: OperatorOf<"join">): JoinChoice {
    const { how, parents, isRuntimeFilter } = join;
    if (isRuntimeFilter) return { kind: "broadcast", side: 1 };
    if (how === "fullJoin") return { kind: "shuffle" };
    const [left, right] = ([0, 1] as const).map((side) => {
      const guess = this.of(parents[side]!);
      const weight = Math.max(guess.records, guess.bytes / WIDE_RECORD_BYTES);
      return { ...guess, side, weight, isStored: this.#stored.has(parents[side]!) };
    });
    if (isOrderedJoin(how)) {
      const fits =
        right!.records <= ORDERED_RECORDS_MAX &&
        (!right!.isStored || right!.bytes <= ORDERED_BYTES_MAX);
      // Each slot sorts the table, which must be worth it.
      const pays = left!.records > Math.max(FEW_RECORDS, 4 * right!.records);
      return fits && pays ? { kind: "broadcast", side: 1 } : { kind: "shuffle" };
    }
    const isRightFirst = right!.weight <= Math.max(FEW_RECORDS, 1.5 * left!.weight);
    const [smaller, larger] = isRightFirst ? [right!, left!] : [left!, right!];
    // Rows without a match are found only on the probe side.
    const builds = how === "join" ? [smaller, larger] : [right!];
    const mayFilter = smaller === left || how === "join" || how === "semiJoin";
    const isWorthTrying = (it: typeof smaller): boolean => {
      // A side that turns out too large may still serve as a runtime filter.
      const mayServe = it === smaller && mayFilter && !this.#filtersInVain(join, smaller, larger);
      const isSure = !mayServe && this.#isSampled(parents[it.side]!);
      const tried = TRIED[it.mayShrink ? (isSure ? "sampled" : "shrunk") : "whole"];
      return it.followsShuffle || it.weight <= tried * BROADCAST_RECORDS_MAX;
    };
    const build = builds.find((it) => (it.isStored ? this.#fits(it, larger) : isWorthTrying(it)));
    const filters =
      mayFilter &&
      (smaller.isStored || (smaller.mayShrink ? 2 : 16) * smaller.weight < larger.weight);
    const isDoubtful =
      build === larger && !larger.followsShuffle && larger.weight > BROADCAST_RECORDS_MAX;
    if (build !== undefined && !(filters && isDoubtful))
      return { kind: "broadcast", side: build.side };
    if (!filters || this.#filtersInVain(join, smaller, larger)) return { kind: "shuffle" };
    return { kind: "filtered", side: smaller.side };
  }
}

function fitsAlone({ bytes, records }: StoredSize): boolean {
  return bytes <= LARGE_BROADCAST_BYTES_MAX && records <= BROADCAST_RECORDS_MAX;
}
