/**
 * The formats that `sheaf peek` knows. Each one checks whether a file has its format, and says how
 * a job reads the file. To add one, write its function here and name it in `FORMATS`.
 */

import { detectEncoding } from "../../files/encodings/detect-encoding.ts";
import { withoutQuery } from "../../files/read/content-kind.ts";
import { unreadableKindOf } from "../../files/read/unreadable-kind.ts";
import { csv } from "../../formats/csv/csv.ts";
import { ndjson } from "../../formats/json/ndjson.ts";
import { parquet } from "../../formats/parquet/parquet.ts";
import { text } from "../../formats/text/text.ts";
import { warc } from "../../formats/warc/warc.ts";
import { files } from "../../formats/whole-files/files.ts";
import {
  columnsCall,
  findKinds,
  plainKind,
  possibleCode,
  propertyName,
  unclearPlaces,
  withRepeated,
} from "./column-kinds.ts";
import {
  type Findings,
  firstRecords,
  givenOptions,
  type PeekedColumn,
  type PeekedFile,
  type PeekFormat,
  suggestedKind,
  triedRecords,
} from "./peeked-file.ts";

/** The first one that accepts a file is used. The last one accepts any file. */
export const FORMATS: readonly PeekFormat[] = [
  peekParquet,
  peekArrow,
  peekWorkbook,
  peekWarc,
  peekJson,
  peekPage,
  peekCsv,
  peekText,
  peekBytes,
];

/** Whether a file is a Parquet file, which is never decompressed as a whole. */
export function isParquet(head: Buffer): boolean {
  return head.toString("latin1", 0, 4) === "PAR1";
}

async function peekParquet(peeked: PeekedFile): Promise<Findings | undefined> {
  if (!isParquet(peeked.head)) return undefined;
  const { file, table } = peeked;
  const records = table ? [] : await firstRecords(parquet(), peeked, peeked.rowsTried);
  const { parquetColumns } = await import("./parquet-columns.ts");
  const columns = await parquetColumns(peeked, table ?? [file]);
  return { format: "parquet", facts: [], columns, records, call: columnsCall("parquet", columns) };
}

async function peekArrow(peeked: PeekedFile): Promise<Findings | undefined> {
  // A stream begins with the size of its schema, which is a multiple of 8.
  const isArrow = /^(4152524f57310000|ffffffff.[08]....00)/.test(peeked.head.toString("hex", 0, 8));
  return isArrow ? await (await import("./arrow-columns.ts")).arrowFindings(peeked) : undefined;
}

/** Whether a file is a workbook, or is named like one. `xlsx()` says why it cannot read some. */
export function isWorkbook(name: string, head: Buffer): boolean {
  if (!/^(504b0304|d0cf11e0)/.test(head.toString("hex", 0, 4))) return false;
  return (
    /\.(xls[xmb]?|xlt[xm]|ods)$/i.test(withoutQuery(name)) ||
    /^PK.*\0xl\/(work|_rels)/s.test(head.toString("latin1"))
  );
}

async function peekWorkbook(peeked: PeekedFile): Promise<Findings | undefined> {
  if (!isWorkbook(peeked.name, peeked.head)) return undefined;
  return await (await import("./sheet-columns.ts")).workbookFindings(peeked);
}

async function peekWarc(peeked: PeekedFile): Promise<Findings | undefined> {
  if (!peeked.head.toString("latin1", 0, 5).startsWith("WARC/")) return undefined;
  const records = await firstRecords(warc(), peeked, 20);
  const shown = (records as { type: string; url: string; contentType: string }[]).map(
    ({ type, url, contentType }) => ({ type, url, contentType }),
  );
  const columns = ["type", "url", "contentType"].map((name) => ({ name, kind: "string" }));
  const isCrawl = shown.some(({ type }) => type === "response");
  const call = isCrawl ? 'warc({ types: ["response"] })' : "warc()";
  const after = '.select("type", "url", "contentType")';
  return { format: "warc", facts: [], columns, records: shown, call, after };
}

