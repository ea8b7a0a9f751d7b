/** On random tables, each of these fast paths runs, and gives what the array model does. */

import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { csv, type Dataset, Decimal, dayIn, from, type Measures, parquet, run, text } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import type { FastPath } from "../../src/base/fast-paths.ts";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

/** A batch with lists has at most 8,192. */
const ROWS = 9000;
const OPTIONS = { inline: true, slots: 1, partitions: 2, memoryBytes: 16 * 2 ** 20 };
const maybe = <T, Nil>(values: fc.Arbitrary<T>, nil: Nil) => fc.option(values, { nil, freq: 9 });
const item = fc.record(
  { sku: maybe(fc.stringMatching(/^[a-cé]$/), null), units: fc.nat(5).map((n) => n / 2) },
  { noNullPrototype: true },
);
const drawn = fc.record({
  shop: maybe(fc.nat(40), undefined),
  price: maybe(
    fc.integer({ min: -500, max: 500 }).map((cents) => cents / 100),
    undefined,
  ),
  at: fc.nat(400 * 96).map((quarters) => new Date(17e11 + quarters * 9e5)),
  items: maybe(fc.array(maybe(item, undefined), { maxLength: 3 }), undefined),
});
const some = await fc.sample(fc.noBias(drawn), { numRuns: 997 });
const sales = Array.from({ length: ROWS }, (_, id) => ({ id, ...some[id % some.length]! }));
type Sales = Dataset<(typeof sales)[number]>;

// The test runner turns an import into a getter, which no expression reads.
const localDay = dayIn;
const LocalDecimal = Decimal;

type Query = [FastPath, string, (rows: Sales) => unknown];

