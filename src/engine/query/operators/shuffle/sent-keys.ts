/** The keys that a map task has sent. It forgets them when they fill its memory. */

import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { KeyTable } from "../../../../base/bytes/key-table.ts";
import type { FlowTask } from "../flow-task.ts";
import { tableBytesOf } from "./channel.ts";
export class SentKeys {
  readonly #table = new KeyTable();
  readonly #bytesMax: number;

  constructor(task: FlowTask) {
    this.#bytesMax = tableBytesOf(task);
  }

  /** Adds a key. False if it is known to have been sent. */
  isNew(key: ByteWriter): boolean {
    const table = this.#table;
    if (table.sizeBytes > this.#bytesMax) table.clear();
    const { count } = table;
    return table.add(key.bytes, key.position) === count;
  }
}