async function peekJson(peeked: PeekedFile): Promise<Findings | undefined> {
  if (!/^\ufeff?\s*[[{]/.test(peeked.head.toString("utf8", 0, 4096))) return undefined;
  const records = await jsonRecords(peeked);
  if (records instanceof Error) {
    if (!records.message.includes("ndjson({")) return undefined;
    return {
      format: "ndjson",
      facts: [],
      records: [],
      call: "ndjson()",
      question: records.message,
    };
  }
  const areObjects = records.every((record) => typeof record === "object" && record !== null);
  const names = areObjects
    ? [...new Set(records.flatMap((each) => Object.keys(each as object)))]
    : [];
  const columns = names.map((name) => {
    const values = (records as Record<string, unknown>[]).filter((each) =>
      Object.hasOwn(each, name),
    );
    return { name, kind: typeText(values.map((each) => each[name])) };
  });
  const line = `ndjson<${typeText(records)}>()`;
  const fields = columns.map(({ name, kind }) => {
    const isAlways = records.every((record) => Object.hasOwn(record as object, name));
    return `  ${propertyName(name)}${isAlways ? "" : "?"}: ${kind};\n`;
  });
  const call = line.length <= 80 || !areObjects ? line : `ndjson<{\n${fields.join("")}}>()`;
  return { format: "ndjson", facts: [], ...(areObjects && { columns }), records, call };
}

/** A few broken lines do not make a file plain text. The run names or skips them. */
async function jsonRecords(peeked: PeekedFile): Promise<unknown[] | Error> {
  const strict = await triedRecords(() => ndjson(), peeked, peeked.rowsTried);
  if (!(strict instanceof Error) || strict.message.includes("ndjson({")) return strict;
  let bad = 0;
  const good = await firstRecords(
    ndjson(),
    peeked,
    peeked.rowsTried,
    () => ++bad < peeked.rowsTried,
  ).catch(() => []);
  const isNamed = /\.(nd)?jsonl?(\.\w+)?$/i.test(withoutQuery(peeked.name));
  return good.length > (isNamed ? 0 : 10 * bad) ? good : strict;
}

async function peekPage(peeked: PeekedFile): Promise<Findings | undefined> {
  if (!/^\ufeff?\s*(<!doctype html|<html)/i.test(peeked.head.toString("latin1", 0, 4096))) {
    return undefined;
  }
  const [page = ""] = (await firstRecords(files(), peeked, 1)) as string[];
  return { format: "files", facts: ["a page"], records: page.split("\n"), call: "files()" };
}

async function peekCsv(peeked: PeekedFile): Promise<Findings | undefined> {
  const { options, text: option } = givenOptions("csv", peeked.given);
  const format = csv(options);
  const { file, name, head } = peeked;
  let description: string;
  try {
    description = await format.inspect!({ ...file, name }, head);
  } catch (error) {
    // Only the job can decide some questions, for example whether a table has a header.
    const { message } = error as Error;
    if (!isTableName(name) || !message.includes("csv({")) return undefined;
    return { format: "csv", facts: [], records: [], call: "csv()", question: message };
  }
  const facts = description.slice(name.length + 2).split(", ");
  const records = await triedRecords(() => format, peeked, peeked.rowsTried);
  if (records instanceof Error) {
    if (!isTableName(name)) return undefined;
    return { format: "csv", facts, records: [], call: "csv()", question: records.message };
  }
  const isOneColumn = facts.includes("one column");
  if (!isTableName(name) && (isOneColumn || records.length < 2)) return undefined;
  // The lines of a web server's log have equally many spaces, but the time in brackets is no cell.
  const isSpaced = facts.includes('" " between fields') && facts.includes("no header");
  const isLog = isSpaced && /^.* \[|^\[/.test(head.toString("latin1", 0, 4096));
  if (!isTableName(name) && isLog) return undefined;
  const names = Object.keys((records[0] as object | undefined) ?? {});
  // Without a header, a job names the columns in their order.
  const hasNames = !facts.includes("no header");
  // An object has the names that are integers first.
  const schema =
    hasNames && names.some((it) => /^\d+$/.test(it)) && (await format.schemaOf!([file]));
  const places = unclearPlaces(
    schema && schema.kind === "struct" ? schema.fields.map((it) => it.name) : names,
  );
  const kinds = ["int", "number", "date", "boolean", "string"];
  const reading = (wanted: readonly PeekedColumn[]) => {
    const columns = withRepeated(wanted, names).map(({ name, kind }) => {
      const column = places.get(name) ?? (hasNames ? name : Number(name));
      return [name, { column, type: kind as "string" }] as const;
    });
    return csv({ ...options, columns: Object.fromEntries(columns) });
  };
  const cellsOf = (name: string) =>
    (records as Record<string, string>[]).map((row) => row[name] ?? "");
  let plain = names.flatMap((name) => {
    const kind = plainKind(cellsOf(name));
    return kind === undefined ? [] : { name, kind };
  });
  // A date may not exist, and other cells may change how a fraction is read.
  const isInDoubt = plain.some(({ kind }) => /^(date|number)/.test(kind));
  if (
    isInDoubt &&
    (await triedRecords(() => reading(plain), peeked, peeked.rowsTried)) instanceof Error
  )
    plain = plain.filter(({ kind }) => kind.startsWith("string"));
  const others = names.filter((name) => !plain.some((column) => column.name === name));
  const tried = await findKinds(peeked, others, kinds, (name, kind) => reading([{ name, kind }]));
  const found = [...plain, ...tried.columns];
  const columns: PeekedColumn[] = names
    .map((name) => ({ ...found.find((column) => column.name === name)!, place: places.get(name) }))
    .map((it) =>
      it.kind.startsWith("boolean") ? { ...it, possibleCode: possibleCode(cellsOf(it.name)) } : it,
    );
  const { question } = tried;
  const named = columns.map((it) => ({
    name: hasNames ? it.name : `column${it.name}`,
    kind: suggestedKind(it),
    place: it.place,
  }));
  return {
    format: "csv",
    facts,
    columns,
    records,
    call: columnsCall("csv", named, option),
    question,
  };
}

function isTableName(name: string): boolean {
  return /\.(csv|tsv|tab)(\.[a-z0-9]+)?$/i.test(withoutQuery(name));
}

async function peekText(peeked: PeekedFile): Promise<Findings | undefined> {
  const { encoding: known, likely } = await detectEncoding(peeked.head);
  const encoding = known ?? likely;
  if (known?.startsWith("utf-16") !== true && peeked.head.includes(0)) return undefined;
  const option =
    encoding === undefined || /^utf-(8|16)/.test(encoding) ? "" : `{ encoding: "${encoding}" }`;
  const format = () => text(option === "" ? {} : { encoding: encoding as "latin1" });
  const records = await triedRecords(format, peeked, peeked.rowsTried);
  if (records instanceof Error) return undefined;
  return {
    format: "text",
    facts: [encoding ?? "no known encoding"],
    records,
    call: `text(${option})`,
  };
}

/** These beginnings tell a format only in a file that is known not to be text. */
const BINARY_TABLES = [
  [/^ORC/, "an ORC file"],
  [/^.{8}DUCK/s, "a DuckDB database"],
] as const;

async function peekBytes({ name, head }: PeekedFile): Promise<Findings> {
  const bytes = head.toString("hex", 0, 16).replace(/..(?=.)/g, "$& ");
  const known = BINARY_TABLES.find(([start]) => start.test(head.toString("latin1", 0, 12)))?.[1];
  const { format = known, advice = "Convert it to Parquet first" } = unreadableKindOf(head) ?? {};
  // A document is one record, but a table in another format would be miscounted as one.
  const isTable = format !== undefined && !/document|archive|packed/.test(format);
  const question = isTable
    ? `${name} is ${format}, which Sheaf cannot read. ${advice}.`
    : undefined;
  const call = 'files({ as: "bytes" })';
  return { format: "files", facts: ["binary"], records: [bytes], call, question };
}

const DEPTH_MAX = 5;

/**
 * The TypeScript type of values, as text: `{ id: number; tags: string[]; note?: string }`.
 */
function typeText(values: readonly unknown[], depth = 0): string {
  const types = new Set<string>();
  const objects: object[] = [];
  const elements: unknown[] = [];
  let hasArrays = false;
  for (const value of values) {
    if (Array.isArray(value)) {
      hasArrays = true;
      for (const element of value) elements.push(element);
    } else if (typeof value === "object" && value !== null) objects.push(value);
    else types.add(value === null ? "null" : typeof value);
  }
  if (objects.length > 0) types.add(objectType(objects, depth));
  if (hasArrays) types.add(arrayType(elements, depth));
  return types.size === 0 ? "unknown" : [...types].sort(nullLast).join(" | ");
}

function objectType(objects: readonly object[], depth: number): string {
  const fields = new Map<string, unknown[]>();
  for (const object of objects) {
    for (const [name, value] of Object.entries(object)) {
      const known = fields.get(name);
      if (known === undefined) fields.set(name, [value]);
      else known.push(value);
    }
  }
  if (fields.size === 0 || depth >= DEPTH_MAX) return "object";
  const texts = [...fields].map(([name, values]) => {
    const mark = values.length < objects.length ? "?" : "";
    return `${propertyName(name)}${mark}: ${typeText(values, depth + 1)}`;
  });
  return `{ ${texts.join("; ")} }`;
}

function arrayType(elements: readonly unknown[], depth: number): string {
  const type = typeText(elements, depth + 1);
  return type.includes(" | ") ? `(${type})[]` : `${type}[]`;
}

function nullLast(a: string, b: string): number {
  return Number(a === "null") - Number(b === "null");
}
