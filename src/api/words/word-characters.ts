/**
 * Defines which characters make a word: a letter of any script, followed by letters, marks (such as
 * Indic vowel signs and combining accents) and the joiners that Persian and Indic words contain.
 * The text is normalized first. `docs/how-to/word-count.md` has the regular expression.
 */

const BEGINS = /\p{L}/u;
const CONTINUES = /[\p{L}\p{M}\p{Join_Control}]/u;
/**
 * Marks, and letters that combine with the one before them, such as the vowels and final consonants
 * of Hangul.
 */
const JOINS = /[\p{M}\u1160-\u11ff\u{16d63}\u{16d67}]/u;

/** The bits of a character's kind. */
const KNOWN = 1;
/** A word may begin with the character. */
export const BEGINS_WORD = 2;
/** The character may occur within a word. */
export const IN_WORD = 4;
/** `normalize` may change the character or the one before it. */
export const MAY_NORMALIZE = 8;

/**
 * The kinds by code point; 0 if not computed yet. The system allocates only the pages that are
 * used.
 */
const kinds = new Uint8Array(0x110000);

/** The kind of a character. */
export function kindOf(point: number): number {
  const kind = kinds[point]!;
  return kind === 0 ? computeKind(point) : kind;
}

function computeKind(point: number): number {
  const character = String.fromCodePoint(point);
  let kind = KNOWN;
  if (BEGINS.test(character)) kind |= BEGINS_WORD;
  if (CONTINUES.test(character)) kind |= IN_WORD;
  if (JOINS.test(character) || character.normalize() !== character) kind |= MAY_NORMALIZE;
  kinds[point] = kind;
  return kind;
}
