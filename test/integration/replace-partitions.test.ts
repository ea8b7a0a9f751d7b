/** `replace: "partitions"` as users run it. `stores.test.ts` has it for each store. */

import { readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { run as runHere } from "sheaf";
import { expect, test } from "vitest";
import { fileAt } from "../../src/files/commit/partitions/stored-table.ts";
import { verifyOutput } from "../../src/files/commit/verify-output.ts";
import { storeOf } from "../../src/files/stores/store-of.ts";
import { storedFields } from "../../src/formats/parquet/type-conflicts.ts";
import { storedName } from "../../src/formats/records/table-types.ts";
import { ClusterProcesses } from "../cluster/support/cluster-processes.ts";
import { tableOf } from "../support/typed-tables.ts";
import { Command, sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const FILES = {
  "job.js": `import { csv, from, outputs } from "sheaf";
    const rows = from(csv({ columns: { day: "string", n: "int" } }));
    const how = { format: "csv", partitionBy: ["day"], replace: "partitions" };
    export const whole = rows.write({ format: "csv", partitionBy: ["day"] });
    export const some = rows.write(how);
    export const one = rows.select("n").write({ format: "csv" });
    const typed = (n) => rows.write({ ...how, format: "parquet", columns: { n } });
    export const [narrow, wide] = [typed("int32"), typed("int64")];
    export const named = outputs({ some });`,
  "all.csv": "day,n\na,1\nb,2\nc,3\n",
  "late.csv": "day,n\nb,5\nd,6\n",
};

/** The content of each file that is not empty, as polars would read it. */
function contentOf(folder: RunFolder): string {
  const names = readdirSync(folder.at("t"), { recursive: true, encoding: "utf8" }).sort();
  const files = names.filter((name) => statSync(folder.at(`t/${name}`)).isFile());
  return files.map((name) => folder.read(`t/${name}`).replace(/n|\s/g, "")).join("");
}

async function write(folder: RunFolder, name: string, ...words: string[]): Promise<void> {
  const { code, stderr } = await sheaf(folder.path, "run", `job.js#${name}`, ...words);
  expect(code, stderr).toBe(0);
}

/** Writes the table that a test begins with. This needs neither a process nor a thread. */
async function prepare(folder: RunFolder, name: string, input: string): Promise<void> {
  const options = { inputs: [folder.at(input)], output: folder.at("t"), inline: true };
  await runHere(folder.at(`job.js#${name}`), options);
}

test.each(["this machine", "a cluster"])("a run on %s keeps the other partitions", async (on) => {
  using folder = new RunFolder(FILES);
  await using cluster = on === "a cluster" ? await ClusterProcesses.start(folder, 1) : undefined;
  await prepare(folder, "whole", "all.csv");
  rmSync(folder.at("t/day=c"), { recursive: true });
  await write(
    folder,
    "some",
    "late.csv",
    "-o",
    "t",
    ...(cluster ? ["--masters", cluster.address] : []),
  );
  expect(contentOf(folder)).toBe("156");
  expect(verifyOutput(folder.at("t")).problems).toEqual([]);
});

test("a table as its own input, and a named output, are refused", async () => {
  using folder = new RunFolder(FILES);
  await write(folder, "some", "all.csv", "-o", "t");
  const run = (...words: string[]) => sheaf(folder.path, "run", ...words, "-o", "t", "--overwrite");
  expect((await run("job.js#some", "t/day=a")).stderr).toContain("holds the input");
  expect((await run("job.js#named", "late.csv")).stderr).toContain("outputs()");
  expect(contentOf(folder)).toBe("123");
});

test("a file of another tool keeps its name, and the table its column types", async () => {
  using folder = new RunFolder(FILES);
  await prepare(folder, "narrow", "all.csv");
  rmSync(folder.at(".t.sheaf"), { recursive: true });
  renameSync(folder.at("t/day=b/part-00000.parquet"), folder.at("t/day=b/data_0.parquet"));
  const total = async () =>
    (await sheaf(folder.path, "eval", 'rows.aggregate((of) => ({ n: of.sum("n") }))', "t")).stdout;
  const { stderr } = await sheaf(folder.path, "run", "job.js#wide", "late.csv", "-o", "t");
  expect(stderr).toContain('Add columns: { "n": "int32" } to write()');
  expect(await total()).toBe("n\n6\n");
  await write(folder, "narrow", "late.csv", "-o", "t");
  expect(await total()).toBe("n\n15\n");
  expect(verifyOutput(folder.at("t")).manifest?.parts.map(({ name }) => name)).toEqual([
    "day=b/data_0.parquet",
    "day=d/part-00000.parquet",
  ]);
});

test("an output that is one partition leaves no manifest in its table", async () => {
  using folder = new RunFolder(FILES);
  await prepare(folder, "whole", "all.csv");
  await write(folder, "one", "late.csv", "-o", "t/day=b", "--overwrite");
  expect(contentOf(folder)).toBe("1563");
  expect(verifyOutput(folder.at("t/day=b")).problems).toEqual([]);
  // A manifest directly beside its partition is found too.
  renameSync(folder.at(".t.partitions.sheaf/.day=b.sheaf"), folder.at("t/.day=b.sheaf"));
  expect(verifyOutput(folder.at("t/day=b")).problems).toEqual([]);
});

const TYPED = `import { csv, from } from "sheaf";
  const rows = from(csv({ columns: { day: "string", n: "int", at: "date", price: "number" } }))
    .map((row) => ({ ...row, times: [row.at], inner: { n: row.n }, none: row.n > 1 ? null : 1 }));
  const how = { format: "parquet", partitionBy: ["day"], replace: "partitions" };
  export const first = rows.write({ ...how, columns: { n: "int32", at: "timestamp(ms)", price: "decimal(9,2)",
    times: ["timestamp(us)"], inner: { n: "int16" }, none: "int8" } });
  export const plain = rows.write(how);
  export const opaque = rows.map((row) => structuredClone(row)).write(how);
  export const zoned = rows.write({ ...how, columns: { at: "timestamp(ms,UTC)", times: ["date"], inner: { n: "int" } } });`;

test("columns take the types of the table, unless a value or the program objects", async () => {
  const header = "day,n,at,price\n";
  using folder = new RunFolder({
    "job.js": TYPED,
    "a.csv": `${header}a,1,2026-01-01 10:00:00,1.5\n`,
    "b.csv": `${header}b,2,2026-01-02 10:00:00,2.25\n`,
    "fine.csv": `${header}b,2,2026-01-02 10:00:00,2.1255\n`,
  });
  const fieldsOf = async (day: string) => {
    const path = folder.at(`t/day=${day}/part-00000.parquet`);
    const fields = await storedFields((await fileAt(await storeOf(path), path, ""))!);
    return fields.map(({ name, type }) => `${name} ${storedName(type)}`);
  };
  await prepare(folder, "first", "a.csv");
  for (const name of ["plain", "opaque"]) {
    await write(folder, name, "b.csv", "-o", "t");
    expect(await fieldsOf("b")).toEqual(await fieldsOf("a"));
  }
  const refusal = async (name: string, input: string) =>
    (await sheaf(folder.path, "run", `job.js#${name}`, input, "-o", "t", "--max-attempts", "1"))
      .stderr;
  expect(await refusal("plain", "fine.csv")).toContain("The existing table has that type");
  expect(await refusal("zoned", "b.csv")).toContain(
    '{ "at": "timestamp(ms)", "times": ["timestamp(us)"], "inner": { "n": "int16" } } to write()',
  );
  const { stdout } = await sheaf(folder.path, "eval", 'rows.select("at", "price")', "t/day=b");
  expect(stdout).toBe("at,price\n2026-01-02T10:00:00.000Z,2.25\n");
});

test.each([
  "rows.mapAsync(async (r) => ({ ...r }))",
  'rows.map(({ day, price, id }) => ({ day, price: price ?? 0, id, wide: Number("1.5") }))',
])("a table of doubles and strings takes the decimals and UUIDs of %s", async (query) => {
  const id = "123e4567-e89b-12d3-a456-426614174000";
  const columns = {
    day: "string",
    price: "decimal(9,2)",
    id: "uuid",
    wide: "decimal(30,2)",
  } as const;
  using folder = new RunFolder({
    "job.js": `import { from, parquet } from "sheaf";
      const [rows, how] = [from(parquet()), { format: "parquet", partitionBy: ["day"], replace: "partitions" }];
      export const first = rows.write({ ...how, columns: { price: "number", id: "string", wide: "number" } });
      export const next = ${query}.write(how);`,
    "a.parquet": await tableOf(columns, [{ day: "a", price: "0.10", id, wide: "1.50" }]),
    "b.parquet": await tableOf(columns, [{ day: "b", price: "0.30", id, wide: "1.50" }]),
  });
  await prepare(folder, "first", "a.parquet");
  await write(folder, "next", "b.parquet", "-o", "t");
  const { stdout } = await sheaf(folder.path, "eval", 'rows.sortBy("day")', "t");
  expect(stdout).toBe(`price,id,wide,day\n0.1,${id},1.5,a\n0.3,${id},1.5,b\n`);
});

/** Kills its process as soon as a data file of the table has changed for the nth time. */
const KILLER = `const fs = require("node:fs");
  let left = Number(process.env.CHANGES);
  const note = (path) => /\\/t\\/day=.*csv$/.test(path) && --left === 0 && process.kill(process.pid, "SIGKILL");
  for (const [name, at] of [["rename", 1], ["rm", 0], ["unlink", 0]]) {
    const [now, later] = [fs[name + "Sync"], fs.promises[name]];
    fs[name + "Sync"] = (...all) => void (now(...all), note(all[at]));
    fs.promises[name] = async (...all) => void (await later(...all), note(all[at]));
  }`;

test.each([1, 2, 3])("kill -9 after change %i of another tool's table loses nothing", async (n) => {
  const old = { "a/data_0": 1, "b/data_0": 2, "b/data_1": 3, "d/data_0": 4 };
  using folder = new RunFolder({
    ...FILES,
    ...Object.fromEntries(Object.entries(old).map(([it, n]) => [`t/day=${it}.csv`, `n\n${n}\n`])),
    "killer.cjs": KILLER,
  });
  const words = ["late.csv", "-o", "t", "--overwrite"];
  const env = { ...process.env, CHANGES: `${n}`, NODE_OPTIONS: "--require ./killer.cjs" };
  const killed = new Command(folder.path, ["run", "job.js#some", ...words], false, env);
  await killed.ended();
  expect(killed.process.signalCode).toBe("SIGKILL");
  expect(contentOf(folder)).toMatch(/^1(23|53|5)[46]$/);
  await write(folder, "some", ...words);
  expect(contentOf(folder)).toBe("156");
});

test("a column is compared with the last file that has it, and a value with any spelling", async () => {
  using folder = new RunFolder({
    "job.js": `import { from, ndjson } from "sheaf";
      export default from(ndjson()).write({ format: "parquet", partitionBy: ["k"], replace: "partitions" });`,
    "t/_metadata": "PAR1",
  });
  const add = async (row: object) => {
    folder.write("in.ndjson", JSON.stringify(row));
    return (await sheaf(folder.path, "run", "job.js", "in.ndjson", "-o", "t", "-q")).stderr;
  };
  expect([await add({ k: 1, x: 1, y: 1 }), await add({ k: 2, y: 1 })]).toEqual(["", ""]);
  expect(folder.has("t/_metadata")).toBe(false);
  expect(await add({ k: 3, x: 2.75, y: 1 })).toContain('"x" would be float64, but is int64');
  renameSync(folder.at("t/k=2/part-00000.parquet"), folder.at("t/k=2/data_0.parquet"));
  renameSync(folder.at("t/k=2"), folder.at("t/k=1e-05"));
  expect(await add({ k: 0.00001, y: 1 })).toContain("the table has k=1e-05");
});
