/**
 * The entry point of the command line: it takes the arguments and returns the exit code. bin/sheaf
 * calls `start`, and tests call `main` with dependencies of their own. Each error ends here as one
 * message; wrong arguments give exit code 2.
 */

import { setTimeout } from "node:timers/promises";
import { CommanderError } from "commander";
import { packageFacts } from "../base/package-facts.ts";
import { type Dependencies, processDependencies } from "./dependencies.ts";
import { themeFor } from "./display/theme.ts";
import { EXIT_DONE, EXIT_FAILED, EXIT_USAGE, endsBySignal, exitCodeOf } from "./exit-code.ts";
import { COMMANDS, createProgram } from "./program.ts";
import { bugText, expectedErrorText, isExpected } from "./report-error.ts";

/** How long an interrupted command waits for its output to be written. */
const DRAIN_MS_MAX = 500;

/**
 * Runs the command in `words`, the arguments after the paths of node and the script. Returns the
 * exit code.
 */
export async function main(typed: readonly string[], dependencies: Dependencies): Promise<number> {
  let exitCode = EXIT_DONE;
  try {
    const named = COMMANDS.find(({ name }) => name === typed[0]);
    const respell = named?.respell;
    const words = respell ? [typed[0]!, ...(await respell(typed.slice(1)))] : typed;
    const program = createProgram({
      commands: named ? [named] : COMMANDS,
      version: packageFacts().version,
      dependencies: respell ? { ...dependencies, words } : dependencies,
      onEnd: (code) => {
        exitCode = code;
      },
    });
    await program.parseAsync(words, { from: "user" });
    return exitCode;
  } catch (thrown) {
    const commands = COMMANDS.map(({ name }) => name);
    return reportThrown(thrown, { words: typed, commands }, dependencies);
  }
}

function reportThrown(thrown: unknown, call: Call, { stderr, env }: Dependencies): number {
  const theme = themeFor(stderr, env);
  if (thrown instanceof CommanderError) {
    if (thrown.exitCode === 0) return EXIT_DONE;
    // `sheaf` alone: commander has printed the help.
    if (thrown.code !== "commander.help")
      stderr.write(expectedErrorText(usageMessage(thrown, call), theme));
    return EXIT_USAGE;
  }
  if (isExpected(thrown)) {
    stderr.write(expectedErrorText(thrown.message, theme));
    return exitCodeOf(thrown.code, false);
  }
  stderr.write(bugText(thrown, theme));
  return EXIT_FAILED;
}

/** The arguments, and the names of all commands. */
interface Call {
  readonly words: readonly string[];
  readonly commands: readonly string[];
}

/** Commander's message, worded like Sheaf's own. */
function usageMessage(error: CommanderError, { words, commands }: Call): string {
  const plain = error.message.replace(/^error: /, "");
  const [problem, hint] = plain.split("\n", 2) as [string, string | undefined];
  const value = /^option '(.+?) <(.+)>' argument missing$/.exec(problem);
  if (value !== null) return `${value[1]} takes a value: ${value[2]}.`;
  const sentence = `${problem.charAt(0).toUpperCase()}${problem.slice(1).replace(/\.$/, "")}.`;
  const command = words[0] ?? "";
  if (error.code === "commander.unknownCommand" && /\.[cm]?[jt]s$/.test(command)) {
    return `${sentence} To run a job: sheaf run ${command} INPUT... -o DIR`;
  }
  if (error.code === "commander.unknownOption" && words.includes("--on") && !words.includes("--")) {
    return `${sentence} Options for spark-submit come last, after "--": --on spark -- --master yarn`;
  }
  if (hint !== undefined) return `${sentence} ${hint.replace(/^\((.*)\)$/, "$1")}`;
  const help = commands.includes(command) ? `sheaf ${command} --help` : "sheaf --help";
  return `${sentence} See "${help}".`;
}

/** Runs the command of this process and ends the process. Tests replace dependencies. */
export async function start(replaced: Partial<Dependencies> = {}): Promise<void> {
  const dependencies = reportEarlyEnds({ ...processDependencies(), ...replaced });
  let writeError: Error | undefined;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    // The reader of the output has ended (`| head`). The job continues without one.
    if (error.code !== "EPIPE") writeError ??= error;
  });
  process.stderr.on("error", () => {});
  const exitCode = await main(process.argv.slice(2), dependencies);
  const written = Promise.all([drained(process.stdout), drained(process.stderr)]);
  // A signal may interrupt a write of the job's code, and then no later write ever completes.
  await (endsBySignal(exitCode) ? Promise.race([written, setTimeout(DRAIN_MS_MAX)]) : written);
  if (writeError !== undefined) {
    const message = `Part of the output could not be written to standard output: ${writeError.message}.`;
    dependencies.stderr.write(expectedErrorText(message, themeFor(process.stderr, process.env)));
  }
  // Without this call, a timer or a socket of the user's module could keep the process alive.
  dependencies.exit(exitCode === EXIT_DONE && writeError !== undefined ? EXIT_FAILED : exitCode);
}

/**
 * Prints a message if the process ends before the command does. The job's code can call
 * `process.exit` while it is loaded, or with --inline. Its exit code is replaced by 1, because 0
 * would look like success, and 3 like an unreachable cluster.
 */
function reportEarlyEnds(dependencies: Dependencies): Dependencies {
  const { stderr, env, exit } = dependencies;
  let isExplained = false;
  let isUncaught = false;
  process.once("uncaughtExceptionMonitor", () => {
    isUncaught = true;
  });
  // The event loop has nothing left to do, but main has not returned: this is a failure.
  process.once("beforeExit", () => {
    isExplained = true;
    process.exitCode = EXIT_FAILED;
    const message =
      "The job waits forever: its code awaits a promise that can no longer be resolved. " +
      "Nothing was written.";
    stderr.write(expectedErrorText(message, themeFor(stderr, env)));
  });
  process.once("exit", (code) => {
    // Node prints an uncaught error itself.
    if (isExplained || (isUncaught && code !== EXIT_DONE)) return;
    process.exitCode = EXIT_FAILED;
    const call = `process.exit(${code})`;
    const message = `The job's code called ${call}, so nothing was written. Throw an error instead.`;
    stderr.write(expectedErrorText(message, themeFor(stderr, env)));
  });
  return {
    ...dependencies,
    exit(code) {
      isExplained = true;
      exit(code);
    },
  };
}

/** Resolves when everything written so far has left the process, or when the stream has failed. */
function drained(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    if (stream.destroyed || stream.errored !== null) resolve();
    else stream.write("", () => resolve());
  });
}
