/** A pivot with many cells runs as one aggregate, with the results and the messages of two. */

import { afterAll, expect, test } from "vitest";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const lines = Array.from({ length: 30_000 }, (_, n) => {
  const [id, price] = [n > 26_000 ? n % 97 : n, n % 7 ? `${n % 100}.10` : ""];
  return [id, ["a", "b", "other", ""][n % 4], n % 3, price].join();
});
const folder = new RunFolder({ "in/a.csv": ["id,kind,size,price", ...lines].join("\n") });
afterAll(() => folder[Symbol.dispose]());

async function writeJob(...pivots: string[]): Promise<void> {
  const all = pivots
    .map((it) => `groups${it.includes("last") ? '.sortBy("size")' : ""}.pivot(${it})`)
    .reduce((a, b) => `${a}.concat(${b})`);
  folder.write(
    "job.ts",
    `import { csv, from } from "sheaf";
    const columns = { id: "int", kind: "string?", size: "int", price: "decimal(9,2)?" };
    const groups = from(csv({ columns })).groupBy("id");
    export default ${all};`,
  );
  const { stdout } = await sheaf(folder.path, "explain", "job.ts", "in");
  expect(stdout).toContain("pivot aggregation");
  expect(stdout).not.toContain("pivot to");
}

async function linesOf(optimize: boolean): Promise<string[]> {
  const sizes = { splitBytes: 1 << 20, memoryBytes: 64 << 20 };
  const { text, events } = await folder.run({ inline: true, optimize, ...sizes });
  expect(JSON.stringify(events)).toContain("pivot() leaves out the records");
  return text.split("\n").sort();
}

test("each measure gives the same cells, and an unlisted value its warning", async () => {
  const measures = "count countDistinct sum average min max first last standardDeviation";
  await writeJob(
    ...measures.split(" ").map((it) => `"kind", ["a", "b"], (of) => of.${it}((r) => r.price)`),
    '"kind", ["a", "b"], (of) => of.first((r) => r.size || null)',
    '"kind", ["a", "b"], (of) => of.maxBy("price", "size")',
    '"kind", ["a", "b"], (of) => of.count((r) => r.size > Math.random() / 2)',
    '"kind", ["a", "b"], (of) => of.last("size")',
    '"size", [0, 2], (of) => of.quantile("id", 0.5)',
  );
  const [found, written] = [await linesOf(true), await linesOf(false)];
  const at = written.findIndex((it, i) => it !== found[i]);
  expect([found.length, found[at]]).toEqual([written.length, written[at]]);
});

test("the cells of many values are collected in one measure, and keep their type", async () => {
  const values = '[2, "none", 0, ...Array.from({ length: 9 }, (_, at) => at + 3)]';
  const kinds = '["b", "a", ...Array.from({ length: 9 }, (_, at) => "k" + at)]';
  await writeJob(
    `"size", ${values}, (of) => of.count()`,
    `"kind", ${kinds}, (of) => of.sum("price")`,
    `"kind", ${kinds}, (of) => of.list("size")`,
  );
  const { stdout } = await sheaf(folder.path, "explain", "job.ts", "in");
  expect(stdout.match(/aggregate pivot\(/g)).toHaveLength(3);
  const [found, written] = [await linesOf(true), await linesOf(false)];
  const at = written.findIndex((it, i) => it !== found[i]);
  expect([found.length, found[at]]).toEqual([written.length, written[at]]);
});

test("a listed value of another type is refused", async () => {
  await writeJob('"size", ["1"], (of) => of.count()');
  await expect(linesOf(true)).rejects.toThrow("pivot() lists '1', but 'size' has 1.");
});
