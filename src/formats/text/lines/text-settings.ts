/** The options of a `TextReader`. */

export interface TextSettings {
  /**
   * The encoding that the job names: `"latin1"` for ISO-8859-1, or the name of a `TextDecoder`. If
   * it is undefined, a file is UTF-8, or UTF-16 if its first bytes show that.
   */
  readonly encoding?: string | undefined;
  readonly invalid: "error" | "replace";
  /** Whether only "\n" ends a line, and a byte order mark is part of the first line. */
  readonly exact: boolean;
  readonly lineBytesMax: number;
  /** Only lines that match are records; all lines by default. */
  readonly matching?: RegExp | undefined;
  /** The advice in errors about invalid text, or a function that derives it from the lines. */
  readonly invalidAdvice: string | ((lines: Buffer) => Promise<string>);
  /** The option that raises `lineBytesMax`, for messages. */
  readonly limitOption: string;
}

/** Consumes UTF-8 lines as bytes, so that `TextReader` need not decode them. */
export interface LineTaker {
  /** Consumes whole, valid lines from the start of `bytes`. Returns their size; 0 for none. */
  take(bytes: Buffer): number;
}
