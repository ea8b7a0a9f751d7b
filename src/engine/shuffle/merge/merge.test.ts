import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  anyRecords,
  type Encoded,
  encoded,
  ListSource,
  readAll,
  shown,
  sorted,
  temporaryFolder,
} from "../../../../test/support/shuffle-model.ts";
import { RunReader } from "../run-file/run-reader.ts";
import { RunWriter } from "../run-file/run-writer.ts";
import { mergeSources } from "./merge.ts";

const folder = temporaryFolder();

/** Writes records to a run of blocks of `blockBytes` and opens it. */
function runOf(records: readonly Encoded[], name: string, blockBytes: number): RunReader {
  const writer = new RunWriter(`${folder}/${name}`, blockBytes);
  for (const { key, value } of records) writer.write(key, 0, key.length, value, 0, value.length);
  const region = writer.endRegion();
  return new RunReader(writer.finish().path, region);
}

describe("merging sources", () => {
  it("returns all records by key, and those of a key in the order of the sources", async () => {
    await fc.assert(
      fc.property(fc.array(anyRecords, { maxLength: 20 }), fc.boolean(), (lists, asRuns) => {
        const runs = lists.map(sorted);
        const sources = runs.map((run, i) => {
          return asRuns ? runOf(run, `run-${i}`, 100) : new ListSource(run);
        });
        const merged = mergeSources(sources);
        expect(shown(readAll(merged))).toEqual(shown(sorted(runs.flat())));
        expect(merged.next()).toBe(false);
        merged.close();
      }),
      { numRuns: 60 },
    );
  });

  it("is empty without sources, and the source itself for a single one", () => {
    expect(readAll(mergeSources([]))).toEqual([]);
    const only = new ListSource([encoded("a", "1")]);
    expect(mergeSources([only])).toBe(only);
  });

  it("closes its sources", () => {
    const sources = [new ListSource([]), new ListSource([])];
    mergeSources(sources).close();
    expect(sources.map(({ closed }) => closed)).toEqual([true, true]);
  });
});
