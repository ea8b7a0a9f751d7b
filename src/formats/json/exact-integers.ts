/**
 * Parses JSON without rounding integers. `JSON.parse` makes every number a double, which holds
 * integers up to 2^53 - 1 exactly; ids of many services are larger.
 *
 * What always holds: a number that has a fraction or an exponent stays a number, and so does an
 * integer up to 2^53 - 1. Only other integers are given as bigint or string.
 */

const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;

/** The number of digits of 2^53 - 1, which is 9007199254740991. */
const DIGITS = 16;
const LARGEST_SAFE = String(Number.MAX_SAFE_INTEGER);
const LONG_INTEGER = /^-?[1-9]\d{15,}$/;

/** The characters that can precede and follow an integer that is a JSON value. */
const BEFORE = /[\s:,[]/;
const AFTER = /[\s,\]}]/;
/** A string, which may lack its end, or a number that is written as a word. */
const STRING_OR_WORD = /"[^"\\]*(?:\\.[^"\\]*)*"?|(?:NaN|-?Infinity)(?=\s*(?:[,\]}]|$))/g;

/**
 * Whether the text of these bytes may hold an integer beyond 2^53 - 1; never false if it does. Such
 * an integer has 16 digits or more. So it is enough to look at every 16th byte. This takes 2 to 3 %
 * of the time of `JSON.parse`.
 */
export function mayHoldBigIntegers(bytes: Uint8Array): boolean {
  const { length } = bytes;
  for (let at = DIGITS - 1; at < length; at += DIGITS) {
    const byte = bytes[at]!;
    if (byte > NINE || byte < ZERO) continue;
    // A run of 16 digits around this byte also contains one of these two bytes. Most runs are
    // shorter, and are passed over here.
    const half = DIGITS / 2;
    if (!isDigit(bytes[at - half]) && !isDigit(bytes[at + half - 1])) continue;
    let start = at;
    while (isDigit(bytes[start - 1])) start--;
    let end = at + 1;
    while (isDigit(bytes[end])) end++;
    // An integer of 16 digits is too large only if it begins with 9. Times in microseconds have 16
    // digits too, but begin with 1.
    const isLong = end - start > DIGITS || (end - start === DIGITS && bytes[start] === NINE);
    if (isLong && bytes[start - 1] !== POINT) return true;
    if (isLong) at = end;
  }
  return false;
}

function isDigit(byte: number | undefined): boolean {
  return byte !== undefined && byte <= NINE && byte >= ZERO;
}

/**
 * Parses JSON text that may hold integers beyond 2^53 - 1. `make` converts the digits of each such
 * integer to its value. With `takesWords`, the text may have `NaN`, `Infinity` and `-Infinity` as
 * values, which Python writes.
 *
 * @throws SyntaxError as `JSON.parse` does.
 */
export function parseExactly(
  given: string,
  make: (digits: string) => unknown,
  takesWords = false,
): unknown {
  if (LONG_INTEGER.test(given) && !Number.isSafeInteger(Number(given))) return make(given);
  // The mark is a series of NUL characters that is longer than any in the text. In JSON, this
  // escape is the only way to write a NUL. So only a string that was marked here can begin with the
  // mark.
  let mark = "\\u0000";
  while (given.includes(mark)) mark += mark;
  const text = takesWords
    ? given.replace(STRING_OR_WORD, (found) => (found[0] === '"' ? found : `"${mark}${found}"`))
    : given;
  const marked = markIntegers(text, mark) ?? text;
  if (marked === given) return JSON.parse(given);
  let value: unknown;
  try {
    value = JSON.parse(marked);
  } catch {
    // Either a JSON string contains such digits, and the added quotes broke it. Or the text is not
    // JSON, which `JSON.parse` then reports.
    const rounded: unknown = JSON.parse(text);
    const outside = markIntegers(text, mark, true);
    value = outside === undefined ? rounded : JSON.parse(outside);
  }
  const charsMin = mark.length / "\\u0000".length;
  const prefix = "\0".repeat(charsMin);
  return replaceMarked(value, (found) => {
    if (!found.startsWith(prefix)) return found;
    const written = found.slice(charsMin);
    return hasWords(written) ? Number(written) : make(written);
  });
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.]*(?:e[-+]?\d+)?/gi;

