/**
 * The client's connection to Spark's driver (`sheaf_spark/driver.py`), which is on this machine. A
 * message is one line of JSON. If a request fails, the driver answers "failed".
 *
 *     start            ─▶  ready
 *     job                                    the settings that all tasks share
 *     task ... step    ─▶  report ... done   a "task" for each map task, a "report" for each task
 *
 * Several steps may run at once. Each has an id, which its answers repeat. The end of the
 * connection cancels them all.
 */

import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import type { StepLabel } from "../../api/results/report.ts";
import type { SheafError } from "../../base/error.ts";
import { labelKey } from "../../history/step-graph.ts";
import {
  decode,
  encode,
  type SparkJobSetup,
  type SparkStepSetup,
  type TaskInput,
  type TaskReport,
} from "../messages.ts";

export interface StartRequest {
  /** The memory that one task needs outside the JVM. */
  readonly slotMiB: number;
  /** The Node binary of this process, and whether it can be sent to the executors. */
  readonly node: { readonly path: string; readonly canBeSent: boolean };
}

/** The driver's "ready" answer, which describes the started application. */
export interface SparkApplication {
  readonly application: string;
  /** The URL of the Spark UI. */
  readonly url: string | null;
  /** How many tasks run at once: in the whole application, and in one executor. */
  readonly slots: number;
  readonly executorSlots: number;
  /** The name by which executors reach this machine, and the address to listen on. */
  readonly host: string;
  readonly bindAddress: string;
  /** `spark.sheaf.port`: the port on which this process receives task progress, or "off". */
  readonly port: string;
}

/** The request for one Spark job. */
export interface StepRequest {
  /** The job's name in the Spark UI. */
  readonly name: string;
  readonly setup: SparkStepSetup;
  /** The input and the preferred hosts of each map task. */
  readonly tasks: Iterable<{ readonly input: TaskInput; readonly hosts: readonly string[] }>;
  /** The number of reduce tasks; 0 for a sample, and for a step without a shuffle. */
  readonly reduces: number;
  /** Whether the shuffle files are so large that Spark should remove them before the next step. */
  readonly isLarge: boolean;
}

/** `id` is that of a step. */
type Answer = { readonly id?: number | null } & (
  | ({ readonly type: "ready" } & SparkApplication)
  | { readonly type: "report"; readonly report: string }
  | { readonly type: "done" }
  | { readonly type: "failed"; readonly error: string }
);

/** A step that the driver has not ended yet. */
interface AwaitedStep {
  readonly label: StepLabel;
  readonly onReport: (report: TaskReport) => void;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** The driver has answered "failed". The message is Spark's, with its stack traces. */
export class DriverError extends Error {}

export class DriverLink {
  /** Resolves when the driver has cancelled its running job, or has died. */
  readonly closed: Promise<void>;
  readonly #socket: Socket;
  readonly #lines: AsyncIterator<string>;
  readonly #whyEnded: () => Promise<SheafError>;
  /** By id. The answers are read while there is one. */
  readonly #steps = new Map<number, AwaitedStep>();
  #stepsSent = 0;

  /** `whyEnded` returns the error for a driver that has ended by itself. */
  constructor(socket: Socket, whyEnded: () => Promise<SheafError>) {
    this.#socket = socket;
    this.#whyEnded = whyEnded;
    const lines = createInterface({ input: socket, crlfDelay: Number.POSITIVE_INFINITY });
    this.#lines = lines[Symbol.asyncIterator]();
    for (const emitter of [socket, lines]) emitter.on("error", () => {});
    this.closed = new Promise((resolve) => socket.once("close", () => resolve()));
    void this.closed.then(() => lines.close());
  }

  async start(request: StartRequest): Promise<SparkApplication> {
    this.#send({ type: "start", ...request });
    const answer = await this.#receive();
    if (answer.type === "failed") throw new DriverError(answer.error);
    return answer as SparkApplication;
  }

  sendJob(setup: SparkJobSetup): void {
    this.#send({ type: "job", setup: encode(setup) });
  }

  /**
   * Runs a Spark job, and calls `onReport` for each task that ends. If the job fails or the
   * callback throws, the connection ends. That cancels all jobs, and the other calls never settle.
   *
   * @throws DriverError, or the error of `whyEnded`.
   */
  async run({ tasks, setup, ...step }: StepRequest, onReport: (report: TaskReport) => void) {
    for (const { input, hosts } of tasks) this.#send({ type: "task", input: encode(input), hosts });
    const id = this.#stepsSent++;
    this.#send({ type: "step", id, setup: encode(setup), ...step });
    await new Promise<void>((resolve, reject) => {
      this.#steps.set(id, { label: setup.label, onReport, resolve, reject });
      if (this.#steps.size === 1) void this.#readAnswers();
    });
  }

  async #readAnswers(): Promise<void> {
    let step: AwaitedStep | undefined;
    try {
      while (this.#steps.size > 0) {
        step = undefined;
        const answer = await this.#receive();
        if (answer.type === "report") {
          const report = decode<TaskReport>(answer.report);
          step = this.#stepOf(report);
          // A speculative attempt may report after the end of its step.
          step?.onReport(report);
          continue;
        }
        step = this.#steps.get(answer.id ?? -1);
        if (answer.type === "failed") throw new DriverError(answer.error);
        this.#steps.delete(answer.id!);
        step!.resolve();
      }
    } catch (error) {
      this.end();
      for (const { reject } of step === undefined ? this.#steps.values() : [step]) reject(error);
    }
  }

  #stepOf({ sparkTask }: TaskReport): AwaitedStep | undefined {
    const key = labelKey(sparkTask.label);
    return [...this.#steps.values()].find(({ label }) => labelKey(label) === key);
  }

  end(): void {
    // The driver cannot cancel while it waits to write a report.
    this.#socket.removeAllListeners("data").end().resume();
  }

  #send(request: object): void {
    if (this.#socket.writable) this.#socket.write(`${JSON.stringify(request)}\n`);
  }

  async #receive(): Promise<Answer> {
    try {
      // Parsing fails at the end of the stream, and if a dying driver has sent half a line.
      return JSON.parse((await this.#lines.next()).value);
    } catch {
      throw await this.#whyEnded();
    }
  }
}
