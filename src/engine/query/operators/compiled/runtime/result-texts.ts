/**
 * Collects computed texts as their bytes. A loop appends the parts of each, and mostly changes
 * it in place, so that it makes no string (`text-writer.ts`).
 */

import { BATCH_ROWS_MAX, type TextColumn } from "../../../../../api/batch.ts";
import { readWtf8, writeWtf8 } from "../../../../../api/codec/wtf8.ts";
import { ByteViews } from "../../../../../base/bytes/byte-views.ts";
import { ByteWriter } from "../../../../../base/bytes/bytes.ts";
import { writeDigits } from "../../../../../base/bytes/number-text.ts";
import { EXACT_POWERS } from "../../../../../types/decimal.ts";
import { DAY_MS } from "../../../../../types/times.ts";
import { digitsOf } from "../../../expressions/quick/fixed-string.ts";
import { dayText } from "../../../expressions/quick/iso-string.ts";
import { TextBytes } from "../../batches/text-bytes.ts";
import { type CaseChange, changeCase } from "./change-case.ts";
import type { Replacer } from "./replacer.ts";
import { isSpace } from "./text-functions.ts";

export type Edit = CaseChange | "trim" | "slice";

const [MINUS, ZERO] = [0x2d, 0x30];
const [POINT, COLON, Z] = [0x2e, 0x3a, 0x5a];
/** So many digits fit an int32. */
const INT_DIGITS = 9;
const TIME_MAX = 8.64e15;

export class ResultTexts {
  /** Set once a value was no well-formed string, or strings have proved to be faster. */
  isFull = false;
  readonly to: ByteWriter = new ByteWriter();
  readonly places: Int32Array = new Int32Array(2 * BATCH_ROWS_MAX);

  readonly #views = new ByteViews();

  /** The length of a text may be -1, which a template spells out. */
  addBytes(from: DataView, start: number, length: number): void {
    if (length < 0) return this.addValue(undefined);
    const { to } = this;
    to.reserve(length);
    const target = this.#views.of(to.bytes);
    const at = to.position;
    let i = 0;
    for (; i + 4 <= length; i += 4) target.setInt32(at + i, from.getInt32(start + i, true), true);
    for (; i < length; i++) target.setInt8(at + i, from.getInt8(start + i));
    to.position = at + length;
  }

  /** As a template would. */
  addValue(value: unknown): void {
    if (typeof value === "number" && (value | 0) === value) return this.#addInteger(value);
    const text = `${value}`;
    const start = this.to.position;
    writeWtf8(this.to, text);
    if (this.to.position - start !== text.length && !text.isWellFormed()) this.refuse();
  }

  /** As a `Decimal` prints. Like the next two, it returns false if it leaves that to the caller. */
  addDecimal(digits: number, scale: number, isNegative: boolean = digits < 0): boolean {
    const power = EXACT_POWERS[scale]!;
    const whole = Math.floor(Math.abs(digits) / power);
    if (!(whole < 2 ** 31) || scale > INT_DIGITS) return false;
    const { to } = this;
    if (isNegative) to.writeByte(MINUS);
    this.#addInteger(whole | 0);
    if (scale === 0) return true;
    to.reserve(1 + scale);
    to.bytes[to.position] = POINT;
    to.position = writeDigits(
      to.bytes,
      to.position + 1,
      (Math.abs(digits) - whole * power) | 0,
      scale,
    );
    return true;
  }

  addFixed(value: number, scale: number): boolean {
    const digits = digitsOf(value, scale);
    return digits >= 0 && this.addDecimal(digits, scale, value < 0);
  }

