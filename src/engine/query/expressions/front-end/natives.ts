/** Tells the standard functions and methods from those that a program has put in their place. */

import { standIns } from "../../../../base/shipped-folder.ts";
import { globalNamed } from "../standard.ts";
import { TEMPORAL_CLASSES } from "../temporal-members.ts";

const PROTOTYPES = [String, Number, BigInt, Date, RegExp, Array, Set, Map, Iterator].map(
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

/** False for a polyfill, too. */
export function isTemporalNative(): boolean {
  const owners = TEMPORAL_CLASSES.flatMap((name): object[] => {
    const owner = globalThis.Temporal?.[name];
    return owner ? [owner, owner.prototype] : [];
  });
  const members = owners.flatMap((it) => Object.values(Object.getOwnPropertyDescriptors(it)));
  return owners.length > 0 && !members.some(({ get, value }) => isReplaced(get ?? value));
}

export function isNative(name: string): boolean {
  if (name.includes("Temporal.")) return isTemporalNative();
  const f = globalNamed(name);
  return name in NODE_BUILTINS ? f === NODE_BUILTINS[name] : !isReplaced(f);
}
