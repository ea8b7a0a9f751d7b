/** Dates, decimals and looked-up records stay columns, unless a function could tell a copy. */

import { readFileSync } from "node:fs";
import { csv, type Dataset, Decimal, from, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { FastPath } from "../../src/base/fast-paths.ts";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 1500;
const OPTIONS = { inline: true, slots: 1, maxAttempts: 1 };
const columns = {
  id: "int",
  no: "string",
  prior: "string?",
  kind: "string",
  due: "date",
  paid: "date?",
  total: "decimal(9,2)",
} as const;
const invoices = () =>
  Array.from({ length: ROWS }, (_, id) => ({
    id,
    no: `é${id}`,
    prior: id % 5 ? `é${(id * 7) % 2200}` : undefined,
    kind: `k${id % 3}`,
    due: new Date(864e5 * (id % 90)),
    paid: id % 4 ? new Date(864e5 * (id % 45)) : undefined,
    total: new Decimal(BigInt((id * 37) % 999) - 99n, 2),
  }));
type Invoices = Dataset<ReturnType<typeof invoices>[number]>;

const folder = new RunFolder({});
const table = from(parquet({ columns }), { path: folder.at("a.parquet") }) as Invoices;
beforeAll(async () => {
  await run(from(invoices()).write({ format: "parquet", columns }), {
    output: folder.at("a.parquet"),
    slots: 1,
    mapTasks: 1,
  });
});
afterAll(() => folder[Symbol.dispose]());

// The test runner turns an import into a getter, which no expression reads.
const LocalDecimal = Decimal;
const ZERO = Decimal.from(0);
const withSide = (rows: Invoices) => rows.using({ all: rows.asMap("no") });

/** With how many times each row takes the path. */
const QUERIES: [name: string, FastPath, times: number, (rows: Invoices) => unknown][] = [
  [
    "a date and a decimal in two fields",
    "compiled loop",
    2,
    (rows) =>
      rows
        .map((it) => ({
          ...it,
          last: it.paid ?? it.due,
          net: it.id % 2 ? it.total : it.total.times(2),
        }))
        .map((it) => ({ ...it, late: it.last > it.due, sum: it.net.plus(it.total) })),
  ],
  [
    "a date in two fields that are compared",
    "compiled loop",
    0,
    (rows) =>
      rows
        .map((it) => ({ ...it, last: it.paid ?? it.due }))
        .map((it) => ({ id: it.id, same: it.last === it.due })),
  ],
  [
    "a date in two fields, before strings are compared",
    "compiled loop",
    2,
    (rows) =>
      rows
        .map((it) => ({ ...it, last: it.paid ?? it.due }))
        .map((it) => ({ ...it, same: it.no === it.prior })),
  ],
  [
    "a date in two fields that are compared under other names",
    "compiled loop",
    0,
    (rows) =>
      rows
        .map((it) => ({ ...it, last: it.paid ?? it.due }))
        .map((it) => ({ id: it.id, no: it.last, kind: it.due }))
        .map((it) => ({ id: it.id, same: it.no === it.kind })),
  ],
  [
    "a date in two fields, of which one is changed",
    "compiled loop",
    0,
    (rows) =>
      rows
        .map((it) => ({ ...it, last: it.due }))
        .map((it) => ({ id: it.id, time: it.last.setTime(it.id), due: it.due })),
  ],
  [
    "dates that may both be missing",
    "compiled loop",
    1,
    (rows) =>
      rows
        .join(rows, (it) => it.id * 2 + 4, "id")
        .map(([a, b]) => ({
          id: a.id,
          same: a.paid === b.paid,
          isDate: (a.no as unknown) instanceof Date,
        })),
  ],
  [
    "a looked-up date and decimal, by a key that may be null",
    "side lookups",
    1,
    (rows) =>
      withSide(rows).map((it, { all }) => {
        const prior = all.get((it.prior ?? null) as string);
        return { id: it.id, due: prior?.due, total: prior?.total };
      }),
  ],
  [
    "a sorted pair of looked-up strings",
    "side lookups",
    1,
    (rows) =>
      withSide(rows).map((it, { all }) => ({
        id: it.id,
        pair: [all.get(it.no)!.kind, all.get(it.prior!)?.kind].sort().join(),
      })),
  ],
  [
    "arithmetic with a looked-up decimal",
    "side lookups",
    1,
    (rows) =>
      withSide(rows).map((it, { all }) => ({
        id: it.id,
        product: all.get(it.no)!.total.times(it.total).round(2),
      })),
  ],
  [
    "a lookup beside the spread of literals",
    "side lookups",
    1,
    (rows) =>
      withSide(rows).map((it, { all }) => ({
        ...Object.fromEntries((["id", "no"] as const).map((name) => [name, it[name]])),
        ...(it.paid && { paid: all.get(it.prior!)?.paid }),
      })),
  ],
  [
    "the number of a decimal or its default",
    "decimal digits",
    1 / ROWS,
    (rows) =>
      rows
        .map((it) => ({ id: it.id, fee: it.id % 3 ? it.total : undefined }))
        .sortBy("id")
        .map(({ id, fee }) => ({ id, fee: Number(fee ?? 7), sign: 1 / Number(fee ?? -0) < 0 })),
  ],
  [
    "looked-up records",
    "side lookups",
    1,
    (rows) => withSide(rows).map((it, { all }) => ({ own: it.id, ...all.get(it.prior!) })),
  ],
  [
    "looked-up records that are compared",
    "side lookups",
    0,
    (rows) =>
      withSide(rows)
        .map((it, { all }) => ({ a: all.get(it.no), b: all.get(`é${it.id - (it.id % 2)}`) }))
        .map(({ a, b }) => ({ id: a!.id, same: a === b })),
  ],
  [
    "looked-up records that an asynchronous function compares",
    "side lookups",
    0,
    (rows) =>
      withSide(rows)
        .map((it, { all }) => ({ a: all.get(it.no), b: all.get(`é${it.id}`) }))
        .mapAsync(async ({ a, b }) => ({ id: a!.id, same: a === b })),
  ],
  [
    "one side in two functions",
    "side lookups",
    0,
    (rows) =>
      withSide(rows)
        .map((it, { all }) => ({ ...it, own: all.get(it.no) }))
        .map((it, { all }) => ({ id: it.id, same: it.own === all.get(it.no) })),
  ],
  [
    "sums of decimals of several scales",
    "mixed decimals",
    0.002,
    (rows) =>
      rows
        .groupBy((it) => ({ id: it.id % 500 }))
        .aggregate((of) => ({
          number: of.sum((it) => (it.id % 7 ? 0 : it.total) as Decimal),
          decimal: of.sum((it) => (it.id % 7 ? ZERO : it.total.times(2))),
          finer: of.sum((it) => (it.id % 7 ? LocalDecimal.from("0.000") : it.total)),
          none: of.sum((it) => (it.id % 7 ? null : it.total)),
          gaps: of.sum((it) => (it.id % 7 ? undefined : it.id % 2 ? ZERO : it.total)),
          rated: of.sum((it) => it.total.times(["1", "0.5", "1.25"][it.id % 300] ?? 2)),
          parts: of.sum((it) => it.total.times((it.id % 20) / 8)),
          huge: of.sum((it) => (it.id % 5 ? it.total.plus("9000000000000") : it.total.round(0))),
          least: of.min((it) => (it.id % 7 ? ZERO : it.total)),
          mean: of.average((it) => (it.id % 7 ? ZERO : it.total)),
        })),
  ],
  [
    "a date that may be null or undefined",
    "ignored nulls",
    0.001,
    (rows) =>
      rows
        .map((it) => ({ ...it, at: it.id % 3 ? it.paid : null }))
        .sortBy("id")
        .map(({ id, at, due }) => ({
          id,
          day: at ? at.toISOString().slice(0, 10) : at,
          year: at?.getUTCFullYear(),
          isNull: at === null,
          isOwn: (at ?? due) === at,
          isEarly: at! < due,
        })),
  ],
  [
    "a lookup by what another has found",
    "side lookups",
    1,
    (rows) =>
      withSide(rows)
        .flatMap((it, { all }) => {
          const prior = all.get(it.prior!);
          return prior ? [{ id: it.id, prior, first: all.get(prior.prior!) }] : [];
        })
        .map((it) => ({ id: it.id, kind: it.prior.kind, first: it.first?.no })),
  ],
  [
    "the texts of a side without a match",
    "blanked columns",
    3,
    (rows) =>
      rows.leftJoin(rows, "prior", "no").map(([a, b]) => ({
        id: a.id,
        no: b?.no,
        kind: b?.kind ?? null,
        prior: b ? b.prior : undefined,
      })),
  ],
  [
    "such a side in a field, or a default",
    "compiled loop",
    1,
    (rows) =>
      rows.leftJoin(rows, "prior", "no").map(([a, b]) => ({
        id: a.id,
        own: a.paid ? b : undefined,
        prior: b ?? null,
        other: b ?? { no: "" },
      })),
  ],
  [
    "looked-up lists with more items than a batch holds",
    "side lookups",
    1,
    (rows) =>
      rows
        .using({
          kinds: rows
            .groupBy("kind")
            .aggregate((of) => ({ ids: of.list("id") }))
            .asMap("kind"),
        })
        .map((it, { kinds }) => ({
          id: it.id,
          less: kinds.get(it.kind)!.ids.filter((id) => id < it.id).length,
        })),
  ],
  [
    "such a side in a shuffle",
    "blanked columns",
    7,
    (rows) =>
      rows
        .leftJoin(rows, "prior", "no")
        .fullJoin(rows, ([a]) => a.id + 9, "id")
        .map((pair) => ({ id: 0, pair })),
  ],
  [
    "one record or the other",
    "compiled loop",
    1,
    (rows) => rows.fullJoin(rows, "prior", "no").map(([a, b]) => b ?? a),
  ],
  [
    "decimals that a function parses",
    "computed decimals",
    1,
    (rows) => rows.map(({ id }) => ({ id, fee: LocalDecimal.from(`${id}.50`) })),
  ],
  [
    "sums of decimals, of one scale or of two",
    "merged digits",
    0.4,
    (rows) =>
      rows
        .groupBy((it) => ({ id: it.id % 750 }))
        .aggregate((of) => ({
          sum: of.sum("total"),
          most: of.max("total"),
          mixed: of.sum((it) => it.total.times(it.id / 4)),
        })),
  ],
];

const lines = (all: readonly unknown[]) =>
  all
    .map((it) => JSON.stringify(it, (_, value) => (value === undefined ? "undefined" : value)))
    .sort()
    .join("\n");

test.each(QUERIES)("%s", async (_, path, times, given) => {
  const query = given as (rows: Invoices) => Invoices;
  let taken = 0;
  onFastPath(path, (rows) => {
    taken += rows;
  });
  // `toArray` takes single records, for which no map is compiled.
  const found = await query(table).sortBy("id").toArray(OPTIONS);
  expect(taken).toBeGreaterThanOrEqual(0.95 * times * ROWS);
  expect(lines(found)).toBe(lines((await testDataset(query(from(invoices())), {})).output));
});

test("a lookup by a record that was not found fails", async () => {
  const chained = withSide(table).map((it, { all }) => ({
    kind: all.get(all.get(`é${it.id + 1}`)!.no)?.kind,
  }));
  await expect(chained.toArray(OPTIONS)).rejects.toThrow(/reading 'no'/);
});

test("declared days are written without a time", async () => {
  const days = ["0001-01-01", "1969-12-31", "1970-01-01", "", "2024-02-29", "9999-12-31"];
  const text = `id,day\n${days
    .map((day) => `1,${day}\n`)
    .join("")
    .repeat(200)}`;
  using own = new RunFolder({ "a.csv": text });
  const rows = from(csv({ columns: { id: "int", day: "day?" } }), { path: own.at("a.csv") });
  for (const name of ["b.csv", "b.ndjson"]) await run(rows, { output: own.at(name), slots: 1 });
  expect(readFileSync(own.at("b.csv"), "utf8")).toBe(text);
  const written = readFileSync(own.at("b.ndjson"), "utf8").trim().split("\n");
  expect(written.slice(-days.length).map((it) => JSON.parse(it).day ?? "")).toEqual(days);
});
