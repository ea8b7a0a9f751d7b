/** Tests what `csv()`, `ndjson()` and `parquet()` tell the planner: `columns`, `only`, `folderValue`. */

import { parquetWriteBuffer } from "hyparquet-writer";
import { afterAll, describe, expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import type { InputFile, InputFormat } from "../../api/input.ts";
import { located } from "../../api/located.ts";
import { MIB } from "../../base/limits.ts";
import { borrowSlotMemory, returnSlotMemory } from "../../kernels/slot-memory.ts";
import { csv } from "../csv/csv.ts";
import { ndjson } from "../json/ndjson.ts";
import { parquet } from "../parquet/parquet.ts";

type Row = Record<string, unknown>;

const ROWS = Array.from({ length: 300 }, (_, id) => ({ id, name: `n${id % 7}`, share: id / 4 }));
const columns = { id: "int", name: "string", share: "number?", day: "int" } as const;

function filesOf(folder: string, rows: readonly Row[]): Record<string, string | Uint8Array> {
  const names = Object.keys(rows[0]!);
  const columnData = names.map((name) => ({ name, data: rows.map((row) => row[name]) }));
  return {
    [`${folder}/part-00000.csv`]: [names, ...rows.map(Object.values)].join("\n"),
    [`${folder}/part-00000.json`]: rows.map((row) => `${JSON.stringify(row)}\n`).join(""),
    [`${folder}/part-00000.parquet`]: new Uint8Array(parquetWriteBuffer({ columnData })),
  };
}

const folder = new InputFolder({
  ...filesOf("plain/day=7", ROWS),
  ...filesOf(
    "own/day=7",
    ROWS.map((row) => ({ ...row, day: 8 })),
  ),
});
afterAll(() => folder[Symbol.dispose]());

async function rowsOf(format: InputFormat<unknown, Row>, file: InputFile): Promise<Row[]> {
  const memory = borrowSlotMemory(16 * MIB);
  const segments = [{ file, start: 0, end: file.sizeBytes }];
  const reader = format.open({ index: 0, segments, sizeBytes: file.sizeBytes });
  const rows: Row[] = [];
  while (await reader.fill()) while (reader.next()) rows.push(reader.value);
  reader.close();
  returnSlotMemory(memory);
  return rows;
}

describe.each<[string, string, InputFormat<unknown, Row>]>([
  ["csv({ columns })", "csv", csv({ columns })],
  ["csv()", "csv", csv()],
  ["ndjson({ columns })", "json", located(ndjson({ columns }), () => [])],
  ["parquet({ columns })", "parquet", parquet({ columns })],
  ["parquet()", "parquet", parquet()],
])("%s", (name, ending, format) => {
  const fileIn = async (top: string) => (await folder.find(`${top}/*/*.${ending}`))[0]!;

  test("only() gives the same values, and no other fields", async () => {
    expect(format.columns).toEqual(name.includes("columns") ? columns : undefined);
    const file = await fileIn("plain");
    const all = await rowsOf(format, file);
    expect(all).toHaveLength(ROWS.length);
    for (const fields of [[], ["share"], ["day"], ["name", "id"]]) {
      const kept = all.map((row) => Object.fromEntries(fields.map((field) => [field, row[field]])));
      expect(await rowsOf(format.only!(fields), file)).toStrictEqual(kept);
      expect(format.only!(fields).locate).toBe(format.locate);
    }
  });

  test("folderValue() gives what the rows have, unless the file has the column", async () => {
    const file = await fileIn("plain");
    const [{ day } = {}] = await rowsOf(format, file);
    expect(await format.folderValue!(file, "day")).toEqual({ value: day });
    expect(await format.folderValue!(file, "name")).toBeUndefined();
    expect(await format.folderValue!(await fileIn("own"), "day")).toBeUndefined();
  });
});
