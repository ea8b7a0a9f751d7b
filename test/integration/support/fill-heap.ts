/** Fills the heap; each step is small, so that V8 can stop in time. */
export const FILL_HEAP =
  "const hoard = []; globalThis.hoard = hoard; " +
  "const step = new Array(100_000).fill(0.5); for (;;) hoard.push(step.slice());";
