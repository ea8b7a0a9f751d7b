/**
 * Detects timers, requests and sockets that a job's code has started and not awaited. Records that
 * they emit later would be lost without notice. Node lists the active resources of a thread. After
 * an attempt, this class waits briefly for the attempt's resources to end, and reports the ones
 * that remain.
 */

import { setImmediate, setTimeout } from "node:timers/promises";

/** How long to wait. Harmless leftovers mostly end within this time. */
const WAIT_MS_MAX = 100;
const LOOK_INTERVAL_MS = 5;
/** Node's resource type for a `setImmediate` callback. */
const NEXT_TURN = "Immediate";

/** Create one at the start of each attempt. */
export class LeftRunning {
  readonly #before = countByKind();

  /**
   * Waits for the resources that the attempt has added. Returns the kinds that are still active.
   * A `resource()` may open sockets and timers at any time, so with one nothing is reported.
   */
  async settle(hasResource = false): Promise<string[]> {
    // Lets pending promises run. An error that they throw ends the thread.
    await setImmediate();
    if (hasResource) return [];
    let kinds = this.#added();
    // A `setImmediate` callback ends in the next turn of the event loop, so no sleep is needed.
    // Node itself uses such callbacks to report garbage collections to `GarbageMeter`.
    if (kinds.includes(NEXT_TURN)) {
      await setImmediate();
      kinds = this.#added();
    }
    for (let waitedMs = 0; kinds.length > 0 && waitedMs < WAIT_MS_MAX;) {
      await setTimeout(LOOK_INTERVAL_MS);
      waitedMs += LOOK_INTERVAL_MS;
      kinds = this.#added();
    }
    return kinds;
  }

  #added(): string[] {
    const now = [...countByKind()];
    return now
      .filter(([kind, count]) => count > (this.#before.get(kind) ?? 0))
      .map(([kind]) => kind);
  }
}

function countByKind(): Map<string, number> {
  const counts = new Map<string, number>();
  for (const kind of process.getActiveResourcesInfo())
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return counts;
}
