/**
 * The types for a file that `sheaf peek` inspects, and for the result. Records are read with a
 * job's own readers, so the command shows exactly the records that `map` would get.
 */

import type { InputFile, InputFormat } from "../../api/input.ts";
import { asStored } from "../../api/input.ts";
import { keepRecord } from "../../api/keep-record.ts";
import { messageOf, SheafError, usage } from "../../base/error.ts";
import { openReader } from "../../engine/task/read/open-reader.ts";
import type { DataType } from "../../types/data-type.ts";

/** A file, and its first bytes after decompression. */
export interface PeekedFile {
  readonly file: InputFile;
  /** The file's name or, for an archive, the name of its first file. */
  readonly name: string;
  readonly head: Buffer;
  /** Set if it stands for a table: all files, of which it is the first. No records are shown. */
  readonly table?: readonly InputFile[] | undefined;
  readonly given?: ReadFlags | undefined;
  /** How many records are read to infer the types. */
  readonly rowsTried: number;
}

/** The flags that answer what a file leaves open. */
export interface ReadFlags {
  readonly sheet?: string;
  readonly header?: boolean;
  /** For `--stats`. Otherwise integers beyond 2^53 in text are strings, since most are ids. */
  readonly bigints?: boolean;
}

/** The options of a format that the flags give, and their TypeScript. */
export function givenOptions(format: string, { sheet, header }: ReadFlags = {}) {
  const options = {
    ...(sheet !== undefined && format === "xlsx" && { sheet: sheetOption(sheet) }),
    ...(header !== undefined && { header }),
  };
  const texts = Object.entries(options).map(
    ([name, it]) => `${name}: ${it instanceof RegExp ? it : JSON.stringify(it)}`,
  );
  return { options, text: texts.join(", ") };
}

/** The name of a sheet cannot have a slash, so `/^Sales/` is a pattern. */
function sheetOption(sheet: string): string | RegExp {
  const [, source, flags] = /^\/(.+)\/(i?)$/.exec(sheet) ?? [];
  try {
    return source === undefined ? sheet : new RegExp(source, flags);
  } catch (error) {
    throw usage(`Cannot use --sheet ${sheet}: ${messageOf(error)}.`);
  }
}

/** The result of inspecting a file. */
export interface Findings {
  /** The function that reads the file, such as `csv`, which the job imports. */
  readonly format: string;
  /** Short descriptions of the file, such as its encoding. */
  readonly facts: readonly string[];
  /** The columns of the records, if they have any. */
  readonly columns?: readonly PeekedColumn[];
  /** The first records. If the file has columns, they are objects. */
  readonly records: readonly unknown[];
  /** The TypeScript that reads the file: `csv({ columns: { id: "int" } })`. */
  readonly call: string;
  /** What follows `from()`, if the records are no plain data: `.select("url")`. */
  readonly after?: string;
  /** A message that asks for an option, if the file is ambiguous. */
  readonly question?: string | undefined;
  /** If the question is which sheet to read: the visible ones that have values. */
  readonly sheets?: readonly string[] | undefined;
}

export interface PeekedColumn {
  readonly name: string;
  /** The kind, as the options of the format name it. */
  readonly kind: string;
  /** Its number, from 1, if its name would find another column or several. */
  readonly place?: number | undefined;
  /** The type that the files state. */
  readonly type?: DataType;
  /** Set if the kind fits the first rows, but later ones may need the column undeclared. */
  readonly isUnsure?: boolean;
  /** Where its values stand as text, if its kind is inferred from that. */
  readonly spelt?: "cell" | "folder";
  /** Its distinct values, as the names of folders spell them. */
  readonly folders?: readonly string[];
  /** Set if `sheaf eval` writes these names, not the values, to an output of text such as JSON. */
  readonly isCopiedAsText?: boolean;
  /** A cell such as NO, if the kind is boolean but all cells may be codes. */
  readonly possibleCode?: string | undefined;
}

/** Codes such as NO and SI stay strings, unless the user declares them as booleans. */
export function suggestedKind({ kind, possibleCode }: PeekedColumn): string {
  return possibleCode === undefined ? kind : kind.replace("boolean", "string");
}

/** Returns undefined for a file of another format. */
export type PeekFormat = (peeked: PeekedFile) => Promise<Findings | undefined>;

/** The first records of a file. Throws for a bad record, unless `maySkip` agrees. */
export async function firstRecords(
  format: InputFormat<unknown, unknown>,
  { file }: Pick<PeekedFile, "file">,
  count: number,
  maySkip?: () => boolean,
): Promise<unknown[]> {
  const segments = [
    { file: format.takesStored ? asStored(file) : file, start: 0, end: file.sizeBytes },
  ];
  const reader = openReader(format, { index: 0, segments, sizeBytes: file.sizeBytes });
  const records: unknown[] = [];
  const next = (): boolean => {
    try {
      return reader.next();
    } catch (error) {
      if (error instanceof SheafError && error.code === "RECORD_INVALID" && maySkip?.())
        return next();
      throw error;
    }
  };
  try {
    while (records.length < count && (await reader.fill())) {
      while (records.length < count && next()) records.push(keepRecord(reader.value));
    }
  } finally {
    reader.close();
  }
  return records;
}

/** Like `firstRecords`, but returns the error if the format refuses the file. */
export async function triedRecords(
  format: () => InputFormat<unknown, unknown>,
  peeked: Pick<PeekedFile, "file">,
  count: number,
): Promise<unknown[] | Error> {
  try {
    return await firstRecords(format(), peeked, count);
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}
