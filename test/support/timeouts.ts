/**
 * The time-outs of all tests. They only end what hangs, so a machine that is three times as slow
 * as two busy cores still meets them. A test names its own only if it checks that something is quick.
 */

/** For one thing that a test waits for: a poll, an election, an element of a page. */
export const WAIT_MS_MAX = 120_000;

/** Options of vitest. */
export const TIMEOUTS = {
  testTimeout: 300_000,
  hookTimeout: 300_000,
  expect: { poll: { timeout: WAIT_MS_MAX } },
} as const;
