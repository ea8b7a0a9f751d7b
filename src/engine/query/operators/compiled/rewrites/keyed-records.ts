/**
 * A *keyed record* gets its names from the data, as in `fields[key] = value` in a loop. If only
 * constant names are read, it is never made: its loop has two states for each such name, and `true`
 * takes its place. Compilers call this scalar replacement.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import {
  call,
  constant,
  type Expression,
  operator,
  resultOf,
  sequence,
  stepsOf,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { BAILOUT } from "../../../expressions/front-end/machine.ts";
import { type Loop, loop, nextStatesOf, partsOf, variable } from "../../../expressions/loops.ts";
import { simplify } from "../../../expressions/tree.ts";
import { type Inference, infer } from "../../../expressions/typing.ts";
import { DATA, isPrimitive, type ValueType } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  field,
  has,
  isCallOf,
  isMissing,
  nodesOf,
  pathOf,
  sizeOf,
  transform,
} from "../../../expressions/walk.ts";
import { outcomesOf } from "./chosen-records.ts";
import { flowsIn, isName, keyedIn, withEntryLoops } from "./entry-loops.ts";

/** Each key is compared with each name. */
const NAMES_MAX = 24;
/** Some passes visit a loop once for each of its users. */
const NODES_MAX = 300_000;
const [TRUE, FALSE] = [constant(true), constant(false)];

/** What a record has under one name. */
type Entry = readonly [value: Expression, isThere: Expression];
const NO_ENTRY: Entry = [UNDEFINED, FALSE];

/** The result has no call of `withEntry`. It bails out where one cannot be replaced. */
export function withoutKeyedRecords(given: Expression, input: ValueType): Expression {
  const root = withEntryLoops(given, input);
  if (!nodesOf(root).some((it) => isCallOf(it, "withEntry"))) return given;
  const replaced = new Replacement(root, infer(root, input, DATA).types).result();
  if (replaced === undefined || sizeOf(replaced) > NODES_MAX)
    return transform(given, (it) => (isCallOf(it, "withEntry") ? BAILOUT : it));
  noteFastPath("keyed records", 1);
  return simplify(replaced, input, DATA);
}

/** For `record.name`, `"name" in record` and `Object.hasOwn(record, "name")`. */
function questionOf(e: Expression): { record: Expression; name: string } | undefined {
  const [record, key] =
    e.kind === "field"
      ? [e.of, constant(e.name)]
      : e.kind === "operator" && e.name === "in"
        ? e.args.toReversed()
        : isCallOf(e, "Object.hasOwn") && e.args.length === 2
          ? e.args
          : [];
  return key && isName(key) ? { record: record!, name: key.value } : undefined;
}

function chosen(test: Expression, yes: Entry, no: Entry): Entry {
  const of = (at: 0 | 1) => (yes[at] === no[at] ? no[at] : operator("?:", test, yes[at], no[at]));
  return [of(0), of(1)];
}

class Replacement {
  readonly #root: Expression;
  readonly #types: Inference["types"];
  readonly #flows: ReturnType<typeof flowsIn>;
  readonly #keyed: ReadonlySet<Expression>;
  readonly #names: readonly string[];
  /** These have the nodes of `root` as keys. */
  readonly #replaced = new Map<Expression, Expression>();
  readonly #entries = new Map<Expression, readonly Entry[]>();
  readonly #lastEntries = new Map<Expression, readonly Entry[]>();

