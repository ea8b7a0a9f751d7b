/** Kernels fold, send and merge decimals whose scales differ, and keep the scale of each result. */

import { inspect } from "node:util";
import * as fc from "fast-check";
import { csv, type Dataset, Decimal, from } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const LocalDecimal = Decimal;
const RATES = ["1", "0.5", "1.250"];
const columns = { k: "int?", n: "int", amount: "decimal(15,2)" } as const;

const query = (rows: Dataset<{ k: number | undefined; n: number; amount: Decimal }>) =>
  rows
    .groupBy((it) => ({ k: it.k, band: it.amount.times(it.n % 2) }))
    .aggregate((of) => ({
      rated: of.sum((it) => it.amount.times(RATES[it.n] ?? 2)),
      parts: of.sum((it) => it.amount.times(it.n / 8)),
      orZero: of.sum((it) => (it.n > 2 ? it.amount : 0) as Decimal),
      orFive: of.sum((it) => (it.n > 2 ? it.amount : 5) as Decimal),
      orNull: of.sum((it) => (it.n > 2 ? it.amount : null)),
      parsed: of.sum((it) => LocalDecimal.from(`${it.n / 4}`)),
      least: of.min((it) => (it.n > 1 ? it.amount : undefined)),
      most: of.max("amount"),
      big: of.max((it) => BigInt(it.n - 3)),
    }));

test("sums, extremes and keys are those of the model", async () => {
  const paths = ["mixed decimals", "written digits", "merged digits", "record keys"] as const;
  const taken = new Set<string>();
  for (const path of paths) onFastPath(path, () => taken.add(path));
  const tables = fc.constantFrom(9n, 99_999n, 10n ** 15n - 1n).chain((max) => {
    const amount = fc.bigInt({ min: -max, max }).map((it) => new Decimal(it, 2));
    const row = fc.record({ k: fc.option(fc.nat(40), { nil: undefined }), n: fc.nat(5), amount });
    return fc.array(row, { minLength: 300, maxLength: 400 });
  });
  const shown = (all: readonly unknown[]) =>
    all.map((it) => inspect(it, { customInspect: false })).sort();
  const property = fc.property(tables, fc.constantFrom(1, 3), async (rows, partitions) => {
    const lines = rows.map(({ k = "", n, amount }) => `${k},${n},${amount}\n`);
    using folder = new RunFolder({ a: `k,n,amount\n${lines.join("")}` });
    const found = query(from(csv({ columns }), { path: folder.at("a") })).sortBy("k");
    const { output } = await testDataset(query(from(rows)), {});
    const options = { inline: true, slots: 1, mapTasks: 3, partitions };
    expect(shown(await found.toArray(options))).toEqual(shown(output));
  });
  await fc.assert(property, { numRuns: 10 });
  expect(taken).toEqual(new Set(paths));
});

test("a moving sum has the scale and the type of the addends in its frame", async () => {
  const amounts = [Decimal.from("0.125"), Decimal.from("1.5"), Decimal.from("2.5"), 3n, 4n, 5n];
  const sums = await from(amounts.map((amount, id) => ({ id, amount: amount as Decimal })))
    .sortBy("id")
    .window((of) => ({ sum: of.preceding({ rows: 1 }).sum("amount") }))
    .toArray({ slots: 1 });
  expect(sums.map(({ sum }) => (sum instanceof Decimal ? String(sum) : sum))).toEqual([
    ...["0.125", "1.625", "4.0", "5.5"],
    ...[7n, 9n],
  ]);
});
