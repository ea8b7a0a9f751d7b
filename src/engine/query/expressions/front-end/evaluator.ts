/**
 * Turns a function into an expression by calling it on symbols. Helpers are inlined, and captured
 * constants take their values. What is not on the allow-list becomes an opaque node.
 */

import type { Node } from "@babel/types";
import { constant, type Expression, operator, type Source, UNDEFINED } from "../expression.ts";
import { globalNamed, SIGNATURES } from "../standard.ts";
import { ANY_EFFECTS, NO_EFFECTS, READS } from "../uses.ts";
import { has, sizeOf } from "../walk.ts";
import { bind, bindParameters, captured, nameIn, read } from "./bindings.ts";
import { branch, logical } from "./branches.ts";
import { Builder } from "./builder.ts";
import { callStandard } from "./calls.ts";
import { type Captured, effectsOfReading, isClass, propertyOf } from "./captured.ts";
import { entryOf, forEachSide, presenceOf } from "./choices.ts";
import { yielded } from "./collections.ts";
import { chosenField } from "./computed-keys.ts";
import { ForeignCalls, referenceTo } from "./foreign-calls.ts";
import { endsWith, generatorOf, isDrained, withStepsInside } from "./generators.ts";
import { escaped, memberOfInstance } from "./instances.ts";
import { finished } from "./list-drafts.ts";
import { speltParts } from "./literals.ts";
import {
  CALLBACK,
  type Closure,
  type Frame,
  Inexact,
  type Instance,
  isExpression,
  isUnary,
  LAZY,
  type Machine,
  type Program,
  UNKNOWN_CALL,
  UNROLLED_FIELDS_MAX,
  UNROLLED_MAX,
  Unreadable,
  type Value,
} from "./machine.ts";
import { Operands } from "./operands.ts";
import type { Name } from "./parsed.ts";
import { memberOfSelection, sureItemsOf } from "./selections.ts";
import { Body } from "./statements.ts";

/** Bound the time of one pass, and that of all who walk its result as a tree. */
const VISITS_MAX = 10_000;
export const TREE_NODES_MAX = 1_000_000;
const CALL_DEPTH_MAX = 24;
const NO_CALL: Node = { type: "EmptyStatement" };
export const TOO_LARGE = "is too large to inline";

/** What the passes over one function have learned. */
export interface Findings {
  readonly escaping: Set<Node>;
  /** The functions that must be surveyed, each with the reason. */
  readonly inexact: Map<Node, string>;
  readonly isLarge: boolean;
  /** Whether `fieldsAt` has given names. */
  knowsFields: boolean;
}

export class Evaluator implements Machine {
  readonly build: Builder;
  readonly isSpeculative: boolean;
  readonly isLocal: boolean;
  readonly #program: Program;
  readonly #findings: Findings;
  /** The functions that are being called. */
  readonly #stack: object[] = [];
  /** Two functions may have the same syntax, and other variables. */
  #recursing: object | undefined;
  #visits = 0;
  readonly #sizes = new Map<Expression, number>();
  readonly #foreign: ForeignCalls | undefined;

  constructor(program: Program, findings: Findings) {
    this.#program = program;
    this.#findings = findings;
    this.isSpeculative = program.isSpeculative === true;
    this.isLocal = program.isLocal === true;
    this.build = new Builder(findings.escaping);
    this.#foreign = program.keepsCalls ? new ForeignCalls(this) : undefined;
  }

  get foreign(): ForeignCalls | undefined {
    return this.#stack.length === this.#foreign?.depth ? this.#foreign : undefined;
  }

