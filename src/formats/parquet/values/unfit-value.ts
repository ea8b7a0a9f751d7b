/** The result of a conversion whose value does not fit the type that the job names. */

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
