/** MinHash of the 5-grams of a text's words, in bands: similar texts are likely to share one. */

import { crc32 } from "node:zlib";

const [BANDS, ROWS, GRAM] = [14, 8, 5];
const FACTORS = Int32Array.from({ length: BANDS * ROWS }, (_, i) =>
  Math.imul(2 * i + 1, 0x9e3779b1),
);

export function bandsOf(text: string): string[] {
  const words = text.split(" ").map((word) => crc32(word) | 0);
  const grams = new Int32Array(words.length - GRAM + 1);
  for (let at = 0; at < grams.length; at++)
    for (let i = 0; i < GRAM; i++) grams[at] = Math.imul(grams[at]!, 1_000_003) + words[at + i]!;
  const signature = FACTORS.map((factor) => leastHash(grams, factor));
  const bytes = Buffer.from(signature.buffer);
  return Array.from({ length: BANDS }, (_, band) =>
    bytes.toString("base64", 4 * ROWS * band, 4 * ROWS * (band + 1)),
  );
}

function leastHash(grams: Int32Array, factor: number): number {
  let least = 0x7fffffff;
  for (let at = 0; at < grams.length; at++) {
    const hash = Math.imul(grams[at]!, factor);
    if (hash < least) least = hash;
  }
  return least;
}
