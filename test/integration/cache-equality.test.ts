/**
 * After any sequence of edits, a run with a cache has the bytes of a run without one.
 * `SHEAF_TEST_EDITS=20` tries that many sequences for each program.
 */

import process from "node:process";
import fc from "fast-check";
import { expect, test } from "vitest";
import { CachedProject, EDITS, type Edit, outcomeOf } from "./support/cached-project.ts";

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
    const property = fc.asyncProperty(fc.noBias(sequences), async ({ edits, seeds }) => {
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
