/**
 * The results of `countDistinct` and `list` for many groups at once. A group has its states first,
 * and then the values of each such measure. `aggregate-channel.ts` defines the result.
 */

import type { Column } from "../../../../api/batch.ts";
import { ByteReader, compareBytes } from "../../../../base/bytes/bytes.ts";
import { BATCH_RECORDS } from "../../../shuffle/merge/batched-merge.ts";
import type { RecordDecoder } from "../encoding/record-decoder.ts";
import type { WholeGroups } from "./whole-groups.ts";

/** The records that belong to one part of each group: its states, or the values of a measure. */
export class GroupParts {
  readonly records: Int32Array = new Int32Array(BATCH_RECORDS);
  /** For each group, the index of its first in `records`; then that after the last. */
  readonly starts: Int32Array = new Int32Array(BATCH_RECORDS + 1);
  readonly #part: number;
  readonly #counts = new Float64Array(BATCH_RECORDS);

  /** `part` is the byte that follows the key of the group. */
  constructor(part: number) {
    this.#part = part;
  }

  find({ count, starts, orders, bytes }: WholeGroups): this {
    let found = 0;
    for (let group = 0; group < count; group++) {
      for (let record = starts[group]!; record < starts[group + 1]!; record++)
        if (bytes[orders[record]!] === this.#part) this.records[found++] = record;
      this.starts[group + 1] = found;
    }
    return this;
  }

  distinctCounts(groups: WholeGroups): Column {
    this.#countDistinct(groups);
    return { kind: "number", values: this.#counts, mayLack: false };
  }

  #countDistinct({ count, orders, keyEnds, bytes }: WholeGroups): void {
    const { records, starts } = this;
    for (let group = 0; group < count; group++) {
      let distinct = starts[group + 1]! - starts[group]!;
      for (let i = starts[group]! + 1; i < starts[group + 1]!; i++) {
        const [a, b] = [records[i]! - 1, records[i]!];
        if (compareBytes(bytes, orders[a]!, keyEnds[a]!, bytes, orders[b]!, keyEnds[b]!) === 0)
          distinct--;
      }
      this.#counts[group] = distinct;
    }
  }

  lists({ values, bytes }: WholeGroups, decoder: RecordDecoder): Column {
    const [{ records, starts }, reader] = [this, new ByteReader(bytes)];
    const at = (group: number): unknown[] => {
      const list: unknown[] = [];
      for (let i = starts[group]!; i < starts[group + 1]!; i++) {
        reader.position = values[records[i]!]!;
        list.push(decoder.read(reader));
      }
      return list;
    };
    return { kind: "values", at };
  }
}
