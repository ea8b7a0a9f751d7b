import { expect, test } from "vitest";
import { parseProgram } from "../../engine/bundle/program/syntax.ts";
import { unknownNames } from "./expression-names.ts";
import type { Shape } from "./shapes.ts";
import { cellShape } from "./value-mistakes.ts";

const FOLDERS = {
  d: ["day", "2024-01-02", "2024-01-03"],
  n: ["int", "9", "10"],
  b: ["boolean", "true", "false"],
} as const;

function record(): Shape {
  const fields = new Map<string, Shape>([
    ["id", { kind: "number" }],
    ["s", { kind: "string" }],
    ["time", { kind: "date" }],
  ]);
  for (const [name, [kind, ...folders]] of Object.entries(FOLDERS))
    fields.set(name, cellShape({ name, kind, folders, spelt: "folder", isCopiedAsText: true }));
  return { fields };
}

/** The columns of `rows` that keep their types; with `!` if refused, with `?` if warned of. */
function typedIn(expression: string, output: string): string {
  const [statement] = parseProgram(expression, "a.ts").body;
  if (statement?.type !== "ExpressionStatement") throw new Error("no expression");
  const inputs = new Map([["rows", record()]]);
  const { retyped, mistakes, notes } = unknownNames(statement.expression, inputs, output);
  const strings = Array.from(retyped.keys(), ({ name }) => name);
  const marked = Object.keys(FOLDERS).map((name) => {
    const isIn = (all: string[]) => all.some((it) => it.includes(`partition column '${name}'`));
    if (strings.includes(name)) return isIn(notes) ? `${name}?` : "";
    return isIn(mistakes) ? `${name}!` : name;
  });
  return marked.join("");
}

test.each([
  ["rows", ""],
  ['rows.sortBy("d", "b").groupBy("n").count()', ""],
  ["rows.filter((r) => r.n > 5 && r.n * 2 == 18 && r.d)", ""],
  ['rows.sortBy("s", { descending: "n" })', "n"],
  ['rows.aggregate((of) => ({ n: of.sum("n", { nullable: true }) }))', "n"],
  ['rows.aggregate((of) => ({ m: of.max("d") })).map((r) => r.m?.getTime())', "d"],
  ['rows.sortBy("n").window((of) => ({ t: of.running().sum("id") }))', "n"],
  ['rows.groupBy("s").pivot("n", [9, 10], (of) => of.count())', "n"],
  ["rows.filter((r) => { const from = new Date(0); const { d } = r; return d > from; })", "d"],
  ["rows.filter((r) => r.d > Date.now() - 1e9 && r.d >= r.time)", "d"],
  ['rows.filter("d", (d) => d > new Date(0)).flatMap((r) => r.s.split(" "))', "d"],
  ["rows.filter((r) => r.n === r.id || [9, 10].includes(r.n))", "n"],
  ["rows.filter((r) => r.b ?? false)", "b"],
  ['rows.join(rows, "d", "time", { as: "other" })', "d"],
  ['rows.map((r) => r.b || "unknown")', "b?"],
  ["rows.map((r) => r.n + 1)", "n?"],
  ['rows.sortBy("n").map((r) => r.n.length)', "n?"],
  ["rows.flatMap((r) => [r]).filter((r) => r.d > new Date(0))", "d?"],
  ['rows.concat(rows).sortBy("n")', "n?"],
  ['rows.filter((r) => r.n === 9).map((r) => r.n + "x")', "n!"],
  ['rows.filter((r) => r.d > new Date(0)).semiJoin(rows, "d", "s")', "d!"],
  ["rows.filter((r) => r.b).map((r) => JSON.stringify(r))", "b!"],
])("%s has the types of '%s' if it is printed", (expression, names) => {
  expect(typedIn(expression, "-")).toBe(names);
});

test.each([
  ["rows", "dnb"],
  ['rows.join(rows, "d", "d").map(([a, b]) => ({ ...a, ...b })).filter((r) => r.n[0])', "db"],
  ['rows.write({ format: "csv" })', ""],
  ['rows.write({ format: "parquet", partitionBy: ["d"], columns: { n: "string" } })', "b"],
  ["rows.write(sinkOutput({ write() {} }))", ""],
  ['rows.map((r) => { switch (r.d) { case "2024-01-02": return 1; } })', "nb"],
  ["rows.map((r) => ({ a: 1 })[r.d])", "nb"],
  ["rows.map(({ d: [first] }) => first)", "nb"],
  ["rows.map((r) => typeof r.d)", "nb"],
  ["rows.map((r) => { const f = () => d.length; const d = r.d; return f(); })", "nb"],
  ['rows.map((r) => { r.d += "x"; return r; })', ""],
  ['rows.aggregate((of) => ({ all: of.list("d") }))', "nb"],
  ['rows.groupBy((r) => f(r.s)).aggregate((of) => ({ m: of.max("d") }))', "nb"],
  ['rows.semiJoin(rows, "n", (r) => String(r.id))', "db"],
  ['rows.map((r) => ({ o: { d: r.d } })).filter("o", (o) => o.d.length)', "nb"],
])("%s has the types of '%s' in Parquet", (expression, names) => {
  expect(typedIn(expression, "a.parquet")).toBe(names);
});
