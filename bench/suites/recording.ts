/**
 * What it costs to record a run for the pages: CPU time, and bytes for each attempt. The time is
 * less than the noise of a run, so it is measured in two ways: as a share of a profile, which is
 * precise but sees only whole functions, and as the difference of pairs of runs, which sees all.
 */

import { rmSync } from "node:fs";
import path from "node:path";
import { counted } from "../../src/base/wording/numbers.ts";
import { unpackAttempts } from "../../src/history/attempt-table.ts";
import { localRuns } from "../../src/history/store/local-runs.ts";
import { BenchCluster } from "../cluster/bench-cluster.ts";
import { EMPTY_FLAGS } from "../cluster/empty-tasks.ts";
import { removeNames } from "../measure/function-names.ts";
import { PERF, PROFILE_FLAGS, stacksOf } from "../measure/profile.ts";
import { runProcess } from "../measure/run-process.ts";
import { Sheaf, type SheafRun } from "../peers/sheaf.ts";
import { mean, pairedDifference } from "../report/difference.ts";
import { countText, median, secondsText, sizeText } from "../report/figures.ts";
import type { Check, CheckFinding, Setting, Suite, SuiteMaker } from "../suite.ts";
import { NO_CONTENDERS } from "./no-contenders.ts";

const COST_SHARE_MAX = 0.01;
const ATTEMPT_BYTES_MAX = 17;
const TIMEOUT_MS = 600_000;
/** The jobs whose functions see every record get this share of the size, because they are slow. */
const SLOW_SHARE = 1 / 5;

/** The source files of the recording, and the functions of Node that report garbage collections. */
const RECORDING = new RegExp(
  [
    ...["src/history/", "garbage-meter", "attempt-use", "largest-groups", "recorded-attempt"],
    ...["packed-numbers", "perf/observe", "MarkGarbageCollection", "PerformanceEntry"],
    ...["src/cluster/master/history/", "attempt-journal", "attempt-meter", "wire/metrics"],
  ].join("|"),
);
const PROFILES_MAX = 25;

interface Workload extends Omit<SheafRun, "id"> {
  readonly rounds: number;
  /** Whether this is the worst possible job, and not one of another case. It has no goal. */
  readonly isWorstCase?: boolean;
}

/** A build of Sheaf, and whether it keeps a history. */
interface Variant {
  readonly sheaf: Sheaf;
  readonly hasHistory: boolean;
}

export const recording: SuiteMaker = {
  id: "recording",
  make(setting: Setting): Suite {
    const { slots, baseline, tools } = setting;
    const { sheaf } = tools;
    const workloads = workloadsOf(setting);
    const empty = workloads.find(({ job }) => job === "empty")!;
    const ours = { sheaf, hasHistory: true };
    const others = new Map([["SHEAF_HISTORY=off", { sheaf, hasHistory: false }]]);
    if (baseline !== undefined) {
      const build = new Sheaf({ root: baseline, slots });
      others.set(`the build ${path.basename(baseline)}`, { sheaf: build, hasHistory: false });
    }
    const costs = workloads.flatMap((workload) =>
      [...others].map(
        ([name, other]): Check => ({
          name: `${workload.label}, against ${name}`,
          // Another build differs in more than the recording.
          goal: other.sheaf === sheaf ? goalOf(workload) : "–",
          tool: sheaf,
          run: (scratch) => cost(workload, ours, other, scratch),
        }),
      ),
    );
    const bytes: Check = {
      name: `bytes of an attempt in the history, ${empty.label}`,
      goal: `≤ ${ATTEMPT_BYTES_MAX}`,
      tool: sheaf,
      run: (scratch) => bytesOfAttempt(empty, ours, scratch),
    };
    return {
      title: "Cost of the recording",
      input:
        "jobs of the other cases. Against: the mean difference of the CPU times of pairs of runs " +
        "in alternating order, ± its 95 % confidence interval; a goal within that is not judged",
      inputPaths: workloads.map(({ input }) => input),
      ...NO_CONTENDERS,
      checks: [...costs, bytes],
    };
  },
};

