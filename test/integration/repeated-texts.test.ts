/** A function of strings that repeat is evaluated once for each, in any format and after a join. */

import { csv, type Dataset, from, ndjson, parquet, run, text } from "sheaf";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { FastPath } from "../../src/base/fast-paths.ts";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 20_000;
const NAMES = ["Firefox/", "große Straße ", "GoogleBot, v", "a, b,c ", "𝒳 Chrome/"];
const rows = Array.from({ length: ROWS }, (_, id) => ({
  id,
  // New strings keep coming, so the dictionary grows.
  agent: id % 97 === 0 ? undefined : NAMES[id % 5]! + ((id * 31) % (40 + (id >> 8))),
  unique: `Chrome/${id} ${"-".repeat(40)}`,
  isNew: id % 3 === 0,
}));
type Row = (typeof rows)[number];
const columns = { id: "int", agent: "string?", unique: "string", isNew: "boolean" } as const;

const folder = new RunFolder({});
beforeAll(async () => {
  folder.write("a.ndjson", rows.map((it) => JSON.stringify(it)).join("\n"));
  for (const name of ["a.csv", "a.parquet"])
    await run(from(rows), { ...IN_THIS_THREAD, output: folder.at(name) });
});
afterAll(() => folder[Symbol.dispose]());

const tables = {
  csv: from(csv({ columns }), { path: folder.at("a.csv") }),
  ndjson: from(ndjson<Row>(), { path: folder.at("a.ndjson") }),
  parquet: from(parquet({ columns }), { path: folder.at("a.parquet") }),
} as Record<"csv" | "ndjson" | "parquet", Dataset<Row>>;

type Result = Record<string, unknown> & { id: number };

/** Checks the records, and returns how many rows have taken the path. */
async function rowsOn<T extends Result>(path: FastPath, dataset: Dataset<T>, expected: T[]) {
  const taken = counted(path);
  expect(await dataset.sortBy((it) => it.id).toArray(IN_THIS_THREAD)).toEqual(expected);
  return taken.rows;
}

const titled = (name = "") => name.replace(/\b\w/g, (first) => first.toUpperCase());

describe.each(["csv", "ndjson"] as const)("a column of %s", (format) => {
  const table = tables[format];

  test.each<(row: Row) => Result>([
    (r) => ({ id: r.id, agent: r.agent, isBot: /bot/i.test(r.agent ?? "") }),
    (r) => ({
      id: r.id,
      name: r.agent?.normalize("NFD").toUpperCase(),
      text: `${r.id} ${r.agent}`,
    }),
    (r) => {
      const found = r.agent?.match(/(\w+)\/(\d+)/);
      return { id: r.id, sum: found ? Number(found[2]) + r.id : r.unique };
    },
  ])("gets a dictionary for %s", async (f) => {
    expect(await rowsOn("repeated texts", table.map(f), rows.map(f))).toBeGreaterThan(0.9 * ROWS);
  });

  test("is hashed only in the rows that pass a test of another field", async () => {
    const f = ({ isNew, agent }: Row) => isNew && !/bot/i.test(agent ?? "");
    const g = (r: Row) => ({ id: r.id, name: r.isNew ? r.agent?.normalize("NFD") : "old" });
    const whole = counted("repeated texts");
    const hashed = [
      await rowsOn("repeated cuts", table.filter(f), rows.filter(f)),
      await rowsOn("repeated cuts", table.map(g), rows.map(g)),
    ];
    expect(Math.min(...hashed)).toBeGreaterThan(0.15 * ROWS);
    expect(Math.max(...hashed)).toBeLessThan(0.34 * ROWS);
    expect(whole.rows).toBe(0);
  });

  test("gets none if its strings differ", async () => {
    const f = (r: Row) => ({ id: r.id, name: r.unique.replace(/-+/, "").toUpperCase() });
    expect(await rowsOn("repeated texts", table.map(f), rows.map(f))).toBe(0);
  });

  test("is given to an opaque function once for each string, in all batches", async () => {
    const f = (r: Row) => ({ id: r.id, name: r.isNew ? titled(r.agent) : undefined });
    const test = (r: Row) => titled(r.agent).includes("S");
    // The first batches are too small for a dictionary.
    expect(await rowsOn("distinct rows", table.map(f), rows.map(f))).toBeGreaterThan(0.8 * ROWS);
    const spared = await rowsOn("distinct rows", table.filter(test), rows.filter(test));
    expect(spared).toBeGreaterThan(0.8 * ROWS);
  });
});

