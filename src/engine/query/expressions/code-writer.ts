/**
 * Writes expressions as JavaScript statements. Each value gets a variable, and equal values share
 * one. Users' names appear only as string literals, and other constants are passed as values.
 */

import { interned, keyCode } from "../../../base/compiled.ts";
import { type Expression, type ExpressionOf, resultOf, stepsOf } from "./expression.ts";
import { check } from "./interpret.ts";
import {
  addedBy,
  exitOf,
  invariantsOf,
  isEndless,
  isLengthOfLoop,
  isSlowArithmetic,
  type Loop,
  methodOf,
  nextStatesOf,
  partsOf,
  rangeOf,
  type StateStore,
  type Turns,
} from "./loops.ts";
import { calleeOf, operandsOfCall } from "./quick/quick-calls.ts";
import { givesPrimitive, isMethod, SELECTS } from "./standard.ts";
import { childrenOf, chosenItemsOf, has } from "./walk.ts";

/** A variable that has its value wherever these conditions hold. */
interface Computed {
  readonly name: string;
  readonly conditions: readonly string[];
}

/** Generated code throws it where the function itself may not fail. */
export const UNFIT = "unfit";

export class CodeWriter {
  /** The code knows them as k0, k1 and so on. */
  readonly constants: unknown[] = [];
  readonly #lines: string[] = [];
  /** Those of the statements, and of each callback that is being written. */
  readonly #variables: string[][] = [[]];
  #names = 0;
  readonly #conditions: string[] = [];
  readonly #computed = new Map<object | string, Computed[]>();
  /** Within a loop: the variables that keep these values from the turn that first needs them. */
  #invariants: ReadonlyMap<Expression, string> = new Map();
  /** Within an "orTrue", but not its loops: a jump out of it, since an exception is slow. */
  protected escape: string | undefined;

  /** The statements so far. They read `record` and `scope`. */
  get statements(): string {
    return [...this.#variables[0]!.map((name) => `let ${name};`), ...this.#lines].join("\n");
  }

  /** Adds the statements that evaluate `e`, and returns the name or the literal of its value. */
  value(e: Expression): string {
    return this.once(e, () => {
      const name = this.#invariants.get(e);
      if (name === undefined) return this.write(e);
      const isUnknown = isSlowArithmetic(e) ? `${name} !== ${name}` : `${name} === undefined`;
      this.block(`if (${isUnknown})`, this.newName(), () =>
        this.line(`${name} = ${this.write(e)};`),
      );
      return name;
    });
  }

  /** Whether it is a primitive that a loop should not compute in each turn. */
  protected isCostly(e: Expression): boolean {
    if (e.kind === "operator") return e.name === "`" || isSlowArithmetic(e);
    return (e.kind === "call" && givesPrimitive(e.name)) || isLengthOfLoop(e);
  }

  constant(value: unknown): string {
    if (value === undefined || value === null || typeof value === "boolean") return String(value);
    if (typeof value === "number") return Object.is(value, -0) ? "(-0)" : `(${value})`;
    if (!this.constants.includes(value))
      this.constants.push(typeof value === "string" ? interned(value) : value);
    return `k${this.constants.indexOf(value)}`;
  }

  line(code: string): string {
    this.#lines.push(code);
    return "undefined";
  }

  /** A variable for code that gives the same value each time. */
  protected shared(code: string): string {
    return this.once(code, () => this.variable(code));
  }

  protected variable(code?: string): string {
    const name = this.newName();
    this.#variables.at(-1)!.push(name);
    if (code !== undefined) this.line(`${name} = ${code};`);
    return name;
  }

  /** It is undefined at first, and keeps its value through all branches and loops. */
  protected outerVariable(): string {
    const name = this.newName();
    this.#variables[0]!.push(name);
    return name;
  }

  protected newName(): string {
    return `t${this.#names++}`;
  }

  /** Evaluates `e` only for its failures and its counts. */
  step(e: Expression): void {
    this.value(e);
  }

  /** Stands for `e` where only its truth counts. */
  truth(e: Expression): string {
    return this.value(e);
  }

  protected write(e: Expression): string {
    const all = (args: readonly Expression[]) => args.map((it) => this.value(it));
    switch (e.kind) {
      case "input":
        return "record";
      case "scope":
        return "scope";
      case "constant":
        return this.constant(e.value);
      case "field":
        return this.shared(
          `${e.isOptional ? `${this.value(e.of)}?.` : this.#present(e.of)}[${keyCode(e.name)}]`,
        );
      case "object":
        return this.#object(e);
      case "array":
        return this.variable(`[${all(e.args)}]`);
      case "sequence":
        for (const step of e.args.slice(0, -1)) this.step(step);
        return this.value(e.args.at(-1)!);
      case "operator":
        return SELECTS.test(e.name) ? this.#selection(e) : this.shared(this.#operation(e));
      case "call": {
        if (chosenItemsOf(e) && !has(e, "count")) return this.#pushed(e, this.variable("[]"));
        if (this.escape && isMethod(e.name)) this.#present(e.args[0]!);
        const args = all(operandsOfCall(e));
        const own = calleeOf(e);
        const code =
          isMethod(e.name) && !own
            ? `${args[0]}.${e.name}(${args.slice(1)})`
            : `${own ? this.constant(own) : e.name}(${args})`;
        return givesPrimitive(e.name) ? this.shared(code) : this.variable(code);
      }
      case "loop":
        return this.loop(e);
      case "variable":
        throw new Error("A variable has no value outside its loop.");
      case "check":
        return this.shared(`${this.constant(check)}("${e.name}", ${this.#present(e.args[0]!)})`);
      case "count":
        return this.line(`scope.count(${all(e.args)});`);
      case "throw":
        return this.line(`throw ${all(e.args)};`);
      case "orTrue": {
        const [result, outer] = [this.variable(), this.escape];
        this.escape = `{ ${result} = true; break ${result}; }`;
        this.#assign(`${result}: try`, `try ${result}`, result, e.args[0]!);
        this.escape = outer;
        this.line(
          `catch (error) { if (error === ${this.constant(UNFIT)}) throw error; ${result} = true; }`,
        );
        return result;
      }
      case "opaque":
        throw new Error(`An opaque expression cannot be compiled: it ${e.reason}.`);
    }
  }

  /** A value that makes the next statement fail if it is missing. */
  #present(e: Expression): string {
    const value = this.value(e);
    if (this.escape) this.line(`if (${value} == null) ${this.escape}`);
    return value;
  }

