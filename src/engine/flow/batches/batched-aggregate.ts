/**
 * The fast path of `aggregate` in a map task, for measures of numbers. A generated function puts
 * each record's key and values into a batch. A full batch is looked up in the table, and folded
 * column by column. The states go through the shuffle as those of the plain path do.
 *
 * What always holds: the states of a group are sent in the order of its records. A record that no
 * batch can hold goes to the plain path: alone if no batch ever holds its group, and otherwise with
 * all records after it.
 */

import { compiled } from "../../../base/compiled.ts";
import { rowMaker } from "../../../formats/rows/make-row.ts";
import { isSwitchedOff } from "../../../kernels/slot-memory.ts";
import type { Getter, OperatorOf } from "../../graph/operators.ts";
import { writeKey } from "../encoding/keys.ts";
import type { FlowTask, Push, Sink } from "../flow-task.ts";
import {
  AggregateSink,
  combinesLittle,
  keyLengthOf,
  STATES,
} from "../shuffle/aggregate-channel.ts";
import { tableBytesOf } from "../shuffle/channel.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { Sums } from "../shuffle/sums.ts";
import { COLUMN_FOLDS, type ColumnFold } from "./column-folds.ts";
import { GroupTable } from "./group-table.ts";
import { BATCH_ROWS, KEY_VALUES_MAX, KeyBatch, NEVER, UNLIKE } from "./key-batch.ts";

/** About the size of an `ExactSum`. */
const REST_BYTES = 200;

export function aggregateSink(
  task: FlowTask,
  operator: OperatorOf<"aggregate">,
  writer: ChannelWriter,
): Sink {
  const plain = new AggregateSink(task, operator, writer);
  const isNumeric = operator.measures.every(({ kind }) => kind in COLUMN_FOLDS);
  const fits = isNumeric && keyLengthOf(operator) <= KEY_VALUES_MAX && !isSwitchedOff();
  return fits ? new BatchedAggregate(task, operator, writer, plain) : plain;
}

class BatchedAggregate implements Sink {
  readonly push: Push;
  readonly #task: FlowTask;
  readonly #operator: OperatorOf<"aggregate">;
  readonly #writer: ChannelWriter;
  readonly #plain: AggregateSink;
  readonly #keys = new KeyBatch();
  readonly #folds: readonly { fold: ColumnFold; offset: number; column: Float64Array }[];
  readonly #table: GroupTable;
  readonly #sums = new Sums();
  /** The generated function reads `isOver`. */
  readonly #state = { isOver: false };
  #records = 0;

  constructor(
    task: FlowTask,
    operator: OperatorOf<"aggregate">,
    writer: ChannelWriter,
    plain: AggregateSink,
  ) {
    this.#task = task;
    this.#operator = operator;
    this.#writer = writer;
    this.#plain = plain;
    const initial: number[] = [];
    this.#folds = operator.measures.map(({ kind }) => {
      const fold = COLUMN_FOLDS[kind]!;
      const offset = initial.push(...fold.initial) - fold.initial.length;
      return { fold, offset, column: new Float64Array(BATCH_ROWS).fill(1) };
    });
    this.#table = new GroupTable(initial);
    this.push = this.#generated(operator.picked.values, false) ?? plain.push;
  }

  check(row: unknown): void {
    this.#plain.check(row);
  }

  fused(getters: readonly Getter[]): Push | undefined {
    return this.#generated(getters, true);
  }

  /** With `isFused`, the function takes records, and the plain path gets their values as a row. */
  #generated(getters: readonly Getter[], isFused: boolean): Push | undefined {
    const { id, grouping, measures } = this.#operator;
    const keyLength = keyLengthOf(this.#operator);
    const indices = getters.map((_, index) => index);
    const refuse = (why: string) =>
      `return refuse(${why}, ${isFused ? `[${indices.map((i) => `v${i}`)}]` : "row"});`;
    const put = grouping?.names === undefined ? "putFields" : "put";
    const lines = indices.map((i) => {
      const measure = measures[i - keyLength];
      if (measure === undefined) return `if ((at = keys.${put}(v${i}, at)) < 0) ${refuse("at")}`;
      if (measure.by === undefined) return "";
      const cell = `c${i - keyLength}[keys.rows]`;
      const taken =
        measure.kind === "count"
          ? `if (typeof v${i} === "boolean") ${cell} = v${i} ? 1 : 0;`
          : `if (typeof v${i} === "number" && v${i} === v${i}) ${cell} = v${i};
             else if (v${i} === undefined || v${i} === null) ${cell} = NaN;`;
      return `${taken} else ${refuse(String(UNLIKE))}`;
    });
    // The id gives each operator a function of its own, in which V8 sees one callee at each call.
    const code = `return function aggregate${id}(row) {
      ${indices.map((i) => `const v${i} = get${i}(row);`).join(" ")}
      if (state.isOver) ${refuse(String(NEVER))}
      let at = keys.starts[keys.rows];
      ${lines.join("\n")}
      if (keys.endRow(at)) foldBatch();
    };`;
    const given = {
      keys: this.#keys,
      state: this.#state,
      foldBatch: () => this.#foldBatch(),
      refuse: (why: number, row: unknown) => this.#refuse(why, row),
      ...Object.fromEntries(getters.map((get, i) => [`get${i}`, get])),
      ...Object.fromEntries(this.#folds.map(({ column }, i) => [`c${i}`, column])),
    };
    return compiled<(...values: unknown[]) => Push>(
      Object.keys(given),
      code,
    )?.(...Object.values(given));
  }

  #refuse(why: number, row: unknown): void {
    if (why === UNLIKE) {
      this.#foldBatch();
      this.#send();
      this.#state.isOver = true;
    }
    this.#plain.push(row);
  }

  #foldBatch(): void {
    const [table, sums, { rows }] = [this.#table, this.#sums, this.#keys];
    table.lookUp(this.#keys);
    sums.pairs = table.states;
    const batch = { rows, entries: table.entries, sums };
    for (const { fold, offset, column } of this.#folds) fold.fold(batch, offset, column);
    this.#keys.rows = 0;
    this.#records += rows;
    const isFull = table.sizeBytes + REST_BYTES * sums.rests.size > tableBytesOf(this.#task);
    if (!isFull) return;
    if (combinesLittle(table.count, this.#records)) {
      this.#state.isOver = true;
      this.#plain.shrink();
    }
    this.#send();
  }

  #send(): void {
    const [writer, sums, counters] = [this.#writer, this.#sums, this.#task.context.task];
    const { site } = this.#operator;
    const { names } = this.#keys;
    const makeKey = names && rowMaker(names);
    counters.COMBINE_INPUT_RECORDS += this.#records;
    counters.COMBINE_OUTPUT_RECORDS += this.#table.count;
    this.#table.drain((entry, values) => {
      const key = makeKey === undefined ? values : [makeKey(values)];
      writer.begin();
      for (const value of key) writeKey(writer.key, value, site);
      writer.endGroup();
      writer.key.writeByte(STATES);
      for (const value of key) writer.encoder.write(writer.value, value, site);
      for (const { fold, offset } of this.#folds) fold.write(sums, entry + offset, writer.value);
      writer.send();
    });
    sums.rests.clear();
    this.#records = 0;
  }

  finish(): void {
    this.#foldBatch();
    this.#send();
    this.#plain.finish();
  }
}
