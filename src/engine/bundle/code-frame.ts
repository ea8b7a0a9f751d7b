/**
 * The code frame of an error message: the source line with the error and the lines around it, with
 * line numbers and a caret under the column. Plain text; the command line adds colours.
 */

/** The number of lines that are shown before and after the line with the error. */
const CONTEXT_LINES = 2;
/**
 * The maximum width, for a terminal of 80 columns. A wrapped line would separate the caret from its
 * code.
 */
const WIDTH_CELLS = 79;
const TAB = "  ";
const ELLIPSIS = "…";
/** The line endings of JavaScript, by which source maps count lines. */
const LINE_END = /\r\n|[\n\r\u2028\u2029]/;

/**
 * Shows `source` around a position; line and column count from 1. Undefined if the source has no
 * such line, because the file has changed since it was read.
 */
export function codeFrame(source: string, line: number, column: number): string | undefined {
  const lines = source.replace(/^\ufeff/, "").split(LINE_END);
  if (lines.at(-1) === "") lines.pop();
  const text = lines[line - 1];
  if (text === undefined) return undefined;
  const before = visible(text.slice(0, Math.max(0, column - 1)));
  const first = Math.max(1, line - CONTEXT_LINES);
  const last = Math.min(lines.length, line + CONTEXT_LINES);
  const digits = String(last).length;
  const room = WIDTH_CELLS - digits - "> ".length - " | ".length;
  const from = windowStart(visible(text), before.length, room);
  const shown: string[] = [];
  for (let number = first; number <= last; number++) {
    const mark = number === line ? ">" : " ";
    const piece = cut(tail(visible(lines[number - 1]!), from), room);
    shown.push(`${mark} ${String(number).padStart(digits)} | ${piece}`.trimEnd());
    if (number !== line) continue;
    const indent = terminalWidth(tail(before, from));
    shown.push(`  ${" ".repeat(digits)} | ${" ".repeat(indent)}^`);
  }
  return shown.join("\n");
}

/** Replaces tabs by two spaces, and control characters by U+FFFD. */
function visible(line: string): string {
  return line.replaceAll("\t", TAB).replace(/\p{Cc}/gu, "\ufffd");
}

/**
 * The column from which all lines are shown, so that the caret and its surroundings are visible.
 */
function windowStart(line: string, caret: number, room: number): number {
  if (terminalWidth(line) <= room) return 0;
  const after = Math.max(1, terminalWidth(line.slice(caret, caret + room)));
  const before = Math.max(Math.floor(room / 2), room - after);
  let start = Math.max(0, caret - room);
  while (terminalWidth(tail(line.slice(0, caret), start)) > before) start++;
  return start;
}

/** Replaces the part of a line before the index `from` by an ellipsis. */
function tail(line: string, from: number): string {
  if (from === 0 || line === "") return line;
  return ELLIPSIS + line.slice(isLowSurrogate(line, from) ? from + 1 : from);
}

/** The part of a line that fits, with an ellipsis if it is cut. */
function cut(line: string, room: number): string {
  let width = 0;
  let end = 0;
  for (const character of line) {
    width += terminalWidth(character);
    if (width > room) return line.slice(0, end) + ELLIPSIS;
    if (width < room) end += character.length;
  }
  return line;
}

function isLowSurrogate(text: string, index: number): boolean {
  const unit = text.charCodeAt(index);
  return unit >= 0xdc00 && unit <= 0xdfff;
}

const COMBINING = /\p{M}/u;
const WIDE =
  /[\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60]|\p{Emoji_Presentation}/u;

/** The approximate number of columns that a text takes in a terminal, to place the caret. */
function terminalWidth(text: string): number {
  let width = 0;
  for (const character of text) {
    if (WIDE.test(character)) width += 2;
    else if (!COMBINING.test(character)) width += 1;
  }
  return width;
}
