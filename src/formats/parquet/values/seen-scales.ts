/** Finds the leaves whose scales differ among the files of a table; see `adjusted-leaves.ts`. */

import type { CommonScales } from "../../../types/data-type.ts";
import type { ParquetField } from "../parquet-file.ts";
import { ARROW_SCHEMA, type FileSchema } from "../parquet-metadata.ts";
import { durationsOf, scalesOf } from "./adjusted-leaves.ts";

export class SeenScales {
  readonly #scales = new Map<string, Set<number>>();
  #last: FileSchema | undefined;
  /** The first file with an Arrow schema. While all have that one, none needs to be decoded. */
  #first: { schema: FileSchema; fields: readonly ParquetField[]; isDecoded: boolean } | undefined;

  async add(schema: FileSchema, fields: readonly ParquetField[]): Promise<void> {
    if (schema === this.#last) return;
    this.#last = schema;
    const encoded = schema.notes.get(ARROW_SCHEMA);
    if (encoded !== undefined) this.#first ??= { schema, fields, isDecoded: false };
    const first = this.#first;
    if (!first || encoded === undefined || encoded === first.schema.notes.get(ARROW_SCHEMA))
      return this.#note(scalesOf(fields));
    const files = first.isDecoded ? [{ schema, fields }] : [first, { schema, fields }];
    first.isDecoded = true;
    for (const it of files) this.#note(scalesOf(it.fields, await durationsOf(it.schema)));
  }

  /** The finest scale of each leaf that has several; undefined if there is no such leaf. */
  common(): CommonScales | undefined {
    const mixed = [...this.#scales.keys()].filter((path) => this.#scales.get(path)!.size > 1);
    if (mixed.length === 0) return undefined;
    return Object.fromEntries(mixed.sort().map((it) => [it, Math.max(...this.#scales.get(it)!)]));
  }

  #note(scales: ReturnType<typeof scalesOf>): void {
    for (const [path, scale] of scales)
      this.#scales.set(path, (this.#scales.get(path) ?? new Set()).add(scale));
  }
}
