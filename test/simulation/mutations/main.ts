/**
 * `node test/simulation/mutations/main.ts [--seeds N] [--seed S] [--jobs J] [--only
 * TEXT]`: builds the simulator with each mutation in turn, and prints a table of how many seeds it
 * takes to find it.
 */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import { type HuntArguments, parseHuntArguments } from "./arguments.ts";
import { buildMutant } from "./mutant.ts";
import { MUTATIONS, type Mutation } from "./mutations.ts";

async function hunt(
  mutation: Mutation,
  index: number,
  { firstSeed, seeds }: HuntArguments,
): Promise<string> {
  const module = await buildMutant(mutation, "mutations/hunt.ts", `mutant-${index}`);
  const words = [module, String(firstSeed), String(seeds)];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  const { seed, problem } = JSON.parse(stdout) as { seed?: number; problem?: string };
  const outcome = seed ?? `not in ${firstSeed} to ${firstSeed + seeds - 1}`;
  return `| ${mutation.name} | ${outcome} | ${problem ?? ""} |`;
}

const told = parseHuntArguments(process.argv.slice(2));
const waiting = [...MUTATIONS.entries()].filter(([, { name }]) => name.includes(told.only));
process.stdout.write("| bug | first seed that finds it | what is found |\n| --- | --- | --- |\n");
async function work(): Promise<void> {
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    const [index, mutation] = next;
    const line = await hunt(mutation, index, told).catch(
      (thrown: unknown) => `| ${mutation.name} | error | ${String(thrown).split("\n")[0]} |`,
    );
    process.stdout.write(`${line}\n`);
  }
}
await Promise.all(Array.from({ length: told.jobs }, work));