const QUERIES: Query[] = [
  [
    "key codes",
    "integers and strings",
    (rows) => rows.groupBy((it) => ({ shop: it.shop, size: it.id % 7 ? "s" : "l" })).count(),
  ],
  [
    "listed fields",
    "a record whose fields are deleted and assigned in a loop over its own names",
    (rows) =>
      rows
        .map((it): Record<string, unknown> => ({ id: it.id, _a: it.shop, price: it.price, _b: 1 }))
        .map((it) => {
          const before = Object.values(it);
          for (const name of Object.keys(it)) if (name.startsWith("_")) delete it[name];
          it.names = Object.keys(it).join();
          it.shop = before[1];
          return it;
        })
        .sortBy((it) => Number(it.id)),
  ],
  [
    "listed fields",
    "a reduce that assigns to its state",
    (rows) =>
      rows
        .map((it) => ({ id: it.id, shop: it.shop, at: it.at, price: it.price }))
        .map((it) =>
          Object.entries(it).reduce<Record<string, unknown>>((all, [name, value]) => {
            if (name === "at") return all;
            all[name.toUpperCase()] = value;
            return all;
          }, {}),
        )
        .sortBy((it) => Number(it.ID)),
  ],
  [
    "listed fields",
    "records and pairs, whose names change between the inputs",
    (rows) => {
      const narrow = rows.map((it) => ({ id: it.id, 7: ` ${it.shop} `, price: it.price }));
      return narrow
        .concat(rows.map((it) => ({ id: it.id + ROWS, 7: "", at: it.at, shop: it.shop })) as never)
        .map((it) => {
          const clean: Record<string, unknown> = {};
          for (const [name, value] of Object.entries(it))
            clean[name.toUpperCase()] = typeof value === "string" ? value.trim() : value;
          return clean;
        })
        .join(narrow, (it) => Number(it.ID) % ROWS, "id")
        .groupBy(([left]) => ({
          gaps: Object.keys(left)
            .filter((name) => !left[name])
            .join(),
        }))
        .aggregate((of) => ({ all: of.sum(([, right]) => Object.values(right).length) }));
    },
  ],
  [
    "compiled loop",
    "a date is the one that its record has",
    (rows) =>
      rows
        .map(({ id, at }) => ({ id, at }))
        .filter(
          (it) => Object.values({ ...it }).includes(it.at) && it[it.id < 0 ? "id" : "at"] === it.at,
        )
        .count(),
  ],
  [
    "merged states",
    "numbers and dates",
    (rows) =>
      rows
        .groupBy((it) => ({ key: it.id % 3000 }))
        .aggregate((of) => ({
          sum: of.sum("price"),
          mean: of.average("price"),
          last: of.max("at"),
        })),
  ],
  ...(["written digits", "merged digits"] as const).map(
    (path): Query => [
      path,
      "sums of decimals and bigints, also empty, large and of two scales",
      (rows) => {
        const priced = (scale: number) =>
          rows.map(({ id, shop, price }) => ({
            key: id % 5000,
            cents: LocalDecimal.from(price ?? 0)
              .round(0)
              .times("0.01"),
            some: shop === undefined ? undefined : LocalDecimal.from(shop).times("0.5"),
            mixed: new LocalDecimal(BigInt(id), scale),
            whole: BigInt(id - 4000),
            large: id % 1000 ? 1n : 2n ** 53n - BigInt(id + 1),
          }));
        return priced(1)
          .concat(priced(2))
          .groupBy("key")
          .aggregate((of) => ({
            cents: of.sum("cents"),
            some: of.sum("some"),
            mixed: of.sum("mixed"),
            whole: of.sum("whole"),
            large: of.sum("large"),
          }))
          .map((sums) => Object.values(sums).map((it) => `${typeof it} ${it}`));
      },
    ],
  ),
  [
    "merged choices",
    "keys that tie, are missing, or are numbers here and dates there",
    (rows) =>
      rows
        .concat(rows.map((it) => ({ ...it, id: it.id + 1500, price: it.shop })))
        .groupBy((it) => ({ key: it.id % 7000 }))
        .aggregate((of) => ({
          first: of.first("shop"),
          last: of.last("items"),
          dearest: of.maxBy("id", "price"),
          earliest: of.minBy((it) => `n${it.id}`, "at"),
          mixed: of.maxBy("id", (it) => (it.id === 8000 ? it.at : it.id % 3)),
        })),
  ],
  ...(["id", "note"] as const).flatMap((value) =>
    (["number", "date", "text", "long", "sparse", "sparseText", "odd", "pair"] as const).map(
      (by): Query => [
        "eliminated sorts",
        `the first and the last ${value} in both orders of a ${by} key with ties`,
        (rows) => {
          const keyed = rows.map(({ id, shop, at }) => ({
            ...{
              id,
              key: id % 499 > 1 ? id % 499 : id % 2 ? null : undefined,
              note: `${"é".repeat(40)}${id}`,
              number: (id % 7) * (id % 2 ? -1 : 1),
            },
            ...{ date: new Date(at.getTime() - (at.getTime() % 1e10)), text: `t${id % 5}` },
            ...{ long: BigInt(id % 5) * 2n ** 59n, odd: id < 8500 ? id % 3 : (id % 2) / (id % 3) },
            ...{
              sparse: id < 8500 ? id % 3 : shop,
              sparseText: id > 8500 && id % 3 ? undefined : "t",
            },
            pair: id % 5 ? [id % 3, id % 2 ? shop : null] : [id % 3],
          }));
          const ends = (of: Measures<Awaited<ReturnType<typeof keyed.toArray>>[number]>) => ({
            first: of.first(value),
            last: of.last(value),
          });
          const rising = keyed.sortBy(by).groupBy("key").aggregate(ends);
          return rising.concat(keyed.groupBy("key").sortBy({ descending: by }).aggregate(ends));
        },
      ],
    ),
  ),
  ...[7, 3000].map(
    (groups): Query => [
      "best values",
      `long values of ${groups} groups, chosen by their order or by keys of each type`,
      (rows) =>
        rows
          .map(({ items: _, ...it }) => ({ ...it, note: "é".repeat(30 + (it.id % 23)) }))
          .groupBy((it) => ({ key: it.id % 11 ? it.id % groups : it.id % 2 ? -0 : undefined }))
          .aggregate((of) => ({
            first: of.first((it) => it),
            last: of.last("note"),
            latest: of.maxBy((it) => it, "at"),
            cheapest: of.minBy("note", "price"),
            exact: of.maxBy("id", (it) => LocalDecimal.from(it.id % 13).times("0.5")),
            long: of.minBy("note", (it) => BigInt((it.id % 19) - 9) * 2n ** 59n),
            most: of.max((it) => BigInt((it.id % 19) - 9) * 2n ** 59n),
          }))
          .map((it) => ({ ...it, most: String(it.most) })),
    ],
  ),
  ...(["best values", "merged choices"] as const).map(
    (path): Query => [
      path,
      "values that are chosen by several keys",
      (rows) =>
        rows
          .groupBy((it) => ({ key: it.id % 700 }))
          .aggregate((of) => ({
            most: of.maxBy("id", ({ id }) => [
              ((id % 3) - 1) * (id % 2),
              `é\0${"a".repeat(id % 9)}`,
            ]),
            least: of.minBy(
              (it) => it.price,
              ({ id, at }) => [(id % 3) / 4, at],
            ),
            sparse: of.minBy("id", ({ id, shop }) => [id % 3 ? shop : null, id % 9 > 4]),
          })),
    ],
  ),
  [
    "window rows",
    "a frame over dates among which some are null",
    (rows) =>
      rows
        .map(({ id, at }) => ({ id, key: id % 500, at: id % 7 ? at : null }))
        .groupBy("key")
        .sortBy("at", "id")
        .window((of) => ({ n: of.preceding({ days: 30 }).count(), before: of.lag("at") })),
  ],
  [
    "collected rows",
    "a stored result of a function of groups, whose layout changes",
    (rows) =>
      rows
        .groupBy((it) => ({ key: it.id % 900 }))
        .sortBy("id")
        .flatMap(({ key }, all) =>
          [...all].map(({ id, at, price }) =>
            id % 1000 ? { key, at, price, name: id % 7 ? `\ud83d${id}` : undefined } : { key, id },
          ),
        )
        .groupBy((it) => ({ hasName: "name" in it, last: it.key % 10 }))
        .aggregate((of) => ({
          n: of.count(),
          all: of.countDistinct((it) => JSON.stringify(it).length),
        })),
  ],
  [
    "side lookups",
    "records that are passed on or spread, of which a later function reads some fields",
    (rows) => {
      const few = rows.filter((it) => it.id < 30);
      const whole = few.map(({ id, price }) => ({ id, price, town: `t${id % 4}` }));
      const partial = few.map(({ id }) => (id % 2 ? { id, town: "odd" } : { id }));
      return rows
        .using({ whole: whole.asMap("id"), partial: partial.asMap("id") })
        .map((it, { whole }) => ({
          town: "none",
          ...it,
          own: whole.get(it.shop!),
          ...whole.get(it.id % 40),
        }))
        .map((it, { partial }) => ({ ...it, ...partial.get(it.id % 35) }))
        .groupBy((it) => ({ town: it.town, own: it.own?.town }))
        .aggregate((of) => ({ ids: of.sum("id"), price: of.max("price") }));
    },
  ],
  [
    "decoded nulls",
    "values of all types, after a sort and as the keys of groups",
    (rows) =>
      rows
        .map(({ id, shop, price, at, items }) => ({
          id,
          shop: id % 4 ? shop : null,
          name: price ? `é${price}` : null,
          at: id % 3 ? at : null,
          isDear: price === undefined ? null : price > 0,
          items: items ?? null,
          first: items?.[0],
          mixed: [null, id, "a"][id % 3],
          nothing: null,
        }))
        .sortBy("at", "id")
        .map((it) => ({ ...it, own: it.shop ?? it.name?.length ?? it.first?.sku }))
        .groupBy("shop", "isDear", "own")
        .aggregate((of) => ({ all: of.list((it) => JSON.stringify(it)) }))
        .map((it) => ({ ...it, all: it.all.toSorted() })),
  ],
  [
    "side columns",
    "two lookups in one side, whose records differ in their fields, and then its Map",
    (rows) => {
      const all = rows.map(({ id, at, price }) => (id % 3 ? { id, at, price } : { at, id }));
      return rows
        .using({ all: all.asMap((it) => it.id) })
        .map((it, { all }) => ({
          id: it.id,
          rise: (all.get(it.id + 1)?.price ?? 0) - (all.get(it.shop!)?.price ?? 0),
        }))
        .map((it, { all }) => ({ ...it, same: [all.get(it.id)].includes(all.get(it.id)) }))
        .groupBy((it) => ({ same: it.same, last: it.id % 100 }))
        .aggregate((of) => ({ rise: of.sum("rise") }));
    },
  ],
  [
    "side columns",
    "a side whose keys are made of two fields",
    (rows) =>
      rows
        .using({ all: rows.select("id", "shop", "price").asMap((it) => `${it.id}|${it.shop}`) })
        .map((it, { all }) => ({ id: it.id, price: all.get(`${it.id - 997}|${it.shop}`)?.price }))
        .groupBy((it) => ({ last: it.id % 100 }))
        .aggregate((of) => ({ price: of.sum("price") })),
  ],
  [
    "indexed lists",
    "searches of sides, whose keys repeat, are missing or NaN",
    (rows) => {
      const few = rows.filter((it) => it.id < 90).sortBy("id");
      const shops = few.map((it) => (it.id % 9 ? (it.shop ?? -1) : Number.NaN));
      return rows
        .using({ all: few.asArray(), shops: shops.asArray() })
        .map((it, { all, shops }) => ({
          id: it.id,
          first: all.find(({ shop }) => shop === it.shop)?.id,
          dearer: all.filter((other) => it.shop === other.shop && other.price! > it.price!).length,
          isKnown: shops.includes(it.id % 5 ? it.id % 50 : Number.NaN),
          isSame: shops.some((shop) => shop === (it.id % 5 ? it.id % 50 : Number.NaN)),
          atIndex: all.find((other, at) => other.shop === it.shop && at > 50)?.id,
          cheaper: all.findIndex((other) => other.price! < it.price!),
        }))
        .sortBy("id");
    },
  ],
  [
    "batch",
    "values that strings choose, which tie, are missing, or go beyond ASCII",
    (rows) =>
      rows
        .map((it) => ({
          ...it,
          name: (it.price && `${it.id % 3 ? "é" : "e"}${it.id % 5}`) || undefined,
        }))
        .groupBy("shop")
        .aggregate((of) => ({
          last: of.maxBy("id", "name"),
          first: of.minBy("name", (it) => it.at.toISOString()),
          at: of.maxBy("at", (it) => it.at.toISOString().slice(0, 7)),
        })),
  ],
  [
    "key codes",
    "labels of a flatMap, which later turn out to be many",
    (rows) =>
      rows
        .flatMap((it) =>
          [...(it.items ?? []).values()].map((item) => ({
            sku: it.id < 8500 ? (item?.sku ?? undefined) : `${it.id}`,
          })),
        )
        .groupBy("sku")
        .count(),
  ],
  [
    "batch",
    "an opaque function of a list, beside a date that it only copies",
    (rows) =>
      rows
        .filter(
          (it) => [...(it.items ?? [])].reduce((sum, item) => sum + (item?.units ?? 0), 0) > 1,
        )
        .map((it) => ({
          at: it.at,
          first: it.items!.toSorted((a, b) => (a?.units ?? 0) - (b?.units ?? 0))[0],
        }))
        .filter((it) => it.first !== undefined),
  ],
  [
    "hash shuffle",
    "states that continue in further records",
    (rows) =>
      rows
        .groupBy((it) => ({ key: it.id % 5 ? -1 : it.shop }))
        .aggregate((of) => ({
          ids: of.list("id"),
          names: of.countDistinct((it) => `n${it.id >> 1}`),
          median: of.quantile("id", 0.5),
          cheap: of.quantile("price", 0.1),
          high: of.quantile((it) => it.id, 0.99),
        })),
  ],
  [
    "keys with gaps",
    "missing and null fields",
    (rows) =>
      rows
        .select("id", "shop", "price")
        .groupBy((it) => ({ shop: it.shop, cheap: it.price ? it.price < 0 : null }))
        .sortBy("id")
        .take(20),
  ],
  ["candidates", "many of each group", (rows) => rows.groupBy("shop").sortBy("price").take(70)],
  [
    "record keys",
    "a distinct with missing fields, of which one is used",
    (rows) => rows.select("shop", "price", "items").distinct().select("price"),
  ],
  ["candidates", "a log", (rows) => rows.groupBy("shop").sortBy({ descending: "id" }).take(2)],
  [
    "candidates",
    "ranks with ties and missing keys",
    (rows) =>
      rows
        .select("id", "shop", "price")
        .groupBy("shop")
        .sortBy({ descending: "price" })
        .window((of) => ({ rank: of.rank(), before: of.lag("id") }))
        .filter((it) => it.rank <= 12),
  ],
  [
    "candidates",
    "dates, and then greater numbers",
    (rows) =>
      rows
        .filter((it) => it.id < 400 || it.id > 8600)
        .groupBy("shop")
        .sortBy((it) => (it.id < 400 ? new Date(it.id) : it.id))
        .take(1),
  ],
  [
    "batch",
    "measures of nulls, strings and records",
    (rows) =>
      rows
        .map((it) => ({ ...it, name: `${it.shop ?? "é"}${it.price}é${it.id % 9}` }))
        .groupBy("shop")
        .aggregate((of) => ({
          ...{ mean: of.average((it) => it.price ?? null), most: of.max((it) => it.price ?? null) },
          ...{ first: of.min("name"), last: of.max("name") },
          best: of.maxBy(({ id, name }) => ({ id, long: name.repeat(9) }), "price"),
        })),
  ],
  [
    "compiled loop",
    "the first strings",
    (rows) =>
      rows
        .map((it) => ({ id: it.id, name: it.price ? `${it.price}é${it.id}` : undefined }))
        .sortBy({ descending: "name" })
        .take(40),
  ],
  [
    "compiled loop",
    "decimals and bigints in a join",
    (rows) =>
      rows
        .map((it) => ({ id: BigInt(it.id) ** 4n, price: Decimal.from(it.price ?? 0).round(2) }))
        .fullJoin(rows.select("id"), "id", (it) => BigInt(it.id) ** 4n)
        .map(([it, other]) => ({ id: other?.id, gross: it?.price.times("1.19") })),
  ],
  [
    "sort ranges",
    "long keys",
    (rows) =>
      rows
        .select("id", "price")
        .sortBy((it) => `a prefix of all keys ${it.price}`)
        .aggregate((of) => ({ ids: of.list("id") })),
  ],
  [
    "beaten rows",
    "the end of a log",
    (rows) => rows.sortBy({ descending: (it) => [it.id >> 3, it.price] }).take(20),
  ],
  [
    "beaten rows",
    "strings with a prefix",
    (rows) =>
      rows.sortBy({ descending: (it) => (it.price ? `line ${it.id >> 1}` : undefined) }).take(21),
  ],
  [
    "window rows",
    "decimals that were decoded and are sent again",
    (rows) =>
      rows
        .map((it) => ({ id: it.id, paid: Decimal.from(it.price ?? -1e11).round(2) }))
        .sortBy("id")
        .groupBy((it) => ({ key: it.id % 60 }))
        .sortBy({ descending: "paid" })
        .window((of) => ({ total: of.running().sum("paid") })),
  ],
  [
    "compiled loop",
    "lists from the table of a join",
    (rows) =>
      rows
        .select("id", "shop")
        .leftJoin(
          rows.filter((it) => it.id < 30),
          "shop",
          "id",
        )
        .map(([{ id }, other]) => ({ id, last: other?.items?.at(-1) })),
  ],
  [
    "listed rows",
    "in order, before a join",
    (rows) =>
      rows
        .flatMap((it) => [
          { key: it.shop, at: it.at, by: "shop" },
          { key: it.id, at: it.at, by: `${it.price}` },
        ])
        .semiJoin(rows.select("shop"), "key", "shop")
        .groupBy("key")
        .aggregate((of) => ({ all: of.list("by"), last: of.last("at") })),
  ],
  [
    "compiled loop",
    "repeated rows that share a date, which is then changed",
    (rows) =>
      rows
        .flatMap((it) => [
          { id: it.id, at: it.at },
          { id: -1, at: it.at },
        ])
        .map((it) => ({ at: it.at.setTime(+it.at + 1) }))
        .groupBy("at")
        .count()
        .filter((it) => it.count > 0),
  ],
  [
    "key codes",
    "strings from a side, beside its numbers",
    (rows) =>
      rows
        .using({ all: rows.map((it) => ({ ...it, name: `n${it.id % 7}` })).asMap("id") })
        .map((it, { all }) => ({
          name: all.get(2 * it.id)?.name,
          price: all.get(it.id - 8500)?.price,
        }))
        .groupBy("name")
        .aggregate((of) => ({ sum: of.sum("price") })),
  ],
  [
    "key codes",
    "measures of what a side never has",
    (rows) =>
      rows
        .using({ all: rows.asMap("id") })
        .map((it, { all }) => ({ size: it.id % 7 ? "s" : "l", price: all.get(-1 - it.id)?.price }))
        .groupBy("size")
        .aggregate((of) => ({ sum: of.sum("price"), least: of.min("price") })),
  ],
  [
    "side lookups",
    "by numbers and by computed strings, in a filter, a flatMap and a map",
    (rows) => {
      const named = rows.map((it) => ({ ...it, name: `é${it.id}` })).filter((it) => it.id % 3 > 0);
      return rows
        .using({ byId: named.asMap("id"), byName: named.asMap((it) => `é${it.id}`) })
        .filter((it, { byId }) => byId.has(it.shop!) || byId.get(it.id / 2)?.price !== undefined)
        .flatMap((it, { byName }) => {
          const other = byName.get(`é${it.id + 1}`);
          return other ? [{ ...it, next: other.name, day: other.at.getUTCDay() }] : [];
        })
        .map((it, { byId }) => ({ ...it, shop: byId.get(it.id)?.shop ?? byId.get(-0)?.name }));
    },
  ],
  [
    "collected in loops",
    "after a flatMap, with records of other layouts",
    (rows) =>
      rows
        .flatMap(function* ({ id, at, items }) {
          for (const it of new Set(items).values())
            yield id % 500 ? { id, at, units: it?.units } : { id, it };
        })
        .leftJoin(rows.filter((it) => it.id < 200).select("id", "shop"), (it) => it.id % 300, "id")
        .flatMap(function* ([it, other]) {
          if (other?.shop !== 7) yield* [{ ...it, shop: other?.shop }];
        })
        .join(rows.filter((it) => it.id < 90).select("shop", "price"), "shop", "shop")
        .groupBy(([, other]) => ({ price: other.price }))
        .aggregate((of) => ({ n: of.count(), ids: of.sum(([it]) => it.id) })),
  ],
  ["lazy lists", "structs", (rows) => rows.select("id", "items")],
  [
    "window rows",
    "ties",
    (rows) =>
      rows
        .groupBy("shop")
        .sortBy("price")
        .window((of) => ({
          rank: of.rank(),
          before: of.lag("at"),
          name: of.lead((it) => (it.price ? `é${it.id}` : undefined)),
          all: of.sum("price"),
        }))
        .select("id", "rank", "before", "name", "all"),
  ],
  [
    "compiled loop",
    "days of a zone",
    (rows) => rows.groupBy((it) => ({ day: localDay("Australia/Lord_Howe", it.at) })).count(),
  ],
  [
    "compiled loop",
    "days of UTC",
    (rows) => rows.groupBy((it) => ({ day: localDay("UTC", it.at) })).count(),
  ],
  [
    "batch",
    "groups without their unread fields",
    (rows) =>
      rows
        .groupBy("shop")
        .sortBy((it) => -it.id)
        .flatMap((key, all) => [{ ...key, units: [...all].map((it) => it.items?.[0]?.units) }]),
  ],
];

