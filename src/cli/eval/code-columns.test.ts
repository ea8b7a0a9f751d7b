import { expect, test } from "vitest";
import { parseProgram } from "../../engine/bundle/program/syntax.ts";
import { unknownNames } from "./expression-names.ts";
import { cellShape } from "./value-mistakes.ts";

/** Which of the columns `c` and `d`, both of NO and SI, are read as strings. */
function stringsIn(expression: string): string {
  const [statement] = parseProgram(expression, "a.ts").body;
  if (statement?.type !== "ExpressionStatement") throw new Error("no expression");
  const code = (name: string) =>
    cellShape({ name, kind: "boolean", spelt: "cell", possibleCode: "NO" });
  const fields = new Map(Object.entries({ id: undefined, c: code("c"), d: code("d") }));
  const { retyped } = unknownNames(statement.expression, new Map([["rows", { fields }]]));
  return Array.from(retyped.keys(), ({ name }) => name).join("");
}

test.each([
  ["rows", "cd"],
  ['rows.filter((r) => r.id > 1).sortBy({ descending: "c" }).distinct().take(1)', "cd"],
  ['rows.map((r) => ({ ...r, e: r.c })).select("e")', "cd"],
  ['rows.groupBy("c").aggregate((of) => ({ n: of.count(), s: of.sum("id") }))', "cd"],
  ['rows.join(rows, "c", "d").map(([a, b]) => ({ ...a, ...b }))', "cd"],
  ['rows.filter("c")', "d"],
  ["rows.map(({ c }) => ({ e: c })).filter((r) => !r.e)", "d"],
  ["rows.map((r) => r.c).filter(Boolean)", "d"],
  ["rows.map((r) => [r.c].every(Boolean))", "d"],
  ["rows.aggregate((of) => ({ n: of.count((r) => r.c) }))", "d"],
  ['rows.groupBy("c").flatMap((key) => (key.c ? [1] : []))', ""],
  ['rows.semiJoin(rows, "c", (r) => r.id > 1)', "d"],
  ['rows.filter((r) => r.c).semiJoin(rows, "c", "d")', ""],
  ["rows.filter((r) => Object.values(r).every(Boolean))", ""],
  ["rows.filter((r) => r[r.id])", ""],
  ["rows.filter(({ id, ...rest }) => rest.c)", ""],
  ["rows.filter((...all) => all[0].c)", ""],
  ["rows.concat(rows).filter((r) => r.c)", ""],
])("%s reads '%s' as strings", (expression, names) => {
  expect(stringsIn(expression)).toBe(names);
});
