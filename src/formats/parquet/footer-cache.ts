/** A thread keeps the files that it has used last, because a footer may be megabytes long. */

import { MIB } from "../../base/limits.ts";

const FILES_MIN = 4;
const FILES_MAX = 2048;
const BYTES_MAX = 2 * MIB;

export class FooterCache<File extends { readonly heldBytes: number }> {
  /** The least recently used comes first. */
  readonly #entries = new Map<string, { readonly opened: Promise<File>; bytes: number }>();
  #bytes = 0;

  async get(key: string, open: () => Promise<File>): Promise<File> {
    const entries = this.#entries;
    const entry = entries.get(key) ?? { opened: open(), bytes: 0 };
    entries.delete(key);
    entries.set(key, entry);
    const file = await entry.opened.catch((error: unknown) => {
      this.#delete(key);
      throw error;
    });
    if (entries.get(key) === entry) this.#bytes += file.heldBytes - entry.bytes;
    entry.bytes = file.heldBytes;
    while (entries.size > (this.#bytes > BYTES_MAX ? FILES_MIN : FILES_MAX))
      this.#delete(entries.keys().next().value!);
    return file;
  }

  #delete(key: string): void {
    this.#bytes -= this.#entries.get(key)?.bytes ?? 0;
    this.#entries.delete(key);
  }
}
