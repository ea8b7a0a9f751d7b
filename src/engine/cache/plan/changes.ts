/**
 * Says why a step is computed again: it compares what the keys of the step are made of with what
 * they were made of in the last run. This only serves people. No key depends on it.
 */

import { resolve } from "node:path";
import { withCommas } from "../../../base/wording/numbers.ts";
import { displayPath } from "../../bundle/job-name.ts";
import { changedFile, type Reads } from "../reads.ts";
import type { StepKeys } from "./step-keys.ts";

/** Of a larger input, the versions of the files are not kept one by one. */
const FILES_MAX = 20_000;

/** What the cache keeps of the last run of a step. */
export interface LastRun {
  readonly whole: string | undefined;
  readonly reads?: Reads;
  readonly partitions: number;
  readonly codes: readonly string[];
  readonly ingredients: ReadonlySet<string>;
  readonly files: ReadonlyMap<string, string> | undefined;
}

export function lastRunOf(keys: StepKeys, partitions: number): LastRun {
  return {
    whole: keys.whole,
    partitions,
    codes: keys.codes.map(({ digest }) => digest),
    ingredients: new Set(keys.ingredients.map(({ digest }) => digest)),
    files: keys.files.size > FILES_MAX ? undefined : keys.files,
  };
}

/** The words after "because". */
export function whatChanged(
  keys: StepKeys,
  now: LastRun,
  last: LastRun | undefined,
  cwd: string,
): string {
  if (last === undefined) return "the cache has no earlier run of it";
  const changed = keys.codes.filter(({ digest }) => !last.codes.includes(digest));
  if (changed.length === 0 && last.reads !== undefined) {
    if (last.reads.volatile !== undefined) return last.reads.volatile;
    const path = changedFile(last.reads.files);
    if (path !== undefined) return `${displayPath(resolve(path), cwd)} changed`;
  }
  if (last.whole === now.whole) return "the cache does not have all of its last run";
  const found = changed
    .flatMap(({ ingredients }) => ingredients)
    .find(({ digest }) => !last.ingredients.has(digest));
  if (found !== undefined) return `${found.name()} changed`;
  const files = last.files && now.files && changedFiles(last.files, now.files);
  const advice = " (with a combiner of its own, only --split-size keeps the other splits)";
  if (files) return files + (keys.mayRound ? advice : "");
  if (changed.length > 0) return "one of its sides, options or functions changed";
  if (last.partitions !== now.partitions) return "the number of partitions changed";
  return keys.files.size === 0 ? "a step before it changed" : "its input or its splits changed";
}

function changedFiles(last: ReadonlyMap<string, string>, now: ReadonlyMap<string, string>): string {
  const names = [...now.keys()];
  const added = names.filter((name) => !last.has(name));
  const changed = names.filter((name) => last.has(name) && last.get(name) !== now.get(name));
  const gone = [...last.keys()].filter((name) => !now.has(name));
  const words = (all: readonly string[], one: string, many: string): string[] => {
    if (all.length === 0) return [];
    return [all.length === 1 ? `${all[0]} ${one}` : `${withCommas(all.length)} files ${many}`];
  };
  return [
    ...words(added, "is new", "are new"),
    ...words(changed, "changed", "changed"),
    ...words(gone, "is gone", "are gone"),
  ].join(", ");
}
