/**
 * The command line accepts each example of `--help`. The commands read their flags, and do nothing
 * else.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { commandLinePage } from "../../scripts/docs/command-line-page.ts";
import type { CommandDefinition } from "../../src/cli/commands/command.ts";
import { type ClusterFlags, openCluster } from "../../src/cli/flags/cluster-flags.ts";
import { readMasterFlags } from "../../src/cli/flags/master-flags.ts";
import {
  readRunCall,
  refuseClusterFlags,
  type TypedRunFlags,
  toRunFlags,
} from "../../src/cli/flags/run-flags.ts";
import { readUiFlags } from "../../src/cli/flags/ui-flags.ts";
import { readWorkerFlags } from "../../src/cli/flags/worker-flags.ts";
import { main } from "../../src/cli/main.ts";
import { COMMANDS, createProgram } from "../../src/cli/program.ts";
import { FakeProcess } from "../support/fake-process.ts";

const process = new FakeProcess();
process.cwd = mkdtempSync(join(tmpdir(), "sheaf-help-"));
afterAll(() => rmSync(process.cwd, { recursive: true }));

// Many examples need certificates, which one of them creates.
beforeAll(async () => expect(await main(["certs", "certs"], process)).toBe(0));

const callCluster = async (_words: readonly string[], flags: ClusterFlags) => {
  openCluster(flags, process).close();
  return 0;
};

/** The functions with which commands read their flags. */
const READERS: Readonly<Record<string, CommandDefinition["run"]>> = {
  async run([job, ...inputs], typedFlags: TypedRunFlags) {
    const flags = toRunFlags(typedFlags);
    readRunCall(job, inputs, flags);
    if (flags.masters !== undefined) return await callCluster([], flags);
    refuseClusterFlags(flags);
    return 0;
  },
  async master(_words, flags) {
    readMasterFlags(flags, process.cwd);
    return 0;
  },
  async worker(_words, flags) {
    readWorkerFlags(flags, process.cwd);
    return 0;
  },
  async ui(_words, flags) {
    readUiFlags(flags, process);
    return 0;
  },
  bundle: async () => 0,
  cache: async () => 0,
  eval: async () => 0,
  explain: async () => 0,
  init: async () => 0,
  peek: async () => 0,
  replay: async () => 0,
  stream: async () => 0,
  certs: async () => 0,
  doctor: async () => 0,
};

/** The command with an action that only reads its flags. */
function onlyReading(definition: CommandDefinition): CommandDefinition {
  const { name, subcommands } = definition;
  return subcommands === undefined
    ? { ...definition, run: READERS[name] ?? callCluster }
    : { ...definition, subcommands: subcommands.map(onlyReading) };
}

/** The words after `sheaf`, and the variables that the example sets. */
const CALLS = commandLinePage()
  .split("\n\n")
  .flatMap((example) => {
    const variables = [...example.matchAll(/(SHEAF_\w+)=(\S+)/g)];
    const env = Object.fromEntries(variables.map(([, name, value]) => [name, value]));
    return [...example.matchAll(/^ +\$ .*?\bsheaf ((?:.*\\\n)*.*)$/gm)].map(([, call = ""]) => {
      // The words end at a pipe, a bracket or an explanation.
      const [words = ""] = /^(?:'[^']*'|(?! [|>]|\)| {3}).)*/.exec(call.replace(/\\\n +/g, ""))!;
      return [words, env] as const;
    });
  })
  .filter(([words]) => !words.endsWith("--help"));

test.each(CALLS)("sheaf %s", async (call, env) => {
  process.env = env;
  const words = call.match(/'[^']*'|"[^"]*"|\S+/g)!.map((word) => word.replace(/^['"]|['"]$/g, ""));
  const commands = COMMANDS.map(onlyReading);
  const program = createProgram({ commands, version: "", dependencies: process });
  const respelt = await COMMANDS.find(({ name }) => name === words[0])?.respell?.(words.slice(1));
  await program.parseAsync(respelt ? [words[0]!, ...respelt] : words, { from: "user" });
});
