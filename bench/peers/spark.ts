/**
 * Spark as a peer: PySpark with `local[slots]`, in a virtual environment of the benchmark. The jobs
 * use DataFrames, which are processed inside the JVM. Spark needs Python with venv, and Java 17 or
 * later. The download has about 450 MB, so only a full benchmark installs it.
 */

import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Contender, FoundTool } from "../suite.ts";
import { firstLineOf } from "./program.ts";
import { FUNCTION_PACKAGES, PythonPackage } from "./python-package.ts";
import { partFiles } from "./sheaf.ts";

const JAVA_MIN = 17;
/** Without these variables, Spark asks the name server for the machine's own name. */
const LOOPBACK = { SPARK_LOCAL_IP: "127.0.0.1", SPARK_LOCAL_HOSTNAME: "localhost" };

/** A run of Spark. */
export interface SparkRun {
  readonly id: string;
  /** The name of a job in spark-jobs.py. */
  readonly job: string;
  readonly args?: readonly string[];
}

export class Spark extends PythonPackage {
  readonly name = "spark";
  protected readonly requirement = `pyspark==4.3.0 pandas==3.1.2 ${FUNCTION_PACKAGES}`;
  protected readonly printVersion = "import pyspark; print('PySpark ' + pyspark.__version__)";

  override find(): FoundTool {
    const java = firstLineOf("java", ["-version"]);
    if (java === undefined) return { absent: "Java is not on the PATH" };
    const release = Number(/"(\d+)/.exec(java)?.[1] ?? 0);
    if (release < JAVA_MIN) return { absent: `it needs Java ${JAVA_MIN}, and this is ${java}` };
    const found = super.find();
    return "version" in found ? { version: `${found.version}, Java ${release}` } : found;
  }

  contender({ id, job, args = [] }: SparkRun): Contender {
    const { root, slots } = this.options;
    const peers = path.join(root, "bench", "peers");
    const script = path.join(peers, "spark-jobs.py");
    return {
      id,
      label: `Spark local[${slots}]`,
      tool: this,
      command: ({ output, scratch }) => ({
        argv: [this.python, script, job, String(slots), scratch, output, ...args],
        env: { ...LOOPBACK, PYSPARK_PYTHON: this.python, PYTHONPATH: peers },
      }),
      output: partFiles,
    };
  }

  /**
   * Queries on the Parquet files of a folder. The first contender of a round runs them all in one
   * session. Each gets the time of its query alone, and the peak memory of the session.
   */
  session(cwd: string, queries: readonly { id: string; select: string }[]): Contender[] {
    const all = this.contender({ id: "spark", job: "queries", args: [JSON.stringify(queries)] });
    let results: Record<string, { wallS: number; table: string }> | undefined;
    let peakBytes: number | undefined;
    return queries.map(({ id }, index) => ({
      ...all,
      id: `${id} spark`,
      label: `Spark SQL local[${this.options.slots}]`,
      command: (run) => ({ ...all.command(run), cwd, tasks: queries.length }),
      async measure({ output }, runCommand) {
        if (index === 0) {
          results = undefined;
          ({ peakBytes } = await runCommand());
          results = JSON.parse(readFileSync(output, "utf8"));
        }
        if (results === undefined) throw new Error("its session has failed");
        writeFileSync(output, results[id]!.table);
        return { wallS: results[id]!.wallS, cpuS: undefined, peakBytes };
      },
    }));
  }

  /** The variables with which spark-submit and `sheaf run --on spark` find this Spark. */
  get variables(): Record<string, string> {
    const bin = path.dirname(this.python);
    const home = firstLineOf(this.python, [path.join(bin, "find_spark_home.py")]) ?? "";
    return { ...LOOPBACK, SPARK_HOME: home, PATH: `${bin}${path.delimiter}${process.env.PATH}` };
  }
}
