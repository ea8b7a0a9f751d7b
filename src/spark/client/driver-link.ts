/**
 * The client's connection to Spark's driver (`sheaf_spark/driver.py`), which is on this machine. A
 * message is one line of JSON. If a request fails, the driver answers "failed".
 *
 *     start            ─▶  ready
 *     job                                    the settings that all tasks share
 *     task ... step    ─▶  report ... done   a "task" for each map task, a "report" for each task
 *
 * The end of the connection cancels the running step.
 */

import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import type { SheafError } from "../../base/error.ts";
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
  /** The number of reduce tasks; 0 for a job that only samples the input. */
  readonly reduces: number;
  /** Whether the shuffle files are so large that Spark should remove them before the next step. */
  readonly isLarge: boolean;
}

type Answer =
  | ({ readonly type: "ready" } & SparkApplication)
  | { readonly type: "report"; readonly report: string }
  | { readonly type: "done" }
  | { readonly type: "failed"; readonly error: string };

/** The driver has answered "failed". The message is Spark's, with its stack traces. */
export class DriverError extends Error {}

export class DriverLink {
  /** Resolves when the driver has cancelled its running job, or has died. */
  readonly closed: Promise<void>;
  readonly #socket: Socket;
  readonly #lines: AsyncIterator<string>;
  readonly #whyEnded: () => Promise<SheafError>;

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
    return (await this.#receive()) as SparkApplication;
  }

  sendJob(setup: SparkJobSetup): void {
    this.#send({ type: "job", setup: encode(setup) });
  }

  /**
   * Runs a Spark job, and calls `onReport` for each task that ends. If the callback throws, the job
   * is cancelled, and the connection ends.
   *
   * @throws DriverError, or the error of `whyEnded`.
   */
  async run({ tasks, setup, ...step }: StepRequest, onReport: (report: TaskReport) => void) {
    for (const { input, hosts } of tasks) this.#send({ type: "task", input: encode(input), hosts });
    this.#send({ type: "step", setup: encode(setup), ...step });
    try {
      for (let answer = await this.#receive(); answer.type === "report"; ) {
        onReport(decode<TaskReport>(answer.report));
        answer = await this.#receive();
      }
    } catch (error) {
      this.end();
      throw error;
    }
  }

  end(): void {
    // The driver cannot cancel while it waits to write a report.
    this.#socket.removeAllListeners("data").end().resume();
  }

  #send(request: object): void {
    if (this.#socket.writable) this.#socket.write(`${JSON.stringify(request)}\n`);
  }

  async #receive(): Promise<Answer> {
    let answer: Answer;
    try {
      // Parsing fails at the end of the stream, and if a dying driver has sent half a line.
      answer = JSON.parse((await this.#lines.next()).value);
    } catch {
      throw await this.#whyEnded();
    }
    if (answer.type === "failed") throw new DriverError(answer.error);
    return answer;
  }
}
