/**
 * The entry of the process that `missing-package.ts` starts. It loads the bundle that it is sent,
 * and answers with the message of the error, if there is one.
 */

import { messageOf } from "../../../base/error.ts";
import type { JobBundle } from "../job-bundle.ts";
import { loadBundle } from "../load-bundle.ts";

// The job's code may have replaced `process.exit`, or have left timers.
const end = (): void => void process.kill(process.pid, "SIGKILL");

process.once("disconnect", end);
process.once("message", (bundle: JobBundle) => {
  loadBundle(bundle).then(end, (error: unknown) => process.send!(messageOf(error), end));
});