export const recordingProfile: SuiteMaker = {
  id: "recording-profile",
  make(setting: Setting): Suite {
    // One round only shows that everything works, for which a profile takes too long.
    const { rounds, emptyTasks, workers, tools } = setting;
    const workloads = rounds === 1 ? [] : workloadsOf(setting);
    const { sheaf } = tools;
    const dispatch = `${countText(emptyTasks)} empty tasks, a master and ${workers} workers`;
    const onCluster: Check = {
      ...{ name: dispatch, goal: goalOf({}), tool: PERF },
      run: (scratch) => shareOnCluster(setting, scratch),
    };
    return {
      title: "Share of the recording in a profile",
      input:
        "jobs of the other cases. The share of the samples of `perf` (CPU time) with a function of " +
        "the recording on their stack: the median, and the range",
      inputPaths: workloads.map(({ input }) => input),
      ...NO_CONTENDERS,
      checks: [
        ...workloads.map(
          (workload): Check => ({
            ...{ name: workload.label, goal: goalOf(workload), tool: PERF },
            run: (scratch) => shareOfProfile(workload, sheaf, scratch),
          }),
        ),
        ...(rounds === 1 ? [] : [onCluster]),
      ],
    };
  },
};

function goalOf({ isWorstCase }: Pick<Workload, "isWorstCase">): string {
  return isWorstCase === true ? "–" : `< ${100 * COST_SHARE_MAX} %`;
}

function workloadsOf({ sizeBytes, rounds, emptyTasks, data }: Setting): readonly Workload[] {
  const tasks = Math.ceil(emptyTasks * SLOW_SHARE);
  const slowBytes = Math.ceil(sizeBytes * SLOW_SHARE);
  const empty: Workload = {
    ...{
      label: `${countText(tasks)} empty tasks on one machine`,
      job: "empty",
      input: data.blocks(tasks),
    },
    ...{ flags: EMPTY_FLAGS, rounds, isWorstCase: true },
  };
  return [
    { label: "one line", job: "word-count", input: data.oneLine(), rounds: rounds ** 2 },
    empty,
    {
      label: "word count",
      job: "../../examples/word-count",
      input: data.words(sizeBytes),
      rounds,
    },
    {
      ...{ label: "sort of lines", job: "sort-lines", input: data.lines(sizeBytes) },
      ...{ flags: ["--memory", "2GB"], rounds },
    },
    {
      label: `inverted index of ${sizeText(slowBytes)}`,
      ...{ job: "inverted-index", input: data.manyFiles(slowBytes), rounds },
    },
  ];
}

async function shareOfProfile(
  workload: Workload,
  sheaf: Sheaf,
  scratch: string,
): Promise<CheckFinding> {
  const env = { SHEAF_HISTORY: path.join(scratch, "history") };
  const finding = await shareOf(workload.rounds, scratch, (output) =>
    stacksOf(sheaf.argv(workload, output), env, scratch),
  );
  return workload.isWorstCase === true ? { ...finding, met: undefined } : finding;
}

/** The case `dispatch`. The client is not sampled. */
async function shareOnCluster(setting: Setting, scratch: string): Promise<CheckFinding> {
  const { workers, rounds, emptyTasks, data, tools } = setting;
  const environment = { ...process.env, NODE_OPTIONS: PROFILE_FLAGS.join(" ") };
  await using cluster = await BenchCluster.start(scratch, { workers, environment });
  const { master, workers: running, address } = cluster.processes;
  const pids = [master, ...running].map(({ process }) => process.pid!);
  const job = [tools.sheaf.program, "run", tools.sheaf.jobFile("empty"), data.blocks(emptyTasks)];
  try {
    return await shareOf(rounds, scratch, (output) =>
      stacksOf([...job, "-o", output, "--masters", address, ...EMPTY_FLAGS], {}, scratch, pids),
    );
  } finally {
    for (const pid of pids) removeNames(pid);
  }
}

