/** Evaluates the syntax of one JavaScript expression. */

import type {
  CallExpression,
  Node,
  ObjectExpression,
  OptionalCallExpression,
  UnaryExpression,
} from "@babel/types";
import { COMPARISONS, DECIMAL } from "../../../../base/quick-names.ts";
import { isMember } from "../../../../base/syntax.ts";
import {
  COMPUTED_NAME,
  call,
  constant,
  type Expression,
  operator,
  type Property,
  UNDEFINED,
} from "../expression.ts";
import { BINARY } from "../operations.ts";
import { ANY_EFFECTS, NO_EFFECTS } from "../uses.ts";
import { assign, update } from "./assignments.ts";
import { keyOf, nameIn, remove } from "./bindings.ts";
import { callMethod, callStandard, extremeOf } from "./calls.ts";
import { leftOperandOf, presenceOf } from "./choices.ts";
import { spreadOf } from "./collections.ts";
import { copyOf, drained, endOfChain, isListing, takeDrained, yieldOf } from "./generators.ts";
import { inheritedBy, instanceOf } from "./instances.ts";
import { listOfSegments, repeatsNameAfterSpread, SPREADS } from "./literals.ts";
import { checkReturned } from "./local-dates.ts";
import {
  type Foreign,
  type Frame,
  isExpression,
  type Machine,
  Unreadable,
  type Value,
} from "./machine.ts";
import { noteEntryList } from "./unrolled-methods.ts";

const OPERATORS = new Map(Array.from(COMPARISONS, ([name, callee]) => [callee, name]));

type Next = (value: Value) => Value;

export class Operands {
  readonly #machine: Machine;
  readonly #frame: Frame;

  constructor(machine: Machine, frame: Frame) {
    this.#machine = machine;
    this.#frame = frame;
  }

  evaluate(node: Node): Value {
    const [machine, frame] = [this.#machine, this.#frame];
    const { build } = machine;
    switch (node.type) {
      case "NumericLiteral":
        // JSON has made null of a literal such as 1e999.
        return constant(node.value ?? Infinity);
      case "StringLiteral":
      case "BooleanLiteral":
        return constant(node.value);
      case "NullLiteral":
        return constant(null);
      case "BigIntLiteral":
        return constant(BigInt(node.value));
      case "RegExpLiteral":
        return callStandard(machine, "new RegExp", [node.pattern, node.flags].map(constant), node);
      case "TemplateLiteral":
        return node.expressions.reduce((before, it, at) => {
          const text = this.#ordered(build.make(operator("`", before, this.#expression(it))));
          const { cooked } = node.quasis[at + 1]!.value;
          return cooked ? build.make(operator("`", text, constant(cooked))) : text;
        }, constant(node.quasis[0]!.value.cooked));
      case "ArrayExpression": {
        const segments = node.elements.map((it): Expression => {
          if (!it) return build.opaque(SPREADS, []);
          const isSpread = it.type === "SpreadElement";
          const value = isSpread ? drained(machine, it.argument, frame) : this.#value(it);
          const items = isSpread ? machine.iterated(value, it) : [value];
          if (items) return { kind: "array", args: items.map((item) => machine.settle(item)) };
          return this.#ordered(copyOf(machine.settle(value)));
        });
        return listOfSegments(machine, segments, node);
      }
      case "ObjectExpression":
        return this.#object(node);
      case "ArrowFunctionExpression":
      case "FunctionExpression":
      case "ObjectMethod":
        return { kind: "closure", node, frame };
      case "UnaryExpression":
        return this.#unary(node);
      case "BinaryExpression":
        return this.#binary(node.operator, leftOperandOf(machine, node, frame), node.right);
      case "LogicalExpression":
        return machine.logical(node.operator, this.#value(node.left), frame, () =>
          this.#value(node.right),
        );
      case "ConditionalExpression":
        return machine.branch(
          this.#value(node.test),
          frame,
          () => this.#value(node.consequent),
          () => this.#value(node.alternate),
        );
      case "SequenceExpression":
        for (const each of node.expressions.slice(0, -1)) build.step(this.#expression(each));
        return this.#value(node.expressions.at(-1)!);
      case "AssignmentExpression":
        return assign(machine, node, frame);
      case "UpdateExpression":
        return update(machine, node, frame);
      case "MemberExpression":
      case "OptionalMemberExpression":
      case "CallExpression":
      case "OptionalCallExpression":
        return this.#chain(node);
      case "NewExpression": {
        const [callee, { values, isKnown }] = [
          this.#value(node.callee),
          this.#list(node.arguments),
        ];
        return this.#called("new", [callee, ...values], () =>
          callee.kind === "standard"
            ? callStandard(machine, `new ${callee.name}`, values, node)
            : instanceOf(machine, isKnown ? callee : machine.settle(callee), values, node),
        );
      }
      case "TaggedTemplateExpression": {
        const owner = isMember(node.tag) ? [node.tag.object] : [];
        return this.#unknown(
          "has a tagged template",
          [...owner, node.tag, ...node.quasi.expressions].map((it) => this.#value(it)),
        );
      }
      case "YieldExpression":
        return yieldOf(machine, node, frame);
      case "AwaitExpression":
        return this.#unknown("", [this.#value(node.argument)]);
      case "ThisExpression":
        return frame.self ?? this.#unknown('uses "this"', []);
      case "MetaProperty":
      case "Import":
        return this.#unknown('uses "import"', []);
      default:
        throw new Unreadable("has syntax that is not followed");
    }
  }

  #value(node: Node): Value {
    return this.#machine.value(node, this.#frame);
  }

