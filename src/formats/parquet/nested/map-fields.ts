/**
 * Makes a column for each key that a program reads of the maps in a column, as in `labels.team`.
 */

import { type Column, rowRange, type SomeFields, valueAt } from "../../../api/batch.ts";
import { compareBytes } from "../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { ValuePiece } from "../column-piece.ts";
import { TextPiece } from "../text-piece.ts";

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

/** Whether no map has a key twice, or the key -0, which a Map would change. */
export function haveDistinctKeys(maps: Int32Array, keys: Column): boolean {
  const latestMaps = new Map<unknown, number>();
  for (let at = 0; at < maps.length; at += 2) {
    for (let entry = maps[at]!; entry < maps[at]! + maps[at + 1]!; entry++) {
      const key = valueAt(keys, entry);
      if (latestMaps.get(key) === at || Object.is(key, -0)) return false;
      latestMaps.set(key, at);
    }
  }
  return true;
}

/** For each map, its last entry with this key, or -1. */
function findKey(
  key: Uint8Array,
  { bytes, places, codes }: TextPiece,
  maps: Int32Array,
): Int32Array {
  const found = new Int32Array(maps.length / 2);
  const isKey = (text: number) =>
    places[2 * text + 1] === key.length &&
    compareBytes(key, 0, key.length, bytes, places[2 * text]!, places[2 * text]! + key.length) ===
      0;
  const texts = codes && places.length < maps.length ? rowRange(0, places.length / 2) : undefined;
  const [code = -1, other] = texts?.filter(isKey) ?? [];
  if (texts && other === undefined) findCode(codes!, code, maps, found);
  else findText((entry) => isKey(codes ? codes[entry]! : entry), maps, found);
  return found;
}

function findCode(codes: Int32Array, code: number, maps: Int32Array, found: Int32Array): void {
  for (let row = 0; row < found.length; row++) {
    const first = maps[2 * row]!;
    let entry = first + maps[2 * row + 1]! - 1;
    while (entry >= first && codes[entry] !== code) entry--;
    found[row] = entry < first ? -1 : entry;
  }
}

function findText(isKey: (entry: number) => boolean, maps: Int32Array, found: Int32Array): void {
  for (let row = 0; row < found.length; row++) {
    const first = maps[2 * row]!;
    let entry = first + maps[2 * row + 1]! - 1;
    while (entry >= first && !isKey(entry)) entry--;
    found[row] = entry < first ? -1 : entry;
  }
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
