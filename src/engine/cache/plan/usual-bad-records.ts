/**
 * `_bad/` has a file for each map task, and each line names its task. A run with a cache has other
 * splits, so its bad records are held back, and given to the tasks that the usual splits have.
 */

import type { AttemptLabel } from "../../../api/context.ts";
import type { InputFile, Split } from "../../../api/input.ts";
import type { BadRecord } from "../../../api/results/failure.ts";
import { BAD_RECORDS_BYTES_MAX } from "../../../base/limits.ts";
import type { AttemptSideFiles } from "../../../files/commit/side-files.ts";

export class UsualBadRecords {
  readonly #usual: readonly Split[];
  readonly #splits: readonly Split[];
  /** By the index of their split. */
  readonly #held: (readonly BadRecord[] | undefined)[] = [];

  constructor(usual: readonly Split[], splits: readonly Split[]) {
    this.#usual = usual;
    this.#splits = splits;
  }

  /** Returns what can be written now. */
  readonly hold = ({ phase, task }: AttemptLabel, files: AttemptSideFiles): AttemptSideFiles => {
    if (phase !== "map" || files.bad.length === 0) return files;
    this.#held[task] = files.bad;
    return { ...files, bad: [] };
  };

  /** The records of each usual task that has any, in the order of the input. */
  byTask(): Map<number, BadRecord[]> {
    const places = new Map<InputFile, { split: Split; start: number }[]>();
    for (const split of this.#held.length > 0 ? this.#usual : []) {
      for (const { file, start } of split.segments) {
        if (!places.has(file)) places.set(file, []);
        places.get(file)!.push({ split, start });
      }
    }
    const all = new Map<number, BadRecord[]>();
    const usedBytes = new Map<number, number>();
    for (const [index, records = []] of this.#held.entries()) {
      const { segments, input } = this.#splits[index]!;
      for (const record of records) {
        // A file in an archive has the archive's name before its own.
        const { file } =
          segments.find(({ file }) => `${record.file}/`.startsWith(`${file.name}/`)) ??
          segments[0]!;
        const own = places.get(file)!.filter(({ split }) => split.input === input);
        const task = (own.findLast(({ start }) => start <= record.offset) ?? own[0]!).split.index;
        const bytes = (usedBytes.get(task) ?? 0) + (record.content?.length ?? 0);
        const fits = bytes <= BAD_RECORDS_BYTES_MAX;
        if (fits) usedBytes.set(task, bytes);
        if (!all.has(task)) all.set(task, []);
        all.get(task)!.push({ ...record, task, content: fits ? record.content : undefined });
      }
    }
    return all;
  }
}
