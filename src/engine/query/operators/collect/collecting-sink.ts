/**
 * Stands before a shuffle, a stored result, a broadcast join or an output, and makes batches of the
 * records that come one by one: from a `flatMap`, an opaque function, a function of groups. A
 * record of another layout goes to the sink as it is, after those that were collected.
 *
 * What always holds: the sink cannot refuse a collected record, which no message could name any
 * more without `NotedOrdinals`. A sink refuses a value for its type or its size, and it has taken
 * each type as a record.
 */

import { type Batch, rowRange, valueAt } from "../../../../api/batch.ts";
import { FoundWords } from "../../../../api/words/found-words.ts";
import { ownCopy } from "../../../../base/compiled.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { Returned } from "../../expressions/uses.ts";
import type { Graph, Operator, OperatorOf, Picked } from "../../physical/operators.ts";
import { asBatch, asColumn } from "../batches/columns.ts";
import type { Push, Sink } from "../flow-task.ts";
import { CollectedRows, type NotedOrdinals, type Picking } from "./collected-rows.ts";
import { isNested, layoutOf } from "./layout.ts";

/** With more, the records have no common layout. One that adds a shape or a null counts a third. */
const LAYOUTS_MAX = 8;
const LAYOUT_CHARS_MAX = 4096;
/** To send a batch costs about as much as collecting this many records saves. */
const BATCH_COST = 256;
/** It stops collecting when that has cost so much more than it has saved. */
const LOSS_MAX = 64 * BATCH_COST;

export type BatchSink = Sink & Required<Pick<Sink, "takeBatch">>;

/** Collected batches have no ordinals, so no function of the user's may get their rows. */
export function takesCollected(sink: Sink): sink is BatchSink {
  return sink.takeBatch !== undefined && !sink.callsUser;
}

export interface Reading {
  readonly id: number;
  readonly port: number;
  /** The fields that the sink reads by name, and whether it reads nothing else. */
  readonly fields: readonly string[];
  readonly isNarrow: boolean;
}

export function readingAll(id: number): Reading {
  return { id, port: 0, fields: [], isNarrow: false };
}

export function readingOf(
  operator: Operator & { picked: Picked | readonly Picked[] },
  port: number,
): Reading {
  const { fields, others } = operator.reads[port]!;
  const { recordIndex } = [operator.picked].flat()[port]!;
  const isNarrow = others === "none" && recordIndex === undefined;
  return { id: operator.id, port, fields: [...new Set(fields)], isNarrow };
}

export class CollectingSink implements Sink {
  readonly push: Push;
  /** What takes the records of the operator before: `push`, or the result of `picking`. */
  entry: Push;
  /** Undefined before the first layout, during a pause, and after it has stopped. */
  rows: CollectedRows | undefined;
  /** Set during a pause. */
  #paused: { readonly rows: CollectedRows | undefined } | undefined;
  readonly #noted: NotedOrdinals | undefined;
  readonly #sink: BatchSink;
  readonly #id: number;
  readonly #fields: readonly string[];
  readonly #isNarrow: boolean;
  #picking: Picking | undefined;
  /** The row that `entry` makes of a text; undefined if a function has to see the text. */
  #textRow: unknown = "";
  /** Whether `rows` has the layout of that row. */
  #takesWords = false;
  #layouts = 0;
  #loss = 0;

  constructor(sink: BatchSink, { id, port, fields, isNarrow }: Reading, noted?: NotedOrdinals) {
    this.#sink = sink;
    this.#noted = noted;
    this.#id = id;
    this.#fields = fields;
    this.#isNarrow = isNarrow;
    this.push = ownCopy(`${id} ${port}`, pushInto)(this, sink.push);
    this.entry = this.push;
  }

  /** Takes the place of `plain`, the push of the map that makes the rows. */
  picking(graph: Graph, map: OperatorOf<"map" | "flatMap" | "filter">, plain: Push): Push {
    const { returns } = graph;
    const areLiterals = map.getters!.map((get, index) => {
      if (index === map.pickers!.length) return getsBareLists(graph, map);
      const returned = returns.get(get);
      if (returned?.kind === "list") return true;
      return returned?.kind === "object" && returned.parts.every(({ name }) => name !== undefined);
    });
    this.#picking = { getters: map.getters!, areLiterals, other: this.push };
    const copies = map.pickers!.every(
      (by) => by === undefined || (typeof by === "function" && isCopy(returns.get(by))),
    );
    this.#textRow = copies ? map.getters!.map((get) => get("")) : undefined;
    this.entry = ownCopy(map.id, pickInto)(this, plain);
    return this.entry;
  }

