/**
 * A cache below a URL on S3 or HDFS. On S3, the bucket's rights decide who can read it. These
 * stores cannot note a use, so the entries that were written first are removed first.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { download, readOwn } from "../../../files/commit/own-object.ts";
import { writerOf } from "../../../files/stores/remote-stores.ts";
import type { FileFacts, Store, StoreWriter } from "../../../files/stores/store.ts";
import { digestOf, isDigest } from "../digest.ts";
import type { ListedEntry, OutsideFile, Place } from "./place.ts";

export class RemotePlace implements Place {
  readonly #store: Store;
  readonly #writer: StoreWriter;
  readonly #url: string;
  readonly #onAlive: () => void;

  constructor(store: Store, url: string, onAlive: () => void) {
    this.#store = store;
    this.#writer = writerOf(store, url);
    this.#url = url;
    this.#onAlive = onAlive;
  }

  async open(): Promise<void> {
    await this.#store.look(this.#urlOf(digestOf(), "head"));
    await this.#writer.makePrivateFolder?.(this.#url);
  }

  async read(key: string, name: string): Promise<Buffer> {
    const url = this.#urlOf(key, name);
    const facts = await this.#store.look(url);
    if (facts === undefined) throw new Error(`there is no ${url}`);
    const blocks: Buffer[] = [];
    for await (const block of readOwn(url, 0, facts.sizeBytes, this.#store.open))
      blocks.push(Buffer.from(block));
    return Buffer.concat(blocks);
  }

  async write(key: string, name: string, bytes: Uint8Array): Promise<void> {
    const folder = mkdtempSync(join(tmpdir(), "sheaf-entry-"));
    try {
      const path = join(folder, name);
      writeFileSync(path, bytes);
      await this.put(key, name, { path, bytes: bytes.length, mayLink: false });
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  async get(key: string, name: string, { path, bytes }: OutsideFile): Promise<void> {
    const region = { path: this.#urlOf(key, name), offset: 0, lengthBytes: bytes };
    await download(region, path, this.#store.open, this.#onAlive);
  }

  async put(key: string, name: string, { path, bytes }: OutsideFile): Promise<void> {
    await this.#writer.makePrivateFolder?.(`${this.#url}/${key}`);
    await this.#writer.write(this.#urlOf(key, name), { path, bytes, onAlive: this.#onAlive });
  }

  async namesIn(key: string): Promise<string[]> {
    const names: string[] = [];
    for await (const { name } of this.#store.list(`${this.#url}/${key}`)) names.push(name);
    return names;
  }

  touch(): void {}

  async remove(key: string): Promise<void> {
    await this.#writer.remove(`${this.#url}/${key}`);
  }

  async list(): Promise<ListedEntry[]> {
    const entries = new Map<string, ListedEntry>();
    const add = (key: string, { sizeBytes, modifiedMs }: FileFacts): void => {
      const { bytes = 0, usedMs = 0 } = entries.get(key) ?? {};
      entries.set(key, { key, bytes: bytes + sizeBytes, usedMs: Math.max(usedMs, modifiedMs) });
    };
    // A store without folders lists the files of all entries.
    for await (const found of this.#store.list(this.#url)) {
      const [key = "", name] = found.name.split("/");
      if (!isDigest(key)) continue;
      const files = name === undefined ? this.#store.list(`${this.#url}/${key}`) : [found];
      for await (const file of files) add(key, await file.facts());
    }
    return [...entries.values()];
  }

  roomBytes(): number {
    return Number.POSITIVE_INFINITY;
  }

  #urlOf(key: string, name: string): string {
    return `${this.#url}/${key}/${name}`;
  }
}
