/** A job whose stored steps are unusable restarts from its inputs, unless a sink forbids that. */

import { readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { otherBuild } from "../integration/support/other-build.ts";
import { jobFile, RunFolder } from "../integration/support/run-folder.ts";
import { ClusterProcesses, kill } from "./support/cluster-processes.ts";
import { GatedGraph } from "./support/gated-graph.ts";

const INPUT = { "in/a.txt": "the cat and the dog\nran over a hill to see one sea\n".repeat(20) };

/** The tests share the other build, and so the cache of its compiled code. */
const builds = new RunFolder();
afterAll(() => builds[Symbol.dispose]());

/** Replaces the master and the worker by those of another build. */
async function upgrade(cluster: ClusterProcesses): Promise<void> {
  cluster.program = [process.execPath, otherBuild(builds.at("next"), "next")];
  await kill(cluster.master);
  await cluster.restart(cluster.masters[0]!);
  const [old] = cluster.workers;
  expect((await old!.ended()).stderr).toContain("Install the same build");
  await cluster.restartWorker(old!);
}

function damaging(damage: (path: string) => void) {
  return async (cluster: ClusterProcesses, folder: RunFolder): Promise<void> => {
    await kill(cluster.workers[0]!);
    for (const name of readdirSync(folder.path, { recursive: true, encoding: "utf8" }))
      if (/^\.cluster-out.*runs-/.test(name) && statSync(folder.at(name)).isFile())
        damage(folder.at(name));
    await cluster.addWorker();
  };
}

test.each([
  ["another build", upgrade],
  ["damaged", damaging((path) => writeFileSync(path, "xxxxxxxxxx", { flag: "r+" }))],
  ["missing", damaging(rmSync)],
])("a dataset restarts under its id: %s", async (reason, interfere) => {
  using folder = new RunFolder(INPUT);
  await using cluster = await ClusterProcesses.start(folder, 1, { pingTimeout: "3s" });
  const graph = new GatedGraph(folder);
  const begun = cluster.begin(graph.file, ...graph.flags);
  await graph.reached();
  await interfere(cluster, folder);
  graph.open();
  const { parts, ended } = await cluster.output(begun);
  expect(ended.stderr).toMatch(new RegExp(`restarts from its inputs: .*${reason}`));
  expect(graph.notes("round 1")).toBe(2);
  expect(parts).toEqual(await graph.expected());
  expect(cluster.left(begun.output).filter((name) => !name.endsWith(".sheaf"))).toEqual([
    begun.output,
  ]);
  const [{ job } = { job: "" }, ...others] = await cluster.jobs();
  expect(others).toEqual([]);
  expect(cluster.master.stderr).toContain(`Job ${job} ('graph') has ended: succeeded`);
});

const SINK = `sinkOutput({ async write(batches, { id }) {
  await pass("sink");
  for await (const batch of batches) appendFileSync("rows", "x".repeat(batch.length));
} })`;
const GATE = `import { from, sinkOutput } from "sheaf";
async function pass(place) {
  writeFileSync("at-" + place, "");
  while (existsSync("hold-" + place)) await new Promise((resolve) => setTimeout(resolve, 5));
}`;
const JOBS = {
  job: jobFile({
    before: GATE,
    definition: `input: text(), intermediate: { key: string(), value: int() }, reduce: sum, output: ${SINK},
      async map(_, line, emit) { await pass("map"); emit(line, 1); }`,
  }),
  dataset: `import { appendFileSync, existsSync, writeFileSync } from "node:fs"; import { text } from "sheaf"; ${GATE}
    export default from(text()).mapAsync(async (line) => (await pass("map"), line))
      .distinct().sortBy((line) => line).write(${SINK});`,
};

test.each([
  ["job", "map", 0, "restarts from its inputs", "xx"],
  ["job", "sink", 1, "may have written to its sink", ""],
  ["dataset", "map", 0, "restarts from its inputs", "xx"],
  ["dataset", "sink", 1, "may have written to its sink", ""],
] as const)("a %s with a sink is upgraded in its %s", async (kind, place, code, says, rows) => {
  using folder = new RunFolder({ ...INPUT, "job.ts": JOBS[kind], [`hold-${place}`]: "", rows: "" });
  await using cluster = await ClusterProcesses.start(folder, 1, { pingTimeout: "10s" });
  const { command } = cluster.begin("job.ts");
  await expect.poll(() => folder.has(`at-${place}`)).toBe(true);
  await upgrade(cluster);
  rmSync(folder.at(`hold-${place}`));
  expect(await command.ended()).toMatchObject({ code, stderr: expect.stringContaining(says) });
  expect(folder.read("rows")).toBe(rows);
});

test("a worker that has missed the restart loads the job again", async () => {
  const job = `import { existsSync, readFileSync, writeFileSync } from "node:fs";
    import { text } from "sheaf"; ${GATE}
    const label = readFileSync(process.env.LABEL, "utf8");
    const gate = from([label]).mapAsync(async (it) => (await pass("side"), it)).asArray();
    export default from(text()).distinct().sortBy((line) => line)
      .using({ gate }).map((line) => label + line);`;
  using folder = new RunFolder({ "in/a": "a\n", "job.ts": job, "hold-side": "", label: "old " });
  await using cluster = await ClusterProcesses.start(folder, 0, { pingTimeout: "30s" });
  const worker = await cluster.addWorker({ flags: ["--slots", "2"] });
  const begun = cluster.begin("job.ts", "--json", "--env", `LABEL=${folder.at("label")}`);
  await expect.poll(() => begun.command.stdout).toContain('"step-ended"');
  worker.process.kill("SIGSTOP");
  await kill(cluster.master);
  folder.write("label", "new ");
  await cluster.restart(cluster.masters[0]!);
  await expect.poll(() => begun.command.stdout).toContain("plans it differently");
  worker.process.kill("SIGCONT");
  rmSync(folder.at("hold-side"));
  expect((await cluster.output(begun)).parts.join("")).toBe('"new a"\n');
});
