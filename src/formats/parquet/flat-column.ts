/**
 * Reads a column that is not nested, page by page. A page of numbers, or of indices into the
 * dictionary, is a piece as it is. The values of other pages are converted some rows at a time.
 */

import {
  ColumnPiece,
  type GroupColumn,
  isFault,
  type PageRoom,
  PIECE_ROWS,
  pieceOf,
} from "./column-piece.ts";
import {
  type ChunkPages,
  columnEndsEarly,
  hasIndices,
  indicesOf,
  type RowsPage,
} from "./pages/chunk-pages.ts";
import { countOf } from "./pages/data-page.ts";
import type { StoredValues } from "./pages/decode-values.ts";
import { asciiTexts, safeIntegers } from "./pages/plain-values.ts";
import { quotients } from "./values/numbers.ts";
import { textOf } from "./values/texts.ts";
import { type Convert, UnfitValue } from "./values/unfit-value.ts";
import { textType } from "./values/value-types.ts";

/** How a job reads a column. */
export interface Conversion {
  readonly convert: Convert;
  readonly isOptional: boolean;
}

interface ColumnDictionary {
  readonly size: number;
  /** The converted values, if rows may share them: `map` could change an object. */
  readonly shared: unknown[] | undefined;
  readonly areAllValid: boolean;
  valueAt(index: number): unknown;
}

export class FlatColumn implements GroupColumn {
  readonly #pages: ChunkPages;
  readonly #convert: (stored: unknown) => unknown;
  readonly #isOptional: boolean;
  readonly #room: PageRoom;
  #dictionary: ColumnDictionary | undefined;
  #page: RowsPage | undefined;
  /** Converts a value of the page. Nulls have no index. */
  #valueAt: (index: number) => unknown = () => undefined;
  #nextValue = 0;

  constructor(pages: ChunkPages, { convert, isOptional }: Conversion, room: PageRoom) {
    this.#pages = pages;
    this.#convert = convert as (stored: unknown) => unknown;
    this.#isOptional = isOptional;
    this.#room = room;
  }

  async pieceWith(row: number): Promise<ColumnPiece> {
    const whole = row < (this.#page?.endRow ?? 0) ? undefined : await this.#openPage(row);
    if (whole !== undefined) return whole;
    const { definitions, firstRow, endRow } = this.#page!;
    const values = new Array<unknown>(Math.min(PIECE_ROWS, endRow - row));
    for (let i = 0; i < values.length; i++) {
      const hasValue = definitions === undefined || definitions[row - firstRow + i] === 1;
      values[i] = hasValue ? this.#valueAt(this.#nextValue++) : undefined;
    }
    return pieceOf(row, values, this.#isOptional);
  }

  /** Moves to the page with this row. Returns it as a piece, if its values need no conversion. */
  async #openPage(row: number): Promise<ColumnPiece | undefined> {
    const page = await this.#pages.next(row);
    if (page === undefined) throw columnEndsEarly();
    this.#page = page;
    this.#nextValue = countOf(page.definitions, 1, row - page.firstRow);
    const rows = [page.firstRow, page.endRow] as const;
    const isFull = page.definitions === undefined;
    if (hasIndices(page)) {
      this.#dictionary ??= await this.#readDictionary();
      const { size, shared, areAllValid, valueAt } = this.#dictionary;
      const indices = indicesOf(page, size, this.#room.take(page.valueCount));
      this.#valueAt = (index) => valueAt(indices[index]!);
      return isFull && shared ? new ColumnPiece(rows, shared, indices, areAllValid) : undefined;
    }
    const stored = this.#pages.valuesOf(page);
    const numbers = this.#numbersOf(stored);
    this.#valueAt = numbers ? (i) => numbers[i] : (i) => this.#convert(stored.at(i));
    return isFull && numbers ? new ColumnPiece(rows, numbers, undefined, true) : undefined;
  }

  async #readDictionary(): Promise<ColumnDictionary> {
    const page = await this.#pages.dictionary();
    const { element } = this.#pages.leaf;
    const isText = this.#convert === textOf || this.#convert === textType.usual;
    const size = page.count;
    const sharing = (shared: unknown[], areAllValid: boolean): ColumnDictionary => {
      return { size, shared, areAllValid, valueAt: (index) => shared[index] };
    };
    const texts = isText && element.type === "BYTE_ARRAY" && asciiTexts(page.bytes, size);
    if (texts) return sharing(texts, true);
    const stored = this.#pages.valuesOf(page);
    const numbers = this.#numbersOf(stored);
    if (numbers !== undefined) return sharing(Array.from(numbers), true);
    const valueAt = (index: number): unknown => this.#convert(stored.at(index));
    const values = primitivesOf(size, valueAt);
    if (values === undefined) return { size, shared: undefined, areAllValid: false, valueAt };
    return sharing(values, !values.some((value) => isFault(value, this.#isOptional)));
  }

  /** The values as numbers, if the job gets them as numbers, and none of them loses a digit. */
  #numbersOf(stored: StoredValues): ArrayLike<number> | undefined {
    const { keepNumbers, divisor } = this.#pages.leaf.type!;
    if (!keepNumbers?.includes(this.#convert) || !ArrayBuffer.isView(stored)) return undefined;
    const numbers =
      stored instanceof BigInt64Array
        ? safeIntegers(stored, this.#room.take(stored.length))
        : (stored as Float64Array);
    return numbers && divisor ? quotients(numbers, divisor) : numbers;
  }
}

/** All values; undefined if one is an object. */
function primitivesOf(count: number, valueAt: (index: number) => unknown): unknown[] | undefined {
  const values: unknown[] = [];
  while (values.length < count) {
    const value = valueAt(values.length);
    if (typeof value === "object" && !(value instanceof UnfitValue)) return undefined;
    values.push(value);
  }
  return values;
}
