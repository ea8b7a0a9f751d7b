/** A master plans a job in its own time zone, and workers run it in theirs. */

import { expect, test } from "vitest";
import { RunFolder } from "../integration/support/run-folder.ts";
import { ClusterProcesses, kill } from "./support/cluster-processes.ts";

const OPTIONS = { pingTimeout: "10s", environment: { ...process.env, TZ: "UTC" } };
const DAYS = { "in/day=2024-01-01/a.csv": "n\n1\n", "in/day=2024-01-02/a.csv": "n\n2\n" };

const jobWith = (calls: string) => `import { csv, from } from "sheaf";
export default from(csv({ columns: { day: "date", n: "number" } }))${calls};`;

test("a job fails if its partitions were ruled out by another local time", async () => {
  using folder = new RunFolder({
    ...DAYS,
    "local.ts": jobWith(".filter(({ day }) => day.getDate() === 1)"),
    "utc.ts": jobWith(
      ".filter(({ day }) => day.getUTCDate() === 1).map((it) => it.day.getHours())",
    ),
  });
  await using cluster = await ClusterProcesses.start(folder, 0, OPTIONS);
  await cluster.addWorker({ environment: { TZ: "America/New_York" } });
  const [local, utc] = [cluster.begin("local.ts"), cluster.begin("utc.ts")];
  expect(await local.command.ended()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("keeps day=2024-01-02/a.csv in the time zone of this task"),
  });
  expect((await cluster.output(utc)).parts.join("")).toBe("19\n");
});

test("a worker takes no result from the cache that was computed in another time zone", async () => {
  const calls = ".mapAsync(async ({ day }) => day.getHours())";
  using folder = new RunFolder({ ...DAYS, "job.ts": jobWith(calls) });
  await using cluster = await ClusterProcesses.start(folder, 0, OPTIONS);
  for (const hours of [3, 9]) {
    const worker = await cluster.addWorker({ environment: { TZ: `Etc/GMT-${hours}` } });
    const { parts } = await cluster.output(cluster.begin("job.ts", "--cache", folder.at("cache")));
    expect(parts.join("")).toBe(`${hours}\n${hours}\n`);
    await kill(worker);
  }
});
