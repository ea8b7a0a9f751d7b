/**
 * A bundle as bytes. A client sends them to the masters, and the masters send them to the workers.
 * The bytes are JSON, and their SHA-256 identifies the bundle. Every field is checked when the
 * bundle is unpacked. Only the code itself is trusted, because the job's author is allowed to run
 * code.
 */

import { createHash } from "node:crypto";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import type { JobBundle } from "./job-bundle.ts";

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

/** The hash that identifies a packed bundle. */
export function bundleHash(bytes: Uint8Array): string {
  return sha256(bytes);
}

/** Packs a bundle. Equal bundles give equal bytes, so that each is sent only once. */
export function packBundle(bundle: JobBundle): PackedBundle {
  const { code, map, entry, entryName, cwd, nativeAddons, warnings } = bundle;
  const fields = { format: FORMAT, entryName, entry, cwd, nativeAddons, warnings, map, code };
  const bytes = Buffer.from(JSON.stringify(fields));
  return { bytes, hash: bundleHash(bytes) };
}

/** Throws `JOB_INVALID` for bytes that `packBundle` did not create. */
export function unpackBundle(bytes: Uint8Array): JobBundle {
  const fields = parse(bytes);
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
  if (fields.format !== FORMAT) throw invalid(`its format is not ${FORMAT}`);
  const code = text("code");
  return {
    code,
    map: text("map"),
    hash: sha256(code),
    entry: text("entry"),
    entryName: text("entryName"),
    cwd: text("cwd"),
    nativeAddons: texts("nativeAddons"),
    warnings: texts("warnings"),
  };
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
