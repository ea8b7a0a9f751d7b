/**
 * Guesses the encoding of text that is neither UTF-8 nor UTF-16. The package chardet proposes
 * encodings from language statistics. It does not know some encodings, and confuses others. So a
 * proposal is accepted only if the text looks right in it, and if no other encoding gives a text
 * that looks as good.
 *
 * Import this module with `import()`, because its tables are large.
 */

import { analyse } from "chardet";
import { certain, type DetectedEncoding } from "./detected-encoding.ts";
import { TextDecoder } from "./web-encodings.ts";

/** The minimum confidence of a chardet guess, in percent. */
const CONFIDENCE_MIN = 10;
/** The minimum lead in confidence over the next encoding that gives a different text. */
const LEAD_MIN = 8;
/** The size of the sample. It is large enough for a guess, and takes a few milliseconds. */
const SAMPLE_BYTES = 8 * 1024;
/** The minimum number of different words. Fewer say too little about a language. */
const WORDS_MIN = 5;
/** This number of different letters is also enough, for languages without spaces between words. */
const LETTERS_MIN = 20;
/** `WORDS_MIN` for windows-1252. It is lower, because most such files have this encoding. */
const WORDS_MIN_WINDOWS_1252 = 3;
/** How many words may look wrong, as a share of all that are not ASCII. */
const ODD_SHARE_MAX = 0.02;
/** How many letters may be foreign to the language, as a share of all that are not ASCII. */
const FOREIGN_SHARE_MAX = 0.01;
/** Up to this share of invalid characters, a text counts as damaged UTF-8. */
const DAMAGED_SHARE_MAX = 0.1;

/**
 * Encodings for letters with accents. If the text is the same in all of them, the first is chosen,
 * because it is by far the most common.
 */
const LATIN = ["windows-1252", "windows-1250", "windows-1254", "windows-1257", "iso-8859-2"];
/**
 * The euro sign and dashes outside words, as in `12,50 €`. They are the same in all encodings of
 * Windows. ISO-8859-2 does not have them, and DOS and Macintosh have letters there.
 */
const SIGNS_OF_WINDOWS =
  /(?<![A-Za-z\x80-\x9F\xC0-\xFF])[\x80\x96\x97](?![A-Za-z\x80-\x9F\xC0-\xFF])/g;
/**
 * The euro sign, dashes, the degree sign, and the pound sign before a digit, between characters of
 * ASCII. A letter after them may be the second byte of an Asian character, so only °C and °F count.
 */
const LONE_SIGNS =
  /(?<![\x80-\xFF])(?:[\x80\x96\x97\xB0](?![@-\xFF])|\x80(?=\|)|\xA3(?=\d)|\xB0(?=[CF]\b))/g;
/**
 * The è of French endings, as in `mère` and `système`. The other Latin encodings have č there,
 * which hardly ever stands between these consonants.
 */
const FRENCH_GRAVE = /(?<=[b-df-hl-np-tv])\xE8(?=[cdgmrsv]es?(?![A-Za-z\x80-\xFF]))/gi;
/** Maps an encoding that chardet proposes to a similar encoding, which is tried too. */
const SIBLINGS: Readonly<Record<string, string>> = {
  "ISO-8859-2": "windows-1250",
  "windows-1250": "iso-8859-2",
  "KOI8-R": "koi8-u",
};
/** Encodings that chardet does not know. They are tried if nothing else looks right. */
const OTHERS = ["ibm866", "windows-874", "koi8-u"];

/** For each language, its letters that are not ASCII. */
const ALPHABETS = [
  ...["äöüßéàè", "àâæçéèêëîïôœùûüÿ", "áéíñóúüºª", "ãáàâçéêíóôõúüºª", "àèéìíîòóùú", "áðéíóúýþæö"],
  ...["åäöéüšž", "æøåéöäü", "ëïéèöüáóíç", "áéíóöőúüű", "ąćęłńóśźż", "áčďéěíňóřšťúůýž"],
  ...["áäčďéíĺľňóôŕšťúýž", "ăâîșțşţ", "čćđšž", "çğıöşüâîûİ", "äõöüšž", "āčēģīķļņšūž"],
  ...["ąčęėįšųūž", "àçèéíïòóúü·", "абвгдежзийклмнопрстуфхцчшщъыьэюяё"],
  ...["абвгґдеєжзиіїйклмнопрстуфхцчшщьюя", "абвгдеёжзійклмнопрстуўфхцчшыьэюя"],
  ...["абвгдђежзијклљмнњопрстћуфхцчџшѓѕќ"],
];

const SCRIPTS = ["Latin", "Cyrillic", "Greek", "Hebrew", "Arabic", "Thai"].map(
  (name) => `\\p{Script=${name}}`,
);
const LETTER = `[${SCRIPTS.join("")}]`;
/**
 * Matches sequences that no language has within a word: two scripts, a symbol, a capital after a
 * small letter, or an accent before the first letter. Characters that only DOS had are odd
 * everywhere. Chinese or Korean text may follow a Latin word without a blank, but a single such
 * character within a Latin word is odd. So is a single half-width Japanese letter, unless a bracket
 * marks it as the short form of a company.
 */
