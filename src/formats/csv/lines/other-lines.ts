/**
 * Decides what a line in a table is, if it is no plain row: a comment, a row of totals, a repeated
 * header, a footer. The answer depends only on the line and on the head of its file, so it is the
 * same in every split.
 *
 * What always holds: a line that is passed over, or read in doubt, gets a counter of the run.
 */

import type { LineCounter } from "../../../api/results/counters.ts";
import { looseName } from "../../rows/columns.ts";
import { isNumberOrDate } from "../cells/cell-values.ts";
import type { CsvGrammar } from "../csv-grammar.ts";
import type { HeadRow } from "../layout/head-rows.ts";
import { LineFilter } from "./line-filter.ts";
import {
  FOOTER_WORDS,
  isClearComment,
  isDrawn,
  isFooter,
  isFull,
  isTotalLabel,
  LABEL_PART,
  LABEL_WORDS,
  MAY_HAVE_LABEL,
  TOTAL_WORDS,
} from "./line-forms.ts";
import { Totals } from "./totals.ts";

/** The options of `csv()` about lines. Those that are undefined are guessed. */
export interface LineOptions {
  readonly comment: string | false | undefined;
  readonly totals: "skip" | "keep" | undefined;
  readonly skip: RegExp | false | undefined;
}

/** The table in the head of a file. */
export interface HeadTable {
  readonly grammar: CsvGrammar;
  readonly bytes: Buffer;
  readonly isWhole: boolean;
  readonly width: number;
  /** The cells of the header; empty if there is none. */
  readonly names: readonly string[];
  /** The titles, the header and the lines that belong to it. Joined files repeat them. */
  readonly top: readonly HeadRow[];
  /** The rows below them, or only the first ones if all are usual (`usual-rows.ts`). */
  readonly rows: readonly HeadRow[];
  readonly allRows: () => readonly HeadRow[];
  /** Whether the head has lines that can only be comments. */
  readonly hasComments: boolean;
}

const HASH = 0x23;
/** Begins a count of rows. */
const BRACKET = 0x28;
/** A backslash may begin an escape, whose letter stands before a label. */
const LABEL_OR_COMMENT = new RegExp(`^#|\\\\|(?<![a-z])all(?![a-z])|${LABEL_PART}`, "i");

/** The counter of a line that the job's options pass over. */
export function namedKind(text: string, { comment, skip }: LineOptions): LineCounter | undefined {
  if (typeof comment === "string" && text.startsWith(comment)) return "CSV_COMMENT_LINES";
  return typeof skip === "object" && skip.test(text) ? "CSV_OTHER_LINES" : undefined;
}

/** The counter of a line that begins like no row, and does not have the fields of one. */
export function misfitKind(
  { text, cells }: Pick<HeadRow, "text" | "cells">,
  width: number,
  { comment, skip }: LineOptions,
): LineCounter | undefined {
  if (cells.length === width) return undefined;
  if (comment === undefined && isClearComment(text)) return "CSV_COMMENT_LINES";
  const isOther = skip !== false && (isDrawn(text) || isFooter(cells, width));
  return isOther ? "CSV_OTHER_LINES" : undefined;
}

export class OtherLines {
  /** Rules out most rows of the table's width. Other rows need `kindOf`. */
  readonly filter: LineFilter;
  readonly #table: HeadTable;
  readonly #options: LineOptions;
  readonly #totals: Totals;
  readonly #top: ReadonlySet<string>;
  readonly #names: readonly string[];
  /** Whether the first column has texts such as `#ff0000`. */
  readonly #hasHashes: boolean;

