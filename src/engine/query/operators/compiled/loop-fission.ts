/**
 * Divides the statements of a wide map into those of several loops. V8 optimizes one loop over 170
 * fields in 1.7 s, and the same fields in short loops in a fifth of that.
 *
 * What always holds: no value passes from one part to another, and they keep their order.
 */

import type { ColumnWriter } from "./writers/column-writer.ts";

/** The line between the statements of two fields. */
export const SEAM = "// next field";

/** About ten simple fields. */
const PART_LINES = 60;
/** Cells that are only read. */
const PLAIN_CELL = /^(values|places|codes|bytes|flags|present|words|column)\d+$/;
const DECLARATION = /^let t\d+;$/;

/** A string literal only adds further ones. */
export function namesIn(code: string): Set<string> {
  return new Set(code.match(/\b[a-z]\w*/g));
}

export function bodiesOf({ statements, constants, cells }: ColumnWriter): string[] {
  /** Whether it may hold something of the current row. */
  const mayCarry = (name: string) =>
    /^k\d+$/.test(name)
      ? typeof constants[Number(name.slice(1))] === "object"
      : /^t\d+$/.test(name) || (cells.has(name) && !PLAIN_CELL.test(name));
  const lines = statements.split("\n").filter((it) => !DECLARATION.test(it));
  if (lines.length < 2 * PART_LINES || !lines.includes(SEAM)) return [statements];
  const declared = namesIn(statements.match(new RegExp(DECLARATION, "gm"))?.join() ?? "");
  const carried = lines.map((line) => [...namesIn(line)].filter(mayCarry));
  const lastUses = new Map(carried.flatMap((names, at) => names.map((it) => [it, at] as const)));
  const starts = [0];
  let usedUntil = 0;
  for (const [at, line] of lines.entries()) {
    const isLong = at - starts.at(-1)! >= PART_LINES && lines.length - at >= PART_LINES / 2;
    if (line === SEAM && isLong && usedUntil < at) starts.push(at);
    for (const name of carried[at]!) usedUntil = Math.max(usedUntil, lastUses.get(name)!);
  }
  return starts.map((start, at) => {
    const code = lines.slice(start, starts[at + 1]).join("\n");
    const own = [...namesIn(code)].filter((it) => it !== "let" && declared.has(it));
    return [...own.map((it) => `let ${it};`), code].join("\n");
  });
}
