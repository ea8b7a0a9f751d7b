/**
 * Reduces the errors of Spark itself to a few lines. Spark's own texts have hundreds of lines of
 * stack traces from Java and Python, among which the cause is hard to find.
 */

import { SheafError, usage } from "../../base/error.ts";
import { cut } from "../../base/wording/cut.ts";

const LINES_MAX = 12;
const LINE_CHARS_MAX = 600;
const LOG_ADVICE = "To see Spark's full output, pass --spark-log FILE.";

/** Matches stack frames, and log lines of Spark that are not errors. */
const NOISE =
  /^\s+(at |\.\.\. \d+|File "|\^)|^ {4}|^\s*$|^Traceback|^ ?SQLSTATE|^Driver stacktrace|^\S+ \S+ (INFO|DEBUG|WARN) |^(WARNING|Picked up JAVA_|Setting default log|To adjust logging|Using Spark's default)/;

const INSTALL_JAVA =
  "Spark needs Java 17 or later, which this machine does not have. Install it, for example with " +
  "`apt install openjdk-17-jre-headless` or `brew install openjdk@17`, or set JAVA_HOME.";
const INSTALL_PYTHON =
  "Spark needs Python 3.8 or later for Sheaf, and cannot start it. Install it, for example with " +
  "`apt install python3` or `brew install python`, or set PYSPARK_PYTHON to its path.";

/** Spark's messages about a missing program, each with the advice for the user. */
const MISSING: readonly (readonly [RegExp, string])[] = [
  [/JAVA_HOME is not set|\/bin\/java: No such file|UnsupportedClassVersionError/, INSTALL_JAVA],
  [/Cannot run program|python3?: (command )?not found/, INSTALL_PYTHON],
];

export function noSparkSubmit(): SheafError {
  return usage(
    "Cannot find spark-submit, which --on spark needs. Put it on the PATH, or set SPARK_HOME. To " +
      "install Spark on this machine: pip install pyspark",
  );
}

/** The error if Spark has failed to start. `printed` is the end of its output. */
export function notStarted(printed: string): SheafError {
  // This line is followed by the whole help of spark-submit.
  const [, refusal] = /^Error: (.*)\n[\s\S]*^Usage: spark-submit/m.exec(printed) ?? [];
  if (refusal !== undefined)
    return usage(`spark-submit rejected the arguments after "--": ${refusal}`);
  const advice = MISSING.find(([pattern]) => pattern.test(printed))?.[1];
  if (advice !== undefined) return usage(withCause(advice, printed));
  const message = withCause("Cannot start Spark:", printed);
  return new SheafError("CLUSTER_UNREACHABLE", `${message}\n\n${LOG_ADVICE}`);
}

/** The error for a driver that has ended while the job ran. */
export function driverEnded(printed: string): SheafError {
  const what =
    "Spark's driver has ended while the job ran. Nothing was written: run the job again.";
  return new SheafError("CLUSTER_UNREACHABLE", `${withCause(what, printed)}\n\n${LOG_ADVICE}`);
}

/** The error for a step that Spark has given up, for a reason that no task has reported. */
export function stepGivenUp(sparkError: string): SheafError {
  const [cause = ""] = sparkError.split("\nDriver stacktrace", 1);
  const paragraphs = [withCause("Spark has given up the step:", cause)];
  if (/signal 9|OOMKilled|memory limits|[Ee]xit (code|status):? (is )?137/.test(cause)) {
    paragraphs.push(
      "The executor may have run out of memory. Node's memory is not in Spark's heap: raise " +
        "spark.executor.memoryOverhead, or lower --memory.",
    );
  }
  return new SheafError("SPARK_FAILED", paragraphs.join("\n\n"));
}

/** Adds the usual cause to the error of an executor that has not found a file. */
export function withSharedDiskAdvice(error: SheafError): SheafError {
  const { code, message, data } = error;
  const isMissing =
    code === "INPUT_MISSING" || (code === "OUTPUT_FAILED" && /ENOENT|not exist/.test(message));
  if (!isMissing) return error;
  const advice =
    "Spark's executors read the input and write the output themselves. Use s3://, hdfs://, or " +
    'paths that are the same on all machines. For "-", --work-dir must be such a path.';
  return new SheafError(code, `${message}\n\n${advice}`, { data });
}

function withCause(headline: string, printed: string): string {
  const lines = [...new Set(printed.split("\n").filter((line) => !NOISE.test(line)))];
  const shown = lines.slice(-LINES_MAX).map((line) => `  ${cut(line.trim(), LINE_CHARS_MAX)}`);
  return shown.length === 0 ? headline : `${headline}\n\n${shown.join("\n")}`;
}
