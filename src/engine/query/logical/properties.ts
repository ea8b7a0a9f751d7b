/**
 * What rules know about the nodes of a plan: the expressions of their functions, and the JavaScript
 * types of their records. Both are proven, unlike the estimates of `cardinality.ts`.
 */

import type { GroupKey, Picker, Site, UserFunction } from "../../../api/dataset/nodes.ts";
import { functionOf } from "../expressions/compile.ts";
import { type Expression, INPUT, UNDEFINED, yieldedBy } from "../expressions/expression.ts";
import { speculationOf } from "../expressions/lift.ts";
import { itemTypeOf } from "../expressions/loop-types.ts";
import { isMovable, isReadOnly, pathOf, simplify, substitute } from "../expressions/tree.ts";
import { mayFail, typeOf } from "../expressions/typing.ts";
import {
  ANY,
  arrayOf,
  DATA,
  isPlain,
  NUMBER,
  nullable,
  union,
  type ValueType,
} from "../expressions/value-type.ts";
import { transform } from "../expressions/walk.ts";
import { inputsOf, isScan, type NodeOf, type PlanNode, pickersOf } from "./plan.ts";
import { typeOfRecords } from "./record-types.ts";

export class Properties {
  readonly #expressions: Map<object, Expression>;
  readonly #typeOfScan: (scan: NodeOf<"files">) => ValueType;
  readonly #types = new WeakMap<PlanNode, ValueType>();
  readonly #simplified = new WeakMap<ValueType, Map<object, Expression>>();
  /** The functions that rules have made. */
  readonly generated = new Map<object, Expression>();
  /** The functions through which rules have traced a value. */
  readonly traced = new Set<object>();
  /** The aggregates whose sums no function gets, so that they may keep all digits as a string. */
  readonly widening = new Set<Site>();

  constructor(
    expressions: ReadonlyMap<object, Expression>,
    typeOfScan: (scan: NodeOf<"files">) => ValueType,
  ) {
    this.#expressions = new Map(expressions);
    this.#typeOfScan = typeOfScan;
  }

  functionOf(expression: Expression): UserFunction {
    const f = functionOf(expression);
    this.#expressions.set(f, expression);
    this.generated.set(f, expression);
    return f;
  }

  /** The expression of a user's function, for records of any type. */
  lifted(f: UserFunction): Expression {
    return this.#expressions.get(f)!;
  }

  /** A map that stands for no call. */
  projection(parent: PlanNode, expression: Expression, site: Site): NodeOf<"map"> {
    const f = this.functionOf(expression);
    return { kind: "map", method: "", site, parent, f, sides: new Map() };
  }

  /** A name where that suffices, which spares an operator. */
  pickerOf(expression: Expression): Picker {
    const path = pathOf(expression);
    return path?.length === 1 && !/^\d/.test(path[0]!) ? path[0]! : this.functionOf(expression);
  }

  /** What a picker computes from the records of `input`. */
  picked(by: Picker, input: PlanNode): Expression {
    const type = this.typeOf(input);
    if (typeof by === "function") {
      const known = this.#simplified.get(type) ?? new Map<object, Expression>();
      if (!known.has(by))
        this.#simplified.set(type, known.set(by, simplify(this.#expressions.get(by)!, type)));
      return known.get(by)!;
    }
    return { kind: "field", of: INPUT, name: by, ...(type.isNullable && { isOptional: true }) };
  }

