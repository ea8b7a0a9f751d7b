import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { type Frame, readFrames, writeFrame } from "./frames.ts";
import { failurePieces, PIECE_BYTES, piecesOf, ReceivedRegions } from "./pieces.ts";

const folder = mkdtempSync(join(tmpdir(), "sheaf-pieces-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** The output of a map task with two regions, of which the second has this length. */
function mapOutput(task: number, lengthBytes: number) {
  const bytes = Buffer.alloc(lengthBytes).map((_, at) => (at * 7 + task) % 251);
  const path = join(folder, `map-${task}`);
  writeFileSync(path, Buffer.concat([Buffer.from("abc"), bytes]));
  const first = { offset: 0, lengthBytes: 3, records: 1, blockBytesMax: 3 };
  const second = { offset: 3, lengthBytes, records: 2 ** 40 + task, blockBytesMax: task };
  const pieces = [...piecesOf(task, { path, regions: [first, second] })];
  return { bytes, pieces: pieces.filter(({ tag }) => tag === 1).map(({ body }) => body) };
}

test("ReceivedRegions has the regions in the order of their map tasks, however pieces arrive", async () => {
  const length = fc.constantFrom(0, 1, PIECE_BYTES - 1, PIECE_BYTES, 2 * PIECE_BYTES + 1);
  await fc.assert(
    fc.property(
      fc.array(length, { maxLength: 4 }),
      fc.iterator(fc.nat(), { minLength: Infinity }),
      (lengths, dice) => {
        const outputs = lengths.map((lengthBytes, task) => ({
          task,
          ...mapOutput(task, lengthBytes),
        }));
        const pieces = outputs.flatMap((output) => output.pieces);
        const received = new ReceivedRegions(join(folder, "regions"));
        while (pieces.length > 0)
          received.add(pieces.splice(dice.next().value! % pieces.length, 1)[0]!);
        const regions = received.finish();
        const expected = outputs.filter(({ bytes }) => bytes.length > 0);
        expect(regions).toMatchObject(
          expected.map(({ task }) => ({ records: 2 ** 40 + task, blockBytesMax: task })),
        );
        regions.forEach(({ path, offset, lengthBytes }, index) => {
          const bytes = readFileSync(path).subarray(offset, offset + lengthBytes);
          expect(bytes.equals(expected[index]!.bytes)).toBe(true);
        });
      },
    ),
    { seed: 23, numRuns: 30 },
  );
});

test("ReceivedRegions refuses a region that lacks a piece", () => {
  const received = new ReceivedRegions(join(folder, "regions"));
  received.add(mapOutput(0, PIECE_BYTES + 1).pieces[0]!);
  expect(() => received.finish()).toThrow("has delivered 65536 of 65537 bytes");
});

test("ReceivedRegions takes all pieces before it reports a file that it cannot write", () => {
  const received = new ReceivedRegions(join(folder, "missing", "regions"));
  for (const piece of mapOutput(0, PIECE_BYTES + 1).pieces) received.add(piece);
  expect(() => received.finish()).toThrow("Cannot write");
});

test("failurePieces tells each reduce task that a map task has failed", () => {
  const pieces = [...failurePieces(3)];
  expect(pieces.map(({ tag }) => tag)).toEqual([0, 1, 2]);
  const received = new ReceivedRegions(join(folder, "regions"));
  for (const body of [...mapOutput(0, 5).pieces, pieces[0]!.body]) received.add(body);
  expect([received.finish(), received.hasFailedMap]).toEqual([[], true]);
});

test("readFrames gives the whole frames that were written, wherever the stream is cut", async () => {
  const frame = fc.record({
    tag: fc.integer({ min: -6, max: 100_000 }),
    body: fc.uint8Array({ maxLength: 40 }).map((bytes) => Buffer.from(bytes)),
  });
  const sizes = fc.iterator(fc.integer({ min: 1, max: 60 }), { minLength: Infinity });
  await fc.assert(
    fc.property(fc.array(frame), sizes, async (frames, chunkSizes) => {
      const stream = new PassThrough();
      for (const each of [...frames, { tag: 0, body: Buffer.from("cut") }])
        await writeFrame(stream, each);
      let bytes = (await buffer(stream.end())).subarray(0, -1);
      const chunks: Buffer[] = [];
      while (bytes.length > 0) {
        chunks.push(bytes.subarray(0, chunkSizes.next().value));
        bytes = bytes.subarray(chunks.at(-1)!.length);
      }
      const read: Frame[] = [];
      for await (const each of readFrames(Readable.from(chunks))) read.push(each);
      expect(read).toEqual(frames.map((each) => ({ ...each })));
    }),
    { seed: 23 },
  );
});
