import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { buildRuntime, JobFolder, jobSource } from "../../../../test/support/job-folder.ts";
import { bundleJob } from "../../bundle/bundle-job.ts";
import type { RuntimeModules } from "../../bundle/job-bundle.ts";
import { loadBundle } from "../../bundle/load-bundle.ts";
import { quickCode } from "../../bundle/quick-code.ts";
import { CodeKeys } from "./code-keys.ts";
import { functionText } from "./function-text.ts";
import { Internals } from "./internals.ts";

let folder: JobFolder;
let runtime: RuntimeModules;
beforeAll(async () => {
  folder = await JobFolder.create();
  runtime = await buildRuntime(folder);
});
afterAll(() => folder.remove());

/** The key of a map that calls `f`. In `before`, N stands for `n`, and OTHER for `other`. */
async function keyOf(before: string, n: number, other = 0, variables = {}): Promise<string> {
  const text = `${before}\nconst later = () => OTHER; later.name;`;
  const source = jobSource({
    before: text.replace(/N\b(?<=\bN|ruleN)/g, String(n)).replace("OTHER", String(other)),
    map: "map() { f(); }",
  });
  const bundle = await bundleJob("job.ts", folder.path, { source, isInMemory: true });
  const { steps } = await loadBundle(bundle, { runtime });
  const keys = new CodeKeys(bundle, {}, variables);
  try {
    return keys.of(steps[0]!.job.definition.map, "map").digest;
  } finally {
    keys.close();
  }
}

test.each([
  "const f = () => N;",
  "const f = [isNaN, Number.isNaN][N - 1];",
  "const all = [Symbol(), Symbol()], one = all[N - 1]; const f = () => all[0] === one;",
  "class A { #k; constructor(k) { this.#k = k; } } class B extends A { #k = 0; } const b = new B(N); const f = () => b;",
  "const k = N; const g = () => k; const f = () => g();",
  "const f = ((k) => () => k)(N);",
  "let k = 0; const f = () => k; k = N;",
  "const o = { a: [{}] }; o.a[0].b = N; const f = () => o;",
  "const m = new Map([[1, new Set([N])]]); const f = () => m;",
  "const r = /N/u; const f = () => r;",
  "const d = [new Date(N), 1n]; const f = () => d;",
  "const b = Buffer.from([N]); const f = () => b;",
  "const b = [Buffer.alloc(999, N), new Float32Array(999)]; const f = () => b;",
  "const a = Object.assign([, 2], { k: N }); const f = () => a;",
  "const a = Object.defineProperty([1, 2], 'k', { value: N }); const f = () => a;",
  "const f = function (k) { return k; }.bind(null, N);",
  "const o = { get k() { return N; } }; const f = () => o.k;",
  "class A { #k; constructor(k) { this.#k = k; } k() { return this.#k; } } const a = new A(N); const f = () => a.k();",
  "const k = N; class A { #m() { return k; } m() { return this.#m(); } } class B extends A {} const f = () => new B().m();",
  "function A() {} A.prototype.k = N; const a = new A(); const f = () => a.k;",
  "const o = Object.create({ k: N }); const f = () => o.k;",
  "const p = new Proxy({}, { get: () => N }); const f = () => p.k;",
  "const p = Promise.resolve(N); const f = () => p;",
  "const f = new Function('k', 'return () => k')(N);",
  "const f = () => ({ [k]: 1 }); const k = N;",
  "const ruleN = () => 0; const all = [ruleN]; const f = () => all[0].name;",
  "class A extends Map { get() { return super.get(N); } } const a = new A(); const f = () => a;",
  "const k = N; const f = async function* (a = { k }) {};",
])("an edit of what a function reaches changes its key, and no other does: %s", async (code) => {
  const key = await keyOf(code, 1);
  expect(await keyOf(code, 2)).not.toBe(key);
  expect(await keyOf(code, 1, 1)).toBe(key);
});

test.each([
  "const c = new Intl.Collator('en', { numeric: N > 1 }); const f = () => c;",
  "const c = new Intl.Collator('en', { numeric: N > 1 }).compare; const f = () => c;",
  "const m = Object.assign(new Float64Array(2), { columns: N }); const f = () => m;",
  "const b = Object.defineProperty(Buffer.alloc(999), 'k', { value: N }); const f = () => b;",
  "const w = new WeakMap([[Object, N]]); const f = () => w;",
  "function make() { return () => this.k; } const f = make.call({ k: N });",
  "function make() { return () => arguments[0]; } const f = make(N);",
  "const k = N; const f = () => eval('k');",
  "const f = { __proto__: { k: N }, g() { return super.k; } }.g;",
  "const numbers = [N].values(); const f = () => numbers;",
  "import { isMainThread } from 'node:worker_threads'; const k = isMainThread ? 0 : N; const f = () => k;",
  "const g = () => import(String(1)); g.name + N; const f = () => 0;",
])("where the reach is unclear, any edit but of a comment changes the key: %s", async (code) => {
  const key = await keyOf(`${code} ({ /* a */ b: f }).b;`, 1);
  expect(await keyOf(`${code} ({ b: f }).b;`, 1)).toBe(key);
  expect(await keyOf(`${code} ({ b: f }).b;`, 1, 1)).not.toBe(key);
});

