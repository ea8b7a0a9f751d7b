/**
 * The task runner: the Node process that a Python worker of Spark starts on an executor. It runs
 * one task at a time in a worker thread (a *slot*). Its arguments are the descriptor of a socket to
 * Python, and a folder on the executor's disk.
 *
 * What always holds: when the socket ends, this process removes its files and exits, whatever the
 * job's code is doing. Only the resources of a dataset get some seconds to close.
 */

import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { Socket } from "node:net";
import { join } from "node:path";
import { assert } from "../base/assert.ts";
import { receiveBundle } from "../engine/bundle/shipped/shipment-folder.ts";
import { makeWorkDirectory, removeWorkDirectory } from "../engine/plan/work-directory.ts";
import { tuneForSlots } from "../engine/slot/v8-settings.ts";
import { decode, type SparkJobSetup, type SparkStepSetup } from "./messages.ts";
import { type Frame, readFrames, TAG, writeFrame } from "./task/frames.ts";
import { RunnerJob } from "./task/runner-job.ts";
import { RunningTask, type TaskRequest } from "./task/running-task.ts";

const [descriptor, localFolder] = process.argv.slice(2);
assert(localFolder !== undefined, "the task runner is started by sheaf_spark/tasks.py");
const python = new Socket({ fd: Number(descriptor) });
const folder = makeWorkDirectory(localFolder);
let job: RunnerJob | undefined;
let step: SparkStepSetup | undefined;
let task: RunningTask | undefined;

tuneForSlots();
process.once("exit", () => removeWorkDirectory(folder));
// An executor that ends sends SIGHUP to its Python workers and their children.
for (const signal of ["SIGHUP", "SIGTERM", "SIGINT"]) process.once(signal, exit);
python.once("error", exit);
void serve();

async function serve(): Promise<void> {
  for await (const frame of readFrames(python)) await take(frame);
  exit();
}

async function take({ tag, body }: Frame): Promise<void> {
  switch (tag) {
    case TAG.job: {
      void job?.close();
      const { bundle, ...setup } = decode<SparkJobSetup>(body.toString());
      const files = join(folder.path, "job");
      await rm(files, { recursive: true, force: true });
      // Node keeps modules by their paths, so the files of each job get a new one.
      job = new RunnerJob(setup, await receiveBundle(bundle, join(files, randomUUID())));
      return;
    }
    case TAG.step:
      step = decode<SparkStepSetup>(body.toString());
      return;
    case TAG.task: {
      assert(job !== undefined && step !== undefined, "a task follows its job and its step");
      const request = JSON.parse(body.toString()) as TaskRequest;
      task = new RunningTask(request, job, step, folder.path);
      return;
    }
    case TAG.end:
      // It is not awaited, so that the end of the socket is noticed meanwhile. An error is a bug,
      // and ends the process.
      void task!.run((frame) => writeFrame(python, frame));
      return;
    default:
      task!.receive(body);
  }
}

function exit(): void {
  task?.discard();
  // `process.exit` waits for the slot's thread, which may be blocked in a call of the job.
  const kill = (): void => {
    removeWorkDirectory(folder);
    process.kill(process.pid, "SIGKILL");
  };
  if (job === undefined) kill();
  else void job.close().finally(kill);
}
