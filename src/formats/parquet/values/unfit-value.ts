/** The result of a conversion whose value does not fit the type that the job names. */

import type { InputFile } from "../../../api/input.ts";
import { SheafError } from "../../../base/error.ts";

export class UnfitValue {
  /** Completes the sentence 'its "price" ...'. */
  readonly why: string;
  readonly advice: string;

  constructor(why: string, advice: string) {
    this.why = why;
    this.advice = advice;
  }
}

/** Converts a stored value; undefined if it stands for no value. May return an `UnfitValue`. */
export type Convert = (stored: never) => unknown;

/** Converts with `first`, and with `second` where that does not fit. */
export function either(first: Convert, second: Convert): Convert {
  return (stored) => {
    const value = first(stored);
    return value instanceof UnfitValue ? second(stored) : value;
  };
}

/** The error for a value that is missing, or not of its kind. */
export function refusedValue(
  { name, kind }: { readonly name: string; readonly kind: string | undefined },
  row: Record<string, unknown>,
  file: InputFile,
  offset: number,
): SheafError {
  const found = row[name];
  delete row[name];
  const { why, advice } =
    found instanceof UnfitValue
      ? found
      : { why: "has no value", advice: `If that is right, read the column as "${kind}?".` };
  return new SheafError(
    "RECORD_INVALID",
    `Cannot read row ${offset} of ${file.path}: its "${name}" ${why}. ${advice}`,
    { data: { file: file.path, offset } },
  );
}
