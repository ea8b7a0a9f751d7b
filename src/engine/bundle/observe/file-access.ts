/** What an intercepted call of `fs` learns about which file. */

import { constants } from "node:fs";
import { fileURLToPath } from "node:url";
import { noteUsedPaths } from "../../../base/used-paths.ts";
import type { JobBundle } from "../job-bundle.ts";
import { isSheafFile } from "../source-map.ts";
import type { InterceptedCall } from "./intercept.ts";

/** Of a folder, a job reads its `names`, or those of its whole `tree`. */
export type Aspect = "content" | "existence" | "status" | "target" | "names" | "tree";

/** A relative path stays so, because it means another file in another current folder. */
export type FileRead = readonly [path: string, aspect: Aspect];

/** Modules of packages count as installed. */
const OF_PACKAGE = /[\\/]node_modules[\\/].*(\.[cm]?js|package\.json)$/;

/** Leaves out the files that every key covers. */
export function accessesOf(
  { name, args }: InterceptedCall,
  { shipment }: JobBundle,
): (FileRead | readonly [string, "written"])[] {
  const [file, options] = [name.includes("loadEnvFile") ? (args[0] ?? ".env") : args[0], args[1]];
  const given = file instanceof URL && file.protocol === "file:" ? fileURLToPath(file) : file;
  if (typeof given !== "string" && !Buffer.isBuffer(given)) return [];
  const path = given.toString();
  const isShipped = shipment?.folder !== undefined && path.startsWith(shipment.folder);
  if (isShipped || OF_PACKAGE.test(path) || isSheafFile(path)) return [];
  const isForWriting =
    typeof options === "number"
      ? (options & constants.O_WRONLY) !== 0
      : typeof options === "string" && /^(w|a[xs]?$)/.test(options);
  if (/write|append/i.test(name) || (name.startsWith("open") && isForWriting))
    return [[path, "written"]];
  if (name.startsWith("Database"))
    return [
      [path, "content"],
      [`${path}-wal`, "content"],
    ];
  if (name.startsWith("realpath")) return [[path, "target"]];
  if (name.includes("dir")) return [[path, Object(options).recursive === true ? "tree" : "names"]];
  if (/^(exists|access)/.test(name)) return [[path, "existence"]];
  return [[path, /stat|link/.test(name) ? "status" : "content"]];
}

/** Tells `--watch`. */
export function noteAccess(path: string, aspect: Aspect | "written"): void {
  const isRead = aspect !== "written" && aspect !== "names" && aspect !== "tree";
  noteUsedPaths(isRead ? "read" : aspect, () => [path]);
}
