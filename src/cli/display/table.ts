/**
 * Formats a table for the terminal. A column is as wide as its widest cell, and lines are cut at
 * the width of the terminal. Newlines and control codes in cells are escaped.
 */

import { spellOneLine } from "../../base/wording/controls.ts";
import type { OutputStream } from "../dependencies.ts";
import { cellWidth } from "./cell-width.ts";
import { fitLine, type Line, lineWidth, paintLine, type Span, span } from "./line.ts";
import { type Style, type Theme, themeFor } from "./theme.ts";

/** A column of the table. */
export interface Column {
  readonly title: string;
  /** Left unless given. */
  readonly align?: "left" | "right";
}

/** A text, with an optional style. */
export type DisplayCell = string | readonly [text: string, style: Style];

const GAP = "  ";

/** Returns a line with the titles, and a line for each row. Cells are in the order of `columns`. */
export function tableLines(
  columns: readonly Column[],
  rows: readonly (readonly DisplayCell[])[],
  indent = "",
): Line[] {
  const titles = columns.map(({ title }) => span(title, "faint"));
  const lines = [titles, ...rows.map((cells) => cells.map(spanOf))];
  const widths = columns.map((_, index) =>
    Math.max(...lines.map((cells) => cellWidth(cells[index]?.text ?? ""))),
  );
  return lines.map((cells) => {
    const line = cells.flatMap((cell, index): Span[] => {
      const fill = " ".repeat(widths[index]! - cellWidth(cell.text));
      const isRight = columns[index]!.align === "right";
      const gap = index === 0 ? indent : GAP;
      return isRight ? [span(gap + fill), cell] : [span(gap), cell, span(fill)];
    });
    // Trailing blanks are removed, because users would copy them with the line.
    while (line.length > 0 && line.at(-1)!.text.trim() === "") line.pop();
    return line;
  });
}

function spanOf(cell: DisplayCell): Span {
  const [text, style] = typeof cell === "string" ? [cell] : cell;
  return span(spellOneLine(text), style);
}

/** Writes lines to a stream, each cut to its width if it is a terminal. */
export function writeLines(
  stream: OutputStream,
  env: Readonly<Record<string, string | undefined>>,
  lines: readonly Line[],
): void {
  const theme: Theme = themeFor(stream, env);
  const width = stream.isTTY === true ? stream.columns || undefined : undefined;
  const texts = lines.map((line) => {
    const isTooWide = width !== undefined && lineWidth(line) > width;
    return paintLine(isTooWide ? fitLine(line, width, theme.glyphs.cut) : line, theme);
  });
  stream.write(texts.map((text) => `${text}\n`).join(""));
}
