/**
 * Runs the simulator with as many seeds as a test can afford. No seed may fail. From 300 seeds on,
 * they must also reach every fault and every rare state. To run other or more seeds:
 *
 *     npm run simulate -- --seeds 20000 --seed 1 --jobs 2
 */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";

const SEEDS = process.env.SHEAF_SIMULATION_SEEDS ?? "40";
const TIMEOUT_MS = 600_000;

describe("a simulated cluster", () => {
  it(
    `keeps its promises in ${SEEDS} runs`,
    async () => {
      const words = ["test/simulation/main.ts", "--seeds", SEEDS, "--jobs", "2"];
      const run = promisify(execFile)(process.execPath, words);
      const { stdout } = await run.catch((error: { stdout: string; stderr: string }) => {
        throw new Error(`${error.stdout}\n${error.stderr}`);
      });
      expect(stdout).toContain(" 0 failed.");
    },
    TIMEOUT_MS,
  );
});