/** The first profile is not counted, because its run fills the caches. */
async function shareOf(
  rounds: number,
  scratch: string,
  profile: (output: string) => Promise<string[][]>,
): Promise<CheckFinding> {
  const output = path.join(scratch, "output");
  const shares: number[] = [];
  for (let round = 0; round <= Math.min(rounds, PROFILES_MAX); round++) {
    const stacks = await profile(output);
    rmSync(output, { recursive: true });
    const own = stacks.filter((stack) => stack.some((frame) => RECORDING.test(frame)));
    if (round > 0) shares.push(own.length / stacks.length);
  }
  const [share, least, most] = [median(shares), Math.min(...shares), Math.max(...shares)];
  const percent = (value: number) => (100 * value).toFixed(2);
  const found = `${percent(share)} % (${percent(least)}–${percent(most)}, ${shares.length} runs)`;
  return { found, met: share < COST_SHARE_MAX };
}

async function cost(
  workload: Workload,
  ours: Variant,
  other: Variant,
  scratch: string,
): Promise<CheckFinding> {
  const { rounds } = workload;
  const times = new Map<Variant, number[]>([ours, other].map((variant) => [variant, []]));
  // The first run of a day also removes old runs from the history.
  if (rounds > 1) await cpuOf(workload, ours, scratch);
  for (let round = 0; round < rounds; round++) {
    for (const variant of round % 2 === 0 ? [ours, other] : [other, ours]) {
      const cpuS = await cpuOf(workload, variant, scratch);
      if (cpuS === undefined) return { found: "not told by this system", met: undefined };
      times.get(variant)!.push(cpuS);
    }
  }
  const otherS = mean(times.get(other)!);
  const { mean: moreS, margin } = pairedDifference(times.get(ours)!, times.get(other)!);
  const signed = (value: number, digits: number) =>
    `${value < 0 ? "" : "+"}${value.toFixed(digits)}`;
  const within = rounds === 1 ? "" : ` ± ${((100 * margin) / otherS).toFixed(1)}`;
  const found =
    `${signed((100 * moreS) / otherS, 1)}${within} % (${signed(1000 * moreS, 0)} ms of ` +
    `${secondsText(otherS)}, ${counted(rounds, "pair")})`;
  const limitS = COST_SHARE_MAX * otherS;
  const hasGoal = other.sheaf === ours.sheaf && workload.isWorstCase !== true;
  const isJudged = hasGoal && Math.abs(moreS - limitS) > margin;
  return { found, met: isJudged ? moreS < limitS : undefined };
}

async function bytesOfAttempt(
  workload: Workload,
  ours: Variant,
  scratch: string,
): Promise<CheckFinding> {
  await cpuOf(workload, ours, scratch);
  const { signal } = new AbortController();
  const runs = localRuns(path.join(scratch, "history"));
  const [summary] = await runs.list(signal);
  const { attempts } = (await runs.read(summary!.id, signal))!.steps[0]!;
  const bytes = attempts.length / unpackAttempts(attempts).length;
  return { found: `${bytes.toFixed(1)}, before compression`, met: bytes <= ATTEMPT_BYTES_MAX };
}

async function cpuOf(
  workload: Workload,
  { sheaf, hasHistory }: Variant,
  scratch: string,
): Promise<number | undefined> {
  const output = path.join(scratch, "output");
  const env = { SHEAF_HISTORY: hasHistory ? path.join(scratch, "history") : "off" };
  const options = { stderrFile: path.join(scratch, "stderr.txt"), timeoutMs: TIMEOUT_MS };
  const { cpuS } = await runProcess({ argv: sheaf.argv(workload, output), env }, options);
  rmSync(output, { recursive: true });
  return cpuS;
}
