/**
 * Finds the layout of each JSON file: one record per line, an array of records, and so on. It
 * decides from the options of `ndjson()` or from the head of the file (its first 64 KiB).
 */

import { contentKey, type InputFile } from "../../api/input.ts";
import { UnreadableContent } from "../../files/input-error.ts";
import type { Reading } from "../../files/read/byte-source.ts";
import { HEAD_BYTES, readHead } from "../../files/read/file-head.ts";
import { type AfterFirstLine, FirstLine } from "./first-line.ts";
import { arraysOf, heldArray, type JsonLayout, layoutOf } from "./json-layout.ts";
import type { RecordPlace } from "./record-lines.ts";
import { unitsOf } from "./units.ts";

/** The options of `ndjson()` that say where records are. */
export interface LayoutOptions {
  readonly each: "value" | "element" | undefined;
  readonly array: readonly string[] | undefined;
}

/** A thread reads many splits of a few files, so the layouts of the last files are kept. */
const LAYOUTS_MAX = 8;
/** Files that have a value on each line by convention, such as the parts of a job. */
const LINE_NAMES = /(\.(ndjson|jsonl|ldjson)(\.\w+)?|(^|\/)part-[^/]*)$/i;

/** It is no field, because `--cache` compares the fields of a format, and cannot see into this. */
const documents = new WeakSet<InputFile>();

export class LayoutFinder {
  readonly #options: LayoutOptions;
  readonly #reading: Reading;
  readonly #lineBytesMax: number;
  readonly #layouts = new Map<string, Promise<JsonLayout>>();

  constructor(options: LayoutOptions, reading: Reading, lineBytesMax: number) {
    this.#options = options;
    this.#reading = reading;
    this.#lineBytesMax = lineBytesMax;
  }

  /** Whether a file may be NDJSON. If so, its first line shows whether it is. */
  get mayBeLines(): boolean {
    return this.#options.each === undefined;
  }

  /** Creates the object that finds out what follows the first line of a file. */
  firstLine(): FirstLine {
    return new FirstLine(this.#lineBytesMax);
  }

  /** Whether a file that is being read turned out not to be NDJSON. */
  isDocument(file: InputFile): boolean {
    return documents.has(file);
  }

  /** The layout of a file, for a reader whose segment begins inside the file. */
  async layoutOf(file: InputFile): Promise<JsonLayout> {
    const key = contentKey(file);
    let layout = this.#layouts.get(key);
    if (layout === undefined) {
      layout = this.#readLayout(file);
      this.#layouts.set(key, layout);
      if (this.#layouts.size > LAYOUTS_MAX)
        this.#layouts.delete(this.#layouts.keys().next().value!);
    }
    try {
      return await layout;
    } catch (error) {
      this.#layouts.delete(key);
      throw error;
    }
  }

  async #readLayout(file: InputFile): Promise<JsonLayout> {
    const head = await readHead(file, this.#reading);
    const after = this.firstLine().read(head, 0, head.length);
    return this.find(file, head, after ?? (await this.#readFirstLine(file)));
  }

  /**
   * The layout of a file that begins with `head`. `after` says what follows its first line.
   *
   * @throws SheafError `INPUT_UNREADABLE` if several layouts are possible.
   */
  find(file: InputFile, head: Buffer, after: AfterFirstLine): JsonLayout {
    const layout = this.#find(file, head, after);
    if (layout !== "lines") documents.add(file);
    return layout;
  }

  /**
   * Describes a file's layout in one line. Returns "" for NDJSON, or if the head is not enough to
   * tell.
   */
  describe(file: InputFile, head: Buffer): string {
    const isAll = head.length < HEAD_BYTES;
    const after = this.firstLine().read(head, 0, head.length) ?? (isAll ? "nothing" : undefined);
    if (after === undefined) return "";
    const layout = this.#find(file, head, after);
    if (layout === "lines") return after === "nothing" ? this.#describeLine(head) : "";
    if (layout.each === "value") return "each JSON value is a record";
    const array = layout.array.length === 0 ? "the array" : layout.array.map(quoted).join(", ");
    return `each element of ${array} is a record`;
  }

  /** For a one-line file whose object wraps an array of records: says how to read that array. */
  #describeLine(head: Buffer): string {
    const array = heldArray(unitsOf(head).decode(head));
    if (array === undefined) return "";
    const name = JSON.stringify(array.length === 1 ? array[0] : array);
    return `one record; ndjson({ array: ${name} }) reads the elements in it`;
  }

  #find(file: InputFile, head: Buffer, after: AfterFirstLine): JsonLayout {
    const text = unitsOf(head).decode(head);
    if (this.#options.each !== undefined) return this.#placeFromOptions(file, text);
    const layout = layoutOf(text, after, LINE_NAMES.test(file.name));
    if (layout === "lines" || "each" in layout) return layout;
    throw ambiguous(file, layout.arrays);
  }

  #placeFromOptions(file: InputFile, text: string): RecordPlace {
    const { each, array } = this.#options;
    if (each === "value") return { each };
    if (array !== undefined) return { each: "element", array };
    if (/^[\s\ufeff]*\[/.test(text)) return { each: "element", array: [] };
    const arrays = arraysOf(text);
    if (arrays.length === 1) return { each: "element", array: arrays[0]! };
    throw ambiguous(file, arrays);
  }

  /** What follows a first line that is longer than the head. */
  async #readFirstLine(file: InputFile): Promise<AfterFirstLine> {
    const { blockBytes, open } = this.#reading;
    const source = open(file, 0, Math.min(file.sizeBytes, HEAD_BYTES));
    try {
      const line = this.firstLine();
      const block = Buffer.allocUnsafe(blockBytes);
      for (;;) {
        const count = await source.read(block, 0, blockBytes);
        if (count === 0) return "nothing";
        const after = line.read(block, 0, count);
        if (after !== undefined) return after;
      }
    } finally {
      source.close();
    }
  }
}

function quoted(name: string): string {
  return JSON.stringify(name);
}

function ambiguous(file: InputFile, arrays: readonly (readonly string[])[]): UnreadableContent {
  const names = arrays.map((path) => JSON.stringify(path.length === 1 ? path[0] : path));
  const [first] = names;
  const what =
    first === undefined
      ? "its beginning shows no array of objects"
      : `it is one object, which has ${names.length === 1 ? "the array" : "the arrays"} ${names.join(", ")}`;
  return new UnreadableContent(
    file,
    `Cannot tell what the records of ${file.path} are: ${what}. To read the elements of an array, ` +
      `name it: ndjson({ array: ${first ?? '"name"'} }). To read the whole object as one record, use ` +
      'ndjson({ each: "value" }).',
  );
}