test("an opaque function that fails for one string skips all rows with it, and no other", async () => {
  const bad = rows[3001]!.agent;
  const test = (r: Row) => titled(r.agent === bad ? (null as never) : r.agent).length > 11;
  const good = rows.filter((it) => it.agent !== bad);
  const passed = tables.csv.filter(test).map((it) => it.id);
  expect(await passed.toArray({ slots: 1, skipBadRecords: 1000 })).toEqual(
    good.filter(test).map((it) => it.id),
  );
});

test.each<(row: Row) => Result[]>([
  (r) => (r.agent ?? "").split(",").map((part) => ({ id: r.id, part: part.trim() })),
  (r) => {
    const parts = (r.agent ?? "").split(",");
    return [{ id: r.id, first: parts[0], isIn: parts.some((it) => it.length > r.id) }];
  },
])("the entries of a dictionary are split as bytes in %s", async (f) => {
  const parts = tables.parquet.flatMap(f);
  expect(await rowsOn("substrings", parts, rows.flatMap(f))).toBeGreaterThan(0);
});

test("a map stores the parts of a dictionary's entries as a column", async () => {
  const f = (r: Row) => ({ id: r.id, parts: r.agent!.split(",") });
  const [table, own] = [tables.parquet.filter((r) => r.agent), rows.filter((r) => r.agent)];
  expect(await rowsOn("substrings", table.map(f), own.map(f))).toBeGreaterThan(0);
});

test.each<(line: string) => Result>([
  (line) => {
    const [, id, agent] = /^(\d+)\|([^|]+)?\|/.exec(line)!;
    return { id: Number(id), kind: /bot/i.test(agent!) ? "bot" : agent?.normalize("NFD") };
  },
  (line) => {
    const [id, agent, unique] = line.split("|");
    const words = agent!.split(" ").map((it) => encodeURIComponent(it).length * -0);
    return { id: Number(id), words, other: encodeURIComponent(unique!) };
  },
])("a part of a line is parsed once for each of its values in %s", async (f) => {
  const lines = rows.map((it) => [it.id, it.agent, it.unique].join("|"));
  folder.write("a.log", lines.join("\n"));
  const parsed = from(text(), { path: folder.at("a.log") }).map(f);
  expect(await rowsOn("repeated cuts", parsed, lines.map(f))).toBeGreaterThan(0.7 * ROWS);
});

test("a function of a large joined table keeps its many different strings", async () => {
  const names = Array.from({ length: 70_000 }, (_, id) => ({ id, name: `Été ${id}` }));
  const path = folder.at("names.parquet");
  await run(from(names), { ...IN_THIS_THREAD, output: path });
  const right = from(parquet({ columns: { id: "int", name: "string" } }), { path });
  const left = tables.csv.flatMap(({ id }) => [0, 1, 2, 3, 4].map(() => ({ id })));
  const f = (name: string) => name.normalize("NFD").toLowerCase();
  const counts = left
    .join(right, "id", "id")
    .groupBy(([, it]) => ({ name: f(it.name) }))
    .aggregate((of) => ({ id: of.min(([it]) => it.id), count: of.count() }));
  const expected = rows.map(({ id }) => ({ name: f(names[id]!.name), id, count: 5 }));
  const evaluated = await rowsOn("entry results", counts, expected);
  expect(evaluated).toBeGreaterThanOrEqual(ROWS);
  expect(evaluated).toBeLessThan(3 * ROWS);
});
