/**
 * Texts in many scripts and Unicode forms, and their words by the documented definition.
 */

import * as fc from "fast-check";

/** The words of a text as the documentation defines them. */
export function plainWords(text: string): string[] {
  return text.normalize().match(/\p{L}[\p{L}\p{M}\p{Join_Control}]*/gu) ?? [];
}

const WORDS = [
  ...["the", "Größe", "été", "Łódź", "tiếng", "Việt", "İstanbul", "мова", "їжак", "й", "Ελλάδα"],
  ...["हिन्दी", "क़लम", "भाषा", "বাংলা", "কো", "தமிழ்", "கொ", "മലയാളം", "අද", "ไทย", "ภาษา", "မြန်မာ"],
  ...[
    "العربية",
    "مُحَمَّد",
    "می\u200cخواهم",
    "שָׁלוֹם",
    "日本語",
    "ガギグ",
    "한국어",
    "中文",
    "𐐷𐐲",
    "𑄌𑄋𑄴𑄟𑄳𑄦",
    "𝒳",
  ],
];
const BETWEEN = [
  " ",
  " ",
  "",
  "-",
  "’",
  "'",
  "1",
  "\u00a0",
  "…",
  "😀",
  "❤\ufe0f",
  "\u0301",
  "\u200d",
  "\ufffd",
];
const FORMS = ["NFC", "NFD", "NFKC", "NFKD"] as const;
const SINGLE = [
  "\u0323",
  "\u0307",
  "\u0331",
  "\u1161",
  "\u11a8",
  "\u1100",
  "\u212b",
  "\u2260",
  "\u0344",
  "\u094d",
];

const word = fc
  .tuple(fc.constantFrom(...WORDS), fc.constantFrom(...FORMS))
  .map(([text, form]) => text.normalize(form));

/**
 * Words of many scripts and forms with anything between them. Some texts are longer than the blocks
 * in which words are found.
 */
export const anyWords: fc.Arbitrary<string> = fc
  .array(fc.oneof(word, word, fc.constantFrom(...BETWEEN), fc.constantFrom(...SINGLE)), {
    maxLength: 24,
  })
  .chain((parts) =>
    fc.oneof(
      { weight: 20, arbitrary: fc.constant(parts.join("")) },
      {
        weight: 1,
        arbitrary: fc.integer({ min: 20, max: 200 }).map((n) => parts.join("").repeat(n)),
      },
    ),
  );
