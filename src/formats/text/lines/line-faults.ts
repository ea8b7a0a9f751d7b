/** The errors of lines that `text-reader.ts` cannot give: too large, invalid, or several in one. */

import type { SheafError } from "../../../base/error.ts";
import { recordTooLarge } from "../../../files/input-error.ts";
import { invalidText } from "./invalid-text.ts";
import type { LineBlocks } from "./line-blocks.ts";
import { holdsLines, LOOKED_AT_UNITS, lostLineEnds } from "./lost-line-ends.ts";
import type { TextSettings } from "./text-settings.ts";

export class LineFaults {
  readonly #blocks: LineBlocks;
  readonly #settings: TextSettings;
  #advice: string | undefined;

  constructor(blocks: LineBlocks, settings: TextSettings) {
    this.#blocks = blocks;
    this.#settings = settings;
  }

  /** For a line that is above the limit, or in which "\r" seems to end lines. */
  of(line: string, sizeBytes: number, at: { readonly offset: number }): SheafError | undefined {
    const { exact, lineBytesMax } = this.#settings;
    if (sizeBytes > lineBytesMax) return this.tooLarge(at.offset);
    const isSeveral = !exact && line.length > LOOKED_AT_UNITS && holdsLines(line);
    return isSeveral ? lostLineEnds(this.#blocks.file!, at.offset) : undefined;
  }

  tooLarge(offset: number): SheafError {
    const { lineBytesMax, limitOption } = this.#settings;
    return recordTooLarge(this.#blocks.file!, "line", offset, lineBytesMax, limitOption);
  }

  /** The line begins at `from` in the block. */
  invalid(from: number, line: Buffer, encoding: string): SheafError {
    return invalidText({
      file: this.#blocks.file!,
      what: "line",
      text: line,
      offset: this.#blocks.lineOffset(from),
      byteOffset: this.#blocks.offsetOf(from),
      encoding: this.#blocks.convertedFrom ?? encoding,
      advice: this.#advice ?? "",
    });
  }

  /** Computes the advice for errors about invalid text, once. */
  findAdvice(lines: Buffer): true | Promise<true> {
    const { invalidAdvice } = this.#settings;
    if (typeof invalidAdvice === "string") this.#advice = invalidAdvice;
    if (typeof invalidAdvice === "string" || this.#advice !== undefined) return true;
    return invalidAdvice(lines).then((advice) => {
      this.#advice = advice;
      return true;
    });
  }
}
