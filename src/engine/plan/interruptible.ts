/**
 * Runs the job's own code in this thread so that Ctrl-C can end it, even in an endless loop. Signal
 * handlers are JavaScript, and run only when this thread returns to its event loop. But Node can
 * watch for SIGINT from another thread while a script runs, and interrupt the script. Code after an
 * `await` does not belong to the script, so async functions are not interrupted.
 */

import { setImmediate } from "node:timers/promises";
import { Script } from "node:vm";
import { systemCodeOf } from "../../base/error.ts";
import { cancelled } from "./cancellation.ts";

/** The script can access only the global object, so it gets its function under this key. */
const CALL = Symbol.for("sheaf: the call that SIGINT may break off");
const script = new Script(`globalThis[Symbol.for(${JSON.stringify(CALL.description)})]()`);

/**
 * Resolves when the signal handlers have received all signals that have arrived so far. Node
 * removes the handlers while an interruptible script runs, so a pending signal would be lost.
 */
export async function signalsDelivered(): Promise<void> {
  // This turn of the event loop may already have passed the phase that delivers signals.
  for (let turn = 0; turn < 2; turn++) await setImmediate();
}

/**
 * Makes a call that SIGINT can interrupt. Await `signalsDelivered` before it. After an
 * interruption, the signal goes to its usual handlers, and this function throws `CANCELLED`. Each
 * call starts and ends a thread, which takes 0.1 ms. Node drops a signal that arrives while that
 * thread ends.
 */
export function interruptible<T>(call: () => T): T {
  const global = globalThis as { [CALL]?: (() => unknown) | undefined };
  global[CALL] = call;
  try {
    return script.runInThisContext({ breakOnSigint: true, displayErrors: false }) as T;
  } catch (error) {
    if (systemCodeOf(error) !== "ERR_SCRIPT_EXECUTION_INTERRUPTED") throw error;
    passOn();
    throw cancelled();
  } finally {
    // The function may keep all the records of a step in memory.
    global[CALL] = undefined;
  }
}

/**
 * Delivers the signal as usual: to its handlers, or, if there are none, to the process, which it
 * ends.
 */
function passOn(): void {
  if (process.listenerCount("SIGINT") === 0) process.kill(process.pid, "SIGINT");
  else process.emit("SIGINT", "SIGINT");
}
