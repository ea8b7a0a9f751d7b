import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { InputFile } from "../../../api/input.ts";
import { csvSettings } from "../csv-options.ts";
import { detectLayout } from "./csv-layout.ts";

const ROWS = 130;
const FILE = { path: "/a.csv", name: "a.csv", sizeBytes: 1 } as InputFile;
const columns = { id: "string", count: "int?", price: "number?", day: "date?", note: "string?" };
const ODD_CELLS = [
  ...["", " ", "x ", " x", "-", "NULL", "1.5", "1,5", "1.234", "1.2345", "$5", "5 €", "1e5", "#"],
  ...["# a", "01/02/2024", "13/02/2024", "Total", "Berlin total:", "Итого", "summer", "ä", "(3)"],
  ...['"q"', '"p\nq"', '"a""b"', '"', 'a"b', '"1,5"', "'q'", "O'Neil", "\\N", "\\", "a\rb", "\n"],
  ...[",", ";", "|", "\t", "---", "id", "Source: x"],
];
const tables = fc.record({
  separator: fc.constantFrom(",", ",", ";", "|", "\t", " "),
  end: fc.constantFrom("\n", "\r\n"),
  last: fc.constantFrom("", "\n", "\n\n", "\n7"),
  isWhole: fc.boolean(),
  id: fc.constantFrom("100", "abc"),
  price: fc.constantFrom("12345", "12.50", ""),
  note: fc.constantFrom("1234", "word", '"a, b"', ""),
  options: fc.constantFrom({}, {}, { decimal: "," }, { empty: ["?"] }, { header: true }),
  odd: fc.array(fc.tuple(fc.nat(ROWS), fc.nat(4), fc.constantFrom(...ODD_CELLS)), { maxLength: 2 }),
});

/** All that a reader takes from a layout. A limit below the head's length allows no shortcut. */
async function factsOf(
  bytes: Buffer,
  isWhole: boolean,
  options: object,
  rowBytesMax: number,
  lines: string[],
  probes: string[][],
) {
  const settings = csvSettings({ columns, ...options }, undefined);
  const limited = { ...settings, grammar: { ...settings.grammar, rowBytesMax } };
  const head = { bytes, isWhole, converted: undefined };
  const layout = await detectLayout(FILE, head, limited).catch((error) => error.message);
  if (typeof layout === "string") return layout;
  const { grammar, encoding, otherLines, valueColumns, swallowsRows, ...plain } = layout;
  return {
    ...plain,
    grammar: { ...grammar, rowBytesMax: 0 },
    encoding: encoding.name,
    values: valueColumns(),
    swallows: swallowsRows?.(`${lines[1]}\n${lines[2]}`),
    kinds: probes.map((cells) => otherLines.kindOf(cells.join(","), cells)),
    passing: lines.filter((line) => otherLines.filter.passes(Buffer.from(line), 0, line.length)),
  };
}

test("the first lines of a usual head give the layout of the whole head", async () => {
  const property = fc.property(tables, async (table) => {
    const { separator, end, last, isWhole, id, price, note, options, odd } = table;
    const rows = [Object.keys(columns)];
    for (let row = 0; row < ROWS; row++) rows.push([id, "10000", price, "2024-01-02", note]);
    for (const [row, field, cell] of odd) rows[row]![field] = cell;
    const lines = rows.map((cells) => cells.join(separator));
    const bytes = Buffer.from(lines.join(end) + last);
    const sums = [0.4, 0.5, 1].map((share) => String(share * ROWS * 10_000));
    const probes = [...sums.flatMap((sum) => ["Total", ""].map((it) => [it, sum, "", "", ""]))];
    const facts = (limit: number) =>
      factsOf(bytes, isWhole, options, limit, lines, [...probes, ...rows]);
    expect(await facts(1 << 20)).toEqual(await facts(bytes.length - 1));
  });
  await fc.assert(property, { numRuns: 300 });
});
