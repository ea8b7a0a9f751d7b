/**
 * The values of a leaf's current page. Numbers, dates, texts, booleans, bytes and wide decimals
 * become pieces without an object for any value. Other values, pieces with an unusual one, and
 * numbers without kernels are converted one by one.
 */

import { columnOfNumbersOr, FLAGS, type NumberColumn } from "../../api/batch.ts";
import { clearLong, NO_HIGH } from "../../base/longs.ts";
import { kernelOf, type Room } from "../../kernels/page-memory.ts";
import type { DataType } from "../../types/data-type.ts";
import type { TimeZone } from "../../types/time-zones.ts";
import type { TypeName } from "../../types/type-names.ts";
import { exactColumn } from "../rows/exact-columns.ts";
import { type BytesRule, bytesRuleOf } from "./byte-pieces.ts";
import { CodedNumbers, decimalPiece, FlagPiece, type Piece, ValuePiece } from "./column-piece.ts";
import { copyLongs, type LongRule, longPiece, longRuleOf, ruleFor } from "./long-pieces.ts";
import { type ChunkPages, hasIndices, type RowsPage } from "./pages/chunk-pages.ts";
import { ByteArrays, FixedValues, type StoredValues } from "./pages/decode-values.ts";
import type { Rooms } from "./pages/rooms.ts";
import { spread, spreadCodes, spreadPairs } from "./pages/spread-values.ts";
import type { SchemaNode } from "./parquet-schema.ts";
import { type Speller, spellerOf } from "./spelt-texts.ts";
import { TextPiece, type Texts, textsOf } from "./text-piece.ts";
import { HAS_NAN, type NumberRule, numberRuleOf } from "./values/number-rules.ts";
import { textOf } from "./values/texts.ts";
import { type Convert, UnfitValue } from "./values/unfit-value.ts";
import { textType } from "./values/value-types.ts";

/** How a job reads a column. */
export interface Conversion {
  readonly convert: Convert;
  readonly kind: TypeName | undefined;
  /** Whether a "date" keeps its digits after the millisecond. */
  readonly isFine?: boolean;
  /** See `SchemaNode` for these two. */
  readonly readAs?: DataType | undefined;
  readonly zone?: TimeZone | undefined;
}

/** A dictionary has one more entry than the file stores, which stands for null. */
interface ColumnDictionary {
  readonly stored: StoredValues;
  pieceOf(codes: Int32Array, mayLack: boolean): Piece;
}

export class PageValues {
  readonly #convert: (stored: unknown) => unknown;
  readonly #rooms: Rooms;
  readonly #rule: NumberRule | undefined;
  readonly #zone: TimeZone | undefined;
  readonly #isText: boolean;
  readonly #spell: Speller | undefined;
  readonly #longs: LongRule | undefined;
  readonly #bytes: BytesRule | undefined;
  #dictionary: ColumnDictionary | undefined;
  /** The converted entries that rows may share: no objects, which `map` could change. */
  #shared: unknown[] | undefined;
  /** The page has either indices into the dictionary, or values. Nulls have neither. */
  #indices: Int32Array | undefined;
  #stored: StoredValues = [];

  constructor(leaf: SchemaNode, { convert, kind, isFine, readAs, zone }: Conversion, rooms: Rooms) {
    this.#convert = convert as (stored: unknown) => unknown;
    this.#rooms = rooms;
    this.#zone = zone;
    // No kernel changes a unit. A decimal is the same number at any scale.
    const isMoved = readAs !== undefined && readAs.kind !== "decimal";
    this.#rule = isMoved && !zone ? undefined : numberRuleOf(leaf, isFine ? undefined : kind);
    this.#isText = convert === textOf || convert === textType.usual;
    this.#spell = spellerOf(leaf, convert, kind);
    this.#longs = isMoved ? undefined : longRuleOf(leaf, isFine ? undefined : kind);
    this.#bytes = readAs ? undefined : bytesRuleOf(leaf, convert, kind);
  }

  async open(pages: ChunkPages, page: RowsPage): Promise<void> {
    if (hasIndices(page)) {
      this.#dictionary ??= this.#dictionaryOf(pages.valuesOf(await pages.dictionary()));
      this.#indices = pages.indicesOf(page, this.#dictionary.stored.length);
    } else {
      this.#indices = undefined;
      this.#stored = pages.valuesOf(page, this.#rooms.indices);
    }
  }

