/** `sheaf replay` for a dataset: a record of any step, with its sides, and no sink gets it. */

import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { KeptFolder } from "./support/kept-folder.ts";

const HEAD = `import { from, sinkOutput, text } from "sheaf";
const rows = from(text()).map((line) => ({ kind: line[0], n: Number(line.slice(1)) }));
const inverse = (n) => { if (n === 0) throw new Error("zero"); return 1 / n; };
`;
const LINES = "a5\nb6\na0\nb0\n";

test("a record of a later step runs alone with its side, though its task read too much to keep", async () => {
  const job = `${HEAD}export default from([0])
  .flatMap(function* () { for (let n = 200; n >= 0; n--) yield n % 2 ? { n, pad: "x".repeat(2e5) } : { n }; })
  .repeat((before) => before.map((row) => row), { times: 1 })
  .using({ kinds: rows.groupBy("kind").count().asMap("kind") })
  .map(({ n }, { kinds }) => ({ n, a: kinds.get("a").count }))
  .map(({ n }) => ({ x: inverse(n) }));`;
  using folder = new KeptFolder({ "job.ts": job, "in/a.txt": LINES });
  const command = await folder.failure();
  const { code, stdout, stderr } = await folder.sheaf([...command, "--whole-task"]);
  expect(stdout).toMatch(
    /^The record: \{ n: 0 \}\n.* at record 200\n\njob.ts:8 map gives \{ n: 0, a: 2 \}\n$/,
  );
  expect(stderr).toContain("so this runs only the record that failed");
  expect(stderr).toContain("Error: zero");
  expect(code).toBe(1);
});

test("a skipped group runs again, and with new code its results reach no sink", async () => {
  const job = `${HEAD}export default rows.groupBy("kind")
  .flatMap((_, all) => [...all].map(({ n }) => inverse(n)))
  .map((x) => ({ x }))
  .write(sinkOutput({ async write(batches) { for await (const _ of batches) console.log("sink"); } }));`;
  using folder = new KeptFolder({ "job.ts": job, "in/a.txt": LINES });
  const run = await folder.sheaf(["run", "job.ts", "in", "-o", "out", "--skip-bad-records", "2"]);
  const bad = `${/sheaf replay (\S+)/.exec(run.stderr)![1]}/step-0.1-reduce-00000.ndjson:2`;
  const again = await folder.sheaf(["replay", bad]);
  expect(again).toMatchObject({ code: 1, stdout: "The record: the group { kind: 'b' }\n\n" });
  writeFileSync(
    folder.at("job.ts"),
    job.replace("inverse(n)))", `n === 6 ? n : inverse(_.kind === "a" ? n : 1)))`),
  );
  const mended = await folder.sheaf(["replay", bad, "--new-code"]);
  expect(mended.stdout).toMatch(
    /\n\njob.ts:6 map gives \{ x: 6 \}\njob.ts:6 map gives \{ x: 1 \}\n$/,
  );
  expect(mended.code).toBe(0);
  expect(mended.stderr).not.toContain("warning");
  writeFileSync(folder.at("job.ts"), job.replace("({ n }) => inverse(n)", "({ m }) => m"));
  const wider = await folder.sheaf(["replay", bad, "--new-code"]);
  expect(wider.stderr).toContain("warning: This code reads other fields than the run did.");
});

test("a replay warns if new code folds a field that was not kept", async () => {
  const fold = "{ start: () => 0, add: (sum, it) => sum + inverse(it.n), merge: (a, b) => a + b }";
  const job = `${HEAD}export default rows.sortBy("n")
  .aggregate((of) => ({ sum: of.fold((it) => it, ${fold}) }));`;
  using folder = new KeptFolder({ "job.ts": job, "in/a.txt": LINES });
  const command = await folder.failure();
  writeFileSync(folder.at("job.ts"), job.replace("it.n", "it.kind"));
  const { stderr } = await folder.sheaf([...command, "--new-code"]);
  expect(stderr).toContain("warning: This code reads other fields than the run did.");
});
