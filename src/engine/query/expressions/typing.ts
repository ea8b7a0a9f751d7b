/**
 * Infers the type of an expression, and whether it may throw or run code of the user's. Tests
 * narrow types, as in TypeScript. A nullable type is undefined, unless it `mayBeNull`.
 */

import type { Expression, ExpressionOf } from "./expression.ts";
import { type Fact, factsOf, isSameValue, narrowed } from "./facts.ts";
import { itemTypeOf, typeOfLoop } from "./loop-types.ts";
import { isMethod, SELECTS, SIGNATURES } from "./standard.ts";
import { TEMPORAL_MEMBER } from "./temporal-members.ts";
import type { Path } from "./uses.ts";
import {
  ANY,
  BIGINT,
  BOOLEAN,
  DATA,
  elementOf,
  fieldType,
  formOf,
  isCoercible,
  isPlain,
  isPrimitive,
  isPrintable,
  isSureField,
  MISSING,
  NUMBER,
  nullable,
  orNull,
  STRING,
  typeOfValue,
  union,
  type ValueType,
} from "./value-type.ts";
import { isMissing, pathOf, sourcesOf } from "./walk.ts";

export function typeOf(e: Expression, inputType: ValueType): ValueType {
  return infer(e, inputType).type;
}

export function mayFail(e: Expression, inputType: ValueType): boolean {
  return infer(e, inputType).failing.has(e);
}

/** Code that may change a part of the input leaves nothing known about that part. */
export function infer(e: Expression, inputType: ValueType, scopeType = ANY): Inference {
  const first = new Inference(e, inputType, scopeType);
  const { changeable } = first;
  return changeable.length === 0
    ? first
    : new Inference(e, changeable.reduce(forgetting, inputType), scopeType);
}

function forgetting(type: ValueType, [name, ...rest]: Path): ValueType {
  if (name === undefined) return ANY;
  const inner = forgetting(fieldType(type, name), rest);
  if (type.kind === "tuple")
    return { ...type, items: type.items.map((it, at) => (String(at) === name ? inner : it)) };
  if (type.kind !== "object") return isPrimitive(type) ? type : ANY;
  return type.fields.has(name)
    ? { ...type, fields: new Map(type.fields).set(name, inner) }
    : { ...type, others: ANY };
}

const constantTypes = new WeakMap<Expression, ValueType>();

export class Inference {
  readonly type: ValueType;
  /** For a shared node, these two cover all its places. */
  readonly types: Map<Expression, ValueType> = new Map();
  readonly failing: Set<Expression> = new Set();
  /** Those that may fail themselves: "receiver" if only because their first operand is missing. */
  readonly causes: Map<Expression, "receiver" | "other"> = new Map();
  /** Whether it may run a getter, a method or an iterator that it does not show. */
  hasHiddenCode = false;
  /** Whether it destructures data as an array. So it fails for a string, unlike its function. */
  assumesArray = false;
  readonly #input: ValueType;
  readonly #scope: ValueType;
  readonly #escaped = new Set<Expression>();
  readonly #variables = new Map<Expression, ValueType>();
  readonly #loops = new Map<
    Expression,
    { facts: readonly Fact[]; type: ValueType; mayFail: boolean }
  >();
  #isImpure = false;
  #failures = 0;
  #current: Expression | undefined;

  constructor(e: Expression, input: ValueType, scope: ValueType) {
    this.#scope = scope;
    this.#input = input;
    this.type = this.#visit(e, []);
  }

  /** The objects of the input that reach code which may change them. */
  get changeable(): Path[] {
    const paths: Path[] = [];
    for (const e of this.#isImpure ? this.#escaped : []) {
      // A variable that nothing reads has no type.
      if (isPrimitive(this.types.get(e) ?? ANY)) continue;
      const path = pathOf(e);
      if (path) paths.push(path);
      else for (const source of sourcesOf(e)) this.#escaped.add(source);
    }
    return paths;
  }

