/**
 * Runs a suite: its contenders in turn, A B C A B C, so that other work of the machine affects all
 * of them equally. The answers are compared after the first round. A contender that fails or gives
 * another answer is not measured further, and its result says why.
 */

import { createReadStream, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import path from "node:path";
import { CommandError, type Measurement, runProcess } from "./measure/run-process.ts";
import type { PeerTools } from "./peers/peer-tools.ts";
import { figures, fullLabel } from "./report/figures.ts";
import type {
  Contender,
  ContenderResult,
  ProbeResult,
  RunFolder,
  Suite,
  SuiteResult,
  Tool,
} from "./suite.ts";

/** The options of all runs. */
export interface SuiteOptions {
  readonly roster: PeerTools;
  readonly rounds: number;
  /** A folder for outputs and temporary files. */
  readonly scratch: string;
  readonly timeoutMs: number;
  readonly say: (line: string) => void;
}

export async function runSuite(suite: Suite, options: SuiteOptions): Promise<SuiteResult> {
  const present = suite.contenders.filter(({ label, tool, task }) =>
    isPresent(fullLabel({ label, task: task?.name }), tool, options),
  );
  const results = present.map(
    ({ id, label, task }): ContenderResult => ({ id, label, task: task?.name, measurements: [] }),
  );
  for (const input of suite.inputPaths) await warm(input);
  const rounds = Math.min(options.rounds, suite.roundsMax ?? options.rounds);
  const answers = new Map<ContenderResult, string>();
  for (let round = 0; round < rounds; round++) {
    for (const [index, contender] of present.entries()) {
      const result = results[index]!;
      if (result.failed !== undefined) continue;
      try {
        const folder = emptyRunFolder(options.scratch);
        const measurement = await runOnce(contender, folder, options);
        result.measurements.push(measurement);
        options.say(`  ${round + 1}/${rounds}  ${fullLabel(result)}: ${figures(measurement)}`);
        const { answer } = contender.task ?? suite;
        if (round === 0) answers.set(result, await answer(contender.output(folder)));
      } catch (error) {
        const words = messageOf(error);
        result.failed = error instanceof CommandError ? error.ending : words;
        options.say(`  ${fullLabel(result)} FAILED: ${words}`);
      }
      rmSync(options.scratch, { recursive: true, force: true });
    }
    for (const name of new Set(round === 0 ? results.map(({ task }) => task) : []))
      compareAnswers(
        suite,
        results.filter(({ task }) => task === name),
        answers,
        options,
      );
  }
  return { suite, rounds, contenders: results, probes: await runProbes(suite, options) };
}

function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}

function isPresent(name: string, tool: Tool, { roster, say }: SuiteOptions): boolean {
  const found = roster.look(tool);
  if ("absent" in found) say(`  ${name} is not measured: ${found.absent}`);
  return "version" in found;
}

function emptyRunFolder(root: string): RunFolder {
  rmSync(root, { recursive: true, force: true });
  const scratch = path.join(root, "scratch");
  mkdirSync(scratch, { recursive: true });
  return { scratch, output: path.join(root, "output") };
}

function runOnce(
  contender: Contender,
  folder: RunFolder,
  options: SuiteOptions,
): Promise<Measurement> {
  const stderrFile = path.join(options.scratch, "stderr.txt");
  const run = () =>
    runProcess(contender.command(folder), { stderrFile, timeoutMs: options.timeoutMs });
  return contender.measure?.(folder, run) ?? run();
}

/** The answer of a peer counts as right. Without a peer, that of the last contender does. */
function compareAnswers(
  suite: Suite,
  results: readonly ContenderResult[],
  answers: ReadonlyMap<ContenderResult, string>,
  { say }: SuiteOptions,
): void {
  const answered = results.filter((result) => answers.has(result));
  const isOurs = (result: ContenderResult) =>
    suite.contenders.find(({ id }) => id === result.id)?.tool.name === "sheaf";
  const oracle = answered.find((result) => !isOurs(result)) ?? answered.at(-1);
  if (oracle === undefined) return;
  const right = answers.get(oracle)!;
  for (const result of answered) {
    const answer = answers.get(result)!;
    if (answer === right) continue;
    result.failed = `its answer (${answer}) is not that of ${oracle.label} (${right})`;
    say(`  ${fullLabel(result)} FAILED: ${result.failed}`);
  }
  const agreed = answered.filter((result) => result.failed === undefined);
  if (agreed.length > 1) say(`  the same answer from ${agreed.length} contenders: ${right}`);
}

async function runProbes(suite: Suite, options: SuiteOptions): Promise<ProbeResult[]> {
  const results: ProbeResult[] = [];
  for (const probe of suite.probes ?? []) {
    const { name, tool } = probe;
    if (!isPresent(name, tool, options)) continue;
    try {
      const found = await probe.run(emptyRunFolder(options.scratch).scratch);
      options.say(`  ${name}: ${found}`);
      results.push({ name, found });
    } catch (thrown) {
      options.say(`  ${name} FAILED: ${thrown instanceof Error ? thrown.stack : String(thrown)}`);
      results.push({ name, found: `FAILED: ${messageOf(thrown).split("\n")[0]}`, failed: true });
    }
    rmSync(options.scratch, { recursive: true, force: true });
  }
  return results;
}

/** Reads a file, or the files of a folder, into the system's cache. */
async function warm(input: string): Promise<void> {
  if (statSync(input).isDirectory()) {
    for (const name of readdirSync(input)) await warm(path.join(input, name));
    return;
  }
  for await (const _block of createReadStream(input, { highWaterMark: 4 * 1024 * 1024 })) {
    // Only the reading counts.
  }
}
