/** A log gives the results of its functions on arrays, whatever compiled loops spare or refuse. */

import { readFileSync, writeFileSync } from "node:fs";
import { type Dataset, from, run, text } from "sheaf";
import { afterAll, expect, test } from "vitest";
import type { FastPath } from "../../src/base/fast-paths.ts";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const folder = new RunFolder({});
afterAll(() => folder[Symbol.dispose]());

const lines = Array.from({ length: 9000 }, (_, id) => {
  const path = id % 700 === 699 ? "%" : id % 50 ? `a%20${id}` : "é";
  return id % 333 === 332 ? "-- restart" : `${id} /x/${path} ${id % 9 ? 200 : 500}`;
});
writeFileSync(folder.at("access.log"), lines.join("\n"));
const log = from(text(), { path: folder.at("access.log") });

function parse(line: string) {
  const match = /^(\d+) (\S+) (\d+)$/.exec(line);
  if (!match) return null;
  return { id: Number(match[1]), path: match[2]!, status: +match[3]!, at: new Date(+match[1]!) };
}

let outputs = 0;

async function resultsOf<T>(dataset: Dataset<T>, ...paths: FastPath[]): Promise<unknown[]> {
  const [output, missed] = [folder.at(`${outputs++}.ndjson`), new Set(paths)];
  for (const path of paths) onFastPath(path, () => missed.delete(path));
  await run(dataset, { inline: true, partitions: 1, mapTasks: 1, output });
  expect([...missed]).toEqual([]);
  return readFileSync(output, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

test("a map computes only the rows and the fields that are wanted", async () => {
  const failed = log
    .map(parse)
    .filter((it) => it !== null)
    .filter((it) => it.status === 500);
  const expected = lines.map(parse).flatMap((it) => (it?.status === 500 ? { path: it.path } : []));
  const paths = ["matched bytes", "fused filters", "unused fields"] as const;
  expect(await resultsOf(failed.select("path"), ...paths)).toEqual(expected);
});

test("a field still fails if it is unused, or if a filter would drop its record", async () => {
  const parts = log.map((line) => ({ id: line.split(" ")[0]!, code: line.split(" ")[2]!.trim() }));
  await expect(resultsOf(parts.select("id"))).rejects.toThrow("-- restart");
  await expect(resultsOf(parts.filter((it) => it.id === "7"))).rejects.toThrow("-- restart");
});

test("a row that bails out after some of its results gives them once, in its place", async () => {
  const segmentsOf = (line: string) => {
    try {
      return line.split("/").map((it) => ({ size: it.length, name: decodeURIComponent(it) }));
    } catch {
      return [{ size: -1, name: line }];
    }
  };
  expect(await resultsOf(log.flatMap(segmentsOf), "refused rows")).toEqual(
    lines.flatMap(segmentsOf),
  );
});

test("a guard keeps a text from a pattern that would not end, also if a filter reads that", async () => {
  const checked = log.map((line) => {
    const padded = `${line.padStart(60, "a")}!`;
    if (padded.length > 20) throw new Error("too long");
    return { isPlain: /^(\w+\s?)*$/.test(padded), name: line.toUpperCase() };
  });
  await expect(resultsOf(checked.filter((it) => it.isPlain))).rejects.toThrow("too long");
});

test("a field may have the name that a list has in JSON", async () => {
  const sorted = log.map((line) => ({ line, "[]": line.length })).sortBy("line");
  expect((await resultsOf(sorted.map((it) => ({ size: it["[]"] }))))[0]).toEqual({ size: 10 });
});
