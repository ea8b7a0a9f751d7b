/** Makes a column for each key that a program reads of the maps in a column, as in `labels.team`. */

import { type Column, type SomeFields, valueAt } from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { ValuePiece } from "./column-piece.ts";
import { TextPiece } from "./text-piece.ts";

/** `places` are those of `Items`, for the entries whose `keys` and `values` these are. */
export function mapFields(
  names: readonly string[],
  places: Int32Array,
  keys: TextPiece,
  values: Column,
  mayLack: boolean,
): SomeFields {
  const columns = names.map((name) => valuesAt(values, findKey(Buffer.from(name), keys, places)));
  noteFastPath("map fields", places.length / 2);
  const lengthOf = (_: number, row: number) => places[2 * row + 1]!;
  const present = mayLack ? new Int32Array(places.length / 2).map(lengthOf) : undefined;
  return { names, columns, present, shapes: () => undefined };
}

/** For each map, its last entry with this key, or -1. */
function findKey(key: Uint8Array, keys: TextPiece, maps: Int32Array): Int32Array {
  const { bytes, places, codes } = keys;
  const found = new Int32Array(maps.length / 2).fill(-1);
  for (let row = 0; row < found.length; row++)
    for (let entry = maps[2 * row]!, end = entry + maps[2 * row + 1]!; entry < end; entry++) {
      const at = 2 * (codes === undefined ? entry : codes[entry]!);
      if (places[at + 1] !== key.length) continue;
      let same = 0;
      while (same < key.length && bytes[places[at]! + same] === key[same]) same++;
      if (same === key.length) found[row] = entry;
    }
  return found;
}

function valuesAt(values: Column, entries: Int32Array): Column {
  if (values instanceof TextPiece && values.codes) {
    // The last entry of a dictionary stands for no value.
    const [codes, none] = [values.codes, values.places.length / 2 - 1];
    for (let row = 0; row < entries.length; row++)
      entries[row] = entries[row]! < 0 ? none : codes[entries[row]!]!;
    return new TextPiece(values.texts, entries, true);
  }
  const at = (row: number) => (entries[row]! < 0 ? undefined : valueAt(values, entries[row]!));
  const isPrimitive = values.kind === "values" ? values.isPrimitive : values.kind !== "date";
  return { kind: "values", at, isPrimitive, isData: !(values instanceof ValuePiece) };
}
