/** An input of `sheaf eval`: the call that reads it, and the fields of its records. */

import type { InputFile } from "../../api/input.ts";
import { usage } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { isCode, isEmptyWord } from "../../formats/csv/cells/cell-values.ts";
import { areDistinct, columnIndexes } from "../../formats/rows/columns.ts";
import { partitionTexts } from "../../formats/rows/partition-values.ts";
import { type DataType, isScalar } from "../../types/data-type.ts";
import { scalarOf } from "../../types/scalars.ts";
import { columnsCall, isAmbiguous, ROWS_TRIED } from "../peek/column-kinds.ts";
import { otherCsvTables, otherSheets, withLaterColumns } from "../peek/later-columns.ts";
import { partitionColumns, withAllFolders } from "../peek/partition-columns.ts";
import { filesToPeek, type NamedFindings, peekFile, SAMPLE_ROWS_MAX } from "../peek/peek-file.ts";
import {
  givenOptions,
  type PeekedColumn,
  type ReadFlags,
  suggestedKind,
} from "../peek/peeked-file.ts";
import {
  codeNote,
  type NoteOnUse,
  nanosNote,
  renameNote,
  strayNote,
  textNote,
  versionNote,
} from "./column-notes.ts";
import type { RecordShape, Shape } from "./shapes.ts";
import { cellShape } from "./value-mistakes.ts";

/** The names of fields that are nested deeper than this are not checked. */
const DEPTH_MAX = 5;
const UNFIT_CELL = /^Cannot read the row (.*?) of (.*?): the column (.*)/m;
const FINAL_GUESS =
  `Column types are inferred from the first ${ROWS_TRIED} records. A later cell of another ` +
  "type is a bad record: with --skip-bad-records or --detach, the run does not start again.";

type Declare = (columns: readonly PeekedColumn[]) => Pick<EvalInput, "call" | "record">;

export interface EvalInput {
  /** The function that reads it, such as `csv`. */
  readonly format: string;
  readonly call: string;
  readonly record: Shape;
  /** What only the user can decide, with an option of the format. */
  readonly question: string | undefined;
  /** Decisions that the user may not expect. */
  readonly notes?: readonly string[];
  /** The same, by column, for an expression that names the column. */
  readonly notesOnUse?: readonly NoteOnUse[];
  /** Set if the call declares columns: these, and how it would declare them with other kinds. */
  readonly declared?: { readonly columns: readonly PeekedColumn[]; readonly declare: Declare };
  /** The files of CSV whose kinds are guessed from the first records. */
  readonly guessedFiles?: readonly string[] | undefined;
  /** See `ReadFlags`. */
  readonly bigints?: boolean | undefined;
}

/**
 * The first file decides the format, and all files the columns. With `isFinal`, no failure
 * will correct a guess, so a column of whole numbers may have fractions, and a text may be empty.
 */
