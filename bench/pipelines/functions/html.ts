/** The text of a page, and filters of its quality like those of Gopher (Rae et al., 2021). */

import { Parser } from "htmlparser2";

const SKIPPED = new Set(["head", "script", "style", "nav", "footer"]);

export function textOf(html: string): string {
  let [text, skipping] = ["", 0];
  new Parser({
    onopentagname(name) {
      if (SKIPPED.has(name)) skipping++;
    },
    ontext(piece) {
      if (skipping === 0) text += piece;
    },
    onclosetag(name) {
      if (SKIPPED.has(name)) skipping--;
    },
  }).end(html);
  return text.replace(/\s+/g, " ").trim();
}

export function isProse(text: string): boolean {
  const words = text.split(" ");
  const letters = (text.length + 1) / words.length - 1;
  if (words.length < 150 || letters < 3 || letters > 10) return false;
  const numbers = words.filter((word) => /^\d/.test(word)).length;
  return numbers < 0.2 * words.length && new Set(words).size > 0.3 * words.length;
}
