/**
 * The states of a `fold` as rows of numbers, while all are objects with the same fields of numbers.
 * Each call of `add` then gets a new object, which dies young. Objects that wait for the next value
 * of their group would be copied by the garbage collector, and the query would take twice as long.
 */

import { grown } from "../../../../base/bytes/key-table.ts";
import { type MakeRow, rowMaker } from "../../../../formats/rows/make-row.ts";

const FIELDS_MAX = 32;

export class FlatStates {
  readonly #names: readonly string[];
  readonly #make: MakeRow;
  readonly #values: number[];
  #numbers = new Float64Array(0);

  private constructor(names: readonly string[]) {
    this.#names = names;
    this.#make = rowMaker(names);
    this.#values = names.map(() => Number.NaN);
  }

  /** Undefined unless all these states fit, and have the fields that are `read`. */
  static of(states: readonly unknown[], read: readonly string[]): FlatStates | undefined {
    const names = isLiteral(states[0]) ? Object.keys(states[0]) : [];
    if (names.length === 0 || names.length > FIELDS_MAX) return undefined;
    if (!read.every((name) => names.includes(name))) return undefined;
    const flat = new FlatStates(names);
    return states.every((state, group) => flat.put(group, state)) ? flat : undefined;
  }

  get stateBytes(): number {
    return 8 * this.#names.length;
  }

  at(group: number): object {
    const values = this.#values;
    const first = group * values.length;
    for (let i = 0; i < values.length; i++) values[i] = this.#numbers[first + i]!;
    return this.#make(values);
  }

  /** False if the state does not fit. The group then has none. */
  put(group: number, state: unknown): boolean {
    if (!isLiteral(state)) return false;
    const names = this.#names;
    const first = group * names.length;
    if (this.#numbers.length < first + names.length)
      this.#numbers = grown(this.#numbers, first + names.length);
    let count = 0;
    for (const name in state) {
      const value = state[name];
      if (name !== names[count] || typeof value !== "number") return false;
      this.#numbers[first + count++] = value;
    }
    return count === names.length;
  }
}

function isLiteral(state: unknown): state is Record<string, unknown> {
  return (
    typeof state === "object" && state !== null && Object.getPrototypeOf(state) === Object.prototype
  );
}
