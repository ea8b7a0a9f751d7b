/**
 * The first module that bin/sheaf loads. It is small, so that the thread of a run's first slot
 * starts while the rest is loaded. On two cores, this saves a tenth of the time of a job with one
 * line of input. For a large file, a second thread starts when the first one is nearly ready.
 */

import { statSync } from "node:fs";
import { saveCodeCache, useCodeCache } from "../base/cache/code-cache.ts";
import { ALL_SLOTS_BYTES } from "../base/limits.ts";
import { type SlotSizes, slotSizes } from "../base/machine.ts";
import { enterLoadingMode } from "../engine/slot/loading-mode.ts";
import { startThreadAhead } from "../engine/slot/start-thread.ts";
import { heapMiBFor, tuneForSlots } from "../engine/slot/v8-settings.ts";
import { isDetached } from "./detached.ts";

/**
 * With these flags, a run needs no slot thread, or needs different thread options. With a cache, it
 * plans for so long that a thread can start meanwhile.
 */
const NO_THREAD_AHEAD = /^(--(memory|inline|env|masters|on|print-job|watch|cache|help)|-h)\b/;
const HELP = /^(--help|-h)$/;
const WORDS_TRIED = 16;

/** Runs the command in `process.argv`, and then ends the process. */
export async function launch(): Promise<void> {
  const words = process.argv.slice(2);
  const hasThreads =
    /^(run|eval)$/.test(words[0] ?? "") && !words.some((word) => NO_THREAD_AHEAD.test(word));
  const [, chosen] = / --slots[ =](\d+)/.exec(words.join(" ")) ?? [];
  const sizes = slotSizes({ slots: chosen === undefined ? undefined : Number(chosen) });
  if (isDetached()) process.on("SIGHUP", () => {});
  if (hasThreads) startAhead(words, sizes);
  if (hasThreads) enterLoadingMode();
  useCodeCache(roleOf(words));
  process.once("exit", (code) => {
    if (code === 0) saveCodeCache();
  });
  const { start } = await import("./main.ts");
  if (hasThreads && sizes.slots > 1 && namesLargeFile(words)) startAhead(words, sizes);
  await start();
}

/** Each command has its own code cache. A call for help runs little of the command's code. */
function roleOf(words: readonly string[]): string {
  const [command = ""] = words;
  return /^[a-z]{1,16}$/.test(command) && !words.some((word) => HELP.test(word)) ? command : "help";
}

/** Whether one of the first arguments is the name of a large file. */
function namesLargeFile(words: readonly string[]): boolean {
  return words.slice(1, WORDS_TRIED).some((word) => {
    try {
      return (statSync(word, { throwIfNoEntry: false })?.size ?? 0) >= ALL_SLOTS_BYTES;
    } catch {
      return false;
    }
  });
}

/**
 * Starts a thread with options guessed from the flags. If the guess is wrong, the thread is not
 * used.
 */
function startAhead(argv: readonly string[], { slots, memoryBytes }: SlotSizes): void {
  const heapMiB = heapMiBFor(slots, memoryBytes);
  // This must be called before the thread starts. run-command.ts calls it too, for a run without
  // this thread.
  tuneForSlots();
  startThreadAhead({ heapMiB, argv });
}
