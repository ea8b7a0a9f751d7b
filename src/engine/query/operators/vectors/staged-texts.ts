/** The texts of a column, whose places are staged, so that kernels can measure and copy them. */

import { BATCH_ROWS_MAX } from "../../../../api/batch.ts";
import { copyBytes } from "../../../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { Staging } from "../../../../kernels/staging.ts";
import { gatherPlaces, type Texts } from "../batches/gather.ts";

/** With more bytes between two texts, a loop copies them sooner. */
const GAP_BYTES_MAX = 128;
/** A place and a length. */
const TEXT_BYTES = 12;

const decoded = new Int32Array(2 * BATCH_ROWS_MAX);
/** As in `assembly/vectors/texts.ts`. */
const span = new Int32Array(4);

/** Valid until the next `Staging.begin`. */
export class StagedTexts {
  /** The sum of their lengths. */
  readonly total: number;
  /** Whether each follows the one before. */
  readonly areAdjacent: boolean;
  readonly #staging: Staging;
  readonly #count: number;
  readonly #places: number;
  readonly #lengths: number;

  private constructor(staging: Staging, places: number, count: number) {
    [this.#staging, this.#places, this.#count] = [staging, places, count];
    this.#lengths = staging.reserve(4 * count);
    const at = staging.reserve(span.byteLength);
    staging.kernel.measureTexts(places, count, this.#lengths, at);
    staging.get(at, span);
    this.total = span[2]!;
    this.areAdjacent = span[3] === 0;
    noteFastPath("staged texts", count);
  }

  /** Undefined without kernels, and if it does not pay. */
  static ofRows({ places, codes }: Texts, rows: Int32Array): StagedTexts | undefined {
    if (Staging.ofRows(rows) === undefined || rows.at(-1)! >= BATCH_ROWS_MAX) return undefined;
    // Gathering may stage arrays itself, so staging begins again afterwards.
    if (codes) gatherPlaces(places, codes, rows, decoded);
    const [staging, first, end] = [Staging.ofRows(rows)!, rows[0]!, rows.at(-1)! + 1];
    const at = staging.put((codes ? decoded : places).subarray(2 * first, 2 * end));
    if (end - first > rows.length)
      staging.kernel.listPlaces(staging.put(rows), rows.length, at - 8 * first, at);
    return new StagedTexts(staging, at, rows.length);
  }

  /** The same for any number of places. */
  static ofAll(places: Int32Array): StagedTexts | undefined {
    const count = places.length / 2;
    const staging = Staging.begin(count, TEXT_BYTES * count);
    return staging && new StagedTexts(staging, staging.put(places), count);
  }

  getLengths(to: Int32Array): void {
    this.#staging.get(this.#lengths, to.subarray(0, this.#count));
  }

  /** Copies them one after the other, also within one array. False if they lie too far apart. */
  pack(bytes: Uint8Array, to: Uint8Array, position: number): boolean {
    const [staging, start, end, { total }] = [this.#staging, span[0]!, span[1]!, this];
    if (this.areAdjacent) {
      copyBytes(bytes, start, end, to, position);
      return true;
    }
    const areClose = end - start <= total + GAP_BYTES_MAX * this.#count;
    if (!areClose || !staging.hasRoom(end - start + total)) return false;
    const [from, packed] = [staging.put(bytes.subarray(start, end)), staging.reserve(total)];
    staging.kernel.packTexts(this.#places, this.#count, from - start, packed);
    staging.get(packed, to.subarray(position, position + total));
    noteFastPath("packed texts", this.#count);
    return true;
  }

  /** The places that they have after `pack`. Called last. */
  getPlaces(to: Int32Array, position: number): void {
    this.#staging.kernel.placeTexts(this.#lengths, this.#count, this.#places, position);
    this.#staging.get(this.#places, to.subarray(0, 2 * this.#count));
  }
}
