/**
 * The hash table of a partial aggregate. Kernels fold columns into its states, and write them as
 * accumulators do. A group's key in the table is its values as a record has them. What kernels
 * cannot fold, such as the least string, goes to the accumulators (`group-numbers.ts`).
 */

import { ExactSum } from "../../../../api/aggregates/exact-sum.ts";
import { type Column, valueAt } from "../../../../api/batch.ts";
import { dateAt } from "../../../../base/fine-date.ts";
import { code as choices } from "../../../../kernels/generated/choices.ts";
import { code } from "../../../../kernels/generated/measures.ts";
import { GroupTable, shareOf } from "../../../../kernels/group-table.ts";
import { LIST, RESTS } from "../../../../kernels/row-lists.ts";
import type { MemoryArea } from "../../../../kernels/slot-memory.ts";
import { type Decimal, EXACT_POWERS } from "../../../../types/decimal.ts";
import type { Accumulator, Kernel } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { EncodedValues } from "../../aggregates/values/best-values.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { KeyCodes } from "../batches/key-codes.ts";
import type { RowBytes, RowPlan } from "../batches/row-bytes.ts";
import type { FlowTask } from "../flow-task.ts";
import { groupsRoomOf, tableBytesOf } from "../shuffle/channel.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { accumulatorsOf } from "./accumulators.ts";
import type { Choice } from "./encoded-choices.ts";
import { GroupNumbers } from "./group-numbers.ts";
import { givesOwnValues } from "./input-values.ts";
import {
  accumulates,
  BIGINTS,
  doublesOf,
  exactOf,
  initialOf,
  type LogKind,
  offsetsOf,
  SCALE_RANK,
  STEP,
  STEPS,
  type StateForm,
  safeSumAt,
  sentStepsOf,
  stepsOf,
  type TableStates,
  writeSteps,
} from "./state-layout.ts";
import { type SentMeasure, StateSender } from "./state-sender.ts";
import { type LoggedColumn, logsOf, roomForLogs, type ValueLog } from "./value-log.ts";

type Keys = Column | RowPlan;
type Functions = Record<Kernel | "encoded" | "addNaNs", (...numbers: number[]) => number>;

const { COUNT, CHOSEN, SUM } = STEP;
const MEASURES_MAX = 256;
/** Each change empties the table. */
const TYPE_CHANGES_MAX = 8;
/** Sums that doubles cannot hold take about 200 bytes each. */
const RESTS_MAX = 20_000;

export class GroupStates {
  readonly table: GroupTable;
  readonly codes: KeyCodes;
  /** For each measure that holds its values, if there is room. */
  readonly logs: readonly (ValueLog | undefined)[];
  readonly #task: FlowTask;
  readonly #operator: OperatorOf<"aggregate">;
  readonly #sender: StateSender;
  readonly #rows: RowBytes;
  readonly #functions: Functions;
  readonly #doubles: Float64Array;
  readonly #offsets: readonly number[];
  /** By the address of a sum: what its doubles cannot hold. */
  readonly #rests = new Map<number, ExactSum>();
  readonly #accumulators: readonly (Accumulator | undefined)[];
  /** For each `min` and `max`: what its state in the table is, once that has got a value. */
  readonly #kinds: ("number" | "date" | undefined)[] = [];
  readonly #memory: TableStates;
  #forms: readonly StateForm[] = [];
  #areMixed: readonly boolean[] = [];
  /** The measures whose accumulators have got values since the table was empty. */
  readonly #fed = new Set<number>();
  readonly #numbers: GroupNumbers;
  /** Whether the order of the records matters beyond that of the entries. */
  readonly #seesOrder: boolean;
  /** The `keyTypesOf` of all keys in the table. If they have one, no group has two entries. */
  #keyTypes: string | undefined;
  /** How often the keys have changed from having such types to having none, or others. */
  #typeChanges = 0;

  private constructor(
    task: FlowTask,
    operator: OperatorOf<"aggregate">,
    writer: ChannelWriter,
    [rows, table, logsRoom]: readonly [RowBytes, GroupTable, MemoryArea | undefined],
  ) {
    this.table = table;
    this.codes = new KeyCodes(table, rows);
    this.#task = task;
    this.#operator = operator;
    this.#rows = rows;
    this.#functions = rows.memory.kernel<Functions>(code)!;
    this.#doubles = new Float64Array(rows.memory.buffer);
    this.#memory = { bytes: rows.bytes, doubles: this.#doubles, rests: this.#rests };
    this.#accumulators = accumulatorsOf(task, operator, writer).map((accumulator, index) =>
      accumulates(operator.measures[index]!.kind) ? accumulator : undefined,
    );
    const parts = { operator, writer, rows, table, accumulators: this.#accumulators };
    this.#sender = new StateSender(parts);
    this.#numbers = new GroupNumbers(parts, this.#sender);
    // Entries are sent in the order of their first records, which is enough for `first`.
    const others = operator.measures.filter(({ kind }) => kind !== "first" && accumulates(kind));
    this.#seesOrder = others.some(({ kind }) => AGGREGATES[kind].isOrderSensitive);
    this.#offsets = offsetsOf(operator.measures);
    this.logs = logsRoom ? logsOf(parts, logsRoom) : [];
  }

