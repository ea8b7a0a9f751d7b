/** Holds the kernel that finds rows to `findRows`. */

import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import {
  borrowSlotMemory,
  returnSlotMemory,
  type SlotMemory,
} from "../../../kernels/slot-memory.ts";
import { CR, type CsvGrammar, LF } from "../csv-grammar.ts";
import { BROKEN, FIELD_ENDS, FIELDS, findRows } from "./find-rows.ts";
import { RowFinder } from "./row-finder.ts";

const MIB = 1024 * 1024;
const GRAMMAR: CsvGrammar = {
  separator: 0x2c,
  quote: 0x22,
  escaping: -1,
  lineEnd: LF,
  rowBytesMax: 200,
};

const word = fc.string({ unit: fc.constantFrom("a", "b", " ", "ü", "1", "."), maxLength: 30 });
const quoted = fc
  .array(fc.oneof(word, fc.constantFrom(",", "\n", "\r\n", '""')), { maxLength: 5 })
  .map((pieces) => `"${pieces.join("")}"`);
/** Mostly fields as programs write them, and some with quotes at unusual places. */
const field = fc.oneof(
  { arbitrary: word, weight: 8 },
  { arbitrary: quoted, weight: 8 },
  {
    arbitrary: fc.tuple(fc.constantFrom(" ", "x", '"'), quoted).map((both) => both.join("")),
    weight: 1,
  },
  { arbitrary: quoted.map((text) => `${text} `), weight: 1 },
);
const row = fc.tuple(
  fc.array(field, { minLength: 1, maxLength: 9 }),
  fc.constantFrom("\n", "\n", "\r\n", "\r\r\n", "\r"),
);
const file = fc
  .array(row, { maxLength: 12 })
  .map((rows) => rows.map(([fields, end]) => fields.join(",") + end).join(""));

describe("RowFinder", () => {
  let memory: SlotMemory;
  beforeEach(() => {
    memory = borrowSlotMemory(16 * MIB);
  });
  afterEach(() => returnSlotMemory(memory));

  /** What is found in a text that stands at `start`, with an unfinished row and more behind it. */
  function find(text: string, start: number, grammar: CsvGrammar, columns: number): RowFinder {
    const end = start + memory.block.write(text, start);
    memory.block.write('"\n,"\n', end);
    const found = new RowFinder();
    found.find(memory.block, start, end, end, grammar, columns);
    return found;
  }

  test("finds the same rows as findRows", async () => {
    let rows = 0;
    const grammars = fc.record({
      separator: fc.constantFrom(0x2c, 0x20, -1),
      quote: fc.constantFrom(0x22, 0x22, 0x22, -1),
      escaping: fc.constantFrom(-1, -1, 0x61),
      lineEnd: fc.constantFrom(LF, LF, CR),
      rowBytesMax: fc.constantFrom(20, 200, 1000),
    });
    await fc.assert(
      fc.property(file, grammars, fc.nat(70), fc.integer({ min: 1, max: 10 }), (text, ...how) => {
        const [grammar, start, columns] = how;
        const found = find(text, start, grammar, columns);
        const table = new Int32Array(found.table.length);
        const plain = { count: 0, lines: 0 };
        const end = start + Buffer.byteLength(text);
        findRows(memory.block, start, end, end, grammar, columns, table, plain);
        expect({ count: found.count, lines: found.lines }).toEqual(plain);
        for (let base = 0; base < plain.count * found.stride; base += found.stride) {
          const fields = Math.max(1, Math.min(columns, table[base + FIELDS]! & ~BROKEN));
          const to = base + FIELD_ENDS + fields;
          expect(found.table.slice(base, to)).toEqual(table.slice(base, to));
        }
        rows += plain.count;
      }),
      { numRuns: 3000, seed: 21 },
    );
    expect(rows).toBeGreaterThan(5000);
  });

  test("finds the same rows in long tables of one width, with an odd row now and then", async () => {
    const usual = fc.oneof(
      word,
      word,
      quoted.map((text) => text.replaceAll("\n", "")),
    );
    const tables = fc
      .integer({ min: 2, max: 11 })
      .chain((width) =>
        fc.array(fc.array(usual, { minLength: width, maxLength: width }), { minLength: 1 }),
      );
    const ends = fc.constantFrom("\n", "\r\n", "\r\r\n", "\r");
    const how = [
      fc.nat(900),
      file,
      fc.integer({ min: 1, max: 11 }),
      fc.constantFrom(0x22, -1),
    ] as const;
    await fc.assert(
      fc.property(tables, ends, ...how, (rows, end, times, odd, columns, quote) => {
        const even = rows.map((fields) => fields.join(",") + end).join("");
        const text = even.repeat(Math.ceil(times / rows.length)) + odd + even.repeat(3);
        const grammar = { ...GRAMMAR, quote, rowBytesMax: MIB, lineEnd: end === "\r" ? CR : LF };
        const found = find(text, times % 70, grammar, columns);
        const table = new Int32Array(found.count * found.stride);
        const plain = { count: 0, lines: 0 };
        const stop = found.start + Buffer.byteLength(text);
        findRows(memory.block, found.start, stop, stop, grammar, columns, table, plain);
        expect({ count: found.count, lines: found.lines }).toEqual(plain);
        const isUnused = (at: number) =>
          (at % found.stride) - FIELD_ENDS >= (table[at - (at % found.stride) + FIELDS]! & ~BROKEN);
        expect(table.findIndex((number, at) => number !== found.table[at] && !isUnused(at))).toBe(
          -1,
        );
      }),
      { numRuns: 300 },
    );
  });
});