export async function evalInput(
  paths: readonly string[],
  cwd: string,
  isFinal: boolean,
  given: ReadFlags = {},
): Promise<EvalInput> {
  const files = await filesToPeek(paths, cwd);
  if (files[0] === undefined) {
    throw usage(`Cannot tell the format of ${paths.join(", ")}: there are only empty files.`);
  }
  const { name, format, call, columns, records, question } = await firstFindings(files, given);
  const options = givenOptions(format, given).text;
  const isWhole = files.length === 1 && name === files[0].name && records.length < ROWS_TRIED;
  if (format === "ndjson") {
    const record = shapeOf(records, isWhole ? undefined : name);
    const own = record && "fields" in record ? record : undefined;
    const inFolders = own ? partitionColumns(files).filter((it) => !hasField(own, it.name)) : [];
    if (inFolders.length === 0) return { format, call, question, record };
    const declare: Declare = (all) => ({
      call: columnsCall(format, all, "others: true"),
      record: { ...own, fields: new Map([...own!.fields, ...recordOf(all).fields]) },
    });
    return { format, question, ...declaring(inFolders, declare) };
  }
  if (format === "files") {
    const isPage = call === "files()";
    const what = isPage ? "a web page" : "neither a table nor a text file";
    const isExpected = isPage && /\.x?html?\b/i.test(name);
    const notes = isExpected ? [] : [`${name} is ${what}, so each file is one row.`];
    return { format, call, question, record: undefined, notes };
  }
  if (format === "parquet" || format === "arrow")
    return { format, question, ...declaring(columns!, (all) => declareTyped(format, all)) };
  if (format === "xlsx" && columns !== undefined) {
    const rows = records as Record<string, unknown>[];
    const { all: found, renamed } = withLaterColumns(columns, await otherSheets(files, given));
    // Other sheets may have another order, so no column is declared by its number.
    const all = found.map((it) =>
      isWhole ? { ...it, place: undefined } : guessedInSheet(it, isFinal),
    );
    // Later codes must contradict a column of numbers, and later columns must not be lost.
    const checks = isWhole ? "" : "leadingZeros: false, others: true";
    const declare: Declare = (each) => ({
      call: columnsCall(format, each, [options, checks].filter(Boolean).join(", ")),
      record: recordOf(each),
    });
    return {
      ...{ format, question, notes: isFinal && !isWhole ? [FINAL_GUESS] : [] },
      notesOnUse: [
        ...columns.flatMap((it) => textNote(it, rows)),
        ...Array.from(renamed, renameNote),
      ],
      guessedFiles: isWhole ? undefined : files.map(({ path }) => path),
      ...declaring(all, declare),
    };
  }
  if (format === "text") return { format, call, question, record: { kind: "line" } };
  if (columns === undefined || columns.length === 0 || !call.includes("columns:")) {
    return { format, call, question, record: undefined };
  }
  // A file without a header has numbers as names, which its call replaces.
  const suggested = columns.map((it) => ({ ...it, kind: suggestedKind(it) }));
  const hasHeader = call === columnsCall(format, suggested, options);
  const isGuess = !isWhole;
  const rows = records as Record<string, string>[];
  // The names of folders give columns too, and those of all files are known already.
  const folders = isGuess ? files.map(partitionTexts) : [];
  const notes: string[] = [];
  const later = hasHeader ? await otherCsvTables(columns, files) : [];
  const { all, renamed } = withLaterColumns(columns, later);
  const widened = withAllFolders(all, rows, files).map(({ name, kind: seen, possibleCode }) => {
    const field = hasHeader ? name : `column${name}`;
    const inFolders = folders.flatMap((texts) => texts.get(name) ?? []);
    notes.push(...codeNote(field, [...rows.map((row) => row[name] ?? ""), ...inFolders]));
    // As group keys, only integers lose their text, so codes such as +47 and 7E2 are not "int".
    const isSpelt = rows.some((row) => /^\+|\de/i.test(row[name] ?? ""));
    let kind = isSpelt || (isGuess && isFinal) ? seen.replace("int", "number") : seen;
    if (given.bigints && areLargeIntegers(rows, name)) kind = "bigint?";
    if (inFolders.some(isCode) && !kind.startsWith("string")) kind = "string?";
    // A value may be missing in a record that was not looked at. Texts of CSV stay required until
    // one is missing, so that a file with other columns is refused.
    const stays = isWhole || kind.endsWith("?") || (isGuess && !isFinal && kind === "string");
    return { name: field, kind: stays ? kind : `${kind}?`, spelt: "cell" as const, possibleCode };
  });
  if (isGuess && isFinal && widened.some(({ kind }) => kind !== "string?")) notes.push(FINAL_GUESS);
  const withFolders = [...rows, ...folders.map((it) => Object.fromEntries(it))];
  notes.push(...columns.flatMap((it) => nanosNote(it, rows)));
  return {
    ...{ format, question, notes, bigints: given.bigints },
    notesOnUse: [
      ...columns.flatMap((it) => [...strayNote(it, rows), ...versionNote(it, withFolders)]),
      ...Array.from(renamed, renameNote),
    ],
    guessedFiles: isGuess ? files.map(({ path }) => path) : undefined,
    ...declaring(widened, (each) => ({
      call: csvCall(each, isGuess, options),
      record: recordOf(each),
    })),
  };
}

/** In any spelling that the reader of JSON would take for this column. */
function hasField({ fields }: RecordShape, column: string): boolean {
  const names = [...fields.keys()].filter((name) => !areDistinct(name, column));
  return columnIndexes(column, names).length > 0;
}

/** A workbook's sample grows if a column has no value, since it would be taken for text. */
async function firstFindings(
  files: readonly InputFile[],
  given: ReadFlags,
): Promise<NamedFindings> {
  const first = await peekFile(files[0]!, { table: files, given });
  const rows = first.records as Record<string, unknown>[];
  const isEmpty = ({ name }: PeekedColumn) => rows.every((row) => row[name] === undefined);
  if (first.format !== "xlsx" || rows.length < ROWS_TRIED || !first.columns?.some(isEmpty))
    return first;
  // A later record may be one that the run refuses.
  return await peekFile(files[0]!, { table: files, given, rowsTried: SAMPLE_ROWS_MAX }).catch(
    () => first,
  );
}

function guessedInSheet({ name, kind }: PeekedColumn, isFinal: boolean): PeekedColumn {
  const seen = kind.replace("?", "");
  return { name, kind: `${isFinal && seen === "int" ? "number" : seen}?` };
}

