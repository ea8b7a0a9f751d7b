/** What a scan skips, and what `--analyze` says about it and about the other operators. */

import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { tableOf } from "../support/typed-tables.ts";
import { RunFolder } from "./support/run-folder.ts";

const SHEAF = join(import.meta.dirname, "../../bin/sheaf");

async function analyzed(folder: RunFolder, ...flags: string[]) {
  const words = [SHEAF, "run", "job.js", "-o", "-", "--analyze", "--slots", "1", ...flags];
  const env = { ...process.env, NO_COLOR: "1" };
  return await promisify(execFile)(process.execPath, words, { cwd: folder.path, env });
}

const rows = Array.from({ length: 120_000 }, (_, id) => ({
  id,
  size: id % 11 === 0 ? undefined : id % 100,
  weight: id % 13,
  tag: id % 7 === 0 ? undefined : `t${id % 5}`,
  note: id % 3 === 0 ? undefined : `note ${id}`,
}));
const table = await tableOf(
  { id: "int", tag: "string", note: "string", size: "int", weight: "int" },
  rows,
);

test("a filter skips row groups and pages, but no row that another branch needs", async () => {
  using folder = new RunFolder({
    "t.parquet": table,
    "job.js": `import { from, parquet } from "sheaf";
      const all = from(parquet(), { path: "t.parquet" });
      const near = (id, to) => id >= to - 1 && id <= to;
      export default all.filter((row) => near(row.id, 16384)).distinct("id")
        .concat(all.filter("id", (id) => id === 90001).distinct("id")).select("id", "tag", "note");`,
  });
  const { stdout, stderr } = await analyzed(folder, "--map-tasks", "3");
  expect(stdout).toBe("id,tag,note\n16383,t3,\n16384,t4,note 16384\n90001,t1,note 90001\n");
  expect(stderr).toMatch(/scan t.parquet +49,152 .* skipped 1 of 2 row groups, 70,848 rows/);
  expect(stderr).toMatch(/filter +job.js:4 +2 /);
  const whole = await analyzed(folder, "--no-optimize");
  expect(whole.stderr).toMatch(/scan t.parquet +120,000 /);
});

test("words that go to a shuffle as bytes count as the rows of their flatMap", async () => {
  using folder = new RunFolder({
    "job.js": `import { from, words } from "sheaf";
      export default from(Array.from({ length: 9000 }, (_, n) => "a b c " + n))
        .flatMap((line) => words(line))
        .groupBy((word) => ({ word })).count();`,
  });
  expect((await analyzed(folder)).stderr).toMatch(/flatMap +job.js:3 +27,000 /);
});

test("a filter skips partitions, and a function that is opaque gets all records", async () => {
  using folder = new RunFolder({
    "t/year=2023/a.csv": "id\n1\n",
    "t/year=2024/a.csv": "id\n2\n3\n",
    "job.js": `import { csv, from } from "sheaf";
      const read = (name) => from(csv({ columns: { id: "int", year: "int" } }), { name, path: "t" });
      const isLeap = (row) => row.id > 0 && row.year % 4 === 0;
      export default read("a").filter(isLeap)
        .concat(read("b").filter(() => Math.random() < 1).filter(isLeap)).select("id");`,
  });
  const { stdout, stderr } = await analyzed(folder);
  expect(stdout).toBe("id\n2\n3\n2\n3\n");
  expect(stderr).toMatch(/scan a +2 .*scan b +3 .*job.js:5 +3 [^\n]*opaque: [^\n]*random/s);
});

test("a map that drops rows for the next filter still counts them as its results", async () => {
  using folder = new RunFolder({
    "a.txt": `x 1\n${"y 2\n".repeat(899)}`,
    "job.js": `import { from, text } from "sheaf";
      export default from(text(), { path: "a.txt" })
        .map((line) => ({ name: line.split(" ")[0], size: line.split(" ")[1].trim() }))
        .filter((row) => row.name === "x");`,
  });
  expect((await analyzed(folder)).stderr).toMatch(/job.js:3 +900 .*job.js:4 +1 /s);
});

