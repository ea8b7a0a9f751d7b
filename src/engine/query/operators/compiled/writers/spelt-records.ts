/**
 * Finds the fields of a record that the code spells out, so that each can be a column. A choice
 * among records, such as `test ? { a } : { a: 0, b }` or `{ a, ...(test && { b }) }`, becomes a
 * choice within each field, and a number that says which shape the record has.
 */

import type { Shape } from "../../../../../api/batch.ts";
import { asKeys, mayShareColumns, SHAPES_MAX } from "../../../../../formats/rows/record-shapes.ts";
import { truthOf } from "../../../expressions/decided-tests.ts";
import {
  call,
  constant,
  type Expression,
  type ExpressionOf,
  operator,
  resultOf,
  sequence,
  stepsOf,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { mayFail } from "../../../expressions/typing.ts";
import { fieldType, typeOfValue, union, type ValueType } from "../../../expressions/value-type.ts";
import { childrenOf, field, has, isMissing, isSame, pathOf } from "../../../expressions/walk.ts";
import { isAbsent, type Slot } from "../layout.ts";
import type { Bound } from "./cell-writer.ts";

export interface Spelt {
  /** Null or undefined stands for that value in the place of a record. */
  readonly shapes: readonly (Shape | null | undefined)[];
  /** The index of its shape. It also has all steps, so it is evaluated first. */
  readonly code: Expression;
  /** A field is undefined where a record lacks it, and anything where there is no record. */
  readonly fields: ReadonlyMap<string, Expression>;
  readonly isList?: boolean | undefined;
  /** A column of records with further fields, which are spread before those of each shape. */
  readonly base?: Expression | undefined;
  /** The literals and columns that it stands for. */
  readonly objects: readonly Expression[];
}

/** A copy of the input's record is as good as that record in a spread, and as the whole result. */
export type Place = "result" | "field" | "spread";

type Choose = (values: readonly Expression[]) => Expression;

const ZERO = constant(0);
const EMPTY: Spelt = { shapes: [[]], code: ZERO, fields: new Map(), objects: [] };

/** A choice that `ResultWriter` resolves: it has a value for each place that makes a record. */
export function isBySite(e: Expression): e is ExpressionOf<"call"> & { name: "bySite" } {
  return e.kind === "call" && e.name === "bySite";
}

/** It adds the nodes that it makes to the inference. */
export class SpeltRecords {
  readonly #bound: Bound;
  readonly #mayCopy: boolean;
  /** The slot of a value that can stay the column that it is. */
  readonly #copied: (e: Expression) => Slot | undefined;

  /** With `mayCopy`, a copy of a record is as good in a field too. */
  constructor(bound: Bound, mayCopy: boolean, copied: (e: Expression) => Slot | undefined) {
    this.#mayCopy = mayCopy;
    this.#bound = bound;
    this.#copied = copied;
  }

  /** The one record that stands for those of all places. */
  ofSites(records: readonly Expression[]): Expression {
    return this.#common(records) ?? this.#bySite(records);
  }

  readonly #bySite: Choose = (values) => this.#chosen(call("bySite", ...values), values);

  /** Undefined unless all that `e` may give can share columns. */
  of(e: Expression, place: Place): Spelt | undefined {
    const spelt = this.#of(e, place);
    if (spelt === undefined || spelt.shapes.length === 1) return spelt;
    const areAlike = !(spelt.shapes.includes(null) && spelt.shapes.includes(undefined));
    return areAlike && mayShareColumns(spelt.shapes.filter((it) => it != null)) ? spelt : undefined;
  }

  /** The one of these constants that belongs to the record's shape. */
  byShape({ code }: Spelt, values: readonly unknown[]): Expression {
    return this.#noted(operator("[]", constant(values), code), typeOfValue(values[0]));
  }

  #of(whole: Expression, place: Place): Spelt | undefined {
    const spelt = this.#ofValue(resultOf(whole), place);
    if (spelt === undefined || spelt.shapes.length > SHAPES_MAX) return undefined;
    const isOneShape = new Set(spelt.shapes.map((it) => JSON.stringify(it))).size === 1;
    const code = this.#after(
      stepsOf(whole),
      isOneShape && spelt.shapes.length > 1 ? this.#after([spelt.code], ZERO) : spelt.code,
    );
    return { ...spelt, code, shapes: isOneShape ? spelt.shapes.slice(0, 1) : spelt.shapes };
  }

  #ofValue(e: Expression, place: Place): Spelt | undefined {
    if (e.kind === "object") return this.#ofLiteral(e);
    if (e.kind === "array" && place !== "spread") {
      const fields = new Map(e.args.map((it, at) => [String(at), it]));
      return { shapes: [[...fields.keys()]], code: ZERO, fields, isList: true, objects: [e] };
    }
    if (isBySite(e)) return this.#ofChoice(e.args, place, this.#bySite);
    if (e.kind === "operator" && /^(\?\?|\|\|)$/.test(e.name) && e.args.length === 2) {
      const isRecord = this.#copied(e.args[0]!)?.kind === "record";
      if (isRecord) return this.#ofDefault(e.args[0]!, e.args[1]!, place);
    }
    const isOptional = e.kind === "operator" && e.name === "&&" && place === "spread";
    if (isOptional || (e.kind === "operator" && e.name === "?:")) {
      const [test, yes, no = UNDEFINED] = e.args as [Expression, Expression, Expression?];
      // Another choice may share a step, which only the same test keeps from being repeated.
      const truth = has(e, "count", "opaque") ? undefined : truthOf(test, (it) => this.#typeOf(it));
      if (truth !== undefined) return this.#decided(test, truth ? yes : no, place);
      if (resultOf(yes).kind === "throw") return this.#unless(test, [yes, UNDEFINED], no, place);
      if (resultOf(no).kind === "throw") return this.#unless(test, [UNDEFINED, no], yes, place);
      return this.#ofChoice([yes, no], place, (values) => this.#branch(test, values));
    }
    if (isMissing(e) || isAbsent(this.#bound.input, e)) {
      const none = place === "spread" ? [] : e.kind === "constant" ? (e.value as null) : undefined;
      return { ...EMPTY, shapes: [none], code: this.#after([e], ZERO) };
    }
    return this.#ofColumn(e, place);
  }

  /** For `record ?? otherwise`. */
  #ofDefault(record: Expression, otherwise: Expression, place: Place): Spelt | undefined {
    const [own, other] = [this.#ofColumn(record, place, true), this.#of(otherwise, place)];
    return own && other && this.#merged([own, other], (it) => this.#branch(record, it));
  }

  /** For a choice whose other branch throws. */
  #unless(test: Expression, steps: Expression[], e: Expression, place: Place): Spelt | undefined {
    const spelt = this.#of(e, place);
    return spelt && { ...spelt, code: this.#after([this.#branch(test, steps)], spelt.code) };
  }

  /** For a choice that the types of the columns decide. It adds no shapes. */
  #decided(test: Expression, e: Expression, place: Place): Spelt | undefined {
    const spelt = this.#of(e, place);
    return spelt && { ...spelt, code: this.#after([test], spelt.code) };
  }

  #ofColumn(e: Expression, place: Place, isPresent = false): Spelt | undefined {
    if (place === "field" && !this.#mayCopy) return undefined;
    const type = this.#copied(e)?.type;
    if (type?.kind !== "object" || (type.isNullable && type.isOpen)) return undefined;
    if (type.isOpen) return { ...EMPTY, base: e };
    const names = [...type.fields.keys()];
    const fields = new Map(names.map((it) => [it, this.#noted(field(e, it), fieldType(type, it))]));
    const own = { shapes: [names], code: this.#after([e], ZERO), fields, objects: [] };
    const none = place === "spread" ? EMPTY : { ...EMPTY, shapes: [undefined] };
    return type.isNullable && !isPresent
      ? this.#merged([own, none], (it) => this.#branch(e, it))
      : own;
  }

  #ofLiteral(e: ExpressionOf<"object">): Spelt | undefined {
    let all = EMPTY;
    for (const { name, value, except = [] } of e.parts) {
      const part: Spelt | undefined =
        name === undefined
          ? this.#of(value, "spread")
          : { ...EMPTY, shapes: [[name]], fields: new Map([[name, value]]) };
      if (part === undefined || all.shapes.length * part.shapes.length > SHAPES_MAX) return;
      if (part.base && (all !== EMPTY || except.length > 0)) return undefined;
      all = this.#followedBy(all, part, except);
    }
    return { ...all, shapes: all.shapes.map((it) => asKeys(it!)), objects: [e] };
  }

  #followedBy(before: Spelt, part: Spelt, except: readonly string[]): Spelt {
    const fields = new Map(before.fields);
    // A value that is left out or replaced may still fail.
    const dropped: Expression[] = [];
    for (const [name, value] of part.fields) {
      const old = fields.get(name);
      if (old || except.includes(name)) dropped.push(except.includes(name) ? value : old!);
      if (except.includes(name)) continue;
      const earlier = old ?? (before.base && this.#lacking(before, name));
      const own = earlier ? part.shapes.map((it) => it!.includes(name)) : [];
      const mayStay = own.includes(false);
      fields.set(name, mayStay ? this.#branch(this.byShape(part, own), [value, earlier!]) : value);
    }
    const added = part.shapes.map((it) => it!.filter((name) => !except.includes(name)));
    const shapes = before.shapes.flatMap((shape) => added.map((it) => [...shape!, ...it]));
    const code = this.#plus(this.#times(before.code, added.length), part.code);
    const failing = dropped.filter((it) => this.#bound.inference.failing.has(it));
    return {
      shapes,
      // A branch of a dropped value must find the earlier steps done, or it would count again.
      code: failing.length > 0 ? this.#after([code, ...failing], code) : code,
      fields,
      base: before.base ?? part.base,
      objects: [],
    };
  }

  #ofChoice(values: readonly Expression[], place: Place, choose: Choose): Spelt | undefined {
    const all = values.map((it) => this.#of(it, place));
    return all.every((it) => it !== undefined) ? this.#merged(all, choose) : undefined;
  }

  #merged(all: readonly Spelt[], choose: Choose): Spelt | undefined {
    const records = all.filter(({ shapes }) => shapes.some((it) => it != null));
    const [shapes, isList] = [all.flatMap((it) => it.shapes), records.some((it) => it.isList)];
    const isLike = (it: Spelt) => it.isList && it.fields.size === records[0]!.fields.size;
    if (isList && (!records.every(isLike) || shapes.includes(null))) return undefined;
    const { base } = all[0]!;
    if (!all.every((it) => (base ? it.base && isSame(it.base, base) : !it.base))) return undefined;
    const fields = new Map<string, Expression>();
    for (const name of new Set(all.flatMap((it) => [...it.fields.keys()]))) {
      const valueIn = (it: Spelt) => it.fields.get(name) ?? this.#lacking(it, name);
      const common = this.#common(records.map(valueIn));
      const isEverywhere = common && (records.length === all.length || this.#isSureColumn(common));
      fields.set(name, isEverywhere ? common : choose(all.map(valueIn)));
    }
    const codes = all.map(({ code }, at) =>
      this.#plus(code, constant(all.slice(0, at).flatMap((it) => it.shapes).length)),
    );
    const objects = [...new Set(all.flatMap((it) => it.objects))];
    return { shapes, code: choose(codes), fields, isList, base, objects };
  }

  /** The value of a field that a shape lacks. One of the base that is no column stays unknown. */
  #lacking({ base }: Spelt, name: string): Expression {
    const slot = base && this.#copied(field(base, name));
    return slot ? this.#noted(field(base, name), slot.type) : UNDEFINED;
  }

  /** The one value that can stand for all. A test may have narrowed the type of each. */
  #common(values: readonly Expression[]): Expression | undefined {
    const first = values[0]!;
    if (values.every((it) => it === first)) return first;
    const isLeaf = first.kind === "constant" || pathOf(first) !== undefined;
    if (!isLeaf || !values.every((it) => isSame(it, first))) return undefined;
    const [common, { failing, causes }] = [
      this.#chosen({ ...first }, values),
      this.#bound.inference,
    ];
    if (values.some((it) => failing.has(it))) {
      failing.add(common);
      causes.set(common, "other");
    }
    return common;
  }

  /** Whether any row may read it, whatever the tests around it have shown. */
  #isSureColumn(e: Expression): boolean {
    return pathOf(e) !== undefined && !mayFail(e, this.#bound.input.type);
  }

  #branch(test: Expression, values: readonly Expression[]): Expression {
    return this.#chosen(operator("?:", test, ...values), values);
  }

  #chosen(e: Expression, values: readonly Expression[]): Expression {
    return this.#noted(e, values.map((it) => this.#typeOf(it)).reduce(union));
  }

  #after(steps: readonly Expression[], code: Expression): Expression {
    const needed = steps.filter((it) => it.kind !== "constant" && it.kind !== "input");
    return this.#noted(sequence(needed, code), typeOfValue(0));
  }

  #plus(a: Expression, b: Expression): Expression {
    if (isSame(a, ZERO) || isSame(b, ZERO)) return isSame(a, ZERO) ? b : a;
    return this.#noted(operator("+", a, b), typeOfValue(0));
  }

  #times(code: Expression, factor: number): Expression {
    if (code === ZERO || factor === 1) return code;
    return this.#noted(operator("*", code, constant(factor)), typeOfValue(0));
  }

  #typeOf(e: Expression): ValueType {
    return e.kind === "constant" ? typeOfValue(e.value) : this.#bound.inference.types.get(e)!;
  }

  #noted(e: Expression, type: ValueType): Expression {
    const { types, failing } = this.#bound.inference;
    for (const it of [e, ...childrenOf(e)])
      if (!types.has(it)) types.set(it, it === e ? type : this.#typeOf(it));
    if (childrenOf(e).some((it) => failing.has(it))) failing.add(e);
    return e;
  }
}
