/** Tells which values survive V8's serialization unchanged, and so can travel as bytes. */

import { types } from "node:util";
import { contentsOf, hasNamedProperties } from "../../base/contents.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { NotCopyable } from "./module-writer.ts";
import { isObject } from "./platform.ts";

export class PlainData {
  readonly #verdicts = new Map<object, boolean>();
  readonly #objectsMax: number;
  readonly #isSpecial: (value: object) => boolean;

  /** `isSpecial` picks objects that only look like data. */
  constructor(isSpecial: (value: object) => boolean, objectsMax: number) {
    this.#objectsMax = objectsMax;
    this.#isSpecial = isSpecial;
  }

  /** All objects that were looked at. */
  get objects(): Iterable<object> {
    return this.#verdicts.keys();
  }

  /** False for a value on a cycle. */
  includes(value: unknown): boolean {
    if (!isObject(value)) return typeof value !== "symbol";
    let verdict = this.#verdicts.get(value);
    if (verdict !== undefined) return verdict;
    if (this.#verdicts.set(value, false).size > this.#objectsMax)
      throw new NotCopyable(`it holds more than ${withCommas(this.#objectsMax)} objects`);
    const contents = this.#isSpecial(value) ? undefined : contentsOf(value);
    verdict = contents?.every((each) => this.includes(each)) ?? false;
    if (verdict && types.isTypedArray(value)) verdict = !hasNamedProperties(value);
    this.#verdicts.set(value, verdict);
    return verdict;
  }
}
