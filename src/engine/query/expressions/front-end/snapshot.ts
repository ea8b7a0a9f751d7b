/**
 * Plain data that may change, or a variable of the environment, as it was when a function was
 * lifted. A speculative expression takes it for a constant, and bails out once it differs.
 */

import { types } from "node:util";
import { contentsOf } from "../../../../base/contents.ts";
import { isObject } from "../expression.ts";

/** They are compared for each batch, which takes about 30 ns for the field of a record. */
const VALUES_MAX = 3072;
/** The item of an array takes so many times as long. */
const ITEM_COST = 3;

/** Four times as fast as `Object.getOwnPropertyDescriptor`, with the value. */
const getterOf = Reflect.get(Object.prototype, "__lookupGetter__") as (name: string) => unknown;

/** Tells whether one object is as it was. The objects within it have their own. */
type Check = () => boolean;

export class Snapshot {
  /**
   * Undefined after a change, even one that is undone, since a loop may have been compiled for it.
   */
  #checks: readonly Check[] | undefined;

  constructor(read: () => unknown) {
    this.#checks = checksOf(read);
  }

  /** Also false if the value is too large. */
  isCurrent(): boolean {
    if (!this.#checks?.every((holds) => holds())) this.#checks = undefined;
    return this.#checks !== undefined;
  }
}

function checksOf(read: () => unknown): Check[] | undefined {
  const values = [read()];
  const checks = [() => Object.is(read(), values[0])];
  let cost = 0;
  for (const value of values) {
    const contents = isObject(value) ? contentsOf(value) : undefined;
    if (!isObject(value) || contents === undefined) continue;
    cost += contents.length * (Array.isArray(value) ? ITEM_COST : 1);
    if (cost > VALUES_MAX) return undefined;
    values.push(...contents);
    const isRecord = Object.getPrototypeOf(value) === Object.prototype;
    checks.push(isRecord ? recordCheck(value as Record<string, unknown>) : containerCheck(value));
  }
  return checks;
}

function recordCheck(record: Record<string, unknown>): Check {
  const [names, values] = [Object.keys(record), Object.values(record)];
  return () => {
    if (Object.getPrototypeOf(record) !== Object.prototype) return false;
    let at = 0;
    for (const name in record) {
      const isField = name === names[at] && getterOf.call(record, name) === undefined;
      if (!isField || !Object.is(record[name], values[at++])) return false;
    }
    return at === names.length && at === Object.getOwnPropertyNames(record).length;
  };
}

function containerCheck(container: object): Check {
  const partsOf = () => {
    const contents = contentsOf(container);
    const time = types.isDate(container) && contents && container.getTime();
    return contents && [time, ...Object.keys(container), ...contents];
  };
  const then = partsOf()!;
  return () => {
    const now = partsOf();
    return now?.length === then.length && now.every((it, at) => Object.is(it, then[at]));
  };
}
