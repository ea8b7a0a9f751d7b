import * as fc from "fast-check";
import { type ColumnSource, parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import { anyWords, plainWords } from "../../../../test/support/multilingual.ts";
import type { ByteView } from "../../../base/bytes/byte-view.ts";
import { ByteReader } from "../../../base/bytes/bytes.ts";
import {
  csv,
  defineJob,
  type Emit,
  int,
  max,
  ndjson,
  parquet,
  string,
  sum,
  text,
  words,
} from "../../../index.ts";
import { borrowSlotMemory, returnSlotMemory } from "../../../kernels/slot-memory.ts";
import { arenaBytesFor } from "../../shuffle/merge/merge-plan.ts";
import { RunReader } from "../../shuffle/run-file/run-reader.ts";
import { type AttemptEnvironment, runMapAttempt } from "../map/map-attempt.ts";
import { ProgressCells } from "../progress.ts";
import type { MapTaskSpec } from "../task-spec.ts";

/** Runs a map attempt over a text, and returns the number of each key in its output. */
async function countsOf(
  folder: InputFolder,
  job: { readonly definition: unknown },
  memoryBytes: number,
): Promise<Map<string, number>> {
  const progress = new ProgressCells();
  progress.reset();
  const spec = {
    kind: "map",
    task: 0,
    attempt: 0,
    split: folder.split("a.txt"),
    partitions: 1,
    memoryBytes,
    directory: folder.path,
    fileName: "map",
    skip: [],
  } as unknown as MapTaskSpec;
  const environment = { job: job.definition, params: undefined, progress } as AttemptEnvironment;
  const { output } = await runMapAttempt(spec, environment);
  const counts = new Map<string, number>();
  const value = new ByteReader();
  if (output.regions[0]!.records === 0) return counts;
  const reader = new RunReader(output.path, output.regions[0]!);
  while (reader.next()) {
    value.reset(reader.valueBytes, reader.valueStart, reader.valueEnd);
    const key = reader.keyBytes.toString("utf8", reader.keyStart, reader.keyEnd);
    expect(counts.has(key)).toBe(false);
    counts.set(key, int().readLast(value));
  }
  reader.close();
  return counts;
}

type Fold = (a: number, b: number) => number;

/** What a line emits: in turn by words one by one and at once, strings and views. */
function emitLine(line: string, view: ByteView | undefined, emit: Emit<string, number>): void {
  let n = 0;
  for (const word of words(line)) {
    emit(word, ++n);
    // Moves the entries of the table while the emitter remembers the places of words.
    if (n % 3 === 0) emit(`${word}${n % 50}`, 1);
    if (n % 7 === 0) for (const other of words(`${word} x y`)) emit(other, 2);
    if (n % 4 === 0) {
      // Finds other words while this one is the last that was read.
      emit.all(words(`q${word}w zz`), 9);
      emit(word, 10);
    }
    if (n % 5 === 0) emit(word, 3);
  }
  for (const word of words(`${line} `.toUpperCase())) {
    emit.all(words(`x${word}`), 11);
    emit(word, 12);
  }
  for (const word of words(line)) emit(word, 13);
  n = 0;
  for (const word of words(line)) {
    if (++n % 11 === 0) emit(`${word}s`, 14);
    if (n % 12 === 0) for (const other of words(`${word} a b`)) emit(other, 15);
    if (n % 17 !== 0) emit(word, 14);
  }
  emit.all(words(line), 4);
  emit.all(words(line.toLowerCase()), 5);
  if (view === undefined) return;
  for (const word of words(view)) emit(word as unknown as string, 6);
  for (const word of words(view)) {
    // A job may cut off the last letter.
    if (word.length > 1 && word.at(word.length - 1) < 0x80) word.end--;
    emit(word as unknown as string, 8);
  }
  emit.all(words(view) as unknown as Iterable<string>, 7);
}

/** The word without its last letter, if that is ASCII and not the only one. */
function withoutLastLetter(word: string): string {
  return word.replace(/(?<=.)[a-z]$/i, "");
}

/** The same with string functions only. */
function expectedCounts(lines: readonly string[], asViews: boolean, fold: Fold) {
  const counts = new Map<string, number>();
  const add = (key: string, amount: number): void => {
    const before = counts.get(key);
    counts.set(key, before === undefined ? amount : fold(before, amount));
  };
  for (const line of lines) {
    const found = plainWords(line);
    for (const [i, word] of found.entries()) {
      const n = i + 1;
      add(word, n);
      if (n % 3 === 0) add(`${word}${n % 50}`, 1);
      if (n % 7 === 0) for (const other of [word, "x", "y"]) add(other, 2);
      if (n % 4 === 0) {
        for (const other of plainWords(`q${word}w zz`)) add(other, 9);
        add(word, 10);
      }
      if (n % 5 === 0) add(word, 3);
    }
    for (const word of plainWords(`${line} `.toUpperCase())) {
      for (const other of plainWords(`x${word}`)) add(other, 11);
      add(word, 12);
    }
    for (const word of found) add(word, 13);
    for (const [i, word] of found.entries()) {
      const n = i + 1;
      if (n % 11 === 0) add(`${word}s`, 14);
      if (n % 12 === 0) for (const other of [word, "a", "b"]) add(other, 15);
      if (n % 17 !== 0) add(word, 14);
    }
    for (const word of found) add(word, 4);
    for (const word of plainWords(line.toLowerCase())) add(word, 5);
    if (asViews) for (const word of found) add(word, 6);
    if (asViews) for (const word of found) add(withoutLastLetter(word), 8);
    if (asViews) for (const word of found) add(word, 7);
  }
  return counts;
}

test.each([
  ["sum", sum, (a: number, b: number) => a + b],
  ["max", max, Math.max],
  ["the last one", (_: number, b: number) => b, (_: number, b: number) => b],
])("counts words however they are emitted: %s", async (_name, combine, fold) => {
  const short = fc.string({ unit: fc.constantFrom(..."abcdeXYZ "), maxLength: 200 });
  const long = fc.string({
    unit: fc.constantFrom(..."abcdefgh.-"),
    minLength: 100,
    maxLength: 900,
  });
  const lines = fc.array(
    fc.oneof(
      short,
      long,
      anyWords.filter((text) => text.length < 1000),
    ),
    { maxLength: 60 },
  );
  await fc.assert(
    fc.property(
      lines.map((all) => all.map((line) => line.replace(/[\r\n]/g, " "))),
      fc.boolean(),
      fc.constantFrom(40_000, 1 << 24),
      async (all, asViews, memoryBytes) => {
        using folder = new InputFolder({ "a.txt": all.join("\n") });
        const parts = {
          intermediate: { key: string(), value: int() },
          combine: combine as typeof sum,
          reduce: sum,
        };
        const job = asViews
          ? defineJob({
              input: text({ as: "bytes" }),
              ...parts,
              map: (_position, view, emit) => emitLine(view.toString(), view, emit),
            })
          : defineJob({
              input: text(),
              ...parts,
              map: (_position, line, emit) => emitLine(line, undefined, emit),
            });
        const counts = await countsOf(folder, job as never, memoryBytes);
        expect(counts).toEqual(expectedCounts(all, asViews, fold));
      },
    ),
    { numRuns: 60 },
  );
});

test("words are counted when map waits between them", async () => {
  const line = "a b c d e f g h i j k l m ".repeat(20);
  using folder = new InputFolder({ "a.txt": `${line}\n`.repeat(3) });
  const job = defineJob({
    input: text(),
    intermediate: { key: string(), value: int() },
    async map(_position, line, emit) {
      let n = 0;
      for (const word of words(line)) {
        emit(word, 1);
        if (++n % 100 === 0) await Promise.resolve();
      }
    },
    combine: sum,
    reduce: sum,
  });
  const counts = await countsOf(folder, job as never, 1 << 20);
  expect(counts).toEqual(new Map([..."abcdefghijklm"].map((letter) => [letter, 60])));
});

test("the table of words is not used after a failed attempt", async () => {
  using folder = new InputFolder({ "a.txt": "to be\n" });
  const job = defineJob({
    input: text(),
    intermediate: { key: string(), value: int() },
    map(_position, line, emit) {
      emit.all(words(line), 1);
      throw new Error("of the job");
    },
    combine: sum,
    reduce: sum,
  });
  const memoryBytes = 1 << 20;
  await expect(countsOf(folder, job as never, memoryBytes)).rejects.toThrow("of the job");
  const memory = borrowSlotMemory(arenaBytesFor(memoryBytes));
  // Whatever the next attempt keeps there.
  memory.bytes.fill(0xff);
  expect([...words("or not")]).toEqual(["or", "not"]);
  returnSlotMemory(memory);
});

/** Rows with so many keys that a table grows, and that 64 KiB of memory spill. */
const ROWS = Array.from({ length: 12_000 }, (_, n) => {
  const id = n % 3 === 0 ? n % 7 : (n * n) % 6007;
  return { key: id % 2 === 0 ? `k${id}` : `a longer kéy ${id}`, n };
});
const ROW_COLUMNS = { key: "string", n: "int" } as const;

test.each([
  {
    input: csv({ columns: ROW_COLUMNS }),
    content: () => `key,n\n${ROWS.map(({ key, n }) => `${key},${n}\n`).join("")}`,
  },
  {
    input: ndjson({ columns: ROW_COLUMNS }),
    content: () => ROWS.map((row) => `${JSON.stringify(row)}\n`).join(""),
  },
  {
    input: parquet({ columns: ROW_COLUMNS }),
    content() {
      const columnData: ColumnSource[] = [
        {
          name: "key",
          data: ROWS.map(({ key }) => key),
          type: "STRING",
          encoding: "RLE_DICTIONARY",
        },
        { name: "n", data: ROWS.map(({ n }) => BigInt(n)), type: "INT64" },
      ];
      return new Uint8Array(parquetWriteBuffer({ columnData, rowGroupSize: 5000 }));
    },
  },
])("fields of $input.name are folded under their own keys", async ({ input, content }) => {
  using folder = new InputFolder({ "a.txt": content() });
  const emitRow = ({ key, n }: (typeof ROWS)[number], emit: (key: string, n: number) => void) => {
    emit(key, n);
    if (n % 5 === 0) emit(ROWS[n >> 1]!.key, 1);
    if (n % 4 === 0) emit(key, -2);
  };
  for (const [fold, memoryBytes] of [
    [sum, 8 << 20],
    [max, 8 << 20],
    [sum, 64 << 10],
  ] as const) {
    const expected = new Map<string, number>();
    for (const row of ROWS) {
      emitRow(row, (key, n) =>
        expected.set(key, expected.has(key) ? fold(expected.get(key)!, n) : n),
      );
    }
    const job = defineJob({
      input,
      intermediate: { key: string(), value: int() },
      map: (_position, row, emit) => emitRow(row, emit),
      combine: fold,
      reduce: fold,
    });
    const found = await countsOf(folder, job, memoryBytes);
    expect([...found].sort()).toEqual([...expected].sort());
  }
});

test("keys that are not ASCII stay as they are when the table is replaced by a buffer", async () => {
  const keys = Array.from({ length: 6000 }, (_, n) => `é${n}`);
  using folder = new InputFolder({ "a.txt": keys.join("\n") });
  const job = defineJob({
    input: text(),
    intermediate: { key: string(), value: int() },
    map: (_position, line, emit) => emit(line, 1),
    combine: sum,
    reduce: sum,
  });
  const found = await countsOf(folder, job, 64 << 10);
  expect([...found.keys()].sort()).toEqual(keys.sort());
});

test.each(["a b", " ", "é"])("undefined is no key, also after the words of %j", async (content) => {
  using folder = new InputFolder({ "a.txt": content });
  for (const readsWords of [false, true]) {
    const job = defineJob({
      input: text(),
      intermediate: { key: string(), value: int() },
      map(_position, line, emit) {
        if (readsWords) for (const word of words(line)) emit(word, 1);
        emit(undefined as never, 1);
      },
      combine: sum,
      reduce: sum,
    });
    await expect(countsOf(folder, job, 1 << 20)).rejects.toMatchObject({
      cause: { message: expect.stringContaining("undefined") },
    });
  }
});
