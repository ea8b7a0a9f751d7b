/** Several runs in one process, at once or in turn. None sees the state of another. */

import { readFileSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { csv, from, parquet, run, withParams } from "sheaf";
import * as v from "valibot";
import { expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const rows = from(csv({ columns: { n: "int" } }));

test("a run has the options of the moment of its call", async () => {
  using folder = new RunFolder({ "1.csv": "n\n1\n", "2.csv": "n\n2\n" });
  const query = withParams(v.object({ tag: v.string() }), ({ tag }) =>
    rows.map(({ n }) => tag + n),
  );
  const options = { inputs: [""], params: { tag: "" } };
  const started = ["1", "2"].flatMap((name) => {
    options.inputs[0] = folder.at(`${name}.csv`);
    options.params.tag = `${name}:`;
    return [query.toArray(options), run(query, options).then((it) => it.records().next())];
  });
  expect(await Promise.all(started)).toMatchObject([
    ["1:1"],
    { value: "1:1" },
    ["2:2"],
    { value: "2:2" },
  ]);
});

test("a file that was rewritten with the same size and time is read again", async () => {
  using folder = new RunFolder({});
  const path = folder.at("read.parquet");
  const sizes = new Set<number>();
  for (const n of [1000, 2000]) {
    const output = folder.at(`${n}.parquet`);
    await run(from([{ n }]), { output });
    writeFileSync(path, readFileSync(output));
    utimesSync(path, 1, 1);
    sizes.add(statSync(path).size);
    const found = from(parquet({ columns: { n: "number" } }), { path }).filter(
      (it) => it.n >= 1500,
    );
    expect(await found.toArray()).toEqual(n < 1500 ? [] : [{ n }]);
  }
  expect(sizes.size).toBe(1);
});

test("inline runs can interleave", async () => {
  const textOf = (length: number) =>
    `n,s\n${Array.from({ length }, (_, n) => `${n},s${n % 50}\n`).join("")}`;
  const files = { "a.csv": textOf(150_000), "b.csv": textOf(50_000), "c.csv": textOf(100_000) };
  using folder = new RunFolder(files);
  const query = from(csv({ columns: { n: "int", s: "string" } })).mapBatches(1000, async (all) => {
    await new Promise(setImmediate);
    return all;
  });
  const areEqual = Object.entries(files).map(async ([name, text]) => {
    const output = folder.at(`copy-${name}`);
    await run(query, { inputs: [folder.at(name)], output, inline: true });
    return readFileSync(output, "utf8") === text;
  });
  expect(await Promise.all(areEqual)).toEqual([true, true, true]);
});
