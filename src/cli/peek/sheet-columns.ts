/** Finds the columns of a workbook's table, and their types from the cells of its first rows. */

import type { InputFile } from "../../api/input.ts";
import { messageOf } from "../../base/error.ts";
import { findTables } from "../../formats/xlsx/sheet-table.ts";
import { Workbook } from "../../formats/xlsx/workbook.ts";
import { xlsx } from "../../formats/xlsx/xlsx.ts";
import { xlsxSettings } from "../../formats/xlsx/xlsx-options.ts";
import { SheetQuestion } from "../../formats/xlsx/xlsx-settings.ts";
import { DAY_MS } from "../../types/times.ts";
import { columnsCall, findKinds, unclearPlaces, withRepeated } from "./column-kinds.ts";
import {
  type Findings,
  firstRecords,
  givenOptions,
  type PeekedFile,
  type ReadFlags,
} from "./peeked-file.ts";

export async function workbookFindings(peeked: PeekedFile): Promise<Findings> {
  const { file, name, rowsTried } = peeked;
  const { options: chosen, text: option } = givenOptions("xlsx", peeked.given);
  const plain = { format: "xlsx", call: `xlsx(${option && `{ ${option} }`})` };
  const format = xlsx(chosen);
  let [facts, records] = [[] as string[], [] as Record<string, unknown>[]];
  try {
    facts = [(await format.inspect!(file, peeked.head)).slice(name.length + 2)];
    // A bad cell matters only to a job that reads its column.
    let bad = 0;
    records = (await firstRecords(format, peeked, rowsTried, () => ++bad < rowsTried)) as [];
    if (records.length === 0) await firstRecords(format, peeked, 1);
  } catch (error) {
    // Only the job can decide some questions, such as which sheet to read.
    if (!messageOf(error).includes("xlsx({")) throw error;
    const sheets = error instanceof SheetQuestion ? error.sheets : undefined;
    return { ...plain, facts, records: [], question: messageOf(error), sheets };
  }
  const schema = await format.schemaOf!([file]);
  const names = schema.kind === "struct" ? schema.fields.map((it) => it.name) : [];
  if (names.length === 0) return { ...plain, facts, records };
  const hasHeader = !facts[0]!.includes(", no header");
  const kinds = new Map(names.map((it) => [it, storedKind(records.map((row) => row[it]))]));
  const mixed = names.filter((it) => kinds.get(it) === undefined);
  const places = unclearPlaces(names);
  const tried = await findKinds(peeked, mixed, MIXED_KINDS, (name, kind) => {
    const columns = withRepeated([{ name, kind }], names).map((it) => [
      it.name === name ? "value" : it.name,
      { column: places.get(it.name) ?? (hasHeader ? it.name : Number(it.name)), type: it.kind },
    ]);
    return xlsx({ ...chosen, columns: Object.fromEntries(columns) });
  });
  for (const it of tried.columns) kinds.set(it.name, it.kind);
  const columns = names.map((it) => ({
    name: hasHeader ? it : `column${it}`,
    kind: kinds.get(it)!,
    place: places.get(it),
  }));
  const shown = records.map((row) =>
    Object.fromEntries(names.map((it, at) => [columns[at]!.name, row[it]])),
  );
  const call = columnsCall("xlsx", columns, option);
  return { format: "xlsx", facts, columns, records: shown, call, question: tried.question };
}

/** The names of the columns as one text, for each sheet that is read. */
export async function headersOf(
  file: InputFile,
  given: ReadFlags,
): Promise<[sheet: string, header: string][]> {
  const settings = xlsxSettings(givenOptions("xlsx", given).options);
  const { tables } = await findTables(await Workbook.open(file), settings);
  return tables.map(({ sheet, layout }) => [sheet.name, layout.names.join("\n")]);
}

const MIXED_KINDS = ["int", "number", "day", "date", "boolean", "string"];

/** Undefined if the cells differ in type, as where some numbers are stored as text. */
function storedKind(cells: readonly unknown[]): string | undefined {
  const present = cells.filter((cell) => cell !== undefined);
  const mark = present.length < cells.length || present.length === 0 ? "?" : "";
  const types = new Set(present.map((cell) => typeof cell));
  const [type = "string"] = types;
  if (types.size > 1) {
    // As a number, a code such as 01067 would lose its zero, and 10:30:00 would be 0.4375.
    const isText = (cell: unknown) => /^(0\d+$|-?\d+:\d\d)/.test(String(cell));
    return present.some(isText) ? `string${mark}` : undefined;
  }
  if (type === "number") return (present.every(Number.isSafeInteger) ? "int" : "number") + mark;
  if (type !== "object") return type + mark;
  return (present.every((date) => Number(date) % DAY_MS === 0) ? "day" : "date") + mark;
}