test("what a module adds to the global objects counts", async () => {
  const added = [
    "Object.defineProperty(String.prototype, 'ofTest', { value: () => N, configurable: true }); const f = () => 0;",
    "Object.defineProperty(globalThis, 'ofTest', { get: () => N, configurable: true }); const f = () => ofTest;",
    "Object.defineProperty(globalThis, 'ofTest', { value: N, writable: true }); const f = () => ofTest;",
    "URL.prototype.ofTest = () => N; const f = () => 0;",
    "const all = globalThis; all.ofTest = N; const f = () => ofTest;",
  ];
  try {
    for (const code of added) expect(await keyOf(code, 1)).not.toBe(await keyOf(code, 2));
  } finally {
    for (const holder of [String.prototype, URL.prototype, globalThis])
      Reflect.deleteProperty(holder, "ofTest");
  }
});

test("a package outside the bundle counts, and so do the variables of --env", async () => {
  await folder.write({
    "node_modules/outside/package.json": "{}",
    "node_modules/outside/index.js": "exports.f = (name) => require(name);",
    "node_modules/outside/later.js": "1",
  });
  const code = 'import { f } from "outside";';
  const key = await keyOf(code, 1);
  expect(await keyOf(code, 1)).toBe(key);
  await folder.write({ "node_modules/outside/later.js": "22" });
  expect(await keyOf(code, 1)).not.toBe(key);
  expect(await keyOf("const f = 1;", 1, 0, { A: "1" })).not.toBe(
    await keyOf("const f = 1;", 1, 0, { A: "2" }),
  );
});

test.each([
  'const f = () => process.env[["OF", "TEST"].join("_")];',
  "const f = () => Object.entries(process.env);",
  "const all = process.env; const f = (name) => all[name];",
  "const own = process; const f = (name) => own.env[name];",
])("any variable of the environment counts for %s", async (code) => {
  try {
    const [key, named] = [await keyOf(code, 1), await keyOf("const f = () => process.env.A;", 1)];
    process.env.OF_TEST = "1";
    expect(await keyOf(code, 1)).not.toBe(key);
    expect(await keyOf("const f = () => process.env.A;", 1)).toBe(named);
  } finally {
    Reflect.deleteProperty(process.env, "OF_TEST");
  }
});

test("the home folder counts for code that asks for it", async () => {
  const code = 'const f = () => process.getBuiltinModule("os").homedir();';
  const key = await keyOf(code, 1);
  try {
    for (const name of ["HOME", "USERPROFILE"]) vi.stubEnv(name, "/elsewhere");
    expect(await keyOf(code, 1)).not.toBe(key);
  } finally {
    vi.unstubAllEnvs();
  }
});

test("a comment within a function is no edit", async () => {
  const key = await keyOf("const f = () => g({ a: 1 }, 2); const g = (a) => a;", 1);
  const commented = "const f = () => /* x */ g({ // y\n a: 1 }, /* z */ 2); const g = (a) => a;";
  expect(await keyOf(commented, 1)).toBe(key);
});

test("the bundler's rewriting, which other code may turn on, is no edit", () => {
  const code = "rows.map((r) => ({ ...r, a: Number(Number(r.a)) < r.b, c: (r.c >= r.d) <= r.e }));";
  const quick = quickCode({ code, mappings: "AAAA" }, () => true).code;
  const read = (text: string) => functionText(text.slice("rows.map(".length, text.indexOf(");")));
  expect(quick).toMatch(/Less.*Decimal.*Decimal.*AtLeast/);
  expect(read(quick)).toEqual(read(code));
  for (const other of [quick.replace("Less", "Greater"), quick.replace("r.c, r.d", "r.d, r.c")])
    expect(read(other).digest).not.toBe(read(code).digest);
});

test("a large package is not walked, and what is behind it still counts", async () => {
  await folder.write({
    "node_modules/large/index.js": `// @__NO_SIDE_EFFECTS__
export function wrap(f, n = 300) { return n === 0 ? f : wrap(() => f(n), n - 1); }`,
  });
  using inspections = vi.spyOn(Internals.prototype, "of");
  const code = 'import { wrap } from "large"; const f = wrap(() => N);';
  expect(await keyOf(code, 1)).not.toBe(await keyOf(code, 2));
  expect(inspections.mock.calls.length).toBeLessThan(50);
});

test("a function that is thousands of levels deep has the key of its text", async () => {
  const code = `const f = (x) => N${" + x".repeat(5000)};`;
  expect(await keyOf(code, 1)).not.toBe(await keyOf(code, 2));
});