let written: Promise<Uint8Array> | undefined;

async function parquetOfSales(): Promise<Uint8Array> {
  using folder = new RunFolder({});
  await run(from(sales), { output: folder.at("a.parquet"), slots: 1, partitions: 1 });
  return readFileSync(folder.at("a.parquet"));
}

test.each(QUERIES)("%s: %s", async (path, _, given) => {
  const query = given as (rows: Sales) => Sales;
  written ??= parquetOfSales();
  using folder = new RunFolder({ "a.parquet": await written });
  const columns = {
    id: "int",
    shop: "int?",
    price: "number?",
    at: "date",
    items: "json?",
  } as const;
  const table = from(parquet({ columns }), { path: folder.at("a.parquet") }) as unknown as Sales;
  let taken = 0;
  onFastPath(path, (rows) => {
    taken += rows;
  });
  const found = await query(table).toArray(OPTIONS);
  expect(taken).toBeGreaterThan(0);
  const lines = (all: readonly unknown[]) =>
    all
      .map((it) => JSON.stringify(it, (_, value) => (value === undefined ? "undefined" : value)))
      .sort()
      .join("\n");
  const copies = sales.map((it) => ({ ...it, at: new Date(it.at) }));
  expect(lines(found)).toBe(lines((await testDataset(query(from(copies)), {})).output));
});

