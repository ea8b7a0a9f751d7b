/** Runs a program that calls `run()`, as a process of its own. */

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { packageFacts } from "../../../src/base/package-facts.ts";
import { Command } from "./command.ts";
import type { RunFolder } from "./run-folder.ts";

const INDEX = pathToFileURL(join(packageFacts().root, "dist/index.js")).href;

/** The types of the run's events without those of progress, and its result or its error. */
export async function runFromProgram(
  folder: RunFolder,
  job: string,
  options: object,
  { env = process.env, runtime = [process.execPath] } = {},
) {
  folder.write(
    "program.mjs",
    `import { run } from ${JSON.stringify(INDEX)};
const events = [];
const onEvent = ({ type }) => type === "progress" || events.push(type);
const ended = await run(${JSON.stringify(job)}, { ...${JSON.stringify(options)}, onEvent }).then(
  (result) => ({ result }),
  ({ code, message }) => ({ error: { code, message } }),
);
console.log(JSON.stringify({ events, ...ended }));`,
  );
  const command = new Command(folder.path, ["program.mjs"], false, env, runtime);
  const { code, stdout, stderr } = await command.ended();
  if (code !== 0) throw new Error(`The program ended with ${code}: ${stderr}`);
  return JSON.parse(stdout);
}
