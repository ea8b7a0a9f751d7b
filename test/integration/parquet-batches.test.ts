/** Dictionaries, structs and measures on the batches of a Parquet file, against plain arrays. */

import type { SchemaElement } from "hyparquet";
import { parquetWriteBuffer } from "hyparquet-writer";
import { type Dataset, from, parquet } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import { IN_THIS_THREAD, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 40_000;
const events = Array.from({ length: ROWS }, (_, id) => ({
  id,
  // Each row group has other entries, and some of them have no match.
  sku: id % 11 === 0 ? undefined : `é${(id % 40) + Math.floor(id / 5000) * 15}`,
  geo: id % 13 === 0 ? undefined : { city: `c${id % 7}`, zip: id % 17 === 0 ? null : id % 3000 },
}));
const products = Array.from({ length: 100 }, (_, n) => ({ sku: `é${n % 90}`, kind: `k${n % 6}` }));

const optional = (name: string, type: "INT32" | "BYTE_ARRAY"): SchemaElement => ({
  name,
  type,
  repetition_type: "OPTIONAL",
  ...(type === "BYTE_ARRAY" && { converted_type: "UTF8" }),
});
const FILE = parquetWriteBuffer({
  schema: [
    { name: "root", num_children: 3 },
    ...[optional("id", "INT32"), optional("sku", "BYTE_ARRAY")],
    { name: "geo", repetition_type: "OPTIONAL", num_children: 2 },
    ...[optional("city", "BYTE_ARRAY"), optional("zip", "INT32")],
  ],
  columnData: (["id", "sku", "geo"] as const).map((name) => ({
    name,
    data: events.map((it) => it[name]),
  })),
  rowGroupSize: 5000,
  pageSize: 4000,
});

let compiledRows = 0;
onFastPath("compiled loop", (rows) => {
  compiledRows += rows;
});

function eventsIn(folder: RunFolder) {
  const columns = { id: "int", sku: "string?", geo: "json?" } as const;
  return from(parquet({ columns }), { path: folder.at("a.parquet") });
}

test("joins on a dictionary's codes give each pair, also through a stored result", async () => {
  using folder = new RunFolder({ "a.parquet": new Uint8Array(FILE) });
  const pairs = eventsIn(folder)
    .leftJoin(from(products), "sku", "sku")
    .map(([{ id, sku }, product]) => ({ id, sku, kind: product?.kind }));
  const again = pairs.fullJoin(from([{ kind: "k1" }]), "kind", "kind").map(([pair]) => pair);
  const expected = events.flatMap(({ id, sku }) => {
    const kinds = products.filter((it) => it.sku === sku).map(({ kind }) => kind);
    return (kinds.length > 0 ? kinds : [undefined]).map((kind) => ({ id, sku, kind }));
  });
  const lines = (all: unknown[]) => all.map((it) => JSON.stringify(it)).sort();
  expect(lines(await again.toArray(IN_THIS_THREAD))).toEqual(lines(expected));
});

test("a compiled loop reads the fields of a struct, in which a missing value is null", async () => {
  using folder = new RunFolder({ "a.parquet": new Uint8Array(FILE) });
  compiledRows = 0;
  const isWanted = (event: object) => {
    const { geo } = event as (typeof events)[number];
    return geo?.city !== "c3" && geo?.zip !== 5;
  };
  const found = await eventsIn(folder).filter(isWanted).toArray(IN_THIS_THREAD);
  expect(found).toStrictEqual(events.filter(isWanted));
  expect(compiledRows).toBeGreaterThanOrEqual(process.env.SHEAF_KERNELS === "off" ? 0 : ROWS);
});

test("several distinct counts of groups that exceed a batch count each value once", async () => {
  using folder = new RunFolder({ "a.parquet": new Uint8Array(FILE) });
  const rows = eventsIn(folder).map(({ id, sku }) => ({ id, sku, low: id % 9001, big: id > 20 }));
  const found = await rows
    .concat(
      rows,
      eventsIn(folder).map(({ id }) => ({ id, sku: "x", low: -id, big: true })),
    )
    .groupBy("big")
    .aggregate((of) => ({
      low: of.countDistinct("low"),
      texts: of.countDistinct((it) => `${it.id % 20_000}`),
      skus: of.countDistinct("sku"),
      all: of.count(),
    }))
    .sortBy("big")
    .toArray(IN_THIS_THREAD);
  const skus = (all: typeof events) => new Set(all.flatMap((it) => it.sku ?? [])).size;
  expect(found).toEqual([
    { big: false, low: 21, texts: 21, skus: skus(events.slice(0, 21)), all: 42 },
    {
      big: true,
      low: 9000 + ROWS,
      texts: 20_000,
      skus: skus(events.slice(21)) + 1,
      all: 3 * ROWS - 42,
    },
  ]);
});

test("first, last and maxBy keep the order of rows when values grow long, or a key is -0", async () => {
  using folder = new RunFolder({ "a.parquet": new Uint8Array(FILE) });
  const rowOf = ({ id, sku }: { id: number; sku: string | undefined }) => ({
    key: id === 30_000 ? -0 : id % 3,
    text: id > 20_000 && id < 21_000 ? sku?.repeat(30) : sku,
    score: id % 25_000,
    big: BigInt(id),
  });
  const query = (rows: Dataset<ReturnType<typeof rowOf>>) =>
    rows
      .groupBy("key")
      .aggregate((of) => ({
        ...{ first: of.first("text"), last: of.last("text"), end: of.last("big") },
        ...{ most: of.maxBy("text", "score"), least: of.minBy("big", "score") },
        ...{ total: of.sum("big"), greatest: of.max("big"), mean: of.average("big") },
      }))
      .sortBy("key");
  const { output } = await testDataset(query(from(events.map(rowOf))), {});
  expect(await query(eventsIn(folder).map(rowOf)).toArray(IN_THIS_THREAD)).toEqual(output);
});
