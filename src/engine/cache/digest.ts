/**
 * The keys of the cache are digests of all that a result depends on.
 *
 * This folder is `--cache`. `plan/` gives each task of a step its key, where the step is planned,
 * and `code/` finds the code and the values that belong into that key. `attempt/` runs in slots: it
 * takes a task's result from the cache, or keeps it there. `store/` holds the entries.
 */

import { createCipheriv, createHash } from "node:crypto";

/** 160 bits of the SHA-256 of plain data, in hexadecimal. */
export function digestOf(...data: readonly unknown[]): string {
  return createHash("sha256").update(JSON.stringify(data)).digest("hex").slice(0, 40);
}

export function isDigest(name: string): boolean {
  return /^[0-9a-f]{40}$/.test(name);
}

/** The tags only tell versions apart, so their key is no secret. */
const GMAC_KEY = Buffer.from("versions of logs");

/** A digest of many bytes: a tag of GMAC, which reads several times as fast as SHA-256. */
export class BulkDigest {
  readonly #tag = createCipheriv("aes-128-gcm", GMAC_KEY, GMAC_KEY.subarray(0, 12));

  add(bytes: Uint8Array): void {
    this.#tag.setAAD(bytes);
  }

  finish(): string {
    return Buffer.concat([this.#tag.final(), this.#tag.getAuthTag()]).toString("hex");
  }
}