  /** Undefined if it has no room. */
  static of(
    task: FlowTask,
    operator: OperatorOf<"aggregate">,
    writer: ChannelWriter,
    rows: RowBytes,
    parts: number,
  ): GroupStates | undefined {
    const { measures } = operator;
    if (measures.length > MEASURES_MAX) return undefined;
    const initial = measures.flatMap(({ kind }) => initialOf(kind));
    if (measures.some(({ kind }) => accumulates(kind))) initial.push(0);
    const room = shareOf(groupsRoomOf(task, writer, rows.memory), 0, parts);
    const logsRoom = roomForLogs(operator, room);
    const table = GroupTable.of({ ...room, end: logsRoom?.start ?? room.end }, initial);
    return table && new GroupStates(task, operator, writer, [rows, table, logsRoom]);
  }

  /** Whether the state of a `min` or a `max` in the table takes such values. */
  takes(measure: number, kind: "number" | "date"): boolean {
    this.#kinds[measure] ??= kind;
    return this.#kinds[measure] === kind;
  }

  /**
   * Sends the states if the next rows might not fit, or have other `forms`, by measure. `areMixed`
   * marks the sums of `MixedDecimals`. It overwrites the lists and the slots.
   */
  makeRoom(
    forms: readonly StateForm[] = [],
    keyTypes?: string,
    areMixed: readonly boolean[] = [],
  ): void {
    const types = this.#seesOrder && this.#typeChanges < TYPE_CHANGES_MAX ? keyTypes : undefined;
    if (types !== this.#keyTypes) {
      this.send();
      this.#keyTypes = types;
      this.#typeChanges++;
    }
    this.#numbers.joinsEntries = this.#seesOrder && types === undefined;
    const hasOtherForms = this.#offsets.some(
      (_, at) => forms[at] !== this.#forms[at] || !areMixed[at] !== !this.#areMixed[at],
    );
    const isFull =
      this.#rests.size > RESTS_MAX ||
      this.logs.some((it) => it?.isFull) ||
      this.#numbers.sizeBytes > tableBytesOf(this.#task);
    if (this.table.isFull() || this.table.isStale || isFull || hasOtherForms) this.send();
    [this.#forms, this.#areMixed] = [forms, areMixed];
  }

