/**
 * Small plain data that may change, or a variable of the environment, as it was when a function was
 * lifted. A speculative expression takes it for a constant, and bails out once it differs.
 */

import { types } from "node:util";
import { contentsOf } from "../../../../base/contents.ts";
import { isObject } from "../expression.ts";

/** They are compared for each batch. */
const PARTS_MAX = 1024;

export class Snapshot {
  readonly #read: () => unknown;
  /**
   * Undefined after a change, even one that is undone, since a loop may have been compiled for it.
   */
  #parts: readonly unknown[] | undefined;

  constructor(read: () => unknown) {
    this.#read = read;
    this.#parts = partsOf(read());
  }

  /** Also false if the value is too large. */
  isCurrent(): boolean {
    const [then, now] = [this.#parts, this.#parts && partsOf(this.#read())];
    if (now?.length !== then?.length || now?.some((it, at) => !Object.is(it, then![at])))
      this.#parts = undefined;
    return this.#parts !== undefined;
  }
}

/** Each object with its size, its names and its values, breadth first. */
function partsOf(root: unknown): unknown[] | undefined {
  const parts: unknown[] = [root];
  for (const part of parts) {
    if (!isObject(part)) continue;
    const contents = contentsOf(part);
    if (parts.length + (contents?.length ?? 0) > PARTS_MAX) return undefined;
    parts.push(contents?.length);
    if (contents === undefined) continue;
    parts.push(...Object.keys(part), ...contents);
    if (types.isDate(part)) parts.push(part.getTime());
  }
  return parts;
}
