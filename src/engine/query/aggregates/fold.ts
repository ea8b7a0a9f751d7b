/** `fold`: an aggregate of the user's. Its states travel as records. */

import type { FoldNode, MeasureNode, Site } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import { SheafError } from "../../../base/error.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { UNKNOWN } from "../../../types/data-type.ts";
import type {
  Accumulator,
  AggregateContext,
  AggregateFunction,
  StateReader,
  StateWriter,
} from "./aggregate.ts";
import { FlatStates } from "./values/flat-states.ts";

export const fold: AggregateFunction = {
  takes: "values",
  isOrderSensitive: true,
  callsUser: true,
  resultType: () => UNKNOWN,
  accumulator: (measure, context) => new UserFold(measure, context),
};

/** A state takes more on the heap than encoded, and may double until it is measured again. */
const SIZE_FACTOR = 4;
/** The states of fewer groups are as fast on the heap. */
const FLAT_GROUPS_MIN = 1024;

class UserFold implements Accumulator {
  extraBytes = 0;
  readonly #fold: FoldNode;
  readonly #site: Site;
  readonly #copier: AggregateContext["copier"];
  readonly #onAlive: () => void;
  readonly #stateFields: AggregateContext["stateFields"];
  #states: unknown[] = [];
  /** The groups without values. `merge` gets no state of `start`. */
  readonly #empty = new Set<number>();
  /** While this is set, it has all states. */
  #flat: FlatStates | undefined;
  #groups = 0;
  /** For each group: how often its state was no number, and its size when that was measured. */
  #counts = new Int32Array(16);
  #sizes = new Int32Array(16);

  constructor({ fold, site }: MeasureNode, { copier, onAlive, stateFields }: AggregateContext) {
    this.#fold = fold!;
    this.#site = site;
    this.#copier = copier;
    this.#onAlive = onAlive;
    this.#stateFields = stateFields;
  }

  check(value: unknown): void {
    this.#copier.check(this.#added(this.#fold.start(), value), this.#site);
  }

  start(group: number): void {
    if (group === 0) {
      this.#states = [];
      this.#flat = undefined;
      this.extraBytes = 0;
      if (this.#empty.size > 0) this.#empty.clear();
      this.#onAlive();
    } else if (group === FLAT_GROUPS_MIN) this.#flatten();
    this.#groups = group + 1;
    this.#counts = grown(this.#counts, group + 1);
    this.#sizes = grown(this.#sizes, group + 1);
    this.#counts[group] = this.#sizes[group] = 0;
    this.#put(group, this.#fold.start());
    if (this.#flat) this.extraBytes += this.#flat.stateBytes;
  }

  leaveEmpty(group: number): void {
    this.#empty.add(group);
  }

  #flatten(): void {
    this.#flat = this.#stateFields && FlatStates.of(this.#states, this.#stateFields);
    if (this.#flat) noteFastPath("flat states", this.#states.length);
  }

  #stateOf(group: number): unknown {
    return this.#flat === undefined ? this.#states[group] : this.#flat.at(group);
  }

  #put(group: number, state: unknown): void {
    const flat = this.#flat;
    if (flat !== undefined) {
      if (flat.put(group, state)) return;
      this.#states = Array.from({ length: this.#groups }, (_, at) => flat.at(at));
      this.#flat = undefined;
    }
    this.#states[group] = state;
  }

  /** The state may keep the value, so it gets a copy that is no slice of the input. */
  #added(state: unknown, value: unknown, isOwn?: boolean): unknown {
    const own = isOwn || typeof value === "number" ? value : this.#copier.copy(value, this.#site);
    return this.#returned("add", state, this.#fold.add(state, own));
  }

  #returned(name: string, before: unknown, state: unknown): unknown {
    if (state !== undefined || before === undefined) return state;
    const message = `The ${name}() of of.fold() returned undefined. Return the state, even if it was changed in place.`;
    throw errorAt(this.#site, new SheafError("VALUE_INVALID", message));
  }

  add(group: number, value: unknown, isOwn?: boolean): void {
    const state = this.#added(this.#stateOf(group), value, isOwn);
    this.#put(group, state);
    if (typeof state === "number" || this.#flat !== undefined) return;
    const count = ++this.#counts[group]!;
    if ((count & (count - 1)) !== 0) return;
    const size = this.#copier.check(state, this.#site);
    this.extraBytes += SIZE_FACTOR * (size - this.#sizes[group]!);
    this.#sizes[group] = size;
  }

  write(group: number, to: StateWriter): void {
    if (this.#empty.has(group)) to.none();
    else to.value(this.#stateOf(group), this.#site);
  }

  merge(from: StateReader): void {
    if (from.skipsNone?.()) return;
    const [old, state] = [this.#states[0], from.value()];
    const isFirst = this.#counts[0]!++ === 0;
    this.#states[0] = isFirst ? state : this.#returned("merge", old, this.#fold.merge(old, state));
  }

  finish(): unknown {
    return this.#finished(this.#states[0]);
  }

  snapshot(): unknown {
    const state = this.#states[0];
    return this.#finished(typeof state === "number" ? state : this.#copier.copy(state, this.#site));
  }

  #finished(state: unknown): unknown {
    return this.#fold.finish ? this.#fold.finish(state) : state;
  }
}
