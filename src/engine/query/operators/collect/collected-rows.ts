/**
 * Collects records of one layout as columns. It copies their values at once, so a function may
 * change a record that it has given.
 */

import {
  BATCH_ROWS_USUAL,
  type Column,
  columnOfDecimals,
  columnOfFlags,
  columnOfLongs,
  type InnerColumns,
  NO_COLUMN,
  type RecordShapes,
  rowRange,
} from "../../../../api/batch.ts";
import type { FoundWords } from "../../../../api/words/found-words.ts";
import { compiled } from "../../../../base/compiled.ts";
import { NO_LONG } from "../../../../base/longs.ts";
import { columnOfLists } from "../../../../formats/rows/list-items.ts";
import { codesIn } from "../../../../formats/rows/record-shapes.ts";
import type { Getter } from "../../physical/operators.ts";
import { putNanos, SLICED_CHARS_MIN } from "../batches/column-values.ts";
import { columnOf, columnOfRecords, listOf, withNullsAt } from "../batches/columns.ts";
import { fieldsOfArray } from "../encoding/record-format.ts";
import type { Push } from "../flow-task.ts";
import { JoinedTexts } from "./joined-texts.ts";
import { CHECKS, checksOf, ITEMS_MAX, isNested, type Layout, type Leaf } from "./layout.ts";

/** A record with more may be too large for the shuffle, and is left to the sink's own checks. */
const ROW_CHARS_MAX = 4096;
/** The batch then fits the room that `RowBytes` has for columns. */
const BATCH_CHARS_MAX = 256 * 1024;
/** What an item counts besides its texts. So the items of a batch do not exceed its rows. */
const ITEM_CHARS = Math.floor(ROW_CHARS_MAX / ITEMS_MAX);
/** The texts are encoded after so many rows that may have a slice. */
const SLICED_ROWS_MAX = 32;

/** Where the values of a leaf are. */
type Cells = Float64Array | BigInt64Array | Int32Array | JoinedTexts | CollectedLists | undefined;

/** How the rows are made, if they are lists of what functions pick from records. */
export interface Picking {
  readonly getters: readonly Getter[];
  /** For each getter: whether it returns an object or a list that the code spells out. */
  readonly areLiterals: readonly boolean[];
  /** Takes a row of another layout. */
  readonly other: Push;
}

/** Where the current record's ordinal is, at the index 0, and where it is kept for each row. */
export type NotedOrdinals = Readonly<Record<"ordinal" | "ordinals", Float64Array>>;

export class CollectedRows {
  readonly layout: Layout;
  /** False if the record has another layout; then it has taken nothing. */
  readonly add: (record: unknown) => boolean;
  /** With a `Picking`: adds the row of a record without making it. */
  readonly pick: Push;
  /** The generated function uses these. */
  count = 0;
  chars = 0;
  slicedRows = 0;
  mayLack = false;
  readonly #cells: readonly Cells[];
  readonly #texts: readonly JoinedTexts[];
  readonly #onFull: () => void;

  /** `onFull` has to call `take`. The id gives the code feedback of its own in V8. */
  constructor(
    layout: Layout,
    id: number,
    onFull: () => void,
    picking?: Picking,
    noted?: NotedOrdinals,
  ) {
    const { getters = [], areLiterals, other } = picking ?? {};
    const values = getters.map((_, index) => `record_${index}`);
    const picks = values.map((it, index) => `const ${it} = get${index}(record);`);
    const note = noted ? "ordinals[row] = ordinal[0];" : "";
    const picked = picking && codeOf(layout, `return other([${values}]);`, note, areLiterals);
    this.layout = layout;
    this.#cells = checksOf(layout, "").leaves.map(([leaf]) => cellsOf(leaf, id));
    this.#texts = this.#cells.filter((cells) => cells instanceof JoinedTexts);
    this.#onFull = onFull;
    const make = compiled<(...given: unknown[]) => [CollectedRows["add"], Push]>(
      [
        ...[
          "held",
          "onFull",
          `{ ${Object.keys(CHECKS)} }`,
          "putNanos",
          "other",
          "{ ordinal, ordinals }",
          ...getters.map((_, index) => `get${index}`),
        ],
        ...this.#cells.map((_, index) => `c${index}`),
      ],
      `return [
        function collect${id}(record) { ${codeOf(layout, "return false;", note)} return true; },
        function pick${id}(record) { ${picks.join(" ")} ${picked ?? ""} },
      ];`,
    )!;
    [this.add, this.pick] = make(
      this,
      onFull,
      CHECKS,
      putNanos,
      other,
      noted ?? {},
      ...getters,
      ...this.#cells,
    );
  }

  /**
   * Adds a row for each word, without making its string. All leaves must be the word or nothing.
   * Returns their number; undefined if it has not taken them.
   */
  addWords(words: FoundWords): number | undefined {
    const texts = this.#texts;
    const length = words.textLength ?? Number.POSITIVE_INFINITY;
    const isShort = texts.length > 0 && length * texts.length <= ROW_CHARS_MAX;
    const first = isShort && this.count + length < BATCH_ROWS_USUAL ? words.find() : -1;
    if (first === -1) return undefined;
    const row = this.count;
    for (let i = 0; i < texts.length; i++) this.count = texts[i]!.addWords(row, words, first);
    words.return();
    const count = this.count - row;
    this.chars += length * texts.length;
    // It leaves room for the words of a longer text.
    if (this.chars > BATCH_CHARS_MAX || this.count + 2 * length >= BATCH_ROWS_USUAL) this.#onFull();
    return count;
  }

