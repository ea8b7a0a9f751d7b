/**
 * What `npm run simulate` prints for a failing seed. For this, the simulator is built with a bug
 * that the seed finds.
 */

import { rmSync } from "node:fs";
import { expect, test } from "vitest";
import { Command } from "../../integration/support/command.ts";
import { buildMutant } from "../mutations/mutant.ts";
import { MUTATIONS } from "../mutations/mutations.ts";

const BUG = "entries are acknowledged before their fsync";
const FOUND = /has lost entry \d+, which its disk confirmed/;

test("a failed seed is reported with a command that repeats it, and the few necessary faults", async () => {
  const mutation = MUTATIONS.find(({ name }) => name === BUG)!;
  const module = await buildMutant(mutation, "main.ts", `failed-seed-${process.pid}`);
  const simulate = (words: string) => {
    const all = [module, ...words.split(" ")];
    return new Command(process.cwd(), all, false, process.env, [process.execPath]).ended();
  };
  try {
    const { code, stdout } = await simulate("--seed 3");
    expect(code).toBe(1);
    const [, problem] = /^FAILED npm run simulate -- --seed 3 # (.+)$/m.exec(stdout)!;
    expect(problem).toMatch(FOUND);
    const [, enough, all] = /^(\d+) of (\d+) faults are enough: /m.exec(stdout)!.map(Number);
    expect(enough).toBeLessThan(all! / 2);
    const [, replay] = /^npm run simulate -- (--seed 3 --faults \S+)$/m.exec(stdout)!;
    const again = await simulate(replay!);
    expect(again.code).toBe(1);
    expect(again.stdout).toMatch(FOUND);
  } finally {
    rmSync(module);
  }
});
