/**
 * A map from its expression. Literals become nested columns, and a copied value stays the column
 * that it is. One loop computes all other values, and what they have in common only once.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  EACH_ITEM,
  itemsOf,
  NO_COLUMN,
  type Shape,
  type ValueColumn,
} from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import {
  type Expression,
  type ExpressionOf,
  type Property,
  resultOf,
  stepsOf,
} from "../../expressions/expression.ts";
import { helperOf } from "../../expressions/own-functions.ts";
import { isPrimitive } from "../../expressions/value-type.ts";
import {
  childrenOf,
  has,
  isSame,
  makesList,
  nodesOf,
  sourcesOf,
  spliced,
} from "../../expressions/walk.ts";
import type { Projection } from "../../physical/projections.ts";
import { HELD_BYTES_MAX, repeatsObject } from "../batches/batched-map.ts";
import { columnOf, columnOfShapes, listOf, someOf, withNested } from "../batches/columns.ts";
import { copiedSlot, optionalText, textsOf } from "./copied-values.ts";
import { isAbsent, isOfRow, type Slot, slotOf } from "./layout.ts";
import { SEAM } from "./loop-fission.ts";
import { type FlatMapParts, sitesOf } from "./rewrites/flat-map-parts.ts";
import { RowLoop } from "./row-loop.ts";
import { ChosenSpread, Spread } from "./runtime/spread-columns.ts";
import type { Bound } from "./writers/cell-writer.ts";
import {
  type Assemble,
  type Encoding,
  encodingOf,
  isNewDate,
  type Made,
  stored,
  valueIndexOf,
} from "./writers/encodings.ts";
import { ResultWriter } from "./writers/result-writer.ts";
import { type Place, type Spelt, SpeltRecords } from "./writers/spelt-records.ts";

/** What an expression gives for a row. For "filtered", see `rewrites/fused-filter.ts`. */
export type Results = "one" | "filtered" | FlatMapParts["gives"];

/** No further row begins after so many results, so that most have room for all of theirs. */
const LISTED_MAX = BATCH_ROWS_MAX / 2;

interface PlanOptions {
  readonly mayCopy: boolean;
  readonly gives: Results;
  readonly varied: readonly number[];
  readonly used: Projection;
}

export class MapPlan {
  assemble: Assemble = () => NO_COLUMN;
  readonly loop: RowLoop | undefined;
  /** For each computed value. */
  readonly encodings: Encoding[] = [];
  /** The input's columns whose objects may be in the result, once for each place. */
  readonly #passedOn: number[] = [];
  readonly #spreads: (readonly [Spread, column: number])[] = [];
  isPossible: boolean;
  readonly #bound: Bound;
  readonly #writer: ResultWriter;
  readonly #records: SpeltRecords;
  readonly #mayCopy: boolean;
  readonly #copiesItems: boolean;
  readonly #varied: readonly number[];
  /** For each encoding: its value, or for "integers" none. */
  readonly #computed: (Expression | undefined)[] = [];
  readonly #assemblers: Assemble[] = [];
  /** The items whose rows are stored, each with the place of that among the encodings. */
  readonly #items = new Map<Expression, number>();
  /** The new objects that are in the result. */
  readonly #placed = new Set<Expression>();
  /** The objects of the record and of its loop that are in the result, once for each place. */
  readonly #given: Expression[] = [];