  constructor(table: HeadTable, options: LineOptions) {
    const { rows, top, names, bytes } = table;
    const { comment, totals, skip } = options;
    this.#table = table;
    this.#options = options;
    this.#totals = new Totals(rows, table.allRows, table.isWhole);
    this.#top = new Set(top.map(({ text }) => text));
    this.#names = names.length < 2 || names.some(isNumberOrDate) ? [] : names.map(looseName);
    this.#hasHashes = rows.filter(({ text }) => text.startsWith("#")).length * 2 > rows.length;
    const filter = new LineFilter(table.grammar);
    this.filter = filter;
    if (skip || totals === "skip") filter.addStart();
    if (comment) filter.addStart(comment.charCodeAt(0) < 0x80 ? comment.charCodeAt(0) : undefined);
    if (comment === undefined && !this.#hasHashes) filter.addStart(HASH);
    if (this.#totals.mayLackLabel) filter.addStart(table.grammar.separator);
    for (const word of [...TOTAL_WORDS, ...LABEL_WORDS, ...FOOTER_WORDS]) filter.addWord(word);
    for (const { start, next } of top) filter.addCell(bytes.subarray(start, next));
    for (const { text, cells, start, next } of rows) {
      // The filter does not know a label after a name, or one in another encoding.
      const isLabelled = MAY_HAVE_LABEL.test(text) && cells.some(isTotalLabel);
      if (isLabelled) filter.addCell(bytes.subarray(start, next));
    }
    if (rows[0]?.text.startsWith("(") !== true) filter.addStart(BRACKET);
    for (const name of names) filter.addCell(Buffer.from(name));
  }

  /** False only if `kindOf` is undefined for a row of the table's width, with this first cell. */
  mayHaveKind(text: string, first: string): boolean {
    return (
      !isFull(first) ||
      LABEL_OR_COMMENT.test(text) ||
      namedKind(text, this.#options) !== undefined ||
      isFooter([first], this.#table.width) ||
      this.#top.has(text) ||
      this.#names.includes(/^\d+$/.test(first) ? first : looseName(first))
    );
  }

  /** Undefined for a plain row. "other header" is a header with other columns than the first. */
  kindOf(text: string, cells: readonly string[]): LineCounter | "other header" | undefined {
    const { width, hasComments } = this.#table;
    const { comment, skip } = this.#options;
    const known =
      namedKind(text, this.#options) ?? misfitKind({ text, cells }, width, this.#options);
    if (known !== undefined) return known;
    if (skip !== false) {
      if (this.#top.has(text) || isFooter(cells, width)) return "CSV_OTHER_LINES";
      const header = this.#asHeader(cells);
      if (header !== undefined) return header;
    }
    if (comment === undefined && text.startsWith("#") && !this.#hasHashes) {
      const isAlone = !cells.slice(1).some(isFull) && isClearComment(text) && width > 1;
      if (hasComments || isAlone) return "CSV_COMMENT_LINES";
      if (isClearComment(text)) return "CSV_DOUBTFUL_ROWS";
    }
    return this.#asTotals(text, cells);
  }

  #asHeader(cells: readonly string[]): "CSV_OTHER_LINES" | "other header" | undefined {
    const names = this.#names;
    const first = cells.find(isFull);
    if (first === undefined || !names.includes(looseName(first))) return undefined;
    const own = cells.map(looseName);
    if (own.join("\n") === names.join("\n")) return "CSV_OTHER_LINES";
    const shared = new Set(own.filter((name) => name !== "" && names.includes(name))).size;
    const isHeader = shared > 1 && shared * 2 > own.length && !cells.some(isNumberOrDate);
    return isHeader ? "other header" : undefined;
  }

  #asTotals(text: string, cells: readonly string[]): LineCounter | undefined {
    const { totals } = this.#options;
    if (totals === "keep" || (isFull(cells[0] ?? "") && !MAY_HAVE_LABEL.test(text))) return;
    const isShort = cells.length < this.#table.width && isTotalLabel(cells[0] ?? "");
    const found = this.#totals.judge(cells);
    if (found === undefined) return undefined;
    return found === "totals" || totals === "skip" || isShort
      ? "CSV_TOTAL_LINES"
      : "CSV_DOUBTFUL_ROWS";
  }
}
