/**
 * The benchmark: `npm run bench`. It generates the data, runs the contenders of each suite in turn,
 * and writes the report after each suite. So an interrupted run keeps its results.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { DataFolder } from "./data/data-folder.ts";
import { isRunning, killRunning } from "./measure/run-process.ts";
import { type Options, readOptions, USAGE } from "./options.ts";
import { PeerTools } from "./peers/peer-tools.ts";
import { makeToolbox } from "./peers/toolbox.ts";
import { compareAll } from "./report/compare.ts";
import { thisMachine } from "./report/machine.ts";
import { putSection } from "./report/report.ts";
import { sectionMarkdown } from "./report/section.ts";
import { taskTable } from "./report/tasks.ts";
import { runSuite } from "./run-suite.ts";
import type { SuiteResult, Tool } from "./suite.ts";
import { CASES } from "./suites/cases.ts";

const ROOT = path.dirname(path.dirname(path.resolve(process.argv[1]!)));
const options = readOptionsOrExit(process.argv.slice(2));
const DATA_ROOT = path.resolve(ROOT, options.data ?? "bench/.data");
/**
 * Each run of the benchmark has its own folder, so that two runs at the same time are slow, but not
 * wrong.
 */
const SCRATCH = path.join(DATA_ROOT, `scratch-${process.pid}`);
/** The time limit of a contender grows by this for each gigabyte of input. */
const TIMEOUT_MS_PER_GB = 1_200_000;
const TIMEOUT_MS_MIN = 120_000;

function say(line: string): void {
  console.log(line);
}

async function bench(): Promise<boolean> {
  const { sizeBytes, rounds, slots } = options;
  const roster = new PeerTools(options.peers);
  const tools = makeToolbox({ root: ROOT, dataRoot: DATA_ROOT, slots, say });
  const data = new DataFolder(path.join(DATA_ROOT, "inputs"), say);
  const timeoutMs = TIMEOUT_MS_MIN + (sizeBytes / 1e9) * TIMEOUT_MS_PER_GB;
  const usualOut = options.isFull ? "bench/RESULTS.md" : "bench/.data/results.md";
  const out = path.resolve(ROOT, options.out ?? usualOut);

  const isPresent = (tool: Tool): boolean => {
    const found = roster.look(tool);
    if ("absent" in found)
      say(`\nThe cases that need ${tool.name} are not measured: ${found.absent}`);
    return "version" in found;
  };

  const results: SuiteResult[] = [];
  for (const maker of options.cases.flatMap((name) => CASES[name]!)) {
    const suite = maker.make({ ...options, root: ROOT, data, tools, isPresent });
    say(`\n${suite.title}: ${suite.input}`);
    const facts = { machine: thisMachine(), startedAt: new Date(), sizeBytes };
    const result = await runSuite(suite, { roster, rounds, scratch: SCRATCH, timeoutMs, say });
    results.push(result);
    for (const { name, peer, ratio, cpuRatio } of compareAll(result)) {
      say(`  => ${name} / ${peer}: ${ratio} (CPU ${cpuRatio})`);
    }
    const { summary } = taskTable(result);
    if (summary !== undefined) say(summary);
    if (result.contenders.length + result.probes.length === 0) continue;
    mkdirSync(path.dirname(out), { recursive: true });
    const section = sectionMarkdown(result, { ...facts, versions: roster.versionsOf(suite) });
    writeFileSync(out, putSection(existsSync(out) ? readFileSync(out, "utf8") : "", section));
  }
  say(`\nWritten: ${path.relative(ROOT, out)}`);
  if (!options.keepData) rmSync(data.root, { recursive: true });
  return results
    .flatMap(({ contenders, probes }) => [...contenders, ...probes])
    .every(({ failed }) => failed === undefined);
}

/** Removes the files of benchmark runs that were killed. */
function removeStaleScratch(): void {
  mkdirSync(DATA_ROOT, { recursive: true });
  for (const name of readdirSync(DATA_ROOT)) {
    const pid = /^scratch-(\d+)$/.exec(name)?.[1];
    if (pid === undefined || isRunning(Number(pid))) continue;
    rmSync(path.join(DATA_ROOT, name), { recursive: true, force: true });
  }
}

function interrupt(): never {
  killRunning();
  rmSync(SCRATCH, { recursive: true, force: true });
  process.exit(130);
}

function readOptionsOrExit(args: readonly string[]): Options {
  if (args.includes("--help")) {
    say(USAGE);
    process.exit(0);
  }
  try {
    return readOptions(args);
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`);
    process.exit(2);
  }
}

process.once("SIGINT", interrupt);
process.once("SIGTERM", interrupt);
// bin/sheaf looks for Node there.
process.env.PATH = `${path.dirname(process.execPath)}${path.delimiter}${process.env.PATH}`;
removeStaleScratch();
// Sheaf keeps its history as for any user, but not among the user's own runs.
process.env.SHEAF_HISTORY = path.join(SCRATCH, "history");
// The benchmark fails only if a contender fails. No figure makes it fail.
if (!(await bench())) process.exitCode = 1;