  addIsoTime(time: number): boolean {
    if (!(Math.abs(time) <= TIME_MAX)) return false;
    const { to } = this;
    const day = Math.floor(time / DAY_MS);
    const ms = (time - day * DAY_MS) | 0;
    to.writeText(dayText(day | 0));
    to.reserve(13);
    const { bytes, position } = to;
    bytes[writeDigits(bytes, position, (ms / 3_600_000) | 0, 2)] = COLON;
    bytes[writeDigits(bytes, position + 3, ((ms / 60_000) | 0) % 60, 2)] = COLON;
    bytes[writeDigits(bytes, position + 6, ((ms / 1000) | 0) % 60, 2)] = POINT;
    bytes[writeDigits(bytes, position + 9, ms % 1000, 3)] = Z;
    to.position += 13;
    return true;
  }

  #addInteger(value: number): void {
    const { to } = this;
    if (value < 0) to.writeByte(MINUS);
    let left = Math.abs(value) >>> 0;
    let digits = 1;
    for (let power = 10; power <= left; power *= 10) digits++;
    to.reserve(digits);
    for (let at = to.position + digits - 1; at >= to.position; at--, left = (left / 10) >>> 0)
      to.bytes[at] = ZERO + (left % 10);
    to.position += digits;
  }

  refuse(): never {
    this.isFull = true;
    throw new RangeError("The value is no text of a column.");
  }

  /** Calls a method of the text that was added from `start` on. Its arguments are integers. */
  edit(start: number, name: Edit, from = 0, end: number = 2 ** 30): void {
    const { bytes, position } = this.to;
    const isDone =
      name === "slice"
        ? this.#slice(start, from, end)
        : name === "trim"
          ? this.#trim(start)
          : changeCase(bytes, start, position, name);
    if (isDone) return;
    this.to.position = start;
    this.addValue(readWtf8(bytes, start, position)[name](from, end));
  }

  replace(start: number, replacer: Replacer): void {
    if (replacer.ofBytes(this.to, start)) return;
    const text = readWtf8(this.to.bytes, start, this.to.position);
    this.to.position = start;
    this.addValue(replacer.ofString(text));
  }

  /** False unless the text is ASCII. */
  #slice(start: number, from: number, end: number): boolean {
    const { bytes, position } = this.to;
    let bits = 0;
    for (let at = start; at < position; at++) bits |= bytes[at]!;
    if (bits >= 0x80) return false;
    this.#keep(start, placeOfIndex(start, position, from), placeOfIndex(start, position, end));
    return true;
  }

  /** False if it may begin or end with white space beyond ASCII. */
  #trim(start: number): boolean {
    const { bytes } = this.to;
    let first = start;
    let end = this.to.position;
    while (first < end && isSpace(bytes[first]!)) first++;
    while (first < end && isSpace(bytes[end - 1]!)) end--;
    let last = end - 1;
    while (last > first && bytes[last]! >> 6 === 2) last--;
    if (first < end && (mayLeadSpace(bytes[first]!) || mayLeadSpace(bytes[last]!))) return false;
    this.#keep(start, first, end);
    return true;
  }

  #keep(start: number, first: number, end: number): void {
    const { bytes } = this.to;
    if (first > start) for (let at = first; at < end; at++) bytes[start + at - first] = bytes[at]!;
    this.to.position = start + Math.max(0, end - first);
  }

  /** It begins the next batch. */
  take(): TextColumn {
    const [{ places }, bytes] = [this, this.to.bytes.subarray(0, this.to.position)];
    const text = new TextBytes(bytes);
    this.to.position = 0;
    return {
      kind: "text",
      bytes,
      places,
      codes: undefined,
      at: (row) => text.read(places[2 * row]!, places[2 * row + 1]!),
    };
  }
}

/** The place of an index that `slice` has got. */
export function placeOfIndex(start: number, end: number, index: number): number {
  return index < 0 ? Math.max(start, end + index) : Math.min(end, start + index);
}

/** Whether white space beyond ASCII has this first byte. */
function mayLeadSpace(byte: number): boolean {
  return byte === 0xc2 || (byte >= 0xe1 && byte <= 0xe3) || byte === 0xef;
}
