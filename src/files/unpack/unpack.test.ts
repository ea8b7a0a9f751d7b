/**
 * Tests that each compression format gives the bytes of the original file, whatever the sizes of
 * the pieces that arrive and are read. Damaged data never gives other bytes. Node has no compressor
 * for most formats, so their own programs compress the files.
 */

import { execFileSync } from "node:child_process";
import * as zlib from "node:zlib";
import * as fc from "fast-check";
import { compress as compressSnappy } from "snappyjs";
import { describe, expect, test } from "vitest";
import { inputFile } from "../../../test/support/input-bytes.ts";
import { offHeapBuffer } from "../../base/bytes/off-heap.ts";
import { SheafError } from "../../base/error.ts";
import type { ByteSource } from "../read/byte-source.ts";
import { openContents } from "../read/open-contents.ts";
import { crc32c } from "./snappy.ts";

type Pack = (content: Buffer) => Buffer;

/** A program that packs what it reads; undefined if this machine does not have it. */
function program(command: string): Pack | undefined {
  const [name = "", ...flags] = command.split(" ");
  const pack: Pack = (input) =>
    execFileSync(name, flags, { input, maxBuffer: 1 << 30, stdio: ["pipe", "pipe", "ignore"] });
  try {
    pack(Buffer.alloc(0));
    return pack;
  } catch {
    return undefined;
  }
}

/**
 * A zstd frame that asks for a window of 256 MB, as `zstd --long=28` writes it for larger files. That
 * program would take as much memory for each of these.
 */
function wideZstd(content: Buffer): Buffer {
  const windowLog = 28;
  const frame: Buffer[] = [Buffer.from("28b52ffd00", "hex"), Buffer.of((windowLog - 10) << 3)];
  const blockBytes = 100_000;
  for (let at = 0; at < content.length; at += blockBytes) {
    const block = content.subarray(at, at + blockBytes);
    const isLast = at + blockBytes >= content.length;
    const header = Buffer.alloc(3);
    header.writeUIntLE(block.length * 8 + (isLast ? 1 : 0), 0, 3);
    frame.push(header, block);
  }
  return Buffer.concat(frame);
}

