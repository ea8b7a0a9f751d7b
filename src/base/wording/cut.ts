/** Cuts texts to a maximum length, with three dots in place of the removed part. */

/** Keeps the beginning of a text. */
export function cut(text: string, charsMax: number): string {
  return text.length <= charsMax ? text : `${text.slice(0, charsMax - 3)}...`;
}

/** Keeps the end of a text. */
export function cutToEnd(text: string, charsMax: number): string {
  return text.length <= charsMax ? text : `...${text.slice(3 - charsMax)}`;
}
