/**
 * The hosts and racks near each split, as the job's `located()` function names them. They decide
 * only which worker a map task prefers.
 */

import type { InputFormat, Segment, Split } from "../../../api/input.ts";
import { jobInvalid } from "../../../base/error.ts";
import { PLACE_NAME_CHARS_MAX } from "../../../base/limits.ts";
import { show } from "../../../base/wording/show.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { callJobFunction } from "../job-function.ts";

/** How many hosts and racks `located()` may name for one piece. */
const NAMES_MAX = 100;
/** The size limit for all locations together, which go into one command of the masters' log. */
const PLACES_BYTES_MAX = 3 * 1024 * 1024;
/** The bytes of one task in that command. */
const TASK_BYTES = 5;
/** The bytes of one label (a host or a rack) in that command, without its name. */
const LABEL_BYTES = 25;
/** A split counts as near a host if at least this share of its bytes is. */
const NEAR_SHARE = 1 / 2;

export interface InputPlaces {
  /**
   * For each host or rack name (`label`), the indices of the nearby splits, in increasing order.
   */
  readonly byLabel: readonly { readonly label: string; readonly tasks: readonly number[] }[];
  /**
   * The first split whose places were left out, because `PLACES_BYTES_MAX` was reached. Undefined
   * if all splits have their places.
   */
  readonly endsAt: number | undefined;
}

/** For inputs without `located()`. */
export const NO_PLACES: InputPlaces = { byLabel: [], endsAt: undefined };

/**
 * Calls the job's `located()` function for each piece of each split.
 *
 * @throws SheafError `USER_CODE` if it throws, `JOB_INVALID` if it returns no list of names.
 */
export function placesOf(
  bundle: JobBundle,
  { locate }: Pick<InputFormat<unknown, unknown>, "locate">,
  splits: readonly Split[],
): InputPlaces {
  if (locate === undefined) return NO_PLACES;
  const namesOf = ({ file: { path }, start, end }: Segment): unknown =>
    locate({ path, start, end });
  const answers = callJobFunction(bundle, "located", () =>
    splits.map(({ segments }) => segments.map(namesOf)),
  );
  const tasks = new Map<string, number[]>();
  let bytes = 0;
  for (const { index, segments } of splits) {
    const labels = labelsOf(segments, answers[index]!);
    for (const label of labels) {
      bytes += TASK_BYTES + (tasks.has(label) ? 0 : LABEL_BYTES + Buffer.byteLength(label));
    }
    if (bytes > PLACES_BYTES_MAX) return { byLabel: listed(tasks), endsAt: index };
    for (const label of labels) {
      const near = tasks.get(label);
      if (near === undefined) tasks.set(label, [index]);
      else near.push(index);
    }
  }
  return { byLabel: listed(tasks), endsAt: undefined };
}

function listed(tasks: ReadonlyMap<string, readonly number[]>): InputPlaces["byLabel"] {
  return [...tasks].map(([label, near]) => ({ label, tasks: near }));
}

/** The hosts and racks that have at least `NEAR_SHARE` of the split's bytes nearby. */
function labelsOf(segments: readonly Segment[], answers: readonly unknown[]): string[] {
  const weights = new Map<string, number>();
  let total = 0;
  for (const [i, { start, end }] of segments.entries()) {
    // An empty file can still be a record, so it counts as one byte.
    const weight = Math.max(1, end - start);
    total += weight;
    for (const name of checkedNames(answers[i])) {
      weights.set(name, (weights.get(name) ?? 0) + weight);
    }
  }
  return [...weights].flatMap(([name, weight]) => (weight >= total * NEAR_SHARE ? [name] : []));
}

/**
 * Checks the names and removes duplicates. The empty name is dropped, because it stands for workers
 * without a name.
 */
function checkedNames(answer: unknown): ReadonlySet<string> {
  const isName = (name: unknown) => typeof name === "string" && name.length <= PLACE_NAME_CHARS_MAX;
  if (!Array.isArray(answer) || answer.length > NAMES_MAX || !answer.every(isName)) {
    throw jobInvalid(
      `The function of located() returned ${show(answer)}; it must return a list of at most ` +
        `${NAMES_MAX} names of hosts and racks, each of at most ${PLACE_NAME_CHARS_MAX} characters.`,
    );
  }
  const names = new Set<string>(answer);
  names.delete("");
  return names;
}
