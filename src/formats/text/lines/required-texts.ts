/**
 * Extracts literal strings from a regular expression, such that every match contains at least one
 * of them: a match of `/4\d+ (GET|PUT)/` contains "GET" or "PUT". Searching for such bytes is
 * several times faster than testing the pattern.
 *
 * What always holds: each match contains one of the texts. Only literals that every match must
 * consume count. Lookarounds, `^`, `$` and `\b` consume nothing and can only exclude matches, so
 * they are ignored. If the source has parts that are not understood here (back references, `\u`,
 * modifiers, ...), there are no texts, and every line has to be tested.
 */

import { TEXTS_MAX } from "../../../kernels/text-search.ts";

/** Every match contains at least one of these texts. Undefined if no such texts are known. */
type Texts = readonly string[] | undefined;

/** From this length on, a longer text is not better to search for. */
const LONG_CHARS = 4;
const CONTROLS: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f", v: "\v" };
/**
 * Matches texts that have only ASCII characters other than letters. With the flag `i`, any other
 * character may match a different one: even K and s also match U+212A and U+017F.
 */
const CASELESS = /^[\0-@[-`{-\x7f]*$/;

/**
 * The texts of a pattern, or undefined if none are known. If there are several sets, the one with
 * fewer and longer texts is returned.
 */
export function requiredTexts({ source, flags }: RegExp): readonly string[] | undefined {
  return new PatternReader(source, flags).read();
}

/** Parses the source of a compiled pattern, which is therefore valid. */
class PatternReader {
  #at = 0;
  #isUnderstood = true;
  readonly #source: string;
  /** Whether the pattern has the flag `u` or `v`. */
  readonly #isUnicode: boolean;
  /** Whether the pattern has the flag `v`. Its character classes may contain other classes. */
  readonly #hasSets: boolean;
  readonly #ignoresCase: boolean;

  constructor(source: string, flags: string) {
    this.#source = source;
    this.#isUnicode = /[uv]/.test(flags);
    this.#hasSets = flags.includes("v");
    this.#ignoresCase = flags.includes("i");
  }

  read(): Texts {
    const texts = this.#alternatives();
    return this.#isUnderstood ? texts : undefined;
  }

  /**
   * Parses alternatives up to a ")" or the end. Every match contains one of the texts of the
   * alternative that matched.
   */
  #alternatives(): Texts {
    let all = this.#sequence();
    while (this.#take(/\|/y) !== undefined) {
      const more = this.#sequence();
      all = all === undefined || more === undefined ? undefined : [...all, ...more];
    }
    return all !== undefined && all.length <= TEXTS_MAX ? all : undefined;
  }

  /** Parses one alternative. Its result is the best of the texts that its parts require. */
  #sequence(): Texts {
    let best: Texts;
    /** The text that the last parts consume, without a gap. */
    let run = "";
    while (this.#at < this.#source.length && !/[|)]/.test(this.#source[this.#at]!)) {
      const part = this.#part();
      const timesMin = this.#quantifier();
      if (typeof part === "string" && timesMin === undefined) {
        run += part;
        continue;
      }
      const isRequired = timesMin !== 0;
      if (isRequired && typeof part === "string") best = better(best, [run + part]);
      else best = better(better(best, [run]), isRequired ? (part as Texts) : undefined);
      // The next part follows the last repetition.
      run = isRequired && typeof part === "string" ? part : "";
    }
    return better(best, [run]);
  }

  /**
   * Parses one part. Returns the text that it consumes, which may be empty, or else its required
   * texts.
   */
  #part(): string | Texts {
    const char = this.#source[this.#at]!;
    if (char === "(") return this.#group();
    if (char === "[") return this.#skipClass();
    if (char === "\\") return this.#escape();
    if (this.#take(/[$^]/y) !== undefined) return "";
    if (this.#take(/\./y) !== undefined) return undefined;
    return this.#literal(this.#take(this.#isUnicode ? /./suy : /./sy)!);
  }

  #group(): "" | Texts {
    const open = this.#take(/\((?!\?)|\(\?(?::|<?[=!]|<[^>]*>)/y);
    if (open === undefined) return this.#stopParsing();
    const texts = this.#alternatives();
    this.#take(/\)/y);
    return /[=!]$/.test(open) ? "" : texts;
  }

  #skipClass(): undefined {
    let depth = 0;
    do {
      const char = this.#source[this.#at];
      if (char === "[" && (depth === 0 || this.#hasSets)) depth++;
      if (char === "]") depth--;
      this.#at += char === "\\" ? 2 : 1;
    } while (depth > 0);
  }

  #escape(): string | undefined {
    if (this.#take(/\\[bB]/y) !== undefined) return "";
    if (this.#take(/\\[dDwWsS]/y) !== undefined) return undefined;
    if (this.#isUnicode && this.#take(/\\[pP]\{[^}]*\}/y) !== undefined) return undefined;
    const char = this.#take(/\\(?:[tnrfv]|[^\dA-Za-z])/y)?.slice(1);
    return char === undefined ? this.#stopParsing() : this.#literal(CONTROLS[char] ?? char);
  }

  #literal(text: string): string | undefined {
    return this.#ignoresCase && !CASELESS.test(text) ? undefined : text;
  }

  /** The minimum number of repetitions of the part before; undefined if there is no quantifier. */
  #quantifier(): number | undefined {
    const quantifier = this.#take(/(?:[*+?]|\{\d+(?:,\d*)?\})\??/y);
    if (quantifier === undefined) return undefined;
    if (quantifier.startsWith("{")) return Number.parseInt(quantifier.slice(1), 10);
    return quantifier.startsWith("+") ? 1 : 0;
  }

  /** Moves past the text that `sticky` matches here. */
  #take(sticky: RegExp): string | undefined {
    sticky.lastIndex = this.#at;
    const found = sticky.exec(this.#source)?.[0];
    if (found !== undefined) this.#at = sticky.lastIndex;
    return found;
  }

  /** Stops if a part is not understood. Then the pattern has no required texts. */
  #stopParsing(): undefined {
    this.#isUnderstood = false;
    this.#at = this.#source.length;
  }
}

function better(one: Texts, other: Texts): Texts {
  return worth(other) > worth(one) ? other : one;
}

function worth(texts: Texts): number {
  if (texts === undefined || texts.includes("")) return Number.NEGATIVE_INFINITY;
  const shortest = Math.min(...texts.map((text) => text.length));
  return Math.min(shortest, LONG_CHARS) - texts.length;
}
