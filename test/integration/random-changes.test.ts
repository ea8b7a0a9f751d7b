/** Functions that change and copy records cannot tell which columns were left out before them. */

import * as fc from "fast-check";
import { from, ndjson, parquet, run } from "sheaf";
import { afterAll, expect, test } from "vitest";
import { IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

/** Parquet would give integers as bigints. */
const table = (names: string[], length: number) =>
  Array.from({ length }, (_, at) => at + 0.5).map((id) => ({
    id,
    ...Object.fromEntries(names.map((name, at) => [name, (id * (at + 3)) % 7])),
    ...(id % 3 > 1 && { [`${names[0]}x`]: `t${id % 4}` }),
    inner: { a: id % 2, b: `b${id % 5}`, [names[0]!]: id },
    items: [0, 1, 2]
      .slice(0, 1 + (id % 3))
      .map((n) => ({ a: (id + n) % 3, b: n + 0.5, c: `c${id}` })),
  }));

const folder = new RunFolder();
afterAll(() => folder[Symbol.dispose]());
const FORMATS = { parquet, ndjson };
const read = (name: string, format: keyof typeof FORMATS) =>
  from((FORMATS[format] as typeof ndjson)<{ id: number }>(), {
    name,
    path: folder.at(`${name}.${format}`),
  });
/** The records as each reader gives them, since only JSON leaves a field out. */
const whole = new Map<string, unknown[]>();
for (const [name, rows] of Object.entries({ l: table(["a", "b"], 400), r: table(["c", "b"], 400) }))
  for (const format of ["parquet", "ndjson"] as const) {
    await run(from(rows), { ...IN_THIS_THREAD, output: folder.at(`${name}.${format}`) });
    whole.set(name + format, await read(name, format).toArray(IN_THIS_THREAD));
  }

const one = (...all: string[]) => fc.constantFrom(...all);
const fields = one("a", "b", "c", "ax", "cx", "n");
/** In a template, X and Y stand for records, and F and G for names of fields. */
const filled = (templates: string[], records: string[]) =>
  fc
    .tuple(
      one(...templates),
      fc.shuffledSubarray(records, { minLength: records.length }),
      fields,
      fields,
    )
    .map(([text, [X, Y = X], F, G]) => text.replace(/\b[XYFG]\b/g, (it) => ({ X, Y, F, G })[it]!));

const STATEMENTS = [
  ...["X.F = Y.G", "X.F = 1", "X.F ??= Y.G", "X.F += 1", "delete X.F", "[X.F, Y.G] = [Y.G, X.F]"],
  ...["X.inner.F = Y.G", "X.inner = Y.inner", "X.inner = { ...Y.inner, F: 2 }", "X.items.pop()"],
  ...["Object.assign(X, Y)", "Object.assign(X, { F: Y.G })", "Object.assign(X.inner, Y.inner)"],
  ...["if ('F' in X) Y.G = 5", "if (typeof X.F === 'string') Y.G = 6", "X.items.length = 0"],
  ...[
    "X.F = Y.items.reduce((p, q) => (p.a > q.a ? p : q), {}).G",
    "for (const it of X.items) it.F = Y.G",
  ],
];
const RESULTS = [
  ...[
    "X",
    "X",
    "X",
    "{ ...X, ...Y }",
    "Object.assign({}, X, Y)",
    "Object.assign(X, Y)",
    "X.a > 2 ? X : Y",
  ],
  ...[
    "structuredClone(X)",
    "{ ...Object.freeze({ ...X }) }",
    "[X, Y].reduce((p, q) => (q.b ? q : p))",
  ],
  ...["(({ F: _, ...rest }) => rest)(X)", "{ F: 9, ...X }", "{ ...X, inner: Y.inner }"],
];
const VIEWS = [
  "z.a, z.c, z.inner.a, z.inner.c",
  "z.F",
  "'F' in z",
  "z.inner.F",
  "z.items.at(-1)?.F",
  "z.inner",
  "{ F: 8, ...z }.F",
];

const body = (...records: string[]) =>
  fc
    .tuple(fc.array(filled(STATEMENTS, records), { maxLength: 3 }), filled(RESULTS, records))
    .map(
      ([statements, result]) => `${statements.map((it) => `${it}; `).join("")}return ${result};`,
    );

/** The calls that stand for `map(([l, r]) => { BODY })`. */
const OPERATORS = [
  (it: string) => `map(([l, r]) => { ${it} })`,
  (it: string) =>
    `flatMap((pair) => { const [l, r] = pair; ${it.replace(/return (.*);$/, "return [$1];")} })`,
  (it: string) => `groupBy(([l]) => ({ id: l.id })).flatMap(function* (_, pairs) {
    for (const [l, r] of pairs) { ${it.replace("return", "yield")} } })`,
];

const programs = fc.record({
  format: fc.constantFrom("parquet", "ndjson"),
  operator: fc.nat(OPERATORS.length - 1),
  first: fc.oneof(
    body("l", "r"),
    body("l", "r", "own").map((it) => `const own = { ...l }; ${it}`),
  ),
  between: one("", '.sortBy("id").take(999)'),
  second: fc.option(body("z")),
  views: fc.array(filled(VIEWS, ["z"]), { minLength: 2, maxLength: 5 }),
});

test("random functions after a join give the values that they give on arrays", async () => {
  const property = fc.property(programs, async (program) => {
    const { format, operator, first, between, second, views } = program;
    const rest = `${second ? `.map((z) => { ${second} })` : ""}.map((z) => JSON.stringify([z.id, ${views}]))`;
    const apply = (calls: string, all: unknown) =>
      new Function("all", `"use strict"; return all.${calls}${rest}`)(all);
    const [lefts, rights] = ["l", "r"].map((name) => structuredClone(whole.get(name + format)!));
    const expected = apply(
      OPERATORS[0]!(first),
      lefts!.map((it, at) => [it, rights![at]]),
    );
    const pairs = read("l", format).join(read("r", format), "id", "id");
    const found = await apply(OPERATORS[operator]!(first) + between, pairs).toArray(IN_THIS_THREAD);
    expect(found.sort()).toEqual(expected.sort());
  });
  await fc.assert(property, { numRuns: Number(process.env.SHEAF_TEST_TABLES ?? 1) * 40 });
});
