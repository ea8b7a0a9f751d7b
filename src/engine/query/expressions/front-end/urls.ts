/** Turns what a function reads of a `URL` or of `URLSearchParams` into calls on their text. */

import { call, constant, type Expression, operator } from "../expression.ts";
import { URL_PARTS } from "../quick/urls.ts";
import { childrenOf, isCallOf, nodesOf, transform } from "../walk.ts";

/** The text, and perhaps the base. */
type UrlArguments = readonly Expression[];

/** Undefined unless `e` is such an object. */
function argumentsOf(e: Expression): UrlArguments | undefined {
  const args = e.kind === "call" && e.name === "new URL" ? e.args : [];
  return args.length === 1 || args.length === 2 ? args : undefined;
}

function reading(name: string, [text, ...base]: UrlArguments, part: Expression): Expression {
  return call(name, text!, part, ...base);
}

/** `of[name]`, if that is a part of a URL. */
export function urlPartOf(of: Expression, name: string): Expression | undefined {
  const text = argumentsOf(of);
  return text && URL_PARTS.test(name) ? reading("urlPart", text, constant(name)) : undefined;
}

/** `receiver[method](...args)`, if that reads a parameter of a URL. */
export function urlParameterOf(
  receiver: Expression,
  method: string,
  args: readonly Expression[],
): Expression | undefined {
  const text = parametersOf(receiver);
  if (!(text || isQuery(receiver)) || args.length !== 1 || !/^(get|has)$/.test(method))
    return undefined;
  const value = text
    ? reading("urlParameter", text, args[0]!)
    : call("queryParameter", receiver, args[0]!);
  return method === "get" ? value : operator("!==", value, constant(null));
}

function isQuery(e: Expression): boolean {
  return isCallOf(e, "new URLSearchParams") && e.args.length === 1;
}

/** `URLSearchParams` that are only asked for parameters may stay their text. */
export function withoutQueries(root: Expression): Expression {
  const onlyAsks = (user: Expression, at: number) =>
    user.kind === "sequence"
      ? at < user.args.length - 1
      : at === 0 && isCallOf(user, "queryParameter");
  const isNeeded = (e: Expression) =>
    e === root ||
    nodesOf(root).some((user) =>
      childrenOf(user).some((it, at) => it === e && !onlyAsks(user, at)),
    );
  if (!nodesOf(root).some(isQuery)) return root;
  return transform(root, (e, original) =>
    isQuery(e) && !isNeeded(original) ? call("parsedQuery", ...childrenOf(e)) : e,
  );
}

function parametersOf(e: Expression): UrlArguments | undefined {
  return e.kind === "field" && e.name === "searchParams" ? argumentsOf(e.of) : undefined;
}

/** Replaces the steps that make a URL by checks of its text, unless the object is needed. */
export function withoutUrls(root: Expression): Expression {
  if (!nodesOf(root).some(argumentsOf)) return root;
  const checked = (step: Expression): Expression => {
    const of = step.kind === "check" && step.name !== "array" ? step.args[0]! : step;
    const text = argumentsOf(of) ?? parametersOf(of);
    return text ? reading("urlPart", text, constant("protocol")) : step;
  };
  const result = transform(root, (e) => {
    if (e.kind !== "sequence") return e;
    return { ...e, args: [...childrenOf(e).slice(0, -1).map(checked), e.args.at(-1)!] };
  });
  return nodesOf(result).some(argumentsOf) ? root : result;
}
