import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { InputFormat, Split } from "../../api/input.ts";
import { fileOfPiece } from "./piece.ts";
import { source } from "./source.ts";

const PIECES = [
  { from: 0, to: 3 },
  { from: 3, to: 3 },
  { from: 3, to: 5 },
];

interface Range {
  readonly from: number;
  readonly to: number;
}

function* numbers({ from, to }: Range): Generator<number> {
  for (let i = from; i < to; i++) yield i;
}

/** A split with all pieces. The engine makes a split for each piece. */
function splitOf(pieces: readonly unknown[]): Split {
  const segments = pieces.map((piece, i) => ({ file: fileOfPiece(piece, i), start: 0, end: 0 }));
  return { index: 0, segments, sizeBytes: 0 };
}

async function readAll(
  format: InputFormat<unknown, unknown>,
  pieces: readonly unknown[] = PIECES,
): Promise<string[]> {
  const reader = format.open(splitOf(pieces));
  const seen: string[] = [];
  do {
    while (reader.next()) {
      const { path, fileIndex, offset } = reader.position;
      seen.push(`${path} ${fileIndex} ${offset}: ${String(reader.value)}`);
    }
  } while (await reader.fill());
  return seen;
}

test("SourceReader: every kind of function gives the same records at the same positions", async () => {
  const pieces = () => PIECES;
  const expected = [
    '{"from":0,"to":3} 0 0: 0',
    '{"from":0,"to":3} 0 1: 1',
    '{"from":0,"to":3} 0 2: 2',
    '{"from":3,"to":5} 2 0: 3',
    '{"from":3,"to":5} 2 1: 4',
  ];
  const formats: InputFormat<unknown, unknown>[] = [
    source({ pieces, read: numbers }),
    source({ pieces, read: (piece) => [...numbers(piece)] }),
    source({ pieces, read: async (piece) => [...numbers(piece)] }),
    source({
      pieces,
      async *read(piece) {
        for (const value of numbers(piece)) yield await Promise.resolve(value);
      },
    }),
    source({
      pieces,
      *readBatches(piece) {
        yield [];
        for (const value of numbers(piece)) yield [value];
        yield [];
      },
    }),
    source({
      pieces,
      async *readBatches(piece) {
        yield await Promise.resolve([]);
        yield [...numbers(piece)];
      },
    }),
  ];
  for (const format of formats) expect(await readAll(format)).toEqual(expected);
});

test("SourceReader: a record may be an array, and the same object each time", async () => {
  const row: number[] = [];
  const rows = source({
    pieces: () => [1],
    *read() {
      for (row[0] = 0; row[0] < 3; row[0]++) yield row;
    },
  });
  expect(await readAll(rows, [1])).toEqual(["1 0 0: 0", "1 0 1: 1", "1 0 2: 2"]);
});

test("SourceReader: an error does not blame a record, and names the piece", async () => {
  const failing = [
    source({
      pieces: () => PIECES,
      *read(piece: Range) {
        yield* numbers(piece);
        throw new Error("the connection was lost");
      },
    }),
    source({
      pieces: () => PIECES,
      async *read(piece: Range) {
        yield* numbers(piece);
        throw new Error("the connection was lost");
      },
    }),
  ];
  for (const format of failing) {
    const error: Error = await readAll(format).then(
      () => expect.fail("It was read."),
      (thrown) => thrown,
    );
    expect(error.message).toBe(
      'The piece {"from":0,"to":3} of source() could not be read after its record 2.',
    );
    expect(error.cause).toMatchObject({ message: "the connection was lost" });
  }
});

test("SourceReader: an unfinished generator is ended, so that it can close its files", async () => {
  const closed: string[] = [];
  const formats = [
    source({
      pieces: () => PIECES,
      *read(piece: Range) {
        try {
          yield* numbers(piece);
        } finally {
          closed.push("now");
        }
      },
    }),
    source({
      pieces: () => PIECES,
      async *read(piece: Range) {
        try {
          yield* numbers(piece);
        } finally {
          closed.push("later");
          // biome-ignore lint/correctness/noUnsafeFinally: nobody may notice.
          throw new Error("It cannot be closed.");
        }
      },
    }),
  ];
  for (const format of formats) {
    const reader = format.open(splitOf(PIECES));
    while (!reader.next()) expect(await reader.fill()).toBe(true);
    reader.close();
    expect(reader.next()).toBe(false);
    expect(await reader.fill()).toBe(false);
  }
  await setImmediate();
  expect(closed).toEqual(["now", "later"]);
});

test("source: a piece is plain data of a limited size", () => {
  const refusal = (piece: unknown): string => {
    try {
      fileOfPiece(piece, 4);
    } catch (error) {
      return (error as Error).message;
    }
    return "";
  };
  expect(refusal({ a: [null, "x", 1.5, true], b: undefined })).toBe("");
  expect(refusal({ day: new Date(0) })).toContain(
    "piece 4 of its list: the piece.day is 1970-01-01",
  );
  expect(refusal([{ id: 5n }])).toContain("the piece[0].id is 5n");
  expect(refusal(undefined)).toContain("the piece is undefined");
  expect(refusal({ n: Number.NaN })).toContain("the piece.n is NaN");
  expect(refusal("x".repeat(8000))).toContain("as JSON it has 8,002 characters, and 8,000 is");
});

test("source: refuses fields that are not functions, and values that are not records", async () => {
  const pieces = () => [1];
  expect(() => source({ pieces } as never)).toThrow('source() needs a function "read"');
  expect(() => source({ read: numbers } as never)).toThrow('source() needs a function "pieces"');
  expect(() => source({ pieces, read: numbers, rows: 1 } as never)).toThrow('no option "rows"');
  const read = numbers;
  expect(() => source({ pieces, read, readBatches: read } as never)).toThrow("not both");
  const text = source({ pieces, read: () => "abc" as never });
  await expect(readAll(text, [1])).rejects.toThrow("\"read\" of source() returned 'abc'");
  const single = source({ pieces, readBatches: () => [1] as never });
  await expect(readAll(single, [1])).rejects.toThrow('"readBatches" of source() gave 1.');
});
