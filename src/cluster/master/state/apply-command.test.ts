import { expect, test } from "vitest";
import { packParams } from "../../../api/packed-params.ts";
import { zeroTaskCounters } from "../../../api/results/counters.ts";
import type { JobResult } from "../../../api/results/report.ts";
import { jobId } from "../../../base/ids.ts";
import { applyCommand } from "./apply-command.ts";
import type { AcceptJob, ClusterCommand, RecordEvent } from "./cluster-command.ts";
import { emptyClusterState } from "./cluster-state.ts";

const JOB = jobId("j-0123456789ab");
const LABEL = { step: 0, iteration: 1 };
const COUNTERS = { task: zeroTaskCounters(), user: {} };

const ACCEPT: AcceptJob = {
  ...{
    type: "accept-job",
    job: JOB,
    submission: "s".repeat(16),
    outputId: "o",
    slots: 1,
    timeMs: 0,
  },
  spec: {
    name: "ranks.ts",
    bundle: "ab".repeat(32),
    inputs: ["/in"],
    output: "/out",
    overwrite: false,
    params: packParams({}),
    environment: {},
    priority: 0,
    partitions: undefined,
    splitBytes: undefined,
    memoryBytes: undefined,
    skipBadRecords: undefined,
    taskTimeoutMs: undefined,
    attemptsMax: undefined,
    slowStart: undefined,
  },
};
const BEGIN: ClusterCommand = {
  type: "begin-step",
  job: JOB,
  label: LABEL,
  planHash: "h",
  boundaries: undefined,
  submit: {
    type: "submit-job",
    job: jobId(`${JOB}.0.1`),
    mapTasks: 1,
    reduceTasks: 1,
    mapHosts: [],
    limits: { attemptsMax: 1, lossesMax: 1, skippedMax: 0 },
    skipped: 0,
    priority: 0,
    slowStart: 1,
    speculation: false,
  },
};
const RUN = { path: "/out/run-0-0", offset: 0, lengthBytes: 9, records: 1, blockBytesMax: 9 };
const END: ClusterCommand = {
  type: "end-step",
  job: JOB,
  label: LABEL,
  totals: undefined,
  outcome: { runs: [RUN], counters: COUNTERS, skipped: 0 },
};
const ENDED: RecordEvent = {
  type: "record-event",
  job: JOB,
  timeMs: 1,
  worker: undefined,
  totals: undefined,
  event: { type: "job-ended", ok: false, error: { code: "CANCELLED", message: "" } },
};

test("a job keeps the outputs of its steps until its end, for the next leader", () => {
  const state = emptyClusterState();
  for (const command of [ACCEPT, BEGIN, END]) applyCommand(state, command);
  const job = state.jobs.get(JOB)!;
  expect(job.steps).toMatchObject([{ label: LABEL, outcome: { runs: [RUN] } }]);
  applyCommand(state, ENDED);
  expect(job.steps).toMatchObject([{ label: LABEL, outcome: { runs: [], counters: COUNTERS } }]);
});

test("an ended job keeps its report, and not its submission", () => {
  const state = emptyClusterState();
  const spec = { ...ACCEPT.spec, params: packParams({ top: "7" }), environment: { TZ: "UTC" } };
  applyCommand(state, { ...ACCEPT, spec });
  const job = state.jobs.get(JOB)!;
  expect(job.spec).toEqual(spec);
  applyCommand(state, { ...ENDED, event: { type: "job-ended", ok: true } });
  const { params, ...left } = job.spec;
  expect(params).toHaveLength(0);
  expect(left).toMatchObject({ name: "ranks.ts", output: "/out", inputs: [], environment: {} });
});

test("a failed job keeps its inputs and params for a replay, unless they are large", () => {
  const failed = { ...ENDED, event: { type: "job-ended", ok: false } } as const;
  const endedSpec = (params: Uint8Array) => {
    const state = emptyClusterState();
    const spec = { ...ACCEPT.spec, inputs: ["/in"], params, environment: { TOKEN: "secret" } };
    applyCommand(state, { ...ACCEPT, spec });
    applyCommand(state, failed);
    return state.jobs.get(JOB)!.spec;
  };
  const params = packParams({ top: "7" });
  expect(endedSpec(params)).toMatchObject({ inputs: ["/in"], params, environment: {} });
  const large = packParams({ top: "7".repeat(20_000) });
  expect(endedSpec(large)).toMatchObject({ inputs: [], params: new Uint8Array(0) });
});

test("the oldest ended jobs are forgotten when the reports become too large", () => {
  const state = emptyClusterState();
  const parts = Array.from({ length: 100_000 }, (_, i) => ({ name: `part-${i}`, bytes: 1 }));
  const ids = Array.from({ length: 10 }, (_, i) => jobId(`j-00000000000${i}`));
  for (const job of ids) {
    applyCommand(state, { ...ACCEPT, job, submission: job.repeat(2) });
    const result = { parts } as unknown as JobResult;
    applyCommand(state, { ...ENDED, job, event: { type: "job-ended", ok: true, result } });
  }
  // With its parts, each job counts as 5000 events.
  expect([...state.jobs.keys()]).toEqual(ids.slice(-3));
});
