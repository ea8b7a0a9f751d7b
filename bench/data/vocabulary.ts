/**
 * The vocabulary of generated texts: distinct words in lower-case ASCII, whose frequencies follow
 * Zipf's law. Frequent words are short, as in a natural language, so words in a text have 4.7
 * letters on average.
 */

import { Random } from "./random.ts";

/** The number of distinct words. */
export const VOCABULARY_WORDS = 120_000;
const LETTERS_MAX = 14;
/** The letters in the proportions of English text. */
const ALPHABET = "eeeeeeetttttaaaaooooiiiinnnnsssshhhhrrrrddlllcuummwwffggyyppbbvkjxqz";

/** In the order of their frequency. The most frequent word is the first. */
export class Vocabulary {
  readonly words: readonly string[];
  /**
   * The letters of all words. Those of a word begin at `rank * LETTERS_MAX`, where `rank` is its
   * index, and there are `lengths[rank]` of them.
   */
  readonly #letters: Uint8Array;
  readonly #lengths: Uint8Array;
  readonly #sampler: AliasSampler;

  constructor(seed: number) {
    const random = new Random(seed);
    this.words = makeWords(random);
    this.#letters = new Uint8Array(VOCABULARY_WORDS * LETTERS_MAX);
    this.#lengths = new Uint8Array(VOCABULARY_WORDS);
    for (const [rank, word] of this.words.entries()) {
      this.#lengths[rank] = Buffer.from(this.#letters.buffer).write(
        word,
        rank * LETTERS_MAX,
        "latin1",
      );
    }
    const weights = Float64Array.from(this.words, (_word, rank) => 1 / (rank + 1));
    this.#sampler = new AliasSampler(weights);
  }

  draw(random: Random): string {
    return this.words[this.#sampler.draw(random)]!;
  }

  /** Writes a random word at `offset`, and returns the offset after it. */
  write(random: Random, target: Uint8Array, offset: number): number {
    const rank = this.#sampler.draw(random);
    const length = this.#lengths[rank]!;
    const from = rank * LETTERS_MAX;
    // For such short words, a loop takes 20 ns, while `set` and `copyWithin` take 60 ns.
    for (let index = 0; index < length; index++)
      target[offset + index] = this.#letters[from + index]!;
    return offset + length;
  }
}

function makeWords(random: Random): string[] {
  const words = new Set<string>();
  while (words.size < VOCABULARY_WORDS) {
    // Under Zipf's law, ln(rank) is distributed almost uniformly, and its mean for this vocabulary
    // is 5.85. So with 2.08 + 0.46 ln(rank) letters, plus or minus one, words have 4.7 letters on
    // average.
    const mean = 2.08 + 0.46 * Math.log(words.size + 1);
    let length = Math.round(mean + (random.below(1000) / 1000 - 0.5) * 2);
    length = Math.max(1, Math.min(LETTERS_MAX, length));
    let word = "";
    while (word.length < length) word += ALPHABET[random.below(ALPHABET.length)]!;
    words.add(word);
  }
  return [...words];
}

/**
 * Returns random indexes, each with a probability proportional to its weight, in constant time: the
 * alias method of Walker and Vose.
 */
export class AliasSampler {
  /** The probability that a column returns its own index, in units of 1 / 2^32. */
  readonly #own: Float64Array;
  readonly #alias: Uint32Array;

  constructor(weights: Float64Array) {
    const count = weights.length;
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    const scaled = weights.map((weight) => (weight * count) / total);
    this.#own = new Float64Array(count).fill(0x1_0000_0000);
    this.#alias = Uint32Array.from({ length: count }, (_value, index) => index);
    const small: number[] = [];
    const large: number[] = [];
    for (const [index, weight] of scaled.entries()) (weight < 1 ? small : large).push(index);
    while (small.length > 0 && large.length > 0) {
      const poor = small.pop()!;
      const rich = large.at(-1)!;
      this.#own[poor] = scaled[poor]! * 0x1_0000_0000;
      this.#alias[poor] = rich;
      scaled[rich] = scaled[rich]! + scaled[poor]! - 1;
      if (scaled[rich]! < 1) small.push(large.pop()!);
    }
  }

  draw(random: Random): number {
    const column = random.below(this.#own.length);
    return random.next() < this.#own[column]! ? column : this.#alias[column]!;
  }
}
