import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../../../test/support/shuffle-model.ts";
import { string } from "../../../api/codec/string.ts";
import type { ErasedDefinition } from "../../../api/job.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { MERGE_FAN_IN_MAX } from "../../../base/limits.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { RunWriter } from "../../shuffle/run-file/run-writer.ts";
import { locateGroup } from "./find-record.ts";

const folder = temporaryFolder();
const job = { key: string() } as Partial<ErasedDefinition> as ErasedDefinition;

/** A region of a map output with these keys and their numbers of records. */
function writeRegion(name: string, keys: readonly string[], times = 1): RunRegion {
  const run = new RunWriter(join(folder, name));
  const key = new ByteWriter(16);
  for (const text of keys) {
    key.position = 0;
    string().writeLast(key, text);
    for (let i = 0; i < times; i++) run.write(key.bytes, 0, key.position, key.bytes, 0, 0);
  }
  const region = run.endRegion();
  return { path: run.finish().path, ...region };
}

describe("locateGroup", () => {
  test("reads more regions than a merge can read at once, and writes nothing", async () => {
    const maps = Array.from({ length: 2 * MERGE_FAN_IN_MAX }, (_, map) => map);
    const regions = maps.map((map) => writeRegion(`map-${map}`, ["all", `map ${1000 + map}`]));
    const names = readdirSync(folder);
    expect(await locateGroup(job, regions, 0)).toMatchObject({ excerpt: "key 'all'" });
    expect(await locateGroup(job, regions, 100)).toMatchObject({ excerpt: "key 'map 1099'" });
    expect(await locateGroup(job, regions, 1000)).toBeUndefined();
    expect(readdirSync(folder)).toEqual(names);
  });

  test("finds nothing if the regions would need too much memory", async () => {
    const region = writeRegion("map", ["key"]);
    expect(await locateGroup(job, Array(1000).fill(region), 0)).toBeDefined();
    expect(await locateGroup(job, Array(1001).fill(region), 0)).toBeUndefined();
  });

  test("lets other work run, also within a group", async () => {
    const region = writeRegion("large", ["long", "next"], 100_000);
    let turns = 0;
    let next = setImmediate(function turn() {
      turns++;
      next = setImmediate(turn);
    });
    expect(await locateGroup(job, [region], 1)).toMatchObject({ excerpt: "key 'next'" });
    clearImmediate(next);
    expect(turns).toBeGreaterThanOrEqual(100);
  });
});