  #expression(node: Node): Expression {
    return this.#machine.expression(node, this.#frame);
  }

  #ordered<V extends Value>(value: V): V {
    return this.#machine.foreign?.ordered(value) ?? value;
  }

  #called(...given: Parameters<Foreign["call"]>): Value {
    return this.#machine.foreign?.call(...given) ?? given[2]();
  }

  #unknown(reason: string, values: readonly Value[]): Expression {
    return this.#machine.build.opaque(
      reason,
      values.map((it) => this.#machine.settle(it)),
      ANY_EFFECTS,
    );
  }

  /** A spread of unknown length stands as one opaque value. */
  #list(nodes: readonly Node[], drains = false): { values: Value[]; isKnown: boolean } {
    const machine = this.#machine;
    let isKnown = true;
    const values = nodes.flatMap((it, at) => {
      if (it.type !== "SpreadElement")
        return [drains && at === 0 ? drained(machine, it, this.#frame) : this.#value(it)];
      const list = drained(machine, it.argument, this.#frame);
      const items = machine.iterated(list, it);
      isKnown &&= items !== undefined;
      return items ?? [machine.build.opaque(SPREADS, [machine.settle(list)])];
    });
    return { values, isKnown };
  }

  #object(node: ObjectExpression): Value {
    const { build } = this.#machine;
    let isActive = false;
    const parts = node.properties.flatMap((it): Property[] => {
      if (it.type === "SpreadElement")
        return spreadOf(this.#machine, this.#expression(it.argument), it === node.properties[0]);
      const key = keyOf(this.#machine, it.key, it.computed, this.#frame);
      const [name, value] = [
        nameIn(key),
        this.#expression(it.type === "ObjectMethod" ? it : it.value),
      ];
      isActive ||= it.type === "ObjectMethod" || name === "__proto__";
      if (name !== undefined) return [{ name, value }];
      const entry = this.#machine.isSpeculative
        ? call("withEntry", { kind: "object", parts: [] }, key, value)
        : build.opaque(COMPUTED_NAME, [key, value]);
      return [{ value: entry }];
    });
    const values = parts.map(({ value }) => value);
    if (isActive) return build.opaque("makes an object with a method or a prototype", values);
    if (repeatsNameAfterSpread(node)) return build.opaque("repeats a name in an object", values);
    return build.make({ kind: "object", parts }, node);
  }

  #unary({ operator: name, argument }: UnaryExpression): Value {
    const { build } = this.#machine;
    if (name === "delete") return remove(this.#machine, argument, this.#frame);
    const given = this.#value(argument);
    const value = this.#machine.settle(name === "!" ? presenceOf(this.#machine, given) : given);
    if (name !== "void") return build.make(operator(name, value));
    build.step(value);
    return UNDEFINED;
  }

  #binary(name: string, left: Expression, right: Node): Expression {
    const { build } = this.#machine;
    if (name in BINARY) return build.make(operator(name, left, this.#expression(right)));
    const type = this.#value(right);
    if (type.kind === "standard" && type.name === "Date") return build.make(call("isDate", left));
    return build.opaque(
      `uses ${name}`,
      type.kind === "standard" ? [left] : [left, this.#machine.settle(type)],
      NO_EFFECTS,
    );
  }

  /** Evaluates a member or a call. A `?.` in it also skips `rest`, the remainder of its chain. */
  #chain(node: Node, rest?: Next): Value {
    const next: Next = rest ?? ((value) => value);
    if (node.type === "CallExpression" || node.type === "OptionalCallExpression")
      return this.#call(node, next);
    if (node.type !== "MemberExpression" && node.type !== "OptionalMemberExpression")
      return next(this.#value(node));
    return this.#link(node, node.object, (of) => {
      const read = () =>
        this.#machine.member(of, keyOf(this.#machine, node.property, node.computed, this.#frame));
      if (!isOptional(node)) return next(read());
      const last =
        rest || node.computed || !/^(input|field|call|operator)$/.test(of.kind)
          ? undefined
          : read();
      return last?.kind === "field"
        ? { ...last, isOptional: true }
        : this.#ifPresent(of, () => next(read()));
    });
  }

  #link(node: Node, before: Node, next: Next): Value {
    const continues = node.type.startsWith("Optional") && !("optional" in node && isOptional(node));
    return continues ? this.#chain(before, next) : next(this.#value(before));
  }

  #ifPresent(value: Value, then: () => Value): Value {
    if (value.kind === "choice") return this.#ifPresent(presenceOf(this.#machine, value), then);
    if (!isExpression(value) && !(value.kind === "captured" && value.source)) return then();
    const settled = this.#machine.settle(value);
    const test = this.#machine.build.make(operator("==", settled, constant(null)));
    return this.#machine.branch(test, this.#frame, () => UNDEFINED, then);
  }

  /** Each spread stands for its own extreme. */
  #extreme(name: string, node: CallExpression | OptionalCallExpression): Value {
    const all = node.arguments.map((it) =>
      it.type === "SpreadElement"
        ? extremeOf(this.#machine, name, this.#value(it.argument), node)
        : this.#value(it),
    );
    return all.length === 1 ? all[0]! : callStandard(this.#machine, name, all, node);
  }

  #call(node: CallExpression | OptionalCallExpression, next: Next): Value {
    const [machine, { callee, arguments: given }] = [this.#machine, node];
    // The bundler has added these.
    const added = callee.type === "Identifier" ? callee.name : "";
    if (added === DECIMAL) return next(this.#value(given[0]!));
    if (OPERATORS.has(added))
      return next(this.#binary(OPERATORS.get(added)!, this.#expression(given[0]!), given[1]!));
    const inherited = inheritedBy(this.#frame, callee);
    if (inherited && given.every(({ type }) => type !== "SpreadElement"))
      return next(machine.invoke(inherited, this.#list(given).values, node, this.#frame.self));
    if (callee.type !== "MemberExpression" && callee.type !== "OptionalMemberExpression")
      return this.#link(node, callee, (f) => {
        const invoke = () => {
          this.#ordered(f);
          const { values, isKnown } = this.#list(given);
          const isPlain = isKnown || f.kind === "standard";
          const result = isPlain
            ? this.#called("call", [f, ...values], () => machine.invoke(f, values, node))
            : this.#unknown("", [f, ...values]);
          checkReturned(given, this.#frame, result);
          return next(result);
        };
        return isOptional(node) ? this.#ifPresent(f, invoke) : invoke();
      });
    if (callee.type === "OptionalMemberExpression" && node.type === "CallExpression")
      throw new Unreadable("calls a chain in parentheses");
    return this.#link(callee, callee.object, (of) => {
      const invoke = () => {
        this.#ordered(of);
        const key = keyOf(machine, callee.property, callee.computed, this.#frame);
        const call = () => {
          const name = nameIn(key);
          const isExtreme = of.kind === "standard" && /^Math\.m(ax|in)$/.test(`${of.name}.${name}`);
          if (isExtreme && given.some(({ type }) => type === "SpreadElement"))
            return next(this.#extreme(`Math.${name}`, node));
          if (of.kind === "standard" && name === "fromEntries") noteEntryList(given[0]);
          const drains = of.kind === "standard" && isListing(`${of.name}.${name}`, given);
          const lookUp = machine.build.mark();
          const { values, isKnown } = this.#list(given, drains);
          if (drains && values.length === 1 && takeDrained(values[0]))
            return next(machine.build.make(machine.settle(values[0]!), node));
          if (name === undefined && isKnown && machine.isSpeculative && of.kind === "captured")
            return next(machine.invoke(machine.member(of, key), values, node));
          const isPlain =
            name !== undefined &&
            (isKnown || of.kind === "standard" || (name === "push" && isExpression(of)));
          const follow = () =>
            isPlain
              ? endOfChain(machine, of, node, () =>
                  callMethod(machine, of, name, values, node, this.#frame),
                )
              : this.#unknown("calls a method that is not known", [of, key, ...values]);
          // An optional call has read its method already.
          if (isOptional(node)) return next(follow());
          return next(this.#called("method", [of, key, ...values], follow, lookUp));
        };
        return isOptional(node) ? this.#ifPresent(machine.member(of, key), call) : call();
      };
      return isOptional(callee) ? this.#ifPresent(of, invoke) : invoke();
    });
  }
}

/** Whether this very link of a chain has a `?.`. */
function isOptional(node: Node): boolean {
  return "optional" in node && node.optional === true;
}
