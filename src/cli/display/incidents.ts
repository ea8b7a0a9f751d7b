/**
 * The texts for spills, retries, backups and skipped records, which all displays share.
 */

import type { PhaseProgress } from "../../api/results/report.ts";
import { counted } from "../../base/wording/numbers.ts";

/** One kind of incident, and how often it happened. */
export interface IncidentCount {
  /** `2 retries` */
  readonly words: string;
  /** Whether something failed; a spill or a backup is not a failure. */
  readonly isTrouble: boolean;
}

/** The incidents of a phase that have happened at least once. */
export function incidentsOf(phase: PhaseProgress): IncidentCount[] {
  const { spills, retries, skippedRecords, backups = 0 } = phase;
  const incidents: IncidentCount[] = [];
  const add = (count: number, isTrouble: boolean, noun: string, plural?: string): void => {
    if (count > 0) incidents.push({ words: counted(count, noun, plural), isTrouble });
  };
  add(spills, false, "spill");
  // `retries` includes backups, which are not failures.
  add(retries - backups, true, "retry", "retries");
  add(backups, false, "backup");
  add(skippedRecords, true, "record skipped", "records skipped");
  return incidents;
}
