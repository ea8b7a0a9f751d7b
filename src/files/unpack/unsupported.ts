/**
 * The error of a decompressor for data that is intact, but uses a feature that it does not support.
 */

import type { Unreadable } from "../read/unreadable-kind.ts";

export class Unsupported extends Error {
  readonly content: Pick<Unreadable, "format" | "advice">;

  /** `format` completes "it is", and `advice` begins a sentence. */
  constructor(format: string, advice: string) {
    super(format);
    this.content = { format, advice };
  }
}
