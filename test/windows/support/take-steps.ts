/**
 * Runs the steps of a test on Windows, and writes their results to a file: `take-steps.ts
 * STEPS.json OUTCOMES.json`.
 */

import { readFileSync, writeFileSync } from "node:fs";
import process from "node:process";
import { Command, type Ended } from "../../integration/support/command.ts";
import type { Steps } from "./steps.ts";

const [stepsFile, outcomesFile] = process.argv.slice(2);
const { cwd, steps } = JSON.parse(readFileSync(stepsFile!, "utf8")) as Steps;
const outcomes: Record<string, Ended> = {};
const started = new Map<string, Command>();

async function end(name: string): Promise<void> {
  const command = started.get(name)!;
  started.delete(name);
  command.process.kill("SIGKILL");
  outcomes[name] = await command.ended();
}

try {
  for (const step of steps) {
    if ("run" in step) {
      const commands = Object.entries(step.run);
      await Promise.all(
        commands.map(async ([name, words]) => {
          outcomes[name] = await new Command(cwd, words).ended();
        }),
      );
    } else if ("start" in step) {
      const command = new Command(cwd, step.words);
      started.set(step.start, command);
      await command.shows(step.says);
    } else {
      await end(step.kill);
    }
  }
} finally {
  for (const name of [...started.keys()]) await end(name);
  writeFileSync(outcomesFile!, JSON.stringify(outcomes));
}
