/**
 * A barrier for a server of a test. It proves that requests overlap however slow the machine is,
 * which a delay before each answer does not.
 */

/** Holds what arrives until `count` have arrived, and from then on nothing. */
export class Gathering {
  readonly #held: (() => void)[] = [];
  #missing: number;

  constructor(count: number) {
    this.#missing = count;
  }

  arrive(proceed: () => void): void {
    this.#held.push(proceed);
    if (--this.#missing > 0) return;
    for (const each of this.#held.splice(0)) each();
  }
}
