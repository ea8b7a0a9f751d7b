/**
 * Functions that choose among records, or whose rare branches must run as written, still get a
 * compiled loop, and give what they give without the optimizer.
 */

import { hash } from "node:crypto";
import { expect, test, vi } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

/** Three batches, of which only the last has an odd row. */
const ROWS = 20_000;
const ODD = ROWS - 7;
const OPTIONS = { inline: true, slots: 1, splitBytes: 2 ** 24 };
const ONE_ATTEMPT = { slots: 1, splitBytes: 2 ** 24, maxAttempts: 1 };
const lines = Array.from({ length: ROWS }, (_, id) => {
  const kind = id === ODD ? "constructor" : ["sale", "refund", "gift"][id % 3];
  return `${id},${kind},${id % 4 || ""},${id === ODD ? "%" : `a%20${id % 9}`},0,0,0,0,0\n`;
});
let compiled = 0;
onFastPath("compiled loop", (rows) => {
  compiled += rows;
});

function folderFor(query: string): RunFolder {
  const job = `import { csv, Decimal, from } from "sheaf";
const columns = { id: "int", kind: "string", n: "int?", note: "string" } as const;
const rows = from(csv({ columns }));
const NET = { sale: (r) => r.id, refund: (r) => -r.id };
const LABELS = new Map([["sale", (r) => \`+\${r.n}\`]]);
const RULES = [{ name: "free", test: (r) => !r.n }, { name: "odd", test: (r) => r.id % 2 }];
const PATTERNS = { one: /1$/, low: /[2-4]$/ };
const NAMES = ["none", "one", "two"];
const ZERO = Decimal.from(0), VAT = { sale: Decimal.from("0.19") }; class Odd extends Error {}
const fill = (r) => ({ ...r, n: r.n ?? 0 }), cap = (r) => (r.n > 2 ? { ...r, n: 2 } : r);
class Span { constructor(low, high) { this.low = low; this.high = high; } has(n) { return n >= this.low && n < this.high; }
  static of(n) { if (!n) return undefined; if (n === 1) return new Span(0, 99); return new Span(n, n * 999); } }
function sure(n) { if (n === undefined) throw new Error("none"); return n; }
function decoded(text) { try { return decodeURIComponent(text); } catch { return "?"; } }
export default ${query}.write({ format: "ndjson" });`;
  return new RunFolder({ in: `id,kind,n,note,a,b,c,d,e\n${lines.join("")}`, "job.ts": job });
}

test.each([
  'rows.map((r) => (r.n ? { id: r.id, n: r.n + 1 } : { why: "none", id: -r.id }))',
  "rows.map((r) => ({ id: r.id, ...(r.n && { n: r.n }), ...(r.id % 5 ? {} : { id: 0, z: r.kind }) }))",
  'rows.map((r) => (r.n ? { k: r.kind, n: r.n } : null)).filter((r) => r !== null).groupBy("k").count().sortBy("k")',
  "rows.map((r) => ({ id: r.id, more: r.n ? { n: r.n } : undefined }))",
  "rows.flatMap((r) => (r.n ? [{ id: r.id }, { id: r.n, again: true }] : []))",
  "rows.map((r) => { const copy = { ...r }; delete copy.note; if (r.n) copy.half = r.n / 2; return copy; })",
  "rows.map((r) => ({ id: r.id, fee: r.n ? Decimal.from(r.n).times(2) : ZERO })).filter((r) => r.fee !== ZERO)",
  'rows.groupBy((r) => ({ k: r.id % 900 })).aggregate((of) => ({ vat: of.sum((r) => Decimal.from(r.id).times(r.n ? VAT.sale : 1).round(1)) })).sortBy("k")',
  'rows.filter((r) => r.id > VAT.sale).groupBy("kind").aggregate((of) => ({ all: of.sum((r) => Decimal.from(r.id).times(5e10)) })).sortBy("kind")',
  "rows.map((r) => ({ note: decoded(r.note) }))",
  'rows.map((r) => ({ has: Span.of(r.n)?.has(r.id) ?? "?", high: (Span.of(r.n) ?? new Span(0, 1)).high }))',
  "rows.filter((r) => { const span = Span.of(r.n); return span !== undefined && span.has(r.id); })",
  "rows.map((r) => ({ net: NET[r.kind]?.(r), label: LABELS.get(r.kind)?.(r) ?? null }))",
  'rows.map((r) => ({ rule: RULES.find(({ test }) => test(r))?.name ?? "none" }))',
  "rows.map((r) => ({ is: Object.entries(PATTERNS).find(([, it]) => it.test(r.note))?.[0] }))",
  'rows.map((r) => ({ k: r.kind, n: NAMES[r.n] })).groupBy("k").pivot("n", NAMES, (of) => of.count()).sortBy("k")',
  "rows.map((r) => { const copy = structuredClone(r); copy.n ??= -1; delete copy.note; return copy; })",
  "rows.map((r) => ({ at: new Date(r.id), in: { n: r.n } })).sortBy('at').map((r) => structuredClone(r))",
  "rows.map((r) => Object.freeze({ ...r, twice: 2 * r.id })).filter((r) => r.twice % 3)",
  "rows.map((r) => ({ ...cap(fill(r)), at: new Date(r.id) }))",
  "rows.map((r) => { try { return { n: sure(r.n) }; } catch { return { n: -r.id }; } })",
  "rows.map((r) => { let n = 7; try { n = sure(r.n) + decodeURIComponent(r.note); } catch (e) { n = 0; } return { n }; })",
  "rows.flatMap((r) => { try { return [{ n: r.id % 3 ? sure(r.n) : 0 }]; } catch { return []; } })",
  "rows.map((r) => Object.assign({ n: 0 }, r, { twice: 2 * r.id }))",
  "rows.map((r) => { r.n ??= 0; r.next = r.n + 1; return r; })",
  'rows.map((r) => { const [, ...rest] = r.note.split("%"); return { pair: [r.kind, ...rest].sort().join() }; })',
])("%s", async (query) => {
  using folder = folderFor(query);
  const expected = await folder.run({ ...OPTIONS, optimize: false });
  compiled = 0;
  expect((await folder.run(OPTIONS)).text).toBe(expected.text);
  expect(compiled).toBeGreaterThan(ROWS / 3);
});

