/**
 * Recognizes the row of totals of a sheet. A label is not enough, because `Total` is also a company
 * and a category of a census. So the numbers must agree: they are the sums of their columns, or, if
 * the file is longer than its head, at least the sums of the head.
 */

import { isEmptyWord } from "../cells/cell-values.ts";
import { amountIn } from "../cells/currencies.ts";
import { type DecimalSign, numberParts } from "../cells/number-cells.ts";
import type { HeadRow } from "../layout/head-rows.ts";
import { isFull, isPossibleLabel, isTotalLabel } from "./line-forms.ts";

const SIGNS = [".", ","] as const;
/** The sum of a head says something only if it is this many times as large as any of its cells. */
const SUM_FACTOR_MIN = 5;

interface Sum {
  sum: number;
  largest: number;
  /** How many cells are not 0. */
  count: number;
}

export class Totals {
  readonly #allRows: () => readonly HeadRow[];
  readonly #isWhole: boolean;
  /** Whether the head has several labelled rows: categories, or subtotals. */
  #hasSeveral: boolean | undefined;
  readonly #sums = new Map<string, Sum>();
  /** Whether a row without a label may hold the totals: all others have a first cell. */
  readonly mayLackLabel: boolean;

  /** The rows are those of the head below the header; see `HeadTable`. */
  constructor(rows: readonly HeadRow[], allRows: () => readonly HeadRow[], isWhole: boolean) {
    this.#allRows = allRows;
    this.#isWhole = isWhole;
    const others = isWhole ? rows.slice(0, -1) : rows;
    this.mayLackLabel = others.length > 2 && others.every(({ cells }) => isFull(cells[0] ?? ""));
  }

  /** "totals" if the numbers prove it, "labelled" if only the label says so. */
  judge(cells: readonly string[]): "totals" | "labelled" | undefined {
    const isLabelled = cells.some(isTotalLabel);
    const lacksLabel = this.mayLackLabel && !isFull(cells[0] ?? "");
    if (!isLabelled && !lacksLabel && !cells.some(isPossibleLabel)) return undefined;
    const fields = cells.flatMap((cell, field) => (isNumber(cell) ? [field] : []));
    if (fields.length === 0) return undefined;
    this.#hasSeveral ??= this.#allRows().filter((row) => row.cells.some(isTotalLabel)).length > 1;
    const texts = cells.filter((cell) => !isEmptyWord(cell) && cell !== "-").length - fields.length;
    const isSum = (field: number) => SIGNS.some((sign) => this.#isSum(cells, field, sign));
    const isProved =
      !this.#hasSeveral && (texts === 0 ? fields.every(isSum) : texts === 1 && fields.some(isSum));
    const hasLabel = isLabelled || cells.some(isPossibleLabel);
    if (isProved && (hasLabel || (texts === 0 && this.#isWhole))) return "totals";
    return isLabelled || (isProved && texts === 0) ? "labelled" : undefined;
  }

  #isSum(cells: readonly string[], field: number, sign: DecimalSign): boolean {
    const total = numberIn(cells[field]!, sign);
    if (total === undefined || total.value === 0) return false;
    const { value, step } = total;
    const { sum, largest, count } = this.#sumOf(field, sign);
    if (!this.#isWhole) return value >= sum && count > 0 && sum >= SUM_FACTOR_MIN * largest;
    // The row is among those that were added. Each of them may have been rounded.
    const slack = step === 1 ? 0 : (step * Math.min(count, 20)) / 2;
    return count > 2 && Math.abs(sum - 2 * value) <= slack + Math.abs(value) * 1e-12;
  }

  #sumOf(field: number, sign: DecimalSign): Sum {
    const key = `${field}${sign}`;
    const known = this.#sums.get(key);
    if (known !== undefined) return known;
    const found = { sum: 0, largest: 0, count: 0 };
    for (const { cells } of this.#allRows()) {
      if (!this.#isWhole && cells.some(isTotalLabel)) continue;
      const value = numberIn(cells[field] ?? "", sign)?.value ?? 0;
      found.sum += value;
      found.largest = Math.max(found.largest, Math.abs(value));
      if (value !== 0) found.count++;
    }
    this.#sums.set(key, found);
    return found;
  }
}

function isNumber(cell: string): boolean {
  return SIGNS.some((sign) => numberIn(cell, sign) !== undefined);
}

/** The number in a cell, and the worth of its last digit. */
function numberIn(cell: string, sign: DecimalSign): { value: number; step: number } | undefined {
  const parts = numberParts((amountIn(cell)?.number ?? cell).replace(/\s?%$/, ""), sign);
  if (parts === undefined) return undefined;
  const { isNegative, whole, fraction, exponent } = parts;
  const value = Number(`${whole}.${fraction}0e${exponent}`);
  return { value: isNegative ? -value : value, step: 10 ** -fraction.length };
}
