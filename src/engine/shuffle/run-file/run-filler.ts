/**
 * Writes the records of a sorted source into a run, and combines those of the same key. All spills,
 * intermediate runs and map outputs are written through it.
 */

import { ByteWriter } from "../../../base/bytes/bytes.ts";
import type { Pacer } from "../../../base/pacer.ts";
import {
  type CombineOption,
  foldFunction,
  type GroupCombine,
  type NumberCombineOption,
} from "../combine-option.ts";
import { GroupedSource } from "../groups/group.ts";
import type { RecordSource } from "../record-source.ts";
import type { RunWriter } from "./run-writer.ts";

export class RunFiller {
  readonly #combine: CombineOption | undefined;
  readonly #value = new ByteWriter(64);
  #paused: GroupedSource | undefined;
  /** The number of records that the combiner read. */
  combineInputRecords = 0;
  /** The number of records that the combiner emitted. */
  combineOutputRecords = 0;

  constructor(combine: CombineOption | undefined) {
    this.#combine = combine;
  }

  get combines(): boolean {
    return this.#combine !== undefined;
  }

  /**
   * Appends the records of `source` to the open region of `run`, combined. Returns false if `pacer`
   * is due before the end. The next call then continues with the same source.
   */
  fill(source: RecordSource, run: RunWriter, pacer?: Pacer): boolean {
    const combine = this.#combine;
    if (combine === undefined) return copyRecords(source, run, pacer);
    const groups = this.#paused ?? new GroupedSource(source);
    const isDone =
      combine.kind === "number"
        ? this.#fold(groups, run, combine, pacer)
        : this.#combineGroups(groups, run, combine.combine, pacer);
    this.#paused = isDone ? undefined : groups;
    if (isDone) this.combineInputRecords += groups.records;
    return isDone;
  }

  #fold(
    groups: GroupedSource,
    run: RunWriter,
    option: NumberCombineOption,
    pacer?: Pacer,
  ): boolean {
    const { readValue, writeValue } = option;
    const fold = foldFunction(option.fold);
    const value = this.#value;
    while (groups.nextGroup()) {
      groups.next();
      let folded = readValue(groups.valueBytes, groups.valueStart, groups.valueEnd);
      while (groups.next()) {
        folded = fold(folded, readValue(groups.valueBytes, groups.valueStart, groups.valueEnd));
      }
      value.position = 0;
      writeValue(value, folded, groups.keyBytes, groups.keyStart, groups.keyEnd);
      run.write(groups.keyBytes, groups.keyStart, groups.keyEnd, value.bytes, 0, value.position);
      this.combineOutputRecords++;
      if (pacer?.isDue()) return false;
    }
    return true;
  }

  #combineGroups(
    groups: GroupedSource,
    run: RunWriter,
    combine: GroupCombine,
    pacer?: Pacer,
  ): boolean {
    const emit = (bytes: Buffer, start: number, end: number): void => {
      run.write(groups.keyBytes, groups.keyStart, groups.keyEnd, bytes, start, end);
      this.combineOutputRecords++;
    };
    while (groups.nextGroup()) {
      combine(groups.keyBytes, groups.keyStart, groups.keyEnd, groups, emit);
      if (pacer?.isDue()) return false;
    }
    return true;
  }
}

/** As `RunFiller.fill`, but leaves the records unchanged. */
export function copyRecords(source: RecordSource, run: RunWriter, pacer?: Pacer): boolean {
  while (source.next()) {
    run.write(
      source.keyBytes,
      source.keyStart,
      source.keyEnd,
      source.valueBytes,
      source.valueStart,
      source.valueEnd,
      source.sameKey,
    );
    if (pacer?.isDue()) return false;
  }
  return true;
}
