/**
 * Parquet files that jobs write: every part by itself, and all parts joined into one file, have the
 * rows of the sequential executor.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parquetMetadata, parquetReadObjects } from "hyparquet";
import { run } from "sheaf";
import { expect, test } from "vitest";
import { errorFrom } from "../support/input-bytes.ts";
import { RunFolder } from "./support/run-folder.ts";

const job = (output: string): string => `
import { date, defineJob, float, identity, int, json, optional, parquetOutput, range, string, text, tuple } from "sheaf";
export default defineJob({
  input: text(),
  intermediate: {
    key: tuple(int(), string()),
    value: tuple(optional(float()), date(), json()),
  },
  partition: range(),
  map(_position, line, emit) {
    const n = Number(line);
    emit([n, "ü" + n % 7], [n % 3 === 0 ? undefined : n / 4, new Date(n * 1e9), { n: [n] }]);
  },
  reduce: identity,
  output: ${output},
});
`;
const LINES = Array.from({ length: 1200 }, (_, i) => `${(i * 7919) % 1200}\n`).join("");

async function rowsOf(path: string): Promise<Record<string, unknown>[]> {
  const { buffer, byteOffset, length } = readFileSync(path);
  return await parquetReadObjects({ file: buffer.slice(byteOffset, byteOffset + length) });
}

const expected = Array.from({ length: 1200 }, (_, n) => ({
  id: BigInt(n),
  name: `ü${n % 7}`,
  share: n % 3 === 0 ? null : n / 4,
  day: new Date(n * 1e9),
  more: { n: [n] },
}));

test("parts have the columns of the codecs, and the bytes of the sequential executor", async () => {
  const row = "row: ([id, name], [share, day, more]) => ({ id, name, share, day, more })";
  const kinds = '{ id: "int", name: "string", share: "float", day: "date", more: "json" }';
  using folder = new RunFolder({ "in/a.txt": LINES });
  folder.write("job.ts", job(`parquetOutput({ columns: ${kinds}, ${row} })`));
  const inline = await folder.run({ partitions: 3, inline: true });
  const threads = await folder.run({ partitions: 3 });
  expect(threads.parts).toEqual(inline.parts);
  const { output, parts } = threads.result;
  const rows = await Promise.all(parts.map(({ name }) => rowsOf(join(output, name))));
  expect(rows.flat()).toEqual(expected);
});

test("a row has no value in a column whose name it only inherits from Object", async () => {
  using folder = new RunFolder({ "in/a.txt": "5\n" });
  const columns = '{ id: "int", valueOf: "string" }';
  folder.write("job.ts", job(`parquetOutput({ columns: ${columns}, row: ([id]) => ({ id }) })`));
  const { output, parts } = (await folder.run({ partitions: 1, inline: true })).result;
  expect(await rowsOf(join(output, parts[0]!.name))).toEqual([{ id: 5n, valueOf: null }]);
});

test("one file has the row groups of all parts, empty ones too", async () => {
  using folder = new RunFolder({ "in/a.txt": LINES });
  folder.write(
    "job.ts",
    job('parquetOutput({ columns: ["id", "name", "share", "day", "more"] as never })'),
  );
  const output = folder.at("all.parquet");
  const options = { inputs: [folder.at("in")], output, cwd: folder.path };
  await run(folder.at("job.ts"), { ...options, partitions: 3 });
  expect(await rowsOf(output)).toEqual(expected);
  const { buffer, byteOffset, length } = readFileSync(output);
  const { row_groups } = parquetMetadata(buffer.slice(byteOffset, byteOffset + length));
  expect(row_groups).toHaveLength(3);
  folder.write("in/a.txt", "5\n");
  await run(folder.at("job.ts"), { ...options, partitions: 3, overwrite: true });
  expect(await rowsOf(output)).toEqual([expected[5]]);
});

test("a value that does not fit is an error of its record", async () => {
  using folder = new RunFolder({ "in/a.txt": "1\n2\n" });
  const row = "row: ([id]) => ({ id: id === 2 ? 1.5 : id })";
  folder.write("job.ts", job(`parquetOutput({ columns: { id: "int" }, ${row} })`));
  const { error } = await folder.fail({ partitions: 1 });
  expect(error.message).toContain('cannot write 1.5 into the column "id", which holds integers');
  const { result } = await folder.run({ partitions: 1, skipBadRecords: 1 });
  expect(await rowsOf(join(result.output, "part-00000"))).toEqual([{ id: 1n }]);
  folder.write("job.ts", job('parquetOutput({ columns: ["a", "b"] as never })'));
  const few = await errorFrom(folder.run());
  expect(few.message).toMatch(/there are 2 names \(a, b\).*have 5 fields together/s);
});
