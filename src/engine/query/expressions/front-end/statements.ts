/** Evaluates the body of a function, exactly or as a survey (`machine.ts`). */

import type {
  ForOfStatement,
  ForStatement,
  Node,
  SwitchStatement,
  VariableDeclaration,
} from "@babel/types";
import { childrenOf } from "../../../../base/syntax.ts";
import { constant, type Expression, operator, UNDEFINED } from "../expression.ts";
import { type Turn, turnOf } from "../loops.ts";
import { bind } from "./bindings.ts";
import { turnBy } from "./calls.ts";
import { counterOf } from "./counters.ts";
import { YIELDED } from "./list-drafts.ts";
import { statementLoop } from "./list-loops.ts";
import {
  type Frame,
  Inexact,
  LOOP,
  type Machine,
  UNROLLED_MAX,
  Unreadable,
  type Value,
} from "./machine.ts";
import { type InlineCall, isInlineCall, type Name } from "./parsed.ts";

/** Evaluates the rest of the function, and gives its result. */
type Rest = () => Value;

interface Jumps {
  readonly next: Rest;
  readonly break?: Rest;
  readonly continue?: Rest;
  /** Without it, the value is the function's result. */
  readonly return?: ((value: Value) => Value) | undefined;
}

const END: Jumps = { next: () => UNDEFINED };
/** The values of a loop's exit. */
const [GOES_ON, BROKEN, RETURNED] = [constant(0), constant(1), constant(2)];

function contains(node: Node, types: RegExp): boolean {
  return (
    types.test(node.type) ||
    (!("params" in node) && childrenOf(node).some((it) => contains(it, types)))
  );
}

/** `list` in `list.entries()`. */
function ownerOfEntries(node: Node): Node | undefined {
  if (node.type !== "CallExpression" || node.arguments.length > 0) return undefined;
  const { callee } = node;
  if (callee.type !== "MemberExpression" || callee.computed) return undefined;
  return (callee.property as Name).name === "entries" ? callee.object : undefined;
}

export class Body {
  readonly #machine: Machine;
  readonly #frame: Frame;
  /** The latest of the places among the locals that loops take for their exits. */
  #hidden = YIELDED;

  constructor(machine: Machine, frame: Frame) {
    this.#machine = machine;
    this.#frame = frame;
  }

  /** @throws Inexact. */
  evaluate(body: Node): Value {
    if (body.type !== "BlockStatement") return this.#value(body);
    if (this.#frame.isExact) return this.#run(body, END);
    const returned: Expression[] = [];
    const last = body.body.at(-1);
    const result = last?.type === "ReturnStatement" ? last.argument : undefined;
    this.#survey({ ...body, body: result ? body.body.slice(0, -1) : body.body }, returned);
    const value = result ? this.#machine.expression(result, this.#frame) : UNDEFINED;
    return returned.reduce(
      (no, yes) => operator("?:", this.#machine.build.opaque("", []), yes, no),
      value,
    );
  }

  #value(node: Node): Value {
    return this.#machine.value(node, this.#frame);
  }

  #step(node: Node | null | undefined): Expression {
    return node ? this.#machine.build.step(this.#machine.expression(node, this.#frame)) : UNDEFINED;
  }

