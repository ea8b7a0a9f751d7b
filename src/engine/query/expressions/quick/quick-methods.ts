/**
 * Replaces the standard methods that V8 runs ten to a hundred times too slowly, for code that gets
 * no compiled loop. Each gives the same value as the standard one.
 */

import { standIns } from "../../../../base/shipped-folder.ts";
import { quickFormat, quickFormatToParts } from "./date-formats.ts";
import { quickIso } from "./iso-string.ts";
import { quickLocaleCompare, quickLocaleMethod } from "./locales.ts";
import { quickCreateHash } from "./quick-hash.ts";

/** Only for a thread that is Sheaf's own. */
export function useQuickMethods(): void {
  replace(Date.prototype, "toISOString", quickIso.toISOString);
  for (const name of ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"])
    replace(Date.prototype, name, quickLocaleMethod(Date.prototype, name));
  for (const { prototype } of [Number, BigInt])
    replace(prototype, "toLocaleString", quickLocaleMethod(prototype, "toLocaleString"));
  replace(String.prototype, "localeCompare", quickLocaleCompare());
  const { prototype } = Intl.DateTimeFormat;
  replace(prototype, "formatToParts", quickFormatToParts(prototype.formatToParts));
  const { get } = Reflect.getOwnPropertyDescriptor(prototype, "format")!;
  if (isNative(get)) Reflect.defineProperty(prototype, "format", { get: quickFormat(get!) });
}

/** The same for `createHash`, before the job's `code` is loaded. Few jobs need the module. */
export function useQuickHash(code: string): void {
  const crypto = code.includes("createHash") && process.getBuiltinModule("node:crypto");
  const isStandard = crypto && /^function createHash\(/.test(String(crypto.createHash));
  const value = isStandard && quickCreateHash(crypto);
  if (!value) return;
  standIns.set(value, "createHash");
  Reflect.defineProperty(crypto, "createHash", { value });
  process.getBuiltinModule("node:module").syncBuiltinESMExports();
}

/** A method that a preloaded module has replaced stays. */
function replace(prototype: object, name: string, value: object): void {
  if (!isNative(Reflect.get(prototype, name))) return;
  standIns.set(value, name);
  Reflect.defineProperty(prototype, name, { value });
}

function isNative(f: unknown): boolean {
  return String(f).includes("[native code]");
}
