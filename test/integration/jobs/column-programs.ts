/**
 * Many short programs on a table with columns. Each has a `from` of its own, so it gets batches.
 */

import process from "node:process";
import { inspect } from "node:util";
import { csv, type Dataset, from, ndjson, outputs, parquet, words } from "sheaf";

const columns = {
  id: "int",
  few: "string",
  text: "string?",
  small: "int?",
  amount: "number?",
  day: "date?",
  big: "bigint?",
  flag: "boolean",
  "7": "int",
} as const;
const NONE = { column: "none", type: "int?" } as const;
const path = process.env.TABLE ?? "table.csv";
const formats = {
  csv: csv({ quote: '"', columns }),
  parquet: parquet({ columns }),
  // JSON has no dates, and its lines with a bigint are parsed.
  ndjson: ndjson({ columns: { ...columns, day: NONE, big: NONE } }),
};
const format = formats[/parquet|ndjson/.exec(path)?.[0] as "csv"] ?? formats.csv;
const table = () => from(format, { path });
const shared = new Date(0);
const DAY = new Date("2024-03-01");
/** Shows what JSON would hide, such as -0 and the order of fields. */
const shown = (record: unknown) => inspect(record, { breakLength: Number.POSITIVE_INFINITY });

/** The keys in `KEYS`, because each takes a second. */
const keys = (process.env.KEYS ?? "text").split(",") as (keyof typeof columns & string)[];
const byEachKey = keys.flatMap((key) => [
  table()
    .groupBy(key)
    .aggregate((of) => ({
      rows: of.count(),
      sum: of.sum("amount"),
      mean: of.average("small"),
      spread: of.standardDeviation("amount"),
      least: of.min("amount"),
      most: of.max("amount"),
      amounts: of.countDistinct("amount"),
      first: of.first("day"),
      last: of.last("few"),
      latest: of.maxBy("flag", "day"),
      cheapest: of.minBy("id", "amount"),
      total: of.sum((row) => BigInt(row.id)),
    })),
  table()
    .groupBy("few")
    .aggregate((of) => ({
      kinds: of.countDistinct(key),
      middle: of.quantile("amount", 0.5),
      least: of.minBy("id", key),
      most: of.maxBy(key, "amount"),
    })),
  table().select("id", key).sortBy({ descending: key }),
  table().distinct(key),
  table().distinct("few", key),
  table().select("id", key, "amount").groupBy(key).sortBy({ descending: "amount" }).take(2),
  table().select("id", key).fullJoin(table().distinct(key), key, key),
  table().join(table().distinct(key).take(9), key, key),
  table().semiJoin(table().take(9), key, key).groupBy("few").count(),
  table().antiJoin(table().take(9), key, key),
]);

/** Without columns, only the lines that pass are parsed. */
const lines = () =>
  from(ndjson<{ few: string; text?: string | null; small?: number | null; big: bigint }>(), {
    path,
  });
const nested = () =>
  from(ndjson<{ one: { few: string; text: unknown }; list: unknown[] }>(), {
    path: path.replace("/ndjson/", "/nested/"),
  });
const ofLines = [
  lines().filter((row) => row.few !== "a" && row.text !== null),
  lines()
    .filter("few", (few) => few < "c")
    .groupBy("few", "text")
    .aggregate((of) => ({ sum: of.sum("small") })),
  lines()
    .filter((row) => row.few > "a")
    .groupBy("big")
    .count(),
  lines().map(({ text, small }) => [text, small]),
  lines().select("few", "small").distinct(),
];

