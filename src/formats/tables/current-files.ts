/**
 * A Delta, Iceberg or Hudi table keeps the files of its earlier versions, so its folder holds rows
 * twice, and rows that are deleted. Of a Delta table, only the current files are input; the others
 * are refused. A table is found from its files upwards, so it does not matter how the input names
 * them: by the table's folder, a partition, a glob or a list. Iceberg's `write.data.path` puts
 * files anywhere, with no link back to their table, so these are recognized by their names.
 */

import { resolve } from "node:path";
import type { InputFile, LoggedTable } from "../../api/input.ts";
import { SheafError } from "../../base/error.ts";
import { inParallel } from "../../base/in-parallel.ts";
import { withSlashes } from "../../base/paths/slashes.ts";
import { findInputFiles } from "../../files/find/find-input-files.ts";
import type { LeftOutNames } from "../../files/find/left-out-names.ts";
import {
  hasEntry,
  ICEBERG_FILE,
  isIcebergTable,
  parentOf,
  realFolder,
  splitPath,
  UUID,
} from "../../files/find/table-folders.ts";
import { readUpTo } from "../../files/read/memory-source.ts";
import { openStored } from "../../files/read/open-source.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import { loggedPartition } from "../rows/partition-values.ts";
import type { DeltaVersion } from "./delta-log.ts";
import { type TableKind, tableRefused } from "./table-error.ts";

/** The names of files that tables have, so that other inputs cost no look. */
const TABLE_FILE = /\.(?:parq(?:uet)?|pq|orc|avro)$|^deletion_vector_/;
/** Trino and Hive add no ending, and a table that is converted to Delta keeps their files. */
const BARE_FILE = /^(?:\d{8}_\d{6}_\d{5}_\w{5}[-_][\w-]+|\d{6}_\d+(?:_copy_\d+)?)$/;
/** Hudi's files end with the attempt that wrote them, and the time of their commit. */
const HUDI_FILE = /_\d+-\d+-\d+_\d+\.\w+$/;
/** Other writers of Iceberg tables use an id too. Spark's plain files begin with `part-`. */
const FILE_WITH_ID = new RegExp(`^(?!part-).*${UUID}`);
/** The path of a file that a Delta table keeps beside its rows. */
const OWN_FILE = /^_[^=/]*\//;
const FOLDERS_AT_ONCE = 32;

interface Table {
  readonly kind: TableKind;
  readonly root: string;
}

/** A file of a table, and its path below the table's folder. */
interface TableFile extends Table {
  readonly path: string;
}

/**
 * Finds the files that the patterns name, without those that a table has replaced.
 *
 * @throws SheafError `INPUT_UNREADABLE` for a table whose current rows cannot be read.
 */
export async function findCurrentFiles(
  patterns: readonly string[],
  cwd: string,
  leftOut?: LeftOutNames,
): Promise<InputFile[]> {
  const tables = new Tables();
  const found = await findInputFiles(patterns, cwd, leftOut).catch(async (error: unknown) => {
    const isMissing = error instanceof SheafError && error.code === "INPUT_MISSING";
    if (isMissing && (await areEmptyTables(patterns, cwd).catch(() => false))) return [];
    throw error;
  });
  const current = new Map<string, DeltaVersion>();
  for (const { kind, root, path } of (await tables.of(found)).values()) {
    // One file adds up no versions, and a job may want the table's own files, such as its log.
    if (kind === "Delta" ? OWN_FILE.test(path) : isOneFile(patterns, found)) continue;
    if (kind !== "Delta") {
      const why = "its folder also keeps replaced and deleted rows, which Sheaf cannot tell apart";
      throw tableRefused(root, kind, why);
    }
    const { currentDeltaVersion } = await import("./delta-log.ts");
    if (!current.has(root)) current.set(root, await currentDeltaVersion(root));
  }
  if (current.size === 0) return found;
  // A commit after the first listing may have replaced files by others that it does not have.
  const files = await findInputFiles(patterns, cwd);
  const tableFiles = await tables.of(files);
  const others = files.filter((file) => !tableFiles.has(file));
  await inParallel([...(await tables.ofAll(others))], FOLDERS_AT_ONCE, async ([file, place]) => {
    const isData = current.has(place.root) && !OWN_FILE.test(place.path);
    if (isData && (await isParquet(file))) tableFiles.set(file, place);
  });
  const unread = new Map([...current].map(([root, it]) => [root, new Set(it.files.keys())]));
  const kept = files.filter((file) => {
    const { root = "", path = "" } = tableFiles.get(file) ?? {};
    unread.get(root)?.delete(path);
    const isCurrent = !tableFiles.has(file) || (current.get(root)?.files.has(path) ?? true);
    if (!isCurrent) leftOut?.replaced();
    return isCurrent;
  });
  const named = new Set(await Promise.all(patterns.map((pattern) => folderOf(pattern, cwd))));
  for (const [root, paths] of unread) {
    const missing = [...paths].find((path) => isBelow(named, `${root}/${path}`));
    if (missing !== undefined) {
      throw tableRefused(root, "Delta", `its current file ${missing} is missing or hidden`);
    }
    if (kept.length === 0 && paths.size > 0) {
      throw tableRefused(root, "Delta", "the input names no file of its current version");
    }
  }
  return kept.map((file, index) => {
    const { root = "", path = "" } = tableFiles.get(file) ?? {};
    const version = current.get(root);
    const logged = version?.files.get(path);
    return {
      ...file,
      index,
      ...(logged && { partition: loggedPartition(file, logged, version!.columns) }),
    };
  });
}

