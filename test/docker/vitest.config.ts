/** The tests that need a Docker engine: `npm run test:cluster`. */

import { defineConfig } from "vitest/config";
import { TIMEOUTS } from "../support/timeouts.ts";
import { SECOND_TRY } from "./support/second-try.ts";

export default defineConfig({
  test: {
    ...TIMEOUTS,
    include: ["test/docker/**/*.test.ts"],
    globalSetup: "test/docker/support/say-engine.ts",
    // Both files run at the same time, even on two cores, because they mostly wait for containers.
    maxWorkers: 2,
    // A test takes minutes on a busy machine.
    testTimeout: 480_000,
    hookTimeout: 600_000,
    retry: SECOND_TRY,
  },
});