test("an opaque function of dictionaries runs once for each value, unless that could show", async () => {
  const rows = sales.map(({ id }) => ({
    id,
    version: `${id % 3}.${id % 11}`,
    isNew: id % 7 === 0,
  }));
  using folder = new RunFolder({});
  await run(from(rows), { output: folder.at("a.parquet"), slots: 1, mapTasks: 1 });
  const columns = { id: "int", version: "string", isNew: "boolean" } as const;
  const table = from(parquet({ columns }), { path: folder.at("a.parquet") });
  const total = (version: string) => {
    let sum = 0;
    for (const part of version.split(".").values()) sum += Number(part);
    return sum;
  };
  let taken = 0;
  onFastPath("distinct rows", (count) => {
    taken += count;
  });
  type Row = (typeof rows)[number];
  const isWanted = (it: Row) => total(it.version) > 5 || it.isNew;
  expect(await table.filter(isWanted).toArray(OPTIONS)).toEqual(rows.filter(isWanted));
  expect(taken).toBeGreaterThan(0.9 * ROWS);
  const named = (it: Row) => ({ id: it.id, sum: total(it.version), name: `v${total(it.version)}` });
  expect(await table.map(named).sortBy("id").toArray(OPTIONS)).toEqual(rows.map(named));
  expect(taken).toBeGreaterThan(1.8 * ROWS);

  const drawn = table.map((it) => ({ value: total(it.version) + Math.random() })).distinct();
  expect(await drawn.toArray(OPTIONS)).toHaveLength(ROWS);
  const lists = table
    .map((it) => ({
      id: it.id,
      all: [total(it.version)].concat(it.version.split(".").map(Number)),
    }))
    .map((it) => it.all.push(it.id));
  expect(new Set(await lists.toArray(OPTIONS))).toEqual(new Set([4]));
  const counting = table.filter((it, { count }) => {
    count("calls");
    return total(it.version) > 99;
  });
  const { counters } = await run(counting, { ...OPTIONS, output: folder.at("none.csv") });
  expect(counters.user.calls).toBe(ROWS);
});

