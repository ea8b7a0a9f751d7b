/** Looks at the partitioned table in which a run replaces some partitions. */

import { unescape as unescaped } from "node:querystring";
import type { InputFile } from "../../../api/input.ts";
import { type Manifest, parseManifest, SUCCESS_FILE } from "../../../api/results/manifest.ts";
import { SheafError, systemCodeOf } from "../../../base/error.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import { MANIFEST_BYTES_MAX } from "../../../base/limits.ts";
import { withSlashes } from "../../../base/paths/slashes.ts";
import { decimalOf } from "../../../types/decimal.ts";
import {
  hasEntry,
  ICEBERG_FILE,
  isIcebergTable,
  parentOf,
  realFolder,
} from "../../find/table-folders.ts";
import type { ByteSource } from "../../read/byte-source.ts";
import type { Store } from "../../stores/store.ts";
import { folderBeside } from "../one-file/folder-beside.ts";
import type { TableLayout } from "../output-committer.ts";
import { outputError, outputExists } from "../output-error.ts";
import { REQUESTS_AT_ONCE } from "../remote-committer.ts";

/** The folder of a part in its table: `day=2026-01-31`. */
export function folderOf(name: string): string {
  return name.slice(0, Math.max(0, name.lastIndexOf("/")));
}

/** A table with one of these is read by its log, which would not know of a new file. */
const LOGS = ["_delta_log", "_spark_metadata", ".hoodie"];

/**
 * The output may be a partition of a table with a log, or hold the data of an Iceberg table.
 *
 * @throws SheafError `OUTPUT_EXISTS` if so.
 */
export async function refuseLoggedTable(output: string, files: readonly string[]): Promise<void> {
  if (files.length === 0) return;
  const top = (await realFolder(withSlashes(output))).replace(/(?:\/[^/=]+=[^/]*)+$/, "");
  const logs = await Promise.all(LOGS.map((name) => hasEntry(`${top}/${name}`, /./)));
  const isIceberg =
    files.some((path) => ICEBERG_FILE.test(path.slice(path.lastIndexOf("/") + 1))) ||
    (top.endsWith("/data") && (await isIcebergTable(parentOf(top)!)));
  if (!isIceberg && !logs.includes(true)) return;
  const table = isIceberg ? "an Iceberg table" : `a table with ${LOGS[logs.indexOf(true)]}`;
  throw outputExists(
    `Cannot replace partitions of ${output}: its files belong to ${table}, which would be damaged. ` +
      "Choose another output.",
    output,
  );
}

/** Tools escape different characters in the name of a folder: `New York` or `New%20York`. */
export function partitionOf(folder: string): string {
  return JSON.stringify(folder.split("/").map((name) => unescaped(name)));
}

/** The same for folders whose values may be equal, such as `month=01` and `month=1`. */
export function likenessOf(folder: string): string {
  const plain = (value: string): string => {
    if (/^(?:null|__HIVE_DEFAULT_PARTITION__)$/i.test(value)) return "";
    if (/^(?:true|false)$/i.test(value)) return value.toLowerCase();
    const decimal = /^-?\d/.test(value) ? decimalOf(value)?.toString() : undefined;
    if (decimal !== undefined) return decimal.replace(/(\.\d*?)0+$/, "$1").replace(/\.$/, "");
    const [, day, time = "00:00:00", fraction = ""] = TIMESTAMP.exec(value) ?? [];
    return day === undefined ? value : `${day} ${time} ${Number(`0${fraction}`)}`;
  };
  const values = folder.split("/").map((name) => unescaped(name.slice(name.indexOf("=") + 1)));
  return JSON.stringify(values.map(plain));
}

const TIMESTAMP = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d:\d\d)(\.\d+)?(?:Z|\+00(?::00)?)?)?$/;

/**
 * The data files of a table, relative to it and sorted. Any tool may have written them.
 *
 * @throws SheafError `OUTPUT_EXISTS` if one does not have this layout.
 */
export async function filesOfTable(
  store: Store,
  table: string,
  { fields, ending }: TableLayout,
): Promise<string[]> {
  const files: string[] = [];
  for (let folders = [""]; folders.length > 0;) {
    const listed = await inParallel(folders, REQUESTS_AT_ONCE, (at) => namesIn(store, table, at));
    folders = [];
    for (const path of listed.flat()) {
      const names = path.split("/");
      if (names.some((name) => /^(?:[_.]|$)/.test(name) && !LOGS.includes(name))) continue;
      const isPartition = names
        .slice(0, fields.length)
        .every(
          (name, depth) => name.includes("=") && unescaped(name.split("=")[0]!) === fields[depth],
        );
      const isPart = names.length === fields.length + 1 && path.endsWith(ending);
      if (isPartition && names.length <= fields.length) folders.push(`${path}/`);
      else if (isPartition && isPart) files.push(path);
      else {
        const wanted = `${fields.map((field) => `${field}=.../`).join("")}*${ending}`;
        throw outputExists(
          `Cannot replace partitions of ${table}: it contains ${path}, but this run writes ${wanted}. ` +
            'Choose another output, or write the whole table without replace: "partitions".',
          table,
        );
      }
    }
  }
  return files.sort();
}

async function namesIn(store: Store, table: string, folder: string): Promise<string[]> {
  const names: string[] = [];
  try {
    for await (const { name } of store.list(`${table}/${folder}`.slice(0, -1)))
      names.push(folder + name);
  } catch (error) {
    if (systemCodeOf(error) !== "ENOENT") throw outputError("read", `${table}/${folder}`, error);
  }
  return names;
}

/** The manifest of a table: inside it, or else beside it. */
export async function manifestOfTable(store: Store, table: string): Promise<Manifest | undefined> {
  const inner = await textOf(store, `${table}/${SUCCESS_FILE}`);
  return parseManifest(inner || (await textOf(store, `${folderBeside(table)}/${SUCCESS_FILE}`)));
}

/** Undefined if there is no such file. */
export async function fileAt(
  store: Store,
  path: string,
  name: string,
): Promise<InputFile | undefined> {
  const facts = await store.look(path);
  return facts && { path, name, index: 0, compression: "none", ...facts };
}

/** Empty if there is no such file. It is read again if another run replaces it meanwhile. */
async function textOf(store: Store, path: string, triesLeft = 10): Promise<string> {
  const file = await fileAt(store, path, SUCCESS_FILE);
  if (file === undefined || file.sizeBytes === 0 || file.sizeBytes > MANIFEST_BYTES_MAX) return "";
  const bytes = Buffer.alloc(file.sizeBytes);
  let source: ByteSource | undefined;
  try {
    source = store.open(file, 0, bytes.length);
    for (let at = 0, count = 1; at < bytes.length && count > 0; at += count) {
      count = await source.read(bytes, at, bytes.length);
    }
    return bytes.toString();
  } catch (error) {
    const isReplaced =
      error instanceof SheafError && /^INPUT_(?:CHANGED|MISSING)$/.test(error.code);
    if (!isReplaced || triesLeft === 0) throw error;
    return await textOf(store, path, triesLeft - 1);
  } finally {
    source?.close();
  }
}
