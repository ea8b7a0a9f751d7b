/** Batches and records give the same Arrow file, which holds the values of its input. */

import { fixedSizeList, float32, Type, tableFromIPC } from "@uwdata/flechette";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readFormat } from "../../../test/support/read-format.ts";
import { rewritten } from "../../../test/support/rewritten-table.ts";
import { tableOf, typesOf } from "../../../test/support/typed-tables.ts";
import { structOf } from "../../types/data-type.ts";
import { parquet } from "../parquet/parquet.ts";
import { arrow } from "./arrow.ts";
import { arrowEncoder } from "./arrow-records.ts";

test("arrowEncoder writes columns of any scalar type", async () => {
  const tables = typesOf(0)
    // Arrow has other forms of these.
    .filter(([type]) => !/^(interval|encoded)$/.test(type.kind) && !("isInt96" in type))
    .chain(([type, values]) => fc.tuple(fc.constant(type), fc.array(values, { minLength: 1 })));
  await fc.assert(
    fc.property(tables, async ([type, values]) => {
      const table = await tableOf(
        { v: type },
        values.map((v) => ({ v })),
      );
      const encoder = arrowEncoder([{ name: "v", type }], false);
      const file = await rewritten(parquet(), table, encoder, "batches");
      expect(file).toEqual(await rewritten(parquet(), table, encoder, "records"));
      expect(await readFormat(arrow(), file)).toEqual(await readFormat(parquet(), table));
    }),
    { numRuns: 200 },
  );
});

test("a record batch ends after the same row, also within a batch", async () => {
  const rows = Array.from({ length: 9000 }, (_, n) => ({
    s: n % 9 ? "é".repeat(1000 + (n % 300)) : undefined,
  }));
  const columns = [{ name: "s", type: { kind: "string" } }] as const;
  const [table, encoder] = [await tableOf(columns, rows), arrowEncoder(columns, false)];
  const file = await rewritten(parquet(), table, encoder, "batches");
  expect(file.equals(await rewritten(parquet(), table, encoder, "records"))).toBe(true);
  expect(tableFromIPC(file).children[0]!.data).toHaveLength(2);
  expect((await readFormat(arrow(), file, [1000])).records).toEqual(rows);
});

test.each([0, 1, 3])(
  "microseconds keep their instant if their footer names the unit %i",
  async (unit) => {
    const stated = { typeId: 10, unit, timezone: "Asia/Tokyo" };
    const item = { kind: "timestamp", unit: "us", isUtc: true } as const;
    const list = { typeId: 12, children: [{ name: "item", nullable: true, type: stated }] };
    const columns = [
      { name: "at", type: { ...item, arrow: JSON.stringify({ type: stated }) } },
      { name: "all", type: { kind: "list", item, arrow: JSON.stringify({ type: list }) } },
    ] as const;
    const rows = [{ at: new Date(17e11), all: [new Date(17e11)] }];
    const file = await rewritten(
      parquet(),
      await tableOf(columns, rows),
      arrowEncoder(columns, false),
      "records",
    );
    expect((await readFormat(arrow(), file)).records).toEqual(rows);
    expect(tableFromIPC(file).schema.fields[0]!.type).toMatchObject({ timezone: "Asia/Tokyo" });
  },
);

test.each([[[[1, null], undefined, [3, 4]]], [[[1, null], ...Array(5000)]], [[[1, 2], undefined]]])(
  "the items of null lists of a fixed size are counted (%#)",
  async (lists) => {
    const item = { kind: "float", bits: 32 } as const;
    const stated = fixedSizeList(float32(), 2);
    const type = { kind: "list", item, arrow: JSON.stringify({ type: stated }) } as const;
    const rows = lists.map((v) => ({ v }));
    const encoder = arrowEncoder([{ name: "v", type }], false);
    const file = await rewritten(parquet(), await tableOf({ v: type }, rows), encoder, "records");
    const items = tableFromIPC(file).children[0]!.data[0]!.children[0]!;
    expect(items).toHaveLength(2 * rows.length);
    expect(items.nullCount).toBe([...items].filter((it) => it === null).length);
    expect((await readFormat(arrow(), file)).records).toEqual(rows);
  },
);

test("the null type stays within a list and a struct", async () => {
  const fields = [{ name: "all", type: { kind: "list", item: { kind: "null" } } }] as const;
  const type = structOf([...fields, { name: "one", type: { kind: "null" } }]);
  const rows = [{ v: { all: [null, null], one: null } }, { v: undefined }];
  const encoder = arrowEncoder([{ name: "v", type }], false);
  const file = await rewritten(parquet(), await tableOf({ v: type }, rows), encoder, "records");
  const item = { type: { typeId: Type.Null } };
  expect(tableFromIPC(file).schema.fields[0]!.type).toMatchObject({
    children: [{ type: { children: [item] } }, item],
  });
  expect((await readFormat(arrow(), file)).records).toEqual(rows);
});
