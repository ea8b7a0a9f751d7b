/** Runs with `--cache`, against the same runs without it. */

import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { bytesInOrder } from "../measure/answers.ts";
import type { Sheaf, SheafRun } from "../peers/sheaf.ts";
import { sizeText } from "../report/figures.ts";
import type { Contender, Suite } from "../suite.ts";
import { NO_CONTENDERS, type Setting, type SuiteMaker } from "./setting.ts";

/** A day's log has this share of `--size`: 100 MB by default. */
const DAY_SHARE = 1 / 5;

/** The cache outlives a run, so it is beside the data. `isFirst` empties it before the run. */
function cached({ data, tools }: Setting, run: SheafRun, isFirst = false): Contender {
  const cache = path.join(data.root, "cache");
  const contender = tools.sheaf.contender({ ...run, flags: ["--cache", cache] });
  return {
    ...contender,
    command(folder) {
      if (isFirst) rmSync(cache, { recursive: true, force: true });
      return contender.command(folder);
    },
  };
}

export const cachedFold: SuiteMaker = {
  make(setting: Setting): Suite {
    const dayBytes = Math.round(setting.sizeBytes * DAY_SHARE);
    const days = setting.data.dailyLogs(dayBytes);
    const run = { job: "log-sum", input: path.join(days, "[012]?.log") };
    // All days have the same bytes, so the answer stays the same.
    const next = { ...run, input: path.join(days, "{0[1-9],[12]?,30}.log") };
    return {
      title: "A fold with a cache",
      input: `30 logs of ${sizeText(dayBytes)} each`,
      inputPaths: [days],
      contenders: [
        cached(setting, { ...run, id: "first", label: "the first run" }, true),
        cached(setting, { ...run, id: "again", label: "nothing changed" }),
        cached(setting, { ...next, id: "next", label: "one log is new" }),
        setting.tools.sheaf.contender({ ...run, id: "plain", label: "without a cache" }),
      ],
      answer: bytesInOrder,
      comparisons: [
        { name: "fold that fills a cache", ours: "first", peer: "plain" },
        { name: "fold from a cache", ours: "again", peer: "plain" },
        { name: "fold with one new log", ours: "next", peer: "plain" },
      ],
    };
  },
};

export const cachedSort: SuiteMaker = {
  make(setting: Setting): Suite {
    const run = { job: "sort-lines", input: setting.data.lines(setting.sizeBytes) };
    return {
      title: "A sort with a cache",
      input: `${sizeText(setting.sizeBytes)} of text in lines of 40 to 120 bytes`,
      inputPaths: [run.input],
      contenders: [
        cached(setting, { ...run, id: "first", label: "the first run" }, true),
        setting.tools.sheaf.contender({ ...run, id: "plain", label: "without a cache" }),
      ],
      answer: bytesInOrder,
      comparisons: [{ name: "sort that fills a cache", ours: "first", peer: "plain" }],
    };
  },
};

export const cachedSteps: SuiteMaker = {
  make({ sizeBytes, data, rounds, tools: { sheaf } }: Setting): Suite {
    const dayBytes = Math.round(sizeBytes * DAY_SHARE);
    const input = data.accessLog(dayBytes);
    const run = async (scratch: string): Promise<string> => {
      const { lastMs } = runEdited(sheaf, scratch, input, 0);
      const edits = Array.from({ length: rounds }, (_, at) =>
        runEdited(sheaf, scratch, input, at + 1),
      );
      const { wallMs } = edits.sort((a, b) => a.wallMs - b.wallMs)[rounds >> 1]!;
      return `${wallMs} ms; in the first run, the last step took ${lastMs} ms`;
    };
    return {
      ...NO_CONTENDERS,
      title: "An edit of a dataset with a cache",
      input: `a log of ${sizeText(dayBytes)}, and three steps`,
      inputPaths: [input],
      probes: [{ name: "a run after an edit of the last function", tool: sheaf, run }],
    };
  },
};

function runEdited(sheaf: Sheaf, scratch: string, input: string, edit: number) {
  const source = readFileSync(sheaf.jobFile("three-steps"), "utf8");
  writeFileSync(path.join(scratch, "job.ts"), source.replace("users: count", `$& + ${edit}`));
  const words = ["run", "job.ts", input, "-o", `out-${edit}`, "--cache", "cache", "--json"];
  const startMs = performance.now();
  const { status, stdout, stderr } = spawnSync(sheaf.program, words, {
    cwd: scratch,
    encoding: "utf8",
  });
  const wallMs = Math.round(performance.now() - startMs);
  if (status !== 0) throw new Error(stderr);
  const ended = stdout.split("\n").findLast((line) => line.includes('"step-ended"'))!;
  return { wallMs, lastMs: (JSON.parse(ended) as { elapsedMs: number }).elapsedMs };
}
