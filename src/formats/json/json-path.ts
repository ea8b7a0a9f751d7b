/**
 * Finds an array by its path in a JSON object of any size, byte by byte: `["data"]` in
 * `{"total": 2, "data": [...]}`. It follows only names and brackets, so the values before the array
 * may be of any size too.
 */

import { show } from "../../base/wording/show.ts";

const QUOTE = 0x22;
const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_ARRAY = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const SPACE = 0x20;

/** A longer property name is truncated, so it never matches the path. */
const NAME_BYTES_MAX = 4096;

export class JsonPath {
  /** Whether the object had the array. */
  wasFound = false;
  readonly #names: readonly string[];
  /** How many arrays and objects are open. */
  #depth = 0;
  /** How many of them are arrays. */
  #arrays = 0;
  /** How many names of the path lead to the current object. */
  #matched = 0;
  /** Whether the next string is the name of a property. */
  #expectsName = false;
  /** Whether the next value belongs to the next name of the path. */
  #isNext = false;
  #inString = false;
  #isEscaped = false;
  /** Whether the current string is the name of a property. */
  #isName = false;
  /** The last name, as it is written between its quotes. */
  #name: number[] = [];

  constructor(names: readonly string[]) {
    this.#names = names;
  }

  /** The path as messages show it. */
  get name(): string {
    return this.#names.map((name) => show(name)).join(" in ");
  }

  /** Call this after the first byte of an object. */
  enter(): void {
    this.wasFound = false;
    this.#depth = 1;
    this.#arrays = 0;
    this.#matched = 0;
    this.#expectsName = true;
    this.#isNext = false;
  }

  /**
   * Takes the next byte of the object. Returns "array" if the byte opens the array. The caller then
   * reads the array itself, up to its closing bracket, and goes on with the byte after it. Returns
   * "end" if the byte ends the object.
   */
  next(byte: number): "more" | "array" | "end" {
    if (this.#inString) {
      this.#readString(byte);
      return "more";
    }
    if (byte <= SPACE || byte === COLON) return "more";
    const isNext = this.#isNext;
    this.#isNext = false;
    switch (byte) {
      case QUOTE:
        this.#inString = true;
        this.#isName = this.#expectsName && this.#arrays === 0;
        this.#expectsName = false;
        if (this.#isName) this.#name = [];
        break;
      case COMMA:
        this.#expectsName = true;
        break;
      case OPEN_OBJECT:
        if (isNext && this.#matched + 1 < this.#names.length) this.#matched++;
        this.#depth++;
        this.#expectsName = true;
        break;
      case OPEN_ARRAY:
        if (isNext && this.#matched + 1 === this.#names.length) {
          this.wasFound = true;
          return "array";
        }
        this.#arrays++;
        this.#depth++;
        break;
      case CLOSE_ARRAY:
        this.#arrays--;
        this.#depth--;
        break;
      case CLOSE_OBJECT:
        this.#depth--;
        if (this.#depth === 0) return "end";
        if (this.#depth === this.#matched) this.#matched--;
        break;
      default:
    }
    return "more";
  }

  #readString(byte: number): void {
    if (!this.#isEscaped && byte === QUOTE) {
      this.#inString = false;
      const isOnPath = this.#isName && this.#depth === this.#matched + 1;
      this.#isNext = isOnPath && this.#lastName() === this.#names[this.#matched];
      return;
    }
    this.#isEscaped = !this.#isEscaped && byte === BACKSLASH;
    if (this.#isName && this.#name.length < NAME_BYTES_MAX) this.#name.push(byte);
  }

  #lastName(): string {
    const written = Buffer.from(this.#name).toString();
    try {
      return JSON.parse(`"${written}"`) as string;
    } catch {
      return written;
    }
  }
}