test("a loop over the characters of a column makes its string once", async () => {
  const rows = ["é".repeat(900_000), "ab"].map((text) => ({ text }));
  using folder = new RunFolder({});
  await run(from(rows), { output: folder.at("a.parquet"), slots: 1 });
  const table = from(parquet({ columns: { text: "string" } }), { path: folder.at("a.parquet") });
  const hash = (text: string) => {
    let sum = 0;
    for (let i = 0; i < text.length; i++)
      sum = (sum * 31 + text.charCodeAt(text.length - 1 - i)) | 0;
    return sum;
  };
  const hashes = (it: { text: string }) => ({ own: hash(it.text) });
  let taken = 0;
  onFastPath("compiled loop", (count) => {
    taken += count;
  });
  const found = await table.map(hashes).sortBy("own").toArray(OPTIONS);
  expect(found).toEqual(rows.map(hashes).sort((a, b) => a.own - b.own));
  expect(taken).toBeGreaterThan(0);
});

test("a map of plain values is made on request, whatever its keys are", async () => {
  const key = fc.constantFrom("a", "b", "7", "__proto__", "toString", "");
  const maps = await fc.sample(
    maybe(
      fc.array(fc.tuple(key, maybe(fc.constantFrom("x", "y"), null)), { maxLength: 3 }),
      undefined,
    ),
    { numRuns: 500 },
  );
  using folder = new RunFolder({});
  const all = maps.map((pairs) => ({ map: pairs && new Map(pairs) }));
  await run(from(all), { output: folder.at("a.parquet"), slots: 1, mapTasks: 1 });
  let taken = 0;
  onFastPath("lazy lists", (rows) => {
    taken += rows;
  });
  const found = await from(parquet({ columns: { map: "json?" } }), {
    path: folder.at("a.parquet"),
  }).toArray(OPTIONS);
  expect(taken).toBeGreaterThan(400);
  expect(found.map(({ map }) => map && Object.entries(map))).toEqual(
    maps.map((pairs) => pairs && Object.entries(Object.fromEntries(pairs))),
  );
});

