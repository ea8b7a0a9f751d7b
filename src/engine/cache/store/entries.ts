/**
 * The entries of a cache. Several runs may read, write and remove them at once, without locks.
 *
 *     LOCATION/_sheaf-cache-1/KEY/head    [SHA-256 of the key and the rest][a value, its files]
 *     LOCATION/_sheaf-cache-1/KEY/NAME    a file, whose size and CRC-32 the head has
 *
 * What always holds: a reader gets what one writer has written for this key, whole, or a miss. The
 * head is written last, and each file has a name of its own.
 */

import { createHash, randomBytes } from "node:crypto";
import { closeSync, openSync, readSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { crc32 } from "node:zlib";
import { crc32Text } from "../../../base/bytes/checksum.ts";
import { MIB } from "../../../base/limits.ts";
import { remoteStoreOf } from "../../../files/stores/remote-stores.ts";
import { FolderPlace } from "./folder-place.ts";
import type { OutsideFile, Place } from "./place.ts";
import { RemotePlace } from "./remote-place.ts";

/** Names that begin with "_" are never input. Another layout gets another number. */
const FOLDER = "_sheaf-cache-1";
const HEAD = "head";
const DIGEST_BYTES = 32;

/** A file of an entry. */
export interface KeptFile {
  readonly name: string;
  readonly bytes: number;
  readonly crc32: string;
}

export interface Entry<Value> {
  readonly key: string;
  readonly value: Value;
  readonly files: readonly KeptFile[];
}

export class Entries {
  readonly place: Place;
  readonly #onAlive: () => void;

  private constructor(place: Place, onAlive: () => void) {
    this.place = place;
    this.#onAlive = onAlive;
  }

  /** `onAlive` is called while large files are read or copied. */
  static async at(location: string, onAlive: () => void = () => undefined): Promise<Entries> {
    const store = await remoteStoreOf(location);
    const place = store
      ? new RemotePlace(store, `${location.replace(/\/+$/, "")}/${FOLDER}`, onAlive)
      : new FolderPlace(join(location, FOLDER));
    return new Entries(place, onAlive);
  }

  /** Undefined if the entry is missing or damaged. Another `name` is a value beside the head. */
  async read<Value>(key: string, name = HEAD): Promise<Entry<Value> | undefined> {
    try {
      const bytes = await this.place.read(key, name);
      const body = bytes.subarray(DIGEST_BYTES);
      if (!checksumOf(key, body).equals(bytes.subarray(0, DIGEST_BYTES))) return undefined;
      try {
        this.place.touch(key);
      } catch {
        // The disk is read-only, and the entry holds all the same.
      }
      return { key, ...(deserialize(body) as Omit<Entry<Value>, "key">) };
    } catch {
      return undefined;
    }
  }

  /** Tells a damaged entry from a missing one. */
  async hasHead(key: string): Promise<boolean> {
    return (await this.place.read(key, HEAD).catch(() => undefined)) !== undefined;
  }

  /** Makes a file of an entry appear at `path`. False if it is missing or damaged. */
  async restore(key: string, file: KeptFile, path: string, mayLink: boolean): Promise<boolean> {
    try {
      const { bytes } = file;
      if (bytes === 0) writeFileSync(path, "");
      else await this.place.get(key, file.name, { path, bytes, mayLink });
      if (statSync(path).size === bytes && this.#crcOf(path) === file.crc32) return true;
    } catch {
      // Another run has removed it, or there is no room for it.
    }
    rmSync(path, { force: true });
    return false;
  }

  /** Replaces an entry. A file's `crc32` is computed unless it is given. Throws if that fails. */
  async write(
    key: string,
    value: unknown,
    outside: readonly (OutsideFile & { readonly crc32?: string })[] = [],
  ): Promise<void> {
    await this.place.remove(key);
    try {
      const files: KeptFile[] = [];
      for (const file of outside) {
        const { path, bytes } = file;
        const name = randomBytes(8).toString("hex");
        if (bytes > 0) await this.place.put(key, name, file);
        files.push({ name, bytes, crc32: bytes > 0 ? file.crc32 || this.#crcOf(path) : NO_CRC });
      }
      await this.#writeValue(key, HEAD, { value, files });
    } catch (error) {
      await this.place.remove(key);
      throw error;
    }
  }

  /** Adds a value to an entry that has many, and no head. Their names sort by time. Throws. */
  async add(key: string, value: unknown): Promise<void> {
    const name = `${Date.now()}-${randomBytes(8).toString("hex")}`;
    await this.#writeValue(key, name, { value, files: [] });
  }

  /** Removes the entries whose use is oldest, until the others fit. Returns the removed bytes. */
  async trim(limitBytes: number): Promise<number> {
    const listed = await this.place.list();
    let [bytes, removedBytes] = [0, 0];
    for (const entry of listed.sort((a, b) => b.usedMs - a.usedMs)) {
      bytes += entry.bytes;
      if (bytes <= limitBytes) continue;
      await this.place.remove(entry.key);
      removedBytes += entry.bytes;
    }
    return removedBytes;
  }

  async #writeValue(key: string, name: string, value: unknown): Promise<void> {
    const body = serialize(value);
    await this.place.write(key, name, Buffer.concat([checksumOf(key, body), body]));
  }

  #crcOf(path: string): string {
    let crc = 0;
    for (const block of blocksOf(path)) {
      crc = crc32(block, crc);
      this.#onAlive();
    }
    return crc32Text(crc);
  }
}

const NO_CRC = crc32Text(0);

function checksumOf(key: string, body: Uint8Array): Buffer {
  return createHash("sha256").update(key).update(body).digest();
}

let block: Buffer | undefined;

/** The bytes [start, end) of a file, as far as it has them. A block is valid until the next. */
export function* blocksOf(path: string | Buffer, start = 0, end = Infinity): Generator<Buffer> {
  block ??= Buffer.allocUnsafeSlow(MIB / 4);
  const file = openSync(path, "r");
  try {
    for (let at = start; at < end;) {
      const count = readSync(file, block, 0, Math.min(block.length, end - at), at);
      if (count === 0) return;
      at += count;
      yield block.subarray(0, count);
    }
  } finally {
    closeSync(file);
  }
}
