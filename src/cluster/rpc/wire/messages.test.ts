/**
 * Messages arrive as they were sent, and any other bytes are refused with `MESSAGE_INVALID`.
 */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import * as sample from "../../../../test/support/message-samples.ts";
import { zeroTaskCounters } from "../../../api/results/counters.ts";
import { SheafError } from "../../../base/error.ts";
import { jobId } from "../../../base/ids.ts";
import { SessionRequest } from "../generated/sheaf/v1/worker.ts";
import { statusCodec } from "./cluster.ts";
import { fromMasterCodec } from "./from-master.ts";
import { fromWorkerCodec } from "./from-worker.ts";
import * as calls from "./job-calls.ts";
import type { MessageCodec } from "./message-codec.ts";
import { sentMessageCodec } from "./raft.ts";
import { regionRequestCodec } from "./region-calls.ts";

interface Case {
  readonly form: MessageCodec<unknown>;
  readonly messages: fc.Arbitrary<unknown>;
}

function caseOf<T>(form: MessageCodec<T>, messages: fc.Arbitrary<T>): Case {
  return { form: form as MessageCodec<unknown>, messages };
}

const CASES: readonly (readonly [string, Case])[] = [
  ["a worker's message", caseOf(fromWorkerCodec, sample.fromWorker)],
  ["a master's message", caseOf(fromMasterCodec, sample.fromMaster)],
  ["a submission", caseOf(calls.submitCodec, sample.submission)],
  ["an event", caseOf(calls.eventCodec, sample.event)],
  ["a job's report", caseOf(calls.reportCodec, sample.report)],
  [
    "a page of jobs",
    caseOf(
      calls.pageCodec,
      fc.record({
        jobs: fc.array(sample.summary, { maxLength: 3 }),
        nextPageToken: fc.base64String(),
      }),
    ),
  ],
  ["the cluster's status", caseOf(statusCodec, sample.clusterStatus)],
  ["a request for a region", caseOf(regionRequestCodec, sample.regionRequest)],
  ["a message between masters", caseOf(sentMessageCodec, sample.saidMessage)],
];

describe.each(CASES)("%s", (_name, { form, messages }) => {
  test("arrives as it was sent", async () => {
    await fc.assert(
      fc.property(messages, (message) => {
        expect(form.decode(form.encode(message))).toEqual(message);
      }),
    );
  });

  test("is accepted or refused as invalid if its bytes are damaged", async () => {
    const damage = fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), {
      minLength: 1,
      maxLength: 4,
    });
    await fc.assert(
      fc.property(messages, damage, fc.nat({ max: 40 }), (message, changes, cut) => {
        const bytes = Buffer.from(form.encode(message));
        if (bytes.length === 0) return;
        for (const [at, value] of changes) bytes[at % bytes.length] = value;
        takeOrRefuse(form, bytes.subarray(0, Math.max(0, bytes.length - cut)));
      }),
    );
  });

  test("is accepted or refused as invalid for any bytes", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => takeOrRefuse(form, bytes)),
    );
  });
});

/** An accepted message may be sent on, so it must be accepted a second time. */
function takeOrRefuse(form: MessageCodec<unknown>, bytes: Uint8Array): void {
  let message: unknown;
  try {
    message = form.decode(bytes);
  } catch (error) {
    expect(error).toBeInstanceOf(SheafError);
    expect(error).toMatchObject({ code: "MESSAGE_INVALID" });
    return;
  }
  expect(form.decode(form.encode(message))).toEqual(message);
}