  /** The predicate of a filter, or the result of a projection. */
  expressionOf(node: NodeOf<"filter" | "map" | "flatMap" | "select">): Expression {
    const { parent } = node;
    if (node.kind === "select") return this.keyOf(node.names, parent);
    if (node.kind !== "filter" || node.field === undefined) return this.picked(node.f, parent);
    return this.composed(this.#expressions.get(node.f)!, this.picked(node.field, parent), parent);
  }

  /** `outer`, applied to what `inner` computes from the records of `input`. */
  composed(outer: Expression, inner: Expression, input: PlanNode): Expression {
    return substitute(outer, inner, this.typeOf(input));
  }

  keyOf(by: GroupKey["by"], input: PlanNode): Expression {
    if (typeof by === "function") return this.picked(by, input);
    return { kind: "object", parts: by.map((name) => ({ name, value: this.picked(name, input) })) };
  }

  /** All that a node evaluates for each record of an input. */
  evaluatedBy(node: PlanNode, port = 0): Expression[] {
    if (port === 0 && (node.kind === "filter" || node.kind === "select"))
      return [this.expressionOf(node)];
    return pickersOf(node, port).map((by) => this.picked(by, inputsOf(node)[port]!));
  }

  /** Whether nobody can tell for which records of `input` it is evaluated, or how often. */
  isTotal(expression: Expression, input: PlanNode): boolean {
    const type = this.typeOf(input);
    return isMovable(expression, type) && !mayFail(expression, type);
  }

  /** Whether that holds for all code that a node runs on the records of an input. */
  isTransparent(node: PlanNode, port = 0): boolean {
    const input = inputsOf(node)[port]!;
    return (
      !hasHiddenCode(node) && this.evaluatedBy(node, port).every((it) => this.isTotal(it, input))
    );
  }

  isReadOnly(node: PlanNode, port = 0): boolean {
    const type = this.typeOf(inputsOf(node)[port]!);
    return !hasHiddenCode(node) && this.evaluatedBy(node, port).every((it) => isReadOnly(it, type));
  }

  typeOf(node: PlanNode): ValueType {
    if (!this.#types.has(node)) this.#types.set(node, this.#derive(node));
    return this.#types.get(node)!;
  }

  #derive(node: PlanNode): ValueType {
    switch (node.kind) {
      case "files":
        return node.withKeys ? ANY : this.#typeOfScan(node);
      case "records":
        return typeOfRecords(node.records);
      case "map":
        if (namesMatch(node)) return typeOf(this.expressionOf(node), this.typeOf(node.parent));
        return this.#assigned(node) ?? typeOf(this.expressionOf(node), this.#passed(node));
      case "select":
        return typeOf(this.expressionOf(node), this.#passed(node));
      case "flatMap": {
        const results = this.expressionOf(node);
        return itemTypeOf(typeOf(yieldedBy(results) ?? results, this.#passed(node)));
      }
      case "filter":
      case "sort":
      case "take":
      case "sample":
      case "distinct":
      case "groups":
        return this.#passed(node);
      case "concat":
        return node.parents.map((parent) => this.typeOf(parent)).reduce(union);
      case "join":
        return this.#joined(node);
      case "aggregate":
        return this.#aggregated(node);
      case "window":
        return {
          kind: "tuple",
          items: [this.#passed(node), this.#aggregated({ ...node, key: undefined })],
        };
      default:
        return ANY;
    }
  }

  /**
   * For a function that assigns fields of a scanned record. Its speculative expression gives a
   * changed copy, which is exact if it can never bail out.
   */
  #assigned({ f, parent }: NodeOf<"map" | "flatMap">): ValueType | undefined {
    const speculative = isScan(parent) ? speculationOf(this.#expressions.get(f)!) : undefined;
    const row = this.typeOf(parent);
    if (speculative === undefined || row.kind !== "object") return undefined;
    const copy = transform(speculative, (it) =>
      it.kind === "call" && it.name === "requireColumns" ? UNDEFINED : it,
    );
    return this.isTotal(copy, parent) ? typeOf(copy, row) : undefined;
  }

  /** The type of an input's records after the node's functions have had them. */
  #passed(node: PlanNode, port = 0): ValueType {
    return this.isReadOnly(node, port) ? this.typeOf(inputsOf(node)[port]!) : ANY;
  }

  #joined(node: NodeOf<"join">): ValueType {
    const { how } = node;
    if (how === "semiJoin" || how === "antiJoin") return this.#passed(node);
    const items = [0, 1].map((port): ValueType => {
      const type = this.#passed(node, port);
      if (how !== "join")
        return how === "fullJoin" || port > 0 ? { ...type, isNullable: true } : type;
      // A record whose field has found a match is not missing.
      return pathOf(this.evaluatedBy(node, port)[0]!) ? { ...type, isNullable: false } : type;
    });
    return { kind: "tuple", items };
  }

  #aggregated(node: NodeOf<"aggregate" | "window">): ValueType {
    const [{ key, measures, parent }, input] = [node, this.#passed(node)];
    const keys = typeOf(this.keyOf(key?.by ?? [], parent), input);
    if (keys.kind !== "object" || hasHiddenCode(node)) return DATA;
    const results = measures.map(({ name, kind, by, shares, columns }): [string, ValueType] => {
      if (shares) return [name, { kind: "tuple", items: shares.map(() => nullable(NUMBER)) }];
      if (kind === "count" || kind === "countDistinct") return [name, { kind: "number" }];
      const of = by === undefined ? ANY : typeOf(this.picked(by, parent), input);
      if (columns) return [name, { kind: "tuple", items: columns.map(() => nullable(of)) }];
      if (kind === "list" && isPlain(of)) return [name, arrayOf(of)];
      if (/^(min|max|minBy|maxBy|first|last)$/.test(kind))
        return [name, { ...of, isNullable: true }];
      const isNumber =
        of.kind === "number" && /^(sum|average|standardDeviation|quantile)$/.test(kind);
      return [name, isNumber ? { kind: "number", isNullable: true } : DATA];
    });
    return { ...keys, fields: new Map([...keys.fields, ...results]) };
  }
}

/** Whether a node runs code of the user's that is not among its pickers. */
export function hasHiddenCode(node: PlanNode): boolean {
  if ("measures" in node) return node.measures.some(({ fold }) => fold !== undefined);
  return node.kind === "groups" ? typeof node.each === "function" : node.kind === "calls";
}

/**
 * Whether it is the projection of a named join. The getters of a left record cannot reach its
 * match, and which of them run is not promised, since a shuffle would run all.
 */
export function namesMatch(node: PlanNode): boolean {
  if (node.kind !== "map" || node.method !== "" || node.parent.kind !== "join") return false;
  return node.parent.as !== undefined && node.parent.site === node.site;
}
