/**
 * Follows a Spark application in cluster deploy mode, by reading the output of spark-submit. The
 * application outlives spark-submit, so cancelling must ask YARN or Kubernetes to kill it.
 */

import { SheafError } from "../../base/error.ts";
import { unlessCancelled } from "../../engine/plan/cancellation.ts";
import { endsWithin, SparkSubmit, type SubmitOptions } from "./spark-submit.ts";

const KILL_TIMEOUT_MS = 30_000;
const YARN_REPORT =
  /(?:Submitting application|Application report for) (application_\d+_\d+)(?: \(state: (\w+)\))?/;
const POD_REPORT = /submission ID ([\w.-]+:[\w.-]+)/;
const POD_PHASE = /\bphase: (\w+)/;

/** The arguments of spark-submit. */
export interface SparkSubmission {
  readonly options: readonly string[];
  /** The script, and its arguments. */
  readonly program: readonly string[];
  /** False if the options tell spark-submit to end as soon as the cluster has the application. */
  readonly waits: boolean;
}

export class ClusterApplication {
  readonly #submission: SparkSubmission;
  readonly #options: SubmitOptions;
  readonly #submit: SparkSubmit;
  /** YARN's application id, or the namespace and name of the driver's pod. */
  #id: string | undefined;
  #state: string | undefined;
  #podPhase: string | undefined;

  /** `onLine` gets a line for each change of the application's state. */
  constructor(submission: SparkSubmission, options: SubmitOptions) {
    this.#submission = submission;
    this.#options = options;
    const words = [...submission.options, ...submission.program];
    this.#submit = new SparkSubmit(words, { ...options, onLine: (line) => this.#read(line) });
  }

  /**
   * @throws SheafError `SPARK_FAILED`, `CANCELLED`, or an error that says why Spark has not
   * started.
   */
  async result(signal: AbortSignal): Promise<void> {
    const code = await unlessCancelled(this.#submit.ended, signal).catch(() => this.#cancel());
    // On Kubernetes, spark-submit may end with 0 after the driver's pod has failed or was deleted.
    const hasPodFailed = this.#submission.waits && (this.#podPhase ?? "Succeeded") !== "Succeeded";
    if (code === 0 && !hasPodFailed) return;
    if (this.#id === undefined) throw this.#submit.whyNotStarted();
    const [namespace, pod] = this.#id.split(":");
    const logs =
      pod === undefined
        ? `yarn logs -applicationId ${this.#id} -am 1 -log_files stdout`
        : `kubectl logs --namespace ${namespace} ${pod}`;
    throw new SheafError(
      "SPARK_FAILED",
      `The application ${this.#id} has failed. Its driver has printed why: ${logs}`,
    );
  }

  #read(line: string): void {
    this.#podPhase = POD_PHASE.exec(line)?.[1] ?? this.#podPhase;
    const report = YARN_REPORT.exec(line) ?? POD_REPORT.exec(line) ?? [];
    const [, id = this.#id, state = this.#podPhase ?? this.#state ?? "submitted"] = report;
    if (id === undefined || state === this.#state) return;
    this.#id = id;
    this.#state = state;
    this.#options.onLine(`${id} is ${state.toLowerCase()}.`);
  }

  async #cancel(): Promise<never> {
    await this.#submit.end(0);
    const id = this.#id;
    if (id === undefined) throw new SheafError("CANCELLED", "Cancelled.");
    const isYarn = id.startsWith("application_");
    const quiet = { ...this.#options, onLine() {} };
    const kill = isYarn
      ? new SparkSubmit(
          ["org.apache.hadoop.yarn.client.cli.ApplicationCLI", "application", "-kill", id],
          quiet,
          "spark-class",
        )
      : new SparkSubmit([...this.#submission.options, "--kill", id], quiet);
    const isKilled = (await endsWithin(kill.ended, KILL_TIMEOUT_MS)) && (await kill.ended) === 0;
    await kill.end(0);
    if (isKilled) throw new SheafError("CANCELLED", `Cancelled. ${id} was killed.`);
    const command = isYarn ? `yarn application -kill ${id}` : `spark-submit --kill ${id}`;
    throw new SheafError("CANCELLED", `Cannot end ${id}, which still runs. Try: ${command}`);
  }
}
