/**
 * `sheaf master`: runs a master until a signal ends it, and logs to standard error.
 */

import { saveCodeCache } from "../../base/cache/code-cache.ts";
import { Master } from "../../cluster/master/master.ts";
import { allocateYoung } from "../../engine/slot/v8-settings.ts";
import type { Dependencies } from "../dependencies.ts";
import { themeFor } from "../display/theme.ts";
import { EXIT_BY_SIGNAL, EXIT_DONE } from "../exit-code.ts";
import { type MasterFlags, readMasterFlags } from "../flags/master-flags.ts";
import { Interrupts } from "../interrupts.ts";
import { NodeLog } from "./node-log.ts";

/** Runs the command and returns the exit code. Throws `USAGE`, and bugs. */
export async function masterCommand(
  flags: MasterFlags,
  dependencies: Dependencies,
): Promise<number> {
  const { cwd, env, stderr } = dependencies;
  const options = readMasterFlags(flags, cwd);
  // A node may never exit by itself.
  saveCodeCache();
  allocateYoung();
  const log = new NodeLog(stderr, { theme: themeFor(stderr, env), json: flags.json === true });
  let fail: (thrown: unknown) => void = () => {};
  const failed = new Promise<never>((_, reject) => {
    fail = reject;
  });
  let requestEnd: () => void = () => {};
  const endRequested = new Promise<void>((resolve) => {
    requestEnd = resolve;
  });
  const interrupts = new Interrupts(dependencies, { cancel: () => requestEnd() });
  try {
    const master = await Master.start({
      ...options,
      onEvent: (what, words) => log.info(what, words),
      onBug: fail,
    });
    log.info("listening", `The master listens on ${master.addressText}.`, {
      address: master.addressText,
    });
    try {
      await Promise.race([endRequested, failed]);
    } finally {
      await master.close();
    }
    log.info("ended", "The master has ended.");
    return interrupts.first === "SIGINT" ? EXIT_BY_SIGNAL.SIGINT : EXIT_DONE;
  } finally {
    interrupts.close();
  }
}
