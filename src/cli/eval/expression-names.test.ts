import { expect, test } from "vitest";
import { parseProgram } from "../../engine/bundle/program/syntax.ts";
import { unknownNames } from "./expression-names.ts";

function unknownIn(expression: string): string[] {
  const [statement] = parseProgram(expression, "a.ts").body;
  if (statement?.type !== "ExpressionStatement") throw new Error("no expression");
  const record = () => ({ fields: new Map(["a", "b"].map((name) => [name, undefined])) });
  const { fields, variables } = unknownNames(statement.expression, new Map([["rows", record()]]));
  return [...fields.map(({ name }) => name), ...variables];
}

test.each([
  'rows.filter((r) => r["x"] > 1)',
  "rows.map(({ a, x }) => a + x)",
  "rows.map((r) => { const s = r; return s?.x; })",
  'rows.select("a").map((r) => ({ ...r, c: 1 })).sortBy({ descending: (r) => r.c + r.x })',
  'rows.groupBy("a").count().filter((r) => r.count > r.x)',
  'rows.groupBy("a").sortBy("b").take(1).map((r) => r.b + r.x)',
  'rows.aggregate((of) => ({ n: of.count((r) => r.a), s: of.sum("x") }))',
  'rows.leftJoin(rows, "a", "b").map(([left, right]) => left.a + right?.x)',
  'rows.antiJoin(rows, "a", (r) => r.x)',
  "rows.map((r) => x(r))",
])("finds x in %s", (expression) => {
  expect(unknownIn(expression)).toEqual(["x"]);
});

test.each([
  "rows.map((r) => r.a.x.y)",
  "rows.map((r) => r.a.parse()).map((r) => r.x)",
  "rows.flatMap((r) => r.a).map((r) => r.x)",
  "rows.map((r) => ({ ...r.a, c: 1 })).map((r) => r.x)",
  "rows.map((r) => { r.x = 1; return r; }).map((r) => r.x)",
  "rows.map((r) => r.a.map((r) => r.x))",
  "rows.mapBatches((all) => all.slice(all.length))",
  'rows.filter("a", (a) => a.length > 1)',
  'rows.groupBy("a").flatMap((key, all) => [key.a, ...all])',
  "rows.map((r) => { for (const r of [1]) if (r.x) break; try {} catch ({ x }) { return x; } })",
])("finds nothing in %s", (expression) => {
  expect(unknownIn(expression)).toEqual([]);
});
