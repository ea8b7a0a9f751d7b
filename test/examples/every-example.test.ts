/** Each example gives the same bytes in threads as with the sequential executor. */

import { relative } from "node:path";
import { afterAll, expect, test } from "vitest";
import {
  ALL_EXAMPLES,
  exampleInput,
  exampleJob,
  exampleParts,
} from "../cluster/support/cluster-examples.ts";
import { ClusterFolder } from "../cluster/support/cluster-folder.ts";

const folder = new ClusterFolder();
afterAll(() => folder[Symbol.dispose]());

test.each(ALL_EXAMPLES)("$name", async (example) => {
  const { parts } = await folder.run({
    job: relative(folder.path, exampleJob(example)),
    inputs: [exampleInput(example, folder)],
    params: example.params,
    splitBytes: 4096,
    slots: 1,
  });
  expect(parts.join("")).not.toBe("");
  expect(parts).toEqual(await exampleParts(example, folder));
});
