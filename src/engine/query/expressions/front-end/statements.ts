/** Evaluates the body of a function, exactly or as a survey (`machine.ts`). */

import type { Node, SwitchStatement, TryStatement, VariableDeclaration } from "@babel/types";
import { childrenOf } from "../../../../base/syntax.ts";
import { type Expression, operator, UNDEFINED } from "../expression.ts";
import { caughtIn } from "./caught.ts";
import { caughtJsonIn } from "./caught-json.ts";
import { END, type Jumps, LoopStatements } from "./loop-statements.ts";
import { DISPOSES, Inexact, Unreadable, type Value } from "./machine.ts";
import { isNative } from "./natives.ts";
import { noteFirstValue } from "./new-lists.ts";
import { type Finishing, isInlineCall, type Name } from "./parsed.ts";

/** The time to evaluate a `switch` grows with the square of its cases. */
const CASES_MAX = 500;

export class Body extends LoopStatements {
  /** @throws Inexact. */
  evaluate(body: Node): Value {
    if (body.type !== "BlockStatement") return this.value(body);
    if (this.frame.isExact) return this.run(body, END);
    const returned: Expression[] = [];
    const last = body.body.at(-1);
    const result = last?.type === "ReturnStatement" ? last.argument : undefined;
    this.#survey({ ...body, body: result ? body.body.slice(0, -1) : body.body }, returned);
    const value = result ? this.machine.expression(result, this.frame) : UNDEFINED;
    return returned.reduce(
      (no, yes) => operator("?:", this.machine.build.opaque("", []), yes, no),
      value,
    );
  }

  protected declareVariables({ kind, declarations }: VariableDeclaration): void {
    if (kind.endsWith("using")) throw new Unreadable(DISPOSES);
    for (const { id, init } of declarations) {
      const keepsValue = kind === "var" && !init;
      if (keepsValue && (id as Name).local && this.frame.isExact)
        throw new Inexact("has a var without a value");
      if ((id as Name).local?.isListDraft && this.frame.isExact) {
        const isSet = init?.type !== "ArrayExpression";
        if (isSet && !isNative("new Set")) throw new Inexact("calls new Set()");
        const segments = isSet || init.elements.length === 0 ? [] : [this.step(init)];
        this.bind(id, { kind: "draft", segments, maker: id, isSet });
      } else if (!keepsValue) {
        const value = init ? this.value(init) : UNDEFINED;
        if (init) noteFirstValue(this.machine, id as Name, value, init, this.frame);
        this.bind(id, value);
      }
    }
  }

