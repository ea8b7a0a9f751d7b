/** The schema of a table of Parquet files: the union of their footers, folders and Delta logs. */

import { contentKey, type InputFile, type LoggedTable } from "../../api/input.ts";
import type { FileStatistics } from "../../api/scan.ts";
import { needsNanos } from "../../base/fine-date.ts";
import { inParallel } from "../../base/in-parallel.ts";
import { isBroken } from "../../files/read/checked-file.ts";
import { READING } from "../../files/read/open-source.ts";
import {
  type DataType,
  type Field,
  hasDuration,
  isComplete,
  isScalar,
  isWideDecimal,
  nullable,
  required,
  STRING,
  structOf,
  UNKNOWN,
} from "../../types/data-type.ts";
import { scalarOf } from "../../types/scalars.ts";
import { type TypeName, typeName, typeNamed } from "../../types/type-names.ts";
import { unify } from "../../types/unify.ts";
import { columnIndexes, declaredType } from "../rows/columns.ts";
import { GEO, withGeoEntries } from "./geo-metadata.ts";
import { type FileColumns, fieldsOf, selectedFields } from "./parquet-fields.ts";
import { type ParquetField, ParquetFile } from "./parquet-file.ts";
import { ARROW_SCHEMA, type FileSchema } from "./parquet-metadata.ts";
import { dataTypeOf } from "./parquet-schema.ts";
import type { Selection } from "./selection.ts";
import { SeenScales } from "./values/seen-scales.ts";

const FOOTERS_AT_ONCE = 16;
const NULL: DataType = { kind: "null" };

type FolderField = Extract<ParquetField, { column: undefined }>;

/** By the `wanted` of a selection: the `folderFields` of the files of its latest schema. */
const inFolders = new WeakMap<object, Map<string, readonly FolderField[]>>();

/** The fields whose values come from a file's folders. Only its footer shows that no column wins. */
export async function folderFields(
  file: InputFile,
  selection: Selection,
): Promise<readonly FolderField[]> {
  const known = inFolders.get(selection.wanted)?.get(folderKey(file));
  if (known !== undefined) return known;
  return (await fieldsOf(file, await ParquetFile.open(file, READING), selection)).filter(
    isInFolder,
  );
}

function isInFolder(field: ParquetField): field is FolderField {
  return field.column === undefined && field.isInFolder;
}

function folderKey(file: InputFile): string {
  return `${contentKey(file)}\0${file.name}\0${file.partition}`;
}

/** The schema of the records that a selection gives; `unknown` if no file can be read. */
export function tableSchema(
  files: readonly InputFile[],
  selection: Selection,
  logs: ReadonlyMap<InputFile, LoggedTable> | undefined,
  onFooter?: (file: ParquetFile) => void,
): Promise<DataType> {
  const seen = new Set<InputFile>();
  return unitedSchema(files, selection, logs, async (file) => {
    const parquet = await ParquetFile.open(file, READING);
    if (!seen.has(file)) onFooter?.(parquet);
    seen.add(file);
    return parquet;
  });
}