test("a 64-bit integer is a bigint in a struct as in a list, however small it is", async () => {
  using folder = new RunFolder({});
  const all = [1n, 2n].map((n) => ({ struct: { signed: n, unsigned: n }, list: [n] }));
  const columns = { struct: { signed: "int64", unsigned: "uint64" } } as const;
  const path = folder.at("a.parquet");
  await run(from(all).write({ format: "parquet", columns }), { output: path, slots: 1 });
  expect(await from(parquet(), { path }).toArray(OPTIONS)).toEqual(all);
});

test("a list that the caller changes between two runs is indexed again", async () => {
  using folder = new RunFolder({ "a.csv": `id\n${sales.map(({ id }) => id).join("\n")}\n` });
  const rows = from(csv({ columns: { id: "int" } }), { path: folder.at("a.csv") });
  const seen = Array.from({ length: 70 }, (_, id) => ({ id }));
  let indexed = 0;
  onFastPath("indexed lists", () => indexed++);
  for (; seen.length < 73; seen.push({ id: seen.length })) {
    const found = rows.filter(({ id }) => seen.some((it) => it.id === id));
    expect(await found.toArray(OPTIONS)).toEqual(seen);
  }
  expect(indexed).toBeGreaterThan(2);
});

test("a sample has the same rows from batches as from single records", async () => {
  written ??= parquetOfSales();
  using folder = new RunFolder({ "a.parquet": await written });
  const rows = from(parquet({ columns: { id: "int" } }), { path: folder.at("a.parquet") });
  let taken = 0;
  onFastPath("beaten rows", () => taken++);
  const single = await rows
    .flatMap((it) => new Set([it]))
    .sample(30)
    .toArray(OPTIONS);
  expect(taken).toBe(0);
  expect(await rows.sample(30).toArray(OPTIONS)).toEqual(single);
  expect(taken).toBeGreaterThan(0);
});