  #visit(e: Expression, facts: readonly Fact[]): ValueType {
    const [before, user] = [this.#failures, this.#current];
    this.#current = e;
    const type = narrowed(
      this.#typeOf(e, facts),
      facts.filter(([of]) => isSameValue(of, e)),
    );
    this.#current = user;
    if (this.#failures > before) this.failing.add(e);
    this.types.set(e, union(this.types.get(e) ?? type, type));
    return type;
  }

  #require(holds: boolean, cause: "receiver" | "other" = "other"): void {
    if (holds) return;
    this.#failures++;
    if (this.causes.get(this.#current!) !== "other") this.causes.set(this.#current!, cause);
  }

  #hidden(args: readonly Expression[]): ValueType {
    this.hasHiddenCode = this.#isImpure = true;
    return this.#escape(args);
  }

  #escape(args: readonly Expression[]): ValueType {
    for (const each of args) this.#escaped.add(each);
    this.#require(false);
    return ANY;
  }

  #typeOf(e: Expression, facts: readonly Fact[]): ValueType {
    if (e.kind === "input") return this.#input;
    if (e.kind === "scope") return nullable(this.#scope, false);
    if (e.kind === "constant") {
      if (!constantTypes.has(e)) constantTypes.set(e, typeOfValue(e.value));
      return constantTypes.get(e)!;
    }
    if (e.kind === "object") return this.#object(e, facts);
    if (e.kind === "loop") return this.#loop(e, facts);
    if (e.kind === "variable") return this.#variables.get(e) ?? this.#unbound(e);
    if (e.kind === "field") {
      const of = this.#visit(e.of, facts);
      if (of.kind === "any" && e.of.kind !== "scope") return this.#hidden([e.of]);
      this.#require(e.isOptional || !of.isNullable, "receiver");
      const type = fieldType(of, e.name);
      if (e.ignoresNull && type.nonNull) return orNull(type.nonNull);
      return e.isOptional && of.isNullable ? nullable(type) : type;
    }
    if (e.kind === "operator" && SELECTS.test(e.name)) return this.#selection(e, facts);
    const before = this.#failures;
    const args = e.args.map((it) => this.#visit(it, facts));
    switch (e.kind) {
      case "array":
        return { kind: "tuple", items: args };
      case "sequence":
        return args.at(-1)!;
      case "orTrue":
        this.#failures = before;
        return union(args[0]!, BOOLEAN);
      case "check":
        if (e.name === "array" && formOf(args[0]!) !== "array") this.#iterates(e, args[0]!);
        this.#require(!args[0]!.isNullable);
        return MISSING;
      case "count":
      case "throw":
        this.#require(false);
        return MISSING;
      case "opaque":
        this.#isImpure ||= e.effects?.changes !== false;
        return this.#escape(e.args);
      case "call":
        return this.#call(e, args);
      case "operator":
        return this.#operator(e, args);
    }
  }

  /** The items of another iterable than an array are not its fields. */
  #iterates({ args }: ExpressionOf<"check">, type: ValueType): void {
    if (formOf(type) === "data") this.assumesArray = true;
    else this.hasHiddenCode = true;
    this.#require(false);
    if (!isPlain(type)) this.#hidden(args);
  }