export async function unitedSchema(
  files: readonly InputFile[],
  selection: Selection,
  logs: ReadonlyMap<InputFile, LoggedTable> | undefined,
  open: (file: InputFile) => Promise<FileColumns>,
): Promise<DataType> {
  // Most files have the same schema, of which one copy is kept.
  const distinct = new Map<string, DataType>();
  const shared = (schema: DataType): DataType => {
    const key = JSON.stringify(schema);
    if (!distinct.has(key)) distinct.set(key, schema);
    return distinct.get(key)!;
  };
  const [seenScales, folders] = [new SeenScales(), new Map<string, FolderField[]>()];
  inFolders.set(selection.wanted, folders);
  let last: { stored: object; log: unknown; key: string; schema: Promise<DataType> } | undefined;
  const found = await inParallel(files, FOOTERS_AT_ONCE, async (file) => {
    if (file.sizeBytes === 0) return [];
    try {
      const parquet = await open(file);
      const [fields, log] = [await fieldsOf(file, parquet, selection), logs?.get(file)];
      const own = fields.filter(isInFolder);
      if (own.length > 0) folders.set(folderKey(file), own);
      // The type of a folder's value depends on the value only by a log or its nanoseconds.
      const places = fields.map((it) =>
        it.column
          ? it.name
          : [it.name, it.isInFolder, log && String(it.value), needsNanos(it.value)],
      );
      const key = JSON.stringify(places);
      if (last?.stored !== parquet.schema || last.log !== log || last.key !== key) {
        const schema = fileSchema(parquet.schema, fields, selection, log?.columns).then(shared);
        last = { stored: parquet.schema, log, key, schema };
      }
      const { schema } = last;
      if (parquet.rows !== 0) await seenScales.add(parquet.schema, fields);
      return [{ schema: await schema, rows: parquet.rows }];
    } catch (error) {
      // The task that reads the file reports it, or skips it.
      if (isBroken(error)) return [];
      throw error;
    }
  });
  const scales = selection.scales ? undefined : seenScales.common();
  if (scales !== undefined) {
    const schema = await unitedSchema(files, { ...selection, scales }, logs, open);
    return schema.kind === "struct" ? { ...schema, scales } : schema;
  }
  // A file without rows may have any columns, as pandas writes it for an empty table.
  const filled = found.flat().filter(({ rows }) => rows !== 0);
  const schemas = new Set((filled.length > 0 ? filled : found.flat()).map(({ schema }) => schema));
  const union = schemas.size === 0 ? UNKNOWN : [...schemas].reduce(unify);
  if (union.kind !== "struct") return union;
  const kinds = new Map(selection.wanted.map(({ name, kind }) => [name, kind]));
  const fields = union.fields.map((field) => {
    const { name, type } = field;
    const kind = type.kind === "null" || type.kind === "unknown" ? kinds.get(name) : undefined;
    return kind === undefined ? field : { name, type: declaredType(kind) };
  });
  if (!selection.hasOthers) return required(structOf(fields));
  // A column that was added to a table is only in its log, until a file is written.
  const names = [...fields.map(({ name }) => name), ...selection.wanted.map((it) => it.column)];
  const added = [...new Map([...new Set(logs?.values())].flatMap((log) => [...log.columns]))]
    .filter(([name]) => columnIndexes(name, names).length === 0)
    .map(([name, { type }]) => ({
      name,
      type: isComplete(type) ? nullable(type) : NULL,
      mayBeAbsent: true,
    }));
  return required(structOf([...fields, ...added]));
}

/** The schema that a selection would give if the table had a file with all its columns. */
export function loggedSchema(table: LoggedTable, { wanted, hasOthers }: Selection): DataType {
  const isInFolder = ({ name }: Field) => table.partitionColumns.includes(name);
  const columns = Array.from(table.columns, ([name, { type }]) => ({ name, type }));
  if (columns.length === 0) return UNKNOWN;
  columns.sort((a, b) => Number(isInFolder(a)) - Number(isInFolder(b)));
  const names = columns.map(({ name }) => name);
  const typeOf = (column: Field, kind?: TypeName) =>
    isInFolder(column) ? folderType(undefined, kind, column.type) : readType(column.type, kind);
  const named = wanted.map(({ name, column, kind }) => {
    const source = columns[columnIndexes(column, names)[0] ?? -1];
    return { source, field: { name, type: source ? typeOf(source, kind) : declaredType(kind) } };
  });
  const inOrder = (hasOthers ? columns : []).flatMap((column) => {
    const own = named.filter(({ source }) => source === column).map(({ field }) => field);
    return own.length > 0 ? own : [{ name: column.name, type: typeOf(column) }];
  });
  const fields = [...inOrder, ...named.map(({ field }) => field)];
  return required(structOf([...new Map(fields.map((it) => [it.name, it])).values()]));
}

export async function fileStatistics(
  file: InputFile,
  selection: Selection,
): Promise<FileStatistics> {
  const parquet = await ParquetFile.open(file, READING);
  const { rows, groups } = parquet;
  const fields = await selectedFields(file, parquet, selection);
  const zones = new Map(
    fields.map((it) => [it.name, groups.map((group) => parquet.zoneOf(group, it))]),
  );
  const seekBytes = fields
    .flatMap(({ column }) =>
      groups[0]!.chunks.slice(column?.node.firstLeaf, column?.node.endLeaf ?? 0),
    )
    .reduce((sum, { data }) => sum + (data ? data.end - data.start : 0), 0);
  return { rows, zones, seekBytes };
}

async function fileSchema(
  { columns, notes }: FileSchema,
  found: readonly ParquetField[],
  selection: Selection,
  log: LoggedTable["columns"] = new Map(),
) {
  const [arrowSchema, geo] = [notes.get(ARROW_SCHEMA), notes.get(GEO)];
  let stored: readonly Field[] = columns.map(({ name, node }) => ({
    name,
    type: dataTypeOf(node),
  }));
  if (arrowSchema !== undefined && selection.needsArrow !== false)
    stored = (await import("./arrow-schema.ts")).withArrowTypes(stored, arrowSchema);
  if (geo !== undefined) stored = withGeoEntries(stored, geo);
  const types = new Map(columns.map((column, index) => [column, stored[index]!.type]));
  const arrows = new Map(stored.map(({ name, type }) => [name, type.arrow]));
  const loggedNames = [...log.keys()];
  const fields = found.map((field): Field => {
    const { name, kind } = field;
    const source =
      field.column?.name ?? selection.wanted.find((it) => it.name === name)?.column ?? name;
    const stated =
      log.get(source) ?? log.get(loggedNames[columnIndexes(source, loggedNames)[0] ?? -1] ?? "");
    // The footers describe a nested type.
    const logged = stated && isScalar(stated.type) ? nullable(stated.type) : undefined;
    if (field.column === undefined) {
      const type = field.isInFolder
        ? folderType(field.value, kind, logged)
        : logged && /^(int|decimal|day|float)$/.test(logged.kind)
          ? readType(logged, kind)
          : NULL;
      return { name, type };
    }
    const arrow = arrows.get(source);
    const own = types.get(field.column) ?? dataTypeOf(field.column.node);
    const type = arrow === undefined ? own : withArrowLeaves(own, JSON.parse(arrow));
    return { name, type: readType(widened(type, logged), kind) };
  });
  return structOf(fields);
}

