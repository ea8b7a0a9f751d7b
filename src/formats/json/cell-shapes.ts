/** Finds the shapes of objects from their cells (`json-cells.ts`), which say where values begin. */

import type { RecordShapes } from "../../api/batch.ts";
import { asKeys, SHAPES_MAX, ShapeTable } from "../rows/record-shapes.ts";
import type { CellRange } from "./cell-range.ts";
import { ABSENT, CELL_BYTES } from "./json-cells.ts";

const CELL_WORDS = CELL_BYTES / 4;
const PLACES = 1024;

/** The indices of some properties, in the order in which an object has had them. */
interface Order {
  readonly indices: readonly number[];
  readonly code: number;
}

export class CellShapes {
  readonly #names: readonly string[];
  readonly #table = new ShapeTable();
  /** By a hash of the properties that are there, and of the order of neighbours. */
  readonly #latest = new Array<Order | undefined>(PLACES).fill(undefined);

  constructor(names: readonly string[]) {
    this.#names = names;
  }

  /** `words` is the whole memory. Undefined once there have been too many. */
  of(words: Int32Array, { first, stride, rows }: CellRange): RecordShapes | undefined {
    const [{ all }, width, latest] = [this.#table, this.#names.length, this.#latest];
    const codes = new Int32Array(rows);
    for (let row = 0; row < rows && all.length <= SHAPES_MAX; row++) {
      const cells = (first + row * stride) >> 2;
      let hash = 0;
      let count = 0;
      for (let index = 0, before = 0; index < width; index++) {
        const isThere = Number(words[cells + CELL_WORDS * index] !== ABSENT);
        const start = words[cells + CELL_WORDS * index + 1]!;
        hash = (Math.imul(hash, 5) + 2 * isThere + Number(start < before)) | 0;
        before = start;
        count += isThere;
      }
      const place = (Math.imul(hash, 0x9e3779b1) >>> 16) % PLACES;
      const known = latest[place];
      if (known?.indices.length !== count || !follows(words, cells, known.indices))
        latest[place] = this.#orderAt(words, cells);
      codes[row] = latest[place]!.code;
    }
    return all.length <= SHAPES_MAX ? { all, codes } : undefined;
  }

  #orderAt(words: Int32Array, cells: number): Order {
    const startOf = (index: number) => words[cells + CELL_WORDS * index + 1]!;
    const indices = [...this.#names.keys()]
      .filter((index) => words[cells + CELL_WORDS * index] !== ABSENT)
      .sort((a, b) => startOf(a) - startOf(b));
    return { indices, code: this.#table.add(asKeys(indices.map((it) => this.#names[it]!))) };
  }
}

/** The cell of an absent property begins at 0. */
function follows(words: Int32Array, cells: number, indices: readonly number[]): boolean {
  for (let at = 0, before = 0; at < indices.length; at++) {
    const start = words[cells + CELL_WORDS * indices[at]! + 1]!;
    if (start <= before) return false;
    before = start;
  }
  return true;
}