test("a scan keeps all rows whose keys a join has, whatever the other numbers are", async () => {
  const odd = fc.constantFrom(
    undefined,
    -0,
    -1,
    0.5,
    32_767,
    32_768,
    2 ** 32 + 7,
    2 ** 52,
    Infinity,
  );
  const keys = await fc.sample(fc.oneof(odd, fc.noBias(fc.nat(70_000))), { numRuns: 20_000 });
  const all = keys.map((key, id) => ({ key, id, filler: `${Math.sin(id)}${Math.cos(id)}` }));
  using folder = new RunFolder({});
  await run(from(all), { output: folder.at("a.parquet"), slots: 1, partitions: 1, mapTasks: 1 });
  const table = from(parquet({ columns: { key: "number?", id: "int" } }), {
    path: folder.at("a.parquet"),
  });
  const wanted = new Set([
    0,
    7,
    32_767,
    ...(await fc.sample(fc.noBias(fc.nat(32_767)), { numRuns: 300 })),
  ]);
  let taken = 0;
  onFastPath("scanned keys", () => taken++);
  const found = await table.semiJoin(from([...wanted]), "key", (it) => it).toArray(OPTIONS);
  expect(taken).toBeGreaterThan(0);
  expect(found.map(({ id }) => id)).toEqual(
    all.flatMap(({ key, id }) => (wanted.has(key!) ? id : [])),
  );
});

test("an error in a repeated row names the record that it stems from", async () => {
  const lines = sales.map(({ id }) => `${id},${id === 6000 ? "" : "x"}\n`);
  using folder = new RunFolder({ "a.csv": `id,name\n${lines.join("")}` });
  let taken = 0;
  onFastPath("listed rows", () => taken++);
  const lengths = from(csv({ columns: { id: "int", name: "string?" } }), {
    path: folder.at("a.csv"),
  })
    .flatMap(({ id, name }) => [
      { id, name: "a" },
      { id, name },
    ])
    .map(({ id, name }) => ({ id, length: name!.length }));
  await expect(lengths.toArray(OPTIONS)).rejects.toThrow(/6000,/);
  expect(taken).toBeGreaterThan(0);
});

test("an error after a join names the line that a collected record stems from", async () => {
  const lines = sales.map(({ id }) => `é${id} ${id % 5} ${id === 6000 ? "bad" : 1}\r\n`);
  using folder = new RunFolder({ "a.log": lines.join("") });
  let taken = 0;
  onFastPath("collected in loops", () => taken++);
  const lengths = from(text(), { path: folder.at("a.log") })
    .flatMap(function* (line) {
      for (const key of line.split(" ").splice(1)) yield { key };
    })
    .leftJoin(from([0, 1, 2, 3, 4].map((n) => ({ key: `${n}`, name: "x" }))), "key", "key")
    .map(([, found]) => ({ length: found!.name.length }));
  const offset = Buffer.byteLength(lines.slice(0, 6000).join(""));
  const failure = await lengths.toArray(OPTIONS).catch((error: Error) => error.message);
  expect(failure).toContain("é6000 0 bad");
  expect(failure).toContain(`at byte ${offset}`);
  expect(taken).toBeGreaterThan(0);
});

