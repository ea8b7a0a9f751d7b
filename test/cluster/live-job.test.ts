/** A dataset that `run()` gets as a value reaches a cluster as a copy, or not at all. */

import { from, run } from "sheaf";
import { expect, test } from "vitest";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses } from "./support/cluster-processes.ts";

test("a cluster sees the values that the caller holds at each run", async () => {
  using folder = new ClusterFolder();
  await using cluster = await ClusterProcesses.start(folder, 1);
  const options = { masters: [cluster.address], output: folder.at("out.ndjson"), overwrite: true };
  const rates = new Map<string, number>();
  const query = from([{ id: process.pid, unit: "USD" }]).map(({ id, unit }) => [
    id,
    rates.get(unit),
  ]);
  for (const rate of [2, 3]) {
    rates.set("USD", rate);
    await run(query, options);
    expect(JSON.parse(folder.read("out.ndjson"))).toEqual([process.pid, rate]);
  }
  const pending = Promise.resolve(1);
  await expect(
    run(
      query.mapAsync(() => pending),
      options,
    ),
  ).rejects.toThrow(
    /because it uses "pending" \(Promise\).*live-job.test.ts:\d+\).*pass that path/,
  );
});
