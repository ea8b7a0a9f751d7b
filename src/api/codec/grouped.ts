/**
 * `grouped(primary, order)`: secondary sort. The key has two fields. The first decides the
 * partition and the group, and both decide the order. So `reduce` gets the values of a group in the
 * order of the second field.
 */

import type { ByteReader } from "../../base/bytes/bytes.ts";
import { checkArity } from "../arity.ts";
import type { AnyKeyCodec, KeyCodec } from "./codec.ts";
import { checkParts, nameOf, skipInner } from "./composite.ts";
import { TupleKeyCodec } from "./tuple.ts";

class GroupedCodec extends TupleKeyCodec {
  readonly #primary: AnyKeyCodec;

  constructor(primary: AnyKeyCodec, order: AnyKeyCodec) {
    super([primary, order], nameOf("grouped", [primary, order]));
    this.#primary = primary;
  }

  protected override withFields([primary, order]: readonly AnyKeyCodec[]): AnyKeyCodec {
    return new GroupedCodec(primary!, order!);
  }

  skipGroup(reader: ByteReader): void {
    skipInner(this.#primary, reader);
  }
}

/**
 * A key `[primary, order]` for a secondary sort: one call of `reduce` gets all values with the same
 * `primary`, sorted by `order`. `reduce` gets the key of the group's first record, and the results
 * are written with it. If `reduce` needs the `order` of each value, put it into the value too.
 * `identity` writes each record with its own key.
 *
 * Text outputs contain the two fields with a tab between them.
 *
 * @throws SheafError `VALUE_INVALID` when a key is not an array of two fields, or a codec rejects
 *   one of them.
 * @example
 * ```ts
 * import { date, defineJob, float, grouped, string, text } from "sheaf";
 *
 * // The first reading of each station, because its readings are sorted by date.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: grouped(string(), date()), value: float() },
 *   map(_position, line, emit) {
 *     const [station = "", day = "", celsius] = line.split(",");
 *     emit([station, new Date(day)], Number(celsius));
 *   },
 *   reduce(_key, readings, emit) {
 *     for (const celsius of readings) {
 *       emit(celsius);
 *       break;
 *     }
 *   },
 * });
 * ```
 */
export function grouped<A, AIn, B, BIn>(
  primary: KeyCodec<A, AIn>,
  order: KeyCodec<B, BIn>,
): KeyCodec<[A, B], readonly [AIn, BIn]> {
  checkArity("grouped()", arguments, 2);
  checkParts("grouped", [primary, order]);
  return new GroupedCodec(primary, order) as KeyCodec<unknown> as KeyCodec<
    [A, B],
    readonly [AIn, BIn]
  >;
}