test.each([
  "let n = 0; try { n = 1; n = sure(r.n) + 1; } catch {} return { n };",
  "const all = []; try { all.push(1); all.push(sure(r.n)); } catch { all.push(0); } return { all };",
  "const all = []; try { all.push(1); sure(r.n); } catch {} return { n: all.length };",
  "let at; try { at = 1; sure(r.n); at = undefined; } catch {} return { at };",
  "try { return { n: sure(r.n) }; } catch (error) { return { n: error.message }; }",
  "try { try { return { n: sure(r.n) }; } catch ({ message }) { return { n: message }; } } catch { return {}; }",
  "try { return { n: (r.id % 2 && sure(r.n)) || [r.n].map(sure)[0] }; } catch { return { n: -1 }; }",
  "try { if (r.id % 3) throw r.id; } catch { return { n: 0 }; } try { return { n: sure(r.n) }; } catch { return {}; }",
  "for (const n of [r.n, 5]) { try { sure(n); } catch { continue; } return { n }; }",
])("a handler gets what its block has left: %s", async (body) => {
  using folder = folderFor(`rows.map((r) => { ${body} })`);
  const expected = await folder.run({ ...OPTIONS, optimize: false });
  expect((await folder.run(OPTIONS)).text).toBe(expected.text);
});

test.each([
  "if (span) span.low = 7; return { has: span?.has(r.id) };",
  "const other = r.id % 2 ? span : Span.of(r.n); return { same: other === span };",
  "return { span, is: span instanceof Span, ...span };",
  "let all = span; if (r.id % 3) all = Span.of(1); return { high: all?.high };",
])("an instance that is chosen is still one object: %s", async (body) => {
  using folder = folderFor(`rows.map((r) => { const span = Span.of(r.n); ${body} })`);
  const expected = await folder.run({ ...OPTIONS, optimize: false });
  expect((await folder.run(OPTIONS)).text).toBe(expected.text);
});

test("a handler does not take what is thrown after its block", async () => {
  using folder = folderFor(
    "rows.map((r) => { try { sure(r.id); } catch { return {}; } return { n: sure(r.n) }; })",
  );
  expect((await folder.fail(ONE_ATTEMPT)).error.message).toContain("none");
});

test.each([
  'if (r.n === undefined) { count("none"); return []; } return [{ n: r.n }];',
  'try { return [{ n: sure(r.n) }, { n: 0 }]; } catch { count("none"); return []; }',
])("a compiled flatMap counts once: %s", async (body) => {
  using folder = folderFor(`rows.flatMap((r, { count }) => { ${body} })`);
  const expected = await folder.run({ ...OPTIONS, optimize: false });
  compiled = 0;
  const { text, result } = await folder.run(OPTIONS);
  expect([text, result.counters.user]).toEqual([expected.text, { none: ROWS / 4 }]);
  expect(compiled).toBeGreaterThanOrEqual(ROWS);
});

