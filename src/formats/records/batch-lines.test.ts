import * as fc from "fast-check";
import { expect, test } from "vitest";
import { counted } from "../../../test/support/fast-paths.ts";
import { placedColumns } from "../../../test/support/placed-columns.ts";
import { type Batch, type Column, valueAt } from "../../api/batch.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { SlotMemory } from "../../kernels/slot-memory.ts";
import type { RecordEncoder } from "./record-encoder.ts";
import { csvEncoder, ndjsonEncoder } from "./text-encoders.ts";

const memory = new SlotMemory(2 ** 20);

/** The blocks that a batch gives, and those that its records give. */
function bothWays(encoder: RecordEncoder<unknown>, batch: Batch, blockBytes: number): string[][] {
  return [true, false].map((asBatch) => {
    const [part, writer, written] = [new ByteWriter(), encoder.open(), [] as string[]];
    const flush = (): void => {
      written.push(part.bytes.toString("utf8", 0, part.position));
      part.position = 0;
    };
    const blocks = { blockBytes, flushIfLarge: () => part.position >= blockBytes && flush() };
    if (asBatch)
      expect(writer.appendBatch!(part, batch, { placed: placedColumns(memory), blocks })).toBe(
        true,
      );
    for (const row of asBatch ? [] : batch.rows) {
      const cells = batch.names.map((name, i) => [name, valueAt(batch.columns[i]!, row)]);
      writer.append(part, encoder.encode(Object.fromEntries(cells)));
      blocks.flushIfLarge();
    }
    flush();
    return written;
  });
}

const ROWS = 60;
const each = <V>(value: fc.Arbitrary<V>) => fc.array(value, { minLength: ROWS, maxLength: ROWS });
const doubles =
  (kind: "number" | "date") =>
  (values: number[]): Column => ({ kind, values: Float64Array.from(values), mayLack: true });

function textColumn([texts, codes]: [(string | undefined)[], number[] | undefined]): Column {
  let end = 0;
  const places = texts.flatMap((text) => {
    const start = end;
    end += Buffer.byteLength(text ?? "");
    return [start, text === undefined ? -1 : end - start];
  });
  return {
    ...{ kind: "text", bytes: Buffer.from(texts.join("")), places: Int32Array.from(places) },
    codes: codes && Int32Array.from(codes),
    at: (row) => texts[codes?.[row] ?? row],
  };
}

const number = fc.oneof(
  fc.double(),
  fc.maxSafeInteger(),
  fc.tuple(fc.maxSafeInteger(), fc.nat(23)).map(([digits, places]) => digits / 10 ** places),
  fc.tuple(fc.integer(), fc.nat(15)).map(([digits, places]) => digits / 10 ** places),
  fc.tuple(fc.nat(99), fc.integer({ min: -30, max: 54 })).map(([n, power]) => n * 2 ** power),
);
const time = fc.oneof(fc.date(), fc.date({ min: new Date(-6.3e13), max: new Date(2.6e14) }));
const sign = fc.constantFrom(
  ...'",;\t\n\r\\ \0\b\v\f\x1f\x7f\xa0\u1680\u2003\u205f\u3000\ufeffé€😀',
);
const word = fc.oneof(sign, fc.constantFrom("a", "fourteen bytes"));
const text = fc.option(fc.string({ unit: word, maxLength: 5 }), { nil: undefined });
const column = fc.oneof(
  each(number).map(doubles("number")),
  each(time.map(Number)).map(doubles("date")),
  each(fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)).map(
    (values): Column => ({ kind: "bigint", values: BigInt64Array.from(values) }),
  ),
  fc
    .tuple(each(text), fc.option(each(fc.nat(ROWS - 1)), { nil: undefined, freq: 2 }))
    .map(textColumn),
  fc
    .oneof(each(fc.oneof(text, fc.boolean())), each(fc.option(fc.boolean())))
    .map((values): Column => ({ kind: "values", at: (row) => values[row], isPrimitive: true })),
);

function encodersOf(names: readonly string[]): RecordEncoder<unknown>[] {
  const styles = [{}, { decimalComma: true }, { separator: "\t", lineEnd: "\r\n" }] as const;
  return [ndjsonEncoder([]), ...styles.map((style) => csvEncoder(names, style))];
}

test("a batch gives the lines of its records, in the same blocks", async () => {
  const columns = fc.array(column, { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(columns, each(fc.boolean()), fc.nat(500), (columns, isLeftOut, blockBytes) => {
      const names = ['a "name" of more than 16 bytes', "é", "7", "b"].slice(0, columns.length);
      const rows = Int32Array.from(isLeftOut.keys()).filter((row) => row === 9 || !isLeftOut[row]);
      for (const encoder of encodersOf(names)) {
        const [batched, single] = bothWays(encoder, { names, columns, rows }, blockBytes + 1);
        expect(batched).toEqual(single);
      }
    }),
    { numRuns: 150 },
  );
});

test("the texts of a large dictionary are read ahead, which changes no block", () => {
  const scattered = counted("scattered texts");
  const texts = Array.from({ length: 9000 }, (_, n) => (n % 50 === 0 ? undefined : `text, ${n}`));
  const rows = Int32Array.from({ length: 1000 }, (_, row) => row);
  // The kernel stops at each number with an exponent.
  const numbers = doubles("number")(Array.from(rows, (row) => (row % 64 === 0 ? 1e30 : row)));
  const columns = [numbers, textColumn([texts, Array.from(rows, (row) => (row * row) % 9000)])];
  for (const encoder of encodersOf(["a", "b"])) {
    const [batched, single] = bothWays(encoder, { names: ["a", "b"], columns, rows }, 3000);
    expect(batched).toEqual(single);
  }
  expect(scattered.rows).toBe(4 * rows.length);
});

test("texts that are longer than the kernel's room are written whole", () => {
  const texts = [50_000, 9, 80_000, 80_000, 600_000, 9].map((length) => "\0".repeat(length));
  const columns = [textColumn([texts, undefined]), textColumn([texts, [1, 0, 3, 5, 1, 1]])];
  const batch = { names: ["a", "b"], columns, rows: Int32Array.from(texts.keys()) };
  for (const encoder of encodersOf(batch.names)) {
    const [batched, single] = bothWays(encoder, batch, 2 ** 19);
    expect(batched!.join("|") === single!.join("|")).toBe(true);
  }
});
