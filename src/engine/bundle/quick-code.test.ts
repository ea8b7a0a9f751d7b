import { SourceMap } from "node:module";
import { transformSync } from "esbuild";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { quickCode } from "./quick-code.ts";

function rewritten(source: string, makesDataset = true) {
  const names = makesDataset ? "defineJob, from, withParams" : "defineJob";
  const imports = `import { ${names} } from "sheaf-runtime:index";\n`;
  const { code, map } = transformSync(imports + source, { sourcemap: true });
  const payload = JSON.parse(map);
  const quick = quickCode({ code, mappings: payload.mappings }, () => true);
  const maps = [payload, { ...payload, mappings: quick.mappings }].map((it) => new SourceMap(it));
  const [before, after] = [code, quick.code].map((it) => it.replace(imports, "\n"));
  return { before: before!, after: after!, maps };
}

const SOURCE = `const f = { filter: (it) => it }.filter((a, b, log) => [
  a < b, (log("left"), a) >= (log("right"), b), (a || b) <= (b > a ? a : b), a > (a.setTime?.(5), b),
  Number((a, b)) < parseFloat(a), Number(a < b ? a : b), { ...a, x: b <= a }, { ...a, ...b },
]);`;

test("gives the same results and calls the same functions, for any operands", async () => {
  const { before, after } = rewritten(SOURCE);
  expect(after.match(/__sheaf\w+\(.*, /g)?.length).toBeGreaterThan(4);
  const kinds = (log: (text: string, result: unknown) => unknown, n: number) => [
    ...[n, String(n), BigInt(n), null, undefined, Symbol(), new Date(n), new Date(Number.NaN)],
    Object.assign(new Date(n), { valueOf: () => log("own", -n) }),
    new (class extends Date {
      override [Symbol.toPrimitive] = () => log("primitive", "1") as never;
    })(n),
    Object.create(Date.prototype),
    { valueOf: () => log("object", n) },
  ];
  const operand = fc.tuple(fc.nat(11), fc.nat(9));
  const [plain, quick] = [before, after].map((code) => new Function(`${code}; return f;`)());
  await fc.assert(
    fc.property(fc.tuple(operand, operand), (operands) => {
      const [expected, found] = [plain, quick].map((f) => {
        const calls: string[] = [];
        const log = (text: string, result: unknown) => calls.push(text) && result;
        try {
          const results = f(...operands.map(([kind, n]) => kinds(log, n)[kind]), log);
          return { calls, results: JSON.stringify(results) };
        } catch (error) {
          return { calls, error: (error as Error).name };
        }
      });
      expect(found).toEqual(expected);
    }),
    { numRuns: 400 },
  );
});

test("reads each text as the number that V8 reads", async () => {
  const { after } = rewritten(
    "const f = { map: (it) => it }.map((text) => [Number(text), parseFloat(text)]);",
  );
  expect(after).toContain("parseFloat(__sheaf");
  const quick = new Function(`${after}; return f;`)();
  const texts = fc.oneof(
    fc.stringMatching(/^-?\d{0,9}\.?\d{0,9}$/),
    fc.stringMatching(/^[-0.1e /:]{0,5}$/),
  );
  await fc.assert(
    fc.property(texts, (text) => {
      expect(quick(text)).toEqual([Number(text), Number.parseFloat(text)]);
    }),
    { numRuns: 2000 },
  );
});

test("of a job's functions, only map gets other comparisons", () => {
  const { after } = rewritten("defineJob({ map(p, q) { p < q; }, reduce(c, d) { c < d; } });");
  expect([after.includes("p < q"), after.includes("c < d")]).toEqual([false, true]);
});

test("a job's map splits as `split` does", async () => {
  const { before, after } = rewritten(`const f = defineJob({
    map: (it) => [it.split(","), it.split(",,", 2), it.split("\\t", 0), it.split('"') < it] });`);
  expect(after.match(/__sheafSplit\(it/g)).toHaveLength(4);
  const [plain, quick] = [before, after].map((code) =>
    new Function("defineJob", `${code}; return f;`)((it: { map: unknown }) => it.map),
  );
  const values = fc.oneof(fc.stringMatching(/^[a,"\t]{0,9}$/), fc.constant({ split: String }));
  await fc.assert(fc.property(values, (it) => void expect(quick(it)).toEqual(plain(it))));
  expect(() => quick(1)).toThrow("it.split is not a function");
});

test("each name keeps its place in the user's file", () => {
  const { before, after, maps } = rewritten(SOURCE);
  const [expected, found] = [before, after.split("\nfunction")[0]!].map((code, which) =>
    code.split("\n").flatMap((text, line) =>
      Array.from(text.matchAll(/\b(a|b|log)\b/g), ({ index }) => {
        const entry = maps[which]!.findEntry(line, index);
        return "originalLine" in entry && [entry.originalLine, entry.originalColumn];
      }),
    ),
  );
  expect(found).toEqual(expected);
});

test("a comparison that begins with a parenthesis keeps its line", () => {
  const { after, maps } = rewritten("rows.filter((r) => r.id &&\n(r.v ?? odd) < r.day);");
  expect(maps[1]!.findEntry(1, after.indexOf("__sheaf") - 1)).toMatchObject({ originalLine: 2 });
});

test.each([
  "rows.map((row) => page.evaluate((a, b) => a < b));",
  "rows.mapAsync((row) => page.$$eval('td', (cells) => cells.map((it) => Number(it.id))));",
  "function f(xs) { return xs.map((x) => Number(x)); } rows.map(() => page.evaluate(f));",
  "const f = (xs) => xs.map((x) => Number(x)); rows.map(() => run(String(f)));",
  "const all = { f: (xs) => xs.map((x) => Number(x)) };",
  "rows.map(() => evaluate((xs) => xs.map((x) => Number(x))));",
])("leaves code that could not reach its functions: %s", (source) => {
  const { before, after } = rewritten(source);
  expect(after).toBe(before);
});

test("a program may have its own Number and Date", () => {
  const { after } = rewritten(`const Date = 1, Number = (it) => typeof it;
    const f = { map: (it) => it }.map((text, a, b) => [Number(text), a < b]);`);
  expect(after).toContain("Number(__sheaf");
  const f = new Function(`${after}; return f;`)();
  expect(f("1", new Date(0), new Date(1))).toEqual(["string", true]);
});

test("of other functions, looks only into those that may make a dataset", () => {
  const source = "const ids = () => rows.map((it) => Number(it.id)); ids();";
  const isRewritten = (code: string, makesDataset: boolean) =>
    rewritten(code, makesDataset).after.includes("__sheaf");
  expect([isRewritten(source, false), isRewritten(source, true)]).toEqual([false, true]);
  for (const method of ["rows.repeat", "groups.aggregate", "withParams"])
    expect(isRewritten(`${method}((all) => all.count((it) => it.a < it.b));`, true)).toBe(true);
});
