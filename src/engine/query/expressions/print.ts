/** Shows expressions in plans. The text is short, and is not meant to be parsed. */

import { cut } from "../../../base/wording/cut.ts";
import { Decimal } from "../../../types/decimal.ts";
import { type Expression, type ExpressionOf, INPUT, isObject, yieldedBy } from "./expression.ts";
import { CALLBACK } from "./front-end/machine.ts";
import { isEndless, partsOf } from "./loops.ts";
import { isMethod } from "./standard.ts";
import { temporalMemberOf } from "./temporal-classes.ts";
import { classOfValue, TEMPORAL_GETTERS } from "./temporal-members.ts";
import { childrenOf, field, has, nodesOf, pathsOf } from "./walk.ts";

const CHARS_MAX = 240;
const STRING_CHARS_MAX = 40;
const ITEMS_MAX = 8;
/** From the operators that bind least. */
const PRECEDENCE = [
  "?:",
  "|| ??",
  "&&",
  "|",
  "^",
  "&",
  "=== !== == !=",
  "< <= > >= in",
  "<< >> >>>",
  "+ - `",
  "* / %",
  "**",
];
const VARIABLES: Readonly<Record<string, string>> = {
  ...{ item: "it", number: "state" },
  ...{ forEach: "index", entries: "index" },
};
const TIGHT = PRECEDENCE.length;

export function print(e: Expression): string {
  return textOf(e, 0);
}

/** Why the function must run as written. The first reason is the most telling. */
export function opaqueReasons(e: Expression): string[] {
  const all = new Set(nodesOf(e).flatMap((it) => (it.kind === "opaque" && it.reason) || []));
  // The call that gets a function says more.
  return [...all].sort((a, b) => Number(a === CALLBACK) - Number(b === CALLBACK));
}

/** These compile, unless their callback or a user of their result does not. */
const LOOPING = /^calls \.(map|filter|flatMap|reduce|some|every|find|findIndex|findLast)\(\)$/;

/** Only the reasons that do not follow from another one. */
export function opaqueCauses(given: Expression): string[] {
  // A generator that is known to yield a list is compiled as that.
  const e = yieldedBy(given) ?? given;
  const reasonOf = (it: Expression) =>
    it.kind === "opaque" && it.reason !== CALLBACK && !LOOPING.test(it.reason) ? it.reason : "";
  const [tainted, causes] = [new Set<Expression>(), new Set<string>()];
  for (const it of nodesOf(e)) {
    const follows = childrenOf(it).some((child) => tainted.has(child));
    if (follows || reasonOf(it)) tainted.add(it);
    if (!follows && reasonOf(it)) causes.add(reasonOf(it));
  }
  return causes.size > 0 ? [...causes] : opaqueReasons(e);
}

function textOf(e: Expression, outer: number): string {
  return cut(wholeText(e, outer), CHARS_MAX);
}

function wholeText(e: Expression, outer: number): string {
  const list = (all: readonly Expression[]) => all.map(print).join(", ");
  switch (e.kind) {
    case "input":
      return "record";
    case "scope":
      return "scope";
    case "constant":
      return e.source?.slice(1).join(".") ?? valueText(e.value);
    case "field": {
      const of = e.of.kind === "input" ? "" : textOf(e.of, TIGHT + 1);
      const dot = of && e.isOptional ? "?." : "";
      if (/^[\p{L}_$][\p{L}\d_$]*$/u.test(e.name)) return of + (dot || (of && ".")) + e.name;
      return `${of}${dot}[${/^\d+$/.test(e.name) ? e.name : JSON.stringify(e.name)}]`;
    }
    case "object": {
      const parts = e.parts.map(({ name, value, except = [] }) => {
        const text = print(value) + (except.length > 0 ? ` without (${except.join(", ")})` : "");
        return name === undefined ? `...${text}` : name === text ? name : `${name}: ${text}`;
      });
      return `{ ${parts.join(", ")} }`;
    }
    case "array":
      return `[${list(e.args)}]`;
    case "sequence": {
      if (e.args.slice(0, -1).some((it) => has(it, "opaque")))
        return print({ ...e, kind: "opaque", reason: "" });
      const shown = [
        ...e.args.slice(0, -1).filter((it) => has(it, "count", "throw")),
        e.args.at(-1)!,
      ];
      return shown.length === 1 ? textOf(shown[0]!, outer) : `(${list(shown)})`;
    }
    case "opaque":
      return `opaque(${pathsText(e)})`;
    case "orTrue":
      return textOf(e.args[0]!, outer);
    case "operator":
      return operatorText(e, outer);
    case "call": {
      if (e.name === "spread") return `[...${list(e.args)}]`;
      const name = isMethod(e.name) ? e.name : temporalMemberOf(e.name);
      if (name === undefined) return `${e.name}(${list(e.args)})`;
      const member = `${textOf(e.args[0]!, TIGHT + 1)}.${name}`;
      return TEMPORAL_GETTERS.has(name) ? member : `${member}(${list(e.args.slice(1))})`;
    }
    case "variable":
      return VARIABLES[e.name] ?? e.name;
    case "loop": {
      const { list: of, body, states } = partsOf(e);
      if (isEndless(of)) return `loop(${pathsText(e)})`;
      const f = `${states.length > 0 ? "(state, it)" : "it"} => ${print(body)}`;
      const args = [f, ...states.map(({ start }) => print(start))];
      return `${textOf(of, TIGHT + 1)}.${e.name}(${args.join(", ")})`;
    }
    default:
      return `${e.kind}(${list(e.args)})`;
  }
}

function pathsText(e: Expression): string {
  return pathsOf(e)
    .map((path) => print(path.reduce(field, INPUT)))
    .join(", ");
}

function operatorText({ name, args }: ExpressionOf<"operator">, outer: number): string {
  const [a, b, c] = args as [Expression, Expression?, Expression?];
  if (name === "[]") return `${textOf(a, TIGHT + 1)}[${print(b!)}]`;
  const level = b ? PRECEDENCE.findIndex((it) => it.split(" ").includes(name)) : TIGHT;
  const enclosed = (text: string) => (level < outer ? `(${text})` : text);
  if (!b) return enclosed(`${name === "typeof" ? "typeof " : name}${textOf(a, level)}`);
  if (c) return enclosed(`${textOf(a, 1)} ? ${print(b)} : ${print(c)}`);
  const right = textOf(b, name === "&&" || name === "||" ? level : level + 1);
  return enclosed(`${textOf(a, level)} ${name === "`" ? "+" : name} ${right}`);
}

function valueText(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(cut(value, STRING_CHARS_MAX));
  if (typeof value === "bigint") return `${value}n`;
  if (value instanceof RegExp) return `/${cut(value.source, STRING_CHARS_MAX)}/${value.flags}`;
  if (!isObject(value) || value instanceof Decimal || classOfValue(value)) return String(value);
  if (value instanceof Date)
    return (value.toJSON() ?? "Invalid Date").replace("T00:00:00.000Z", "");
  if (value instanceof Set) return `Set(${value.size})`;
  if (value instanceof Map) return `Map(${value.size})`;
  if (!Array.isArray(value)) return "{...}";
  return value.length > ITEMS_MAX
    ? `Array(${value.length})`
    : `[${value.map(valueText).join(", ")}]`;
}
