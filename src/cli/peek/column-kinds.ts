/**
 * Infers the kinds of a file's columns, such as "int" or "date". It reads a column as one kind
 * after another, and takes the first kind that the format accepts. So the parsing rules stay in the
 * format.
 */

import type { InputFormat } from "../../api/input.ts";
import {
  isCode,
  isEmptyWord,
  isNumberOrDate,
  NO,
  YES,
} from "../../formats/csv/cells/cell-values.ts";
import { amountIn } from "../../formats/csv/cells/currencies.ts";
import { looseName } from "../../formats/rows/columns.ts";
import { type PeekedColumn, type PeekedFile, triedRecords } from "./peeked-file.ts";

/** Rows that are read to find out the kinds, unless `peekFurther` reads more. */
export const ROWS_TRIED = 200;

export interface KindsOfColumns {
  readonly columns: readonly PeekedColumn[];
  /** The first error message that asks for an option, because a cell is ambiguous. */
  readonly question: string | undefined;
}

/**
 * `read` returns a format that reads one column as the given kind. The last of `kinds` must accept
 * any value.
 */
export async function findKinds(
  peeked: PeekedFile,
  names: readonly string[],
  kinds: readonly string[],
  read: (name: string, kind: string) => InputFormat<unknown, unknown>,
): Promise<KindsOfColumns> {
  const columns: PeekedColumn[] = [];
  let question: string | undefined;
  for (const name of names) {
    let found: string | undefined;
    for (const kind of kinds.flatMap((each) => [each, `${each}?`])) {
      const tried = await triedRecords(() => read(name, kind), peeked, peeked.rowsTried);
      // As "int", 1.234 is 1234. Only the job can know that the column has whole numbers.
      if (kind.startsWith("int") && !(tried instanceof Error) && (await mayBeFraction(name)))
        continue;
      if (!(tried instanceof Error)) found = kind;
      else if (isAmbiguous(tried)) {
        question ??= tried.message;
        found = kind;
      }
      if (found !== undefined) break;
    }
    columns.push({ name, kind: found ?? `${kinds.at(-1)!}?` });
  }
  return { columns, question };

  async function mayBeFraction(name: string): Promise<boolean> {
    if (!kinds.includes("number")) return false;
    const tried = await triedRecords(() => read(name, "number?"), peeked, peeked.rowsTried);
    return tried instanceof Error && isAmbiguous(tried);
  }
}

/** A repeated name such as `id` means its first column only if `id_3` is read too. */
export function withRepeated(wanted: readonly PeekedColumn[], names: readonly string[]) {
  const isRepeated = (name: string) => {
    const first = /^(.+)_\d+$/s.exec(name)?.[1];
    return wanted.some((it) => it.name === first);
  };
  return [...names.filter(isRepeated).map((name) => ({ name, kind: "string?" })), ...wanted];
}

/**
 * The numbers of the columns that a reader cannot find by name. The header `id,id,id_2` gives `id`,
 * `id_2` and `id_2_3`, but a declared `id_2` is the third column. `names` are in the file's order.
 */
export function unclearPlaces(names: readonly string[]): Map<string, number> {
  const bases = names.map((it, at) => (it.endsWith(`_${at + 1}`) ? it.replace(/_\d+$/, "") : ""));
  const alike = Map.groupBy(names, looseName);
  const isTaken = (name: string) => bases.includes(name) || alike.get(looseName(name))!.length > 1;
  const stemOf = (name: string) => looseName(name).replace(/\d+$/, "");
  const stems = names.filter((it, at) => names.includes(bases[at]!) && isTaken(it)).map(stemOf);
  return new Map(names.flatMap((it, at) => (stems.includes(stemOf(it)) ? [[it, at + 1]] : [])));
}

/**
 * The kind of a column of CSV whose cells leave no doubt. Each trial of `findKinds` detects the
 * file's layout again, which a table of many columns would have to wait for.
 */
export function plainKind(cells: readonly string[]): string | undefined {
  const present = cells.filter((cell) => cell !== "");
  const mark = present.length < cells.length ? "?" : "";
  const are = (form: RegExp) => present.length > 0 && present.every((cell) => form.test(cell));
  if (are(/^-?(0|[1-9]\d{0,14})$/)) return `int${mark}`;
  if (are(/^\d{4}-\d\d-\d\d([T ]\d\d:\d\d:\d\d(\.\d{3})?Z?)?$/)) return `date${mark}`;
  // Three digits after a point may be thousands.
  const hasFraction = present.some((cell) => /\.(?!\d{3}$)\d*[1-9]/.test(cell));
  if (hasFraction && are(/^-?(0|[1-9]\d*)(\.\d+)?$/)) return `number${mark}`;
  // CAD-101 is a ticket, not a debt.
  const isText = are(/^[A-Z]+-\d+$/) || cells.some((cell) => isClearText(cell) || isCode(cell));
  if (!isText) return undefined;
  // Whether these words are empty cells depends on quotes, which are not known here.
  return cells.some((cell) => /^(|NULL|NA|\\N)$/.test(cell)) ? "string?" : "string";
}

/** A cell of a column that parses as booleans, if they may all be codes. */
export function possibleCode(cells: readonly string[]): string | undefined {
  const words = cells.map((it) => it.trim()).filter((it) => it !== "" && !isEmptyWord(it));
  const distinct = [...new Set(words.map((it) => it.toLowerCase()))].sort();
  const isPair = ["f,t", "n,y", "j,n"].includes(distinct.join());
  return !isPair && distinct.every((it) => /^[a-z]{1,2}$/.test(it)) ? words[0] : undefined;
}

/** A cell such as 3.10 beside 3.9. Numbers that end in zeros have fractions of one length. */
export function possibleVersion(cells: readonly string[]): string | undefined {
  const hasShort = cells.some((it) => /^\d+\.\d$/.test(it));
  const mayBeVersions = hasShort && !cells.some((it) => /^-|\.0\d/.test(it));
  return mayBeVersions ? cells.find((it) => /^\d+\.\d+0$/.test(it)) : undefined;
}

function isClearText(cell: string): boolean {
  const word = cell.trim().toLowerCase();
  if (!/^\p{L}/u.test(word) || word.startsWith("inf")) return false;
  // An amount may begin with a currency, and a date with its month.
  if (/\d/.test(word) && (isNumberOrDate(cell) || amountIn(cell) !== undefined)) return false;
  return !isEmptyWord(word) && !YES.has(word) && !NO.has(word);
}

/** Whether the cell has the right kind, but can be parsed in two ways. */
export function isAmbiguous({ message }: Pick<Error, "message">): boolean {
  return /\bSay (which|what)\b/.test(message);
}

/**
 * The columns as an option of the format: `{ id: "int", "Total (EUR)": "number" }`. `option` is the
 * text of another one.
 */
export function columnsCall(format: string, columns: readonly PeekedColumn[], option = ""): string {
  const fields = columns.map(({ name, kind, place }) => {
    const declared = place ? `{ column: ${place}, type: "${kind}" }` : `"${kind}"`;
    return `${propertyName(name)}: ${declared}`;
  });
  const line = `${format}({ columns: { ${fields.join(", ")} }${option && `, ${option}`} })`;
  if (line.length <= 80) return line;
  const lines = fields.map((field) => `    ${field},\n`).join("");
  return `${format}({\n  columns: {\n${lines}  },\n${option && `  ${option},\n`}})`;
}

/** Formats a property name for an object literal, in quotes unless it is an identifier. */
export function propertyName(name: string): string {
  if (name === "__proto__") return '["__proto__"]';
  return /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u.test(name) ? name : JSON.stringify(name);
}
