/**
 * What `effects.ts` knows of the standard library. It assumes that a program does not replace or
 * hide what is listed here.
 */

import type { Node } from "@babel/types";
import { COMPARISON_NAMES, DECIMAL } from "../../../base/quick-names.ts";
import { memberName } from "./function-code.ts";

const anyOf = (...names: string[]) => new RegExp(`^(${names.join("|")})$`);

const OWNERS = anyOf("Math|Number|String|Date|JSON|Array|Object");
const PRIMITIVE =
  "Number|String|Boolean|BigInt|isNaN|isFinite|parseInt|parseFloat|(de|en)codeURI(Component)?|" +
  "Math\\.(?!random)\\w+|(Number|String)\\.\\w+|Date\\.(UTC|parse)|JSON\\.stringify|Array\\.isArray";
const COLLECTION = "new (Date|Set|Map|(\\w+(8|16|32|64))?Array)|Array\\.from";
const NO_PART =
  "get(UTC)?(FullYear|Month|Date|Day|Hours|Minutes|Seconds|Milliseconds)|getTime|test|exec|has|" +
  "to(\\w*(String|Case)|Fixed|Precision|JSON)|includes|(starts|ends)With|(i|lastI)ndexOf|" +
  "substr(ing)?|search|trim(Start|End)?|pad(Start|End)|repeat|split|char(Code)?At|codePointAt|normalize|" +
  "localeCompare|replace(All)?|match(All)?|join|some|every|findIndex|forEach|map|flatMap";
const PARTS = "get|at|find|filter|slice|concat|flat|toSorted|reduce|keys|values|entries";

/** The methods of texts, dates, lists, sets, maps and regular expressions that only read. */
export const READING: string = `${NO_PART}|${PARTS}`;
export const READS: RegExp = anyOf(READING);
/** Those whose result holds no part of their object, unless a callback returns one. */
export const GIVES_NO_PART: RegExp = anyOf(NO_PART);
export const GIVES_PRIMITIVE: RegExp = anyOf(PRIMITIVE, "\\.getTime");
/** The methods that change their own object and nothing else. */
export const CHANGES_OWN: RegExp = anyOf(
  "add|set\\w*|delete|clear|push|pop|shift|unshift|splice|fill|sort|reverse",
);
/** The calls that give a new object. */
export const MAKES: RegExp = anyOf(COLLECTION, "\\.(split|map|filter|concat)");
/** The global values that stay the same, and the calls that change nothing and keep nothing. */
export const STANDARD: RegExp = anyOf(
  ...[PRIMITIVE, COLLECTION, ...COMPARISON_NAMES, DECIMAL, "undefined|NaN|Infinity"],
  "new (RegExp|Error)|JSON\\.parse|Object\\.(keys|values|entries|fromEntries|hasOwn)",
);

/** Such as `parseInt` or `Math.abs`, and `.trim` for a method of any other object. */
export function pathOf(node: Node): string {
  if (!("object" in node)) return node.type === "Identifier" ? node.name : "";
  const owner = pathOf(node.object);
  return `${OWNERS.test(owner) ? owner : ""}.${memberName(node, node.object)}`;
}

/** The path of what a node calls, perhaps after `new `. Empty if it is no call. */
export function calledName(node: Node): string {
  return "callee" in node
    ? (node.type === "NewExpression" ? "new " : "") + pathOf(node.callee)
    : "";
}

/** The arguments that a standard function may call. */
export function callbacksOf(call: Node & { readonly arguments: readonly Node[] }): Node[] {
  const name = calledName(call);
  const index = [
    /\.(some|every|find(Index)?|forEach|map|flatMap|filter|reduce|sort|toSorted)$/,
    /\.(replace(All)?|from|parse|stringify)$/,
  ].findIndex((names) => names.test(name));
  return call.arguments.filter(
    ({ type }, at) => at === index || (at < index && type === "SpreadElement"),
  );
}
