/** Tells the standard functions and methods from those that a program has put in their place. */

import { standIns } from "../../../../base/shipped-folder.ts";
import { globalNamed } from "../standard.ts";

const PROTOTYPES = [String, Number, BigInt, Date, RegExp, Array, Set, Map].map(
  (it) => it.prototype,
);

/** Node has these as JavaScript, so their text does not show that they are the standard ones. */
const NODE_BUILTINS: Record<string, unknown> = {
  structuredClone,
  "new URL": URL,
  "new URLSearchParams": URLSearchParams,
};

/** What a slot puts in the place of a standard function gives the same values. */
function isReplaced(f: unknown): boolean {
  if (typeof f !== "function" || standIns.has(f)) return false;
  return !Function.prototype.toString.call(f).includes("[native code]");
}

export function isReplacedMethod(name: PropertyKey): boolean {
  return PROTOTYPES.some((it) => isReplaced(Object.getOwnPropertyDescriptor(it, name)?.value));
}

export function isNative(name: string): boolean {
  const f = globalNamed(name);
  return name in NODE_BUILTINS ? f === NODE_BUILTINS[name] : !isReplaced(f);
}
