/** Methods of a list whose items are the rows [start, start + length) of a column. */

import { type Column, type TextColumn, valueAt } from "../../../../../api/batch.ts";
import { readWtf8 } from "../../../../../api/codec/wtf8.ts";
import { viewOf } from "../../../../../base/bytes/byte-views.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { placeOfIndex, ResultTexts } from "./result-texts.ts";

type OfItems<Result> = (start: number, length: number) => Result;

/** `slice` with these integers. It makes only the items that it returns. */
export function slicing(items: Column, from = 0, to: number = 2 ** 30): OfItems<unknown[]> {
  noteFastPath("sliced items", 1);
  return (start, length) => {
    const [end, sliced] = [placeOfIndex(start, start + length, to), [] as unknown[]];
    for (let row = placeOfIndex(start, start + length, from); row < end; row++)
      sliced.push(valueAt(items, row));
    return sliced;
  };
}

let joined: ResultTexts | undefined;

/** `join` with a well-formed separator. It makes one string. */
export function joining({ bytes, places, codes }: TextColumn, separator = ","): OfItems<string> {
  joined ??= new ResultTexts();
  const [texts, view, between] = [joined, viewOf(bytes), viewOf(Buffer.from(separator))];
  const { byteLength } = between;
  noteFastPath("joined items", 1);
  return (start, length) => {
    texts.to.position = 0;
    for (let row = start; row < start + length; row++) {
      const at = 2 * (codes ? codes[row]! : row);
      if (row > start) texts.addBytes(between, 0, byteLength);
      if (places[at + 1]! > 0) texts.addBytes(view, places[at]!, places[at + 1]!);
    }
    return readWtf8(texts.to.bytes, 0, texts.to.position);
  };
}
