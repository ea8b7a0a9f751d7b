/**
 * After any sequence of edits, a run with a cache has the bytes of a run without one.
 * `SHEAF_TEST_EDITS=20` tries that many sequences for each program.
 */

import { readdirSync } from "node:fs";
import process from "node:process";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { WebServer } from "../support/web-server.ts";
import { CachedProject, EDITS, type Edit, outcomeOf } from "./support/cached-project.ts";
import { Command, SHEAF_PROGRAM } from "./support/command.ts";
import { KEY_PARTS, type Project } from "./support/key-parts.ts";
import { RunFolder } from "./support/run-folder.ts";

const SEQUENCES = Number(process.env.SHEAF_TEST_EDITS ?? 1);
/** Each sequence has every edit, so it needs every part of the key. */
const sequencesOf = (all: readonly Edit[]) =>
  fc.record({
    edits: fc.shuffledSubarray([...all], { minLength: all.length }),
    seeds: fc.array(fc.nat(999), { minLength: all.length, maxLength: all.length }),
  });
/** These reach the key of a job as they reach that of a dataset, so one run needs them once. */
const ALIKE =
  /^(constant|import|captured|variable|\w+ file|version|side|grow|replace|slots|comment)$/;

test.each([
  ["pipeline", true],
  ["dataset", false],
  ...(SEQUENCES > 1
    ? ([
        ["pipeline", false],
        ["dataset", true],
      ] as const)
    : []),
] as const)(
  "a %s (bad lines: %s) has the result of a fresh run after each edit",
  { timeout: 300_000 * SEQUENCES },
  async (program, hasBadLines) => {
    const isShort = SEQUENCES === 1 && program === "pipeline";
    const sequences = sequencesOf(EDITS.filter((edit) => !(isShort && ALIKE.test(edit))));
    const property = fc.property(fc.noBias(sequences), async ({ edits, seeds }) => {
      using project = new CachedProject(program, hasBadLines);
      const { folder } = project;
      const cached = () => ({ ...project.options(), cache: "cache" });
      await folder.run(cached());
      for (const [index, edit] of edits.entries()) {
        const seed = seeds[index]!;
        project.edit(edit, seed);
        if (edit === "cancel") {
          const cancel = new AbortController();
          const type = seed % 2 === 0 ? "step-ended" : "progress";
          const onEvent = (event: { type: string }) => event.type === type && cancel.abort();
          const cancelled = folder.run({ ...cached(), signal: cancel.signal, onEvent });
          await expect(cancelled).rejects.toMatchObject({ code: "CANCELLED" });
        }
        const again = await folder.run(cached());
        const fresh = await folder.run({ ...project.options(), inline: !hasBadLines, slots: 1 });
        expect(outcomeOf(again), edit).toEqual(outcomeOf(fresh));
        // The cache is in use: these leave the first map tasks as they were.
        if (["comment", "slots", "partitions", "reduce", "later", "output"].includes(edit)) {
          const step = again.result.steps[program === "dataset" ? 1 : 0]!;
          const reasons = again.events.flatMap((it) =>
            "cacheReason" in it ? [it.cacheReason] : [],
          );
          expect(step.counters.task.CACHED_MAP_TASKS, `${edit}: ${reasons}`).toBeGreaterThan(1);
        }
      }
    });
    await fc.assert(property, { numRuns: SEQUENCES, endOnFailure: true });
  },
);

/** Returns the files of the output. */
async function outputOf(folder: RunFolder, project: Project, ...more: string[]): Promise<string[]> {
  const { inputs = ["in"], flags = [], env, cwd = "", sheaf = SHEAF_PROGRAM[1] } = project;
  const output = ["-o", folder.at("out"), "--overwrite", "--slots", "1"];
  const words = [sheaf, "run", folder.at("job.ts"), ...inputs, ...output, ...flags, ...more];
  const all = { ...process.env, ...env };
  const ended = await new Command(folder.at(cwd), words, false, all, [process.execPath]).ended();
  expect(ended.code, ended.stderr).toBe(0);
  const names = readdirSync(folder.at("out"), { recursive: true, encoding: "utf8" });
  const parts = names.filter((name) => name.includes("part-")).sort();
  return parts.map((name) => `${name}: ${folder.read(`out/${name}`)}`);
}

/** In rising order, because what has grown, or has succeeded, stays so. */
const versions = fc.subarray([1, 2, 3], { minLength: 2, maxLength: 2 + +(SEQUENCES > 1) });

test.each(Object.entries(KEY_PARTS))("the key has %s", async (_, make) => {
  const property = fc.property(versions, async (numbers) => {
    using folder = new RunFolder();
    await using server = await WebServer.start();
    const written = new Map<string, string>();
    let before: string[] | undefined;
    for (const n of numbers) {
      const project = make(n, folder, server);
      const job = `import * as fs from "node:fs"; import * as s from "sheaf";
const lines = s.from(s.text());
import { execFileSync } from "node:child_process";
let kept;
const unseen = s.dependsOn({}, () => (kept ??= String(execFileSync("cat", [${JSON.stringify(folder.at("unseen"))}]))));
${project.job}`;
      const files = { "in/a": "a\nb\n", unseen: String(n), "job.ts": job, ...project.files };
      for (const [name, content] of Object.entries(files)) {
        if (written.get(name) !== String(content)) folder.write(name, content);
        written.set(name, String(content));
      }
      const cached = await outputOf(folder, project, "--cache", folder.at("cache"));
      if (before !== undefined) expect(cached).toEqual(await outputOf(folder, project));
      expect(cached).not.toEqual(before);
      before = cached;
    }
  });
  await fc.assert(property, { numRuns: SEQUENCES, endOnFailure: true });
});
