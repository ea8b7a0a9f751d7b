/**
 * Compiles a regular expression into a backtracking matcher for UTF-8. It is about as fast as V8's,
 * but makes no string and no array, which cost several times the match.
 */

import { compiled } from "../../../../../base/compiled.ts";
import { syntaxOf, type Term } from "../../../../../formats/text/lines/pattern-syntax.ts";
import {
  type ByteClass,
  MatcherWriter,
  mayBeEmpty,
  PARAMETERS,
  UNSUPPORTED,
} from "./matcher-writer.ts";
import { UNDECIDED } from "./wide-class.ts";

export interface ByteMatcher {
  /** For each capture, from the whole match on. */
  readonly names: readonly (string | undefined)[];
  /** Whether a match can only begin where the text does. */
  readonly isAnchored: boolean;
  /** Whether each match begins or ends where the text does. */
  readonly isAtEdge: boolean;
  /** Whether it has no capture, matches no empty text, and does not look at what precedes. */
  readonly isSeparator: boolean;
  readonly mayBeEmpty: boolean;
  /** Set if it is one character of a class, or a whole run of them. */
  readonly onlyClass: ByteClass | undefined;
  /** A longer text could overflow the stack. */
  readonly bytesMax: number;
  /**
   * After a match, `places` has the start and the length of each capture, as a column has them. It
   * also returns true if it `hasGivenUp`.
   */
  readonly matches: (
    bytes: DataView,
    start: number,
    end: number,
    places: Int32Array,
    from?: number,
  ) => boolean;
}

/** The runs that fail may together go through a text so often, and through so many more bytes. */
const [FAILED_PASSES_MAX, FAILED_BYTES_MIN] = [8, 1024];

const matchers = new WeakMap<RegExp, ByteMatcher | undefined>();

/** After `matches`: whether V8 must decide. `wide-class.ts` and `run-code.ts` say why. */
export function hasGivenUp(places: Int32Array): boolean {
  return places[1] === UNDECIDED;
}

/** Undefined for lookarounds, groups that may repeat an empty match, and flags other than `isu`. */
export function byteMatcher(pattern: RegExp): ByteMatcher | undefined {
  if (!matchers.has(pattern)) matchers.set(pattern, compile(pattern));
  return matchers.get(pattern);
}

function compile(pattern: RegExp): ByteMatcher | undefined {
  const syntax = /^[isu]*$/.test(pattern.flags) ? syntaxOf(pattern) : undefined;
  // In some places V8 lets such a letter match a byte of ASCII, as "ſ" does 0x7f.
  if (syntax === undefined || (pattern.ignoreCase && /[^\0-\xff]/.test(pattern.source)))
    return undefined;
  const [{ body, names }, writer] = [syntax, new MatcherWriter(pattern.flags)];
  const asserts = (it: Term | undefined, source: string) =>
    it?.atom.kind === "assertion" && it.atom.source === source;
  const isAnchored = body.every((it) => asserts(it[0], "^"));
  const isAtEdge = body.every((it) => asserts(it[0], "^") || asserts(it.at(-1), "$"));
  let attempt: string;
  try {
    attempt = writer.attempt(body, isAnchored);
  } catch (error) {
    if (error === UNSUPPORTED) return undefined;
    throw error;
  }
  const make = compiled<(...constants: unknown[]) => ByteMatcher["matches"]>(
    [...writer.constants.keys()],
    `let budget = 0;
    ${writer.functions.join("\n")}
    return function matches(${PARAMETERS}, from = start) {
      start |= 0; end |= 0;
      budget = Math.min(${2 ** 29}, ${FAILED_BYTES_MIN} + ${FAILED_PASSES_MAX} * (end - start));
      ${names.map((_, at) => `places[${2 * at + 1}] = -1;`).join(" ")}
      for (let first = from | 0; first <= ${isAnchored ? "start" : "end"}; first++) { ${attempt} }
      return false;
    };`,
  );
  const isSeparator = names.length === 1 && !mayBeEmpty(body) && !writer.hasAssertion;
  const bytesMax = writer.isRecursive ? 256 : Infinity;
  const facts = {
    names,
    bytesMax,
    isAnchored,
    isAtEdge,
    isSeparator,
    mayBeEmpty: mayBeEmpty(body),
  };
  const matches = make?.(...writer.constants.values());
  return matches && { ...facts, onlyClass: writer.onlyClass(body), matches };
}

const singlePatterns = new WeakMap<RegExp, RegExp>();

/** A global pattern without that flag, if it has a matcher, and no empty matches. */
export function singleOf(pattern: RegExp): RegExp | undefined {
  if (!pattern.global) return undefined;
  if (!singlePatterns.has(pattern))
    singlePatterns.set(pattern, new RegExp(pattern.source, pattern.flags.replace("g", "")));
  const single = singlePatterns.get(pattern)!;
  return byteMatcher(single)?.mayBeEmpty === false ? single : undefined;
}
