/** The tests that need Hadoop: `npm run test:spark`, which gives them a network of their own. */

import { defineConfig } from "vitest/config";
import { WAIT_MS_MAX } from "../support/timeouts.ts";

export default defineConfig({
  test: {
    include: ["test/spark/hadoop/*.test.ts"],
    // Each file starts a Hadoop on the default ports.
    fileParallelism: false,
    env: { SHEAF_HISTORY: "off" },
    setupFiles: ["test/support/equal-bytes.ts"],
    expect: { poll: { timeout: WAIT_MS_MAX } },
    // A JVM takes many seconds to start on a busy machine.
    testTimeout: 300_000,
    hookTimeout: 600_000,
  },
});