const ids = () => table().select("id", "few", "text", "amount", "day");
const numbered = (row: { id: number }) => `#${row.id % 5}`;
const branched = table().filter((row) => row.id % 3 > 0);
/** Pairs, the columns that maps make, and the batches that come out of a shuffle or a run. */
const ofResults = [
  table()
    .join(ids(), "small", "id")
    .map(([row, { few, day }]) => ({ ...row, other: few, day, twice: row.id * 2, 3: `${few}!` }))
    .sortBy("other", { descending: "twice" }),
  table()
    .leftJoin(
      ids().take(300),
      (row) => [row.few, row.id % 50],
      (row) => [row.few, row.id % 50],
    )
    .filter(([row, other]) => !other || other.id !== row.id)
    .groupBy(([{ few }, other]) => ({
      few,
      text: other?.text,
      n: numbered({ id: other?.id ?? 0 }),
    }))
    .aggregate((of) => ({ sum: of.sum(([row, other]) => (other ? other.amount : row.id)) })),
  ids()
    .join(ids().take(200), "id", "id")
    .join(ids().take(40), ([row]) => row.few, "few")
    .map(([[row, again], third]) => [row.id, again.text, third.day, third.amount])
    .distinct(),
  ids()
    .fullJoin(
      ids(),
      (row) => row.id % 700,
      (row) => row.id % 900 || undefined,
    )
    .map((pair) => ({ left: pair[0]?.text, right: pair[1] })),
  ids()
    .join(ids().take(30), "few", "few")
    .filter(([row]) => row.day?.setUTCDate(row.day.getUTCDate() + 1) !== 0)
    .groupBy(([row]) => ({ day: row.day }))
    .count(),
  ids()
    .map((row) => ({
      id: row.id,
      next: row.day && new Date(row.day.getTime() + 1),
      cut: row.text?.slice(0, 1),
      list: [row.id],
    }))
    .groupBy("cut", "next")
    .aggregate((of) => ({ first: of.first("list"), most: of.max("next"), mean: of.average("id") }))
    .map(({ cut, ...rest }) => ({ cut: cut?.length, ...rest }))
    .sortBy("cut"),
  ids()
    .groupBy((row) => ({ n: numbered(row), pair: row.id >> 1 }))
    .aggregate((of) => ({
      sum: of.sum("amount"),
      spread: of.standardDeviation("id"),
      text: of.min("text"),
    }))
    .map((row) => ({ ...row, sum: -row.sum })),
  ids().sortBy({ descending: "amount" }).take(5),
  table()
    .groupBy(({ flag, day }) => ({
      flag,
      iso: day?.toISOString(),
      utc: `${day?.getUTCHours()}:${day?.getUTCMinutes()} ${day?.getUTCDay()}`,
      local: day?.getMonth(),
    }))
    .aggregate((of) => ({
      first: of.first("text"),
      last: of.last("day"),
      flags: of.list("flag"),
      big: of.max("big"),
      middle: of.quantile("amount", 0.3),
      mixed: of.max((row) => row.small || row.text),
    })),
  table()
    .flatMap((row) => [row, row])
    .groupBy("few")
    .aggregate((of) => ({
      last: of.last("amount"),
      day: of.min("day"),
      middle: of.quantile("small", 0.5),
      mixed: of.min((row) => row.text ?? row.id),
    })),
  table()
    .select("id", "flag", "big")
    .sortBy({ descending: "flag" }, (row) => [row.big, row.flag]),
  ids().sortBy("day", "text").take(5),
  branched.map(({ few, big }) => ({ few, big, when: DAY })).filter(({ when }) => when === DAY),
  branched.groupBy("id").count().groupBy("count").count(),
];

const pairs = () => table().select("id", "few").join(table().select("id", "small"), "id", "id");
const set = (record: object, id: number) => Object.assign(record, { id }).id;
/** They change a record that they also copy. After `distinct`, no function follows in the task. */
const changing = [
  pairs().map(([row, other]) => {
    set(row, other.small ?? 0);
    return row;
  }),
  pairs().map(([row]) => ({ next: set(row, row.id + 1), ...row })),
  table()
    .select("id")
    .map((row) => ({ one: row, same: row }))
    .map(({ one, same }) => set(one, 1) + same.id),
].map((each) => (each as Dataset<unknown>).distinct());

/** One object serves all results. Halfway its layout changes, and now and then a value's type. */
const reused = table().flatMap(function* ({ id, few, text, amount, day, flag }) {
  const odd = [null, Number.NaN, -0, 1n, "\ud83d", "\ude00", new Date(Number.NaN), [id]][id % 997];
  const record = { few, text, day, inner: { flag: flag || null, pair: [id % 9, amount] }, odd };
  yield id < 700 ? record : { ...record, more: text?.slice(0, 1) };
  record.inner.pair[0] = -0;
  record.day?.setUTCDate(1);
  if (id < 700) yield record;
});
/** Single records that are collected as columns, for each kind of shuffle. */
const collected = [
  reused.distinct(),
  reused.map(({ text, inner }) => (inner.pair[0] === 8 && text === "a" ? 8 : text)).distinct(),
  ids()
    .flatMap(({ few, text, id }) => words(`${text} ${few}${id % 3}${"Long".repeat(id % 6)}`))
    .groupBy((word) => ({ word, size: word.length > 1 ? 1 : undefined, a: word.toLowerCase() }))
    .count(),
  reused.sortBy({ descending: "text" }, "day"),
  reused.fullJoin(ids().take(9), "text", "text"),
  reused
    .groupBy(({ few, inner }) => ({ few, flag: inner.flag }))
    .sortBy("day")
    .flatMap((key, records) => [{ key, all: JSON.stringify([...records].map(shown)) }]),
  reused.groupBy("text").aggregate((of) => ({
    days: of.countDistinct("day"),
    last: of.last("odd"),
    pairs: of.list((record) => record.inner.pair),
    sum: of.sum((record) => record.inner.pair[1]),
  })),
];

