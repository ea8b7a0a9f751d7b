/**
 * Each run of a job writes a *marker* to S3 or HDFS: a small file that names the process that owns
 * the run's files.
 *
 * A run is dead if its marker is old. A run on this machine is also dead as soon as its process has
 * ended. The age is measured with the store's clock alone, so the clocks of the machines may be
 * wrong.
 */

import { hostname } from "node:os";
import {
  isDead as isDeadProcess,
  processSpace,
  startTimeOf,
} from "../../base/lock/process-life.ts";

/** How often a live run writes its marker again. */
export const RENEWAL_MS = 60_000;
/** A run is dead if its marker has not been renewed for this long. */
export const DEAD_AFTER_MS = 15 * 60_000;

/** The content of a marker: the process of the run. */
interface RunOwner {
  readonly pid: number;
  readonly host: string;
  /**
   * The boot and PID namespace in which `pid` is valid (`processSpace`). Empty if the system does
   * not report them. Earlier versions store only the id of the boot here, and never consider a
   * process of this version dead.
   */
  readonly boot: string;
  readonly birth: string;
}

/** The content of the marker of this process. */
export function ownerText(): string {
  return `${JSON.stringify(thisProcess())}\n`;
}

/** Whether a marker with this text and age belongs to a dead run. */
export function isDead(text: string, ageMs: number): boolean {
  if (ageMs > DEAD_AFTER_MS) return true;
  const owner = parseOwner(text);
  // Virtual machines that were copied while running have the same boot id, but often different host
  // names.
  if (owner === undefined || owner.host !== hostname()) return false;
  return isDeadProcess(owner.boot, owner.pid, owner.birth);
}

function thisProcess(): RunOwner {
  const { pid } = process;
  return { pid, host: hostname(), boot: processSpace(), birth: startTimeOf(pid) };
}

function parseOwner(text: string): RunOwner | undefined {
  try {
    const { pid, host, boot, birth } = JSON.parse(text) as Partial<RunOwner>;
    if (!Number.isSafeInteger(pid) || pid! <= 0) return undefined;
    if (typeof host !== "string" || typeof boot !== "string" || typeof birth !== "string")
      return undefined;
    return { pid: pid!, host, boot, birth };
  } catch {
    return undefined;
  }
}
