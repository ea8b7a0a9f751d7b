/**
 * Measures an attempt's I/O time and buffer memory. The code that reads, writes and buffers updates
 * the numbers, and the thread reports them at the end of the attempt. A thread runs one attempt at
 * a time, so there is one set of numbers for each thread. They are updated for each block, not for
 * each record.
 */

export class AttemptUse {
  /** The time for downloading input. */
  fetchMs = 0;
  /** The time for writing files, and for uploading. */
  writeMs = 0;
  /** The largest size of the buffers so far. */
  memoryBytes = 0;

  /** Sets the numbers to zero for a new attempt. */
  reset(): void {
    this.fetchMs = 0;
    this.writeMs = 0;
    this.memoryBytes = 0;
  }

  /** Reports the current size of the buffers. */
  noteMemory(bytes: number): void {
    if (bytes > this.memoryBytes) this.memoryBytes = bytes;
  }
}

/** The numbers of this thread. */
export const attemptUse: AttemptUse = new AttemptUse();

/** Waits for an upload or for the job's own sink, and adds the time to `writeMs`. */
export async function whileWriting<T>(work: Promise<T>): Promise<T> {
  const startMs = performance.now();
  try {
    return await work;
  } finally {
    attemptUse.writeMs += performance.now() - startMs;
  }
}

/** Waits for a download, and adds the time to `fetchMs`. */
export async function whileFetching<T>(work: Promise<T>): Promise<T> {
  const startMs = performance.now();
  try {
    return await work;
  } finally {
    attemptUse.fetchMs += performance.now() - startMs;
  }
}
