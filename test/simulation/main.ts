/**
 * `npm run simulate -- --seeds N [--seed S] [--jobs J]`: simulates clusters, and prints how to
 * repeat each failure. See docs/internals/simulation.md.
 */

import process from "node:process";
import { describeFault, type Fault } from "./faults/fault.ts";
import { parseArguments } from "./run/arguments.ts";
import { runInProcesses } from "./run/in-processes.ts";
import { replayOf, wordsOf } from "./run/seed-report.ts";
import { runSeed, serveShare } from "./run/share-process.ts";
import { shrink } from "./run/shrink.ts";
import { Summary } from "./run/summary.ts";
import { simulate } from "./simulation.ts";

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

async function main(): Promise<void> {
  const { firstSeed, seeds, jobs, faults, trace } = parseArguments(process.argv.slice(2));
  if (faults !== undefined || trace > 0) return await replay(firstSeed, faults, trace);
  const summary = new Summary();
  if (jobs === 1) {
    for (let i = 0; i < seeds; i++) summary.add(await runSeed(firstSeed + i));
  } else {
    // This same module: as a child process, it waits for its share of the seeds.
    const module = new URL(import.meta.url).pathname;
    await runInProcesses(module, { firstSeed, seeds, jobs }, (report) => summary.add(report));
  }
  for (const line of summary.lines) print(line);
  for (const { seed, problem } of summary.failed) print(`FAILED ${replayOf(seed)} # ${problem}`);
  const { missing } = summary;
  if (missing.length > 0) print(`FAILED to see: ${missing.join(", ")}`);
  const [first] = summary.failed;
  if (first !== undefined) await shorten(first.seed);
  if (first !== undefined || missing.length > 0) process.exitCode = 1;
}

/** Runs one seed with some of its faults, and prints the end of its trace. */
async function replay(
  seed: number,
  places: readonly number[] | undefined,
  trace: number,
): Promise<void> {
  const all = (await simulate(seed)).faults;
  const faults = places === undefined ? all : someOf(all, places);
  const result = await simulate(seed, { faults, keepsLines: true });
  for (const fault of faults) print(describeFault(fault));
  for (const line of result.lines.slice(-trace)) print(line);
  print(result.finalState);
  print(result.problem === undefined ? `${seed} ${result.hash} ok` : stackOf(result.problem));
  if (result.problem !== undefined) process.exitCode = 1;
}

/** Finds a short list of faults that still fails. */
async function shorten(seed: number): Promise<void> {
  const whole = await simulate(seed);
  if (whole.problem === undefined) return;
  // With fewer faults, a run may fail in another way, which would not explain this one.
  const kindOf = (problem: unknown) => wordsOf(problem).replace(/[\d.]+/g, "");
  const left = await shrink(whole.faults.length, async (places) => {
    const faults = someOf(whole.faults, places);
    return kindOf((await simulate(seed, { faults })).problem) === kindOf(whole.problem);
  });
  const faults = someOf(whole.faults, left);
  const { problem } = await simulate(seed, { faults });
  print(`${faults.length} of ${whole.faults.length} faults are enough: ${wordsOf(problem)}`);
  for (const fault of faults) print(`  ${describeFault(fault)}`);
  print(replayOf(seed, left));
}

function someOf(all: readonly Fault[], places: readonly number[]): readonly Fault[] {
  return places.flatMap((place) => all[place] ?? []);
}

function stackOf(problem: unknown): string {
  return problem instanceof Error ? (problem.stack ?? problem.message) : String(problem);
}

if (process.send === undefined) await main();
else serveShare();