const seen = new Set<number>();

const others = [
  table()
    .filter(({ id }) => !seen.has(id >> 2))
    .map(({ id }) => seen.add(id >> 2) && id),
  ...changing,
  ...collected,
  // `null` and `undefined` are one group.
  table()
    .groupBy(({ id }) => ({ none: id % 7 === 1 ? undefined : null }))
    .aggregate((of) => ({ last: of.last("id") })),
  ...ofResults,
  ...(format === formats.ndjson ? ofLines : []),
  table()
    .join(table().take(99), "small", "7")
    .map(([, other]) => (other as { id: number }).id++),
  table(),
  table().select("text", "few", "7").distinct(),
  table().select("few", "id").distinct(),
  table().groupBy("few", "text", "day").count(),
  table().groupBy("text").sortBy("small", "id").take(1),
  table()
    .groupBy((row) => ({ text: row.text, odd: row.id % 2 }))
    .sortBy("small", "id")
    .take(2),
  table()
    .sortBy("small", "id")
    .distinct("few", (row) => row.text?.slice(1)),
  table()
    .filter((row) => row.day !== undefined && row.day >= DAY && row.day.getUTCDate() !== 3)
    .filter(({ few, small }, { count }) => {
      count("seen");
      return (few !== "N" && small) as boolean;
    })
    .filter("text", (text) => text?.length !== 1)
    .groupBy("few")
    .aggregate((of) => ({
      flags: of.count((row) => row.flag),
      late: of.count((row) => row.day! > DAY),
      net: of.sum((row) => row.amount && row.amount * (1 - row.id / 7)),
      gaps: of.average((row) => (row.id % 97 === 0 ? null : row.small)),
    })),
  table().aggregate((of) => ({ last: of.max("day"), text: of.min((row) => row.text) })),
  table().aggregate((of) => ({ odd: of.max((row) => (row.id === 900 ? Number.NaN : row.id)) })),
  table()
    .groupBy((row) => ({ year: row.day?.getUTCFullYear(), few: row.few }))
    .aggregate((of) => ({ sum: of.sum("amount") })),
  // These functions change their records, which later ones must see, and no other row.
  table()
    .filter((row) => row.day?.setUTCFullYear(2000 + (row.id % 3)) !== 0)
    .groupBy("day")
    .count(),
  table()
    .filter((row) => ++(row as { id: number }).id % 2 === 0)
    .aggregate((of) => ({ ids: of.sum("id") })),
  table()
    .filter((row) => shared.setTime(row.id) >= 0)
    .map(() => shared.getTime()),
  table().aggregate((of) => ({ ids: of.countDistinct((row) => shared.setTime(row.id) && shared) })),
  table().map((row) => ({ ...row, late: row.day! <= DAY })),
];

export default outputs({
  ...Object.fromEntries(
    [...byEachKey, ...others].map((each, i) => [`p${i}`, (each as Dataset<unknown>).map(shown)]),
  ),
  csv: table().write({ format: "csv" }),
  made: table()
    .filter((row) => row.id % 2 === 0)
    .map((row) => ({ ...row, 1: row.amount! / 3 }))
    .write({ format: "tsv" }),
  parquet: table().write({ format: "parquet" }),
  ndjson: table().write({ format: "ndjson" }),
  ...(format === formats.ndjson && {
    kept: lines()
      .filter((row) => row.few !== "a")
      .write({ format: "ndjson" }),
    inner: nested()
      .filter((row) => row.one.few !== "a")
      .write({ format: "ndjson" }),
    picked: nested()
      .map(({ one, list }) => ({ text: one.text, size: one.few.length, list }))
      .write({ format: "ndjson" }),
    listed: nested()
      .map(({ one, list }) => ({ one, list }))
      .write({ format: "csv" }),
    unique: nested()
      .filter((row) => row.one.few !== "a")
      .groupBy("one" as never)
      .count()
      .map(shown),
  }),
  nested: table()
    .map(({ few, text, amount }) => ({ one: { few, text }, list: [few, amount] }))
    .write({ format: "ndjson" }),
});
