/**
 * The reduce side of `groupBy` before `flatMap` and `take`. A value of the shuffle is one record
 * (`groups.ts`) or a list of them (`listed-groups.ts`). Records are decoded one at a time, so a
 * group need not fit in memory.
 */

import { type Site, WARN } from "../../../../api/dataset/nodes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { rowMaker } from "../../../../formats/rows/make-row.ts";
import { isSwitchedOff } from "../../../../kernels/slot-memory.ts";
import { getterOf } from "../../physical/graph-builder.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { CONTINUED } from "../aggregate/accumulators.ts";
import { type AskedPlaces, askedPlacesOf } from "../encoding/asked-date.ts";
import { RecordCopier, readNumber } from "../encoding/record-decoder.ts";
import { TAG } from "../encoding/record-format.ts";
import { type FlowTask, scopeOf } from "../flow-task.ts";
import { iterableOf } from "../narrow.ts";
import type { ChannelReducer } from "../shuffle/channel.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import { withSides } from "../sides.ts";
import { firstRecordsInBatches } from "../sort/sort.ts";
import { SinglePass } from "./single-pass.ts";

/** The first byte of a list. No record and no key begins with it. */
export const LISTED: number = TAG.chunk;

const NO_LENGTH =
  "The records of a group are no array, so their length is undefined. Make one: const all = [...records].";

type Warn = (message: () => string) => void;

/** What is the same for all groups. */
interface Reading {
  readonly operator: OperatorOf<"groups">;
  readonly progress: FlowTask["progress"];
  readonly warn: Warn;
  readonly asked: AskedPlaces | undefined;
}

export async function groupReducer(
  task: FlowTask,
  operator: OperatorOf<"groups">,
): Promise<ChannelReducer> {
  const { grouping, each, site } = operator;
  const { names } = grouping;
  const scope = await withSides({ count: task.context.count }, task, operator.sides);
  const makeKey = rowMaker(names ?? []);
  const copier = new RecordCopier();
  const [getters, fields] = [names?.map(getterOf) ?? [], [] as unknown[]];
  const keyOf = (record: unknown): object => {
    for (let at = 0; at < getters.length; at++) {
      const value = getters[at]!(record);
      // A function may change its key, which must not show in the first record.
      const isShared = typeof value === "object" && typeof each === "function";
      fields[at] = isShared ? copier.copy(value, site) : value;
    }
    return makeKey(fields);
  };
  const warn = scopeOf(task, site)[WARN]!;
  const { asked, lists } = standInsOf(task, operator);
  const reading = { operator, progress: task.progress, warn, asked };
  let records: GroupRecords | undefined;
  let key: unknown;
  return {
    callsUser: typeof each === "function",
    key: () => key,
    ...(typeof each === "number"
      ? { reduceBatch: firstRecordsInBatches(each, !names) }
      : { skipRest: () => records?.skipRest() }),
    passesAll: each === Number.POSITIVE_INFINITY && names !== undefined,
    reduce(groups) {
      records?.close();
      groups.next();
      const isListed = skips(groups, LISTED);
      const given = names ? isListed && makeKey(names.map(() => groups.read())) : groups.read();
      records = new GroupRecords(groups, reading, isListed ? lengthOfList(groups) : 1);
      key = given || keyOf(records.first);
      if (typeof each === "number") return records;
      return iterableOf(each(key, lists ? records.toArray() : records, scope), site);
    },
  };
}

/**
 * The places at which the function cannot tell an `AskedDate` from a date, and whether it may get an
 * array, which V8 spreads several times as fast as an iterator. A key is taken from a record.
 */
function standInsOf({ graph, watcher }: FlowTask, { each, grouping }: OperatorOf<"groups">) {
  const isPlain = graph.isOptimized === false || watcher || isSwitchedOff();
  const use = typeof each === "number" || isPlain ? undefined : graph.tracedUses.get(each);
  const paths = use?.asked?.filter(([name]) => !grouping.names?.includes(name!)) ?? [];
  if (paths.length > 0) noteFastPath("asked dates", paths.length);
  if (use?.lists) noteFastPath("groups as arrays", 1);
  return { asked: paths.length > 0 ? askedPlacesOf(paths) : undefined, lists: use?.lists === true };
}

/** Moves past this byte, if it is the next one. */
function skips({ value }: ShuffleGroups, byte: number): boolean {
  const isNext = value.bytes[value.position] === byte;
  if (isNext) value.position++;
  return isNext;
}

/** Each of its records counts as one of the shuffle. */
function lengthOfList(groups: ShuffleGroups): number {
  const length = readNumber(groups.value);
  groups.source.records += length - 1;
  return length;
}

class GroupRecords extends SinglePass {
  readonly first: unknown;
  readonly #groups: ShuffleGroups;
  readonly #reading: Reading;
  readonly #count: number;
  #taken = 0;
  /** How many records the current value still has. */
  #left: number;

  constructor(groups: ShuffleGroups, reading: Reading, left: number) {
    super();
    const { each } = reading.operator;
    this.#groups = groups;
    this.#reading = reading;
    this.#count = typeof each === "number" ? each : Number.POSITIVE_INFINITY;
    this.#left = left;
    this.#moves();
    this.first = this.#read();
  }

  protected get site(): Site {
    return this.#reading.operator.site;
  }

  /** It does not throw, since libraries ask any collection. */
  get length(): undefined {
    return void this.#reading.warn(() => NO_LENGTH);
  }

  /** Only a function calls it, whose group has no `#count`. */
  override toArray(): unknown[] {
    this[Symbol.iterator]();
    const all = this.#taken++ === 0 ? [this.first] : [];
    while (this.#moves()) all.push(this.#read());
    this.state = "ended";
    return all;
  }

  close(): void {
    this.state = "closed";
  }

  skipRest(): void {
    this.#left = 0;
    while (this.#groups.next()) this.#skipHead();
  }

  next(): IteratorResult<unknown, undefined> {
    if (this.state === "closed") throw this.misuse("were read after the next group had begun.");
    this.#reading.progress.showAlive();
    const done = this.#taken === this.#count || (this.#taken > 0 && !this.#moves());
    if (done) this.state = "ended";
    const value = done ? undefined : this.#taken++ === 0 ? this.first : this.#read();
    // If it comes from one literal, V8 need not make the object.
    return { done, value } as IteratorResult<unknown, undefined>;
  }

  #read(): unknown {
    return this.#groups.readAsked(this.#reading.asked);
  }

  /** Moves before the next record; false if there is none. */
  #moves(): boolean {
    while (this.#left === 0) {
      if (!this.#groups.next()) return false;
      this.#left = this.#skipHead();
    }
    this.#left--;
    return true;
  }

  /** Moves past what a value has before its records, and returns their number. */
  #skipHead(): number {
    const [groups, { names }] = [this.#groups, this.#reading.operator.grouping];
    if (!skips(groups, LISTED)) {
      if (names === undefined) groups.skipValue();
      return 1;
    }
    const values = skips(groups, CONTINUED) ? 1 : (names?.length ?? 1);
    for (let i = 0; i < values; i++) groups.skipValue();
    return lengthOfList(groups);
  }
}
