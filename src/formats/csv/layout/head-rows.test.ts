import fc from "fast-check";
import { expect, test } from "vitest";
import { COMMA, DOUBLE_QUOTE, LF, SINGLE_QUOTE } from "../csv-grammar.ts";
import { headRows } from "./head-rows.ts";
import { cellAt, PlainRow } from "./plain-row.ts";

const cell = fc.oneof(
  { weight: 12, arbitrary: fc.constantFrom("", "a", "12", " b ", "]", "\\") },
  { weight: 1, arbitrary: fc.constantFrom('"x"', "'y'", '"p\nq"', "ä", "r\rs", ",", "|", "\n") },
);
const decode = (bytes, start, end) => bytes.toString("utf8", start, end);

function shown(row) {
  const picked = [-1, 0, 1, 2, 3, 4].map((field) => cellAt(row, field));
  const { text, cells, quoted, width, line, start, next, linesAfter, isBroken } = row;
  return { picked, text, cells, quoted, width, line, start, next, linesAfter, isBroken };
}

test("rows whose cells are made later equal those of the general parser", () => {
  let later = 0;
  const tables = fc.record({
    rows: fc.array(fc.array(cell, { minLength: 3, maxLength: 4 }), { size: "medium" }),
    separator: fc.constantFrom(COMMA, ...Buffer.from("|]^\t")),
    quote: fc.constantFrom(DOUBLE_QUOTE, SINGLE_QUOTE, -1),
    end: fc.constantFrom("\n", "\r\n"),
    isWhole: fc.boolean(),
    isEnded: fc.boolean(),
  });
  fc.assert(
    fc.property(tables, ({ rows, separator, quote, end, isWhole, isEnded }) => {
      const lines = rows.map((cells) => cells.join(String.fromCharCode(separator)));
      const bytes = Buffer.from(lines.join(end) + (isEnded ? end : ""));
      const read = (rowBytesMax) =>
        headRows(
          { bytes, start: 0, lines: 0, isWhole },
          { separator, quote, escaping: -1, lineEnd: LF, isAligned: false, rowBytesMax },
          decode,
        );
      const quick = read(1_000_000);
      later += quick.filter((row) => row instanceof PlainRow).length;
      // A head that is longer than the limit of a row takes no shortcut.
      const general = read(bytes.length - 1);
      if (quick.length > 3) expect(quick.map(shown)).toEqual(general.map(shown));
    }),
    { numRuns: 300 },
  );
  expect(later).toBeGreaterThan(300);
});
