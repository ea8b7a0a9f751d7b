/**
 * The batch form of the partial aggregate (`accumulators.ts`). Of single records, a generated
 * function first collects the keys and values.
 *
 * What always holds: the states of a group are sent in the order of its records. So after a record
 * that the table cannot take, all go to the plain path, which sends its states before the next
 * batch.
 */

import { type Batch, type Column, rowRange } from "../../../../api/batch.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { compiled } from "../../../../base/compiled.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { LIST, SLICE_ROWS, SLOTS, SLOTS_BYTES } from "../../../../kernels/row-lists.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { columnOf, listOf, pickedColumns } from "../batches/columns.ts";
import { ROW_BYTES_MAX, RowBytes } from "../batches/row-bytes.ts";
import { valueParts } from "../batches/row-parts.ts";
import { RecordCopier } from "../encoding/record-decoder.ts";
import type { FlowTask, Push, Sink } from "../flow-task.ts";
import { checkGroupKey, keyColumns } from "../groups/groups.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { inputGettersOf, inputsOf, keyLengthOf } from "./accumulators.ts";
import { BatchInputs, MeasureInput } from "./batch-inputs.ts";
import { keyTypesOf } from "./encoded-choices.ts";
import { GroupStates } from "./group-states.ts";
import { heldPair, heldRecord, heldValue, UNHELD } from "./input-values.ts";
import { AggregateSink } from "./partial-rows.ts";
import { accumulates } from "./state-layout.ts";

const HELD_BYTES_MAX = SLOTS_BYTES - ROW_BYTES_MAX;

export function aggregateSink(
  task: FlowTask,
  operator: OperatorOf<"aggregate">,
  writer: ChannelWriter,
): Sink {
  const batched = batchedAggregate(task, operator, writer);
  if (batched === undefined) return new AggregateSink(task, operator, writer);
  const callsUser = operator.measures.some(({ kind }) => AGGREGATES[kind].callsUser);
  return callsUser ? inTurns(batched) : batched;
}

/** Undefined without kernels, or if one of so many `parts` of the channel's room is too small. */
export function batchedAggregate(
  task: FlowTask,
  operator: OperatorOf<"aggregate">,
  writer: ChannelWriter,
  parts = 1,
): BatchedAggregate | undefined {
  const rows = compiled([], "") === undefined ? undefined : RowBytes.current();
  const states = rows && GroupStates.of(task, operator, writer, rows, parts);
  if (rows === undefined || states === undefined) return undefined;
  const plain = new AggregateSink(task, operator, writer);
  return new BatchedAggregate({ task, operator, writer, plain, rows, states });
}

/** Single records are not held. Each form sends its states before the other gets a record. */
function inTurns(batched: BatchedAggregate): Sink {
  const { plain, states } = batched.parts;
  return {
    callsUser: true,
    check: (row) => plain.check(row),
    push(row) {
      states.send();
      plain.push(row);
    },
    takeBatch: (batch, base) => batched.takeBatch(batch, base),
    finish: () => batched.finish(),
  };
}

interface Parts {
  readonly task: FlowTask;
  readonly operator: OperatorOf<"aggregate">;
  readonly writer: ChannelWriter;
  readonly plain: AggregateSink;
  readonly rows: RowBytes;
  readonly states: GroupStates;
}

