/**
 * Finds out whether another JSON value follows the first line of a file. If so, each line holds a
 * value, and the file is NDJSON. It looks only at the characters around the line break. They are
 * the same in UTF-8 and UTF-16, apart from zeros, which count as white space here.
 *
 * What always holds: no guess is made. In JSON, one value directly follows another only at the top
 * level. Elsewhere there is a comma or a bracket between them.
 */

/** What follows the first line of a file. */
export type AfterFirstLine =
  /** Another value. */
  | "value"
  /** The rest of the value that began on the first line. */
  | "rest"
  | "nothing";

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;
/** Begins each text of a JSON text sequence (RFC 7464). */
const RECORD_SEPARATOR = 0x1e;
const OPENING = Buffer.from("[{");
/** If a line ends with one of these, its value continues on the next line. */
const BEFORE_REST = Buffer.from("[{,:");
/** If a line begins with one of these, it continues the value of the line before. */
const IN_REST = Buffer.from("]},:");

/** Looks at the bytes of a file in order, from its first one on. */
export class FirstLine {
  /** The last byte of the line so far, apart from white space; 0 before the first one. */
  #last = 0;
  #hasEnded = false;
  #lineBytes = 0;
  readonly #lineBytesMax: number;
  /**
   * How many more bytes may be scanned. The limit is needed because white space can be of any
   * length.
   */
  #leftBytes: number;

  /** `lineBytesMax` is the limit of a record. A longer first line must contain many records. */
  constructor(lineBytesMax: number) {
    this.#lineBytesMax = lineBytesMax;
    this.#leftBytes = 2 * lineBytesMax;
  }

  /** Looks at the next bytes; undefined if more are needed. */
  read(bytes: Buffer, start: number, end: number): "value" | "rest" | undefined {
    const lookedAt = Math.min(end - start, this.#leftBytes);
    this.#leftBytes -= lookedAt;
    const found = this.#look(bytes, start, start + lookedAt);
    // At the limit, the white space alone is longer than a record may be: assume NDJSON.
    return this.#leftBytes === 0 ? (found ?? "value") : found;
  }

  #look(bytes: Buffer, start: number, end: number): "value" | "rest" | undefined {
    let at = start;
    if (this.#last === 0) {
      at = skipWhiteSpace(bytes, at, end);
      // A byte order mark comes before the first character.
      while (at < end && bytes[at]! > 0x7f) at = skipWhiteSpace(bytes, at + 1, end);
      if (at === end) return undefined;
      this.#last = bytes[at]!;
      if (this.#last === RECORD_SEPARATOR) return "rest";
      if (!OPENING.includes(this.#last)) return "value";
    }
    if (!this.#hasEnded) {
      const lineEnd = lineEndFrom(bytes, at, end);
      this.#hasEnded = lineEnd < end;
      this.#lineBytes += lineEnd - at;
      if (this.#lineBytes > this.#lineBytesMax) return "rest";
      let last = lineEnd - 1;
      while (last >= at && bytes[last]! <= SPACE) last--;
      if (last >= at) this.#last = bytes[last]!;
      at = lineEnd;
    }
    at = skipWhiteSpace(bytes, at, end);
    if (at === end) return undefined;
    return BEFORE_REST.includes(this.#last) || IN_REST.includes(bytes[at]!) ? "rest" : "value";
  }
}

/** The next byte that is not white space, or `end`. */
function skipWhiteSpace(bytes: Buffer, start: number, end: number): number {
  let at = start;
  while (at < end && bytes[at]! <= SPACE && bytes[at] !== RECORD_SEPARATOR) at++;
  return at;
}

/** The first line break, or `end`. */
function lineEndFrom(bytes: Buffer, start: number, end: number): number {
  const rest = bytes.subarray(start, end);
  const newline = rest.indexOf(NEWLINE);
  const line = newline === -1 ? rest : rest.subarray(0, newline);
  const carriageReturn = line.indexOf(CARRIAGE_RETURN);
  return start + (carriageReturn === -1 ? line.length : carriageReturn);
}