  isRecord(id: number): boolean {
    const [f, inner] = this.#stack;
    return (
      !inner && (this.#program.parsed(f!)!.root.params[0] as Name | undefined)?.local?.id === id
    );
  }

  run(f: object, args: readonly Expression[]): Expression {
    const callee = captured((f as { name?: string }).name || "a function", f, []);
    const { params = [] } = this.#program.parsed(f)?.root ?? {};
    const more = params
      .slice(params.at(-1)?.type === "RestElement" ? 0 : args.length)
      .map(() => this.build.opaque("has further parameters", [], READS));
    const given = isUnary(callee) ? args.slice(0, 1) : [...args, ...more];
    if (callee.kind === "standard" && !isUnary(callee))
      return this.build.opaque(`is ${callee.name}`, args, ANY_EFFECTS);
    const whole = this.build.region(() => this.settle(this.invoke(callee, given, NO_CALL)));
    return this.build.finish(withStepsInside(whole));
  }

  value(node: Node, frame: Frame): Value {
    if (++this.#visits > VISITS_MAX) throw new RangeError(TOO_LARGE);
    if (node.type === "Identifier") return this.#bounded(read(this, this.#program, node, frame));
    const value = new Operands(this, frame).evaluate(node);
    return this.foreign?.ordered(value) ?? value;
  }

  /** Each assignment may double a variable's tree, which is walked before the pass ends. */
  #bounded(value: Value): Value {
    if (isExpression(value) && sizeOf(value, this.#sizes) > TREE_NODES_MAX)
      throw new RangeError(TOO_LARGE);
    return value;
  }

  expression(node: Node, frame: Frame): Expression {
    return this.settle(this.value(node, frame));
  }

  settle(value: Value): Expression {
    const { build } = this;
    if (isExpression(value)) return value;
    if (value.kind === "draft") return build.make(finished(value), value.maker);
    if (value.kind === "choice")
      return this.settle(forEachSide(this, value, (it) => this.settle(it)));
    if (value.kind === "instance" || value.kind === "selection") return escaped(this, value);
    if (value.kind === "standard") return build.opaque(`uses ${value.name}`, [], READS);
    if (value.kind === "captured") {
      const effects = effectsOfReading(value.value, value.changeable);
      const why = effects === READS ? "which may change" : "which is not plain data";
      if (!effects) return constant(value.value);
      const reason = `reads "${value.name}", ${why}`;
      return this.foreign ? referenceTo(value.value) : build.opaque(reason, [], effects);
    }
    const unknown = value.node.params.map(() => build.opaque("", []));
    const result = build.region(() => this.settle(this.#apply(value, unknown, value.node)));
    return build.opaque(CALLBACK, [result]);
  }

  member(of: Value, key: Expression): Value {
    if (of.kind === "choice") return forEachSide(this, of, (it) => this.member(it, key));
    const name = nameIn(key);
    const entry = name === undefined && entryOf(this, of, key, "Object");
    if (entry) return entry;
    if (name === undefined) {
      const owner = this.settle(of);
      return chosenField(this, owner, key) ?? this.build.make(operator("[]", owner, key));
    }
    if (of.kind === "instance") return memberOfInstance(this, of, name);
    if (of.kind === "selection") return memberOfSelection(this, of, name) ?? this.settle(of);
    if (of.kind === "standard") {
      const path = `${of.name}.${name}`;
      if (/^(Math|Number)\.[A-Z][A-Z\d_a]*$/.test(path)) return constant(globalNamed(path));
      const { guard } = this.#program;
      if (guard && path === "process.env") return { kind: "standard", name: path };
      if (of.name === "process.env" && !(name in Object.prototype) && guard?.(name))
        return constant(globalThis.process.env[name]);
      const isOwner = of.name !== "process" && (!of.name.includes(".") || SIGNATURES.has(path));
      const isFunction = isOwner && typeof globalNamed(path) === "function";
      if (!isFunction) return this.build.opaque(`reads ${path}`, [], READS);
      return { kind: "standard", name: path.replace(/^Number\.(?=parse)/, "") };
    }
    const property = of.kind === "captured" && propertyOf(of, name);
    if (property) {
      const source: Source | undefined = of.source && [...of.source, name];
      return captured(`${of.name}.${name}`, property.value, property.changeable, source);
    }
    const owner = this.settle(of);
    const hasState = name === "lastIndex" && has(owner, "constant");
    return hasState
      ? this.build.opaque("reads the state of a pattern", [], READS)
      : this.build.field(owner, name);
  }

  spelt(e: Expression): Expression {
    const parts = speltParts(e, (path) => {
      const names = this.#program.fieldsAt?.(path);
      this.#findings.knowsFields ||= names !== undefined;
      return names;
    });
    if (parts === undefined || (e.kind === "object" && parts === e.parts)) return e;
    // A field that is left out may still fail.
    if (e.kind === "object") this.build.step(e);
    return { kind: "object", parts };
  }

  itemsOf(value: Value): Value[] | undefined {
    if (value.kind === "selection") return sureItemsOf(value);
    if (value.kind === "array") this.build.step(value);
    const list =
      value.kind === "array"
        ? value.args
        : value.kind === "captured"
          ? value.value
          : isExpression(value) && this.build.known(value)?.value;
    if (
      !Array.isArray(list) ||
      list.length > (this.#findings.knowsFields ? UNROLLED_FIELDS_MAX : UNROLLED_MAX) ||
      Object.keys(list).length !== list.length
    )
      return undefined;
    if (value.kind === "captured" && (value.source || !propertyOf(value, "length")))
      return undefined;
    return list.map((_, at) => this.member(value, constant(at)));
  }

  iterated(value: Value, maker: Node): Value[] | undefined {
    return yielded(this, value, maker) ?? this.itemsOf(value);
  }

  invoke(callee: Value, args: readonly Value[], maker: Node, self?: Value): Value {
    if (callee.kind === "standard") return callStandard(this, callee.name, args, maker);
    if (callee.kind === "choice")
      return forEachSide(this, callee, (it) => this.invoke(it, args, maker, self));
    if (callee.kind === "closure") return this.#apply(callee, args, callee.node, maker);
    if (callee.kind === "captured" && !isClass(callee.value))
      return this.#inline(callee, args, maker, self);
    if (!isExpression(callee)) return this.invoke(this.settle(callee), args, maker);
    const given = args.map((it) => this.settle(it));
    if (callee.kind !== "field" || callee.of.kind !== "scope" || callee.name !== "count")
      return this.build.opaque(
        callee.kind === "opaque" ? "" : UNKNOWN_CALL,
        [callee, ...given],
        ANY_EFFECTS,
      );
    this.build.step({ kind: "count", args: given });
    return UNDEFINED;
  }

  construct(instance: Instance, args: readonly Value[]): boolean {
    if (this.#program.parsed(instance.of.value) === undefined) return false;
    const result = this.settle(this.#inline(instance.of, args, NO_CALL, instance));
    // An opaque part may have got it, or a part of it.
    if (has(this.build.step(result), "opaque")) escaped(this, instance);
    return true;
  }

  #inline(callee: Captured, args: readonly Value[], maker: Node, owner?: Value): Value {
    const { name, value: f } = callee;
    const parsed = typeof f === "function" ? this.#program.parsed(f) : undefined;
    let reason = `calls "${name}", whose code is not followed`;
    const given = owner?.kind === "instance" ? [...args, owner] : args;
    try {
      if (parsed) {
        const self = parsed.root.type === "ArrowFunctionExpression" ? undefined : owner;
        const frame = { locals: new Map(), outer: undefined, f, parsed, isExact: true, self };
        const closure = { kind: "closure", node: parsed.root, frame } as const;
        if (!this.#stack.includes(f)) return this.#apply(closure, args, f, maker);
        // One more call, with unknown arguments, shows the effects of all deeper ones.
        const deeper = this.#stack.includes(parsed.root) ? [] : [closure];
        const isCovered = this.#recursing === undefined || this.#recursing === f;
        this.#recursing = f;
        return this.build.opaque(
          `calls "${name}", which is recursive`,
          [...given, ...deeper].map((it) => this.settle(it)),
          isCovered ? NO_EFFECTS : ANY_EFFECTS,
        );
      }
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      reason = error.message;
    }
    return this.build.opaque(
      reason,
      given.map((it) => this.settle(it)),
      ANY_EFFECTS,
    );
  }

  /** `identity` tells a recursive call. Without a `maker`, it may get more arguments. */
  #apply(closure: Closure, args: readonly Value[], identity: object, maker?: Node): Value {
    const { build } = this;
    const { node } = closure;
    if (this.#stack.length > CALL_DEPTH_MAX || this.#stack.includes(identity))
      throw new Unreadable("is recursive");
    const { inexact, isLarge } = this.#findings;
    const isLazy = node.async || node.generator;
    const mayBeList =
      node.generator && !node.async && !isLarge && !inexact.has(node) && this.#drains(maker);
    const known = "isInline" in node ? CALLBACK : inexact.get(node);
    const reason = isLazy && !mayBeList ? LAZY : isLarge ? TOO_LARGE : known;
    const outer = closure.frame;
    const hasSelf = identity === outer.f || node.type === "ArrowFunctionExpression";
    const self = hasSelf ? outer.self : undefined;
    const frame = { ...outer, locals: new Map(), outer, isExact: !reason, self };
    this.#stack.push(identity);
    const evaluate = () => {
      if (reason) build.step(build.opaque(reason, []));
      if (node.type === "FunctionExpression" && node.id) bind(this, node.id, closure, frame);
      bindParameters(this, node.params, args, frame, maker !== undefined && this.#stack.length > 1);
      const result = new Body(this, frame).evaluate(node.body);
      return result.kind === "draft" ? this.settle(result) : result;
    };
    try {
      if (isLazy && !reason) return generatorOf(this, frame, this.#stack.length > 1, evaluate);
      const [steps, result] = build.apart(evaluate);
      for (const step of steps) build.step(step);
      return isLazy ? build.opaque("", [this.settle(result)]) : result;
    } catch (error) {
      if (!(error instanceof Inexact) || reason) throw error;
      inexact.set(node, error.message);
    } finally {
      this.#stack.pop();
    }
    return this.#apply(closure, args, identity, maker);
  }

  #drains(maker: Node | undefined): boolean {
    const [f, inner] = this.#stack;
    if (f === undefined || maker === undefined) return f === undefined;
    return isDrained(maker) || (!inner && endsWith(this.#program.parsed(f)!.root, maker));
  }

  branch(test: Value, frame: Frame, yes: () => Value, no: () => Value): Value {
    return branch(this, presenceOf(this, test), frame, yes, no);
  }

  logical(name: string, left: Value, frame: Frame, right: () => Value): Value {
    return left.kind === "choice"
      ? forEachSide(this, left, (it) => this.logical(name, it, frame, right), frame)
      : logical(this, name, left, frame, right);
  }
}
