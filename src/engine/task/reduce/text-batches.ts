/**
 * Writes merged records into a part as text, a batch at a time, with a WebAssembly kernel
 * (`kernels/assembly/fields.ts`). The bytes are the same as if the output's formatter had written
 * each record.
 */

import type { AnyCodec } from "../../../api/codec/codec.ts";
import type { OutputCodecs, RecordFormatter } from "../../../api/output.ts";
import { ByteReader } from "../../../base/bytes/bytes.ts";
import type { PartWriter } from "../../../files/commit/part/part-writer.ts";
import { layoutOf } from "../../../formats/text/text-layout.ts";
import { code } from "../../../kernels/generated/fields.ts";
import type { SlotMemory } from "../../../kernels/slot-memory.ts";
import { PLACE_WORDS, type RecordBatches } from "../../shuffle/record-batches.ts";

const PLACE_BYTES = 4 * PLACE_WORDS;
/** How the kernel formats a key or a value. */
export const FORMS = { none: 0, bytes: 1, string: 2, int: 3 } as const;
const NO_BYTE = -1;

export interface FieldsKernel {
  readonly written: { readonly value: number };
  format(key: number, value: number, between: number, behind: number): void;
  write(from: number, to: number, out: number, blockEnd: number, roomEnd: number): number;
}

export class TextBatches {
  readonly #kernel: FieldsKernel;
  readonly #formatter: RecordFormatter;
  readonly #part: PartWriter;
  readonly #key = new ByteReader();
  readonly #value = new ByteReader();

  private constructor(kernel: FieldsKernel, formatter: RecordFormatter, part: PartWriter) {
    this.#kernel = kernel;
    this.#formatter = formatter;
    this.#part = part;
  }

  /**
   * Returns undefined if the kernel cannot write these records; then the formatter must be called
   * for each record. `part.givenRoom` must be inside `memory`.
   */
  static of(
    memory: SlotMemory,
    { key, value }: OutputCodecs<unknown, unknown>,
    formatter: RecordFormatter,
    part: PartWriter,
  ): TextBatches | undefined {
    const layout = layoutOf(formatter);
    if (layout === undefined) return undefined;
    const keyForm = formOf(layout.key, key);
    const valueForm = formOf(layout.value, value);
    if (keyForm === undefined || valueForm === undefined) return undefined;
    const kernel = memory.kernel<FieldsKernel>(code);
    kernel?.format(keyForm, valueForm, layout.between ?? NO_BYTE, layout.behind ?? NO_BYTE);
    return kernel && new TextBatches(kernel, formatter, part);
  }

  /** Writes all records of the current batch. */
  write(batches: RecordBatches, count: number): void {
    const part = this.#part;
    const [{ writer }, room] = [part, part.givenRoom!];
    const blockEnd = room.byteOffset + part.blockBytes;
    const roomEnd = room.byteOffset + room.length;
    const end = 4 * batches.first + count * PLACE_BYTES;
    for (let place = 4 * batches.first; place < end;) {
      const at = room.byteOffset + writer.position;
      place = this.#kernel.write(place, end, at, blockEnd, roomEnd);
      writer.position = this.#kernel.written.value - room.byteOffset;
      // The kernel has stopped before a record, although the block is not full.
      if (place < end && writer.position < part.blockBytes) {
        this.#writeAlone(batches, place / 4);
        place += PLACE_BYTES;
      }
      part.flushIfLarge();
    }
  }

  /**
   * Writes a record with the formatter, because it does not fit the block or is damaged. A damaged
   * record throws.
   */
  #writeAlone({ bytes, places }: RecordBatches, at: number): void {
    this.#key.reset(bytes, places[at]!, places[at + 1]!);
    this.#value.reset(bytes, places[at + 2]!, places[at + 3]!);
    this.#formatter.write(this.#part.writer, this.#key, this.#value);
  }
}

function formOf(isWanted: boolean, codec: AnyCodec): number | undefined {
  if (!isWanted) return FORMS.none;
  return codec.textForm && FORMS[codec.textForm];
}
