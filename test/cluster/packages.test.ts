/** A job with a native package, which all workers load before its first task. */

import { rmSync } from "node:fs";
import { expect, test } from "vitest";
import { sheaf } from "../integration/support/command.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses } from "./support/cluster-processes.ts";

const JOB = `import { from, text } from "sheaf";
import fast from "fast";
export default from(text()).take(1).map(() => fast);`;

test("a job runs if the workers have its package, and ends at once if one has not", async () => {
  using folder = new ClusterFolder({
    "job.ts": JOB,
    "node_modules/fast/package.json": '{ "version": "1.2.3" }',
    // It works without its addon where it was installed.
    "node_modules/fast/index.js": `const name = __dirname.includes("bundles") ? "./fast.node" : "./slow.js";
      module.exports = require(name);`,
    "node_modules/fast/slow.js": 'module.exports = "loaded";',
    "node_modules/fast/fast.node": "",
  });
  await using cluster = await ClusterProcesses.start(folder, 1, { pingTimeout: "120s" });
  const { parts } = await cluster.output(cluster.begin("job.ts"));
  expect(parts.join("")).toContain("loaded");

  // Once the job is sent, the package is gone from this machine: the worker has only its copy.
  const worker = cluster.workers[0]!.process;
  worker.kill("SIGSTOP");
  const job = (await cluster.begin("job.ts", "--detach").command.ended()).stdout.trim();
  rmSync(folder.at("node_modules"), { recursive: true });
  worker.kill("SIGCONT");
  await expect
    .poll(async () => (await cluster.jobs()).map(({ state }) => state))
    .toContain("failed");
  const { stdout, stderr } = await sheaf(folder.path, "status", job, "--masters", cluster.address);
  expect((stdout + stderr).replace(/\s+/g, " ")).toMatch(
    /Worker w1 cannot run the job, so no task has run\. Cannot use the package fast .* fast@1\.2\.3/,
  );
});