  #bind(target: Node, value: Value): void {
    bind(
      this.#machine,
      target.type === "VariableDeclaration" ? target.declarations[0]!.id : target,
      value,
      this.#frame,
    );
  }

  #declare({ kind, declarations }: VariableDeclaration): void {
    if (kind.endsWith("using")) throw new Unreadable("has a using declaration");
    for (const { id, init } of declarations) {
      const keepsValue = kind === "var" && !init;
      if (keepsValue && (id as Name).local && this.#frame.isExact)
        throw new Inexact("has a var without a value");
      if ((id as Name).local?.isListDraft && this.#frame.isExact)
        this.#bind(id, { kind: "draft", segments: [], maker: id });
      else if (!keepsValue) this.#bind(id, init ? this.#value(init) : UNDEFINED);
    }
  }

  #hoist(statements: readonly Node[]): void {
    for (const node of statements)
      if (node.type === "FunctionDeclaration")
        this.#bind(node.id!, { kind: "closure", node, frame: this.#frame });
  }

  #runAll(statements: readonly Node[], jumps: Jumps, at = 0): Value {
    const node = statements[at];
    return node
      ? this.#run(node, { ...jumps, next: () => this.#runAll(statements, jumps, at + 1) })
      : jumps.next();
  }

  #run(node: Node, jumps: Jumps): Value {
    const machine = this.#machine;
    switch (node.type) {
      case "BlockStatement":
        this.#hoist(node.body);
        return this.#runAll(node.body, jumps);
      case "ReturnStatement": {
        const value = node.argument ? this.#value(node.argument) : UNDEFINED;
        return jumps.return?.(value) ?? value;
      }
      case "ThrowStatement":
        return { kind: "throw", args: [machine.expression(node.argument, this.#frame)] };
      case "BreakStatement":
        return jumps.break!();
      case "ContinueStatement":
        return jumps.continue!();
      case "IfStatement":
        return this.#joining(node, /^(Return|Break|Continue)/, jumps, (inner) => {
          const { test, consequent, alternate } = node;
          const no = alternate ? () => this.#run(alternate, inner) : inner.next;
          return machine.branch(
            this.#value(test),
            this.#frame,
            () => this.#run(consequent, inner),
            no,
          );
        });
      case "SwitchStatement":
        return this.#joining(node, /^(Return|Continue)/, jumps, (inner) =>
          this.#switch(node, inner),
        );
      case "ForOfStatement":
        return this.#joining(node, /^Return/, jumps, (inner) => this.#forOf(node, inner));
      case "ForStatement":
        return this.#joining(node, /^Return/, jumps, (inner) => this.#for(node, inner));
      case "VariableDeclaration":
        this.#declare(node);
        return jumps.next();
      case "ExpressionStatement":
        if (isInlineCall(node.expression)) this.#forEach(node.expression);
        else this.#step(node.expression);
        return jumps.next();
      case "EmptyStatement":
      case "FunctionDeclaration":
        return jumps.next();
      default:
        throw new Inexact(
          /While|For/.test(node.type)
            ? LOOP
            : `has a ${node.type.replace(/\B[A-Z]/g, " $&").toLowerCase()}`,
        );
    }
  }

  /** If no branch jumps out of the statement, what follows it is evaluated once for all. */
  #joining(node: Node, exits: RegExp, jumps: Jumps, run: (inner: Jumps) => Value): Value {
    if (contains(node, exits)) return run(jumps);
    this.#machine.build.step(this.#machine.settle(run(END)));
    return jumps.next();
  }

  #switch({ discriminant, cases }: SwitchStatement, jumps: Jumps): Value {
    const [machine, value] = [this.#machine, this.#step(discriminant)];
    const from = (at: number) =>
      at < 0
        ? jumps.next()
        : this.#runAll(
            cases.slice(at).flatMap((it) => it.consequent),
            { ...jumps, break: jumps.next },
          );
    const trying = (at: number): Value => {
      if (at === cases.length) return from(cases.findIndex((it) => !it.test));
      const { test } = cases[at]!;
      if (!test) return trying(at + 1);
      const isEqual = machine.build.make(
        operator("===", value, machine.expression(test, this.#frame)),
      );
      return machine.branch(
        isEqual,
        this.#frame,
        () => from(at),
        () => trying(at + 1),
      );
    };
    return trying(0);
  }

  #forOf({ left, right, body }: ForOfStatement, jumps: Jumps): Value {
    const [machine, owner] = [this.#machine, ownerOfEntries(right)];
    const list = this.#value(owner ?? right);
    const items = owner ? undefined : machine.iterated(list);
    if (items === undefined) {
      const turn = owner ? turnBy(machine, "entries", list) : turnOf(machine.settle(list));
      return this.#loop(turn, body, jumps, (run) => {
        const pair: Expression = { kind: "array", args: [turn.index, turn.item] };
        this.#bind(left, owner ? machine.build.make(pair, right) : turn.item);
        run();
      });
    }
    const turn = (at: number): Value => {
      if (at === items.length) return jumps.next();
      this.#bind(left, items[at]!);
      return this.#turn(body, () => turn(at + 1), jumps);
    };
    return turn(0);
  }

  #for(node: ForStatement, jumps: Jumps): Value {
    const { init, test, update, body } = node;
    if (init?.type === "VariableDeclaration") this.#declare(init);
    else this.#step(init);
    const counter = counterOf(this.#machine, this.#frame, node);
    if (counter) return this.#loop(counter.turn, body, jumps, counter.around);
    const turn = (at: number): Value => {
      if (at > 0) this.#step(update);
      const goesOn = test ? this.#step(test) : constant(true);
      if (goesOn.kind !== "constant" || at > UNROLLED_MAX) throw new Inexact(LOOP);
      return goesOn.value ? this.#turn(body, () => turn(at + 1), jumps) : jumps.next();
    };
    return turn(0);
  }

  /** One turn of a loop that is unrolled. `after` are the jumps of the whole loop. */
  #turn(body: Node, again: Rest, after: Jumps): Value {
    return this.#joining(body, /^(Return|Break)/, { next: again }, ({ next }) =>
      this.#run(body, { next, continue: next, break: after.next, return: after.return }),
    );
  }

  /** A loop whose length is not known. `around` binds the variables of a turn, and runs it. */
  #loop(turn: Turn, body: Node, after: Jumps, around: (run: () => void) => void): Value {
    const [machine, frame] = [this.#machine, this.#frame];
    const [exit, result] = [--this.#hidden, --this.#hidden];
    const leave = (how: Expression, value?: Value) => {
      // Within a loop, a draft has only the items of one turn.
      if (value?.kind === "draft") throw new Inexact(LOOP);
      if (value) frame.locals.set(result, machine.build.step(machine.settle(value)));
      frame.locals.set(exit, how);
      return UNDEFINED;
    };
    const jumps: Jumps = {
      next: END.next,
      continue: END.next,
      break: () => leave(BROKEN),
      return: (value) => leave(RETURNED, value),
    };
    frame.locals.set(exit, GOES_ON).set(result, UNDEFINED);
    const run = () => around(() => this.#runWhole(body, jumps));
    if (!statementLoop(machine, frame, turn, run, exit)) throw new Inexact(LOOP);
    const [how, value] = [frame.locals.get(exit) as Expression, frame.locals.get(result)!];
    for (const id of [exit, result]) frame.locals.delete(id);
    if (!contains(body, /^Return/)) return after.next();
    const hasReturned = machine.build.make(operator("===", how, RETURNED));
    return machine.branch(hasReturned, frame, () => after.return?.(value) ?? value, after.next);
  }

  /** For a statement none of whose jumps evaluates what follows it. */
  #runWhole(node: Node, jumps: Jumps): void {
    this.#machine.build.step(this.#machine.settle(this.#run(node, jumps)));
  }

  /** The statements of the callback are evaluated as if they stood here. */
  #forEach({ callee, arguments: [{ params, body }] }: InlineCall): void {
    const [machine, frame, list] = [this.#machine, this.#frame, this.#value(callee.object)];
    const run = (...args: Value[]) => {
      for (const [at, param] of params.entries()) this.#bind(param, args[at]!);
      if (body.type === "BlockStatement") this.#runWhole(body, END);
      else this.#step(body);
    };
    const visit = () => {
      const [turn, items] = [turnBy(machine, "forEach", list), machine.itemsOf(list)];
      if (items) for (const [at, item] of items.entries()) run(item, constant(at));
      else if (!statementLoop(machine, frame, turn, () => run(turn.item, turn.index)))
        throw new Inexact(LOOP);
      return UNDEFINED;
    };
    const isMissing = callee.optional
      ? machine.build.make(operator("==", machine.settle(list), constant(null)))
      : constant(false);
    machine.build.step(machine.settle(machine.branch(isMissing, frame, END.next, visit)));
  }

  #survey(node: Node, returned: Expression[]): void {
    const { build } = this.#machine;
    if (node.type === "VariableDeclaration") this.#declare(node);
    else if (node.type === "ReturnStatement") returned.push(this.#step(node.argument));
    else if (node.type === "ThrowStatement")
      build.step(build.opaque("", [this.#step(node.argument)]));
    else if (node.type === "ForOfStatement" || node.type === "ForInStatement") {
      this.#bind(node.left, build.opaque("", [this.#step(node.right)]));
      this.#survey(node.body, returned);
    } else if (node.type === "CatchClause" || node.type === "LabeledStatement") {
      if ("param" in node && node.param) this.#bind(node.param, build.opaque("", []));
      this.#survey(node.body, returned);
    } else if (/^(Break|Continue|FunctionDeclaration|Directive)/.test(node.type)) return;
    else if (/Statement$|^SwitchCase$/.test(node.type)) {
      const children = childrenOf(node);
      this.#hoist(children);
      for (const child of children) {
        const isTested =
          ("test" in node && child === node.test) ||
          ("discriminant" in node && child === node.discriminant);
        if (!isTested) this.#survey(child, returned);
        else if (node.type.startsWith("Switch")) build.step(build.opaque("", [this.#step(child)]));
        else build.step(operator("!", this.#step(child)));
      }
    } else this.#step(node);
  }
}