test("lines are the same in batches, whatever their letters, lengths and ends", async () => {
  const line = fc.oneof(
    { arbitrary: fc.stringMatching(/^[ab ]{0,30}$/), weight: 20 },
    { arbitrary: fc.stringMatching(/^[aé😀 ]{0,9}$/u), weight: 1 },
  );
  const end = fc.constantFrom("\n", "\r\n");
  const drawn = await fc.sample(fc.noBias(fc.tuple(line, end)), { numRuns: 3000 });
  const ascii = drawn.filter(([it]) => Buffer.byteLength(it) === it.length);
  const all = [...ascii, ...ascii, ["a ".repeat(3000), "\n"], ...drawn, ...drawn, ["a last", ""]];
  using folder = new RunFolder({ "a.log": all.flat().join("") });
  let taken = 0;
  onFastPath("compiled loop", (rows) => {
    taken += rows;
  });
  const wanted = (it: string) => !it.endsWith("b") && it.length !== 3;
  const parts = (it: string) => ({ it, second: it.split(" ")[1], has: it.includes("é") });
  const found = await from(text(), { path: folder.at("a.log") })
    .filter(wanted)
    .map(parts)
    .toArray(OPTIONS);
  expect(found).toEqual(
    all
      .map(([it]) => it!)
      .filter(wanted)
      .map(parts),
  );
  expect(taken).toBeGreaterThan(all.length / 2);
});

test("a function that changes a date of a side fails, also where lookups are joins", async () => {
  written ??= parquetOfSales();
  using folder = new RunFolder({ "a.parquet": await written });
  const rows = from(parquet({ columns: { id: "int", at: "date" } }), {
    path: folder.at("a.parquet"),
  });
  const changed = rows
    .using({ all: rows.asMap("id") })
    .map((it, { all }) => ({ id: it.id, at: all.get(it.id)!.at }))
    .map((it) => ({ time: it.id === 6000 ? it.at.setTime(0) : 0 }));
  await expect(changed.toArray(OPTIONS)).rejects.toThrow(/frozen/);
});

test("getOrInsert does not change a side", async () => {
  const rows = from([{ id: 1 }, { id: 2 }]);
  const changed = rows
    .using({ all: rows.asMap("id") })
    .map((it, { all }) => (all as Map<number, typeof it>).getOrInsert(-it.id, it));
  await expect(changed.toArray(OPTIONS)).rejects.toThrow(/frozen/);
});

test("a side that is a map has only the fields that are read, unless a record is used whole", async () => {
  using folder = new RunFolder({ "a.csv": "id,name,bad\n1,a,x\n2,b,y\n" });
  const columns = { id: "int", name: "string", bad: "number" } as const;
  const table = from(csv({ columns }), { path: folder.at("a.csv") });
  for (const side of [table.asMap("id"), table.asMap((it) => it.id)]) {
    const ids = from([2, 3]).using({ side });
    const names = ids.map((id, { side }) => [side.has(id), side.get(id)?.name]);
    expect(await names.toArray()).toEqual([
      [true, "b"],
      [false, undefined],
    ]);
    for (const whole of [
      names.map((_, { side }) => ({ ...side.get(1) })),
      ids.map((id, { side }) => JSON.stringify(side.get(id))),
      ids.map((_, { side }) => Math.max(...Array.from(side.values(), (it) => it.id))),
    ])
      await expect(whole.toArray({ maxAttempts: 1 })).rejects.toThrow(/"bad"/);
  }
});

test("a fold takes batches and single records in their order, and its error names the record", async () => {
  // The reader leaves the row after an empty one to the plain path.
  const ids = Array.from({ length: 3 * ROWS }, (_, id) => id);
  const lines = ids.map((id) => `${id},${id % 3 ? id % 2 : "-0"}\n${id % 5000 ? "" : ",\n"}`);
  using folder = new RunFolder({ "a.csv": `id,key\n${lines.join("")}` });
  const table = from(csv({ columns: { id: "int", key: "number" } }), { path: folder.at("a.csv") });
  const folded = (bad: number) =>
    table.groupBy("key").aggregate((of) => ({
      ids: of.fold("id", {
        start: () => [] as number[],
        add(all, id) {
          if (id === bad) throw new Error("bad id");
          all.push(id);
          return all;
        },
        merge: (a, b) => a.concat(b),
      }),
    }));
  let taken = 0;
  onFastPath("aggregated rows", (rows) => {
    taken += rows;
  });
  const groups = await folded(-1).sortBy("key").toArray(OPTIONS);
  expect(taken).toBeGreaterThan(ROWS);
  expect(taken).toBeLessThan(3 * ROWS);
  const isOdd = (id: number) => id % 3 > 0 && id % 2 > 0;
  expect(groups.map((it) => it.ids)).toEqual([ids.filter((it) => !isOdd(it)), ids.filter(isOdd)]);
  await expect(folded(17_003).toArray({ ...OPTIONS, maxAttempts: 1 })).rejects.toThrow(/17003,1/);
});