describe("a message is refused", () => {
  const attempt = { job: jobId("job-1"), phase: "map", task: 0, attempt: 0 };
  const fromWorker = (message: object) => ({ term: 1, incarnation: "i1", message });
  const killed = (change: object) =>
    fromWorker({ type: "attempt-killed", attempt: { ...attempt, ...change } });
  const register = (change: object) =>
    fromWorker({
      type: "register",
      worker: "w1",
      regionAddress: "127.0.0.1:7078",
      slots: 2,
      slotMemoryBytes: 256 * 2 ** 20,
      host: "",
      rack: "",
      version: "1",
      running: [],
      ended: [],
      jobs: [],
      ...change,
    });
  const succeeded = (regions: object) =>
    fromWorker({
      type: "attempt-succeeded",
      attempt,
      result: {
        ...{
          counters: { task: zeroTaskCounters(), user: {} },
          spills: 0,
          bad: [],
          skipped: 0,
          log: "",
        },
        lastSkipped: undefined,
        leftRunning: [],
        output: { kind: "map", regions },
      },
    });

  test.each([
    ["a job named by a path", killed({ job: "../../etc" }), /job_id is "\.\.\/\.\.\/etc"/],
    ["a job with no name", killed({ job: "" }), /job_id/],
    ["a job whose name is hidden", killed({ job: ".hidden" }), /job_id/],
    ["a job whose name holds a NUL", killed({ job: "a\0b" }), /job_id/],
    ["a job with a long name", killed({ job: "j".repeat(129) }), /job_id/],
    ["a task that is too far", killed({ task: 1_000_000 }), /task is 1000000/],
    ["an attempt that is too far", killed({ attempt: 4_000_000_000 }), /attempt is 4000000000/],
    ["no slots", register({ slots: 0 }), /slots is 0/],
    ["absurd memory", register({ slotMemoryBytes: 2 ** 50 }), /slot_memory_bytes/],
    ["a region server without a port", register({ regionAddress: "host" }), /region_address/],
    ["a region server on port 0", register({ regionAddress: "host:0" }), /region_address/],
    ["a region server that is a path", register({ regionAddress: "unix:/x" }), /region_address/],
    ["a worker named by a path", register({ worker: "a/b" }), /worker_name/],
    ["too many jobs", register({ jobs: Array(10_001).fill("j") }), /job_ids has 10001 items/],
    [
      "regions in columns of different lengths",
      succeeded({ lengthBytes: [0, 0], records: [0], blockBytesMax: [0] }),
      /columns of different lengths/,
    ],
    [
      "a region with a block larger than itself",
      succeeded({ lengthBytes: [10], records: [1], blockBytesMax: [11] }),
      /result.map is 11/,
    ],
    [
      "a region with a block larger than any",
      succeeded({ lengthBytes: [2 ** 40], records: [1], blockBytesMax: [2 ** 39] }),
      /result.map is/,
    ],
    [
      "a region with bytes and no records",
      succeeded({ lengthBytes: [10], records: [0], blockBytesMax: [10] }),
      /10 bytes, 0 records/,
    ],
    [
      "regions that no file holds together",
      succeeded({
        lengthBytes: [2 ** 53 - 1, 2 ** 53 - 1],
        records: [1, 1],
        blockBytesMax: [1, 1],
      }),
      /in sum/,
    ],
  ])("with %s", (_what, message, problem) => {
    const bytes = fromWorkerCodec.encode(message as never);
    expect(() => fromWorkerCodec.decode(bytes)).toThrow(problem);
  });

  test.each([0, 4, -1, 2 ** 31 - 1])("with an unknown phase: %d", (phase) => {
    const value = { attempt: { jobId: "j", phase: phase as 1, task: 0, attempt: 0 } };
    const message = { $case: "attemptKilled", value } as const;
    const bytes = SessionRequest.encode({ term: 1, incarnation: "i", message }).finish();
    expect(() => fromWorkerCodec.decode(bytes)).toThrow(`phase is the unknown value ${phase}`);
  });

  test("without a content", () => {
    const bytes = SessionRequest.encode({ term: 1, incarnation: "i", message: undefined }).finish();
    expect(() => fromWorkerCodec.decode(bytes)).toThrow("message is missing");
  });

  test("with very deeply nested groups", () => {
    const nested = Buffer.alloc(1_000_000, 0x0b);
    expect(() => fromWorkerCodec.decode(nested)).toThrow(SheafError);
  });

  test("with a number that is not a safe integer", () => {
    const bytes = Buffer.from("08ffffffffffffffffff01", "hex");
    expect(() => fromWorkerCodec.decode(bytes)).toThrow(/Cannot read a message/);
  });

  test("with text that is not UTF-8", () => {
    const bytes = Buffer.from("1202fffe", "hex");
    expect(() => fromWorkerCodec.decode(bytes)).toThrow(SheafError);
  });
});
