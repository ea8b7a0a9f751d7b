/**
 * Extracts literal strings from a regular expression, such that every match contains at least one
 * of them: a match of `/4\d+ (GET|PUT)/` contains "GET" or "PUT". Searching for such bytes is
 * several times faster than testing the pattern.
 *
 * What always holds: each match contains one of the texts. Only literals that every match must
 * consume count. Lookarounds, `^`, `$` and `\b` consume nothing and can only exclude matches, so
 * they are ignored. A pattern that `syntaxOf` does not understand has no texts.
 */

import { TEXTS_MAX } from "../../../kernels/text-search.ts";
import { type Alternatives, type Atom, syntaxOf, type Term } from "./pattern-syntax.ts";

/** Every match contains at least one of these texts. Undefined if no such texts are known. */
type Texts = readonly string[] | undefined;

/** From this length on, a longer text is not better to search for. */
const LONG_CHARS = 4;
/**
 * Matches texts that have only ASCII characters other than letters. With the flag `i`, any other
 * character may match a different one: even K and s also match U+212A and U+017F.
 */
const CASELESS = /^[\0-@[-`{-\x7f]*$/;

/**
 * The texts of a pattern, or undefined if none are known. If there are several sets, the one with
 * fewer and longer texts is returned.
 */
export function requiredTexts(pattern: RegExp): readonly string[] | undefined {
  const syntax = syntaxOf(pattern);
  return syntax && ofAlternatives(syntax.body, pattern.ignoreCase);
}

/** Every match contains one of the texts of the alternative that matched. */
function ofAlternatives(body: Alternatives, ignoresCase: boolean): Texts {
  const all = body.flatMap((terms) => ofSequence(terms, ignoresCase));
  return all.every((it) => it !== undefined) && all.length <= TEXTS_MAX ? all : undefined;
}

/** The best of the texts that its terms require. */
function ofSequence(terms: readonly Term[], ignoresCase: boolean): Texts {
  let best: Texts;
  /** The text that the last terms consume, without a gap. */
  let run = "";
  for (const { atom, min, max } of terms) {
    const part = min === 0 ? undefined : ofAtom(atom, ignoresCase);
    if (typeof part === "string" && max === 1) {
      run += part;
      continue;
    }
    best =
      typeof part === "string" ? better(best, [run + part]) : better(better(best, [run]), part);
    // The next term follows the last repetition.
    run = typeof part === "string" ? part : "";
  }
  return better(best, [run]);
}

/** The text that it consumes, which may be empty, or else its required texts. */
function ofAtom(atom: Atom, ignoresCase: boolean): string | Texts {
  if (atom.kind === "group") return ofAlternatives(atom.body, ignoresCase);
  if (atom.kind !== "character") return "";
  return ignoresCase && !CASELESS.test(atom.literal ?? "") ? undefined : atom.literal;
}

function better(one: Texts, other: Texts): Texts {
  return worth(other) > worth(one) ? other : one;
}

function worth(texts: Texts): number {
  if (texts === undefined || texts.includes("")) return Number.NEGATIVE_INFINITY;
  const shortest = Math.min(...texts.map((text) => text.length));
  return Math.min(shortest, LONG_CHARS) - texts.length;
}