interface ArrowField {
  readonly name?: string;
  readonly type: { readonly children?: readonly ArrowField[]; readonly timezone?: string | null };
  readonly metadata?: unknown;
}

/**
 * Gives each duration and each timestamp with a named zone its part of the column's Arrow type. That
 * part lasts if the column is adjusted, taken apart, or has another type in the next file.
 */
function withArrowLeaves(type: DataType, field: ArrowField | undefined): DataType {
  if (field === undefined) return type;
  const { children = [], timezone } = field.type;
  if (type.kind === "list") return { ...type, item: withArrowLeaves(type.item, children[0]) };
  if (type.kind === "map") {
    const [key, item] = children[0]?.type.children ?? [];
    return { ...type, key: withArrowLeaves(type.key, key), item: withArrowLeaves(type.item, item) };
  }
  if (type.kind === "struct") {
    const inner = new Map(children.map((it) => [it.name, it]));
    const fields = type.fields.map((it) => ({
      ...it,
      type: withArrowLeaves(it.type, inner.get(it.name)),
    }));
    return { ...type, fields };
  }
  // A rescaled duration already has its new unit.
  const entry = { type: field.type, metadata: field.metadata, ...JSON.parse(type.arrow ?? "{}") };
  const stated = { ...type, arrow: JSON.stringify(entry) };
  const isZoned = type.kind === "timestamp" && type.isUtc && (timezone ?? "UTC") !== "UTC";
  return isZoned || (type.kind === "int" && type.bits === 64 && hasDuration(stated))
    ? stated
    : type;
}

/** A table may have widened a column of numbers since it wrote a file. */
function widened(stored: DataType, logged: DataType | undefined): DataType {
  if (logged?.kind !== stored.kind || !/^(int|float|decimal)$/.test(stored.kind)) return stored;
  const isWider =
    typeName(stored) !== typeName(logged) && typeName(unify(stored, logged)) === typeName(logged);
  return isWider ? { ...logged, isRequired: stored.isRequired } : stored;
}

/** A partition column has the log's type if its value fits that. Undeclared, it gives strings. */
function folderType(
  value: unknown,
  kind: TypeName | undefined,
  logged: DataType | undefined,
): DataType {
  if (kind === "date" && needsNanos(value)) return declaredType("timestamp(ns,UTC)");
  const own = kind ? declaredType(kind) : STRING;
  if (!logged || !isScalar(logged) || /^(string|bytes)$/.test(logged.kind)) return own;
  if (value !== undefined && scalarOf(logged).parse(value) === undefined) return own;
  if (kind === undefined) return { kind: "string", storedAs: logged };
  return kind === "json" || kind === "string" ? own : readType(logged, kind);
}

/** The stored types that a general name reads without converting them. */
const NATURAL: Partial<Record<TypeName, readonly DataType["kind"][]>> = {
  int: ["int", "time", "decimal"],
  bigint: ["int", "time", "decimal"],
  number: ["float", "decimal"],
  float: ["float"],
  boolean: ["boolean"],
  date: ["day", "timestamp"],
  bytes: ["bytes", "encoded"],
};

/** The type of a stored column that a program reads as `kind`. */
function readType(stored: DataType, kind: TypeName | undefined): DataType {
  if (kind === undefined || kind === "json" || stored.kind === "null") return stored;
  const dropsScale = stored.kind === "decimal" && stored.scale > 0 && kind.endsWith("int");
  if (NATURAL[kind]?.includes(stored.kind) && !dropsScale) return stored;
  if (kind !== "string" || !isScalar(stored)) return typeNamed(kind).type;
  const { order, family } = scalarOf(stored);
  if (!order) return family === "string" ? stored : STRING;
  // Of the general names, only "string" can read a wide decimal.
  return isWideDecimal(stored) ? stored : { kind: "string", spells: stored };
}
