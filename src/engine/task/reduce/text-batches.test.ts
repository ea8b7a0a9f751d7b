import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { bytes } from "../../../api/codec/bytes.ts";
import { float } from "../../../api/codec/float.ts";
import { int } from "../../../api/codec/int.ts";
import { nothing } from "../../../api/codec/nothing.ts";
import { string } from "../../../api/codec/string.ts";
import type { OutputCodecs, OutputFormat } from "../../../api/output.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { PART_BLOCK_BYTES, PartWriter } from "../../../files/commit/part/part-writer.ts";
import { bytesOutput } from "../../../formats/fixed-records/bytes-output.ts";
import { textOutput } from "../../../formats/text/text-output.ts";
import { type MemoryArea, READ_BEYOND_BYTES, SlotMemory } from "../../../kernels/slot-memory.ts";
import { BatchedMerge } from "../../shuffle/merge/batched-merge.ts";
import { RunWriter } from "../../shuffle/run-file/run-writer.ts";
import { TextBatches } from "./text-batches.ts";

type AnyOutput = OutputFormat<unknown, unknown>;

const folder = mkdtempSync(join(tmpdir(), "sheaf-text-"));
afterAll(() => rmSync(folder, { recursive: true }));

const memory = new SlotMemory(16 << 20);
const start = memory.arenaOffset;
const room = Buffer.from(memory.buffer, start, PART_BLOCK_BYTES - READ_BEYOND_BYTES);
const area: MemoryArea = {
  memory,
  start: start + PART_BLOCK_BYTES,
  end: start + memory.lengthBytes,
};

/** Texts with what looks like surrogates at every place, and records larger than a block. */
const field = fc
  .array(fc.constantFrom("a", "\ud800", "\udfff", "\ud7ff", "\u{fffd}", "é", "x".repeat(30)), {
    maxLength: 6,
  })
  .map((parts) => parts.join(""));
const broken = fc.array(fc.constantFrom(0xed, 0xed, 0xa0, 0x80, 0x41), { maxLength: 40 });
const large = fc.integer({ min: 400_000, max: 1_500_000 }).map((size) => "v".repeat(size));
const value = fc.oneof(
  { weight: 20, arbitrary: field.map((text) => encode(text)) },
  { weight: 20, arbitrary: broken.map((list) => Buffer.from(list)) },
  { weight: 1, arbitrary: large.map((text) => Buffer.from(text)) },
);

function encode(text: string): Buffer {
  const writer = new ByteWriter();
  string().writeLast(writer, text);
  return Buffer.from(writer.written());
}

function mergeOf(values: readonly Buffer[]): BatchedMerge {
  const run = new RunWriter(join(folder, "run"));
  for (const [i, each] of values.entries()) {
    const key = Buffer.concat([Buffer.from([i >> 8, i & 0xff]), each.subarray(0, 60)]);
    run.write(key, 0, key.length, each, 0, each.length);
  }
  const region = run.endRegion();
  return BatchedMerge.of([{ path: run.finish().path, ...region }], area)!;
}

function writePlain(
  format: AnyOutput,
  codecs: OutputCodecs<unknown, unknown>,
  merge: BatchedMerge,
) {
  const part = new PartWriter(join(folder, "plain"), format.compression);
  const formatter = format.formatter(codecs);
  while (merge.next()) {
    const key = new ByteReader(merge.keyBytes, merge.keyStart, merge.keyEnd);
    formatter.write(
      part.writer,
      key,
      new ByteReader(merge.valueBytes, merge.valueStart, merge.valueEnd),
    );
    part.flushIfLarge();
  }
  merge.close();
  return part.finish();
}

function writeBatches(
  format: AnyOutput,
  codecs: OutputCodecs<unknown, unknown>,
  merge: BatchedMerge,
) {
  const part = new PartWriter(join(folder, "batches"), format.compression, undefined, room);
  const batches = TextBatches.of(memory, codecs, format.formatter(codecs), part)!;
  for (let count = merge.nextBatch(); count > 0; count = merge.nextBatch()) {
    batches.write(merge, count);
  }
  merge.close();
  return part.finish();
}

const formats = [
  textOutput(),
  textOutput({ only: "keys" }),
  textOutput({ only: "values", gzip: true }),
  bytesOutput(),
] as unknown as AnyOutput[];
const codecs = fc.record({
  key: fc.constantFrom(string(), bytes()),
  value: fc.constantFrom(string(), bytes()),
}) as unknown as fc.Arbitrary<OutputCodecs<unknown, unknown>>;

const hasKernels = process.env.SHEAF_KERNELS !== "off";

test.runIf(hasKernels)("batches of records have the same bytes as the single records", async () => {
  const values = fc.array(value, { minLength: 1, maxLength: 60 });
  await fc.assert(
    fc.property(values, fc.constantFrom(...formats), codecs, (list, format, each) => {
      const expected = writePlain(format, each, mergeOf(list));
      expect(writeBatches(format, each, mergeOf(list))).toEqual(expected);
      const [plain, batches] = ["plain", "batches"].map((name) => readFileSync(join(folder, name)));
      expect(plain!.equals(batches!)).toBe(true);
    }),
    { numRuns: 60 },
  );
});

test.runIf(hasKernels)("whole numbers are written in digits", async () => {
  const number = fc.oneof(
    fc.maxSafeInteger(),
    fc.integer(),
    fc.integer({ min: -200, max: 200 }),
    fc.constantFrom(Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER, 10 ** 15, -(10 ** 9), 0),
  );
  const each = { key: bytes(), value: int() } as unknown as OutputCodecs<unknown, unknown>;
  const format = textOutput({ only: "values" }) as unknown as AnyOutput;
  await fc.assert(
    fc.property(fc.array(number, { minLength: 1, maxLength: 100 }), (numbers) => {
      const values = numbers.map((value) => {
        const writer = new ByteWriter();
        int().writeLast(writer, value);
        return Buffer.from(writer.written());
      });
      writeBatches(format, each, mergeOf(values));
      const expected = numbers.map((value) => `${value === 0 ? 0 : value}\n`).join("");
      expect(readFileSync(join(folder, "batches"), "utf8")).toBe(expected);
    }),
  );
});

test.runIf(hasKernels)("formats and codecs that decode records write them one by one", () => {
  const part = new PartWriter(join(folder, "part"), "none", undefined, room);
  const of = (format: unknown, key: unknown): TextBatches | undefined => {
    const all = { key, value: nothing() } as unknown as OutputCodecs<unknown, unknown>;
    return TextBatches.of(memory, all, (format as AnyOutput).formatter(all), part);
  };
  expect(of(textOutput(), string())).toBeDefined();
  expect(of(textOutput(), float())).toBeUndefined();
  expect(of(textOutput({ only: "values" }), float())).toBeDefined();
  expect(of(textOutput({ line: () => "" }), string())).toBeUndefined();
  part.discard();
});
