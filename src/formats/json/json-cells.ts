/**
 * Calls the kernel that finds properties in lines of NDJSON, and has views of what it writes.
 *
 *     scratch   [names][gaps][starts][cells]                         see `assembly/json.ts`
 *     a cell    [kind][start][end]                                   as words, for a text
 *               [kind][start][value, as a float of two words]        for a number
 */

import { code } from "../../kernels/generated/json.ts";
import { JSON_SCRATCH } from "../../kernels/scratch.ts";
import { memoryOf, PerMemory, type SlotMemory } from "../../kernels/slot-memory.ts";

type Functions = Record<
  "readLines" | "readObjects" | "readItems" | "unquoteNumbers" | "areInOrder" | "hasOthers",
  (...numbers: number[]) => number
>;

/** The kinds of cells: see the kernel. */
export const UNSURE = 0;
export const ABSENT = 1;
export const NULL = 2;
export const FALSE = 3;
export const TRUE = 4;
export const NUMBER = 5;
export const TEXT = 6;
export const ESCAPED = 7;
export const OTHER = 8;
export const OBJECT = 9;
export const WORD = 10;

/** A result of `readItems`. */
export const NO_ROOM = -2;

const NAME_BYTES = 32;
/** Added to the length of a name that may be spelled in other ways. */
const IS_LOOSE = 0x80;
export const NAMES_MAX = 128;
const GAPS_BYTES = 128 * 64;
export const CELL_BYTES = 16;
export const CELLS_MAX = 64 * 1024;
const LINES_MAX = 16 * 1024;

const NAMES = JSON_SCRATCH.offset;
const GAPS = NAMES + NAMES_MAX * NAME_BYTES;
const STARTS = GAPS + GAPS_BYTES;
const CELLS = STARTS + (LINES_MAX + 16) * 4;

/** The addresses for what the kernel writes, if not the usual ones. */
type Room = Readonly<Record<"starts" | "cells" | "linesMax", number>>;

export class JsonCells {
  readonly memory: SlotMemory;
  /** The whole memory in units of 1, 4 and 8 bytes. */
  readonly bytes: Buffer;
  readonly all: Int32Array;
  readonly doubles: Float64Array;
  readonly starts: Int32Array;
  /** The cells. */
  readonly words: Int32Array;
  readonly #functions: Functions;

  private constructor(memory: SlotMemory, functions: Functions) {
    const { buffer } = memory;
    this.memory = memory;
    this.bytes = Buffer.from(buffer);
    this.all = new Int32Array(buffer);
    this.doubles = new Float64Array(buffer);
    this.starts = new Int32Array(buffer, STARTS, LINES_MAX + 1);
    this.words = new Int32Array(buffer, CELLS, CELLS_MAX * 4);
    this.#functions = functions;
  }

  /** Undefined if no kernel can read these bytes. */
  static on(bytes: Buffer): JsonCells | undefined {
    return JsonCells.#instances.of(memoryOf(bytes));
  }

  static readonly #instances = new PerMemory((memory) => {
    const functions = memory.kernel<Functions>(code);
    return functions && new JsonCells(memory, functions);
  });

  /**
   * Reads the first lines in [from, to), and returns their number. With a `room`, they must be
   * strict JSON, which has no `WORD`.
   */
  readLines(from: number, to: number, lineBytesMax: number, names: Buffer, room?: Room): number {
    const width = names.length / NAME_BYTES;
    const most = Math.min(LINES_MAX, Math.floor(CELLS_MAX / width));
    const { starts = STARTS, cells = CELLS, linesMax = most } = room ?? {};
    this.bytes.set(names, NAMES);
    return this.#functions.readLines(
      from,
      to,
      lineBytesMax,
      linesMax,
      NAMES,
      width,
      GAPS,
      starts,
      cells,
      Number(room === undefined),
    );
  }

  /** Writes the places of the lists in these cells, and cells for their items. See the kernel. */
  readItems(
    first: number,
    stride: number,
    rows: number,
    to: readonly [places: number, cells: number],
    itemsMax: number,
  ): number {
    return this.#functions.readItems(first, stride, rows, ...to, itemsMax);
  }

  unquoteNumbers(first: number, stride: number, rows: number, areWhole: boolean): void {
    this.#functions.unquoteNumbers(first, stride, rows, Number(areWhole));
  }

  /** Whether the objects of the latest call have only the first of its names, in their order. */
  areInOrder(): boolean {
    return this.#functions.areInOrder() === 1;
  }

  /** Whether one of them has a further property, or one twice. */
  hasOthers(): boolean {
    return this.#functions.hasOthers() === 1;
  }

  /** Writes cells at `to` for the objects in these cells. False if one has to be parsed. */
  readObjects(first: number, stride: number, rows: number, names: Buffer, to: number): boolean {
    const width = names.length / NAME_BYTES;
    this.bytes.set(names, NAMES);
    return this.#functions.readObjects(first, stride, rows, NAMES, width, GAPS, to) === 1;
  }
}

/**
 * Encodes the names with their lengths. Returns undefined if a name is too long or repeated, or if
 * there are too many.
 */
export function encodedNames(
  names: readonly string[],
  isLoose: (index: number) => boolean,
): Buffer | undefined {
  if (new Set(names).size < names.length) return undefined;
  const encoded = Buffer.alloc(names.length * NAME_BYTES);
  for (const [index, name] of names.entries()) {
    const bytes = Buffer.from(name);
    if (bytes.length >= NAME_BYTES || index >= NAMES_MAX || bytes.toString() !== name) {
      return undefined;
    }
    encoded.set(bytes, index * NAME_BYTES);
    encoded[(index + 1) * NAME_BYTES - 1] = bytes.length + (isLoose(index) ? IS_LOOSE : 0);
  }
  return encoded;
}
