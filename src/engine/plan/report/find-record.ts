/**
 * Finds the record or group at which a task failed, if only its ordinal in the task is known. This
 * happens if the thread that processed it has ended or does not respond. The input of the task is
 * read again up to that record, without calling map or reduce. Sorted runs that have to be
 * downloaded for this are stored in the work folder of the job, and are removed with it.
 */

import { setImmediate } from "node:timers/promises";
import type { InputFormat, Split } from "../../../api/input.ts";
import type { ErasedDefinition } from "../../../api/job.ts";
import type { RecordOrigin } from "../../../api/results/failure.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { fetchRun } from "../../../files/commit/run-transfer.ts";
import type { Phase } from "../../scheduler/state.ts";
import { openReader } from "../../task/read/open-reader.ts";
import { originOf } from "../../task/record-failure.ts";
import { originOfGroup } from "../../task/reduce/group-record.ts";
import type { StepPlan } from "../executor.ts";
import { visitGroup } from "./visit-group.ts";

/** The file name of a sorted run that is downloaded to find a record. */
const FILE_NAME = "located";
/** The loop yields to the event loop after this many records, so the thread can react to Ctrl-C. */
const TURN_RECORDS = 1000;

/** The ordinal of a record in its task. */
export interface RecordNumber {
  readonly phase: Phase;
  readonly task: number;
  readonly ordinal: number;
}

/**
 * Reads the task's input again up to the record. `regionsOf` gives the regions that a reduce task
 * has read, if they are on this machine. Returns undefined if the record cannot be found.
 */
export async function findRecord(
  { phase, task, ordinal }: RecordNumber,
  { code, splits, workDirectory, skippedMax }: StepPlan,
  regionsOf: ((partition: number) => readonly RunRegion[]) | undefined,
): Promise<RecordOrigin | undefined> {
  if (phase === "map") {
    const format = code.formatOf(splits[task]!);
    // Reading a `source()` calls the job's own code, which must run in a slot.
    if (format.pieces !== undefined) return undefined;
    return await locateRecord(format, splits[task]!, ordinal, workDirectory, skippedMax > 0);
  }
  const { job } = code;
  return job && regionsOf && (await locateGroup(job.definition, regionsOf(task), ordinal));
}

/**
 * The origin of a record of a split, or `undefined` if it cannot be read again. `isLenient` says
 * that the job may skip bad records; a broken file counts as one.
 */
export async function locateRecord(
  format: InputFormat<unknown, unknown>,
  split: Split,
  ordinal: number,
  directory: string,
  isLenient = false,
): Promise<RecordOrigin | undefined> {
  const place = { directory, fileName: FILE_NAME };
  const fetchHere = (run: RunRegion) => fetchRun(run, place, () => undefined);
  const onAlive = isLenient ? () => undefined : undefined;
  const reader = openReader(format, split, { fetchRun: fetchHere, onAlive });
  try {
    let seen = -1;
    while (await reader.fill()) {
      for (;;) {
        try {
          if (!reader.next()) break;
        } catch {
          // A record that cannot be decoded counts as one; the reader continues after it.
        }
        if (++seen === ordinal) return originOf(reader, split, ordinal);
        if (seen % TURN_RECORDS === 0) await setImmediate();
      }
    }
  } catch {
    // The file has been removed or is unreadable now; the failure is reported without its record.
  } finally {
    reader.close();
  }
  return undefined;
}

/**
 * The origin of a group of a partition, whose regions are files on this machine; `undefined` if it
 * cannot be found.
 */
export async function locateGroup(
  job: ErasedDefinition,
  regions: readonly RunRegion[],
  ordinal: number,
): Promise<RecordOrigin | undefined> {
  let origin: RecordOrigin | undefined;
  await visitGroup(job, regions, ordinal, (record) => {
    origin = originOfGroup(job, record, ordinal);
    return false;
  });
  return origin;
}
