/**
 * Detects a file with mixed line ends. Its lines end in "\n", but text from an old Mac was added,
 * whose lines end in "\r". All of the added text would be one line.
 *
 * A "\r" within a line is not unusual by itself. Programs that show their progress write it to
 * overwrite their last line. But consecutive progress lines are nearly the same, and ordinary lines
 * are not.
 */

import type { InputFile } from "../../../api/input.ts";
import type { SheafError } from "../../../base/error.ts";
import { recordInvalid } from "../../../files/input-error.ts";

/** Lines up to this length are not checked, to save time. */
export const LOOKED_AT_UNITS = 4096;

/** A line is split into pieces at each "\r". These limit how many pieces are compared. */
const PIECES_MAX = 50;
const PIECES_MIN = 4;
/** The maximum share of the pieces that may be alike. */
const ALIKE_SHARE_MAX = 0.5;
/** A row of a table of numbers. */
const NUMBERS = /^[-\d.e"' ]*([;\t][-\d.e"' ]*|,[-\d.e"' ]*,[-\d.e"' ]*)+$/i;
/** Characters that move the cursor of a terminal, or begin a colour. */
const CONTROLS = ["\x1B", "\b"];
/** How much of a piece is compared. */
const PIECE_UNITS_MAX = 200;

/** Whether the "\r" in a line look like line ends. */
export function holdsLines(line: string): boolean {
  if (!line.includes("\r") || CONTROLS.some((char) => line.includes(char))) return false;
  // Some databases write a line break within a value as "\r" and the two characters "\n".
  if (line.includes("\r\\")) return false;
  const pieces = line
    .split("\r", PIECES_MAX)
    .map((piece) => piece.slice(0, PIECE_UNITS_MAX))
    .filter((piece) => piece.trim() !== "");
  if (pieces.length < PIECES_MIN) return false;
  const alike = pieces.filter((piece, at) => at > 0 && isAlike(piece, pieces[at - 1]!)).length;
  return alike <= ALIKE_SHARE_MAX * (pieces.length - 1);
}

/** Whether two pieces are so similar that they may be the progress of a program. */
function isAlike(piece: string, before: string): boolean {
  return !NUMBERS.test(piece) && wordsOf(piece) === wordsOf(before);
}

/** Returns the first two words, which stay the same in progress output while numbers change. */
function wordsOf(piece: string): string {
  return (piece.match(/\p{L}{3,}/gu) ?? []).slice(0, 2).join(" ");
}

/** The error for a line that contains lines ending in "\r". */
export function lostLineEnds(file: InputFile, offset: number): SheafError {
  return recordInvalid(
    file,
    "line",
    offset,
    "it holds many lines, which end in CR alone, while others in the file end in LF",
    "Normalize the line endings, for example with tr '\\r' '\\n'. If the CRs are parts of " +
      "the line, read it with text({ exact: true }).",
  );
}
