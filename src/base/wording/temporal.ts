/** Words for the values of `Temporal`, which functions may use, but records may not contain. */

/** Whether it is such a value, as a `Temporal.PlainDate` is. */
export function isTemporal(value: unknown): boolean {
  return Object.prototype.toString.call(value).startsWith("[object Temporal.");
}

export const TEMPORAL_ADVICE: string =
  "Convert a Temporal value with toString(), or a point in time with " +
  "new Date(value.epochMilliseconds).";
