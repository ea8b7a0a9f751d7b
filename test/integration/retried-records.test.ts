/** A function that mutates its record and then fails gets the original values when it is retried. */

import { run } from "sheaf";
import { expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const PRELUDE = `import { defineJob, from, identity, int, ndjson } from "sheaf";
  const input = ndjson({ columns: { price: "number" } });
  const failed = new Set();
  function checked(sale) {
    sale.price /= 100;
    if (sale.price > 1000) throw new TypeError("implausible");
    return sale.price;
  }
  function flaky(sale) {
    sale.price /= 100;
    if (sale.price !== 9000 || failed.has(9000)) return sale.price;
    failed.add(9000);
    throw Object.assign(new Error("busy"), { retryAfter: "0" });
  }
  const job = (f, more) => defineJob({
    input, intermediate: { key: int(), value: int() }, reduce: identity, ...more,
    map: (_, sale, emit) => emit(0, f(sale)),
  });`;

test.each([
  ["from(input).map(checked)", 1, "5 7"],
  ["from(ndjson()).map(checked)", 1, "5 7"],
  ["from(input).sortBy('price').map(checked)", 1, "5 7"],
  ["from(input).map(flaky)", 1, "5 9000 7"],
  ["from(input).mapAsync(flaky)", 0, "5 9000 7"],
  ["from(input).mapBatches(3, (all) => all.map(flaky))", 0, "5 9000 7"],
  ["from(input).mapBatches(3, (all) => all.map(checked))", 1, "5 7"],
  ["from(input).mapBatches(3, (all) => all.map(checked), { otherwise: () => 1 })", 0, "5 1 7"],
  ["job(checked)", 1, "5 7"],
  ["job(flaky, { calls: { concurrency: 2 } })", 0, "5 9000 7"],
])("%s, skipping %i", async (program, skipBadRecords, expected) => {
  using folder = new RunFolder({
    "job.ts": `${PRELUDE} export default ${program};`,
    "in/sales.ndjson": [500, 900_000, 700].map((price) => `{"price":${price}}\n`).join(""),
  });
  const { parts } = await folder.run({ skipBadRecords, slots: 1, partitions: 1 });
  expect(
    parts
      .join("")
      .match(/[\d.]+$/gm)!
      .join(" "),
  ).toBe(expected);
});

test.each([3, 4, 5, 6])(
  "a call may end after %i microtasks, while the next begins",
  async (turns) => {
    const prices = Array.from({ length: 600 }, (_, price) => `{"price":${price}}\n`).join("");
    using folder = new RunFolder({
      "job.ts": `${PRELUDE} export default from(input).mapBatches(5, async (all) => {
      for (let turn = 0; turn < ${turns}; turn++) await 0;
      return all;
    }).write({ format: "ndjson" });`,
      "in/sales.ndjson": prices,
    });
    expect((await folder.run({ slots: 1, maxAttempts: 1 })).parts.join("")).toBe(prices);
  },
);

test.each([
  ["a small row", "rows", 10],
  ["a large row", "rows", 5000],
  ["a stored result", 'rows.groupBy("id", "text").count().sortBy("id").take(900)', 10],
])("a call that fails after later batches were read shows %s as it was", async (_, rows, chars) => {
  using folder = new RunFolder({
    "make.ts": `import { from } from "sheaf";
      const rows = Array.from({ length: 900 }, (_, id) => ({ id, text: \`t\${id}\`.padEnd(${chars}, ".") }));
      export default from(rows).write({ format: "parquet" });`,
    "job.ts": `import { from, parquet } from "sheaf";
      const rows = from(parquet());
      let open;
      const late = new Promise((resolve) => { open = resolve; });
      export default ${rows}.mapAsync(async (row) => {
        if (row.id === 300) open();
        if (row.id !== 7) return row.id;
        row.text = "changed";
        await late;
        throw new Error("refused");
      }, { concurrency: 64, retries: 0 });`,
  });
  const one = { slots: 1, partitions: 1, splitBytes: 2 ** 26 };
  await run(folder.at("make.ts"), { ...one, output: folder.at("in/a.parquet") });
  const { error } = await folder.fail(one);
  expect(error.message).toMatch(/The record: .*\b7\b.*t7\.\.\./);
});
