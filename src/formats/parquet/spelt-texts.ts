/**
 * Writes UUIDs and times of day, which Parquet stores as bits, as the texts of a piece.
 *
 * What always holds: the texts are those of the conversion in `value-types.ts`. If a value is
 * unusual or unfit, a speller refuses all, and they are converted one by one.
 */

import { noteFastPath } from "../../base/fast-paths.ts";
import { kernelOf, type Room } from "../../kernels/page-memory.ts";
import { DAY_MS, TICKS_PER_MS } from "../../types/times.ts";
import type { TypeName } from "../../types/type-names.ts";
import { declaredType } from "../rows/columns.ts";
import type { FixedValues } from "./pages/decode-values.ts";
import type { SchemaNode } from "./parquet-schema.ts";
import { typeOfLeaf } from "./parquet-types.ts";
import { Texts } from "./text-piece.ts";
import { spellUuids, UUID_CHARS, uuidOf } from "./values/texts.ts";
import type { Convert } from "./values/unfit-value.ts";

/** The texts of the values [from, to), whose `places` it writes. */
export type Speller = (
  stored: FixedValues,
  from: number,
  to: number,
  places: Int32Array,
  room: Room,
) => Texts | undefined;

/** The length of `10:30:00.000`, and that of a time with all digits of each unit. */
const CLOCK_CHARS = { ms: 12, us: 15, ns: 18 } as const;
const [COLON, POINT, ZERO] = [0x3a, 0x2e, 0x30];

/** Undefined for a leaf that is read in another way. */
export function spellerOf(
  leaf: SchemaNode,
  convert: Convert,
  kind: TypeName | undefined,
): Speller | undefined {
  if (convert === uuidOf) return uuidTexts;
  const [stored, declared] = [typeOfLeaf(leaf.element), kind && declaredType(kind)];
  if (stored.kind !== "time") return undefined;
  const perMs = TICKS_PER_MS[stored.unit];
  if (kind === "string") return clockSpeller(perMs, CLOCK_CHARS.ms, CLOCK_CHARS.ns);
  const chars = declared?.kind === "time" ? CLOCK_CHARS[declared.unit] : undefined;
  return chars === undefined ? undefined : clockSpeller(perMs, chars, chars);
}

const uuidTexts: Speller = ({ bytes }, from, to, places, room) => {
  const [count, stored] = [to - from, bytes.subarray(16 * from, 16 * to)];
  const texts = room.bytes(count * UUID_CHARS);
  const kernel = kernelOf(stored, texts) && kernelOf(texts, places);
  kernel?.spellUuids(stored.byteOffset, count, texts.byteOffset, places.byteOffset);
  if (kernel) return new Texts(texts, places, true);
  for (let i = 0; i < count; i++) {
    places[2 * i] = i * UUID_CHARS;
    places[2 * i + 1] = UUID_CHARS;
  }
  return new Texts(spellUuids(stored), places, true);
};

/** A text has `charsMin` characters, or as many more as its fraction needs. */
function clockSpeller(perMs: number, charsMin: number, charsMax: number): Speller {
  return ({ view, width }, from, to, places, room) => {
    const bytes = room.bytes((to - from) * charsMax);
    let at = 0;
    for (let i = 0; i < to - from; i++) {
      const low = view.getUint32((from + i) * width, true);
      const ticks = width === 4 ? low : low + 2 ** 32 * view.getUint32((from + i) * 8 + 4, true);
      if (ticks > DAY_MS * perMs) return undefined;
      const ms = Math.floor(ticks / perMs) | 0;
      const nanos = ((ticks - ms * perMs) * (1e6 / perMs)) | 0;
      const needed = nanos === 0 ? 0 : nanos % 1000 === 0 ? CLOCK_CHARS.us : CLOCK_CHARS.ns;
      const chars = Math.max(charsMin, needed);
      if (chars > charsMax) return undefined;
      writeClock(bytes, at, ms);
      if (chars >= CLOCK_CHARS.us) writeThree(bytes, at + CLOCK_CHARS.ms, (nanos / 1000) | 0);
      if (chars === CLOCK_CHARS.ns) writeThree(bytes, at + CLOCK_CHARS.us, nanos % 1000);
      places[2 * i] = at;
      places[2 * i + 1] = chars;
      at += chars;
    }
    noteFastPath("times of day", to - from);
    return new Texts(bytes.subarray(0, at), places, true);
  };
}

function writeClock(bytes: Buffer, at: number, ms: number): void {
  const seconds = (ms / 1000) | 0;
  writeTwo(bytes, at, (seconds / 3600) | 0);
  bytes[at + 2] = COLON;
  writeTwo(bytes, at + 3, ((seconds / 60) | 0) % 60);
  bytes[at + 5] = COLON;
  writeTwo(bytes, at + 6, seconds % 60);
  bytes[at + 8] = POINT;
  writeThree(bytes, at + 9, ms % 1000);
}

function writeTwo(bytes: Buffer, at: number, number: number): void {
  bytes[at] = ZERO + ((number / 10) | 0);
  bytes[at + 1] = ZERO + (number % 10);
}

function writeThree(bytes: Buffer, at: number, number: number): void {
  bytes[at] = ZERO + ((number / 100) | 0);
  writeTwo(bytes, at + 1, number % 100);
}
