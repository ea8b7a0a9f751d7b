/**
 * Decides how each measure of a partial aggregate takes its column of a batch: as logged values,
 * as encoded values among which it chooses, as numbers for a kernel, or through its accumulator.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  columnOfDecimals,
  type NumberColumn,
  valueAt,
} from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { oddFlags, splitNumbers } from "../../../../formats/rows/odd-rows.ts";
import { SLICE_ROWS } from "../../../../kernels/row-lists.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { asKeyColumn, nearestOf } from "../batches/columns.ts";
import type { RowBytes } from "../batches/row-bytes.ts";
import { keyParts, valueParts } from "../batches/row-parts.ts";
import type { RecordEncoder } from "../encoding/record-encoder.ts";
import { EncodedChoices } from "./encoded-choices.ts";
import type { GroupStates } from "./group-states.ts";
import {
  accumulatorTakes,
  decimalsOf,
  mixedOf,
  nullsAsMissing,
  type Rivals,
  ranksMissing,
  ranksOfScales,
  rivalsOf,
  truthsOf,
} from "./input-values.ts";
import type { StateForm } from "./state-layout.ts";

/** The inputs of one batch. Each list but `adders` has a place for each measure. */
export class BatchInputs {
  readonly forms: StateForm[] = [];
  /** Where a kernel finds the numbers; 0 if it only counts. */
  readonly addresses: (number | undefined)[] = [];
  /** What an accumulator gets. */
  readonly others: (Column | undefined)[] = [];
  /** Set for a sum of decimals whose scales differ. */
  readonly areMixed: boolean[] = [];
  /** Each adds the values of a slice to one measure. */
  readonly adders: ((first: number, count: number) => void)[] = [];
  /** The most rows of a slice. */
  rowsMax = SLICE_ROWS;
  readonly rows: Int32Array;
  /** See `keyTypesOf`. */
  readonly keyTypes: string | undefined;

  constructor(rows: Int32Array, keyTypes: string | undefined) {
    this.rows = rows;
    this.keyTypes = keyTypes;
  }
}

interface Parts {
  readonly bytes: RowBytes;
  readonly states: GroupStates;
  readonly encoder: RecordEncoder;
}

export class MeasureInput {
  readonly #measure: MeasureNode;
  readonly #index: number;
  readonly #parts: Parts;
  readonly #choices: EncodedChoices;
  /** Set once a batch has had nulls. */
  #nullable: Float64Array | undefined;
  /** That of the last batch, if it had decimals of several scales. */
  #scale: number | undefined;

  constructor(measure: MeasureNode, index: number, parts: Parts) {
    this.#measure = measure;
    this.#index = index;
    this.#parts = parts;
    this.#choices = new EncodedChoices(measure, parts.bytes, parts.encoder);
  }

