import { describe, expect, test } from "vitest";
import type { Comparison, Contender, ContenderResult, SuiteResult } from "../suite.ts";
import { compareAll } from "./compare.ts";
import { thisMachine } from "./machine.ts";
import { sectionMarkdown } from "./section.ts";

const count: Comparison = { name: "count", ours: "us", peer: "them" };

describe("a comparison", () => {
  test("has the median of the rounds' ratios, and the highest peaks", () => {
    const result = resultOf(count, measured("us", [1, 2, 9]), measured("them", [10, 4, 10]));
    expect(compareAll(result)).toMatchObject([{ ratio: "0.50", peaksMb: "300 / 300" }]);
  });

  test("has no row for a wrong answer, however fast it is", () => {
    const us = { ...measured("us", [1]), failed: "its answer is not that of them" };
    const result = resultOf(count, us, measured("them", [100]));
    expect(compareAll(result)).toEqual([]);
    expect(sectionOf(result)).toContain("| us | FAILED: its answer");
  });

  test("shows a speed-up as the inverse ratio", () => {
    const contenders = [measured("us", [1]), measured("them", [1.8])];
    const result = resultOf({ ...count, isSpeedUp: true }, ...contenders);
    expect(compareAll(result)).toMatchObject([{ ratio: "1.80 times as fast" }]);
  });
});

test("a section has its own input and rounds, and nothing of an absent peer", () => {
  const section = sectionOf(resultOf(count, measured("us", [1])));
  expect(section).toContain("- Input: 5 GB of lines\n- Rounds: 1\n");
  expect(section).toContain("| us | 1.00 s | ");
  expect(section).not.toMatch(/them|500 MB/);
});

test("a list of tasks has the geometric mean of the ratios against the faster peers", () => {
  const task = (name: string, ...walls: number[]) =>
    walls.map((wall, at) => ({ ...measured(["us", "them", "others"][at]!, [wall]), task: name }));
  const [wrong, ...peers] = task("c", 1, 100, 100);
  const all = [
    ...task("a", 8, 1, 2),
    ...task("b", 1, 4, 2),
    { ...wrong!, failed: "wrong" },
    ...peers,
  ];
  const section = sectionOf(resultOf(count, ...all));
  expect(section).toMatch(
    /In 2 cases.* \*\*2.00\*\*.\nThe best is 0.50 \(b\), and the worst 8.00 \(a\)/,
  );
  expect(section).toContain(
    "- others: peak 100 MB; against it, geometric mean 1.41, worst 4.00 (a)",
  );
  expect(section).toContain("| c, us | FAILED: wrong");
});

/** Each round's peak is 100 MB above the one before. */
function measured(id: string, walls: readonly number[]): ContenderResult {
  const measurements = walls.map((wallS, round) => ({
    wallS,
    cpuS: wallS,
    peakBytes: 1e8 * (1 + round),
  }));
  return { id, label: id, measurements };
}

function resultOf(comparison: Comparison, ...contenders: ContenderResult[]): SuiteResult {
  const suite = {
    title: "a suite",
    input: "5 GB of lines",
    inputPaths: [],
    contenders: [{ id: "us" }, { id: "them" }] as Contender[],
    answer: async () => "",
    comparisons: [comparison],
  };
  return { suite, rounds: contenders[0]!.measurements.length, contenders, probes: [] };
}

function sectionOf(result: SuiteResult): string {
  const facts = { machine: thisMachine(), startedAt: new Date(), versions: new Map() };
  return sectionMarkdown(result, { ...facts, sizeBytes: 500_000_000 });
}