  constructor(root: Expression, types: Inference["types"]) {
    this.#root = root;
    this.#types = types;
    this.#flows = flowsIn(root);
    this.#keyed = keyedIn(root, (it) => isCallOf(it, "withEntry"));
    const asked = nodesOf(root).flatMap((it) => this.#questionOf(it)?.name ?? []);
    this.#names = [...new Set(asked)];
  }

  result(): Expression | undefined {
    const [root, keyed] = [this.#root, this.#keyed];
    if (keyed.has(root) || this.#names.length > NAMES_MAX || has(root, "count")) return undefined;
    if (![...keyed].every((it) => this.#isKnown(it)) || !this.#areOnlyAsked()) return undefined;
    // Copies of a loop share their variables.
    const states = nodesOf(root).flatMap((it) => (it.kind === "loop" ? partsOf(it).states : []));
    const variables = states.map((it) => it.variable).filter((it) => keyed.has(it));
    if (new Set(variables).size < variables.length) return undefined;
    return transform(root, (e, original) => {
      this.#replaced.set(original, this.#replace(e, original));
      return this.#replaced.get(original)!;
    });
  }

  #questionOf(e: Expression): ReturnType<typeof questionOf> {
    const question = questionOf(e);
    return question && this.#keyed.has(question.record) ? question : undefined;
  }

  /** Whether `entriesOf` takes it. An object as a value could become the prototype. */
  #isKnown(e: Expression): boolean {
    const typeOf = (it: Expression) => this.#types.get(it)!.nonNull ?? this.#types.get(it)!;
    const [, key, value] = isCallOf(e, "withEntry") ? e.args : [];
    if (key && !isName(key)) {
      const arePrimitive = outcomesOf(value!).map(typeOf).every(isPrimitive);
      if (typeOf(key).kind !== "string" || !arePrimitive) return false;
    }
    const isSpreadRecord = (it: Expression) =>
      e.kind === "object" && pathOf(it) && typeOf(it).kind === "object" && !typeOf(it).isNullable;
    const isSpelt = (it: Expression) =>
      it.kind === "object" || it.kind === "sequence" || (it.kind === "operator" && it.name === "?:")
        ? this.#isKnown(it)
        : it.kind === "throw" || isMissing(it);
    return this.#flows(e).every((it) => this.#keyed.has(it) || isSpreadRecord(it) || isSpelt(it));
  }

  #areOnlyAsked(): boolean {
    const nodes = nodesOf(this.#root);
    const loops = nodes.filter((it): it is Loop => it.kind === "loop" && it.name === "for");
    const nextStates = new Set(loops.map((it) => resultOf(partsOf(it).body)));
    const onlyAsks = (user: Expression, at: number): boolean => {
      if (user.kind === "sequence" || nextStates.has(user) || this.#questionOf(user)) return true;
      if (user.kind === "object") return user.parts[at]!.name === undefined;
      if (isCallOf(user, "withEntry")) return at === 0;
      if (user.kind === "loop") return at > 2 && /^(for|reduce)$/.test(user.name);
      if (user.kind === "operator" && /^[=!]==?$/.test(user.name)) return user.args.some(isMissing);
      return "args" in user && "name" in user && /^(present|!|\?:)$/.test(user.name);
    };
    return nodes.every((user) =>
      childrenOf(user).every((it, at) => !this.#keyed.has(it) || onlyAsks(user, at)),
    );
  }

  #replace(e: Expression, original: Expression): Expression {
    const question = this.#questionOf(original);
    if (question) {
      const record = this.#replaced.get(question.record)!;
      const [value, isThere] = this.#entriesOf(question.record)[
        this.#names.indexOf(question.name)
      ]!;
      // Such an entry evaluates the loop itself, and so needs no step.
      if (/^(loop|field)$/.test(question.record.kind) && this.#isAlwaysThere(question.record))
        return e.kind === "field" ? value : isThere;
      const step: Expression =
        e.kind === "field" && e.isOptional
          ? record
          : { kind: "check", name: "present", args: [record] };
      return sequence([step], e.kind === "field" ? value : isThere);
    }
    if (e.kind === "loop") return this.#withEntryStates(e, original as Loop);
    const isMade = e.kind === "object" || isCallOf(e, "withEntry");
    return isMade && this.#keyed.has(original) ? sequence(childrenOf(e), TRUE) : e;
  }

  #isAlwaysThere(record: Expression): boolean {
    const values = new Set([record]);
    for (const e of values) {
      if (e.kind === "object" || isCallOf(e, "withEntry")) continue;
      if (this.#flows(e).length === 0) return false;
      for (const it of this.#flows(e)) values.add(it);
    }
    return true;
  }

  #withEntryStates(e: Loop, original: Loop): Expression {
    const parts = partsOf(e);
    const [states, next] = [[...parts.states], [...nextStatesOf(e)]];
    for (const [at, state] of partsOf(original).states.entries())
      if (this.#keyed.has(state.variable)) {
        const [{ variable: own, start }, starts] = [
          states[at]!,
          this.#entriesOf(state.start).flat(),
        ];
        if (start.kind === "object") states[at] = { variable: own, start: sequence([start], TRUE) };
        const variables = this.#entriesOf(state.variable).flat();
        states.push(...variables.map((it, i) => ({ variable: it, start: starts[i]! })));
        next.push(...this.#entriesOf(nextStatesOf(original)[at]!).flat());
      }
    if (states.length === parts.states.length) return e;
    const body = sequence(stepsOf(parts.body), { kind: "array", args: next });
    const whole = loop("for", { ...parts, body, states });
    const last = (it: Expression) => field(whole, `${states.findIndex((s) => s.variable === it)}`);
    for (const state of partsOf(original).states) {
      const entries = this.#entries.get(state.variable) ?? [];
      this.#lastEntries.set(
        state.variable,
        entries.map(([value, isThere]) => [last(value), last(isThere)]),
      );
    }
    return e.name === "reduce" ? field(whole, "0") : whole;
  }

  /** One for each name. The steps are those of what replaces `e`. */
  #entriesOf(e: Expression): readonly Entry[] {
    if (!this.#entries.has(e))
      this.#entries.set(
        e,
        this.#names.map((name, at) => this.#entryOf(e, name, at)),
      );
    return this.#entries.get(e)!;
  }

  #entryOf(e: Expression, name: string, at: number): Entry {
    const args = childrenOf(e).map((it) => this.#replaced.get(it)!);
    const inner = (operand: number) => this.#entriesOf(childrenOf(e)[operand]!)[at]!;
    if (pathOf(e)) return [field(e, name), call("Object.hasOwn", e, constant(name))];
    switch (e.kind) {
      case "variable":
        return [variable("state"), variable("state")];
      case "field":
      case "loop":
        return this.#lastEntries.get(this.#flows(e)[0]!)![at]!;
      case "call":
        if (isName(args[1]!)) return args[1].value === name ? [args[2]!, TRUE] : inner(0);
        return chosen(operator("===", args[1]!, constant(name)), [args[2]!, TRUE], inner(0));
      case "operator":
        return chosen(args[0]!, inner(1), inner(2));
      case "sequence":
        return inner(args.length - 1);
      case "object":
        return e.parts.reduce((earlier, part, i): Entry => {
          if (part.name !== undefined) return part.name === name ? [args[i]!, TRUE] : earlier;
          if (part.except?.includes(name)) return earlier;
          const [value, isThere] = inner(i);
          return earlier === NO_ENTRY ? inner(i) : chosen(isThere, [value, TRUE], earlier);
        }, NO_ENTRY);
      default:
        return NO_ENTRY;
    }
  }
}
