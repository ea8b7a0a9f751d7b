/**
 * Follows the brackets of a JSON text without parsing it: to find the values on a line that has
 * several, and to refuse a record whose nesting would fill the memory when it is parsed.
 */

import { JSON_DEPTH_MAX } from "../../base/limits.ts";

const SPACE = 0x20;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
/** With this bit, "[" and "]" become "{" and "}". */
const CURLY = 0x20;
const OPEN = 0x7b;
const CLOSE = 0x7d;

/**
 * For a text of several arrays or objects with nothing but blanks between them, as in `{...}{...}`:
 * the index at which each begins. Undefined for any other text.
 */
export function joinedStarts(text: string): number[] | undefined {
  const starts: number[] = [];
  for (let at = 0; at < text.length;) {
    const unit = text.charCodeAt(at);
    if (unit <= SPACE) at++;
    else if ((unit | CURLY) !== OPEN) return undefined;
    else {
      starts.push(at);
      at = valueEnd(text, at);
      if (at < 0) return undefined;
    }
  }
  return starts.length > 1 ? starts : undefined;
}

/** Whether a text nests more than `JSON_DEPTH_MAX` arrays and objects. */
export function isTooDeep(text: string): boolean {
  // Counting the opening brackets is many times as fast as following them.
  let count = 0;
  for (const bracket of "[{") {
    let at = text.indexOf(bracket);
    for (; at !== -1 && count <= JSON_DEPTH_MAX; at = text.indexOf(bracket, at + 1)) count++;
  }
  return count > JSON_DEPTH_MAX && valueEnd(text, 0) === TOO_DEEP;
}

const UNCLOSED = -1;
const TOO_DEEP = -2;

/** The index after the first array or object from `start` on. */
function valueEnd(text: string, start: number): number {
  let depth = 0;
  let inString = false;
  for (let at = start; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit === QUOTE) inString = !inString;
    else if (inString) at += unit === BACKSLASH ? 1 : 0;
    else if ((unit | CURLY) === OPEN && ++depth > JSON_DEPTH_MAX) return TOO_DEEP;
    else if ((unit | CURLY) === CLOSE && --depth === 0) return at + 1;
  }
  return UNCLOSED;
}