  at(index: number): unknown {
    return this.#indices
      ? this.#entry(this.#indices[index]!)
      : this.#convert(this.#stored.at(index));
  }

  /**
   * The piece with `count` values of the page. If there are nulls between them, `levels` has 1 for
   * each value, and 0 for each null.
   */
  piece(from: number, count: number, levels: Int32Array | undefined): Piece {
    if (this.#indices === undefined) return this.plainPiece(this.#stored, from, count, levels);
    const { stored, pieceOf } = this.#dictionary!;
    const indices = this.#indices.subarray(from, from + count);
    if (levels === undefined) return pieceOf(indices, false);
    const codes = this.#rooms.codes.int32s(levels.length);
    spreadCodes(indices, levels, stored.length, codes);
    return pieceOf(codes, true);
  }

  /** All of the dictionary, if the page uses one. */
  entries(): Piece | undefined {
    const { stored, pieceOf } = (this.#indices && this.#dictionary) ?? {};
    const codes = stored && new Int32Array(stored.length).map((_, code) => code);
    return codes && pieceOf!(codes, false);
  }

  #textsOf(
    stored: StoredValues,
    from: number,
    to: number,
    places: Int32Array,
    room: Room,
  ): Texts | undefined {
    if (stored instanceof ByteArrays)
      return this.#isText ? textsOf(stored, from, to, places) : undefined;
    return stored instanceof FixedValues
      ? this.#spell?.(stored, from, to, places, room)
      : undefined;
  }

  /** As `piece`, of these values. */
  plainPiece(
    stored: StoredValues,
    from: number,
    count: number,
    levels: Int32Array | undefined,
  ): Piece {
    const room = this.#rooms.values;
    const rows = levels?.length ?? count;
    const mayLack = levels !== undefined;
    if (stored instanceof FixedValues && this.#rule !== undefined) {
      const values = room.float64s(rows);
      const filled = this.#fill(stored, from, count, values);
      if (filled) {
        if (mayLack) spread(values, count, levels);
        if (filled === HAS_NAN)
          return this.#withNaNs(values, mayLack, (row) => levels?.[row] === 0);
        return this.#typed({ kind: this.#rule.kind, values, mayLack });
      }
    } else if (this.#convert === Boolean) {
      const flags = room.int32s(2 * rows);
      // The `at` of a typed array takes 40 ns.
      if (stored instanceof Int32Array) flags.set(stored.subarray(from, from + count));
      else for (let i = 0; i < count; i++) flags[i] = stored.at(from + i) as number;
      if (!mayLack) return new FlagPiece(flags.subarray(0, rows), false);
      spreadCodes(flags, levels, FLAGS.indexOf(undefined), flags.subarray(rows));
      return new FlagPiece(flags.subarray(rows), true);
    } else if (this.#isText || this.#spell) {
      const places = room.int32s(2 * rows);
      const texts = this.#textsOf(stored, from, from + count, places, this.#rooms.codes);
      if (texts !== undefined) {
        if (mayLack) spreadPairs(texts.places, count, levels, -1);
        return new TextPiece(texts, undefined, mayLack);
      }
    }
    if (stored instanceof FixedValues && this.#longs !== undefined) {
      const words = copyLongs(
        stored.bytes.subarray(8 * from, 8 * (from + count)),
        room.float64s(rows),
      );
      const rule = ruleFor(this.#longs, words, count);
      if (rule !== undefined) {
        if (mayLack) spreadPairs(words, count, levels, NO_HIGH);
        return longPiece(rule, words, mayLack);
      }
    }
    const places = this.#bytes && room.int32s(2 * rows);
    const bytes = places && this.#bytes!.place(stored, from, from + count, places);
    if (places && bytes) {
      if (mayLack) spreadPairs(places, count, levels, -1);
      return this.#bytes!.pieceOf({ bytes, places }, mayLack);
    }
    const values = new Array<unknown>(rows);
    for (let row = 0, index = from; row < rows; row++) {
      values[row] = levels?.[row] === 0 ? undefined : this.#convert(stored.at(index++));
    }
    return new ValuePiece(values);
  }

  #typed(numbers: NumberColumn): Piece {
    const { scale } = this.#rule!;
    return scale === undefined ? numbers : decimalPiece(numbers, scale);
  }

  /** In a column of integers, NaN is a missing value. */
  #withNaNs(values: Float64Array, mayLack: boolean, isNull: (row: number) => boolean): Piece {
    if (this.#convert(Number.NaN) === undefined) return { kind: "number", values, mayLack: true };
    const column = columnOfNumbersOr(values, (row) => (isNull(row) ? undefined : Number.NaN));
    return { ...column, mayLack };
  }

  /** Converts values to the first of these numbers, as a `Fill` does. */
  #fill({ bytes, width }: FixedValues, from: number, count: number, to: Float64Array): number {
    const kernel = kernelOf(bytes, to);
    const at = bytes.byteOffset + from * width;
    const { kind, fill, exact } = this.#rule!;
    const filled = kernel === undefined ? 0 : fill(kernel, at, to.byteOffset, count);
    if (filled === 0 || (filled === HAS_NAN && this.#convert(Number.NaN) instanceof UnfitValue))
      return 0;
    const numbers = { kind, values: to.subarray(0, count), mayLack: false };
    if (exact !== undefined && exactColumn(numbers, exact) === undefined) return 0;
    return this.#zone === undefined || placeAll(numbers.values, this.#zone) ? filled : 0;
  }

  #dictionaryOf(stored: StoredValues): ColumnDictionary {
    const { entries, values: room } = this.#rooms;
    const size = stored.length;
    const oneByOne = (codes: Int32Array) => this.#convertAll(codes);
    const dictionary = (pieceOf: ColumnDictionary["pieceOf"]) => ({ stored, pieceOf });
    const gather = (from: ArrayBufferView, codes: Int32Array): Float64Array | undefined => {
      const to = room.float64s(codes.length);
      const kernel = kernelOf(from, codes) && kernelOf(codes, to);
      kernel?.gather(from.byteOffset, codes.byteOffset, to.byteOffset, codes.length);
      return kernel && to;
    };
    const [rule, longs] = [this.#rule, this.#longs];
    if (stored instanceof FixedValues && (rule || longs)) {
      const numbers = entries.float64s(size + 1);
      const filled = rule ? this.#fill(stored, 0, size, numbers) : 0;
      if (rule && filled) {
        numbers[size] = Number.NaN;
        if (filled === HAS_NAN)
          return dictionary((codes, mayLack) => {
            const values = gather(numbers, codes);
            return values
              ? this.#withNaNs(values, mayLack, (row) => codes[row] === size)
              : oneByOne(codes);
          });
        return dictionary((codes, mayLack) => {
          const values = room.float64s(codes.length);
          const hasKernel = kernelOf(numbers, codes) && kernelOf(codes, values);
          return hasKernel
            ? this.#typed(new CodedNumbers({ kind: rule.kind, values, mayLack }, numbers, codes))
            : oneByOne(codes);
        });
      }
      const words = longs && copyLongs(stored.bytes.subarray(0, 8 * size), numbers);
      const own = words && ruleFor(longs, words, size);
      if (words && own) {
        clearLong(words, size);
        return dictionary((codes, mayLack) => {
          const values = gather(words, codes);
          return values === undefined ? oneByOne(codes) : longPiece(own, values, mayLack);
        });
      }
    }
    const places = entries.int32s(2 * size + 2);
    places.set([0, -1], 2 * size);
    const bytes = this.#bytes?.place(stored, 0, size, places);
    if (bytes)
      return dictionary((codes, lacks) => this.#bytes!.pieceOf({ bytes, places, codes }, lacks));
    const texts = this.#textsOf(stored, 0, size, places, this.#rooms.bounds);
    return dictionary(texts ? (codes, mayLack) => new TextPiece(texts, codes, mayLack) : oneByOne);
  }

  #convertAll(codes: Int32Array): Piece {
    const values = new Array<unknown>(codes.length);
    for (let row = 0; row < codes.length; row++) values[row] = this.#entry(codes[row]!);
    return new ValuePiece(values);
  }

  #entry(code: number): unknown {
    const { stored } = this.#dictionary!;
    this.#shared ??= new Array(stored.length + 1);
    if (this.#shared[code] !== undefined || code === stored.length) return this.#shared[code];
    const value = this.#convert(stored.at(code));
    if (typeof value !== "object") this.#shared[code] = value;
    return value;
  }
}

function placeAll(times: Float64Array, zone: TimeZone): boolean {
  for (let at = 0; at < times.length; at++) times[at] = zone.placeValue(times[at]!);
  return !times.includes(Number.NaN);
}