test("a rare branch with an effect has it once", async () => {
  using folder = folderFor(
    `rows.filter((r) => { if (r.id < 0) console.error(r); return r.id > 0; })
      .map((r) => { if (r.note === "%") console.warn(r.id); return { id: r.id + 1 }; })`,
  );
  const warned: unknown[] = [];
  // A bound function passes for a standard one.
  vi.stubGlobal("console", { warn: warned.push.bind(warned), error: warned.push.bind(warned) });
  compiled = 0;
  await folder.run(OPTIONS).finally(() => vi.unstubAllGlobals());
  expect(warned).toEqual([ODD]);
  expect(compiled).toBeGreaterThan(ROWS);
});

test("a rare branch throws the program's own error, and names its record", async () => {
  using folder = folderFor(
    'rows.map((r) => { if (r.note === "%") throw new Odd("no note"); return { id: r.id + 1 }; })',
  );
  const { error } = await folder.fail(ONE_ATTEMPT);
  expect(error.message).toContain("no note");
  expect(error.message).toContain(`${ODD},constructor`);
});

test.each([
  "map((r) => { r.n = 9; return r; })",
  "map((r) => ({ n: 1 / (Object.isFrozen(r) ? r.none.n : 1) }))",
])("a frozen record is frozen for %s", async (call) => {
  using folder = folderFor(`rows.map((r) => Object.freeze({ ...r })).${call}`);
  const { error } = await folder.fail(ONE_ATTEMPT);
  expect(error.message).toMatch(/read only property|properties of undefined/);
});

test("a clone has dates and lists of its own", async () => {
  using folder = folderFor(`rows.map((r) => ({ at: new Date(r.id), all: [r.id] })).sortBy("at")
    .map((r) => { const copy = structuredClone(r); return { same: copy.at === r.at || copy.all === r.all }; })
    .distinct()`);
  expect((await folder.run(OPTIONS)).text).toBe('{"same":false}\n');
});

test("a filter that changes its record passes the change on", async () => {
  using folder = folderFor('rows.filter((r) => { r.n = 9; return r.id === 4; }).select("id", "n")');
  expect((await folder.run(OPTIONS)).text).toBe('{"id":4,"n":9}\n');
});

test("Object.assign takes a field named __proto__ for the prototype", async () => {
  using folder = new RunFolder({
    in: `${'{"a":1}\n'.repeat(99)}{"__proto__":{"a":2}}\n`,
    "job.ts": `import { from, ndjson } from "sheaf";
      export default from(ndjson()).map((r) => ({ a: Object.assign({}, r).a })).write({ format: "ndjson" });`,
  });
  expect((await folder.run(OPTIONS)).text).toMatch(/\{"a":1}\n\{"a":2}\n$/);
});

test("the quick methods of a slot give the standard texts, and the standard errors", async () => {
  const texts = `[new Date(r.id * 1e9)].flatMap((d) => [
    JSON.stringify(d), d.toISOString(), d.toLocaleDateString("de", { month: "long" }),
    d.toLocaleString("en", { timeZone: "Asia/Tokyo" }), d.toLocaleTimeString("en", { hour: "numeric" }),
    (r.id / 7).toLocaleString("de", { style: "percent" }), r.id.toLocaleString()])`;
  using folder = folderFor(`rows.filter((r) => r.id % 97 === 0).map((r) => ({ texts: ${texts} }))`);
  const options = { optimize: false, splitBytes: 2 ** 24 };
  expect((await folder.run(options)).text).toBe(
    (await folder.run({ ...OPTIONS, ...options })).text,
  );
  using failing = folderFor("rows.map((r) => ({ at: new Date(r.kind).toISOString() }))");
  const { error } = await failing.fail(options);
  expect(error.message).toMatch(/RangeError: Invalid time value\n.*job\.ts:15/);
});

test("a slot hashes a string without a native object, and gives the standard digest", async () => {
  using folder = folderFor(`rows.filter((r) => r.id === 1).map((r) => ({
    digest: createHash("md5").update(r.kind).digest("hex"),
    isNative: Reflect.ownKeys(createHash("md5")).length > 0,
  }))`);
  folder.write("job.ts", `import { createHash } from "node:crypto"; ${folder.read("job.ts")}`);
  const { text } = await folder.run({ splitBytes: 2 ** 24 });
  expect(JSON.parse(text)).toEqual({ digest: hash("md5", "refund"), isNative: false });
});
