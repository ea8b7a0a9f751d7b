import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { putSection } from "./report.ts";

const section = (title: string, words: string) => `## ${title}\n\n${words}\n`;

test("a new report keeps the parts that were not measured again, in their order", () => {
  const first = ["Sort", "Grep", "Count"].reduce(
    (report, title) => putSection(report, section(title, "old")),
    "",
  );
  const second = putSection(first, section("Grep", "new"));
  expect(first).toMatch(
    /^# Benchmark results\n\n[^#]+## Sort\n\nold\n\n## Grep\n\nold\n\n## Count\n\nold\n$/,
  );
  expect(second).toBe(first.replace("## Grep\n\nold", "## Grep\n\nnew"));
});

const results = readFileSync(new URL("../RESULTS.md", import.meta.url), "utf8");

test("RESULTS.md begins as a new report does, and has only measured figures", () => {
  expect(results.split("\n## ")[0]).toBe(putSection("", section("A", "")).split("\n## ")[0]);
  expect(results).not.toMatch(/absent|left out|FAILED|the figures mean nothing/);
});

test("in RESULTS.md, the name of a case means one job, so it has one time", () => {
  const rows = [...results.matchAll(/^\| ([^|]+) \| ([\d.]+ s) \| [A-Za-z]/gm)];
  expect(rows.length).toBeGreaterThan(0);
  const times = new Map(rows.map(([, name, time]) => [name, time]));
  expect(rows.filter(([, name, time]) => times.get(name) !== time).map(([row]) => row)).toEqual([]);
});
