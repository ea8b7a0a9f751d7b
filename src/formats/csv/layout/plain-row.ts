/**
 * A row of a file's head that is only ASCII, without quotes. Detection needs the cells of few rows,
 * and making all of them would take half of the time of reading a small file.
 */

/** The rows of one width. */
export interface PlainForm {
  readonly sign: string;
  /** False for each cell. */
  readonly quoted: readonly boolean[];
  /** A sticky pattern that matches such a row with its line end. */
  readonly pattern: RegExp;
}

export function plainForm(separator: number, quote: number, width: number): PlainForm {
  const escaped = (byte: number) => (byte < 0 ? "" : `\\x${byte.toString(16).padStart(2, "0")}`);
  const cell = `[^${escaped(separator)}${escaped(quote)}"\\r\\n\\x80-\\xff]*`;
  return {
    sign: String.fromCharCode(separator),
    quoted: new Array<boolean>(width).fill(false),
    pattern: new RegExp(`(?:${cell}${escaped(separator)}){${width - 1}}${cell}\\r?\\n`, "y"),
  };
}

export class PlainRow {
  readonly text: string;
  readonly line: number;
  readonly start: number;
  readonly next: number;
  readonly form: PlainForm;
  /** Not private: the key of a cache would have to ask V8 for it, for each row. */
  madeCells: readonly string[] | undefined;

  constructor(form: PlainForm, text: string, line: number, start: number, next: number) {
    this.form = form;
    this.text = text;
    this.line = line;
    this.start = start;
    this.next = next;
  }

  get cells(): readonly string[] {
    this.madeCells ??= this.text.split(this.form.sign);
    return this.madeCells;
  }

  get quoted(): readonly boolean[] {
    return this.form.quoted;
  }

  get width(): number {
    return this.form.quoted.length;
  }

  get linesAfter(): number {
    return this.line;
  }

  get isBroken(): boolean {
    return false;
  }
}

/** A cell of a row, or "" if it has none there. */
export function cellAt(row: { readonly cells: readonly string[] }, field: number): string {
  if (!(row instanceof PlainRow) || row.madeCells !== undefined) return row.cells[field] ?? "";
  if (field < 0 || field >= row.width) return "";
  const [{ text }, { sign }] = [row, row.form];
  let start = 0;
  for (let before = 0; before < field; before++) start = text.indexOf(sign, start) + 1;
  const end = text.indexOf(sign, start);
  return text.slice(start, end === -1 ? text.length : end);
}
