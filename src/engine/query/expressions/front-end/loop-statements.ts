/** Evaluates the loops among the statements of a function, for `statements.ts`. */

import type {
  DoWhileStatement,
  ForInStatement,
  ForOfStatement,
  ForStatement,
  ForXStatement,
  Node,
  VariableDeclaration,
  WhileStatement,
} from "@babel/types";
import { childrenOf } from "../../../../base/syntax.ts";
import { constant, type Expression, isObject, operator, UNDEFINED } from "../expression.ts";
import { endlessTurn, type Turn, turnOf } from "../loops.ts";
import { pathOf } from "../walk.ts";
import { bind } from "./bindings.ts";
import { itemsBy, turnBy } from "./calls.ts";
import { counterOf, isShort } from "./counters.ts";
import { drained, takeDrained } from "./generators.ts";
import { YIELDED } from "./list-drafts.ts";
import { statementLoop } from "./list-loops.ts";
import { datesSetIn, lendsDate } from "./local-dates.ts";
import {
  DISPOSES,
  type Frame,
  Inexact,
  LOOP,
  type Machine,
  UNROLLED_MAX,
  Unreadable,
  type Value,
} from "./machine.ts";
import type { InlineCall, Name } from "./parsed.ts";

/** Evaluates the rest of the function, and gives its result. */
type Rest = () => Value;

export interface Jumps {
  readonly next: Rest;
  readonly break?: Rest;
  readonly continue?: Rest;
  /** Without it, the value is the function's result. */
  readonly return?: ((value: Value) => Value) | undefined;
}

export const END: Jumps = { next: () => UNDEFINED };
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

export abstract class LoopStatements {
  protected readonly machine: Machine;
  protected readonly frame: Frame;
  /** The latest of the places among the locals that loops take for their exits. */
  #hidden = YIELDED;

  constructor(machine: Machine, frame: Frame) {
    this.machine = machine;
    this.frame = frame;
  }

  protected abstract run(node: Node, jumps: Jumps): Value;

  protected abstract declareVariables(node: VariableDeclaration): void;

  protected value(node: Node): Value {
    return this.machine.value(node, this.frame);
  }

  protected step(node: Node | null | undefined): Expression {
    return node ? this.machine.build.step(this.machine.expression(node, this.frame)) : UNDEFINED;
  }

  protected bind(target: Node, value: Value): void {
    const isDeclared = target.type === "VariableDeclaration";
    if (isDeclared && target.kind.endsWith("using")) throw new Unreadable(DISPOSES);
    bind(this.machine, isDeclared ? target.declarations[0]!.id : target, value, this.frame);
  }

  /** If no branch jumps out of the statement, what follows it is evaluated once for all. */
  protected joining(node: Node, exits: RegExp, jumps: Jumps, run: (inner: Jumps) => Value): Value {
    if (contains(node, exits)) return run(jumps);
    this.#whole(run(END));
    return jumps.next();
  }