/** Parses valid JSON with its long numbers as strings. Undefined if it cannot have any. */
export function parseLongNumbers(text: string): unknown {
  if (!/[\d.]{17}/.test(text)) return undefined;
  const quote = (it: string) => (it[0] === '"' || it.length <= DIGITS ? it : `"${it}"`);
  return parseExactly(text.replace(STRING_OR_NUMBER, quote), BigInt, true);
}

/** The text with digits in the place of numbers that are words, to find what else is wrong. */
export function withoutWords(text: string): string {
  return text.replace(STRING_OR_WORD, (found) =>
    found[0] === '"' ? found : "1".repeat(found.length),
  );
}

/** Whether a text may have numbers that are written as words. */
export function hasWords(text: string): boolean {
  return text.includes("NaN") || text.includes("Infinity");
}

/**
 * Puts each integer beyond 2^53 - 1 into quotes, after the mark; undefined if there is none. With
 * `skipsStrings`, integers within strings stay unchanged, but the search takes longer.
 */
function markIntegers(text: string, mark: string, skipsStrings = false): string | undefined {
  let marked = "";
  let done = 0;
  const strings = skipsStrings ? new StringPlaces(text) : undefined;
  for (let at = DIGITS - 1; at < text.length; at += DIGITS) {
    if (!isDigitOf(text, at)) continue;
    let start = at;
    while (start > done && isDigitOf(text, start - 1)) start--;
    let end = at + 1;
    while (isDigitOf(text, end)) end++;
    // The next run is looked for behind this one, so that no digit is read twice.
    at = end;
    if (!isBeyond(text, start, end) || text.charCodeAt(start) === ZERO) continue;
    if (text.charCodeAt(start - 1) === MINUS) start--;
    const isValue =
      (start === 0 || BEFORE.test(text[start - 1]!)) &&
      (end === text.length || AFTER.test(text[end]!)) &&
      strings?.has(start) !== true;
    if (!isValue) continue;
    marked += `${text.slice(done, start)}"${mark}${text.slice(start, end)}"`;
    done = end;
  }
  return done === 0 ? undefined : marked + text.slice(done);
}

function isDigitOf(text: string, at: number): boolean {
  const unit = text.charCodeAt(at);
  return unit <= NINE && unit >= ZERO;
}

/** Whether the digits [start, end) are more than 2^53 - 1. */
function isBeyond(text: string, start: number, end: number): boolean {
  const digits = end - start;
  return digits > DIGITS || (digits === DIGITS && text.slice(start, end) > LARGEST_SAFE);
}

/** Tells whether an index in a JSON text is inside a string. Call `has` with increasing indexes. */
class StringPlaces {
  readonly #strings: Iterator<RegExpExecArray>;
  #start = 0;
  #end = 0;

  constructor(text: string) {
    this.#strings = text.matchAll(/"(?:[^"\\]|\\.)*"/g);
  }

  has(at: number): boolean {
    while (this.#end <= at) {
      const next = this.#strings.next();
      if (next.done === true) return false;
      this.#start = next.value.index;
      this.#end = this.#start + next.value[0].length;
    }
    return at > this.#start;
  }
}

/**
 * Replaces the strings in a parsed value that begin with a NUL character. It uses a list instead of
 * recursion, because values may be nested deeply.
 */
function replaceMarked(value: unknown, replace: (found: string) => unknown): unknown {
  const top = { value };
  const open: Record<string, unknown>[] = [top];
  for (let holder = open.pop(); holder !== undefined; holder = open.pop()) {
    for (const name of Object.keys(holder)) {
      const inner = holder[name];
      if (typeof inner === "string") {
        if (inner.charCodeAt(0) === 0) holder[name] = replace(inner);
      } else if (typeof inner === "object" && inner !== null) {
        open.push(inner as Record<string, unknown>);
      }
    }
  }
  return top.value;
}
