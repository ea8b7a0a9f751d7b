/**
 * A bundled job: one ES module with its source map, as plain data that can be sent to any thread or
 * machine. Its code imports only built-in modules of Node, and placeholders (*tokens*) for the
 * modules of Sheaf. The loader replaces the tokens by URLs of the running Sheaf's modules. A bundle
 * may also load packages from their folders (`installed-packages.ts`), and have files (`shipped/`).
 */

import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Shipment } from "./shipped/shipment.ts";

/** Created by `bundleJob`, and used by `loadBundle` and `describeUserError`. */
export interface JobBundle {
  /** The module: the user's files and their npm dependencies. */
  readonly code: string;
  /** Its source map (version 3, as JSON), with absolute paths and the texts of own files. */
  readonly map: string;
  /** SHA-256 of `code`, in hexadecimal. */
  readonly hash: string;
  /** The job file's absolute path on the machine that bundled it. */
  readonly entry: string;
  /** The job's name for displays. */
  readonly entryName: string;
  /** The folder in which the command ran. Messages show paths relative to it, on any machine. */
  readonly cwd: string;
  /** The files that travel with it, if there are any. */
  readonly shipment?: Shipment;
  /** Set for the functions that the caller of `run()` holds. There is then no code and no map. */
  readonly isLive?: boolean;
  /** Set on a machine that has received it from its submitter. */
  readonly hasTravelled?: boolean;
  /** Warnings about code that may not work when the job runs, each a sentence. */
  readonly warnings: readonly string[];
}

/** The modules of Sheaf that a job can import, and the tokens that replace them in a bundle. */
export const RUNTIME_TOKENS: ReadonlyMap<string, string> = new Map([
  ["sheaf", "sheaf-runtime:index"],
  ["sheaf/testing", "sheaf-runtime:testing"],
]);

/** Whether bundled code imports `from`. It only says what is worth doing in advance. */
export function mayMakeDataset(code: string): boolean {
  return /^import (\*.*|\{[^}]*\bfrom\b[^}]*\}) from "sheaf-runtime:index"/m.test(code);
}

/** The URLs of Sheaf's own modules, by the last part of their tokens. */
export interface RuntimeModules {
  readonly index: string;
  readonly testing: string;
}

/** A bundle is imported as a `data:` URL: this prefix, followed by its code in base64. */
export const MODULE_ADDRESS = "data:text/javascript;base64,";

/** The end of a bundle's file name in stack frames. The hash identifies the bundle. */
export function scriptMark(bundle: JobBundle): string {
  return `.sheaf-${bundle.hash.slice(0, 16)}.mjs`;
}

/**
 * The URL of a bundle's code in stack traces and debuggers. There is no such file. Its folder is
 * that of the job file, because debuggers ignore the source maps of scripts outside the open
 * folder.
 */
export function scriptUrl(bundle: JobBundle): string {
  const path = join(dirname(bundle.entry), `${bundle.entryName}${scriptMark(bundle)}`);
  // V8 ignores a `sourceURL` with quotes or spaces. Spaces are already encoded.
  return pathToFileURL(path).href.replaceAll("'", "%27").replaceAll('"', "%22");
}
