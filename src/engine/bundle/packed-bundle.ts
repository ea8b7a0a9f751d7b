/**
 * A bundle as bytes. A client sends them to the masters, and the masters send them to the workers.
 * The bytes are a line of JSON and the contents of the job's files, and their SHA-256 identifies
 * the bundle. Every field is checked when the bundle is unpacked. Only the code and the paths that
 * it uses are trusted, because the job's author is allowed to run code.
 */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { jobInvalid, messageOf, type SheafError } from "../../base/error.ts";
import type { JobBundle } from "./job-bundle.ts";
import type { Shipment, ShippedEntry } from "./shipped/shipment.ts";

/** The bytes of a bundle, and the hash that identifies it on a cluster. */
export interface PackedBundle {
  readonly bytes: Uint8Array;
  /** SHA-256 of the bytes, in hexadecimal. */
  readonly hash: string;
}

/**
 * The version of the format. It must change with the fields, so that an older Sheaf refuses the
 * bundle.
 */
const FORMAT = 1;
const FORMAT_WITH_FILES = 2;
/** No text of the JSON contains this byte. */
const BEFORE_CONTENTS = 0;

/** The hash that identifies a packed bundle. */
export function bundleHash(bytes: Uint8Array): string {
  return sha256(bytes);
}

/**
 * Packs a bundle. Equal bundles give equal bytes, so that each is sent only once. Without
 * `withContents`, its files are only listed, for a use on this machine. Throws `JOB_INVALID`.
 */
export function packBundle(bundle: JobBundle, { withContents = true } = {}): PackedBundle {
  const { code, map, entry, entryName, cwd, warnings, shipment } = bundle;
  // Earlier versions require `nativeAddons`.
  const fields = { format: FORMAT, entryName, entry, cwd, nativeAddons: [], warnings, map, code };
  const listed = shipment && {
    format: FORMAT_WITH_FILES,
    shipment: { entries: shipment.entries, paths: shipment.paths, system: shipment.system },
  };
  const json = Buffer.from(JSON.stringify({ ...fields, ...listed }));
  const bytes =
    shipment && withContents
      ? Buffer.concat([json, Buffer.of(BEFORE_CONTENTS), ...contentsOf(shipment)])
      : json;
  return { bytes, hash: bundleHash(bytes) };
}

function contentsOf({ entries, contents, folder }: Shipment): Uint8Array[] {
  if (contents !== undefined) return [contents];
  return entries.flatMap(({ kind, name, source, sizeBytes }) => {
    if (kind === "folder" || kind === "link") return [];
    try {
      const bytes = readFileSync(folder === undefined ? source : join(folder, name));
      if (bytes.length === sizeBytes) return bytes;
      throw new Error("it has changed since the job was bundled");
    } catch (cause) {
      throw jobInvalid(`Cannot send ${source} with the job: ${messageOf(cause)}.`, cause);
    }
  });
}

/** Throws `JOB_INVALID` for bytes that `packBundle` did not create. */
export function unpackBundle(bytes: Uint8Array): JobBundle {
  const end = bytes.indexOf(BEFORE_CONTENTS);
  const fields = parse(end === -1 ? bytes : bytes.subarray(0, end));
  const contents = end === -1 ? undefined : bytes.subarray(end + 1);
  const text = (name: string): string => {
    const value = fields[name];
    if (typeof value === "string") return value;
    throw invalid(`"${name}" is not a string`);
  };
  const texts = (name: string): string[] => {
    const value = fields[name];
    if (Array.isArray(value) && value.every((item) => typeof item === "string")) return value;
    throw invalid(`"${name}" is not a list of strings`);
  };
  const hasFiles = fields.format === FORMAT_WITH_FILES;
  if (fields.format !== FORMAT && !hasFiles) throw invalid(`its format is not ${FORMAT}`);
  const code = text("code");
  return {
    code,
    map: text("map"),
    hash: sha256(code),
    entry: text("entry"),
    entryName: text("entryName"),
    cwd: text("cwd"),
    warnings: texts("warnings"),
    ...(hasFiles && { shipment: shipmentOf(fields.shipment, contents) }),
  };
}

function shipmentOf(value: unknown, contents: Uint8Array | undefined): Shipment {
  const { entries, paths, system } = (value ?? {}) as Partial<Shipment>;
  if (!Array.isArray(entries) || !entries.every(isEntry) || !Array.isArray(paths)) {
    throw invalid('"shipment" is not a list of files');
  }
  const sizeBytes = entries.reduce((sum, entry) => sum + entry.sizeBytes, 0);
  if (sizeBytes !== (contents?.length ?? sizeBytes)) throw invalid("its files are incomplete");
  return { entries, paths, system: String(system), contents };
}

function isEntry(value: unknown): value is ShippedEntry {
  const { kind = "", name, source, sizeBytes = -1 } = (value ?? {}) as Partial<ShippedEntry>;
  const staysInside = (path: unknown) =>
    typeof path === "string" && !/(^|[\\/])\.\.([\\/]|$)/.test(path);
  return (
    ["file", "executable", "folder", "link"].includes(kind) &&
    staysInside(name) &&
    (kind === "link" ? staysInside(source) : typeof source === "string") &&
    Number.isSafeInteger(sizeBytes) &&
    sizeBytes >= 0
  );
}

function parse(bytes: Uint8Array): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch (cause) {
    throw invalid("it is not valid JSON", cause);
  }
  if (typeof value === "object" && value !== null) return value as Record<string, unknown>;
  throw invalid("it is not a JSON object");
}

function sha256(data: string | Uint8Array): string {
  return createHash("sha256").update(data).digest("hex");
}

function invalid(why: string, cause?: unknown): SheafError {
  const advice = "Use the same version of Sheaf on all machines.";
  return jobInvalid(`Cannot read the job's bundle: ${why}. ${advice}`, cause);
}
