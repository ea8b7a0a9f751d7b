/** Bun and Deno give the bytes that Node gives. They come as npm packages, as other Nodes do. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { shopParts, writeShopQuery } from "../optimizer/support/shop-query.ts";
import { partsIn } from "../spark/support/spark-run.ts";
import { Command, SHEAF_PROGRAM, sheaf } from "./support/command.ts";
import { install } from "./support/install.ts";
import { runFromProgram } from "./support/program.ts";
import { RunFolder } from "./support/run-folder.ts";

const CACHE = join(import.meta.dirname, "../../node_modules/.cache/runtimes");
const PACKAGES = ["@oven/bun-linux-x64@1.5.0", "@deno/linux-x64-glibc@2.9.10"];
const RUNTIMES = {
  Bun: [join(CACHE, "node_modules/@oven/bun-linux-x64/bin/bun")],
  // In a checkout, Deno needs this flag to take bin/sheaf as CommonJS; in node_modules it does not.
  Deno: [
    join(CACHE, "node_modules/@deno/linux-x64-glibc/deno"),
    "run",
    "-A",
    "--unstable-detect-cjs",
  ],
};
const WORD_COUNT = join(import.meta.dirname, "../../examples/word-count.ts");
const ROWS = Array.from({ length: 5000 }, (_, n) => `wörd ${"abcdefg"[n % 7]},${n / 8 + 0.1}\n`);
const SUMS = `import { csv, from } from "sheaf";
const LEAST = 3, isLarge = (row) => Math.floor(row.amount) > LEAST;
const below = (LEAST) => (row) => row.amount < LEAST;
export default from(csv({ columns: { name: "string", amount: "number" } }))
  .filter((row) => isLarge(row))
  .filter(below(500))
  .groupBy("name")
  .aggregate((of) => ({ sum: of.sum("amount"), median: of.quantile("amount", 0.5) }))
  .sortBy({ descending: "sum" });`;

describe.skipIf(`${process.platform} ${process.arch}` !== "linux x64")("other runtimes", () => {
  beforeAll(() => {
    if (!Object.values(RUNTIMES).every(([path]) => existsSync(path!))) install(PACKAGES, CACHE);
  });

  test.each(Object.entries(RUNTIMES))("%s gives the same bytes", async (_name, runtime) => {
    using folder = new RunFolder({ "a.csv": `name,amount\n${ROWS.join("")}`, "sums.ts": SUMS });
    const env = { ...process.env, DENO_DIR: folder.at("deno"), DENO_NO_UPDATE_CHECK: "1" };
    const words = ["run", "sums.ts", "a.csv", "-q", "-o"];
    await sheaf(folder.path, ...words, "node.parquet");
    const program = [...runtime, SHEAF_PROGRAM[1]];
    const command = new Command(folder.path, [...words, "other.parquet"], false, env, program);
    expect(await command.ended()).toMatchObject({ code: 0, stderr: "" });
    expect(readFileSync(folder.at("other.parquet"))).toEqual(
      readFileSync(folder.at("node.parquet")),
    );

    const optimized = ["run", writeShopQuery(folder), "-q", "-o", "shop"];
    const expected = await shopParts(folder);
    const shop = new Command(folder.path, optimized, false, env, program);
    expect(await shop.ended()).toMatchObject({ code: 0, stderr: "" });
    expect(partsIn(folder.at("shop"))).toEqual(expected);
    const plan = new Command(folder.path, ["explain", "sums.ts", "a.csv"], false, env, program);
    expect((await plan.ended()).stdout).toContain("Math.floor(amount) > 3");

    const options = { inputs: ["a.csv"], partitions: 1, splitBytes: 16_384 };
    await runFromProgram(folder, WORD_COUNT, { ...options, output: "node" });
    await runFromProgram(folder, WORD_COUNT, { ...options, output: "other" }, { env, runtime });
    const partOf = (output: string) => readFileSync(folder.at(`${output}/part-00000`), "utf8");
    expect(partOf("other")).toBe(partOf("node"));
    expect(partOf("node")).toContain("wörd\t5000\n");

    const index = JSON.stringify(join(import.meta.dirname, "../../dist/index.js"));
    folder.write(
      "live.mjs",
      `import { from } from ${index};
for (const slots of [1, 2]) console.log(String(await from([2, 1]).map((n) => n * slots).sortBy((n) => n).toArray({ slots })));`,
    );
    const live = new Command(folder.path, ["live.mjs"], false, env, runtime);
    expect(await live.ended()).toMatchObject({ code: 0, stdout: "1,2\n2,4\n", stderr: "" });
  });
});
