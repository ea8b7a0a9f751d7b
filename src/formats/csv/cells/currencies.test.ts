/** Tests amounts with a currency: what is a number, and that currencies are never added up. */

import { describe, expect, test } from "vitest";
import { readCsv } from "../../../../test/support/csv-rows.ts";
import { amountIn } from "./currencies.ts";

const amounts = async (cells: readonly string[], type = "number") => {
  const content = `id;amount\n${cells.map((cell, index) => `${index};"${cell}"\n`).join("")}`;
  const { rows, ...others } = await readCsv(content, { columns: { amount: type } });
  return { ...others, amounts: rows.map((row) => (row as { amount: unknown }).amount) };
};

describe("a column of amounts in one currency has their numbers", () => {
  test.each([
    [
      ["$1,234.50", "-$5.00", "($7.25)", "$.50", "3"],
      [1234.5, -5, -7.25, 0.5, 3],
    ],
    [
      ["1.234,50 €", "-5,00 €", "7,25- €"],
      [1234.5, -5, -7.25],
    ],
    [
      ["2\u00a0675,59 zł", "-1,00 zł"],
      [2675.59, -1],
    ],
    [
      ["1 234,50 руб.", "5,00 руб"],
      [1234.5, 5],
    ],
    [
      ["CHF 1'234.50", "CHF -5.25"],
      [1234.5, -5.25],
    ],
    [
      [" $ 1,234.50 ", " $ -   ", "-$ 3.00"],
      [1234.5, 0, -3],
    ],
    [
      ["US$ 5.25", "US$-1.00"],
      [5.25, -1],
    ],
    [
      ["500円", "1,234,567円"],
      [500, 1_234_567],
    ],
  ])("%j", async (cells, numbers) => {
    expect(await amounts(cells)).toMatchObject({ amounts: numbers, errors: [] });
  });

  test("and the run reports the currency", async () => {
    expect((await amounts(["5,25 €"])).facts).toContain('decimal comma, "amount" in €');
  });
});

test.each([
  ["5 M$"],
  ["5M€"],
  ["5k €"],
  ["5€50"],
  ["5 $ 30"],
  ["$5 USD"],
  ["5 %"],
  ["5 kg"],
  ["5 ABC"],
])("%s is not a number", async (cell) => {
  const { errors, amounts: numbers } = await amounts([cell]);
  expect(numbers).toEqual([]);
  expect(errors[0]).toContain("which is not a number");
});

test.each([
  ["in the head", ["5.25 €", "$5.25"], 2],
  ["after the head", [...Array.from({ length: 9000 }, () => "5.25 €"), "$5.25"], 1],
])("an amount in another currency is a bad record, %s", async (_where, cells, count) => {
  const { errors } = await amounts(cells);
  expect(errors).toHaveLength(count);
  expect(errors.at(-1)).toContain(
    `the column "amount" is '$5.25', and not all of its cells are in this currency. Read it as "string"`,
  );
});

test("whole amounts may be ambiguous, as numbers are", async () => {
  await expect(amounts(["1.234 €"])).rejects.toThrow("which may be 1234 or 1.234");
  expect((await amounts(["1,234,567 €"], "int")).amounts).toEqual([1_234_567]);
});

test("a text without a currency is not an amount", () => {
  expect(["5", "", "Rom", "5 EURO", "KRW"].map((text) => amountIn(text)?.number)).toEqual([
    ...[undefined, undefined, undefined, undefined],
    "",
  ]);
});
