/** What `sheaf run` says at the end of a run that was slow, and of one that was not. */

import { expect, test } from "vitest";
import { findSpills } from "../../src/history/findings/spills.ts";
import { stepFacts } from "../../src/history/findings/step-facts.ts";
import { runOfReport } from "../support/pages/run-of-report.ts";
import { plainText } from "../support/run-records.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";
import { STRINGS_TO_INTS, textJob } from "./support/text-job.ts";

/** `reduce` takes two milliseconds for each value. */
const JOB = textJob(`  intermediate: { key: string(), value: json() },
  partition: (key, partitions) => Number(key.slice(1)) % partitions,
  map(_position, line, emit) { emit(line, 1); },
  reduce(_key, values, emit) {
    const cell = new Int32Array(new SharedArrayBuffer(4));
    let count = 0;
    for (const value of values) {
      Atomics.wait(cell, 0, 0, 2);
      count += value;
    }
    emit(count);
  },`);

/** What follows the counters on the terminal of a run of words `k0`, `k1` and so on. */
async function endOfRun(counts: readonly number[], words: readonly string[]): Promise<string> {
  const lines = counts.flatMap((count, key) => Array<string>(count).fill(`k${key}\n`));
  using folder = new RunFolder({ "in/text.txt": lines.join(""), "job.ts": JOB });
  const call = ["run", "job.ts", "in", "-o", "out", "--slots", "2", ...words];
  const { code, stderr } = await sheaf(folder.path, ...call);
  expect(code, stderr).toBe(0);
  return stderr.slice(stderr.lastIndexOf("REDUCE_OUTPUT_RECORDS")).replace(/^.*\n/, "");
}

test("a run that waited for one key names it, and says what to change", async () => {
  const end = await endOfRun([1500, 10, 10, 10, 10, 10, 10, 10], ["-R", "8"]);
  expect(end).toMatch(/^\n {2}slow {5}One key took [\d.]+ s of the [\d.]+ s\. k0 has 96 % of all /);
  expect(end.replace(/\s+/g, " ")).toContain("If its values can be added up or combined, add");
});

test("a run that waited for a partition of many keys names the partition", async () => {
  const counts = Array.from({ length: 32 }, (_, key) => (key % 8 === 3 ? 350 : 2));
  const end = await endOfRun(counts, ["-R", "8"]);
  expect(end.replace(/\s+/g, " ")).toMatch(/One partition took .* Partition 3 has 175 times the/);
});

test("a run with fewer reduces than slots names the flag that gives all of them work", async () => {
  const end = await endOfRun([700, 700], ["-R", "1"]);
  expect(end.replace(/\s+/g, " ")).toContain("The reduce phase used 1 of 2 slots.");
  expect(end).toContain("-R 2");
});

test("a run whose slots were all busy ends with its counters", async () => {
  expect(await endOfRun([700, 700], ["-R", "2"])).toBe("");
});

// A finding needs a run of a second, which a fast machine may not take. So this asks the rule.
test("maps that spill are told flags with which they do not", async () => {
  const lines = Array.from({ length: 240_000 }, (_, i) => `${String(i * 7919).padEnd(99, "x")}\n`);
  const job = textJob(`${STRINGS_TO_INTS}
  map(_position, line, emit) { for (let i = 0; i < 4; i++) emit(line.slice(i), 1); },
  reduce() {},`);
  using folder = new RunFolder({ "in/text.txt": lines.join(""), "job.ts": job });
  const adviceWith = async (flags: string): Promise<string | undefined> => {
    const call = "run job.ts in -o out --overwrite --slots 1 --report r.html";
    await sheaf(folder.path, ...`${call} ${flags}`.split(" "));
    const { steps, ...rest } = runOfReport(folder.read("r.html"));
    const step = { ...steps[0]!, attempts: Buffer.from(steps[0]!.attempts, "base64") };
    const finding = findSpills(stepFacts({ ...rest, steps: [step] }, step));
    return finding && /With (.*) the output of a task/.exec(plainText(finding.sentences[2]!))![1];
  };
  const advised = await adviceWith("--memory 16MB");
  expect(advised).toMatch(/^--memory 64MB --split-size \dMB$/);
  expect(await adviceWith(advised!)).toBeUndefined();
});
