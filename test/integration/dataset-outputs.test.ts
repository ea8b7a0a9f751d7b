/** The outputs of datasets through `sheaf run`: names, standard output, folders and their manifests. */

import { spawnSync } from "node:child_process";
import { globSync, readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { SHEAF_PROGRAM, sheaf } from "./support/command.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";

const HAS_SCRIPT = spawnSync("script", ["--version"]).status === 0;
const NUMBERS = Array.from({ length: 600 }, (_, n) => n);

function folderWith(exported: string): RunFolder {
  const program = `import { Decimal, from, outputs, text } from "sheaf";
const rows = from(text()).map((line) => {
  if (line === "bad") throw new Error("bad");
  const n = Number(line);
  return { n, kind: n % 2 === 0 ? "a/b" : "c", ...(n === 599 && { late: "\\x1b[31m" }) };
});
export default ${exported};`;
  return new RunFolder({ "job.ts": program, "in/a.txt": `${NUMBERS.join("\n")}\n` });
}

function run(folder: RunFolder, ...words: string[]) {
  return sheaf(folder.path, "run", "job.ts", "in", "-q", "--split-size", "1KB", ...words);
}

const CSV = `n,kind,late\n${NUMBERS.map((n) => `${n},${n % 2 === 0 ? "a/b" : "c"},${n === 599 ? "\x1b[31m" : ""}\n`).join("")}`;

describe("a dataset", () => {
  test("is a CSV with the columns of all tasks, in a file and in a pipe", async () => {
    using folder = folderWith("rows");
    await run(folder, "-o", "out.csv");
    expect(folder.read("out.csv")).toBe(CSV);
    expect((await run(folder, "-o", "-")).stdout).toBe(CSV);
    expect(await run(folder, "-o", "out.avro")).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("not a supported output format"),
    });
  });

  test.skipIf(!HAS_SCRIPT)("is a short table without escapes on a terminal", () => {
    using folder = folderWith('rows.sortBy({ descending: "n" })');
    const command = [...SHEAF_PROGRAM, "run job.ts in -q -o -"].join(" ");
    const options = { cwd: folder.path, encoding: "utf8" } as const;
    const lines = spawnSync("script", ["-qec", command, "/dev/null"], options).stdout.split("\r\n");
    expect(lines[0]).toBe("  n  kind  late");
    expect(lines[2]).toBe("599  c     \\x1b[31m");
    expect(lines[102]).toContain("500 more records");
  });

  test("writes partitions that the next run reads, with nothing else in the folder", async () => {
    using folder = folderWith('rows.write({ format: "parquet", partitionBy: ["kind"] })');
    folder.write("in/b.txt", "bad\n");
    await run(folder, "-o", "out", "--skip-bad-records", "1");
    expect(readdirSync(folder.at("out"))).toEqual(["_SUCCESS", "kind=a%2Fb", "kind=c"]);
    expect(folder.read("out/_SUCCESS")).toBe("");
    expect(readdirSync(folder.at(".out.sheaf"))).toContain("_bad");
    expect((await sheaf(folder.path, "doctor", "out/kind=c")).code).toBe(0);
    folder.write(
      "next.ts",
      `import { from, parquet } from "sheaf";
      export default from(parquet({ columns: { kind: "string" } })).groupBy("kind").count().sortBy("kind");`,
    );
    const { stdout } = await sheaf(folder.path, "run", "next.ts", "out", "-q", "-o", "-");
    expect(stdout).toBe("kind,count\na/b,300\nc,300\n");
  });

  test("publishes several outputs together, or none of them", async () => {
    const named = 'outputs({ all: rows, none: rows.filter(() => false).write({ format: "csv" }) })';
    using folder = folderWith(named);
    await run(folder, "-o", "out");
    expect(readdirSync(folder.at("out"))).toEqual(["_SUCCESS", "all", "none"]);
    expect(readdirSync(folder.at("out/none"))).toEqual(["part-00000.csv"]);
    folder.write("in/b.txt", "bad\n");
    expect((await run(folder, "-o", "other")).code).toBe(1);
    expect(folder.leftovers(folder.at("other"))).toEqual([]);
  });
});

