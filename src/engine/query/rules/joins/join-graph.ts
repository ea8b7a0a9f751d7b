/**
 * A tree of inner joins, with the filters and projections between them, as a graph of relations.
 * Its expressions read an array that has one record of each relation. A set of relations is a bit
 * mask.
 */

import { type Expression, INPUT } from "../../expressions/expression.ts";
import { field, isSame, pathsOf, substitute } from "../../expressions/tree.ts";
import { mayFail, typeOf } from "../../expressions/typing.ts";
import { keyKindOf, type ValueType } from "../../expressions/value-type.ts";
import type { NodeOf, PlanNode } from "../../logical/plan.ts";
import { conjunctsOf } from "../../logical/predicates.ts";
import { isTooLarge, keyPairsOf, SCALAR_KEYS } from "../../logical/routes.ts";
import type { Predicate } from "../place-predicate.ts";
import type { RuleContext } from "../rule.ts";

/** The search for the best order takes 3^n steps. Further joins form a graph of their own. */
const RELATIONS_MAX = 10;

/** Keys that are equal in each result. Each is computed from other relations than the rest. */
export interface KeyClass {
  readonly keys: readonly { readonly set: number; readonly expression: Expression }[];
  /** False if a key may be an array, or may get a cast. It is then compared as it was written. */
  readonly isScalar: boolean;
}

export class JoinGraph {
  readonly relations: PlanNode[] = [];
  /** The joins as written, each with the relations of its sides. */
  readonly joins: { node: NodeOf<"join">; left: number; right: number }[] = [];
  /** `isKey` is set if a class has the same condition. */
  readonly predicates: (Predicate & { set: number; isKey: boolean })[] = [];
  classes: KeyClass[] = [];
  /** Set if it has given up composing its expressions. It must not be used then. */
  isTooLarge = false;
  /** The record that the tree gives. */
  readonly result: Expression;
  readonly #context: RuleContext;
  #joinsLeft = RELATIONS_MAX - 1;

  constructor(root: NodeOf<"join">, context: RuleContext) {
    this.#context = context;
    this.result = this.#add(root, true);
  }

  get #type(): ValueType {
    return {
      kind: "tuple",
      items: this.relations.map((it) => this.#context.properties.typeOf(it)),
    };
  }

  #isInner(node: PlanNode, isRoot = false): node is NodeOf<"join" | "filter" | "map" | "select"> {
    const { properties, isShared } = this.#context;
    if (isShared(node) && !isRoot) return false;
    if (node.kind === "join") {
      const isPlain = node.how === "join" && !node.isLookup && this.#joinsLeft > 0;
      return isPlain && properties.isTransparent(node, 0) && properties.isTransparent(node, 1);
    }
    const isNarrow =
      node.kind === "select" ||
      ((node.kind === "map" || node.kind === "filter") && !node.sides.size);
    return isNarrow && this.#isInner(node.parent) && properties.isTransparent(node);
  }

  /** Returns the record of the node. */
  #add(node: PlanNode, isRoot = false): Expression {
    const { properties } = this.#context;
    const on = (row: Expression, it: Expression): Expression => {
      const composed = this.isTooLarge ? row : substitute(it, row, this.#type);
      this.isTooLarge ||= isTooLarge(composed);
      return composed;
    };
    if (!this.#isInner(node, isRoot)) return field(INPUT, String(this.relations.push(node) - 1));
    if (node.kind === "join") {
      this.#joinsLeft--;
      const sets: number[] = [];
      const args = [node.left, node.right].map((input) => {
        const first = this.relations.length;
        const row = this.#add(input);
        sets.push((1 << this.relations.length) - (1 << first));
        return row;
      });
      this.joins.push({ node, left: sets[0]!, right: sets[1]! });
      for (const pair of keyPairsOf(node, properties))
        this.#equate(pair.map((key, port) => on(args[port]!, key)));
      return { kind: "array", args };
    }
    const row = this.#add(node.parent);
    const own = on(row, properties.expressionOf(node));
    if (node.kind !== "filter") return own;
    const conjuncts = conjunctsOf(own);
    const equalities = conjuncts.flatMap((it) => (this.#isEquality(it) ? [it.args] : []));
    for (const pair of equalities) this.#equate(pair);
    const isKey = equalities.length === conjuncts.length;
    this.predicates.push({ expression: own, site: node.site, set: setOf(own), isKey });
    return row;
  }

  /** Whether values that pass this conjunct would match as keys. NaN also would, so it stays. */
  #isEquality(it: Expression): it is Expression & { kind: "operator" } {
    if (it.kind !== "operator" || it.name !== "===") return false;
    const [sets, types] = [it.args.map(setOf), it.args.map((arg) => typeOf(arg, this.#type))];
    return (
      sets.every(isOne) &&
      sets[0] !== sets[1] &&
      it.args.every((arg) => !mayFail(arg, this.#type)) &&
      types.some(({ isNullable }) => !isNullable) &&
      ["number", "string"].some((kind) => types.every((type) => keyKindOf(type) === kind))
    );
  }

  #equate(pair: readonly Expression[]): void {
    // Keys of two kinds match only through a cast, which other keys of the class would lack.
    const [kind, other] = pair.map((it) => keyKindOf(typeOf(it, this.#type)));
    const isScalar = kind === other && SCALAR_KEYS.has(kind!);
    const isOwn = ({ expression }: KeyClass["keys"][number]) =>
      pair.some((it) => isSame(it, expression));
    const own = pair.map((expression) => ({ set: setOf(expression), expression }));
    const linked = this.classes.filter((it) => isScalar && it.isScalar && it.keys.some(isOwn));
    const keys = [...linked.flatMap((it) => it.keys).filter((key) => !isOwn(key)), ...own];
    // No join would compare two keys of one relation.
    if (new Set(keys.map(({ set }) => set)).size < keys.length)
      this.classes.push({ keys: own, isScalar });
    else this.classes = [...this.classes.filter((it) => !linked.includes(it)), { keys, isScalar }];
  }
}

export function isOne(set: number): boolean {
  return set > 0 && (set & (set - 1)) === 0;
}

function setOf(expression: Expression): number {
  return pathsOf(expression).reduce((set, [relation]) => set | (1 << Number(relation)), 0);
}
