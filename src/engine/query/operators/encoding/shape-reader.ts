/** Generates the function that decodes the fields of one shape (`record-format.ts`). */

import type { Shape } from "../../../../api/batch.ts";
import { ByteViews } from "../../../../base/bytes/byte-views.ts";
import type { ByteReader } from "../../../../base/bytes/bytes.ts";
import { compiled } from "../../../../base/compiled.ts";
import { literal, rowMaker } from "../../../../formats/rows/make-row.ts";
import { AskedDate, type AskedPlaces } from "./asked-date.ts";
import { RecentTexts } from "./recent-texts.ts";
import { SHAPES, SMALL_NUMBERS, TAG } from "./record-format.ts";

interface Decoder {
  read(reader: ByteReader): unknown;
  readAsked(reader: ByteReader, places: AskedPlaces): unknown;
}

/** It gets the `asked` that it was generated for. */
export type ReadShape = (decoder: Decoder, at: ByteReader, asked?: AskedPlaces) => object;

type MakeReader = (
  views: ByteViews,
  Texts: typeof RecentTexts,
  Asked: typeof AskedDate,
) => ReadShape;

/** Further fields are left to the decoder, since V8 takes long to optimize a large function. */
const INLINED_FIELDS_MAX = 24;

/** Each task gets the same function, so that V8 need not optimize it again. */
const readers = new WeakMap<MakeReader, ReadShape>();

/** Undefined if Node forbids generated code. */
export function shapeReader(shape: Shape, asked?: AskedPlaces): ReadShape | undefined {
  const inlined = shape.slice(0, INLINED_FIELDS_MAX).map((_, index) => index);
  const values = shape.map((_, index) => (index in inlined ? `v${index}` : "decoder.read(reader)"));
  const make = compiled<MakeReader>(
    ["views", "Texts", "AskedDate"],
    `${inlined.map((index) => `let texts${index};`).join(" ")}
    return (decoder, reader, asked) => {
      const { bytes } = reader;
      let at = reader.position, tag;
      ${inlined.map((index) => fieldCode(index, shape[index]!, asked)).join("")}
      reader.position = at;
      return ${literal(shape, values)};
    };`,
  );
  if (make === undefined || readers.has(make)) return make && readers.get(make);
  // It widens the fields of the hidden class.
  rowMaker(shape);
  return readers.set(make, make(new ByteViews(), RecentTexts, AskedDate)).get(make);
}

/** Numbers and short texts are read in place. */
function fieldCode(index: number, name: string, asked: AskedPlaces | undefined): string {
  const place = asked?.names.indexOf(name) ?? -1;
  const isAsked = asked?.inner[place]?.names.length === 0;
  const v = `v${index}`;
  const ofDate = `else if (tag === ${TAG.date}) {
        reader.position = at + 1;
        const time = Math.floor(decoder.read(reader));
        ${v} = time === time ? new AskedDate(time) : new Date(time);
        at = reader.position;
      }`;
  return `
      let ${v};
      tag = bytes[at];
      if (tag >= ${SMALL_NUMBERS} ? tag < ${SHAPES} : (tag & -2) === ${TAG.uint16}) {
        const size = tag >= ${SMALL_NUMBERS} ? 0 : 2 + 2 * (tag - ${TAG.uint16});
        ${v} = size === 0 ? tag - ${SMALL_NUMBERS} : bytes[at + 1] | (bytes[at + 2] << 8);
        if (size === 4) ${v} |= (bytes[at + 3] << 16) | (bytes[at + 4] << 24);
        at += 1 + size;
      } else if (tag === ${TAG.double}) {
        ${v} = views.of(bytes).getFloat64(at + 1, true);
        at += 9;
      } else if (tag === ${TAG.shortText}) {
        ${v} = (texts${index} ??= new Texts()).read(bytes, at + 2, (at += 2 + bytes[at + 1]));
      } ${isAsked ? ofDate : ""} else {
        reader.position = at;
        ${v} = decoder.${place < 0 || isAsked ? "read(reader)" : `readAsked(reader, asked.inner[${place}])`};
        at = reader.position;
      }`;
}
