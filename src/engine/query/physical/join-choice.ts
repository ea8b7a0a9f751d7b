/**
 * Chooses how a join runs. If one side is small, every slot gets that side whole, and the other
 * side needs no shuffle. A side's size is known only when it is stored, so a side that may be small
 * is computed first.
 *
 * What always holds: the choice depends on the sizes of the data alone, never on slots or memory.
 */

import { BROADCAST_BYTES_MAX, BROADCAST_RECORDS_MAX, MIB } from "../../../base/limits.ts";
import { isWide, type Operator, type OperatorOf } from "./operators.ts";

/** The size of an operator's records, once they are stored. */
export interface StoredSize {
  readonly records: number;
  readonly bytes: number;
}

/**
 * The side (0 is the left) that every slot gets, or will get if it turns out to be small. With
 * "sieve" that is the left one, but it only keeps right records without a match out of the shuffle.
 */
export type JoinChoice = 0 | 1 | "sieve" | "shuffle";

/** Storing a side in vain costs one more pass. It is risked for files of up to this size. */
const TRIED_BYTES_MAX = 64 * MIB;
/** The same for a side from which records are filtered out. */
const TRIED_FILTERED_BYTES_MAX = 1024 * MIB;
/** The guess for one record of a result whose number of records is known. */
const RECORD_BYTES = 100;

/** What is guessed about an operator's records before they are stored. */
interface Guess {
  readonly bytes: number;
  /** Whether they may be far fewer than their input. */
  readonly mayShrink: boolean;
  /** Whether they come out of a reduce task, so that a shuffle would store them too. */
  readonly followsShuffle: boolean;
}

export class SizeGuesses {
  readonly #stored: ReadonlyMap<Operator, StoredSize>;
  readonly #guesses = new Map<Operator, Guess>();

  /** `needed` are the operators that are not stored yet, in the order of their ids. */
  constructor(
    needed: readonly Operator[],
    stored: ReadonlyMap<Operator, StoredSize>,
    sourceBytes: readonly number[],
  ) {
    this.#stored = stored;
    for (const operator of needed) this.#guesses.set(operator, this.#guess(operator, sourceBytes));
  }

  of(operator: Operator): Guess {
    const bytes = this.#stored.get(operator)?.bytes ?? 0;
    return this.#guesses.get(operator) ?? { bytes, mayShrink: false, followsShuffle: false };
  }

  #guess(operator: Operator, sourceBytes: readonly number[]): Guess {
    const inputs = operator.kind === "repeat" ? [operator.start] : operator.parents;
    const parents = inputs.map((parent) => this.of(parent));
    let bytes = parents.reduce((sum, parent) => sum + parent.bytes, 0);
    let mayShrink = isWide(operator) || parents.some((parent) => parent.mayShrink);
    if (operator.kind === "source") bytes = sourceBytes[operator.source]!;
    else if (operator.kind === "aggregate" && operator.grouping === undefined) bytes = RECORD_BYTES;
    else if (operator.kind === "sort")
      bytes = Math.min(bytes, (operator.count ?? bytes) * RECORD_BYTES);
    else if (["filter", "flatMap", "join"].includes(operator.kind)) mayShrink = true;
    const follows = operator.kind !== "concat" && parents.some((parent) => parent.followsShuffle);
    return {
      bytes,
      mayShrink,
      followsShuffle: follows || isWide(operator) || operator.kind === "repeat",
    };
  }

  choose({ how, parents }: OperatorOf<"join">): JoinChoice {
    // Records without a match are found only on the side that is not sent to every slot.
    const allowed: (0 | 1)[] = how === "fullJoin" ? [] : how === "join" ? [1, 0] : [1];
    const small = allowed.find((side) => isSmall(this.#stored.get(parents[side]!)));
    if (small !== undefined) return small;
    const open = allowed.filter((side) => !this.#stored.has(parents[side]!));
    const guesses = parents.map((parent) => this.of(parent));
    const isPromising = (side: 0 | 1): boolean => {
      const [{ bytes, mayShrink }, other] = [guesses[side]!, guesses[1 - side]!];
      if (side === 1 && bytes <= BROADCAST_BYTES_MAX) return true;
      if (bytes > other.bytes) return allowed.length === 1 && bytes <= TRIED_BYTES_MAX;
      return bytes <= (mayShrink ? TRIED_FILTERED_BYTES_MAX : TRIED_BYTES_MAX);
    };
    // A filter may leave far less of the larger file than the other has.
    const isFiltered = (side: 0 | 1): boolean => {
      const [{ bytes, mayShrink }, other] = [guesses[side]!, guesses[1 - side]!];
      const isOtherLarge =
        this.#stored.has(parents[1 - side]!) ||
        (!other.mayShrink && other.bytes > BROADCAST_BYTES_MAX);
      return mayShrink && bytes <= TRIED_FILTERED_BYTES_MAX && isOtherLarge;
    };
    const side =
      (how === "join" ? open.find(isFiltered) : undefined) ??
      open.find(isPromising) ??
      open.find((each) => guesses[each]!.followsShuffle);
    if (side !== undefined || allowed.length !== 1) return side ?? "shuffle";
    const left = this.#stored.get(parents[0]!);
    const mayBeSmall = left
      ? isSmall(left)
      : guesses[0]!.bytes < guesses[1]!.bytes && isPromising(0);
    return mayBeSmall ? "sieve" : "shuffle";
  }
}

function isSmall(size: StoredSize | undefined): boolean {
  return (
    size !== undefined && size.bytes <= BROADCAST_BYTES_MAX && size.records <= BROADCAST_RECORDS_MAX
  );
}
