/** Runs contenders for a probe, which computes its own figure from their measurements. */

import { mkdtempSync, rmSync } from "node:fs";
import path from "node:path";
import { type Measurement, type RunOptions, runProcess } from "../measure/run-process.ts";
import type { Contender } from "../suite.ts";

const TIMEOUT_MS = 3_600_000;

/** Runs a contender in a new folder below `root`, and removes its files. */
export async function runOnce<A>(
  contender: Contender,
  root: string,
  answerOf: (files: readonly string[]) => A,
  more: Partial<RunOptions> = {},
): Promise<Measurement & { readonly answer: Awaited<A> }> {
  const scratch = mkdtempSync(path.join(root, "run-"));
  const folder = { scratch, output: path.join(scratch, "output") };
  const options = { stderrFile: path.join(scratch, "stderr.txt"), timeoutMs: TIMEOUT_MS, ...more };
  const command = contender.command(folder);
  const env = { ...command.env, TMPDIR: scratch };
  const measurement = await runProcess({ ...command, env }, options);
  const answer = await answerOf(contender.output(folder));
  rmSync(scratch, { recursive: true });
  return { ...measurement, answer };
}
