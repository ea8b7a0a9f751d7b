/** Tests files whose first non-ASCII byte comes after their head. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readCsv } from "../../../../test/support/csv-rows.ts";
import { cutAt, inputFile, readAll, readingOf } from "../../../../test/support/input-bytes.ts";
import { csvSettings } from "../csv-options.ts";
import { CsvReader } from "./csv-reader.ts";

const PLAIN = `1,${"plain ".repeat(100)}\n`.repeat(120);
const fileWith = (...cells: Buffer[]): Buffer =>
  Buffer.from(
    `id,name\n${cells.map((cell) => `${PLAIN}2,${cell.toString("latin1")}\n`).join("")}`,
    "latin1",
  );
const western = (text: string) => Buffer.from(text, "latin1");
const cyrillic = (text: string) =>
  Buffer.from([...text].map((letter) => (letter === " " ? 32 : letter.charCodeAt(0) - 0x350)));

test.each([
  ["windows-1252", western, "Müller", "Søren"],
  ["windows-1251", cyrillic, "после долгого дня мы пошли домой и приготовили ужин на всех", "да"],
  ["utf-8", (text: string) => Buffer.from(text), "Łukasz", "é"],
])("csv() reads late %s, wherever the file is split", async (_name, encode, ...texts) => {
  const bytes = fileWith(...texts.map(encode));
  const check = (row: unknown) => ({ value: JSON.stringify(row) });
  const settings = csvSettings({}, { fields: [], check, missingIn: () => undefined });
  const cuts = fc.uniqueArray(fc.integer({ min: 1, max: bytes.length - 1 }), { maxLength: 4 });
  await fc.assert(
    fc.property(cuts, fc.constantFrom(999, 2 ** 20), fc.boolean(), async (at, block, waits) => {
      const reading = readingOf(bytes, block, waits);
      const splits = cutAt(
        inputFile(bytes.length),
        at.sort((a, b) => a - b),
      );
      const rows = await readAll(splits, (split) => new CsvReader(split, settings, reading));
      expect(rows).toHaveLength(242);
      expect(JSON.stringify(rows[120])).toContain(texts[0]);
      expect(JSON.stringify(rows[241])).toContain(texts[1]);
    }),
    { numRuns: 20 },
  );
});

test("a stray row in another encoding does not garble the UTF-8 after it", async () => {
  const file = fileWith(western("Müller"), Buffer.from("Zoë"), Buffer.from("Łukasz"));
  const { rows, errors } = await readCsv(file);
  expect(rows).toContainEqual({ id: "2", name: "Zoë" });
  expect(errors).toEqual([expect.stringMatching(/line 364 .*csv\(\{ encoding/)]);
});

test("an encoding that the job names is never replaced", async () => {
  const { errors } = await readCsv(fileWith(western("Müller")), { encoding: "utf-8" });
  expect(errors).toHaveLength(1);
});

test("a late è is read in French words, and refused where it may be a č", async () => {
  const name = "système privé";
  expect((await readCsv(fileWith(western(name)))).rows.at(-1)).toEqual({ id: "2", name });
  for (const slavic of ["René Kuèera", "krème", "finanène dobré"]) {
    expect((await readCsv(fileWith(western(slavic)))).errors).toHaveLength(1);
  }
});