  protected once(key: object | string, compute: () => string): string {
    const all = this.#computed.get(key) ?? [];
    const known = all.find(({ conditions }) =>
      conditions.every((it) => this.#conditions.includes(it)),
    );
    if (known) return known.name;
    const name = compute();
    this.#computed.set(key, [...all, { name, conditions: [...this.#conditions] }]);
    return name;
  }

  /** What `write` computes is known only where the condition holds. */
  protected block(head: string, condition: string, write: () => void): void {
    this.line(`${head} {`);
    this.#conditions.push(condition);
    write();
    this.#conditions.pop();
    this.line("}");
  }

  /** The statement of a loop. `write` adds those of a turn. */
  protected repeat(e: Loop, { head, enter, tail }: Turns, write: () => void): void {
    const [outer, outerEscape] = [this.#invariants, this.escape];
    this.escape = undefined;
    const own = invariantsOf(e, (it) => this.isCostly(it)).filter((it) => !outer.has(it));
    this.#invariants = new Map([
      ...outer,
      ...own.map((it) => [it, this.variable(isSlowArithmetic(it) ? "NaN" : "undefined")] as const),
    ]);
    this.block(head, this.newName(), () => {
      enter();
      write();
    });
    if (tail) this.line(tail);
    [this.#invariants, this.escape] = [outer, outerEscape];
  }

  protected loop(e: Loop): string {
    const { list, item, index, body, states } = partsOf(e);
    if (e.name === "for" || e.name === "collect") return this.fold(e);
    const all = this.#present(list);
    const starts = states.map(({ start }) => this.value(start));
    const parameters = [...states.map(({ variable }) => variable), item, index];
    const [names, result] = [parameters.map(() => this.newName()), this.variable()];
    const enter = () => parameters.map((it, at) => this.once(it, () => names[at]!));
    const head = `${result} = ${all}.${e.name}((${names}) =>`;
    this.repeat(e, { head, enter, tail: `, ${starts});` }, () => {
      this.#variables.push([]);
      this.line(`return ${this.value(body)};`);
      for (const name of this.#variables.pop()!) this.line(`var ${name};`);
    });
    return result;
  }

  /** The statement that makes the turns of a loop. */
  protected turns(e: Loop): Turns {
    const [{ list, item, index }, method] = [partsOf(e), methodOf(e)];
    const [each, key, range] = [this.newName(), this.newName(), rangeOf(list)];
    const enter = () => [this.once(item, () => each), this.once(index, () => key)];
    if (isEndless(list)) return { head: "for (;;)", enter };
    if (range) {
      const [first, bound] = [this.value(range.first), this.value(range.bound)];
      const goesOn = `${each} ${range.test} ${bound}`;
      return { head: `for (let ${each} = ${first}; ${goesOn}; ${each} += ${range.step})`, enter };
    }
    const all = this.value(list);
    if (method === "forEach")
      return { head: `${all}.forEach((${each}, ${key}) =>`, enter, tail: ");" };
    const taken = method ? `[${key}, ${each}] of ${all}.entries()` : `${each} of ${all}`;
    return { head: `for (const ${taken})`, enter };
  }

  /** A loop with states, or a "collect", whose lists `add` may take in the place of an array. */
  protected fold(e: Loop, add?: (list: Expression) => void): string {
    const [{ body, states }, turns] = [partsOf(e), this.turns(e)];
    const stores = states.map(({ variable }) => this.storeOf(variable));
    const held = (it: Expression, at: number) => stores[at]!.write(it).map((v) => this.variable(v));
    const names = states.map(({ start }) => start).map(held);
    const all = e.name === "collect" && !add ? this.variable("[]") : "undefined";
    this.repeat(e, turns, () => {
      for (const [at, { key }] of stores.entries()) this.once(key, () => `${names[at]}`);
      for (const step of stepsOf(body)) this.step(step);
      if (add) add(resultOf(addedBy(e)));
      else if (e.name === "collect")
        this.line(`for (const each of ${this.value(resultOf(addedBy(e)))}) ${all}.push(each);`);
      const next = nextStatesOf(e).flatMap(held);
      for (const [at, name] of names.flat().entries()) this.line(`${name} = ${next[at]};`);
      if (exitOf(e) >= 0) this.line(`if (${names[exitOf(e)]}) break;`);
    });
    if (e.name === "collect") return all;
    const last = names.map((it) => (it.length > 1 ? `[${it}]` : it[0]!));
    return e.name === "reduce" ? last[0]! : this.variable(`[${last}]`);
  }

  protected storeOf(state: Expression): StateStore {
    return { key: state, write: (e) => [this.value(e)] };
  }

  #assign(head: string, condition: string, result: string, e: Expression): void {
    this.block(head, condition, () => this.line(`${result} = ${this.value(e)};`));
  }

  #selection({ name, args }: ExpressionOf<"operator">): string {
    const first = name === "?:" ? this.truth(args[0]!) : this.value(args[0]!);
    const test = name === "??" ? `${first} == null` : name === "||" ? `!${first}` : first;
    const result = this.variable();
    this.#assign(`if (${test})`, test, result, args[1]!);
    if (name === "?:") this.#assign("else", `!${test}`, result, args[2]!);
    else this.line(`else ${result} = ${first};`);
    return result;
  }

