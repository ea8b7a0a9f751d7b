/**
 * Keeps objects out of the states of a loop. A literal of totals becomes a state for each of its
 * fields, and the best item so far becomes its index, so that its fields are read from columns.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import {
  constant,
  type Expression,
  operator,
  resultOf,
  sequence,
  stepsOf,
} from "../../../expressions/expression.ts";
import {
  addedBy,
  type Loop,
  loop,
  nextStatesOf,
  partsOf,
  type State,
  variable,
  withoutDefault,
} from "../../../expressions/loops.ts";
import { infer } from "../../../expressions/typing.ts";
import { ANY, DATA, formOf } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  codeSizeOf,
  field,
  has,
  isConditional,
  isConstant,
  isMissing,
  isSame,
  nodesInBody,
  nodesOf,
  sharedObjects,
  transform,
  withChildren,
} from "../../../expressions/walk.ts";
import { areEqual } from "../../batches/columns.ts";
import { type Slot, slotOf } from "../layout.ts";
import { ofOutcomes, outcomesOf } from "./chosen-records.ts";
import { ignoresNull } from "./ignored-nulls.ts";

/** The states that take the place of one. */
interface Split {
  readonly states: readonly State[];
  readonly next: readonly Expression[];
  /** The old value, from theirs. */
  join(values: readonly Expression[]): Expression;
}

const FIELDS_MAX = 16;
/** Each assignment to a field may triple the tree. */
const NODES_MAX = 50_000;

export function withoutObjectStates(root: Expression, input: Slot): Expression {
  const mayBeObject = ({ start }: State) =>
    start.kind === "object" || isMissing(start) || (start.kind === "field" && start.name === "0");
  const isWanted = (e: Expression) => e.kind === "loop" && partsOf(e).states.some(mayBeObject);
  if (!nodesOf(root).some(isWanted) || has(root, "count")) return root;
  const { types } = infer(root, input.type, DATA);
  const rewriter = new StateRewriter(root, input);
  const result = transform(root, (e, original) => {
    if (e.kind !== "loop" || !isWanted(e)) return rewriter.resolved(e);
    // The `reduce` of anything else may be no loop.
    const isArray = formOf(types.get(childrenOf(original)[0]!) ?? ANY) === "array";
    return isArray || e.name !== "reduce" ? rewriter.ofLoop(e, original as Loop) : e;
  });
  return codeSizeOf(result) > NODES_MAX ? root : result;
}

class StateRewriter {
  readonly #shared: ReadonlySet<Expression>;
  readonly #input: Slot;
  /** The literals that stand for a state, or for all states of a loop. */
  readonly #literals = new Set<Expression>();
  /** For each choice that stands for an item or null: the same with undefined for that null. */
  readonly #items = new Map<Expression, Expression>();

  constructor(root: Expression, input: Slot) {
    this.#shared = sharedObjects(root);
    this.#input = input;
  }

