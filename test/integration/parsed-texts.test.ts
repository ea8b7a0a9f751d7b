/** `JSON.parse` of a column gives the same values when a kernel finds the properties. */

import { readFileSync, writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { csv, type Dataset, from, ndjson, parquet, run, text } from "sheaf";
import { afterAll, expect, test } from "vitest";
import { counted, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const OPTIONS = { inline: true, partitions: 1, mapTasks: 1 };
const folder = new RunFolder({});
afterAll(() => folder[Symbol.dispose]());

const spelled = fc.constantFrom("-0", "1e999", "12345678901234567890", '"\\ud800"', '"\\u00e9"');
const json = fc.oneof(fc.json({ maxDepth: 2, stringUnit: "grapheme" }), spelled);
const property = fc.oneof(
  fc.tuple(fc.constantFrom("any", "other", "__proto__"), json),
  fc.tuple(
    fc.constant("name"),
    fc.string({ unit: "grapheme" }).map((it) => JSON.stringify(it)),
  ),
  fc.tuple(fc.constant("size"), fc.double({ noNaN: true, noDefaultInfinity: true }).map(String)),
  fc.tuple(fc.constant("at"), fc.constantFrom('{"x":1}', '{ "y": 2, "x": "b" }', "null")),
);
const object = fc
  .tuple(fc.array(property, { maxLength: 5 }), fc.constantFrom(":", " : "))
  .map(([all, colon]) => `{${all.map(([name, value]) => `"${name}"${colon}${value}`)}}`);
const some = await fc.sample(fc.noBias(object), { numRuns: 997 });
// Their bytes fill the kernel's room several times.
const rows = Array.from({ length: 9000 }, (_, id) => ({
  id,
  meta: id % 100 === 0 ? `{"name":"${"x".repeat(50_000)}"}` : some[id % some.length]!,
}));
type Row = (typeof rows)[number];

let outputs = 0;
let taken = 0;
onFastPath("parsed texts", (count) => {
  taken += count;
});

async function saved(all: readonly object[], ending: string): Promise<{ path: string }> {
  const path = folder.at(`${outputs++}.${ending}`);
  await run(from(all), { ...OPTIONS, output: path });
  return { path };
}

/** Compares with the functions as they are written. Gives how many rows the kernel has parsed. */
async function parsedBy<T>(dataset: Dataset<T>): Promise<number> {
  const before = taken;
  const written: string[] = [];
  for (const optimize of [true, false]) {
    const output = folder.at(`${outputs++}.ndjson`);
    await run(dataset, { ...OPTIONS, output, optimize });
    written.push(readFileSync(output, "utf8"));
  }
  expect(written[0]).toBe(written[1]);
  return taken - before;
}

const columns = { id: "int", meta: "string" } as const;
const table = from(parquet({ columns }), await saved(rows, "parquet"));
const picked = ({ id, meta }: Row) => {
  const { any, name, size, at } = JSON.parse(meta);
  return { id, any, name, isZero: Object.is(size, -0), size, x: at?.x, kind: typeof any };
};

test("reads the properties of a column of Parquet, CSV or NDJSON", async () => {
  const [asCsv, asLines] = [await saved(rows, "csv"), await saved(rows, "ndjson")];
  for (const each of [table, from(csv({ columns }), asCsv), from(ndjson({ columns }), asLines)])
    expect(await parsedBy(each.map(picked))).toBeGreaterThan(8000);
});

test("takes filters, keys, spreads, lines of text and rows that are left by a filter", async () => {
  const path = folder.at("lines.txt");
  writeFileSync(path, rows.map(({ meta }) => meta).join("\n"));
  const sizes = from(text(), { path }).map((line) => JSON.parse(line));
  expect(await parsedBy(sizes.map((it) => [it.size, it.any]))).toBeGreaterThan(8000);
  const large = from(text(), { path }).filter((line) => JSON.parse(line).size > 0);
  expect(await parsedBy(large)).toBeGreaterThan(8000);
  const spread = table.map(({ id, meta }) => ({ ...JSON.parse(meta), id }));
  expect(await parsedBy(spread.map((it) => [it.size, it.id]))).toBeGreaterThan(8000);
  const named = table.filter(({ id }) => id % 3 > 0).filter((it) => JSON.parse(it.meta).size > 0);
  expect(await parsedBy(named.map(picked))).toBeGreaterThan(1000);
  const groups = table.groupBy((it) => ({ name: JSON.parse(it.meta).name ?? "" })).count();
  expect(await parsedBy(groups)).toBeGreaterThan(8000);
});

test("a later call does not disturb the columns of an earlier one", async () => {
  const twice = table
    .map(({ meta }) => ({ name: JSON.parse(meta).name, meta: `{"name":"${meta.length}"}` }))
    .map(({ name, meta }) => [name, JSON.parse(meta).name]);
  expect(await parsedBy(twice)).toBeLessThanOrEqual(rows.length);
});

test("a call in a loop makes its objects in each turn", async () => {
  const looped = table.map(({ meta }) => meta.split(":", 3).map(() => JSON.parse(meta).at));
  expect(await parsedBy(looped.map(([one, other]) => one === other))).toBe(0);
});

test.each(["[1]", '"name"', '{\n"name": 1\n}', '{"name":1}\n', ' {"\\u006eame":1}', "{ }"])(
  "leaves %j to JSON.parse",
  async (meta) => {
    const odd = from(
      parquet({ columns }),
      await saved(rows.slice(1, 99).with(7, { id: 7, meta }), "parquet"),
    );
    await parsedBy(odd.map(picked));
  },
);

test.each([
  [""],
  ['{"a":1,}'],
  ['{"a":01}'],
  ['{"a":NaN}'],
  ['{"a":"\t"}'],
  ["{}\n{}", ""],
  ['{"a":', "1}"],
])("an error of %j names its record", async (...metas) => {
  const all = rows.slice(1, 99).toSpliced(7, 0, ...metas.map((meta) => ({ id: 777, meta })));
  const broken = from(parquet({ columns }), await saved(all, "parquet"));
  await expect(parsedBy(broken.map(picked))).rejects.toThrow('"id":777');
});

test("a missing text is an empty object only if the function says so", async () => {
  const all = rows.slice(1, 99).map(({ id, meta }) => ({ id, meta: id % 4 ? meta : undefined }));
  const gaps = from(parquet({ columns: { meta: "string?" } }), await saved(all, "parquet"));
  expect(await parsedBy(gaps.map((it) => [JSON.parse(it.meta ?? "{}").name]))).toBe(all.length);
  await expect(parsedBy(gaps.map((it) => [JSON.parse(it.meta!).name]))).rejects.toThrow("JSON");
});

test("a test before the call keeps missing and empty texts from the kernel", async () => {
  const all = rows
    .slice(1, 99)
    .map(({ id, meta }) => ({ id, meta: [undefined, "", meta][id % 3] }));
  const gaps = from(parquet({ columns: { meta: "string?" } }), await saved(all, "parquet"));
  const caught = ({ meta }: { meta: string | undefined }) => {
    if (!meta) return {};
    try {
      return JSON.parse(meta);
    } catch {
      return { name: "bad" };
    }
  };
  expect(await parsedBy(gaps.map((it) => [caught(it).name]))).toBe(all.length);
  const optional = gaps.map((it) => [(it.meta ? JSON.parse(it.meta) : null)?.size]);
  expect(await parsedBy(optional)).toBe(all.length);
  const unsafe = gaps.map((it) => [it.meta === undefined ? 0 : JSON.parse(it.meta).name]);
  await expect(parsedBy(unsafe)).rejects.toThrow("JSON");
});

test("a few bad texts go to the function's catch, and most others stay with the kernel", async () => {
  const bad = ["", " ", '{"a":', "{}\n{}", '{\n"size": 1}', "[1]", undefined];
  const all = rows.map(({ id }) => ({
    id,
    meta: id % 400 === 399 ? bad[id % 7] : `{"size":${id}}`,
  }));
  const dirty = from(parquet({ columns: { meta: "string?" } }), await saved(all, "parquet"));
  const parsed = dirty.flatMap(({ meta }) => {
    try {
      return [JSON.parse(meta!)];
    } catch {
      return [{ size: -1 }];
    }
  });
  expect(await parsedBy(parsed.map((it) => [it.size]))).toBeGreaterThan(4500);
});

const BAD = [
  "",
  " ",
  "x",
  "  at f (a.js:1)",
  '{"size":1,"name":"é',
  "2026-01-01 up",
  '{"a":{}',
  "7",
];
const dirtyLines = folder.at("dirty.txt");
const lineAt = (id: number) =>
  id % 7 > 0 ? some[id % some.length] : BAD[id % 1001 === 0 ? id % 8 : [0, 3, 4, 5][id % 4]!];
writeFileSync(dirtyLines, rows.map(({ id }) => lineAt(id)).join("\n"));
const dirty = from(text(), { path: dirtyLines });

function orNull(line: string) {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}

test.each<[string, object]>([
  ["null", dirty.map(orNull).map((it) => [it === null, it?.size, it?.at?.x])],
  ["a default", dirty.map((line) => ({ line, name: orNull(line)?.name ?? "bad" }))],
  [
    "the earlier value",
    dirty.map((line) => {
      let size = -1;
      try {
        size = JSON.parse(line).size;
      } catch {
        // It keeps its value.
      }
      return { size };
    }),
  ],
  [
    "a record beside a branch",
    dirty.map((line) => {
      try {
        const { size, name } = JSON.parse(line);
        return { isValid: true, name: size > 0 ? name : "" };
      } catch {
        return { isValid: false, name: "" };
      }
    }),
  ],
  ["a filter", dirty.filter((line) => orNull(line)?.size > 0)],
  [
    "no record",
    dirty
      .flatMap((line, { count }) => {
        try {
          return [JSON.parse(line)];
        } catch {
          count("bad");
          return [];
        }
      })
      .map((it) => [it.size, it.any]),
  ],
])("lines that plainly are no JSON stay with the kernel, if they give %s", async (_, dataset) => {
  const caught = counted("caught texts");
  await parsedBy(dataset as Dataset<unknown>);
  expect(caught.rows).toBeGreaterThan(4500);
});

test("a call outside of the try still fails for such a line", async () => {
  const both = dirty.map((line) => [JSON.parse(line).size, orNull(line)?.name]);
  await expect(run(both, { ...OPTIONS, output: folder.at("both.ndjson") })).rejects.toThrow("JSON");
});

test.each([
  "try { try { return JSON.parse(line).size; } catch (e) { return e.name; } } catch { return 0; }",
  "let n = 0; try { n = 1; n = JSON.parse(line).size; } catch {} return n;",
  "let n = 0; try { n = (n = 1, JSON.parse(line).size); } catch {} return n;",
  "try { if (line.length < 15) return Math.random() < 2; return JSON.parse(line).size; } catch { return 0; }",
  "try { const [text] = new Set([line]); return JSON.parse(text).size; } catch { return 0; }",
  "try { return line.length < 15 || JSON.parse(line).size; } catch { return 0; }",
])("the handler gets only the records that it would get in: %s", async (body) => {
  const f = new Function(`return (line) => { ${body} }`)() as (line: string) => unknown;
  await parsedBy(dirty.map(f).map((value) => ({ value })));
});
