/**
 * Checks the options of input and output formats at run time, for jobs that were not type-checked.
 * `call` is the format as the job writes it, such as `text()`; every message begins with it.
 */

import { types } from "node:util";
import { jobInvalid, messageOf, type SheafError } from "../base/error.ts";
import { RECORD_BYTES_LIMIT } from "../base/limits.ts";
import { withCommas } from "../base/wording/numbers.ts";
import { show } from "../base/wording/show.ts";
import { sizeInWords } from "../base/wording/size.ts";
import { zoneNamed } from "../types/time-zones.ts";

/** Throws for an option that is not in `names`. */
export function checkNames(call: string, options: object, names: readonly string[]): void {
  // A number may be the index that `list.map(f)` adds.
  if (options && typeof options !== "object" && !Number.isInteger(options)) {
    throw jobInvalid(
      `${call} takes an object of options (${names.join(", ")}), not ${show(options)}.`,
    );
  }
  for (const name of Object.keys(options)) {
    if (names.includes(name)) continue;
    throw jobInvalid(`${call} has no option "${name}". Its options are ${names.join(", ")}.`);
  }
}

/** Returns the option, by default the first of `values`. Throws if it is not in `values`. */
export function oneOf<T extends string>(
  call: string,
  name: string,
  value: T | undefined,
  values: readonly T[],
): T {
  const [fallback] = values;
  if (value === undefined) return fallback!;
  if (values.includes(value)) return value;
  throw jobInvalid(
    `${call} cannot take ${name} ${JSON.stringify(value)}: it must be one of ` +
      `${values.map((allowed) => `"${allowed}"`).join(", ")}.`,
  );
}

/** Returns the option, by default false. Throws if it is not a boolean. */
export function flag(call: string, name: string, value: boolean | undefined): boolean {
  if (value === undefined || typeof value === "boolean") return value ?? false;
  throw jobInvalid(
    `${call} cannot take ${name} ${JSON.stringify(value)}: it must be true or false.`,
  );
}

/** Returns the option, if it is set. Throws if it is not a regular expression. */
export function pattern(call: string, name: string, value: RegExp | undefined): RegExp | undefined {
  if (value === undefined || types.isRegExp(value)) return value;
  throw jobInvalid(
    `${call} cannot take ${name} ${show(value)}: it must be a regular expression, such as /ERROR/.`,
  );
}

/** Returns the option, if it is set. Throws unless it is a non-empty string. */
export function someText(
  call: string,
  name: string,
  value: string | undefined,
): string | undefined {
  if (value === undefined || (typeof value === "string" && value !== "")) return value;
  throw jobInvalid(`${call} cannot take ${name} ${show(value)}: it must be a non-empty string.`);
}

/** Returns the option, by default `fallback`. Throws unless it is a size from 1 byte to 256 MB. */
export function byteCount(
  call: string,
  name: string,
  value: number | undefined,
  fallback: number,
): number {
  if (value === undefined) return fallback;
  if (Number.isInteger(value) && value >= 1 && value <= RECORD_BYTES_LIMIT) return value;
  throw jobInvalid(
    `${call} cannot take ${name} ${String(value)}: it must be an integer number of bytes, ` +
      `from 1 to ${withCommas(RECORD_BYTES_LIMIT)} (${sizeInWords(RECORD_BYTES_LIMIT)}).`,
  );
}

export function optionInvalid(call: string, reason: string): SheafError {
  return jobInvalid(`${call}: ${reason}`);
}

/** Checks the name of a time zone. */
export function timeZoneOption(call: string, name: string | undefined): string | undefined {
  try {
    if (name !== undefined) zoneNamed(name);
    return name;
  } catch (error) {
    throw optionInvalid(call, messageOf(error));
  }
}