  /** Takes all that a `flatMap` has returned in the place of `entry`, if `words` has made it. */
  wordsTaker(bypassed: { rows: number }): (results: unknown) => boolean {
    return (results) => {
      const mayTake = this.#takesWords && results instanceof FoundWords;
      const count = mayTake ? this.rows?.addWords(results) : undefined;
      bypassed.rows += count ?? 0;
      return count !== undefined;
    };
  }

  check(record: unknown): void {
    this.#sink.check(record);
  }

  /** Sends what it has, and lets records pass until `resume`. */
  pause(): void {
    this.#send();
    this.#paused ??= { rows: this.rows };
    this.rows = undefined;
  }

  resume(): void {
    this.rows ??= this.#paused?.rows;
    this.#paused = undefined;
  }

  /** Takes a record that `rows` has not taken. False if it has stopped collecting. */
  takeOther(record: unknown): boolean {
    if (this.#loss > LOSS_MAX || this.#paused) return false;
    this.#send();
    this.#sink.push(record);
    this.#loss += BATCH_COST;
    if (this.#loss > LOSS_MAX) this.rows = undefined;
    else if (this.#layouts < LAYOUTS_MAX) this.#learn(record);
    return true;
  }

  #learn(record: unknown): void {
    const [fields, before] = [this.#fields, this.rows?.layout];
    const only = this.#isNarrow ? fields : undefined;
    const layout = layoutOf(record, only, before);
    // A field that is no column may still be one that the record inherits or hides.
    const names = isNested(layout) ? layout.names : [];
    if (layout === undefined || !fields.every((name) => names.includes(name))) return;
    const [text = "", old = ""] = [layout, before].map((it) => JSON.stringify(it));
    if (text.length > LAYOUT_CHARS_MAX || text === old) return;
    this.#layouts += text.length > old.length ? 1 / 3 : 1;
    this.#takesWords =
      !this.#noted && text === JSON.stringify(layoutOf(this.#textRow, only, undefined));
    this.rows = new CollectedRows(layout, this.#id, () => this.#send(), this.#picking, this.#noted);
  }

  #send(): void {
    const count = this.rows?.count ?? 0;
    if (count === 0) return;
    const batch = asBatch(this.rows!.take(), rowRange(0, count));
    noteFastPath("collected rows", count);
    if (this.#sink.takeBatch(batch)) {
      this.#loss = Math.max(0, this.#loss - count);
      return;
    }
    const records = asColumn(batch);
    for (let row = 0; row < count; row++) this.#sink.push(valueAt(records, row));
    this.#loss += count;
    if (this.#loss > LOSS_MAX) this.rows = undefined;
  }

  takeBatch(batch: Batch, base?: number): boolean {
    this.#send();
    return this.#sink.takeBatch(batch, base);
  }

  finish(): void | Promise<void> {
    this.#send();
    return this.#sink.finish?.();
  }

  discard(): void {
    this.#sink.discard?.();
  }
}

/**
 * Whether the records of a picking map are array literals that nothing has changed. To search an
 * array for other properties costs more than to copy it.
 */
function getsBareLists(
  { operators, expressions, returns, effects }: Graph,
  map: OperatorOf<"map" | "flatMap" | "filter">,
): boolean {
  const maker = map.parents[0]!;
  const made = maker.kind === "map" ? expressions.get(maker.f) : undefined;
  return (
    maker.kind === "map" &&
    (made?.kind === "array" || returns.get(maker.f)?.kind === "list") &&
    operators.every(
      ({ id, parents }) => id === map.id || parents.every((it) => it.id !== maker.id),
    ) &&
    map.pickers!.every((by) => typeof by !== "function" || effects.get(by)?.isPure)
  );
}

/** Whether a function only returns its record, perhaps in an object or a list. */
function isCopy(returned: Returned | undefined): boolean {
  if (!returned?.isAll) return false;
  const { kind, parts } = returned;
  return parts.every(
    ({ name, path }) => path?.length === 0 && (kind !== "object" || name !== undefined),
  );
}

function pickInto(sink: CollectingSink, plain: Push): Push {
  return (record) => (sink.rows === undefined ? plain(record) : sink.rows.pick(record));
}

function pushInto(sink: CollectingSink, plain: Push): Push {
  return (record) => {
    const { rows } = sink;
    if ((rows === undefined || !rows.add(record)) && !sink.takeOther(record)) plain(record);
  };
}
