/**
 * Formats numbers for people. The format is the same in every locale, because logs are often read
 * on another machine.
 */

/** All digits, in groups: `1,234,567`. */
export function withCommas(count: number): string {
  return String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, ",");
}

/** At most three digits: `950`, `1.2k`, `45k`, `1.2M`, `3.4G`. */
export function compact(count: number): string {
  const units = ["", "k", "M", "G", "T"];
  let amount = count;
  let unit = 0;
  while (amount >= 999.5 && unit < units.length - 1) {
    amount /= 1000;
    unit++;
  }
  const digits = unit > 0 && amount < 9.95 ? 1 : 0;
  return `${amount.toFixed(digits)}${units[unit]!}`;
}

/**
 * A count with its noun: `1 spill`, `2,000 spills`. By default the plural is the noun with an s.
 */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${withCommas(count)} ${count === 1 ? noun : plural}`;
}

/**
 * Returns the median, or 0 if there are no values. For an even number of values, it is the larger
 * of the two in the middle.
 */
export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[values.length >> 1] ?? 0;
}