  encode(): void {
    for (const texts of this.#texts) texts.encode(this.count);
    this.slicedRows = 0;
  }

  /** The records so far. The column is valid until the next one is added. */
  take(): Column {
    const { count, mayLack } = this;
    const rows = rowRange(0, count);
    let leaves = 0;
    const columnFor = (part: Layout, isOptional = false): Column => {
      if (isNested(part)) {
        if (part.kind === "optional") return columnFor(part.parts[0]!, true);
        const columns = part.parts.map((it) => columnFor(it));
        if (part.kind === "nullable") return withNullsAt(columns[0]!, columns[1]!, rows);
        const codes = part.shapes && (this.#cells[leaves++] as Int32Array);
        const fields = {
          ...(part.kind === "list" ? listOf(columns) : { names: part.names, columns }),
          ...(isOptional && { present: this.#cells[leaves++] as Int32Array }),
        };
        return codes ? shapedColumn(fields, { all: part.shapes!, codes }, rows) : columnOf(fields);
      }
      const cells = this.#cells[leaves++];
      if (cells instanceof JoinedTexts || cells instanceof CollectedLists) return cells.take(count);
      if (typeof part === "object" && part.kind === "decimal")
        return columnOfDecimals(
          { kind: "number", values: cells as Float64Array, mayLack },
          part.scale,
        );
      if (part === "flag") return columnOfFlags(cells as Int32Array);
      if (cells instanceof BigInt64Array) return columnOfLongs("bigint", cells);
      if (cells instanceof Int32Array)
        return columnOfLongs("date", new BigInt64Array(cells.buffer));
      if (cells instanceof Float64Array)
        return { kind: part as "number" | "date", values: cells, mayLack };
      return NO_COLUMN;
    };
    this.count = this.chars = this.slicedRows = 0;
    this.mayLack = false;
    return columnFor(this.layout);
  }
}

/** The items of a record that is refused stay in the column, but belong to no list. */
class CollectedLists {
  readonly #places = new Int32Array(2 * BATCH_ROWS_USUAL);
  readonly #items: CollectedRows;
  #mayLack = false;

  constructor(item: Layout, id: number) {
    this.#items = new CollectedRows(item, id, () => undefined);
  }

  /** Returns its size in characters, which is infinite if it does not fit. */
  add(row: number, list: readonly unknown[] | undefined): number {
    const items = this.#items;
    const { count, chars } = items;
    const length = list?.length ?? -1;
    this.#places[2 * row] = count;
    this.#places[2 * row + 1] = length;
    this.#mayLack ||= length < 0;
    if (list === undefined) return 0;
    if (length > Math.min(ITEMS_MAX, BATCH_ROWS_USUAL - count) || fieldsOfArray(list))
      return Infinity;
    for (let i = 0; i < length; i++) if (!items.add(list[i])) return Infinity;
    return items.chars - chars + ITEM_CHARS * length;
  }

  take(count: number): Column {
    const places = this.#places.subarray(0, 2 * count);
    return columnOfLists({ places, mayLack: this.#mayLack, column: this.#items.take() });
  }
}

function shapedColumn(fields: InnerColumns, shapes: RecordShapes, rows: Int32Array): Column {
  const used = codesIn(shapes, rows, fields.present).map((code) => shapes.all[code]!);
  return columnOfRecords(fields, shapes, used);
}

function codeOf(
  layout: Layout,
  refusal: string,
  note: string,
  areLiterals?: readonly boolean[],
): string {
  const { code, leaves } = checksOf(layout, refusal, areLiterals);
  const lengths = leaves.flatMap(([leaf, it], index) => {
    if (typeof leaf === "object" && leaf.kind === "items")
      return `c${index}.add(held.count, ${it})`;
    return leaf === "text" ? `(${it}?.length ?? 0)` : [];
  });
  return `${code}
    const chars = ${[0, ...lengths].join(" + ")};
    if (chars > ${ROW_CHARS_MAX}) ${refusal}
    const row = held.count++;
    ${note}
    ${leaves.map(([leaf, it], index) => storeOf(leaf, it, `c${index}`)).join("\n")}
    if ((held.chars += chars) > ${BATCH_CHARS_MAX} || row === ${BATCH_ROWS_USUAL - 1}) onFull();
    else if (chars >= ${SLICED_CHARS_MIN} && ++held.slicedRows === ${SLICED_ROWS_MAX})
      held.encode();`;
}

function cellsOf(leaf: Leaf, id: number): Cells {
  if (typeof leaf === "object" && leaf.kind === "items") return new CollectedLists(leaf.item, id);
  if (leaf === "text") return new JoinedTexts();
  if (leaf === "flag" || leaf === "index") return new Int32Array(BATCH_ROWS_USUAL);
  if (leaf === "bigint") return new BigInt64Array(BATCH_ROWS_USUAL);
  if (leaf === "nanos") return new Int32Array(2 * BATCH_ROWS_USUAL);
  return leaf === "nothing" ? undefined : new Float64Array(BATCH_ROWS_USUAL);
}

/** The code that stores the variable `it` in the `row` of these cells. */
function storeOf(leaf: Leaf, it: string, cells: string): string {
  if (leaf === "nothing" || (typeof leaf === "object" && leaf.kind === "items")) return "";
  if (leaf === "flag") return `${cells}[row] = ${it} ? 1 : ${it} === false ? 0 : 2;`;
  if (leaf === "index") return `${cells}[row] = ${it};`;
  if (leaf === "text") return `${cells}.add(row, ${it});`;
  if (leaf === "bigint") return `${cells}[row] = ${it} ?? ${NO_LONG}n;`;
  if (leaf === "nanos") return `putNanos(${cells}, row, ${it});`;
  const number =
    leaf === "number" ? it : leaf === "date" ? `timeOf(${it})` : `Number(${it}.unscaled)`;
  return `if (${it} !== undefined) ${cells}[row] = ${number};
    else { ${cells}[row] = NaN; held.mayLack = true; }`;
}
