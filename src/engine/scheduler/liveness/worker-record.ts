/**
 * The recent successes and incidents of a worker, and its latest exclusion.
 */

/** How long incidents and successes count. */
const WINDOW_MS = 600_000;
/**
 * How many incidents are remembered per worker. A worker is excluded long before it has this many.
 */
const INCIDENTS_MAX = 100;

/** What went wrong on a worker. */
export interface Incident {
  /** An attempt *failed* or was *lost*, the worker *died*, or its map output was *unfetchable*. */
  readonly kind: "failed" | "lost" | "died" | "unfetchable";
  /**
   * The tasks concerned, each by a unique name. A death concerns all tasks that ran on the worker,
   * but is one incident.
   */
  readonly tasks: readonly string[];
}

export class WorkerRecord {
  /** When the latest exclusion ends. */
  untilMs = Number.NEGATIVE_INFINITY;
  /** The length of the latest exclusion. */
  lengthMs = 0;
  /** The reason for the latest exclusion, for people. */
  reason = "";
  #incidents: { readonly incident: Incident; readonly timeMs: number }[] = [];
  /** When the current half of the window began. */
  #halfStartMs = Number.NEGATIVE_INFINITY;
  /** Successes in the current half of the window. */
  #successes = 0;
  /** Successes in the half before. */
  #successesBefore = 0;

  succeeded(nowMs: number): void {
    this.#updateHalves(nowMs);
    this.#successes++;
  }

  addIncident(incident: Incident, nowMs: number): void {
    this.#forgetOld(nowMs);
    this.#incidents.push({ incident, timeMs: nowMs });
    if (this.#incidents.length > INCIDENTS_MAX) this.#incidents.shift();
  }

  successes(nowMs: number): number {
    this.#updateHalves(nowMs);
    return this.#successes + this.#successesBefore;
  }

  /**
   * The number of incidents, counting each task once. An incident does not count if `isBad` blames
   * one of its tasks.
   */
  incidents(nowMs: number, isBad: (task: string) => boolean): number {
    this.#forgetOld(nowMs);
    const distinct = new Set<string>();
    for (const { incident } of this.#incidents) {
      if (!incident.tasks.some(isBad)) distinct.add(incident.tasks.join());
    }
    return distinct.size;
  }

  exclude(lengthMs: number, nowMs: number): void {
    this.untilMs = nowMs + lengthMs;
    this.lengthMs = lengthMs;
    this.reason = this.#summary();
    // After the exclusion, the worker starts without incidents.
    this.#incidents = [];
  }

  #summary(): string {
    const count = (kind: Incident["kind"]) =>
      this.#incidents.filter(({ incident }) => incident.kind === kind).length;
    const words = [
      countInWords(count("failed"), "attempt failed", "attempts failed"),
      countInWords(count("lost"), "attempt was lost", "attempts were lost"),
      countInWords(
        count("unfetchable"),
        "map output could not be fetched",
        "map outputs could not be fetched",
      ),
      countInWords(count("died"), "death", "deaths"),
    ];
    const summary = words.filter((part) => part !== "").join(", ");
    return `In the last ${WINDOW_MS / 60_000} minutes: ${summary}. Other workers had fewer problems.`;
  }

  #forgetOld(nowMs: number): void {
    const first = this.#incidents.findIndex(({ timeMs }) => nowMs - timeMs <= WINDOW_MS);
    this.#incidents = first < 0 ? [] : this.#incidents.slice(first);
  }

  #updateHalves(nowMs: number): void {
    const halves = Math.floor((nowMs - this.#halfStartMs) / (WINDOW_MS / 2));
    if (halves < 1) return;
    this.#successesBefore = halves === 1 ? this.#successes : 0;
    this.#successes = 0;
    this.#halfStartMs = nowMs;
  }
}

function countInWords(count: number, one: string, many: string): string {
  if (count === 0) return "";
  return `${count} ${count === 1 ? one : many}`;
}
