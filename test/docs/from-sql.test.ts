/** Each dataset in the table of from-sql.md compiles, and gives the rows that SQLite gives for its SQL. */

import { DatabaseSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import type { Dataset } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, expect, test } from "vitest";
import { allPages } from "./support/pages.ts";
import { SnippetProject } from "./support/snippet-project.ts";

const page = allPages().find(({ path }) => path === "docs/reference/from-sql.md")!;
const rows = [...page.text.matchAll(/^\| `(SELECT .*)` \| `.*` \| `(.*)` \|$/gm)].map(
  ([, sql, code], index) => ({ sql: sql!, code: code!, index }),
);
const inputs = {
  sales: [
    { customer: 1, item: "tea", amount: 4 },
    { customer: 2, item: "tea", amount: 9.5 },
    { customer: 1, item: "tea", amount: 6 },
    { customer: undefined, item: "jam", amount: 6 },
    { customer: 7, item: "jam", amount: 1 },
  ],
  people: ["Anna", "Bo", "Chidi"].map((name, index) => ({ id: index + 1, name })),
};

const database = new DatabaseSync(":memory:", { returnArrays: true });
database.exec("CREATE TABLE sales (customer, item, amount); CREATE TABLE people (id, name)");
for (const [table, records] of Object.entries(inputs)) {
  for (const record of records) {
    const values = Object.values(record).map((value) => value ?? null);
    database
      .prepare(`INSERT INTO ${table} VALUES (${values.map(() => "?").join()})`)
      .run(...values);
  }
}

const project = new SnippetProject();
afterAll(() => project.remove());
const codes = rows.map(({ code }) => code).join(",\n");
project.write("rows.ts", `${page.blocks[0]!.text}\nexport default [${codes}];`);

test("the datasets compile", () => {
  expect(rows).toHaveLength(page.text.split("| `SELECT ").length - 1);
  expect(project.typeErrors()).toEqual([]);
});

test.each(rows)("$sql", async ({ sql, code, index }) => {
  const module = await import(pathToFileURL(`${project.path}/rows.ts`).href);
  const dataset: Dataset<object> = module.default[index];
  const used = Object.entries(inputs).filter(([name]) => code.includes(name));
  const { output } = await testDataset(dataset, { inputs: Object.fromEntries(used) });
  const lines = (values: readonly unknown[]) => {
    const texts = values.map((each) => JSON.stringify(each));
    return sql.includes("LIMIT") ? texts : texts.sort();
  };
  expect(lines(output.map(Object.values))).toEqual(lines(database.prepare(sql).all()));
});