/** A Delta table that is new, or was emptied and vacuumed, has only its log. */
async function areEmptyTables(patterns: readonly string[], cwd: string): Promise<boolean> {
  for (const pattern of patterns) {
    const root = await folderOf(pattern, cwd);
    if (!(await isDeltaTable(root))) return false;
    const { currentDeltaVersion } = await import("./delta-log.ts");
    if ((await currentDeltaVersion(root)).files.size > 0) return false;
  }
  return true;
}

/** For an input without current files: the columns of the Delta table that it names, if any. */
export async function loggedTableAt(
  pattern: string,
  cwd: string,
): Promise<LoggedTable | undefined> {
  const table = await new Tables().above(await folderOf(pattern, cwd), "Delta");
  if (table?.kind !== "Delta") return undefined;
  return await (await import("./delta-log.ts")).currentDeltaTable(table.root);
}

function isDeltaTable(folder: string): Promise<boolean> {
  return hasEntry(`${folder}/_delta_log`, /^\d{20}\./);
}

/** The types that the log states, for each file that holds rows of a Delta table. */
export async function deltaTypesByFile(
  files: readonly InputFile[],
): Promise<Map<InputFile, LoggedTable>> {
  const logs = new Map<string, Promise<LoggedTable>>();
  const types = new Map<InputFile, LoggedTable>();
  // Other inputs should not pay for a look into each of their folders.
  if (files[0]?.partition === undefined && (await deltaLogOf(files)) === undefined) return types;
  for (const [file, { kind, root, path }] of await new Tables().ofAll(files)) {
    if (kind !== "Delta" || path.startsWith("_delta_log/")) continue;
    const { currentDeltaTable } = await import("./delta-log.ts");
    types.set(file, await once(logs, root, () => currentDeltaTable(root)));
  }
  return types;
}

/** The folder with the log of the Delta table that the first file is in, if any. */
export async function deltaLogOf(files: readonly InputFile[]): Promise<string | undefined> {
  const [table] = (await new Tables().of(files.slice(0, 1))).values();
  return table?.kind === "Delta" ? `${table.root}/_delta_log` : undefined;
}

async function isParquet(file: InputFile): Promise<boolean> {
  const source = openStored(file, 0, Math.min(4, file.sizeBytes));
  try {
    return (await readUpTo(source, 4)).toString() === "PAR1";
  } finally {
    source.close();
  }
}

function isOneFile(patterns: readonly string[], files: readonly InputFile[]): boolean {
  return files.length === 1 && withSlashes(patterns[0]!).split("/").at(-1) === files[0]!.name;
}

function isBelow(folders: ReadonlySet<string>, path: string): boolean {
  const parent = parentOf(path);
  return parent !== undefined && (folders.has(parent) || isBelow(folders, parent));
}

/** A pattern in the form in which a table's folder is written. */
async function folderOf(pattern: string, cwd: string): Promise<string> {
  if (isRemoteUrl(pattern)) return await realFolder(pattern.replace(/\/$/, ""));
  return await realFolder(withSlashes(resolve(cwd, pattern)));
}

/** Finds the table that a file is in. Each folder is looked at once. */
class Tables {
  readonly #realFolders = new Map<string, Promise<string>>();
  readonly #tables = new Map<string, Promise<Table | undefined>>();

  async of(files: readonly InputFile[]): Promise<Map<InputFile, TableFile>> {
    const nameOf = ({ name }: InputFile) => name.slice(name.lastIndexOf("/") + 1);
    const isBare = (file: InputFile) => BARE_FILE.test(nameOf(file));
    const found = await this.ofAll(files.filter((it) => TABLE_FILE.test(nameOf(it)) || isBare(it)));
    await inParallel([...found.keys()].filter(isBare), FOLDERS_AT_ONCE, async (file) => {
      if (!(await isParquet(file))) found.delete(file);
    });
    return found;
  }

  /** Whatever their names are. */
  async ofAll(files: readonly InputFile[]): Promise<Map<InputFile, TableFile>> {
    const found = await inParallel(files, FOLDERS_AT_ONCE, async (file) => {
      const [given, name] = splitPath(file.path);
      const folder = await once(this.#realFolders, given, () => realFolder(given));
      const likely = HUDI_FILE.test(name) ? "Hudi" : FILE_WITH_ID.test(name) ? "Iceberg" : "Delta";
      const table: Table | undefined =
        (await this.above(folder, likely)) ??
        (ICEBERG_FILE.test(name) ? { kind: "Iceberg", root: folder } : undefined);
      if (table === undefined) return [];
      return [
        [file, { ...table, path: `${folder}/${name}`.slice(table.root.length + 1) }] as const,
      ];
    });
    return new Map(found.flat());
  }

  /** The nearest table at or above a folder. `likely` is what the name of the file suggests. */
  above(folder: string, likely: TableKind): Promise<Table | undefined> {
    return once(this.#tables, `${likely} ${folder}`, async (): Promise<Table | undefined> => {
      if (await isDeltaTable(folder)) return { kind: "Delta", root: folder };
      if (likely === "Hudi" && (await hasEntry(`${folder}/.hoodie`, /^hoodie\.properties$/))) {
        return { kind: "Hudi", root: folder };
      }
      const root = parentOf(folder);
      if (root === undefined) return undefined;
      const isIceberg =
        (likely === "Iceberg" || folder.endsWith("/data")) && (await isIcebergTable(root));
      return isIceberg ? { kind: "Iceberg", root } : await this.above(root, likely);
    });
  }
}

function once<T>(known: Map<string, T>, key: string, make: () => T): T {
  if (!known.has(key)) known.set(key, make());
  return known.get(key)!;
}
