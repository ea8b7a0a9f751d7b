/**
 * Builds the commander program from the list of all commands. The program throws commander's errors
 * and Sheaf's, and `main.ts` turns them into messages.
 */

import { Command } from "commander";
import { bundle } from "./commands/bundle.ts";
import { cache } from "./commands/cache.ts";
import { cancel } from "./commands/cancel.ts";
import { certs } from "./commands/certs.ts";
import { cluster } from "./commands/cluster.ts";
import type { CommandDefinition } from "./commands/command.ts";
import { doctor } from "./commands/doctor.ts";
import { evaluate } from "./commands/eval.ts";
import { explain } from "./commands/explain.ts";
import { init } from "./commands/init.ts";
import { jobs } from "./commands/jobs.ts";
import { logs } from "./commands/logs.ts";
import { master } from "./commands/master.ts";
import { peek } from "./commands/peek.ts";
import { replay } from "./commands/replay.ts";
import { run } from "./commands/run.ts";
import { status } from "./commands/status.ts";
import { stream } from "./commands/stream.ts";
import { ui } from "./commands/ui.ts";
import { worker } from "./commands/worker.ts";
import type { Dependencies } from "./dependencies.ts";
import { paint, themeFor } from "./display/theme.ts";

/** All commands, in the order of the help. */
export const COMMANDS: readonly CommandDefinition[] = [
  run,
  evaluate,
  stream,
  replay,
  peek,
  explain,
  cache,
  ui,
  init,
  bundle,
  certs,
  master,
  worker,
  doctor,
  jobs,
  status,
  logs,
  cancel,
  cluster,
];

const EXAMPLES = `
Examples:
  $ sheaf init my-job                             a job, its test and a tsconfig that work at once
  $ sheaf run word-count.ts texts/ -o counts      run a job on every file below texts/
  $ sheaf run --help                              every option, with more examples
`;

/** The arguments of `createProgram`. */
export interface ProgramOptions {
  readonly commands?: readonly CommandDefinition[];
  readonly version: string;
  readonly dependencies: Dependencies;
  /** Takes the exit code of the command that was called. */
  readonly onEnd?: (exitCode: number) => void;
}

/** Builds the program. It throws `CommanderError` and never ends the process. */
export function createProgram({
  commands = COMMANDS,
  version,
  dependencies,
  onEnd = () => {},
}: ProgramOptions): Command {
  const program = new Command("sheaf");
  configure(program, dependencies);
  program
    .description(
      "MapReduce for TypeScript: write it like arrays or as map and reduce, run it on your files.",
    )
    .usage("COMMAND [options]")
    .version(version, "-V, --version", "print the version")
    .helpOption("-h, --help", "print this help")
    .helpCommand("help [command]", "show help for a command")
    .addHelpText("after", EXAMPLES);
  for (const definition of commands) addCommand(program, definition, { dependencies, onEnd });
  return program;
}

function addCommand(
  parent: Command,
  definition: CommandDefinition,
  call: Required<Pick<ProgramOptions, "dependencies" | "onEnd">>,
): void {
  const { dependencies, onEnd } = call;
  const {
    name,
    summary,
    description,
    usage,
    examples,
    group,
    subcommands = [],
    run: runCommand,
  } = definition;
  const command = parent
    .command(name, { isDefault: definition.isDefault === true })
    .summary(summary)
    .description(description)
    .usage(usage)
    .addHelpText("after", examples);
  if (group !== undefined) command.helpGroup(group);
  for (const [argument, text] of definition.arguments ?? []) command.argument(argument, text);
  for (const option of definition.options ?? []) command.addOption(option);
  for (const subcommand of subcommands) addCommand(command, subcommand, call);
  if (runCommand === undefined) return;
  command.action(async () => {
    onEnd(await runCommand(command.args, command.opts(), dependencies));
  });
}

function configure(program: Command, { stdout, stderr, env }: Dependencies): void {
  const outTheme = themeFor(stdout, env);
  program.exitOverride().configureOutput({
    writeOut: (text) => stdout.write(text),
    writeErr: (text) => stderr.write(text),
    // The message comes with the error that is thrown, and main.ts prints it.
    outputError: () => {},
    getOutHelpWidth: () => Math.min(100, stdout.columns || 100),
    getErrHelpWidth: () => Math.min(100, stderr.columns || 100),
    getOutHasColors: () => outTheme.colours,
    getErrHasColors: () => themeFor(stderr, env).colours,
  });
  program.configureHelp({
    styleTitle: (title) => paint(outTheme, "strong", title),
    subcommandTerm: (command) => `${command.name()} ${command.usage()}`,
  });
}