  ofLoop(e: Loop, original: Loop): Expression {
    const [parts, next] = [partsOf(e), nextStatesOf(e)];
    const isShared = (at: number) =>
      [partsOf(original).states[at]!.start, ...outcomesOf(nextStatesOf(original)[at]!)].some((it) =>
        this.#shared.has(it),
      );
    const found = parts.states.map(
      (it, at) =>
        this.#byIndex(e, it, next[at]!) ??
        (isShared(at) ? undefined : this.#byFields(e, it, next[at]!)),
    );
    if (!found.some(Boolean)) return e;
    noteFastPath("split states", 1);
    const splits = parts.states.map(
      (it, at): Split => found[at] ?? { states: [it], next: [next[at]!], join: ([own]) => own! },
    );
    const old = new Map(
      splits.map((it, at) => [
        parts.states[at]!.variable,
        it.join(it.states.map((s) => s.variable)),
      ]),
    );
    const added = e.name === "collect" ? [resultOf(addedBy(e))] : [];
    const results: Expression = {
      kind: "array",
      args: [...splits.flatMap((it) => it.next), ...added],
    };
    const body = transform(
      sequence(stepsOf(parts.body), results),
      (it) => old.get(it) ?? this.resolved(it),
    );
    const states = splits.flatMap((it) => it.states);
    const own = loop(e.name === "collect" ? e.name : "for", { ...parts, body, states });
    if (e.name === "collect") return own;
    const last = (it: State) => field(own, String(states.indexOf(it)));
    const args = splits.map((it) => it.join(it.states.map(last)));
    return e.name === "reduce" ? args[0]! : this.#literal({ kind: "array", args });
  }

  /** Reads from what stands for a state without making it. */
  resolved(e: Expression): Expression {
    const [first, second] = childrenOf(e);
    const isRead = e.kind === "field" && nodesOf(e.of).some((it) => this.#literals.has(it));
    const part = isRead && partIn(e.of, e.name);
    if (part) return this.#literals.has(first!) ? part : sequence([first!], part);
    const item = first && this.#items.get(first);
    if (item && e.kind === "operator" && /^[=!]==$/.test(e.name) && isConstant(second!, null)) {
      const isNull = operator("||", childrenOf(first)[0]!, operator("===", item, second!));
      return e.name === "===" ? isNull : operator("!", isNull);
    }
    const each = (it: Expression, at: number) => (ignoresNull(e, at) && this.#items.get(it)) || it;
    return withChildren(e, childrenOf(e).map(each));
  }

  #literal(e: Expression): Expression {
    this.#literals.add(e);
    return e;
  }

  /** For a state that is none, the first item, or the item of some turn. */
  #byIndex(e: Loop, { variable: state, start }: State, next: Expression): Split | undefined {
    const { item, index, list: given } = partsOf(e);
    const list = withoutDefault(given);
    const isFirst = start.kind === "field" && start.name === "0" && isSame(start.of, list);
    if (slotOf(this.#input, list)?.item?.kind !== "record") return undefined;
    if (!(isFirst ? list === given && !start.isOptional : isMissing(start))) return undefined;
    if (!outcomesOf(next).every((it) => it === state || it === item)) return undefined;
    const own = variable("number");
    const join = ([at]: readonly Expression[]): Expression => {
      const found: Expression = { kind: "operator", name: "[]", args: [list, at!], hasIndex: true };
      if (list === given && !isConstant(start, null)) return found;
      const chosen = operator("?:", operator("<", at!, constant(0)), start, found);
      if (list === given) this.#items.set(chosen, found);
      return chosen;
    };
    const states = [{ variable: own, start: constant(isFirst ? 0 : -1) }];
    return { states, next: [ofOutcomes(next, (it) => (it === item ? index : own))!], join };
  }

  /** For a literal that keeps its names, and of which only copies and fields are seen. */
  #byFields(e: Loop, { variable: state, start }: State, next: Expression): Split | undefined {
    const names = namesOf(start, () => undefined);
    if (start.kind !== "object" || !names?.length || names.length > FIELDS_MAX) return undefined;
    if (names.length !== start.parts.length || !hasOnlyReaders(e, state, next)) return undefined;
    const nextNames = namesOf(next, (it) => (it === state ? names : undefined));
    if (!nextNames || !areEqual(nextNames, names)) return undefined;
    const join = (values: readonly Expression[]) =>
      this.#literal({
        kind: "object",
        parts: names.map((name, at) => ({ name, value: values[at]! })),
      });
    const states = start.parts.map(({ value }) => ({ variable: variable("state"), start: value }));
    return { states, next: names.map((name) => field(next, name)), join };
  }
}

/** The value of a field, if each outcome is a literal that has it. */
function partIn(of: Expression, name: string): Expression | undefined {
  return ofOutcomes(of, (it) => {
    if (it.kind === "array") return /^(0|[1-9]\d*)$/.test(name) ? it.args[Number(name)] : undefined;
    const parts = it.kind === "object" ? it.parts : [];
    const last = parts.findLast((part) => part.name === undefined || part.name === name);
    if (last?.name !== undefined) return last.value;
    return last && !last.except ? partIn(last.value, name) : undefined;
  });
}

/** The names that each outcome has, in their order. `other` knows those of what is no literal. */
function namesOf(
  e: Expression,
  other: (e: Expression) => readonly string[] | undefined,
): readonly string[] | undefined {
  const all = outcomesOf(e).map((it) => {
    if (it.kind !== "object") return other(it);
    const names = it.parts.flatMap<string | undefined>(({ name, value, except }) =>
      name === undefined ? ((except ? undefined : namesOf(value, other)) ?? [undefined]) : [name],
    );
    return names.every((name) => name !== undefined) ? [...new Set(names)] : undefined;
  });
  return all.every((it) => it && areEqual(it, all[0]!)) ? all[0] : undefined;
}

/** Whether the body only reads and spreads a state and its next value, and keeps neither. */
function hasOnlyReaders(e: Loop, state: Expression, next: Expression): boolean {
  const { body } = partsOf(e);
  const results = e.name === "reduce" ? undefined : resultOf(body);
  const seen = new Set([state, ...outcomesOf(next)]);
  for (const value of seen)
    for (const user of nodesInBody(body)) {
      const places = childrenOf(user).flatMap((it, at) => (it === value ? at : []));
      if (places.length === 0 || user.kind === "field" || user.kind === "check") continue;
      if (user === results) {
        if (value !== next || places.length > 1) return false;
      } else if (user.kind === "sequence") {
        if (user.args.at(-1) === value) seen.add(user);
      } else if (isConditional(user) && places[0]! > 0) seen.add(user);
      else if (user.kind === "object" && places.every((at) => user.parts[at]!.name === undefined))
        seen.add(user);
      else return false;
    }
  return true;
}
