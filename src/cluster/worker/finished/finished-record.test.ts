import { expect, test } from "vitest";
import { zeroTaskCounters } from "../../../api/results/counters.ts";
import { attemptNumber, incarnation, jobId, taskIndex } from "../../../base/ids.ts";
import { columnsOf } from "../../rpc/wire/region.ts";
import {
  decodeFinished,
  encodeFinished,
  recordsIn,
  type SuccessReport,
} from "./finished-record.ts";

const reports = [0, 1, 2].map((task): SuccessReport => {
  const regions = columnsOf([{ lengthBytes: 40 + task, records: 2, blockBytesMax: 40 }]);
  const nothing = { spills: 0, bad: [], skipped: 0, lastSkipped: undefined, log: "" };
  const counters = { task: zeroTaskCounters(), user: { seen: task } };
  return {
    type: "attempt-succeeded",
    attempt: {
      job: jobId("j"),
      phase: "map",
      task: taskIndex(task),
      attempt: attemptNumber(0),
    },
    result: { counters, leftRunning: [], output: { kind: "map", regions }, ...nothing },
  };
});
const records = reports.map((report) => encodeFinished(incarnation("w"), report));

function read(bytes: Buffer) {
  return [...recordsIn(bytes)].map((record) => decodeFinished(record)?.report);
}

test("recorded maps are read back", () => {
  expect(read(Buffer.concat(records))).toEqual(reports);
});

test("a truncated or damaged record ends the file", () => {
  const whole = Buffer.concat(records);
  const ends = records.map((_, i) => Buffer.concat(records.slice(0, i + 1)).length);
  for (let length = 0; length < whole.length; length++) {
    const count = ends.filter((end) => end <= length).length;
    expect(read(whole.subarray(0, length))).toEqual(reports.slice(0, count));
  }
  whole[ends[0]! + 20]! ^= 1;
  expect(read(whole)).toEqual(reports.slice(0, 1));
});
