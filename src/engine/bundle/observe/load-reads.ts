/**
 * Notes what a job's module reads while it is loaded, in runs with a cache. The keys need it where
 * it may have gone into a value that cannot be seen, such as the `this` of an arrow function.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { type Dependencies, dependencyListeners } from "../../../api/depends-on.ts";
import type { JobBundle } from "../job-bundle.ts";
import { Caller } from "./caller.ts";
import { accessesOf, type FileRead, noteAccess } from "./file-access.ts";
import { type InterceptedCall, intercept } from "./intercept.ts";

export class LoadReads {
  readonly files: Map<string, FileRead> = new Map();
  /** The first call of each kind whose result cannot be checked later. */
  readonly calls: Map<InterceptedCall["kind"], { name: string; caller: Caller }> = new Map();
  readonly dependencies: Dependencies[] = [];
}

const byBundle = new WeakMap<JobBundle, LoadReads>();
/** Other code of this process may run at the same time. */
const loading = new AsyncLocalStorage<LoadReads>();
let loads = 0;

/** Call it before the bundle is loaded. */
export function beginNoting(bundle: JobBundle): void {
  byBundle.set(bundle, new LoadReads());
}

export function loadReadsOf(bundle: JobBundle): LoadReads {
  return byBundle.get(bundle) ?? new LoadReads();
}

/** `load` runs code of the bundle. */
export async function noteReads<T>(bundle: JobBundle, load: () => Promise<T>): Promise<T> {
  const reads = byBundle.get(bundle);
  if (reads === undefined) return await load();
  const stop = intercept(bundle.code, false, (call) => {
    if (loading.getStore() === reads) note(call, reads, bundle);
  });
  const onDependency = (on: Dependencies): void => {
    if (loading.getStore() === reads) reads.dependencies.push(on);
  };
  dependencyListeners.add(onDependency);
  loads++;
  try {
    return await loading.run(reads, load);
  } finally {
    stop();
    dependencyListeners.delete(onDependency);
    if (--loads === 0) loading.disable();
  }
}

function note(call: InterceptedCall, { calls, files }: LoadReads, bundle: JobBundle): void {
  const caller = calls.has(call.kind) ? undefined : Caller.of(call, bundle, true);
  if (caller === undefined) return;
  if (call.kind !== "file") return void calls.set(call.kind, { name: call.name, caller });
  for (const [path, aspect] of accessesOf(call, bundle)) {
    noteAccess(path, aspect);
    if (aspect !== "written") files.set(`${aspect} ${path}`, [path, aspect]);
  }
}