  #hoist(statements: readonly Node[]): void {
    for (const node of statements)
      if (node.type === "FunctionDeclaration")
        this.bind(node.id!, { kind: "closure", node, frame: this.frame });
  }

  #runAll(statements: readonly Node[], jumps: Jumps, at = 0): Value {
    const node = statements[at];
    if (node === undefined) return jumps.next();
    const next = () => {
      const [{ machine }, { locals }] = [this, this.frame];
      for (const id of (node as Finishing).finishes ?? [])
        locals.set(id, machine.build.step(machine.settle(locals.get(id)!)));
      return this.#runAll(statements, jumps, at + 1);
    };
    return this.run(node, { ...jumps, next });
  }

  protected run(node: Node, jumps: Jumps): Value {
    const machine = this.machine;
    switch (node.type) {
      case "BlockStatement":
        this.#hoist(node.body);
        return this.#runAll(node.body, jumps);
      case "ReturnStatement": {
        const value = node.argument ? this.value(node.argument) : UNDEFINED;
        return jumps.return?.(value) ?? value;
      }
      case "ThrowStatement":
        return { kind: "throw", args: [machine.expression(node.argument, this.frame)] };
      case "BreakStatement":
        return jumps.break!();
      case "ContinueStatement":
        return jumps.continue!();
      case "IfStatement":
        return this.joining(node, /^(Return|Break|Continue)/, jumps, (inner) => {
          const { test, consequent, alternate } = node;
          const no = alternate ? () => this.run(alternate, inner) : inner.next;
          return machine.branch(
            this.value(test),
            this.frame,
            () => this.run(consequent, inner),
            no,
          );
        });
      case "SwitchStatement":
        return this.joining(node, /^(Return|Continue)/, jumps, (inner) =>
          this.#switch(node, inner),
        );
      case "ForOfStatement":
        return this.joining(node, /^Return/, jumps, (inner) => this.forOf(node, inner));
      case "ForInStatement":
        return this.joining(node, /^Return/, jumps, (inner) => this.forIn(node, inner));
      case "ForStatement":
        return this.joining(node, /^Return/, jumps, (inner) => this.for(node, inner));
      case "WhileStatement":
      case "DoWhileStatement":
        return this.joining(node, /^Return/, jumps, (inner) => this.while(node, inner));
      case "VariableDeclaration":
        this.declareVariables(node);
        return jumps.next();
      case "ExpressionStatement":
        if (isInlineCall(node.expression)) this.forEach(node.expression);
        else this.step(node.expression);
        return jumps.next();
      case "TryStatement":
        if (!machine.isSpeculative || node.finalizer) throw new Inexact("has a try statement");
        return this.#try(node, jumps);
      case "EmptyStatement":
      case "FunctionDeclaration":
        return jumps.next();
      default:
        throw new Inexact(`has a ${node.type.replace(/\B[A-Z]/g, " $&").toLowerCase()}`);
    }
  }

  #try(node: TryStatement, jumps: Jumps): Value {
    const [{ machine, frame }, { param, body }] = [this, node.handler!];
    const alone = { ...END, break: END.next, continue: END.next };
    const caught =
      caughtIn(machine, frame, node.block, () => this.run(node.block, alone)) ??
      caughtJsonIn(machine, frame, node, (statement) => this.run(statement, alone));
    if (!caught || (param && param.type !== "Identifier")) return this.run(node.block, jumps);
    const unknown = [...caught.assigned, ...(param ? [(param as Name).local!.id] : [])];
    return this.joining(node, /^(Return|Break|Continue)/, jumps, (inner) => {
      const handle = () => {
        for (const id of unknown) frame.locals.set(id, machine.build.opaque("", []));
        return this.run(body, inner);
      };
      return machine.branch(caught.test, frame, handle, () => this.run(node.block, inner));
    });
  }

  #switch({ discriminant, cases }: SwitchStatement, jumps: Jumps): Value {
    if (cases.length > CASES_MAX) throw new Inexact(`has a switch of over ${CASES_MAX} cases`);
    const [machine, value] = [this.machine, this.step(discriminant)];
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
        operator("===", value, machine.expression(test, this.frame)),
      );
      return machine.branch(
        isEqual,
        this.frame,
        () => from(at),
        () => trying(at + 1),
      );
    };
    return trying(0);
  }

  #survey(node: Node, returned: Expression[]): void {
    const { build } = this.machine;
    if (node.type === "VariableDeclaration") this.declareVariables(node);
    else if (node.type === "ReturnStatement") returned.push(this.step(node.argument));
    else if (node.type === "ThrowStatement")
      build.step(build.opaque("", [this.step(node.argument)]));
    else if (node.type === "ForOfStatement" || node.type === "ForInStatement") {
      this.bind(node.left, build.opaque("", [this.step(node.right)]));
      this.#survey(node.body, returned);
    } else if (node.type === "CatchClause" || node.type === "LabeledStatement") {
      if ("param" in node && node.param) this.bind(node.param, build.opaque("", []));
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
        else if (node.type.startsWith("Switch")) build.step(build.opaque("", [this.step(child)]));
        else build.step(operator("!", this.step(child)));
      }
    } else this.step(node);
  }
}
