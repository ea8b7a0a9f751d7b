/**
 * A character or class of a pattern that may match beyond ASCII, for `run-code.ts`.
 * Positions are those of UTF-8 bytes, and always lie between two characters.
 *
 * Each method is called for ASCII too. So all classes share the branches for other characters, and
 * V8 deoptimizes a matcher once for them, and not once for each of its terms.
 */

/** In place of a position: the text is no UTF-8, or a match could split a surrogate pair. */
export const UNDECIDED = -2;

/** How many of a character's code units match. */
const [NONE, SOME, ALL] = [1, 2, 3];
const PAIR_BYTES = 4;
/** By the size of a character, the least code point that needs it. */
const LEAST_CODES = [0, 0, 0x80, 0x800, 0x10000];

/** False only if the source matches nothing but ASCII. With the flags `iu`, "K" matches a sign. */
export function mayBeWide(source: string, flags: string): boolean {
  return /^\.|^\[\^|\\[\dDPpSsuWx]|[^\0-\x7f]/.test(source) || /i.*u/.test(flags);
}

export class WideClass {
  /** 1 for each byte of ASCII that matches. */
  readonly #table: Uint8Array;
  readonly #source: string;
  readonly #flags: string;
  #patterns: readonly [some: RegExp, all: RegExp] | undefined;
  /** By code unit; 0 until it has occurred. */
  #verdicts: Uint8Array | undefined;

  constructor(table: Uint8Array, source: string, flags: string) {
    this.#table = table;
    this.#source = source;
    this.#flags = flags;
  }

  /** The position after the next character if that matches, and otherwise `at`. */
  next(bytes: DataView, at: number, end: number, takesPairs: boolean): number {
    if (at >= end) return at;
    const byte = bytes.getUint8(at);
    return byte < 0x80 ? at + this.#table[byte]! : this.#nextWide(bytes, at, end, takesPairs);
  }

  /** The end of the run of matching characters, for a caller that has passed those of ASCII. */
  past(bytes: DataView, at: number, end: number): number {
    return at < end && bytes.getUint8(at) >= 0x80 ? this.#pastWide(bytes, at, end) : at;
  }

  /**
   * The last byte of the character at which an attempt has failed. V8 also tries within a pair,
   * which may succeed if this class, that of all the pattern's characters, matches its second half.
   */
  lastByte(bytes: DataView, at: number, end: number, mayBeEmpty: boolean): number {
    if (at >= end || bytes.getUint8(at) < 0x80) return at;
    const code = codePointAt(bytes, at, end);
    const maySplit = code > 0xffff && (mayBeEmpty || this.#ask(code) !== NONE);
    return code < 0 || maySplit ? UNDECIDED : at + sizeOf(bytes.getUint8(at)) - 1;
  }

  #pastWide(bytes: DataView, from: number, end: number): number {
    let at = from;
    for (;;) {
      const to = this.next(bytes, at, end, true);
      if (to <= at) return to;
      at = to;
    }
  }

  #nextWide(bytes: DataView, at: number, end: number, takesPairs: boolean): number {
    const code = codePointAt(bytes, at, end);
    if (code < 0) return UNDECIDED;
    this.#verdicts ??= new Uint8Array(2 ** 16);
    if (code <= 0xffff) this.#verdicts[code] ||= this.#ask(code);
    const verdict = code <= 0xffff ? this.#verdicts[code] : this.#ask(code);
    if (verdict === NONE) return at;
    const isWhole = verdict === ALL && (takesPairs || code <= 0xffff);
    return isWhole ? at + sizeOf(bytes.getUint8(at)) : UNDECIDED;
  }

  #ask(code: number): number {
    const [source, flags, text] = [this.#source, this.#flags, String.fromCodePoint(code)];
    this.#patterns ??= [new RegExp(source, flags), new RegExp(`^(?:${source})+$`, flags)];
    return this.#patterns[1].test(text) ? ALL : this.#patterns[0].test(text) ? SOME : NONE;
  }
}

/** The position before a character that a run from `start` on has taken; `start - 1` if none is. */
export function before(bytes: DataView, start: number, at: number, takesPairs: boolean): number {
  let to = at - 1;
  while (to > start && (bytes.getUint8(to) & 0xc0) === 0x80) to--;
  return at - to === PAIR_BYTES && !takesPairs ? UNDECIDED : to;
}

function sizeOf(firstByte: number): number {
  return Math.clz32(~(firstByte << 24));
}

/** Of a character beyond ASCII; -1 unless its bytes are well-formed. */
function codePointAt(bytes: DataView, at: number, end: number): number {
  const size = sizeOf(bytes.getUint8(at));
  if (size < 2 || size > PAIR_BYTES || at + size > end) return -1;
  let code = bytes.getUint8(at) & (0x7f >> size);
  for (let i = 1; i < size; i++) {
    const byte = bytes.getUint8(at + i);
    if ((byte & 0xc0) !== 0x80) return -1;
    code = (code << 6) | (byte & 0x3f);
  }
  return code < LEAST_CODES[size]! || code > 0x10ffff || code >> 11 === 0x1b ? -1 : code;
}
