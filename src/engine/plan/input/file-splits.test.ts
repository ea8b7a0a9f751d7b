import { describe, expect, it } from "vitest";
import type { InputFile } from "../../../api/input.ts";
import type { AnyJob } from "../../../api/job.ts";
import { defineJob, files, identity, int, string, sum, text } from "../../../index.ts";
import { resolveOptions } from "../options.ts";
import { splitsOfFiles } from "./file-splits.ts";

const MIB = 1024 * 1024;

/** The largest split of a file of one gigabyte. */
function splitBytesOf(job: unknown, slots = 2, memoryBytes = 256 * MIB): number {
  return Math.max(...splitsOf(job, [1024 * MIB], slots, memoryBytes));
}

/** The sizes of the splits of files with these sizes. */
function splitsOf(
  job: unknown,
  sizes: readonly number[],
  slots: number,
  memoryBytes: number,
  mapTasks?: number,
  allowsLargeSplits = false,
) {
  const inputs = sizes.map((sizeBytes, index): InputFile => {
    const name = `input-${index}.txt`;
    return { path: `/${name}`, name, index, sizeBytes, modifiedMs: 0, compression: "none" };
  });
  const step = { job: job as AnyJob, times: 1, until: undefined };
  const format = step.job.definition.input({});
  const options = resolveOptions({
    inputs: ["input.txt"],
    output: "out",
    slots,
    memoryBytes,
    ...(mapTasks !== undefined && { mapTasks }),
  });
  const splits = splitsOfFiles({ step, params: {}, format, times: 1 }, inputs, {
    ...options,
    allowsLargeSplits,
  });
  return splits.map((split) => split.sizeBytes);
}

function lines(matching?: RegExp) {
  return defineJob({
    input: text(matching === undefined ? {} : { matching }),
    intermediate: { key: string(), value: int() },
    map: (_position, line, emit) => emit(line, 1),
    reduce: identity,
  });
}

const folded = defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, 1),
  combine: sum,
  reduce: sum,
});

describe("splitsOfFiles", () => {
  it("makes larger splits on one machine for jobs that aggregate, if slots get equally much", () => {
    const local = (job: unknown, sizes: number[], slots: number) =>
      splitsOf(job, sizes, slots, 256 * MIB, undefined, true).map((bytes) => bytes / MIB);
    expect(local(folded, [1024 * MIB], 2)).toEqual([256, 256, 256, 256]);
    expect(local(folded, [1024 * MIB], 8)).toEqual(new Array(8).fill(128));
    expect(Math.max(...local(lines(), [1024 * MIB], 2))).toBe(16);
    // With two whole files in each split, some slots would read six of them, instead of five.
    const whole = defineJob({
      input: files(),
      intermediate: { key: string(), value: int() },
      map: (_position, content, emit) => emit("chars", content.length),
      combine: sum,
      reduce: sum,
    });
    expect(local(whole, new Array<number>(40).fill(100 * MIB), 8)).toHaveLength(40);
  });

  it("makes smaller splits for jobs that sort than for those that aggregate or search", () => {
    expect(splitBytesOf(lines())).toBe(16 * MIB);
    expect(splitBytesOf(lines(/ERROR/))).toBe(64 * MIB);
    expect(splitBytesOf(folded)).toBe(64 * MIB);
  });

  it("makes smaller splits for many slots, but at most one per slot if the job aggregates", () => {
    expect(splitBytesOf(folded, 16)).toBe(64 * MIB);
    expect(splitBytesOf(folded, 64)).toBe(16 * MIB);
    expect(splitBytesOf(lines(/ERROR/), 16)).toBe(16 * MIB);
  });

  it("splits a small input for all slots if the map is asynchronous, and otherwise for one", () => {
    const sizesOf = (job: unknown) => splitsOf(job, [50_000], 2, 256 * MIB);
    expect(sizesOf(lines())).toEqual([50_000]);
    const { definition } = lines();
    const map = async () => {};
    const waiting = { kind: "job", definition: { ...definition, map } };
    expect(sizesOf(waiting)).toEqual(new Array(8).fill(6250));
  });

  it("makes the requested number of splits, and at least the usual number", () => {
    const countOf = (sizes: readonly number[], mapTasks: number, job: unknown = lines()) =>
      splitsOf(job, sizes, 2, 256 * MIB, mapTasks).length;
    expect(countOf([1600], 40)).toBe(40);
    expect(countOf([1600], 40, folded)).toBe(40);
    expect(countOf(new Array(40).fill(40), 40)).toBe(40);
    expect(countOf([1024 * MIB], 3)).toBe(splitsOf(lines(), [1024 * MIB], 2, 256 * MIB).length);
  });

  it("limits the size of splits by the memory of a slot if their data has to fit into it", () => {
    expect(splitBytesOf(lines(), 2, 16 * MIB)).toBe(8 * MIB);
    expect(splitBytesOf(folded, 2, 16 * MIB)).toBe(64 * MIB);
    expect(splitsOf(lines(), [33_554_434], 1, 16 * MIB + 1)).toHaveLength(5);
  });

  it("makes more splits of uneven files, so that no slot works alone at the end", () => {
    const tenMiB = new Array<number>(9).fill(10 * MIB);
    expect(splitsOf(folded, tenMiB, 8, 256 * MIB).length).toBeGreaterThan(16);
    expect(splitsOf(folded, tenMiB.slice(1), 8, 256 * MIB)).toHaveLength(8);
    expect(splitsOf(folded, [40 * MIB, 40 * MIB, 40 * MIB], 2, 256 * MIB).length).toBeGreaterThan(
      3,
    );
  });
});
