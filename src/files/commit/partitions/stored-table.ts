/** Looks at the partitioned table in which a run replaces some partitions. */

import { unescape as unescaped } from "node:querystring";
import {
  type Manifest,
  PART_NAME,
  parseManifest,
  SUCCESS_FILE,
} from "../../../api/results/manifest.ts";
import { SheafError, systemCodeOf } from "../../../base/error.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import { MANIFEST_BYTES_MAX } from "../../../base/limits.ts";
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

/**
 * The data files of a table, relative to it.
 *
 * @throws SheafError `OUTPUT_EXISTS` if one does not have this layout.
 */
export async function filesOfTable(
  store: Store,
  table: string,
  { fields, ending }: TableLayout,
): Promise<string[]> {
  const files: string[] = [];
  for (let folders = [""]; folders.length > 0; ) {
    const listed = await inParallel(folders, REQUESTS_AT_ONCE, (at) => namesIn(store, table, at));
    folders = [];
    for (const path of listed.flat()) {
      const names = path.split("/");
      if (names.some((name) => /^(?:[_.]|$)/.test(name) && !/^(?:_delta_log|\.hoodie)$/.test(name)))
        continue;
      const isPartition = names
        .slice(0, fields.length)
        .every(
          (name, depth) => name.includes("=") && unescaped(name.split("=")[0]!) === fields[depth],
        );
      const isPart =
        names.length === fields.length + 1 && PART_NAME.test(path) && path.endsWith(ending);
      if (isPartition && names.length <= fields.length) folders.push(`${path}/`);
      else if (isPartition && isPart) files.push(path);
      else {
        const wanted = `${fields.map((field) => `${field}=.../`).join("")}part-00000${ending}`;
        throw outputExists(
          `Cannot replace partitions of ${table}: it contains ${path}, but this run writes ${wanted}. ` +
            'Choose another output, or write the whole table without replace: "partitions".',
          table,
        );
      }
    }
  }
  return files;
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

/** Empty if there is no such file. It is read again if another run replaces it meanwhile. */
async function textOf(store: Store, path: string, triesLeft = 10): Promise<string> {
  const facts = await store.look(path);
  if (facts === undefined || facts.sizeBytes === 0 || facts.sizeBytes > MANIFEST_BYTES_MAX)
    return "";
  const bytes = Buffer.alloc(facts.sizeBytes);
  const file = { path, name: SUCCESS_FILE, index: 0, compression: "none", ...facts } as const;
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