function areLargeIntegers(rows: readonly Record<string, string>[], name: string): boolean {
  const cells = rows.map((row) => row[name] ?? "").filter((cell) => !isEmptyWord(cell));
  const isLarge = (cell: string) => !Number.isSafeInteger(Number(cell));
  return cells.every((cell) => /^(-?(0|[1-9]\d*))?$/.test(cell)) && cells.some(isLarge);
}

function declaring(columns: readonly PeekedColumn[], declare: Declare) {
  return { ...declare(columns), declared: { columns, declare } };
}

/** The input with these of its columns in other kinds, which are then final. */
export function retyped(input: EvalInput, kinds: ReadonlyMap<PeekedColumn, string>): EvalInput {
  if (input.declared === undefined) return input;
  const columns = input.declared.columns.map((it) =>
    kinds.has(it) ? { name: it.name, kind: `${kinds.get(it)}?` } : it,
  );
  return { ...input, ...declaring(columns, input.declared.declare) };
}

function declareTyped(format: string, columns: readonly PeekedColumn[]): ReturnType<Declare> {
  const sure = columns.filter(({ isUnsure }) => !isUnsure);
  // With `others`, the columns keep the file's order, also those whose names are integers.
  const hasOthers = sure.length < columns.length || columns.some(({ name }) => /^\d+$/.test(name));
  const call =
    sure.length === 0 ? `${format}()` : columnsCall(format, sure, hasOthers ? "others: true" : "");
  return { call, record: columns.length === 0 ? undefined : recordOf(columns) };
}

function recordOf(columns: readonly PeekedColumn[]): RecordShape {
  const shapeOf = (it: PeekedColumn) =>
    it.type?.kind === "struct" ? nestedShape(it.type) : cellShape(it);
  return { fields: new Map(columns.map((column) => [column.name, shapeOf(column)])) };
}

/** Within a struct, every integer of 64 bits is a bigint. */
function nestedShape(type: DataType): Shape {
  if (type.kind === "struct")
    return { fields: new Map(type.fields.map((it) => [it.name, nestedShape(it.type)])) };
  if (type.kind === "int" && type.bits === 64) return { kind: "bigint" };
  const kind = isScalar(type) ? scalarOf(type).family : undefined;
  return kind && { kind };
}

/** A later code such as 01067 must contradict a column of numbers, as any other text does. */
function csvCall(columns: readonly PeekedColumn[], isGuess: boolean, given: string): string {
  const arePlain = columns.every(
    ({ name, kind }) => kind.startsWith("string") && !/^\d+$/.test(name),
  );
  const options = isGuess ? "leadingZeros: false, keepText: true" : "keepText: true";
  return columnsCall("csv", columns, [given, arePlain ? "" : options].filter(Boolean).join(", "));
}

/**
 * If a run has failed because a later cell is not of its column's guessed kind: the input with a
 * kind that takes the cell, and a sentence that says so. A kind gets wider at most twice.
 */
export function mendGuess(input: EvalInput, failure: string) {
  const [paths = [], columns = []] = [input.guessedFiles, input.declared?.columns];
  const [, where, path = "", rest = ""] = UNFIT_CELL.exec(failure) ?? [];
  const column = columns.find(({ name }) => rest.startsWith(`"${name}" is `));
  if (column === undefined || column.kind === "string?") return undefined;
  if (!paths.includes(path) || isAmbiguous({ message: rest })) return undefined;
  const isNumber = column.kind.startsWith("int") && /not an integer|column as "number"/.test(rest);
  const hasTime = column.kind.startsWith("day") && rest.includes("midnight");
  const isLarge = input.bigints && rest.includes('Read the column as "bigint"');
  const kind = isNumber ? "number" : hasTime ? "date" : isLarge ? "bigint" : "string";
  const wider = columns.map((each) =>
    each === column ? { ...each, kind: `${kind}?`, possibleCode: undefined } : each,
  );
  const [why, read] =
    column.kind === "string"
      ? ["is empty", "string?"]
      : rest.includes("which begins with a zero")
        ? ["begins with a zero", kind]
        : [`is not of type "${column.kind.replace("?", "")}"`, kind];
  return {
    input: { ...input, ...declaring(wider, input.declared!.declare) },
    note:
      `The column ${show(column.name)} ${why} ${where} of ${path}. ` +
      `The run starts again, and reads it as "${read}".`,
  };
}

/** The fields that these values have, if those that are present are all objects. */
function shapeOf(values: readonly unknown[], sampleOf: string | undefined, depth = 0): Shape {
  const present = values.filter((value) => value !== null);
  const kind = (["string", "number"] as const).find((it) =>
    present.every((value) => typeof value === it),
  );
  if (kind !== undefined && present.length > 0) return { kind, isSample: true };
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