  /**
   * Folds the rows that were just looked up. `columns` has the address of each measure's
   * numbers: 0 to count all rows, and undefined for none. `others` has the columns for the
   * accumulators. Row 0 has the ordinal `base`.
   */
  fold(
    rows: number,
    count: number,
    columns: readonly (number | undefined)[],
    others: readonly (Column | undefined)[],
    base = 0,
  ): void {
    this.table.noteHits(count);
    if (others.some(Boolean)) this.#foldPlainly(rows, count, others, base);
    for (const [index, { kind }] of this.#operator.measures.entries()) {
      const [offset, values] = [this.#offsets[index]!, columns[index]];
      if (values === undefined) continue;
      const kernel = AGGREGATES[kind].kernel!;
      if (STEPS[kernel].length === 1) {
        this.#functions[kernel](count, LIST.entries, offset, rows, values);
        continue;
      }
      this.addToSums(index, rows, count, values);
      if (kernel !== "squares") continue;
      const squares = offset + 8 * (COUNT + SUM);
      this.#addRests(this.#functions.squares(count, LIST.entries, squares, rows, values, RESTS));
    }
  }

  addToSums(measure: number, rows: number, count: number, values: number): void {
    const offset = this.#offsets[measure]!;
    this.#addRests(this.#functions.sum(count, LIST.entries, offset, rows, values, RESTS));
  }

  /** `flags` is the address of the `oddFlags` of the rows that have NaN. */
  addNaNs(measure: number, rows: number, count: number, flags: number): void {
    this.#functions.addNaNs(count, LIST.entries, this.#offsets[measure]!, rows, flags);
  }

  /** `ranks` is the address of their `ranksOfScales`. */
  foldScales(measure: number, rows: number, count: number, ranks: number): void {
    this.#functions.most(count, LIST.entries, this.#offsets[measure]!, rows, ranks);
  }

  /** Adds the values of the rows that were just looked up. */
  log(first: number, count: number, values: LoggedColumn): void {
    values.add(this.#numbers.entriesOfRows(count), first, count);
  }

  /** Chooses among those values, if they are short. */
  choose(measure: number, rows: number, count: number, choice: Choice): void {
    const { values, keys, areLongs, mayLack } = choice;
    const { kind, end } = this.#operator.measures[measure]!;
    const order = [AGGREGATES[kind].chooses!, Number(end === "last")];
    const places = [LIST.entries, this.#offsets[measure]!, rows, keys, +areLongs, +mayLack];
    values.write(rows, count);
    this.#rows.memory
      .kernel<Functions>(choices)!
      .encoded(count, ...places, ...order, LIST.starts, LIST.ends);
  }

  /** The same for any values. Without keys, the order of the rows decides. */
  keepBest(measure: number, first: number, count: number, values: RowPlan, by?: Keys): void {
    const [best, groups] = [this.#accumulators[measure]!.best!, this.#numbers.ofRows(count)];
    const [rows, chosen] = [this.#listAt(first, count), this.#listAt(LIST.chosen, count)];
    const keys = by && "write" in by ? this.#encoded(by, first, count) : by;
    const found = best.choose(groups, this.#numbers.count, keys, rows, chosen);
    if (found > 0) best.keep(groups, this.#encoded(values, LIST.chosen, found));
    this.#fed.add(measure);
  }

  #encoded(values: RowPlan, first: number, count: number): EncodedValues {
    values.write(first, count);
    const [starts, ends] = [this.#listAt(LIST.starts, count), this.#listAt(LIST.ends, count)];
    return { bytes: this.#rows.bytes, starts, ends };
  }

  #listAt(address: number, count: number): Int32Array {
    return this.#rows.words.subarray(address >> 2, (address >> 2) + count);
  }

  #foldPlainly(
    first: number,
    count: number,
    columns: readonly (Column | undefined)[],
    base: number,
  ): void {
    const groups = this.#numbers.ofRows(count);
    const rows = this.#listAt(first, count);
    for (const [index, column] of columns.entries()) {
      const accumulator = this.#accumulators[index];
      if (column === undefined) continue;
      this.#fed.add(index);
      const { callsUser } = AGGREGATES[this.#operator.measures[index]!.kind];
      const isOwn = givesOwnValues(column);
      for (let i = 0; i < count; i++) {
        if (callsUser) this.#task.progress.blame(base + rows[i]!);
        accumulator!.add(groups[i]!, valueAt(column, rows[i]!), isOwn);
      }
    }
  }

  #addRests(end: number): void {
    for (let at = RESTS / 8; at < end / 8; at += 2) {
      const sum = this.#doubles[at]!;
      if (!this.#rests.has(sum)) this.#rests.set(sum, new ExactSum());
      this.#rests.get(sum)!.add(this.#doubles[at + 1]!);
    }
  }

  /** Sends all states, in the order of their groups' first records, and empties the table. */
  send(): void {
    const { table } = this;
    if (table.count === 0) return;
    const counters = this.#task.context.task;
    counters.COMBINE_INPUT_RECORDS += table.keys;
    counters.COMBINE_OUTPUT_RECORDS += table.count;
    const measures = this.#operator.measures.map(({ kind }, index): SentMeasure => {
      const [log, rest] = [this.logs[index], this.#accumulators[index]];
      if (log && this.#forms[index]) return log.orderByGroup(this.#forms[index] as LogKind);
      const hasRests = this.#rests.size > 0 && stepsOf(kind).length > 1;
      const isUsual = !this.#fed.has(index) && !hasRests;
      const steps = isUsual
        ? sentStepsOf(kind, this.#forms[index], this.#kinds[index], this.#areMixed[index])
        : undefined;
      return { steps, doubles: doublesOf(kind), write: this.#writerOf(index), rest };
    });
    this.#sender.sendAll(measures);
    table.clear();
    for (const log of this.logs) log?.clear();
    this.#fed.clear();
    this.#rests.clear();
    this.#numbers.clear();
  }

  #writerOf(measure: number): SentMeasure["write"] {
    const [{ kind }, doubles] = [this.#operator.measures[measure]!, this.#doubles];
    const [offset, form, steps] = [this.#offsets[measure]!, this.#forms[measure], stepsOf(kind)];
    const [isDate, { statesBytes }] = [this.#kinds[measure] === "date", this.table];
    if (typeof form === "number") {
      const isMixed = this.#areMixed[measure];
      const exact = accumulatorsOf(this.#task, this.#operator)[measure]!;
      return (entry, to) => {
        const at = (entry + offset) / 8;
        const scale = isMixed ? Math.floor(doubles[at]! / SCALE_RANK) - 1 : form;
        const hasDigits = exact.writeDigits && scale >= (isMixed ? 0 : BIGINTS);
        const digits = hasDigits ? safeSumAt(this.#memory, at) : undefined;
        if (digits !== undefined)
          return exact.writeDigits!(digits / EXACT_POWERS[form - scale]!, scale, to);
        const value = exactOf(this.#memory, at, kind, form);
        exact.start(0);
        if (!isMixed || value === undefined) exact.add(0, value);
        else exact.add(0, scale < 0 ? 0 : (value as Decimal).round(scale));
        exact.write(0, to);
      };
    }
    const accumulator = this.#fed.has(measure) ? this.#accumulators[measure] : undefined;
    return (entry, to) => {
      const at = (entry + offset) >> 3;
      // A measure without steps has given each group a number.
      const group = accumulator ? doubles[(entry + statesBytes) >> 3]! - 1 : -1;
      if (group < 0) return writeSteps(to.bytes, this.#memory, at, steps, isDate);
      const chosen = steps[0] === CHOSEN ? doubles[at]! : Number.NaN;
      if (!Number.isNaN(chosen)) accumulator!.add(group, isDate ? dateAt(chosen) : chosen);
      accumulator!.write(group, to);
    };
  }
}
