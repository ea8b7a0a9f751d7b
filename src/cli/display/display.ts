/**
 * The interface of the four displays of a run: progress bars on a terminal, plain lines elsewhere,
 * NDJSON, and none.
 */

import type { JobEvent } from "../../api/results/report.ts";

export interface Display {
  /** Shows the next event. An event from a cluster may arrive late: it happened `agoMs` ago. */
  event(event: JobEvent, agoMs?: number): void;
  /** Shows the user a line that is not an event of the run. */
  note(text: string): void;
  /** Called at the first Ctrl-C. Shows that the run is cleaning up. */
  cancelling(): void;
  /** Shows the cursor while the system may end the process at any moment. */
  showCursor?(): void;
  /** Hides the cursor again. */
  hideCursor?(): void;
  /** Ends the display and restores the terminal. Further calls do nothing. */
  close(): void;
}

/** The displays without progress bars print this at the first Ctrl-C. */
export const CANCELLING = "Cancelling... press Ctrl-C again to force.";

/** Shows nothing: `--quiet`. */
export const QUIET_DISPLAY: Display = {
  event() {},
  note() {},
  cancelling() {},
  close() {},
};