export class BatchedAggregate implements Sink {
  readonly push: Push;
  readonly parts: Parts;
  /** The records that were collected. The generated function uses all of it. */
  readonly #held = {
    count: 0,
    isOver: false,
    hasOthers: false,
    /** The length of the texts among the values. */
    chars: 0,
    copier: new RecordCopier(),
    keys: new ByteWriter(),
    ends: new Int32Array(SLICE_ROWS),
  };
  /** For each measure that has values, those of these records. */
  readonly #numbers: readonly (Float64Array | undefined)[];
  /** For each measure whose accumulator may get values that are no numbers. */
  readonly #others: readonly (unknown[] | undefined)[];
  readonly #inputs: readonly MeasureInput[];

  constructor(parts: Parts) {
    const { measures } = parts.operator;
    this.parts = parts;
    this.#numbers = measures.map(({ kind, by }) =>
      by === undefined || !(AGGREGATES[kind].kernel || AGGREGATES[kind].takes === "numbers")
        ? undefined
        : new Float64Array(SLICE_ROWS),
    );
    this.#others = measures.map(({ kind }) =>
      AGGREGATES[kind].takes !== "numbers" && accumulates(kind)
        ? new Array(SLICE_ROWS).fill(undefined)
        : undefined,
    );
    const shared = { bytes: parts.rows, states: parts.states, encoder: parts.writer.encoder };
    this.#inputs = measures.map((it, index) => new MeasureInput(it, index, shared));
    this.push = this.#generated();
  }

  check(row: unknown): void {
    this.parts.plain.check(row);
  }

  #generated(): Push {
    const { operator, plain, writer } = this.parts;
    const { id, grouping, measures, site } = operator;
    const keyLength = keyLengthOf(operator);
    const getters = [...operator.picked.values.slice(0, keyLength), ...inputGettersOf(operator)];
    const values = getters.map((_, index) => `v${index}`);
    const cells = measures.map(({ kind, key }, index) => {
      const [cell, value] = [`c${index}[held.count]`, values[keyLength + index]];
      const [other, refuse] = [`o${index}[held.count]`, "return refuse(row);"];
      const copy =
        key !== undefined
          ? "heldPair"
          : AGGREGATES[kind].takes === "values"
            ? "heldRecord"
            : "heldValue";
      const hold = `if ((${other} = ${copy}(${value}, held)) === UNHELD) ${refuse}`;
      if (this.#numbers[index] === undefined) return this.#others[index] ? hold : "";
      const taken =
        AGGREGATES[kind].takes === "conditions"
          ? `if (typeof ${value} === "boolean") ${cell} = ${value} ? 1 : NaN;`
          : `if (typeof ${value} === "number" && ${value} === ${value}) ${cell} = ${value};`;
      const others = this.#others[index] && `{ ${cell} = NaN; held.hasOthers = true; ${hold} }`;
      return `${taken} else if (${value} == null) ${cell} = NaN; else ${others ?? refuse}`;
    });
    const keys = values.slice(0, keyLength).map((value) => {
      if (grouping!.names !== undefined) return `encoder.write(held.keys, ${value}, keySite);`;
      return `if (!encoder.writeKnown(held.keys, ${value}, keySite))
        encoder.write(held.keys, checkGroupKey(${value}, keySite), keySite);`;
    });
    // The id gives each operator a function of its own, in which V8 sees one callee at each call.
    const code = `return function aggregate${id}(row) {
      ${values.map((value, i) => `const ${value} = get${i}(row);`).join(" ")}
      if (held.isOver) return plain.push(row);
      ${cells.join("\n")}
      const start = held.keys.position;
      ${keys.join(" ")}
      if (held.keys.position - start > ${ROW_BYTES_MAX}) return refuse(row);
      held.ends[held.count++] = held.keys.position;
      const bytes = held.keys.position + held.chars;
      if (held.count === ${SLICE_ROWS} || bytes > ${HELD_BYTES_MAX}) foldHeld();
    };`;
    const given = {
      ...{ held: this.#held, plain, encoder: writer.encoder, checkGroupKey },
      ...{ heldValue, heldPair, heldRecord, UNHELD },
      keySite: grouping?.site ?? site,
      foldHeld: () => this.#foldHeld(),
      refuse: (refused: unknown) => {
        this.#send();
        this.#held.isOver = true;
        plain.push(refused);
      },
      ...Object.fromEntries(getters.map((get, i) => [`get${i}`, get])),
      ...Object.fromEntries(this.#numbers.map((numbers, i) => [`c${i}`, numbers])),
      ...Object.fromEntries(this.#others.map((others, i) => [`o${i}`, others])),
    };
    return compiled<(...all: unknown[]) => Push>(Object.keys(given), code)!(
      ...Object.values(given),
    );
  }

  /** A refused record may have left a value or a key behind, also if none is held. */
  #foldHeld(): void {
    const held = this.#held;
    if (held.count > 0) this.#fold();
    for (const list of held.hasOthers || held.chars > 0 ? this.#others : []) list?.fill(undefined);
    held.count = held.chars = held.keys.position = 0;
    held.hasOthers = false;
  }

  #fold(): void {
    const { rows, states, operator } = this.parts;
    const held = this.#held;
    const { count, keys, ends } = held;
    states.makeRoom();
    rows.enter(rowRange(0, count));
    keys.bytes.copy(rows.bytes, SLOTS, 0, ends[count - 1]);
    for (let row = 0; row < count; row++) {
      rows.words[LIST.starts / 4 + row] = SLOTS + (row === 0 ? 0 : ends[row - 1]!);
      rows.words[LIST.ends / 4 + row] = SLOTS + ends[row]!;
    }
    const [columns, others]: [(number | undefined)[], (Column | undefined)[]] = [[], []];
    for (const [index, { kind, by }] of operator.measures.entries()) {
      const [values, list] = [this.#numbers[index]?.subarray(0, count), this.#others[index]];
      const isChosen = values !== undefined && list !== undefined;
      const isRefused = isChosen && !values.every(Number.isNaN) && !states.takes(index, "number");
      if (values && !AGGREGATES[kind].kernel)
        others[index] = { kind: "number", values, mayLack: true };
      else if (values === undefined) columns[index] = by === undefined ? 0 : undefined;
      else if (!isRefused) columns[index] = rows.placeRows(values);
      if (list === undefined || (isChosen && !held.hasOthers && !isRefused)) continue;
      const at = (row: number) =>
        isRefused && !Number.isNaN(values[row]) ? values[row] : list[row];
      others[index] = { kind: "values", at };
    }
    states.table.lookUp(count);
    states.fold(rows.rows, count, columns, others);
  }

  takeBatch(batch: Batch, base?: number): boolean {
    const { rows, states, operator, writer } = this.parts;
    const { grouping, measures, picked } = operator;
    const values = pickedColumns(batch, picked)?.values;
    const groups = values && (grouping ? keyColumns(grouping, values) : []);
    if (groups === undefined) return false;
    this.#foldHeld();
    const parts = groups.flatMap((it) => valueParts(it, batch.rows, writer.encoder));
    const columns = inputsOf(operator, values!, (a, b) => columnOf(listOf([a, b])));
    const seesOrder = measures.some(({ kind }) => AGGREGATES[kind].isOrderSensitive);
    const keyTypes = seesOrder ? keyTypesOf(parts, batch.rows) : undefined;
    const inputs = new BatchInputs(batch.rows, keyTypes);
    rows.enter(batch.rows);
    if (!this.#inputs.every((it, index) => it.addTo(inputs, columns[index]!))) return false;
    const { forms, areMixed, addresses, others, adders, rowsMax } = inputs;
    const keys = states.codes.finder(parts);
    if (keys === undefined) return false;
    this.parts.plain.finish();
    this.#held.isOver = false;
    noteFastPath("aggregated rows", batch.rows.length);
    rows.slices(Math.min(rowsMax, keys.rowsMax), (first, count) => {
      states.makeRoom(forms, keyTypes, areMixed);
      keys.find(first, count);
      states.fold(first, count, addresses, others, base);
      for (const add of adders) add(first, count);
    });
    return true;
  }

  #send(): void {
    this.#foldHeld();
    this.parts.states.send();
  }

  finish(): void {
    this.#send();
    this.parts.plain.finish();
  }
}
