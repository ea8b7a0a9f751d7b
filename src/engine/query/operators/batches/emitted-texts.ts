/**
 * Texts that a job's `map` only hands to `emit`, in a place whose codec is `string()`. They reach
 * the codec as a view of their column's bytes, so no string is made and encoded again.
 *
 * What always holds: `map` cannot tell such a view from a string, and cannot keep it.
 */

import type { Node } from "@babel/types";
import type { TextColumn, ValueColumn } from "../../../../api/batch.ts";
import type { AnyCodec } from "../../../../api/codec/codec.ts";
import type { ErasedDefinition } from "../../../../api/job.ts";
import { ByteView } from "../../../../base/bytes/byte-view.ts";
import type { FunctionCode } from "../../expressions/function-code.ts";

/** The expressions of `map` whose values go to `string()` and nowhere else. */
export function emittedTexts(code: FunctionCode, job: ErasedDefinition): Set<Node> {
  const { root, parents, mentionsOf } = code;
  const found = new Set<Node>();
  const emit = root.params[2];
  if (emit?.type !== "Identifier" || root.async || root.generator) return found;
  const add = (node: Node | null | undefined, { takesText, fields }: AnyCodec): void => {
    if (node && takesText) found.add(node);
    if (node?.type !== "ArrayExpression" || node.elements.length !== fields?.length) return;
    if (node.elements.some((part) => part?.type === "SpreadElement")) return;
    for (const [index, part] of node.elements.entries()) add(part, fields[index]!);
  };
  for (const mention of mentionsOf(emit)) {
    const call = parents.get(mention)!;
    // Otherwise the name may stand for another function.
    if (call.type !== "CallExpression" || call.callee !== mention) return new Set();
    // An inner function may be called during a later record.
    let around: Node = call;
    while (around !== root && !/Function|Method|^Class/.test(around.type))
      around = parents.get(around)!;
    const [key, value] = call.arguments;
    if (around !== root || key?.type === "SpreadElement") continue;
    add(key, job.key);
    // The functions of an aggregate get the emitted value itself.
    if (job.start === undefined && job.fold === undefined) add(value, job.value);
  }
  return found;
}

/** The column with one view that moves from text to text. */
export class TextViews implements ValueColumn {
  readonly kind = "values";
  readonly #view: ByteView;
  readonly #places: Int32Array;
  readonly #codes: Int32Array | undefined;

  constructor({ bytes, places, codes }: TextColumn) {
    const { buffer, byteOffset, length } = bytes;
    this.#view = new ByteView(
      Buffer.isBuffer(bytes) ? bytes : Buffer.from(buffer, byteOffset, length),
    );
    this.#places = places;
    this.#codes = codes;
  }

  at(row: number): ByteView | undefined {
    const view = this.#view;
    const place = 2 * (this.#codes === undefined ? row : this.#codes[row]!);
    const length = this.#places[place + 1]!;
    if (length < 0) return undefined;
    view.start = this.#places[place]!;
    view.end = view.start + length;
    return view;
  }
}