test("a scan drops rows by their dictionary codes and by the keys of a join", async () => {
  const job = (result: string) => `import { from, parquet } from "sheaf";
    const columns = { id: "int", tag: "string?", size: "int?", weight: "int" };
    const all = from(parquet({ columns }), { path: "t.parquet" });
    const some = all.filter((row) => row.tag === "t1" && !(row.size >= 10));
    export default ${result};`;
  using folder = new RunFolder({
    "t.parquet": table,
    "job.js": job("some.aggregate((of) => ({ sum: of.sum((row) => row.id * row.weight) }))"),
  });
  const some = rows.filter((row) => row.tag === "t1" && !(row.size! >= 10));
  const { stdout, stderr } = await analyzed(folder);
  expect(stdout).toBe(`sum\n${some.reduce((sum, row) => sum + row.id * row.weight, 0)}\n`);
  expect(stderr).toMatch(new RegExp(`scan t.parquet +${some.length.toLocaleString("en")} `));
  folder.write("job.js", job("some.map((row) => ({ n: row.id === 50006 ? row.no.such : 1 }))"));
  await expect(analyzed(folder, "--max-attempts", "1")).rejects.toThrow(/"id":50006.*row 50,?006/s);
  folder.write("job.js", job('all.semiJoin(from([{ k: 110001 }]), "id", "k")'));
  const joined = await analyzed(folder, "--map-tasks", "1");
  expect(joined.stdout).toBe("id,tag,size,weight\n110001,t1,1,8\n");
  expect(joined.stderr).toMatch(/scan t.parquet +1 .* skipped 1 of 2 row groups/);
});

test("a join skips the right row groups for keys that no double equals", async () => {
  const flakes = rows.map(({ id }) => ({ id: 2n ** 60n + 2n * BigInt(id) ** 3n + 1n }));
  const { id } = flakes[110_001]!;
  using folder = new RunFolder({
    "t.parquet": await tableOf({ id: "bigint" }, flakes),
    "job.js": `import { from, parquet } from "sheaf";
      export default from(parquet(), { path: "t.parquet" })
        .semiJoin(from([{ k: ${id}n }]), "id", "k");`,
  });
  const { stdout, stderr } = await analyzed(folder, "--map-tasks", "1");
  expect(stdout).toBe(`id\n${id}\n`);
  expect(stderr).toMatch(/skipped 1 of 2 row groups/);
});

test("only the used fields of a struct are read, also after an edit with a cache", async () => {
  const job = (...functions: string[]) => `import { from, parquet } from "sheaf";
    export default from(parquet(), { path: "t.parquet" }).sortBy("id").map((row) => ({ ${functions} }));`;
  using folder = new RunFolder({
    "write.js": `import { from } from "sheaf";
      export default from([0, 1, 2]).map((id) => ({
        id,
        at: id === 1 ? undefined : { tags: ["a"], geo: id ? { city: "Oslo", zip: "0150" } : undefined, n: id },
      }));`,
    "job.js": job("city: row.at?.geo?.city", "none: row.at?.other"),
    "fails.js": job("a: row.at?.geo?.zip?.no.such").replace('.sortBy("id")', ""),
  });
  const run = (...words: string[]) =>
    promisify(execFile)(process.execPath, [SHEAF, "run", ...words], { cwd: folder.path });
  await run("write.js", "-o", "t.parquet");
  expect((await analyzed(folder, "--cache", "cache")).stdout).toBe("city,none\n,\n,\nOslo,\n");
  writeFileSync(folder.at("job.js"), job("n: row.at?.n", "has: row.at?.geo !== undefined"));
  expect((await analyzed(folder, "--cache", "cache")).stdout).toBe(
    "n,has\n0,false\n,false\n2,true\n",
  );
  await expect(run("fails.js", "-o", "-", "--max-attempts", "1")).rejects.toThrow(
    '{"at":{"geo":{"zip":"0150"}}}',
  );
});

test("a filter by a partition column skips no folder whose value an earlier filter may change", async () => {
  using folder = new RunFolder({
    "t/land=NO/a.csv": "id\n1\n",
    "t/land=se/a.csv": "id\n2\n",
    "job.js": `import { csv, from } from "sheaf";
      const read = (name) => from(csv({ columns: { id: "int", land: "string" } }), { name, path: "t" });
      const lowered = read("a").filter((row) => (row.land = row.land.toLowerCase()));
      const logged = read("b").filter((row) => console.log(row.id) ?? true);
      export default lowered.filter("land", (it) => it === "no")
        .concat(logged.filter("land", (it) => it === "se"));`,
  });
  const { stdout, stderr } = await analyzed(folder);
  expect(stdout).toBe("id,land\n1,no\n2,se\n");
  expect(stderr).toMatch(/scan a +2 .*scan b +1 /s);
});
