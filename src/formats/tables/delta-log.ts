/**
 * Finds the files of the current version of a Delta table. Its log is a series of commits that add
 * and remove files, and a checkpoint stands for all commits up to its own:
 * https://github.com/delta-io/delta/blob/master/PROTOCOL.md
 *
 * What always holds: a table is refused unless its rows are exactly those of these files.
 */

import type { LoggedTable } from "../../api/input.ts";
import { entriesOf, type FolderEntry } from "../../files/find/table-folders.ts";
import { type DataType, required, structOf, UNKNOWN } from "../../types/data-type.ts";
import { parseColumnType, type TypeName, typeNamed } from "../../types/type-names.ts";
import { ndjson } from "../json/ndjson.ts";
import { parquet } from "../parquet/parquet.ts";
import { type PartitionTexts, partitionTextsOf } from "../rows/partition-values.ts";
import { tableRefused } from "./table-error.ts";

interface AddedFile {
  readonly path: string;
  readonly partitionValues?: Readonly<Record<string, string | null>> | null;
  readonly deletionVector?: unknown;
}

/** A line of a commit, or a row of a checkpoint. */
interface Action {
  readonly add?: AddedFile | null;
  readonly remove?: { readonly path: string } | null;
  readonly protocol?: {
    readonly minReaderVersion: number;
    readonly readerFeatures?: readonly string[] | null;
  } | null;
  readonly metaData?: {
    readonly schemaString?: string;
    readonly partitionColumns?: readonly string[];
    readonly configuration?: Readonly<Record<string, string>>;
  } | null;
}

interface DeltaField {
  readonly name: string;
  readonly type: DeltaType;
  readonly nullable?: boolean;
}

type DeltaType =
  | string
  | { type: "struct"; fields: readonly DeltaField[] }
  | { type: "array"; elementType: DeltaType; containsNull?: boolean }
  | { type: "map"; keyType: DeltaType; valueType: DeltaType; valueContainsNull?: boolean };

/** The features that leave the rows of files as they are, or whose use is checked below. */
const KNOWN_FEATURES = new Set([
  ...["columnMapping", "deletionVectors", "timestampNtz", "vacuumProtocolCheck"],
  ...["typeWidening", "variantType", "variantShredding"],
]);
const READER_VERSION_MAX = 3;

const COMMIT = /^(\d{20})\.json$/;
/** The version, and perhaps the number of this part and of all parts. */
const CHECKPOINT = /^(\d{20})\.checkpoint(?:\.\d{10}\.(\d{10}))?\.parquet$/;

const DELTA_TYPES: Readonly<Record<string, TypeName>> = {
  ...{ string: "string", boolean: "boolean", binary: "bytes", float: "float32", double: "float" },
  ...{ byte: "int8", short: "int16", integer: "int32", long: "int" },
  ...{ date: "day", timestamp: "date", timestamp_ntz: "timestamp(us)" },
};

/** The columns of the current version. */
export async function currentDeltaTable(root: string): Promise<LoggedTable> {
  for (const entry of (await logOf(root)).reverse()) {
    for await (const { metaData } of actionsOf(entry)) {
      if (metaData) return tableOf(metaData);
    }
  }
  return tableOf(undefined);
}

function tableOf(metaData: Action["metaData"]): LoggedTable {
  const { fields = [] }: { fields?: DeltaField[] } = JSON.parse(metaData?.schemaString ?? "{}");
  const columns = fields.map(({ name, type, nullable }) => {
    return [name, { kind: scalarName(type) ?? "json", type: loggedType(type, nullable) }] as const;
  });
  return { columns: new Map(columns), partitionColumns: metaData?.partitionColumns ?? [] };
}

function scalarName(type: DeltaType): TypeName | undefined {
  return DELTA_TYPES[String(type)] ?? parseColumnType(type)?.kind;
}

function loggedField({ name, type, nullable }: DeltaField) {
  return { name, type: loggedType(type, nullable) };
}

function loggedType(type: DeltaType, isNullable = true): DataType {
  if (!isNullable) return required(loggedType(type));
  if (typeof type === "string") {
    const name = scalarName(type);
    // Only a day that the program declares prints without its time.
    return name === "day" ? { kind: "day" } : name ? typeNamed(name).type : UNKNOWN;
  }
  if (type.type === "struct") return structOf(type.fields.map(loggedField));
  if (type.type === "array")
    return { kind: "list", item: loggedType(type.elementType, type.containsNull) };
  if (type.type !== "map") return UNKNOWN;
  const item = loggedType(type.valueType, type.valueContainsNull);
  return { kind: "map", key: loggedType(type.keyType, false), item };
}

