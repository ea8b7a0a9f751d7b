import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import type { InputFile, Split } from "../../../api/input.ts";
import { planHash } from "./plan-hash.ts";

const LOCAL: InputFile = {
  path: "/in/a",
  name: "a",
  index: 0,
  sizeBytes: 9,
  modifiedMs: 1.5,
  compression: "none",
  inode: 7,
  inodeChangedMs: 2.5,
};
const REMOTE: InputFile = {
  path: "s3://b/c",
  name: "c",
  index: 1,
  sizeBytes: 4,
  modifiedMs: 3,
  compression: "gzip",
  etag: '"e"',
};
const RUN = { path: "/r", offset: 0, lengthBytes: 4, records: 1, blockBytesMax: 4 };

function splitOf(index: number, file: InputFile, run?: typeof RUN): Split {
  const { sizeBytes } = file;
  const segment = { file, start: 0, end: sizeBytes };
  return { index, segments: [run === undefined ? segment : { ...segment, run }], sizeBytes };
}

/** The exact text that the first version hashed. */
const FIRST_VERSION =
  '{"label":{"step":0,"iteration":1},"splits":[' +
  '{"index":0,"segments":[{"file":{"path":"/in/a","name":"a","index":0,"sizeBytes":9,' +
  '"modifiedMs":1.5,"compression":"none","inode":7,"inodeChangedMs":2.5},"start":0,"end":9}],' +
  '"sizeBytes":9},' +
  '{"index":1,"segments":[{"file":{"path":"s3://b/c","name":"c","index":1,"sizeBytes":4,' +
  '"modifiedMs":3,"compression":"gzip","etag":"\\"e\\""},"start":0,"end":4,' +
  '"run":{"path":"/r","offset":0,"lengthBytes":4,"records":1,"blockBytesMax":4}}],"sizeBytes":4}],' +
  '"windows":[{"split":{"index":0,"segments":[{"file":{"path":"/in/a","name":"a","index":0,' +
  '"sizeBytes":9,"modifiedMs":1.5,"compression":"none","inode":7,"inodeChangedMs":2.5},"start":0,' +
  '"end":9}],"sizeBytes":9},"stride":1}],"partitions":2}';

test("a master that knows no builds computes another hash, and so continues no step", () => {
  const local = { ...LOCAL, fingerprint: 5 };
  const plan = {
    label: { step: 0, iteration: 1 },
    splits: [splitOf(0, local), splitOf(1, REMOTE, RUN)],
    windows: [{ split: splitOf(0, local), stride: 1 }],
    partitions: 2,
    runs: undefined,
  };
  const expected = createHash("sha256").update(FIRST_VERSION).digest("hex");
  expect(planHash(plan)).not.toBe(expected);
  expect(planHash(structuredClone(plan))).toBe(planHash(plan));
  expect(planHash({ ...plan, partitions: 3 })).not.toBe(planHash(plan));
});
