/**
 * Formats the findings at the end of a run, which explain why it was slow and give advice. The web
 * pages show the same sentences first.
 */

import { spellOneLine } from "../../base/wording/controls.ts";
import type { Finding, RichText } from "../../history/finding.ts";
import { cellWidth } from "./cell-width.ts";
import { type Line, type Span, span } from "./line.ts";
import type { Style } from "./theme.ts";

/** At most this many findings are shown. */
const SHOWN_MAX = 3;
const LABEL = "  slow     ";
/** A join that multiplies records need not be slow. */
const JOIN_LABEL = "  join     ";
const WIDTH_MAX = 100;

/** Returns no lines if there are no findings. `width` is the terminal's width, if known. */
export function findingLines(findings: readonly Finding[], width = WIDTH_MAX): Line[] {
  // Other lines have already said why the run or its tasks failed.
  const shown = findings
    .filter(({ rule }) => rule !== "failure" && rule !== "failing")
    .slice(0, SHOWN_MAX);
  const room = Math.max(20, Math.min(width, WIDTH_MAX) - LABEL.length);
  return shown.flatMap(({ rule, sentences }) =>
    wrap(sentences.flatMap(spansOf), room).map((line, index) => [
      index === 0
        ? span(rule === "multiplying-join" ? JOIN_LABEL : LABEL, "warning")
        : span(" ".repeat(LABEL.length)),
      ...line,
    ]),
  );
}

/** Splits a sentence into words and spaces, and adds a space at its end. */
function spansOf(sentence: RichText): Span[] {
  const pieces = sentence.flatMap((piece): Span[] => {
    if (typeof piece === "string") return wordsOf(piece, "plain");
    // A piece of code stays on one line, so that it can be copied.
    if ("code" in piece) return [span(spellOneLine(piece.code), "strong")];
    return wordsOf(piece.strong, "strong");
  });
  return [...pieces, span(" ")];
}

function wordsOf(text: string, style: Style): Span[] {
  return (spellOneLine(text).match(/ *[^ ]+| +/g) ?? []).flatMap((word) => {
    const trimmed = word.trimStart();
    const spaces = word.length > trimmed.length ? [span(" ")] : [];
    return trimmed === "" ? spaces : [...spaces, span(trimmed, style)];
  });
}

/** Breaks lines at spaces. */
function wrap(spans: readonly Span[], room: number): Line[] {
  const lines: Span[][] = [[]];
  let used = 0;
  for (let at = 0; at < spans.length;) {
    // Pieces without a space between them stay together, such as `_bad/` and the full stop after
    // it.
    let end = at + 1;
    if (spans[at]!.text !== " ") while (end < spans.length && spans[end]!.text !== " ") end++;
    const piece = spans.slice(at, end);
    const cells = piece.reduce((sum, { text }) => sum + cellWidth(text), 0);
    at = end;
    if (used > 0 && used + cells > room) {
      lines.push([]);
      used = 0;
    }
    if (used === 0 && piece[0]!.text === " ") continue;
    lines.at(-1)!.push(...piece);
    used += cells;
  }
  return lines.filter((line) => line.length > 0).map(withoutLastSpace);
}

function withoutLastSpace(line: readonly Span[]): Line {
  return line.at(-1)?.text === " " ? line.slice(0, -1) : line;
}
