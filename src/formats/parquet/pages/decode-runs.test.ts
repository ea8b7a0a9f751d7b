import * as fc from "fast-check";
import { readRleBitPackedHybrid } from "hyparquet/src/encoding.js";
import { expect, test } from "vitest";
import { PageMemory, Room } from "../../../kernels/page-memory.ts";
import { decodeRuns } from "./decode-runs.ts";

const memory = new PageMemory();
const [input, output] = [new Room(memory), new Room(memory)];

/** Runs of one index, and groups of eight packed ones. */
interface Run {
  readonly isPacked: boolean;
  readonly indices: readonly number[];
}

function encode(bits: number, runs: readonly Run[]): Uint8Array {
  const bytes = [bits];
  for (const { isPacked, indices } of runs) {
    const length = isPacked ? indices.length / 8 : indices.length;
    for (let header = 2 * length + (isPacked ? 1 : 0); ; header >>>= 7) {
      bytes.push(header < 0x80 ? header : (header & 0x7f) | 0x80);
      if (header < 0x80) break;
    }
    const width = isPacked ? bits * indices.length : 8 * Math.ceil(bits / 8);
    let all = 0n;
    for (const [i, index] of (isPacked ? indices : indices.slice(0, 1)).entries()) {
      all |= BigInt(index) << BigInt(i * bits);
    }
    for (let at = 0; at < width; at += 8) bytes.push(Number((all >> BigInt(at)) & 0xffn));
  }
  return Uint8Array.from(bytes);
}

test("indices are decoded as hyparquet decodes them, whatever their width and runs", async () => {
  const runs = fc.integer({ min: 1, max: 31 }).chain((bits) => {
    const index = fc.integer({ min: 0, max: 2 ** bits - 1 });
    const packed = fc
      .array(fc.array(index, { minLength: 8, maxLength: 8 }), { minLength: 1, maxLength: 20 })
      .map((groups) => ({ isPacked: true, indices: groups.flat() }));
    const repeated = fc
      .tuple(index, fc.integer({ min: 1, max: 300 }))
      .map(([each, count]) => ({ isPacked: false, indices: new Array<number>(count).fill(each) }));
    const all = fc.array(fc.oneof(packed, repeated), { minLength: 1, maxLength: 6 });
    return fc.tuple(fc.constant(bits), all, fc.integer({ min: 0, max: 7 }));
  });
  await fc.assert(
    fc.property(runs, ([bits, all, unused]) => {
      const bytes = encode(bits, all);
      const expected = all.flatMap(({ indices }) => indices);
      // The last group may have more indices than the page has rows.
      if (all.at(-1)!.isPacked) expected.length -= unused;
      expect([
        ...decodeRuns(bytes.subarray(1), bits, 2 ** bits - 1, new Int32Array(expected.length)),
      ]).toEqual(expected);
      const [runs, numbers] = [input.copyOf(bytes.subarray(1)), output.int32s(expected.length)];
      const most = Math.max(...expected);
      expect([...decodeRuns(runs, bits, most, numbers)]).toEqual(expected);
      expect(() => decodeRuns(runs, bits, most - 1, numbers)).toThrow("not in the dictionary");
      // It misreads packed indices of 25 bits or more.
      if (bits >= 25) return;
      const theirs = new Array<number>(expected.length);
      const view = new DataView(bytes.buffer);
      readRleBitPackedHybrid({ view, offset: 1 }, bits, theirs, bytes.length - 1);
      expect(theirs).toEqual(expected);
    }),
    { numRuns: 300, seed: 5 },
  );
});

test("a number above the greatest is an error, in a run and among packed numbers", () => {
  for (const bytes of [Uint8Array.of(2, 5), Uint8Array.of(3, 5, 0, 0)]) {
    expect(() => decodeRuns(bytes, 3, 4, new Int32Array(1))).toThrow("not in the dictionary");
  }
});

test("a page that ends before its indices is an error", () => {
  expect(() => decodeRuns(Uint8Array.of(4, 1), 3, 7, new Int32Array(8))).toThrow(
    "a page ends before its rows",
  );
});