function framedSnappy(content: Buffer): Buffer {
  const chunks = [Buffer.from("ff060000734e61507059", "hex")];
  for (let at = 0; at < content.length; at += 60_000) {
    const piece = content.subarray(at, at + 60_000);
    const data = Buffer.from(compressSnappy(piece));
    const header = Buffer.alloc(8);
    header.writeUInt32LE((data.length + 4) << 8);
    const crc = crc32c(piece);
    header.writeUInt32LE((((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0, 4);
    chunks.push(header, data);
  }
  return Buffer.concat(chunks);
}

/** Blocks of two chunks, as Hadoop writes them. */
function hadoopBlocks(pack: Pack, content: Buffer): Buffer {
  const number = (value: number) => {
    const bytes = Buffer.alloc(4);
    bytes.writeUInt32BE(value);
    return bytes;
  };
  const blocks: Buffer[] = [];
  for (let at = 0; at < content.length; at += 50_000) {
    const block = content.subarray(at, at + 50_000);
    const middle = block.length >> 1;
    const halves = [block.subarray(0, middle), block.subarray(middle)];
    const chunks = halves.filter(({ length }) => length > 0).map(pack);
    blocks.push(number(block.length));
    for (const chunk of chunks) blocks.push(number(chunk.length), chunk);
  }
  return Buffer.concat(blocks);
}

const PACKINGS: Readonly<Record<string, Pack | undefined>> = {
  gzip: zlib.gzipSync,
  brotli: zlib.brotliCompressSync,
  deflate: zlib.deflateSync,
  snappy: framedSnappy,
  "hadoop-snappy": (content) =>
    hadoopBlocks((chunk) => Buffer.from(compressSnappy(chunk)), content),
  "bzip2 -c": program("bzip2 -c"),
  "bzip2 -1 -c": program("bzip2 -1 -c"),
  "xz -c": program("xz -c"),
  "xz -9e -c --block-size=1000": program("xz -9e -c --block-size=1000"),
  "lz4 -c": program("lz4 -c"),
  "lz4 -c -B4 -BD -BX": program("lz4 -c -B4 -BD -BX"),
  "lz4 -c -l": program("lz4 -c -l"),
  "zstd -c": program("zstd -c"),
  "zstd with a wide window": wideZstd,
};
/** File names for formats without a magic number. */
const NAMES: Readonly<Record<string, string>> = {
  brotli: "a.br",
  deflate: "a.deflate",
  "hadoop-snappy": "a.snappy",
};
/** Packings that have no checksum, or whose files may have several streams only in theory. */
const UNCHECKED = ["brotli", "hadoop-snappy", "lz4 -c -l", "zstd with a wide window"];

/** Gives at most `atOnce` bytes at once, some of them later. */
function dripping(bytes: Buffer, atOnce: number): ByteSource {
  const source = {
    position: 0,
    read(target: Buffer, start: number, end: number): number | Promise<number> {
      const to = Math.min(source.position + atOnce, source.position + end - start);
      const count = bytes.copy(target, start, source.position, to);
      source.position += count;
      return source.position % 3 === 0 ? Promise.resolve(count) : count;
    },
    verify() {},
    close() {},
  };
  return source;
}

async function unpacked(name: string, packed: Buffer, atOnce: number): Promise<Buffer> {
  const pieces: Buffer[] = [];
  const file = inputFile(packed.length, { name, path: `/data/${name}` });
  for await (const { source } of openContents(file, dripping(packed, atOnce))) {
    for (;;) {
      const target = offHeapBuffer(atOnce);
      const count = await source.read(target, 0, atOnce);
      if (count === 0) break;
      pieces.push(target.subarray(0, count));
    }
  }
  return Buffer.concat(pieces);
}

/** Text with repetitions near and far, runs, and bytes of all kinds. */
const fragment = fc.oneof(
  fc.string({ maxLength: 30 }).map((text) => Buffer.from(text)),
  fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes)),
  fc
    .record({ byte: fc.nat(255), count: fc.nat(2000) })
    .map((run) => Buffer.alloc(run.count, run.byte)),
);
const contents = fc
  .tuple(
    fc.array(fragment, { minLength: 1, maxLength: 8 }),
    fc.array(fc.nat(7), { maxLength: 200 }),
  )
  .map(([fragments, order]) => {
    return Buffer.concat([...fragments, ...order.map((i) => fragments[i % fragments.length]!)]);
  })
  .filter((content) => content.length > 10);

describe.each(Object.keys(PACKINGS))("%s", (packing) => {
  const pack = PACKINGS[packing];
  const name = NAMES[packing] ?? "a";

  test.skipIf(pack === undefined)(
    "returns the original bytes, also of several files in a row",
    async () => {
      await fc.assert(
        fc.property(contents, fc.integer({ min: 1, max: 5000 }), async (content, atOnce) => {
          // A single stream cannot be told from others behind it in these.
          const isOne = ["brotli", "deflate"].includes(packing);
          const packed = pack!(content);
          const all = isOne ? packed : Buffer.concat([packed, packed]);
          const seen = await unpacked(name, all, atOnce);
          expect(seen.equals(isOne ? content : Buffer.concat([content, content]))).toBe(true);
        }),
        { numRuns: 25, seed: 7 },
      );
    },
  );

  test.skipIf(pack === undefined)("is INPUT_CORRUPT if it is truncated or damaged", async () => {
    const content = Buffer.from("a line of a log\nand another one\n".repeat(40));
    const packed = pack!(content);
    const places = Array.from({ length: packed.length }, (_, place) => place);
    const some = places.filter((place) => place > 12 && place % 7 === 0);
    for (const place of some) {
      const cut = await unpacked(name, packed.subarray(0, place), 1000).catch((error) => error);
      expect(cut, `cut at ${place}`).toBeInstanceOf(SheafError);
      if (UNCHECKED.includes(packing)) continue;
      const damaged = Buffer.from(packed);
      damaged[place]! ^= 0x10;
      const seen = await unpacked(name, damaged, 1000).catch((error) => error);
      const isHarmless = Buffer.isBuffer(seen) && seen.equals(content);
      if (!isHarmless) expect(seen, `damaged at ${place}`).toBeInstanceOf(SheafError);
    }
  });
});

test("the randomized blocks of Hadoop's bzip2 give the original bytes", async () => {
  // BZip2Codec of Hadoop 3.5.0 wrote this for the text below.
  const packed = Buffer.from(
    "QlpoOTFBWSZTWSZ0T3uAOL3BAAAYeABAAruVRQkUMAGACalRgKSoxwpU7qRTYFI2SWwq2Qq2ETZVW0kLam0jZI2W" +
      "1KrYEtlbKU2C2hNqSrYJslFtSFNklbSI2ENgTZSm0IStilQ+VKT/VIbKIbAUNkTaVVsItlKbEFsRG1RLatoKbS2b" +
      "JW0m1KbEtgbFtULZVtKbKE2ItlRsKNiA2irYlDaItpVNqkTYkltKKpsQm1EJsAptVRGyBHUCXdVBtFWxQNgpVsUD" +
      "ZBVtG0k2KS2iTYC2VWwpsktgtoLZW0gmxA2KrYSmwqGxKlsqK2UNolLZFJtIqbLakK2lGyRGwlsFbKQ2AtkoWykB" +
      "tDZKovC7kinChIEzonvY",
    "base64",
  );
  expect((await unpacked("a.bz2", packed, 5000)).toString()).toBe("ab\n".repeat(20_000));
});

test.each(Object.keys(PACKINGS).filter((packing) => PACKINGS[packing] === undefined))(
  "%s was not tested, because this machine does not have the program",
  (packing) => console.warn(`No ${packing.split(" ")[0]} here.`),
);
