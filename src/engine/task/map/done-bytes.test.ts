import { gzipSync } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { cutAt } from "../../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import type { InputFormat, RecordReader, Split } from "../../../api/input.ts";
import { fixedRecords, ndjson, parquet, text } from "../../../index.ts";
import { DoneBytes } from "./done-bytes.ts";

const RECORD = `{"line":"${"x".repeat(88)}"}\n`;
const RECORDS = 30_000;

/** Calls `at` for each record of a split with the number of bytes done by then. */
async function readAll(
  format: InputFormat<unknown, unknown>,
  split: Split,
  at: (done: number, reader: RecordReader<unknown, unknown>) => void,
): Promise<number> {
  const reader = format.open(split);
  const done = new DoneBytes(reader, split);
  do {
    while (reader.next()) at(done.count, reader);
  } while (await reader.fill());
  done.finish();
  reader.close();
  return done.count;
}

test.each([
  ["text()", text()],
  ["ndjson()", ndjson()],
  ["fixedRecords()", fixedRecords({ bytes: RECORD.length })],
])("of %s all that stands before the record at hand is done with", async (_name, format) => {
  using folder = new InputFolder({ "a.txt": RECORD.repeat(RECORDS) });
  for (const split of cutAt(folder.file("a.txt"), [RECORD.length * 12_345])) {
    const { start, end } = split.segments[0]!;
    let records = 0;
    const all = await readAll(format, split, (done, { position }) => {
      records++;
      if (done !== position.offset - start) throw new Error(`${done} at ${position.offset}`);
    });
    expect(records).toBe((end - start) / RECORD.length);
    expect(all).toBe(end - start);
  }
});

test("of compressed files, the compressed bytes count", async () => {
  using folder = new InputFolder({ "a.txt.gz": gzipSync(RECORD.repeat(RECORDS)) });
  const split = folder.split("a.txt.gz");
  const all = await readAll(text(), split, (done, { bytesRead }) => {
    if (done !== bytesRead) throw new Error(`${done} of ${bytesRead}`);
  });
  expect(all).toBe(split.sizeBytes);
});

test("of Parquet, half of the rows are half of the bytes", async () => {
  const data = Array.from({ length: 1000 }, (_, row) => Math.sin(row));
  const columnData = [{ name: "x", data, type: "DOUBLE" as const }];
  using folder = new InputFolder({ table: Buffer.from(parquetWriteBuffer({ columnData })) });
  const [split, done] = [folder.split("table"), [] as number[]];
  await readAll(parquet(), split, (bytes) => done.push(bytes));
  expect(done[499]! / split.sizeBytes).toBeCloseTo(0.5);
});
