/**
 * The batch form of the reducer of `asOfJoin` (`as-of-join.ts`). It matches a block of rows at a
 * time, across groups, so it cannot skip one. Each side is decoded as columns. The latest right
 * record stays as the first row of the next block.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import type { OperatorOf } from "../../../physical/operators.ts";
import { keyNames } from "../../../physical/schema/casts.ts";
import { TAG } from "../../encoding/record-format.ts";
import type { FlowTask } from "../../flow-task.ts";
import type { ChannelReducer } from "../../shuffle/channel.ts";
import { ChannelRows, EncodedRows, MARK } from "../../shuffle/encoded-rows.ts";
import { differentTypes, UNMATCHED } from "./as-of-join.ts";
import { EncodedPairs } from "./encoded-pairs.ts";

/** The first call of `reduce` takes all groups of the channel. */
export function latestMatches({ progress }: FlowTask, join: OperatorOf<"join">): ChannelReducer {
  return {
    givesBatches: true,
    *reduce(groups) {
      const [rows, block] = [new ChannelRows(groups, false), new MatchedRows()];
      while (rows.read(block)) {
        progress.showAlive();
        if (!block.match()) throw differentTypes(join, keyNames(join).join(" and "));
        noteFastPath("latest matches", block.pairs.count);
        yield* block.pairs.take(block.encoded.bytes, groups.decoders);
        block.keepLatest();
      }
    },
  };
}

class MatchedRows extends EncodedRows {
  readonly pairs = new EncodedPairs();
  /** Of the last group: the type of its keys, and the row of its latest right record, or -1. */
  #type = 0;
  #latest = -1;

  /** False if the keys of a group have different types. */
  match(): boolean {
    this.findRows();
    const { marks, values, tasks, encoded, pairs } = this;
    // Records without a match share this value.
    const nothing = encoded.position;
    encoded.writeByte(TAG.undefined);
    let [type, latest, match, none] = [this.#type, -1, -1, -1];
    for (let row = 0; row < this.count; row++) {
      if (marks[row] === MARK.first) {
        type = 0;
        latest = -1;
      }
      const tag = encoded.bytes[values[row]!]!;
      type ||= tag >> 1;
      if (tag !== UNMATCHED && tag >> 1 !== type) return false;
      if (tag & 1) {
        latest = row;
        match = -1;
        continue;
      }
      const hasMatch = tag !== UNMATCHED && latest >= 0;
      if (hasMatch && match < 0) match = pairs.addRight(values[latest]! + 1, tasks[latest]!);
      if (!hasMatch && none < 0) none = pairs.addRight(nothing, tasks[row]!);
      pairs.add(values[row]! + 1, tasks[row]!, hasMatch ? match : none);
    }
    [this.#type, this.#latest] = [type, latest];
    return true;
  }

  keepLatest(): void {
    if (this.#latest < 0) this.clear();
    else this.keepOnly(this.#latest);
  }
}