const ODD = new RegExp(
  [
    ...SCRIPTS.map((script) => `${script}\\p{M}*(?!${script})${LETTER}`),
    `${LETTER}\\p{M}*(?![°´])[\\p{S}\\p{No}\\p{Co}\\u00A1\\u00BF]${LETTER}`,
    "(?!\\p{ASCII}{2})\\p{Ll}\\p{Lu}",
    "[a-z][\\p{Script=Han}\\p{Script=Hangul}](?=[a-z])",
    "(?<=[\\0-'*-\\x7F])[\\uFF61-\\uFF9F](?=[\\0-'*-\\x7F])",
    "(?<![\\p{L}\\p{M}])\\p{M}",
    "[\\u0080-\\u009F\\u2500-\\u259F]",
  ].join("|"),
  "gu",
);
const WORDS = /[\p{L}\p{M}]*(?!\p{ASCII})[\p{L}\p{M}]+/gu;
/** The letters that must be in one of the alphabets. */
const LETTERS = /(?!\p{ASCII})[\p{Script=Latin}\p{Script=Cyrillic}]/gu;

/** A text that looks right. */
interface Candidate {
  readonly encoding: string;
  readonly text: string;
}

interface RankedCandidate extends Candidate {
  /** In percent. */
  readonly confidence: number;
}

/** Guesses the encoding from the first bytes of a file that is neither UTF-8 nor UTF-16. */
export function guessEncoding(head: Buffer): DetectedEncoding {
  if (isDamagedUtf8(head)) return certain("utf-8");
  const sample = sampleOf(head);
  const latin = hasOnlySigns(sample) ? LATIN[0] : commonLatin(sample);
  if (latin !== undefined) return certain(latin);
  const candidates: RankedCandidate[] = [];
  const add = (label: string | undefined, confidence: number) => {
    const candidate = label === undefined ? undefined : read(sample, label);
    if (candidate === undefined || candidates.some(({ text }) => text === candidate.text)) return;
    candidates.push({ ...candidate, confidence });
  };
  for (const { name, confidence } of analyse(sample)) {
    add(name, confidence);
    add(SIBLINGS[name], confidence);
  }
  if ((candidates[0]?.confidence ?? 0) < CONFIDENCE_MIN) {
    // They have letters for nearly all bytes, so a few signs look right in them, too.
    const hasWords = /[\x80-\xFF]{3}/.test(sample.toString("latin1"));
    for (const name of hasWords ? OTHERS : []) add(name, CONFIDENCE_MIN);
    candidates.sort((one, other) => other.confidence - one.confidence);
  }
  const [first, second] = candidates;
  const likely = first?.encoding;
  const wordsMin = likely === "windows-1252" ? WORDS_MIN_WINDOWS_1252 : WORDS_MIN;
  const isCertain =
    first !== undefined &&
    first.confidence >= CONFIDENCE_MIN &&
    first.confidence - (second?.confidence ?? 0) >= LEAD_MIN &&
    (new Set(first.text.match(WORDS)).size >= wordsMin ||
      new Set(first.text.match(/(?!\p{ASCII})\p{L}/gu)).size >= LETTERS_MIN);
  return { encoding: isCertain ? likely : undefined, likely, markBytes: 0, isAscii: false };
}

/** The first lines that are not all ASCII. */
function sampleOf(head: Buffer): Buffer {
  const lines = head.toString("latin1").match(/[^\r\n]*[^\0-\x7F][^\r\n]*/g) ?? [];
  return Buffer.from(lines.join("\n").slice(0, SAMPLE_BYTES), "latin1");
}

/** Decodes a sample; undefined if it is invalid in this encoding, or if its words look wrong. */
function read(sample: Buffer, label: string): Candidate | undefined {
  let candidate: Candidate;
  try {
    const decoder = new TextDecoder(label, { fatal: true });
    // The sample may end within a character.
    const text = decoder.decode(sample, { stream: true });
    candidate = { encoding: decoder.encoding, text };
  } catch {
    return undefined;
  }
  const { text } = candidate;
  const oddCount = text.match(ODD)?.length ?? 0;
  const wordCount = text.match(WORDS)?.length ?? 0;
  return oddCount > ODD_SHARE_MAX * wordCount || !isOfOneLanguage(text) ? undefined : candidate;
}

function isOfOneLanguage(text: string): boolean {
  const letters = text.toLowerCase().match(LETTERS) ?? [];
  const foreignMax = FOREIGN_SHARE_MAX * letters.length;
  return ALPHABETS.some(
    (alphabet) => letters.filter((letter) => !alphabet.includes(letter)).length <= foreignMax,
  );
}

/** Whether a text has nothing beyond ASCII but signs of Windows that stand alone, as in `5 €`. */
function hasOnlySigns(sample: Buffer): boolean {
  return !/[\x80-\xFF]/.test(sample.toString("latin1").replace(LONE_SIGNS, ""));
}

/** The first of the Latin encodings, if the text is the same in all of them. */
function commonLatin(sample: Buffer): string | undefined {
  const words = sample.toString("latin1").replace(SIGNS_OF_WINDOWS, " ");
  const letters = Buffer.from(words.replace(FRENCH_GRAVE, "e"), "latin1");
  const texts = LATIN.map((encoding) => read(letters, encoding)?.text);
  const isCommon = texts[0] !== undefined && texts.every((text) => text === texts[0]);
  return isCommon && texts[0]!.match(WORDS) !== null ? LATIN[0] : undefined;
}

function isDamagedUtf8(head: Buffer): boolean {
  const text = head.toString("utf8");
  const invalid = text.match(/\uFFFD/g)?.length ?? 0;
  const valid = text.match(/(?!\uFFFD)[^\0-\x7F]/gu)?.length ?? 0;
  return invalid <= DAMAGED_SHARE_MAX * valid;
}
