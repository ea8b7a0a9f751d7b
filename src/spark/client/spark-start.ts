/** Starts Spark's driver on this machine, and says why if that takes long. */

import { cut } from "../../base/wording/cut.ts";
import { startDriver } from "./spark-driver.ts";

/** Spark prints this every 15 seconds while it has tasks and no executor. */
const NO_EXECUTOR = "Initial job has not accepted any resources";
/**
 * How often a slow start is reported. Spark waits forever if the cluster is full, and for minutes
 * if its master does not answer.
 */
const SLOW_START_MS = 30_000;
const LINE_CHARS_MAX = 300;

type Environment = Readonly<Record<string, string | undefined>>;

export interface SparkStartOptions {
  /** The job's name in Spark's pages. */
  readonly name: string;
  /** The user's arguments for spark-submit. */
  readonly submit: readonly string[];
  readonly logPath: string | undefined;
  readonly env: Environment;
  readonly cwd: string;
  readonly onWait: (message: string) => void;
  /** Calls back again and again, until the returned function is called. */
  readonly every: (intervalMs: number, callback: () => void) => () => void;
}

/** `stopWaiting` ends the reports about a slow start. */
export function sparkStart({ name, submit, logPath, env, cwd, onWait, every }: SparkStartOptions) {
  let lastLine = "nothing";
  const onLine = (line: string): void => {
    if (!/^\s|^$/.test(line)) lastLine = line;
    if (!line.includes(NO_EXECUTOR)) return;
    onWait(
      "Spark has no executor yet. Its cluster is full, or no worker has what --executor-memory and " +
        "--executor-cores ask for.",
    );
  };
  let stopWaiting = () => {};
  const start = (isShort: boolean) => {
    stopWaiting = every(SLOW_START_MS, () =>
      onWait(`Spark is still starting. Its last line was: ${cut(lastLine, LINE_CHARS_MAX)}`),
    );
    // The user's own options come last, so that they override ours.
    const words = ["--name", `sheaf ${name}`, "--deploy-mode", "client", ...submit];
    return startDriver(words, { env: isShort ? withQuickJvm(env) : env, cwd, logPath, onLine });
  };
  return { start, stopWaiting: () => stopWaiting() };
}

/**
 * Turns off the optimizing compiler of the JVMs that start on this machine. They only schedule
 * tasks and copy bytes, and compiling takes more than half of the CPU time of Spark's start. The
 * user's own flags come later, and override this one.
 */
function withQuickJvm(env: Environment): Environment {
  return {
    ...env,
    JAVA_TOOL_OPTIONS: `-XX:TieredStopAtLevel=1 ${env.JAVA_TOOL_OPTIONS ?? ""}`.trim(),
  };
}
