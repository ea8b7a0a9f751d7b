/**
 * The fast path for CSV cells: a WebAssembly kernel reads a batch of rows, one column at a time. A
 * cell is *known* if it needs no decoding: it is a number, or a text that was decoded before. Many
 * columns repeat a few texts, such as countries or URLs.
 */

import { knownField, noteFieldTexts } from "../../../api/words/known-field.ts";
import { knownRowMaker, type Row } from "../../rows/make-row.ts";
import type { CsvLayout } from "../layout/csv-layout.ts";
import type { FoundColumn, TextColumn } from "../layout/find-columns.ts";
import type { RowFinder } from "./row-finder.ts";

/** How the kernel reads the cells of a column. */
type ReadMode = "not" | "as numbers" | "as texts" | "from folder";

/** Makes the row whose first cell has this index; undefined if not all of its cells are known. */
type MakeKnownRow = (
  cells: Float64Array,
  first: number,
  texts: readonly (string | undefined)[],
  columns: readonly (FoundColumn | TextColumn)[],
) => Row | undefined;

/** After this many cells, the kernel stops reading a column whose texts rarely repeat. */
const TRIAL_CELLS = 4096;

export class KnownCells {
  readonly #columns: readonly (FoundColumn | TextColumn)[];
  readonly #modes: ReadMode[];
  /** The byte of the decimal sign; -1 if it is not known. */
  readonly #decimal: number;
  /** The settings that affect how the bytes of a cell are decoded to text. */
  readonly #rules: string;
  /** Whether the kernel has read the current batch. */
  #isRead = false;
  #cells: Float64Array = new Float64Array(0);
  /** The kernel gives each distinct text a number. This caches the decoded strings by number. */
  #strings: (string | undefined)[] = [];
  /** The index of the first text column, which is probably a key of the job; -1 for none. */
  readonly #textColumn: number;
  #makeRow: MakeKnownRow | undefined;
  /** For each column, how many texts had to be decoded. */
  readonly #decoded: number[];
  #rows = 0;

  constructor(columns: readonly (FoundColumn | TextColumn)[], layout: CsvLayout) {
    const { spelling, encoding, grammar, isPadded } = layout;
    const { decimal, empty, quotesTexts } = spelling;
    this.#columns = columns;
    this.#modes = columns.map(({ kind, field, folder }) => {
      // Each row gets a date of its own, because map may change it.
      if (folder !== undefined) return typeof folder.value === "object" ? "not" : "from folder";
      if (kind === "text" || kind === "string") return field === -1 ? "not" : "as texts";
      const isNumber = kind === "int" || kind === "number" || kind === "float";
      return isNumber && field !== -1 && empty === undefined ? "as numbers" : "not";
    });
    this.#textColumn = this.#modes.indexOf("as texts");
    this.#makeRow = this.#rowMaker();
    this.#decoded = columns.map(() => 0);
    this.#decimal = decimal?.charCodeAt(0) ?? -1;
    const isText = columns.some(({ kind }) => kind === "text");
    this.#rules = JSON.stringify([
      ...[encoding.name, grammar.quote, grammar.separator, grammar.escaping, isPadded],
      ...[isText, quotesTexts, [...(empty ?? [])]],
    ]);
  }

  /** Starts a new batch: lets the kernel read the cells of the rows in `found`. */
  enter(found: RowFinder | undefined): void {
    this.#isRead = false;
    if (found === undefined) return;
    const { kernel, count, stride } = found;
    const { length } = this.#columns;
    this.#isRead = kernel !== undefined && length <= stride;
    if (kernel === undefined || !this.#isRead) return;
    this.#cells = kernel.cells;
    this.#rows += count;
    for (const [index, { field, kind }] of this.#columns.entries()) {
      if (this.#modes[index] === "as numbers") {
        kernel.readNumbers(found, field, kind === "int" ? -1 : this.#decimal, index, length);
      } else if (this.#modes[index] === "as texts") {
        const isVaried = this.#rows > TRIAL_CELLS && this.#decoded[index]! * 2 > this.#rows;
        if (isVaried) {
          this.#modes[index] = "not";
          this.#makeRow = undefined;
        }
        this.#strings = kernel.texts.by(this.#rules);
        noteFieldTexts(this.#strings);
        kernel.findTexts(found, field, index, length);
      }
    }
  }

  /** Returns the row if all its cells are known; otherwise undefined. */
  row(row: number): Row | undefined {
    if (!this.#isRead || this.#makeRow === undefined) return undefined;
    const first = row * this.#modes.length;
    if (this.#textColumn !== -1) knownField.number = this.#cells[first + this.#textColumn]! | 0;
    return this.#makeRow(this.#cells, first, this.#strings, this.#columns);
  }

  #rowMaker(): MakeKnownRow | undefined {
    if (this.#modes.includes("not")) return undefined;
    return knownRowMaker<MakeKnownRow>(
      this.#columns.map(({ name }) => name),
      ["cells", "first", "texts", "columns"],
      this.#modes.map((mode, index) =>
        mode === "from folder"
          ? { value: `columns[${index}].folder.value`, isUnknown: "false" }
          : mode === "as texts"
            ? { value: `texts[cells[first + ${index}] | 0]`, isUnknown: "value === undefined" }
            : {
                value: `cells[first + ${index}]`,
                isUnknown: "value !== value",
                isWhole: this.#columns[index]!.kind === "int",
              },
      ),
    );
  }

  /** The value of a cell; undefined if it has to be decoded. */
  value(row: number, column: number): string | number | undefined {
    const mode = this.#modes[column];
    if (!this.#isRead || mode === "not" || mode === "from folder") return undefined;
    const cell = this.#cells[row * this.#modes.length + column]!;
    if (mode === "as texts") return this.#strings[cell];
    return Number.isNaN(cell) ? undefined : cell;
  }

  /** Caches the decoded value of a cell, if it is a string. */
  keep(row: number, column: number, value: unknown): void {
    if (!this.#isRead || this.#modes[column] !== "as texts" || typeof value !== "string") return;
    this.#decoded[column]!++;
    const cell = this.#cells[row * this.#modes.length + column]!;
    // Copy the string, because a slice would keep its whole parent string in memory.
    if (cell !== 0) this.#strings[cell] = Buffer.from(value).toString();
  }
}
