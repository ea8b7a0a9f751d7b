/**
 * Checks quickly whether esbuild may fail to follow the tsconfig of one of a job's files. The
 * plugin that handles such files is loaded only in that case.
 */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Plugin } from "esbuild";
import { packageOf } from "../bundle-plugin.ts";
import { hasDecorator } from "./has-decorator.ts";

const CODE = /\.[cm]?[jt]sx?$/;
const REFERENCES = /"references"\s*:/;

/** The type of the function `tsconfigPlugin`. */
export type TsconfigPluginMaker = (hasAddresses: boolean) => Plugin;

/** Returns `tsconfigPlugin` if any of these files (absolute paths) needs the plugin. */
export async function tsconfigPluginFor(
  texts: Iterable<readonly [path: string, text: string]>,
): Promise<TsconfigPluginMaker | undefined> {
  const own = [...texts].filter(([path]) => CODE.test(path) && packageOf(path) === undefined);
  const folders = new Set(own.map(([path]) => dirname(path)));
  const mayNeed =
    own.some(([path, text]) => hasDecorator(path, text)) ||
    [...folders].some((folder) => REFERENCES.test(nearestConfig(folder)));
  if (!mayNeed) return undefined;
  const { needsPlugin, tsconfigPlugin } = await import("./tsconfig-plugin.ts");
  return needsPlugin(own) ? tsconfigPlugin : undefined;
}

/** The text of the nearest tsconfig.json in or above a folder; empty if there is none. */
function nearestConfig(folder: string): string {
  const config = join(folder, "tsconfig.json");
  if (existsSync(config)) return readFileSync(config, "utf8");
  const parent = dirname(folder);
  return parent === folder ? "" : nearestConfig(parent);
}