test("a job gets the layout of datasets with partEndings", async () => {
  const definition = `input: text(), intermediate: { key: string(), value: int() },
    map: (_position, line, emit) => emit(line, 1), reduce: sum, output: ndjsonOutput({ gzip: true })`;
  using folder = new RunFolder({ "job.ts": jobFile({ definition }), "in/a.txt": "a\n" });
  const output = folder.at("out");
  const { result } = await folder.run({ output, partitions: 1, partEndings: true });
  expect(readdirSync(output)).toEqual(["_SUCCESS", "part-00000.json.gz"]);
  expect(result.folder).toBe(folder.at(".out.sheaf"));
  await folder.run({ output, partitions: 1, overwrite: true });
  expect([folder.has("out/part-00000.gz"), folder.has(".out.sheaf")]).toEqual([true, false]);
});

test.each(["parquet", "csv", "arrow"])(
  "a partition column of %s is not taken for a column that is spelt alike",
  async (format) => {
    using folder = folderWith(
      `rows.map(({ n }) => ({ Kind: n, kind: n % 2 })).write({ format: "${format}", partitionBy: ["kind"] })`,
    );
    await run(folder, "-o", "out");
    const next = `import { from, ${format} } from "sheaf";
      export default from(${format}({ columns: { Kind: "int", kind: "int" } })).filter((it) => it.kind === 1).count();`;
    folder.write("next.ts", next);
    const { stdout } = await sheaf(folder.path, "run", "next.ts", "out", "-o", "-");
    expect(stdout).toBe("count\n300\n");
  },
);

test("equal decimals of two scales share a partition", async () => {
  using folder = folderWith(
    'rows.map(({ n }) => ({ n, rate: Decimal.from(n % 2 ? "1.50" : "1.5") })).write({ format: "csv", partitionBy: ["rate"] })',
  );
  await run(folder, "-o", "out");
  expect(readdirSync(folder.at("out"), { recursive: true })).toHaveLength(3);
});

test.each([
  ["data/**/*.csv", "[]", true],
  ["data/*/*/*.csv", '["k"]', true],
  ["data/*/*/*.csv", "[]", false],
])(
  "with the input %s and partitionBy %s, a warning of the next run is %s",
  async (glob, by, warns) => {
    using folder = new RunFolder({
      "data/a/b/in.csv": "k,n\n1,2\n",
      "job.ts": `import { csv, from } from "sheaf";
      export default from(csv()).write({ format: "csv", partitionBy: ${by} });`,
    });
    const { code, stderr } = await sheaf(folder.path, "run", "job.ts", glob, "-o", "data/monday");
    expect([code, stderr.includes("the next run would read the output")]).toEqual([0, warns]);
  },
);

test.each(["csv", "ndjson", "parquet", "arrow"])(
  "two partitioned outputs of %s in one task have the bytes that each has alone",
  async (format) => {
    const [x, y] = ["kind", "third"].map(
      (by) =>
        `rows.map(({ n, kind }) => ({ n, kind, third: n % 3 })).write({ format: "${format}", partitionBy: ["${by}"] })`,
    );
    const filesOf = async (exported: string, ...names: string[]) => {
      using folder = folderWith(`outputs({ ${exported} })`);
      await run(folder, "-o", "out", "-R", "1");
      return names.map((name) =>
        globSync(folder.at(`out/${name}/*/*`))
          .sort()
          .map((path) => readFileSync(path, "latin1")),
      );
    };
    const alone = [...(await filesOf(`x: ${x}`, "x")), ...(await filesOf(`y: ${y}`, "y"))];
    expect(alone.map(({ length }) => length)).toEqual([2, 3]);
    expect(await filesOf(`x: ${x}, y: ${y}`, "x", "y")).toEqual(alone);
  },
);
