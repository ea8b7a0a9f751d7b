/**
 * Starts the threads of slots. Starting a thread takes as long as loading the whole engine, so the
 * command line starts the first threads before it needs them. A slot takes such a thread if its
 * options match.
 */

import type { Worker } from "node:worker_threads";
import { ProgressCells } from "../task/progress.ts";
import { startJobThread } from "./job-thread.ts";
import type { SlotData } from "./slot-message.ts";
import { v8LimitMiB } from "./v8-settings.ts";

/** The options of a slot's thread, which do not depend on its job. */
export interface SlotOptions {
  /** The part of the thread's heap that the job's objects may fill, in MiB. */
  readonly heapMiB: number;
  /** The arguments that the job's code sees in `process.argv`. */
  readonly argv?: readonly string[];
}

/** A thread that is starting, or waits for a job. */
export interface StartedThread {
  readonly worker: Worker;
  /** The thread writes its progress here, and the slot reads it. */
  readonly progress: ProgressCells;
}

let startedAhead: (StartedThread & { readonly options: string })[] = [];

/** Starts a thread in advance, for the first slot that needs one with these options. */
export function startThreadAhead(options: SlotOptions): void {
  let thread: StartedThread;
  try {
    thread = start(options);
  } catch {
    // The system has no room for another thread. The run reports that when it needs one.
    return;
  }
  const { worker } = thread;
  startedAhead.push({ ...thread, options: JSON.stringify(options) });
  // Until a slot uses it, the thread does not keep the process alive, and its errors are ignored.
  worker.unref();
  worker.on("error", () => {});
  worker.once("exit", () => {
    startedAhead = startedAhead.filter((each) => each.worker !== worker);
  });
}

export function hasThreadAhead(): boolean {
  return startedAhead.length > 0;
}

/** A later run must not take them, because they have the environment of their start. */
export function endThreadsAhead(): void {
  for (const { worker } of startedAhead.splice(0)) void worker.terminate();
}

/** Returns a thread that was started in advance if its options match, otherwise a new one. */
export function startThread(options: SlotOptions): StartedThread {
  const ready = startedAhead.shift();
  if (ready?.options === JSON.stringify(options)) {
    ready.worker.ref();
    return ready;
  }
  void ready?.worker.terminate();
  return start(options);
}

function start({ heapMiB, argv = [] }: SlotOptions): StartedThread {
  const progress = new ProgressCells();
  const workerData: SlotData = { progress: progress.memory, heapMiB };
  // The URL is computed here, not when the module loads, because `import.meta.url` is undefined in
  // a program that is bundled as CommonJS.
  const url = new URL("../engine/slot/cached-slot-thread.cjs", import.meta.url);
  const options = { workerData, argv: [...argv] };
  const worker = startJobThread(url, v8LimitMiB(heapMiB), options, "message");
  return { worker, progress };
}