  #object({ parts }: ExpressionOf<"object">, facts: readonly Fact[]): ValueType {
    const fields = new Map<string, ValueType>();
    let others: ValueType | undefined;
    let mayLack = false;
    for (const { name, value, except } of parts) {
      const type = this.#visit(value, facts);
      if (name !== undefined) {
        fields.set(name, type);
        continue;
      }
      if (type.kind === "any") this.#hidden([value]);
      const earlier = others;
      if (type.kind !== "object" || type.isNullable || type.isOpen) {
        others = isPlain(type) ? (others ?? DATA) : ANY;
        for (const [each, old] of fields) {
          const added = fieldType(type, each);
          if (added !== MISSING || (type.kind === "object" && type.fields.has(each)))
            fields.set(each, union(old, added));
        }
      }
      for (const [each, inner] of type.kind === "object" && !type.isNullable ? type.fields : []) {
        if (except?.includes(each)) continue;
        if (isSureField(type, each)) fields.set(each, inner);
        else if (!fields.has(each)) fields.set(each, union(earlier ?? MISSING, inner));
        mayLack ||= !isSureField(type, each);
      }
    }
    return { kind: "object", fields, ...(others && { isOpen: true, others, mayLack }) };
  }

  #selection({ name, args }: ExpressionOf<"operator">, facts: readonly Fact[]): ValueType {
    const first = this.#visit(args[0]!, facts);
    const given = (at: number, holds: boolean) =>
      this.#visit(args[at]!, [...facts, ...factsOf(args[0]!, holds)]);
    if (name === "?:") return union(given(1, true), given(2, false));
    if (name === "&&") return union(first, given(1, true));
    const second = given(1, false);
    return formOf(first) === "missing" ? second : union(nullable(first, false), second);
  }

  /** Each state that is read refers to its loop, which is visited only once in one context. */
  #loop(e: ExpressionOf<"loop">, facts: readonly Fact[]): ValueType {
    const [known, before] = [this.#loops.get(e), this.#failures];
    if (known?.facts === facts && !this.hasHiddenCode) {
      if (known.mayFail) this.#failures++;
      return known.type;
    }
    const type = this.#visitLoop(e, facts);
    this.#loops.set(e, { facts, type, mayFail: this.#failures > before });
    return type;
  }

  #visitLoop(e: ExpressionOf<"loop">, facts: readonly Fact[]): ValueType {
    const list = this.#visit(e.args[0]!, facts);
    this.#require(formOf(list) === "array");
    this.#require(!list.isNullable, "receiver");
    // The variables have other types in each pass, so each is a context of its own.
    const type = typeOfLoop(e, list, this.#variables, (it) => this.#visit(it, [...facts]));
    // Hidden code may have got its items.
    if (!isPlain(list) || this.hasHiddenCode)
      this.#hidden(e.args.filter(({ kind }) => kind !== "variable"));
    return isPlain(list) || e.name === "for" ? type : ANY;
  }

  /** For a part of a body that is typed alone. */
  #unbound({ name, args }: ExpressionOf<"variable">): ValueType {
    if (name === "item") return itemTypeOf(this.#visit(args[0]!, []));
    return /^(index|number|exit)$/.test(name) ? NUMBER : ANY;
  }

  #call(e: ExpressionOf<"call">, args: readonly ValueType[]): ValueType {
    const on = isMethod(e.name) ? formOf(args[0]!) : undefined;
    const signature = SIGNATURES.get(e.name)?.find((it) => it.on === on);
    const { result = DATA } = signature ?? {};
    const type = typeof result === "function" ? result(...args) : result;
    if (!args.every(isPlain)) {
      this.#hidden(e.args);
      const isOfReceiver = on !== undefined || e.name.startsWith(TEMPORAL_MEMBER);
      return !isOfReceiver && isPrimitive(type) ? type : ANY;
    }
    const values = e.args.map((it) =>
      it.kind === "constant" && !it.source ? it.value : undefined,
    );
    this.#require(signature?.isTotal(args, values) === true);
    this.#require(!(on && args[0]!.isNullable), "receiver");
    return type;
  }

  #operator(e: ExpressionOf<"operator">, args: readonly ValueType[]): ValueType {
    const { name } = e;
    if (name === "typeof") return STRING;
    if (/^(!|[=!]==)$/.test(name) || (/^[=!]=$/.test(name) && e.args.some(isMissing)))
      return BOOLEAN;
    if (!args.every(isPlain)) this.#hidden(e.args);
    const [a, b = a] = args as [ValueType, ValueType?];
    if (name === "in") {
      this.#require(isPrintable(a) && !b.isNullable && /^(object|table|array)$/.test(formOf(b)));
      return BOOLEAN;
    }
    if (name === "[]") {
      this.#require(!a.isNullable && isPrintable(b));
      const element = a.kind === "string" ? STRING : elementOf(a);
      if (b.kind === "number" || !isPlain(element)) return nullable(element);
      // A key such as "constructor" gives what the prototype has.
      return { kind: "data", isNullable: true, isCoercible: isCoercible(element) };
    }
    const isText = (it: ValueType) => it.kind === "string" && !it.isNullable;
    const joins = name === "`" || (name === "+" && args.length === 2 && args.some(isText));
    if (joins || /^([<>]=?|[=!]=)$/.test(name)) {
      this.#require(args.every(isPrintable));
      return joins ? STRING : BOOLEAN;
    }
    if (args.every((it) => it.kind === "bigint" && !it.isNullable)) {
      this.#require(/^[-*&|^~]$/.test(name) || (name === "+" && args.length === 2));
      return BIGINT;
    }
    const areCoercible = args.every(isCoercible);
    this.#require(areCoercible);
    const isNumber =
      name === "+" && args.length === 2
        ? args.every((it) => /^(number|boolean|missing)$/.test(formOf(it)))
        : args.some(isCoercible);
    return isNumber ? NUMBER : { kind: "data", isCoercible: areCoercible };
  }
}