  /** False if the measure must get the records of this batch one by one. */
  addTo(to: BatchInputs, given: Column): boolean {
    const [measure, index, { bytes, states }] = [this.#measure, this.#index, this.#parts];
    if (given.kind === "values" && given.addends) return this.#addsParts(to, given.addends);
    const { column, exact, mixed } = this.#normalized(given, to.rows);
    if (this.#logs(to, column) || this.#takesOddNumbers(to, column)) return true;
    const needsAccumulator = ranksMissing(measure, column, to.rows);
    if (this.#chooses(to, column, needsAccumulator ? undefined : to.keyTypes)) return true;
    const rivals = exact || needsAccumulator ? undefined : rivalsOf(measure, column, to.rows);
    if (rivals) return this.#keepsBest(to, rivals);
    const isCondition = AGGREGATES[measure.kind].takes === "conditions" && measure.by !== undefined;
    const numbers = isCondition ? truthsOf(column, to.rows) : (exact?.unscaled ?? column);
    if (numbers !== undefined && this.#kernelTakes(numbers)) {
      to.forms[index] = exact?.scale;
      to.addresses[index] = bytes.placeRows(numbers.values);
      const ranks = mixed ? bytes.placeRows(ranksOfScales(mixed, to.rows)) : 0;
      if (to.addresses[index] === undefined || ranks === undefined) return false;
      to.areMixed[index] = mixed !== undefined;
      if (mixed) to.adders.push((first, count) => states.foldScales(index, first, count, ranks));
    } else if (measure.by === undefined) to.addresses[index] = 0;
    else if (accumulatorTakes(measure, column)) to.others[index] = column;
    else return false;
    return true;
  }

  /** A sum is exact, so it can take its values in parts. */
  #addsParts(to: BatchInputs, addends: readonly Float64Array[]): boolean {
    const { bytes, states } = this.#parts;
    const addresses = addends.map((it) => bytes.placeRows(it));
    if (addresses.includes(undefined)) return false;
    for (const at of addresses)
      to.adders.push((first, count) => states.addToSums(this.#index, first, count, at!));
    noteFastPath("split addends", to.rows.length);
    return true;
  }

  /** A kernel gets the numbers. A sum takes NaN too, and `min` and `max` take any odd value. */
  #takesOddNumbers(to: BatchInputs, column: Column): boolean {
    const [index, { bytes, states }] = [this.#index, this.#parts];
    const { kernel, takes } = AGGREGATES[this.#measure.kind];
    const split = kernel && takes !== "conditions" ? splitNumbers(column, to.rows) : undefined;
    if (split === undefined || !this.#kernelTakes(split.numbers)) return false;
    const [numbers, flags] = [bytes.placeRows(split.numbers.values), oddFlags(to.rows, split.odd)];
    if (numbers === undefined) return false;
    if (takes === "keys") {
      const at = (row: number) => (flags[row] === 1 ? valueAt(column, row) : undefined);
      to.others[index] = { kind: "values", at };
    } else {
      const areNaN = split.odd.every((row) => Number.isNaN(valueAt(column, row)));
      const nans = areNaN ? bytes.placeRows(flags) : undefined;
      if (nans === undefined) return false;
      to.adders.push((first, count) => states.addNaNs(index, first, count, nans));
    }
    to.addresses[index] = numbers;
    noteFastPath("aggregated odd numbers", split.odd.length);
    return true;
  }

  /** Makes nulls missing values, and decimals either `exact` digits of one scale or numbers. */
  #normalized(given: Column, rows: Int32Array) {
    const { kind } = this.#measure;
    const { takes, keepsDecimals } = AGGREGATES[kind];
    const mixed = kind === "sum" ? mixedOf(given, rows, this.#scale) : undefined;
    this.#scale = mixed?.scale;
    let column = given;
    const room = () => (this.#nullable ??= new Float64Array(BATCH_ROWS_MAX));
    if (mixed) column = columnOfDecimals(mixed.unscaled, mixed.scale);
    else if (takes === "numbers" || takes === "keys") column = nullsAsMissing(column, rows, room);
    const decimals = keepsDecimals || takes === "numbers" ? decimalsOf(column, rows) : undefined;
    if (keepsDecimals) return { column, exact: decimals, mixed };
    if (decimals) column = nearestOf(decimals, rows);
    else if (takes === "keys") column = asKeyColumn(column, rows);
    return { column, exact: undefined, mixed };
  }

  #logs(to: BatchInputs, column: Column): boolean {
    const { states, encoder } = this.#parts;
    const logged = states.logs[this.#index]?.of(this.#measure.kind, column, encoder);
    if (!logged) return false;
    to.forms[this.#index] = logged.kind;
    to.rowsMax = Math.min(to.rowsMax, logged.rowsMax);
    to.adders.push((first, count) => states.log(first, count, logged));
    return true;
  }

  #chooses(to: BatchInputs, column: Column, keyTypes: string | undefined): boolean {
    const choice = this.#choices.of(column, keyTypes, to.rows);
    if (!choice) return false;
    to.forms[this.#index] = "encoded";
    to.adders.push((first, count) => this.#parts.states.choose(this.#index, first, count, choice));
    return true;
  }

  #keepsBest(to: BatchInputs, rivals: Rivals): boolean {
    const { bytes, states, encoder } = this.#parts;
    const listKey = rivals.type === "list" ? keyParts(rivals.keys!, to.rows) : [];
    const encoded = bytes.plan([...valueParts(rivals.input, to.rows, encoder), ...listKey]);
    const keys = listKey.length > 0 ? bytes.plan(listKey) : rivals.keys;
    if (encoded === undefined || (listKey.length > 0 && !keys)) return false;
    to.forms[this.#index] = `by ${rivals.type}`;
    to.rowsMax = Math.min(to.rowsMax, encoded.rowsMax);
    to.adders.push((first, count) => states.keepBest(this.#index, first, count, encoded, keys));
    return true;
  }

  #kernelTakes(column: Column): column is NumberColumn {
    const { kernel, takes } = AGGREGATES[this.#measure.kind];
    if (!kernel || (column.kind !== "number" && column.kind !== "date")) return false;
    if (takes === "keys") return this.#parts.states.takes(this.#index, column.kind);
    return column.kind === "number";
  }
}