export interface DeltaVersion {
  readonly columns: readonly string[];
  /** The partition of each file, by its path below the table's folder. */
  readonly files: ReadonlyMap<string, PartitionTexts>;
}

export async function currentDeltaVersion(root: string): Promise<DeltaVersion> {
  const refused = (why: string) => tableRefused(root, "Delta", why);
  const files = new Map<string, AddedFile>();
  let protocol: Action["protocol"];
  let metaData: Action["metaData"];
  for (const entry of await logOf(root)) {
    // A commit that changes a deletion vector removes the file and adds it, in any order.
    const added = new Set<string>();
    for await (const { add, remove, ...action } of actionsOf(entry)) {
      if (add) {
        const { path, partitionValues = null, deletionVector } = add;
        files.set(path, { path, partitionValues, deletionVector });
        added.add(add.path);
      }
      if (remove && !added.has(remove.path)) files.delete(remove.path);
      protocol = action.protocol ?? protocol;
      metaData = action.metaData ?? metaData;
    }
  }
  const feature = protocol?.readerFeatures?.find(
    (name) => !KNOWN_FEATURES.has(name.replace(/-preview$/, "")),
  );
  if (feature !== undefined) throw refused(`it uses the feature ${feature}`);
  if ((protocol?.minReaderVersion ?? 1) > READER_VERSION_MAX) throw refused("it is too new");
  if ((metaData?.configuration?.["delta.columnMapping.mode"] ?? "none") !== "none") {
    throw refused("its columns have other names in its files (column mapping)");
  }
  const partitions = new Map<string, PartitionTexts>();
  for (const [url, file] of files) {
    if (file.deletionVector)
      throw refused("its files hold rows that are deleted (deletion vectors)");
    if (/^(?:\/|\w+:\/)/.test(url)) throw refused("it has files of another table");
    const path = decodeURIComponent(url);
    const inFolders = partitionTextsOf(path.split("/").slice(0, -1));
    const columns = metaData?.partitionColumns ?? [...inFolders.keys()];
    const lost = file.partitionValues ? undefined : columns.find((it) => !inFolders.has(it));
    if (lost !== undefined) throw refused(`its log lacks the values of the column "${lost}"`);
    // A folder may have a random name, or a time in the writer's zone. An empty text is a null.
    const values = file.partitionValues ?? Object.fromEntries(inFolders);
    partitions.set(path, new Map(columns.map((it) => [it, values[it] || undefined])));
  }
  return { columns: [...tableOf(metaData).columns.keys()], files: partitions };
}

/** The parts of the last complete checkpoint, and the commits after it in their order. */
async function logOf(root: string): Promise<FolderEntry[]> {
  const commits = new Map<number, FolderEntry>();
  const checkpoints = new Map<string, FolderEntry[]>();
  let log: FolderEntry[] = [];
  let next = 0;
  let last = 0;
  for await (const entry of entriesOf(`${root}/_delta_log`)) {
    const [, version, parts = "1"] = COMMIT.exec(entry.name) ?? CHECKPOINT.exec(entry.name) ?? [];
    if (version === undefined) continue;
    last = Math.max(last, Number(version));
    if (COMMIT.test(entry.name)) {
      commits.set(Number(version), entry);
      continue;
    }
    const found = checkpoints.get(version + parts) ?? [];
    checkpoints.set(version + parts, found);
    if (found.push(entry) === Number(parts) && Number(version) >= next) {
      log = found;
      next = Number(version) + 1;
    }
  }
  for (; next <= last; next++) {
    const commit = commits.get(next);
    if (commit === undefined) {
      const why = `its log has neither version ${next} nor a later checkpoint of the classic kind`;
      throw tableRefused(root, "Delta", why);
    }
    log.push(commit);
  }
  return log;
}

async function* actionsOf(entry: FolderEntry): AsyncGenerator<Action> {
  const file = await entry.file();
  const { sizeBytes } = file;
  const format = COMMIT.test(entry.name)
    ? ndjson()
    : parquet({ columns: { add: "json?", protocol: "json?", metaData: "json?" } });
  const reader = format.open({
    index: 0,
    segments: [{ file, start: 0, end: sizeBytes }],
    sizeBytes,
  });
  try {
    while (await reader.fill()) while (reader.next()) yield reader.value as Action;
  } finally {
    reader.close();
  }
}
