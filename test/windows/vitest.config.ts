/** The tests that need Node for Windows: `npm run test:windows`. */

import { defineConfig } from "vitest/config";
import { TIMEOUTS } from "../support/timeouts.ts";

export default defineConfig({
  test: {
    ...TIMEOUTS,
    include: ["test/windows/**/*.test.ts"],
    globalSetup: "test/windows/support/say-node.ts",
    // Each file starts two processes at a time.
    fileParallelism: false,
    // A process takes seconds to start if Windows is emulated.
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});