  /** Adds those of `chosenItemsOf` that are chosen. V8 takes over 100 ns for `concat`. */
  #pushed(e: Expression, list: string): string {
    if (e.kind === "operator") {
      const test = this.truth(e.args[0]!);
      this.block(`if (${test})`, test, () => this.#pushed(e.args[1]!, list));
      this.block("else", `!${test}`, () => this.#pushed(e.args[2]!, list));
    } else if (e.kind === "array") {
      for (const it of e.args) this.line(`${list}[${list}.length] = ${this.value(it)};`);
    } else for (const it of childrenOf(e)) this.#pushed(it, list);
    return list;
  }

  #operation({ name, args }: ExpressionOf<"operator">): string {
    if (name === "!") return `!${this.truth(args[0]!)}`;
    const isNumeric = /^([<>]=?|[-*/%])$/.test(name) || (name === "+" && args.length === 1);
    const [a, b] = args.map((it) => (isNumeric ? this.numeric(it) : this.value(it)));
    if (b === undefined) return `${name} ${a}`;
    if (name === "`") return `\`\${${a}}\${${b}}\``;
    return name === "[]" ? `${a}[${b}]` : `${a} ${name} ${b}`;
  }

  /** Stands for `e` where a date counts as its time. V8 takes 70 ns to convert one. */
  protected numeric(e: Expression): string {
    if (e.kind === "constant") return this.constant(e.value instanceof Date ? +e.value : e.value);
    const value = this.value(e);
    return this.shared(
      `typeof ${value} === "object" && ${value}?.constructor === Date ? ${value}.getTime() : ${value}`,
    );
  }

  #object({ parts }: ExpressionOf<"object">): string {
    // After a spread, V8 moves a repeated name to its last place, unless that is computed.
    const computed = new Set(["__proto__"]);
    const texts = parts.map(({ name, value, except = [] }) => {
      const [key, code] = [JSON.stringify(name), this.value(value)];
      if (name !== undefined) {
        const isComputed = computed.has(name);
        computed.add(name);
        return `${isComputed ? `[${key}]` : key}: ${code}`;
      }
      if (except.length === 0) return `...${code}`;
      const rest = this.variable();
      this.line(
        `({ ${except.map((it) => `${JSON.stringify(it)}: ${rest}`)}, ...${rest} } = ${code} ?? {});`,
      );
      return `...${rest}`;
    });
    // The rest of a pattern is a new object already.
    if (parts.length === 1 && parts[0]!.except?.length) return texts[0]!.slice("...".length);
    return this.variable(`{ ${texts} }`);
  }
}
