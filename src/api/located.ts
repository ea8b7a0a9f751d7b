/**
 * `located()`: an input format that says which hosts store its files, so that a cluster runs map
 * tasks near their input. Except on HDFS, only the job's author knows which machine stores which
 * file.
 */

import { jobInvalid } from "../base/error.ts";
import { checkArity } from "./arity.ts";
import type { InputFormat, InputPiece } from "./input.ts";

/**
 * Adds the location of the files to an input format. `locate` is called for each piece of a file
 * that a map task will read. It returns the names of the hosts that store the piece, and of their
 * racks if it knows them, in any order; an empty list if it knows none.
 *
 * Files on HDFS need no `located()`: Sheaf asks the NameNode where their blocks are. With
 * `located()`, only your function is asked.
 *
 * A cluster then prefers to run a map task on a worker that was started with one of these names as
 * its `--host` or `--rack`. A task waits half a second for a slot on such a host, then half a
 * second for a slot in such a rack, and then takes any slot. A map task that reads several small
 * files prefers the hosts and racks that store at least half of its bytes. Names that no worker has
 * are ignored. The output is the same wherever tasks run. A run on a single machine does not call
 * `locate`.
 *
 * `locate` runs on the master, which plans the job, and cannot be async. The masters keep about
 * 600,000 names, such as three for each of 200,000 tasks. Further tasks run on any worker, and the
 * job warns about it.
 *
 * @throws SheafError `JOB_INVALID` if `format` is not an input format that reads files, or `locate`
 *   is not a function.
 * @example
 * ```ts
 * import { defineJob, identity, located, string, text } from "sheaf";
 *
 * // Each machine writes its logs to a folder with its name: /logs/web-3/access.log
 * export default defineJob({
 *   input: located(text(), ({ path }) => [path.split("/")[2] ?? ""]),
 *   intermediate: { key: string(), value: string() },
 *   map({ path }, line, emit) {
 *     if (line.includes(" 500 ")) emit(path, line);
 *   },
 *   reduce: identity,
 * });
 * ```
 */
export function located<K, V>(
  format: InputFormat<K, V>,
  locate: (piece: InputPiece) => readonly string[],
): InputFormat<K, V> {
  checkArity("located()", arguments, 2);
  if (typeof format?.open !== "function") {
    throw jobInvalid("located() takes an input format such as text(), and a function.");
  }
  if (format.step !== undefined) {
    throw jobInvalid(`located() needs a format that reads files, and ${format.name} reads none.`);
  }
  if (format.pieces !== undefined) {
    throw jobInvalid(
      "located() applies only to files. Pass the function to source({ locate }) instead.",
    );
  }
  if (typeof locate !== "function") {
    throw jobInvalid(`located(${format.name}, ...) takes a function that returns host names.`);
  }
  const { only } = format;
  return { ...format, locate, ...(only && { only: (fields) => located(only(fields), locate) }) };
}
