/** The kinds of cells. The first cell of a line is `UNSURE` if the line has to be parsed. */

export const UNSURE: u32 = 0;
export const ABSENT: u32 = 1;
export const NULL: u32 = 2;
export const FALSE: u32 = 3;
export const TRUE: u32 = 4;
export const NUMBER: u32 = 5;
/** Text without escapes. */
export const TEXT: u32 = 6;
/** Text with escapes. */
export const ESCAPED: u32 = 7;
/** A list, or a number that is left to JavaScript. */
export const OTHER: u32 = 8;
export const OBJECT: u32 = 9;
/** `NaN`, `Infinity` or `-Infinity`, which Python writes. Its cell has the layout of a number. */
export const WORD: u32 = 10;
