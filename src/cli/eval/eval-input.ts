/** An input of `sheaf eval`: the call that reads it, and the fields of its records. */

import { usage } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { isCode } from "../../formats/csv/cells/cell-values.ts";
import { partitionTexts } from "../../formats/rows/partition-values.ts";
import { columnsCall, isAmbiguous, ROWS_TRIED } from "../peek/column-kinds.ts";
import { filesToPeek, peekFile } from "../peek/peek-file.ts";
import type { PeekedColumn } from "../peek/peeked-file.ts";
import type { Shape } from "./expression-names.ts";
import { cellShape } from "./value-mistakes.ts";

/** The names of fields that are nested deeper than this are not checked. */
const DEPTH_MAX = 5;
const UNFIT_CELL = /^Cannot read the row (.*?) of (.*?): the column (.*)/m;
const FINAL_GUESS =
  `The kinds of the columns are those of the first ${ROWS_TRIED} records. A later cell of another ` +
  "kind is a bad record: with --skip-bad-records or --detach, the run does not start again.";

export interface EvalInput {
  /** The function that reads it, such as `csv`. */
  readonly format: string;
  readonly call: string;
  readonly record: Shape;
  /** What only the user can decide, with an option of the format. */
  readonly question: string | undefined;
  /** Decisions that the user may not expect. */
  readonly notes?: readonly string[];
  /** Set for CSV whose kinds are guessed from its first records. */
  readonly guess?: { readonly paths: readonly string[]; readonly columns: readonly PeekedColumn[] };
}

/**
 * The first file decides, as the files of one input have one format. With `isFinal`, no failure
 * will correct a guess, so a column of whole numbers may have fractions, and a text may be empty.
 */
export async function evalInput(
  paths: readonly string[],
  cwd: string,
  isFinal: boolean,
): Promise<EvalInput> {
  const files = await filesToPeek(paths, cwd);
  if (files[0] === undefined) {
    throw usage(`Cannot tell the format of ${paths.join(", ")}: there are only empty files.`);
  }
  const { name, format, call, columns, records, question } = await peekFile(files[0]);
  const isWhole = files.length === 1 && name === files[0].name && records.length < ROWS_TRIED;
  if (format === "ndjson") {
    return { format, call, question, record: shapeOf(records, isWhole ? undefined : name) };
  }
  if (format === "text") return { format, call, question, record: { kind: "line" } };
  if (columns === undefined || columns.length === 0 || !call.includes("columns:")) {
    return { format, call, question, record: undefined };
  }
  // A file without a header has numbers as names, which its call replaces.
  const hasHeader = call === columnsCall(format, columns);
  const isGuess = format === "csv" && !isWhole;
  const rows = (format === "csv" ? records : []) as Record<string, string>[];
  // The names of folders give columns too, and those of all files are known already.
  const folders = isGuess ? files.map(partitionTexts) : [];
  const notes: string[] = [];
  const widened = columns.map(({ name, kind: seen }) => {
    const field = hasHeader ? name : `column${name}`;
    const inFolders = folders.flatMap((texts) => texts.get(name) ?? []);
    notes.push(...codeNote(field, [...rows.map((row) => row[name] ?? ""), ...inFolders]));
    let kind = isGuess && isFinal ? seen.replace("int", "number") : seen;
    if (inFolders.some(isCode) && !kind.startsWith("string")) kind = "string?";
    // A value may be missing in a record that was not looked at. Texts of CSV stay required until
    // one is missing, so that a file with other columns is refused.
    const stays = isWhole || kind.endsWith("?") || (isGuess && !isFinal && kind === "string");
    return { name: field, kind: stays ? kind : `${kind}?` };
  });
  const record = recordOf(widened);
  if (!isGuess) return { format, call: columnsCall(format, widened), question, notes, record };
  if (isFinal && widened.some(({ kind }) => kind !== "string?")) notes.push(FINAL_GUESS);
  const guess = { paths: files.map(({ path }) => path), columns: widened };
  return { format, call: guessedCall(widened), question, notes, record, guess };
}

function recordOf(columns: readonly PeekedColumn[]): Shape {
  return { fields: new Map(columns.map(({ name, kind }) => [name, cellShape(kind)])) };
}

/** A later code such as 01067 must contradict a column of numbers, as any other text does. */
function guessedCall(columns: readonly PeekedColumn[]): string {
  const areTexts = columns.every(({ kind }) => kind.startsWith("string"));
  return columnsCall("csv", columns, areTexts ? "" : "leadingZeros: false");
}

/** Says why a column that has only numbers is read as text. */
function codeNote(name: string, cells: readonly string[]): string[] {
  const code = cells.find(isCode);
  if (code === undefined || !cells.every((cell) => /^[-\s'\d.]*$/.test(cell))) return [];
  return [`The column ${show(name)} is read as text, because ${show(code)} begins with a zero.`];
}

/**
 * If a run has failed because a later cell is not of its column's guessed kind: the input with a
 * kind that takes the cell, and a sentence that says so. A kind gets wider at most twice.
 */
export function mendGuess(input: EvalInput, failure: string) {
  const { paths = [], columns = [] } = input.guess ?? {};
  const [, where, path = "", rest = ""] = UNFIT_CELL.exec(failure) ?? [];
  const column = columns.find(({ name }) => rest.startsWith(`"${name}" is `));
  if (column === undefined || column.kind === "string?") return undefined;
  if (!paths.includes(path) || isAmbiguous({ message: rest })) return undefined;
  const isFraction = column.kind.startsWith("int") && rest.includes("no whole number");
  const kind = isFraction ? "number" : "string";
  const wider = columns.map((each) => (each === column ? { ...each, kind: `${kind}?` } : each));
  const [why, read] =
    column.kind === "string"
      ? ["is empty", "string?"]
      : rest.includes("which begins with a zero")
        ? ["begins with a zero", kind]
        : [`is no "${column.kind.replace("?", "")}"`, kind];
  const guess = { paths, columns: wider };
  return {
    input: { ...input, call: guessedCall(wider), record: recordOf(wider), guess },
    note:
      `The column ${show(column.name)} ${why} ${where} of ${path}. ` +
      `The run starts again, and reads it as "${read}".`,
  };
}

/** The fields that these values have, if those that are present are all objects. */
function shapeOf(values: readonly unknown[], sampleOf: string | undefined, depth = 0): Shape {
  const present = values.filter((value) => value !== null);
  const areObjects = present.every((value) => typeof value === "object" && !Array.isArray(value));
  if (present.length === 0 || !areObjects || depth > DEPTH_MAX) return undefined;
  const fields = new Map<string, unknown[]>();
  for (const [name, value] of present.flatMap((each) => Object.entries(each as object))) {
    if (!fields.has(name)) fields.set(name, []);
    fields.get(name)!.push(value);
  }
  const shapes = [...fields].map(
    ([name, all]) => [name, shapeOf(all, sampleOf, depth + 1)] as const,
  );
  return { fields: new Map(shapes), sampleOf };
}
