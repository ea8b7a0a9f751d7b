/**
 * Decodes the values of many records as a column (`encoding/record-format.ts`). Each record has a
 * cursor, and all move past one value at a time. Records become a column for each field, and
 * texts stay in their bytes. Values without a common kind are decoded one by one.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  columnOfBigints,
  columnOfBytes,
  columnOfDecimals,
  columnOfFlags,
  columnOfLongs,
  FLAGS,
  NO_COLUMN,
  rowRange,
} from "../../../../api/batch.ts";
import { viewOf } from "../../../../base/bytes/byte-views.ts";
import { ByteReader } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { clearLong, lacksLong, setNanos, setTime } from "../../../../base/longs.ts";
import { columnOfLists } from "../../../../formats/rows/list-items.ts";
import { oddFlags, withNaNsAt } from "../../../../formats/rows/odd-rows.ts";
import { commonOrder, lacking, mayShareColumns } from "../../../../formats/rows/record-shapes.ts";
import { EXACT_DIGITS, EXACT_POWERS } from "../../../../types/decimal.ts";
import { RecentTexts } from "../encoding/recent-texts.ts";
import { readNumber } from "../encoding/record-decoder.ts";
import { isNumberTag, SHAPES, SMALL_NUMBERS, TAG } from "../encoding/record-format.ts";
import { columnOf, columnOfShapes, listOf, sortedFields, withNullsAt } from "./columns.ts";
import {
  type Decoders,
  decoderAt,
  findItems,
  indicesLacking,
  readByteStrings,
  readNumbers,
  readShapes,
  readTexts,
  skipHeads,
  skipValues,
  swapCursors,
} from "./decoding-loops.ts";

/** Further values are decoded one by one. */
const COLUMNS_MAX = 512;
/** Each level of lists passes over the bytes of the deeper ones once more. */
const DEPTH_MAX = 2;
/** Such lists are pairs and rows of `Picked`. Longer ones, and those in a field, are data. */
const LIST_LENGTH_MAX = 16;

/** For lists that are known to be rows. A greater length takes more than one byte. */
export const ROW_LENGTH_MAX: number = SHAPES - SMALL_NUMBERS - 1;

/** The room for one column, in the three forms that it may have. */
interface Room {
  readonly numbers: Float64Array;
  readonly bigints: BigInt64Array;
  readonly places: Int32Array;
}

export class ColumnDecoder {
  /** For each index of `rows`, the place of the next value. The caller sets them after `begin`. */
  cursors: Int32Array;
  /** Set if the items of a list have exceeded a batch since `begin`. */
  isCrowded = false;
  /** Where they will be if a column turns out to have one kind. */
  #moved: Int32Array;
  readonly #rooms: Room[] = [];
  /** For the items of lists, by the index of their room. */
  readonly #inner: ColumnDecoder[] = [];
  readonly #recent: RecentTexts[] = [];
  #taken = 0;
  readonly #depth: number;
  readonly #reader = new ByteReader();
  #rows: Int32Array = new Int32Array(0);

  /** `depth` is the number of lists around its values. */
  constructor(rowsMax: number = BATCH_ROWS_MAX, depth = 0) {
    this.#depth = depth;
    this.cursors = new Int32Array(rowsMax);
    this.#moved = new Int32Array(rowsMax);
  }

  /** Begins with other records, which fill these rows. Earlier columns are no longer valid. */
  begin(bytes: Buffer, rows: Int32Array): void {
    this.#reader.reset(bytes, 0, bytes.length);
    this.#rows = rows;
    this.#taken = 0;
    this.isCrowded = false;
  }