  constructor(bound: Bound, { mayCopy, gives, varied, used }: PlanOptions) {
    const writer = new ResultWriter(bound);
    this.#bound = bound;
    this.#writer = writer;
    this.#records = new SpeltRecords(bound, mayCopy, (e) => this.#copied(e));
    this.#mayCopy = mayCopy;
    this.#copiesItems = gives === "listed";
    this.#varied = varied;
    // The types of a layout may rule out all results.
    this.isPossible =
      gives === "listed"
        ? sitesOf(bound.e).length > 0
        : gives !== "guarded" || (bound.e.kind === "operator" && bound.e.name === "&&");
    if (!this.isPossible) return;
    const storeRecord = (value: Expression) => {
      // Each place that makes a record comes to the same plan.
      for (const all of [this.encodings, this.#computed, this.#passedOn, this.#spreads])
        all.length = 0;
      this.#given.length = 0;
      this.#placed.clear();
      this.#items.clear();
      this.assemble = this.#place(value, used, "result");
      // Whole records gain nothing from waiting in a column.
      if (
        this.#computed.includes(resultOf(value)) &&
        this.encodings[0] !== "parts" &&
        !isPrimitive(bound.inference.types.get(value)!)
      )
        this.isPossible = false;
    };
    // The guards of the record come before its test, as in the functions.
    if (gives === "filtered") writer.check(childrenOf(bound.e)[1]!);
    if (gives === "guarded" || gives === "filtered") {
      writer.line(`if (!${writer.truth(childrenOf(bound.e)[0]!)}) { kept++; continue; }`);
      writer.line("passed.rows[passed.count++] = row;");
    }
    if (gives === "listed") {
      const record = this.#records.ofSites(sitesOf(bound.e).map(resultOf));
      writer.storeItems(bound.e, () => storeRecord(record));
    } else storeRecord(gives === "one" ? bound.e : childrenOf(bound.e)[1]!);
    if (writer.statements === "") return;
    const ending = ["kept++;"];
    if (this.#mayHoldMuch) ending.push(`if (held.bytes > ${HELD_BYTES_MAX}) break;`);
    if (gives === "listed") ending.push(`if (passed.count > ${LISTED_MAX}) break;`);
    for (const [at, it] of this.encodings.entries())
      if (it === "parts") ending.push(`if (result${at}.count > ${LISTED_MAX}) break;`);
    const names = ["result", "out"].flatMap((stem) => this.encodings.map((_, at) => stem + at));
    // A turn of several loops could have more parts than there is room for.
    const mayDivide = gives === "one" && !this.encodings.includes("parts");
    this.loop = new RowLoop(writer, ["held", "passed", ...names], ending.join("\n"), mayDivide);
  }

  get #mayHoldMuch(): boolean {
    const isNumber = (at: number) =>
      this.#bound.inference.types.get(this.#computed[at]!)!.kind === "number";
    return this.encodings.some((it, at) => /^(texts|dates|any)$/.test(it) && !isNumber(at));
  }

  /** Whether its spreads take these columns. */
  takes(columns: readonly Column[]): boolean {
    return this.#spreads.every(([spread, at]) => spread.takes(someOf(columns[at]!)!));
  }

  /** Whether two columns of the result would stand for the same objects. */
  repeatsObjectOf(columns: readonly Column[]): boolean {
    if (this.#passedOn.length < 2) return false;
    const all: Column[] = [];
    for (const at of this.#passedOn) withNested(columns[at]!, all);
    for (const column of all) {
      const items = itemsOf(column);
      if (items) withNested(items.column, all);
    }
    return repeatsObject(all);
  }

  #place(whole: Expression, used: Projection, place: Place = "field"): Assemble {
    const [e, { input }] = [resultOf(whole), this.#bound];
    for (const step of stepsOf(whole)) this.#writer.step(step);
    if (isAbsent(input, e) || (e.kind === "constant" && e.value === undefined)) {
      this.#writer.step(e);
      return () => NO_COLUMN;
    }
    if (this.#copied(e)) return this.#copy(e);
    const combine = helperOf(e)?.columnOf;
    if (combine) {
      const operands = childrenOf(e)
        .slice(1)
        .map((it) => this.#compute(it));
      return (made) => combine(...operands.map((assemble) => assemble(made)));
    }
    const spelt = this.#records.of(e, place);
    const isAround = spelt?.base && spelt.shapes.length === 1 && e.kind === "object";
    if (spelt?.fields.size && !isAround) return this.#placeFields(spelt, used);
    return (e.kind === "object" ? this.#around(e, used) : this.#blanked(e)) ?? this.#compute(e);
  }

  /** A computed field that nothing reads is evaluated only if it may fail. */
  #placeField(name: string, e: Expression, used: Projection): Assemble {
    const inner =
      used === "all" || used[0]?.[0] === EACH_ITEM ? "all" : used.find(([it]) => it === name)?.[1];
    if (inner) return this.#place(e, inner);
    if (this.#copied(e)) return this.#copy(e, false);
    noteFastPath("unused fields", 1);
    this.#writer.check(e);
    return () => NO_COLUMN;
  }

  #placeFields(spelt: Spelt, used: Projection): Assemble {
    const { shapes, code, fields, isList } = spelt;
    for (const it of spelt.objects) this.#noteObject(it);
    this.#writer.step(code);
    const given = shapes.filter((it) => it != null);
    const isRegular = given.every((it) => JSON.stringify(it) === JSON.stringify(given[0]));
    const names = isRegular ? given[0]! : [...fields.keys()];
    const inner = names.map((name) =>
      this.#placeField(name, fields.get(name)!, isList ? "all" : used),
    );
    const marks = shapes.map((it) => (it ? 0 : -1));
    const present = marks.includes(-1) ? this.#storeByShape(spelt, marks) : undefined;
    const all: readonly Shape[] = isRegular ? [names] : given;
    const places = shapes.map((it) => Math.max(0, all.indexOf(it!)));
    const hasNull = shapes.includes(null);
    const codes =
      !isRegular || hasNull || spelt.base ? this.#storeByShape(spelt, places) : undefined;
    if (shapes.length > 1) noteFastPath("chosen records", 1);
    const [base, spread] = [
      spelt.base && this.#copy(spelt.base),
      spelt.base && new ChosenSpread(all),
    ];
    return (made) => {
      const columns = inner.map((assemble) => assemble(made));
      const own = { ...(isList ? listOf(columns) : { names, columns }), present: present?.(made) };
      if (codes === undefined) return columnOf(own);
      if (spread) return spread.columnOf(base!(made) as ValueColumn, own, codes(made), made.rows);
      return columnOfShapes(own, { all, codes: codes(made) }, hasNull ? () => null : undefined);
    };
  }

  #storeByShape(spelt: Spelt, values: readonly number[]): (made: Made) => Int32Array {
    const [writer, at] = [this.#writer, this.#addIntegers()];
    writer.line(
      `out${at}[${writer.place}] = ${writer.value(this.#records.byShape(spelt, values))};`,
    );
    return (made) => made.integers(at);
  }

  #addIntegers(): number {
    this.#computed.push(undefined);
    return this.encodings.push("integers") - 1;
  }

  /** For a literal with one spread whose records have only `SomeFields`. */
  #around(e: ExpressionOf<"object">, used: Projection): Assemble | undefined {
    const parts = spliced(e);
    const at = parts.findIndex((it) => it.name === undefined && !this.#fieldsOf([it]));
    const { value, except = [] } = parts[at] ?? {};
    const slot = value && this.#copied(value);
    if (slot?.kind !== "record" || slot.type.kind !== "object" || !slot.type.isOpen) return;
    if (slot.type.isNullable) return undefined;
    const [before, after] = [parts.slice(0, at), parts.slice(at + 1)].map((own) =>
      this.#fieldsOf(own),
    );
    if (before === undefined || after === undefined) return undefined;
    if (this.#bound.inference.failing.has(e) || has(e, "sequence")) this.#writer.step(e);
    this.#noteObject(e);
    const copy = this.#copy(value!);
    const spread = new Spread(Object.keys(before), except, Object.keys(after));
    const own = [before, after]
      .flatMap(Object.entries<Expression>)
      .map((it) => this.#placeField(...it, used));
    this.#spreads.push([spread, slot.index]);
    return (made) =>
      spread.columnOf(
        copy(made) as ValueColumn,
        own.map((assemble) => assemble(made)),
      );
  }

  #copied(e: Expression): Slot | undefined {
    return copiedSlot(this.#bound.input, e, this.#copiesItems);
  }

  #blanked(e: Expression): Assemble | undefined {
    const found = this.#copiesItems ? undefined : optionalText(this.#bound.input, e);
    if (found === undefined) return undefined;
    const owner = this.#copy(found.owner, false);
    return (made) =>
      textsOf(found, made.copy(found.text.index), owner(made), made.rows, made.buffers);
  }

  #copy(e: Expression, isUsed = true): Assemble {
    const { input } = this.#bound;
    const { index } = slotOf(input, e)!;
    this.#writer.step(e);
    if (isUsed) this.#passedOn.push(index);
    if (isUsed && !isPrimitive(slotOf(input, e)!.type)) this.#noteGiven(e);
    if (isOfRow(input, e)) return (made) => made.copy(index);
    let item = e;
    while (item.kind === "field" && !slotOf(input, item.of)!.item) item = item.of;
    if (!this.#items.has(item)) {
      this.#items.set(item, this.#addIntegers());
      this.#writer.storeRow(item, `out${this.#items.get(item)}`);
    }
    const rows = this.#items.get(item)!;
    return (made) => made.copy(index, rows);
  }

  /** In the order of an object's keys. Undefined unless these parts always give the same fields. */
  #fieldsOf(parts: readonly Property[]): Record<string, Expression> | undefined {
    const spelt = this.#records.of({ kind: "object", parts }, "field");
    return spelt?.shapes.length === 1 && !spelt.base ? Object.fromEntries(spelt.fields) : undefined;
  }

  /** Each column makes objects of its own, so one object cannot be in two. */
  #noteObject(e: Expression): void {
    if (this.#placed.has(e) && !this.#mayCopy) this.isPossible = false;
    this.#placed.add(e);
  }

  /** What a `flatMap` has from its loop may be any object of the record, or a part of one. */
  #noteGiven(e: Expression): void {
    if (this.#mayCopy || !this.#copiesItems || this.#given.push(e) === 1) return;
    if (!this.#given.every((it) => isOfRow(this.#bound.input, it))) this.isPossible = false;
  }

  #compute(e: Expression): Assemble {
    const { input, inference } = this.#bound;
    const type = inference.types.get(e)!;
    const reached = new Set([e]);
    for (const each of reached) {
      const slot = slotOf(input, each);
      if (isPrimitive(inference.types.get(each)!) || /^(constant|scope)$/.test(each.kind)) continue;
      const isDecimal = each.kind === "call" && !slot && this.#writer.scaleOf(each) !== undefined;
      if (slot && isOfRow(input, each)) this.#passedOn.push(slot.index);
      else if (!isDecimal) for (const source of sourcesOf(each)) reached.add(source);
      if (each.kind === "variable" || (slot && isOfRow(input, each))) this.#noteGiven(each);
      if (/^(array|object)$/.test(each.kind) || isNewDate(each) || makesList(each) || isDecimal)
        this.#noteObject(each);
    }
    const counts = nodesOf(e).some(({ kind }) => kind === "count");
    const known =
      isPrimitive(type) && !counts ? this.#computed.findIndex((it) => it && isSame(it, e)) : -1;
    if (known >= 0) return this.#assemblers[known]!;
    const at = this.#computed.push(e) - 1;
    this.#writer.line(SEAM);
    const misses = this.#varied.filter((it) => it === valueIndexOf(this.encodings, at)).length;
    const encoding = encodingOf(this.#writer, e, type, { misses, mayCopy: this.#mayCopy });
    this.encodings.push(encoding);
    const addIntegers = () => this.#addIntegers();
    this.#assemblers[at] = stored(this.#writer, e, { encoding, at, addIntegers });
    return this.#assemblers[at];
  }
}
