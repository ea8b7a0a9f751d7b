/**
 * Cleanups for the exit of the process. Node warns about more than ten listeners, so they share
 * one.
 */

const cleanups = new Set<() => unknown>();

function cleanUp(): void {
  for (const cleanup of cleanups) cleanup();
}

/** Returns the function that cancels the cleanup. */
export function atExit(cleanup: () => unknown): () => void {
  if (cleanups.size === 0) process.on("exit", cleanUp);
  cleanups.add(cleanup);
  return () => {
    if (cleanups.delete(cleanup) && cleanups.size === 0) process.off("exit", cleanUp);
  };
}
