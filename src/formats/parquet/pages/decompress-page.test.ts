import * as fc from "fast-check";
import { expect, test } from "vitest";
import { kernelOf, PageMemory, Room } from "../../../kernels/page-memory.ts";
import { isSwitchedOff } from "../../../kernels/slot-memory.ts";

const memory = new PageMemory();
const [input, output] = [new Room(memory), new Room(memory)];
const GUARD = Buffer.alloc(64, 0xab);

/** The kernel's own result. `decompressPage` would hide a refusal by asking the library. */
function byKernel(elements: readonly number[], size: number): Buffer | undefined {
  const bytes = input.copyOf(Uint8Array.from([0, ...elements]));
  const page = output.bytes(size + 128 + GUARD.length).fill(0xab);
  const [at, to] = [bytes.byteOffset, page.byteOffset];
  const isWhole = kernelOf(bytes, page)!.uncompress(at, at + bytes.length, to, to + size);
  expect(page.subarray(-GUARD.length)).toEqual(GUARD);
  return isWhole ? Buffer.from(page.subarray(0, size)) : undefined;
}

/** The format, byte by byte. Undefined if the elements are damaged. */
function byModel(elements: readonly number[]): Buffer | undefined {
  const page: number[] = [];
  let at = 0;
  const take = (count: number) => {
    at += count;
    return elements.slice(at - count, at);
  };
  const numberOf = (count: number) => take(count).reduceRight((sum, it) => 256 * sum + it, 0);
  while (at < elements.length) {
    const tag = numberOf(1);
    const [kind, rest] = [tag & 3, tag >> 2];
    if (kind === 0) {
      page.push(...take(1 + (rest < 60 ? rest : numberOf(rest - 59))));
      continue;
    }
    const distance = kind === 1 ? 256 * (tag >> 5) + numberOf(1) : numberOf(2 * kind - 2);
    if (distance === 0 || distance > page.length) return undefined;
    for (let left = kind === 1 ? (rest & 7) + 4 : rest + 1; left > 0; left--)
      page.push(page.at(-distance)!);
  }
  return at === elements.length ? Buffer.from(page) : undefined;
}

const upTo = (max: number) => fc.integer({ min: 1, max });
/** The lengths of a literal, which may be left out, and of the copy after it. */
const lengths = fc.oneof(
  { weight: 4, arbitrary: upTo(5).map((length) => [length, 8 - length] as const) },
  fc.tuple(fc.nat(18), upTo(18)),
  fc.tuple(fc.constant(0), upTo(64)),
  fc.tuple(fc.nat(1100), upTo(64)),
);
const pages = fc
  .array(fc.tuple(lengths, upTo(3), fc.oneof(upTo(20), upTo(5000))), {
    maxLength: 200,
    size: "max",
  })
  .map((pairs) => {
    const elements = [0, 7];
    let size = 1;
    for (const [[literal, length], kind, wanted] of pairs) {
      if (literal > 60) elements.push(61 << 2, (literal - 1) & 255, (literal - 1) >> 8);
      else if (literal > 0) elements.push((literal - 1) << 2);
      for (let i = 0; i < literal; i++) elements.push(Math.imul(size++, 0x9e3779b1) >>> 24);
      const distance = Math.min(wanted, size);
      const [low, high] = [distance & 255, distance >> 8];
      if (kind === 1 && length >= 4 && length < 12 && high < 8)
        elements.push(1 | ((length - 4) << 2) | (high << 5), low);
      else if (kind === 3) elements.push(3 | ((length - 1) << 2), low, high, 0, 0);
      else elements.push(2 | ((length - 1) << 2), low, high);
      size += length;
    }
    return { elements, size };
  });

test.skipIf(isSwitchedOff())(
  "the kernel of Snappy takes all elements, and only the right size",
  async () => {
    await fc.assert(
      fc.property(pages, ({ elements, size }) => {
        expect(byKernel(elements, size)).toEqual(byModel(elements) ?? "a page");
        for (const other of [size >> 1, size - 1, size + 1])
          expect(byKernel(elements, other)).toBeUndefined();
        expect(byKernel(elements.slice(0, -1), size)).toBeUndefined();
      }),
      { numRuns: 200 },
    );
  },
);

test.skipIf(isSwitchedOff())(
  "the kernel of Snappy refuses just the changes that damage a page",
  async () => {
    let refused = 0;
    await fc.assert(
      fc.property(pages, fc.nat(60), fc.nat(255), (page, at, byte) => {
        const elements = page.elements.with(at % page.elements.length, byte);
        const expected = byModel(elements);
        expect(byKernel(elements, expected?.length ?? page.size)).toEqual(expected);
        if (expected === undefined) refused++;
      }),
      { numRuns: 400 },
    );
    expect(refused).toBeGreaterThan(40);
  },
);