  /** The column of the next value of each record. It is valid for as long as the bytes are. */
  read(decoder: Decoders, mayBeList = true, lengthMax: number = LIST_LENGTH_MAX): Column {
    const { bytes } = this.#reader;
    const { cursors } = this;
    let first = 0;
    while (first < this.#rows.length - 1 && bytes[cursors[first]!] === TAG.undefined) first++;
    const [tag, second] = [bytes[cursors[first]!]!, bytes[cursors[first]! + 1]!];
    let column: Column | undefined;
    if (this.#taken >= COLUMNS_MAX || this.#rows.length === 0) column = undefined;
    else if (tag === TAG.undefined) {
      skipHeads(bytes, cursors, this.#rows.length);
      return NO_COLUMN;
    } else if (tag >= SHAPES) {
      const names = "shapes" in decoder && decoder.shapes[((tag - SHAPES) << 8) | second];
      if (names && names.length <= COLUMNS_MAX && this.#skipSame(tag, second))
        return columnOf({ names, columns: names.map(() => this.read(decoder, false)) });
      const records = this.#records(decoder);
      if (records) return records;
    } else if (tag === TAG.array) {
      const length = second - SMALL_NUMBERS;
      if (mayBeList && length > 0 && length <= lengthMax && this.#skipSame(tag, second))
        return columnOf(listOf(Array.from({ length }, () => this.read(decoder))));
      column = this.#lists(decoder);
    } else if (tag === TAG.shortText || tag === TAG.text) column = this.#texts();
    else if (tag === TAG.false || tag === TAG.true) column = this.#flags();
    else if (tag === TAG.bytes) column = this.#bytes();
    else if (tag === TAG.decimal) column = this.#decimals();
    else if (tag === TAG.int64) column = this.#bigints();
    else if (isNumberTag(tag)) column = this.#numbers("number");
    else if (tag === TAG.date || tag === TAG.fineDate)
      column = this.#numbers("date") ?? this.#nanos();
    if (column === undefined) return this.#withNulls(decoder) ?? this.#values(decoder);
    [this.cursors, this.#moved] = [this.#moved, cursors];
    this.#taken++;
    return column;
  }

  /** Moves past these two bytes, if all values begin with them. */
  #skipSame(tag: number, second: number): boolean {
    const [{ bytes }, { cursors }, { length }] = [this.#reader, this, this.#rows];
    for (let i = 0; i < length; i++)
      if (bytes[cursors[i]!] !== tag || bytes[cursors[i]! + 1] !== second) return false;
    for (let i = 0; i < length; i++) cursors[i]! += 2;
    return true;
  }

  /**
   * Of several shapes, or optional ones. While a field is read, the records that lack it point to
   * `undefined`.
   */
  #records(decoder: Decoders): Column | undefined {
    const [{ bytes }, rows] = [this.#reader, this.#rows];
    const shapes = readShapes(bytes, this.cursors, rows, decoder);
    const [names, nothing] = [shapes && commonOrder(shapes.all), bytes.indexOf(TAG.undefined)];
    if (!shapes || !names || nothing < 0 || names.length > COLUMNS_MAX) return undefined;
    if (!mayShareColumns(shapes.all)) return undefined;
    const { present } = shapes;
    skipHeads(bytes, this.cursors, rows.length);
    const columns = names.map((name) => {
      const lacks = lacking(shapes.all, name);
      if (!present && !lacks.includes(1)) return this.read(decoder, false);
      const gaps = indicesLacking(shapes, lacks, rows);
      const kept = new Int32Array(gaps.length).fill(nothing);
      swapCursors(this.cursors, gaps, kept);
      const column = this.read(decoder, false);
      swapCursors(this.cursors, gaps, kept);
      return column;
    });
    const fields = { names, columns, ...(present && { present, areBlank: true }) };
    if (present) noteFastPath("decoded optionals", rows.length);
    if (shapes.all.length === 1) return columnOf({ ...fields, names: shapes.all[0]! });
    noteFastPath("decoded shapes", rows.length);
    return columnOfShapes(sortedFields(fields), shapes);
  }

  /** Undefined if no value is null. Meanwhile, the records with null point to `undefined`. */
  #withNulls(decoder: Decoders): Column | undefined {
    const [{ bytes }, rows] = [this.#reader, this.#rows];
    const [kept, nothing] = [this.cursors.slice(0, rows.length), bytes.indexOf(TAG.undefined)];
    if (nothing < 0 || !kept.some((at) => bytes[at] === TAG.null)) return undefined;
    const nulls = new Int32Array(rows.at(-1)! + 1);
    for (let i = 0; i < rows.length; i++) {
      if (bytes[kept[i]!] !== TAG.null) continue;
      nulls[rows[i]!] = 1;
      this.cursors[i] = nothing;
    }
    const values = this.read(decoder, false);
    for (let i = 0; i < rows.length; i++) if (nulls[rows[i]!]) this.cursors[i] = kept[i]! + 1;
    noteFastPath("decoded nulls", rows.length);
    return withNullsAt(values, columnOfFlags(nulls), rows);
  }

  /** Undefined if a value is no list, or the items exceed a batch. */
  #lists(decoders: Decoders): Column | undefined {
    if (this.#depth === DEPTH_MAX) return undefined;
    this.#inner[this.#taken] ??= new ColumnDecoder(BATCH_ROWS_MAX, this.#depth + 1);
    const [inner, rows, { places }] = [this.#inner[this.#taken]!, this.#rows, this.#room];
    const found = findItems(
      decoders,
      this.#reader,
      this.cursors,
      this.#moved,
      rows,
      places,
      inner.cursors,
    );
    this.isCrowded ||= found === "crowded";
    if (typeof found !== "object") return undefined;
    noteFastPath("decoded lists", rows.length);
    inner.begin(this.#reader.bytes, rowRange(0, found.count));
    const column = inner.read(found.decoders, false);
    this.isCrowded ||= inner.isCrowded;
    return columnOfLists({ places, mayLack: found.mayLack, column });
  }

  get #room(): Room {
    if (this.#taken === this.#rooms.length) {
      const room = new ArrayBuffer(8 * this.cursors.length);
      const [numbers, bigints] = [new Float64Array(room), new BigInt64Array(room)];
      this.#rooms.push({ numbers, bigints, places: new Int32Array(room) });
    }
    return this.#rooms[this.#taken]!;
  }

  #numbers(kind: "number" | "date"): Column | undefined {
    const [view, rows, values] = [viewOf(this.#reader.bytes), this.#rows, this.#room.numbers];
    const nans: number[] = [];
    const mayLack = readNumbers(view, this.cursors, this.#moved, rows, values, kind, nans);
    if (mayLack === undefined) return undefined;
    if (nans.length === 0) return { kind, values, mayLack };
    return kind === "number" ? withNaNsAt(values, oddFlags(rows, nans)) : undefined;
  }

  #bigints(): Column | undefined {
    const view = viewOf(this.#reader.bytes);
    const [{ cursors }, moved, rows, room] = [this, this.#moved, this.#rows, this.#room];
    const words = room.places;
    let [mayLack, hasLeast] = [false, false];
    for (let i = 0; i < rows.length; i++) {
      const at = cursors[i]!;
      const row = rows[i]!;
      const tag = view.getUint8(at);
      if (tag === TAG.int64) {
        words[2 * row] = view.getInt32(at + 1, true);
        words[2 * row + 1] = view.getInt32(at + 5, true);
        hasLeast ||= lacksLong(words, row);
      } else if (tag === TAG.undefined) {
        clearLong(words, row);
        mayLack = true;
      } else return undefined;
      moved[i] = tag === TAG.int64 ? at + 9 : at + 1;
    }
    return mayLack && hasLeast ? undefined : columnOfBigints(room.bigints, mayLack);
  }

  #nanos(): Column | undefined {
    const [{ cursors }, moved, rows, room] = [this, this.#moved, this.#rows, this.#room];
    const [reader, words] = [this.#reader, room.places];
    for (let i = 0; i < rows.length; i++) {
      const tag = reader.bytes[cursors[i]!];
      reader.position = cursors[i]! + 1;
      if (tag === TAG.fineDate) {
        if (!setNanos(words, rows[i]!, readNumber(reader), readNumber(reader))) return undefined;
      } else if (tag === TAG.date) {
        const time = readNumber(reader);
        if (Number.isNaN(time) || !setTime(words, rows[i]!, time)) return undefined;
      } else if (tag === TAG.undefined) clearLong(words, rows[i]!);
      else return undefined;
      moved[i] = reader.position;
    }
    return columnOfLongs("date", room.bigints);
  }

  #decimals(): Column | undefined {
    const view = viewOf(this.#reader.bytes);
    const [{ cursors }, moved, rows, values] = [this, this.#moved, this.#rows, this.#room.numbers];
    let [scale, mayLack] = [-1, false];
    for (let i = 0; i < rows.length; i++) {
      const at = cursors[i]!;
      if (view.getUint8(at) === TAG.undefined) {
        values[rows[i]!] = Number.NaN;
        moved[i] = at + 1;
        mayLack = true;
        continue;
      }
      if (view.getUint8(at) !== TAG.decimal || view.getUint8(at + 1) !== TAG.int64)
        return undefined;
      const digits = view.getInt32(at + 6, true) * 2 ** 32 + view.getUint32(at + 2, true);
      const own = view.getUint8(at + 10) - SMALL_NUMBERS;
      if (own < 0 || (scale >= 0 && own !== scale) || Math.abs(digits) >= 10 ** EXACT_DIGITS)
        return undefined;
      scale = own;
      values[rows[i]!] = digits;
      moved[i] = at + 11;
    }
    return scale in EXACT_POWERS
      ? columnOfDecimals({ kind: "number", values, mayLack }, scale)
      : undefined;
  }

  #flags(): Column | undefined {
    const [{ bytes }, { cursors }, moved, rows] = [this.#reader, this, this.#moved, this.#rows];
    const flags = this.#room.places;
    for (let i = 0; i < rows.length; i++) {
      const tag = bytes[cursors[i]!];
      if (tag !== TAG.false && tag !== TAG.true && tag !== TAG.undefined) return undefined;
      flags[rows[i]!] = tag === TAG.undefined ? FLAGS.length - 1 : Number(tag === TAG.true);
      moved[i] = cursors[i]! + 1;
    }
    return columnOfFlags(flags);
  }

  #texts(): Column | undefined {
    const { bytes } = this.#reader;
    this.#recent[this.#taken] ??= new RecentTexts();
    const [{ places }, recent] = [this.#room, this.#recent[this.#taken]!];
    if (!readTexts(bytes, this.cursors, this.#moved, this.#rows, places)) return undefined;
    const at = (row: number): string | undefined => {
      const start = places[2 * row]!;
      const length = places[2 * row + 1]!;
      return length < 0 ? undefined : recent.read(bytes, start, start + length);
    };
    return { kind: "text", bytes, places, at };
  }

  #bytes(): Column | undefined {
    const [{ bytes }, { places }, rows] = [this.#reader, this.#room, this.#rows];
    if (!readByteStrings(this.#reader, this.cursors, this.#moved, rows, places)) return undefined;
    noteFastPath("decoded bytes", rows.length);
    return columnOfBytes({ bytes, places });
  }

  /** A value is decoded when it is asked for. Most then die young, and some are never made. */
  #values(decoder: Decoders): Column {
    const { bytes } = this.#reader;
    const starts = new Int32Array((this.#rows.at(-1) ?? 0) + 1);
    const isPrimitive = skipValues(decoder, this.#reader, this.cursors, this.#rows, starts);
    const reader = new ByteReader(bytes);
    const at = (row: number): unknown => {
      reader.position = starts[row]!;
      return decoderAt(decoder, row).read(reader);
    };
    return { kind: "values", at, isPrimitive, isData: true };
  }
}