  /** For the value of a statement none of whose jumps evaluates what follows it. */
  #whole(value: Value): void {
    this.machine.build.step(this.machine.settle(value));
  }

  protected forOf(node: ForOfStatement, jumps: Jumps): Value {
    const { left, right, body } = node;
    const [machine, owner] = [this.machine, ownerOfEntries(right)];
    const readsAll = !owner && !contains(body, /^(Return|Break)/) && !lendsDate(right);
    const list = readsAll ? drained(machine, right, this.frame) : this.value(owner ?? right);
    const known = owner ? itemsBy(machine, list, "entries", right) : machine.iterated(list, right);
    // A generator takes turns with the body. Only in a loop is the body sure to change nothing,
    // except for a local date.
    const items = takeDrained(list) ? undefined : known;
    if (items === undefined) {
      const turn = owner ? turnBy(machine, "entries", list) : turnOf(machine.settle(list));
      return this.#loop(node, turn, jumps, (inner) => {
        const pair: Expression = { kind: "array", args: [turn.index, turn.item] };
        this.bind(left, owner ? machine.build.make(pair, right) : turn.item);
        this.#whole(this.run(body, inner));
      });
    }
    return this.#each(node, items, jumps);
  }

  /** Only for a plain object that is a constant, or a part of the record whose names are known. */
  protected forIn(node: ForInStatement, jumps: Jumps): Value {
    const given = this.machine.expression(node.right, this.frame);
    const of = pathOf(given) ? this.machine.spelt(given) : given;
    const spelt = of !== given && of.kind === "object" ? of.parts : undefined;
    const own = of.kind === "constant" && !of.source ? of.value : undefined;
    const value = spelt ? Object.fromEntries(spelt.map(({ name }) => [name, 0])) : own;
    const isPlain = isObject(value) && Object.getPrototypeOf(value) === Object.prototype;
    const keys =
      isPlain && Object.keys(Object.prototype).length === 0 ? Object.keys(value) : undefined;
    if (keys === undefined || keys.length > UNROLLED_MAX) throw new Inexact(LOOP);
    return this.#each(node, keys.map(constant), jumps);
  }

  #each({ left, body }: ForXStatement, items: readonly Value[], jumps: Jumps): Value {
    const turn = (at: number): Value => {
      if (at === items.length) return jumps.next();
      this.bind(left, items[at]!);
      return this.#turn(body, () => turn(at + 1), jumps);
    };
    return turn(0);
  }

  protected for(node: ForStatement, jumps: Jumps): Value {
    const { init, test, update, body } = node;
    if (init?.type === "VariableDeclaration") this.declareVariables(init);
    else this.step(init);
    const counter = counterOf(this.machine, this.frame, node);
    if (counter)
      return this.#loop(node, counter.turn, jumps, (inner) =>
        counter.around(() => this.#whole(this.run(body, inner))),
      );
    if (!isShort(this.machine, this.frame, node)) return this.while(node, jumps);
    const turn = (at: number): Value => {
      if (at > 0) this.step(update);
      const goesOn = this.step(test);
      if (goesOn.kind !== "constant" || at > UNROLLED_MAX) throw new Inexact(LOOP);
      return goesOn.value ? this.#turn(body, () => turn(at + 1), jumps) : jumps.next();
    };
    return turn(0);
  }

  /** A loop that only its test or a jump ends. */
  protected while(node: ForStatement | WhileStatement | DoWhileStatement, jumps: Jumps): Value {
    const { test, body } = node;
    return this.#loop(node, endlessTurn(), jumps, (inner) => {
      const tested = (then: Rest) =>
        test ? this.machine.branch(this.value(test), this.frame, then, inner.break!) : then();
      const turn = (next: Rest) => this.#turn(body, next, { ...inner, next: inner.break! });
      const update = () => {
        this.step("update" in node ? node.update : undefined);
        return UNDEFINED;
      };
      const isTestLast = node.type === "DoWhileStatement";
      this.#whole(isTestLast ? turn(() => tested(END.next)) : tested(() => turn(update)));
    });
  }

  /** One turn, and then `again`. `after` are the jumps of the whole loop. */
  #turn(body: Node, again: Rest, after: Jumps): Value {
    return this.joining(body, /^(Return|Break)/, { next: again }, ({ next }) =>
      this.run(body, { next, continue: next, break: after.next, return: after.return }),
    );
  }

  /** A loop whose length is not known. `run` binds the variables of a turn, and evaluates it. */
  #loop(node: Node, turn: Turn, after: Jumps, run: (inner: Jumps) => void): Value {
    const { machine, frame } = this;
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
    const dates = datesSetIn(machine, frame, node);
    const runWithDates = () => {
      dates.open();
      run(jumps);
      dates.close();
    };
    dates.close();
    if (!statementLoop(machine, frame, turn, runWithDates, exit)) throw new Inexact(LOOP);
    dates.finish();
    const [how, value] = [frame.locals.get(exit) as Expression, frame.locals.get(result)!];
    for (const id of [exit, result]) frame.locals.delete(id);
    if (!contains(node, /^Return/)) return after.next();
    const hasReturned = machine.build.make(operator("===", how, RETURNED));
    return machine.branch(hasReturned, frame, () => after.return?.(value) ?? value, after.next);
  }

  /** The statements of the callback are evaluated as if they stood here. */
  protected forEach({ callee, arguments: [{ params, body }] }: InlineCall): void {
    const [{ machine, frame }, list] = [this, this.value(callee.object)];
    const run = (...args: Value[]) => {
      for (const [at, param] of params.entries()) this.bind(param, args[at]!);
      if (body.type === "BlockStatement") this.#whole(this.run(body, END));
      else this.step(body);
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
    this.#whole(machine.branch(isMissing, frame, END.next, visit));
  }
}
