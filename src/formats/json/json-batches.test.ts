/** Holds the kernel that reads properties to `JSON.parse`. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { EXACT_TEXTS, misspelt } from "../../../test/support/exact-texts.ts";
import { onFastPath } from "../../../test/support/fast-paths.ts";
import { inputFile, readingOf, splitOf } from "../../../test/support/input-bytes.ts";
import { placedColumns } from "../../../test/support/placed-columns.ts";
import { type Batch, type LookedAt, valueAt } from "../../api/batch.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { SheafError } from "../../base/error.ts";
import {
  borrowSlotMemory,
  currentSlotMemory,
  returnSlotMemory,
} from "../../kernels/slot-memory.ts";
import { recordJson } from "../records/record-json.ts";
import { ndjsonEncoder } from "../records/text-encoders.ts";
import { JsonBatches } from "./json-batches.ts";
import { JsonColumns, type NdjsonColumns } from "./json-columns.ts";
import { JsonReader } from "./json-reader.ts";
import type { JsonSettings } from "./json-settings.ts";

const MIB = 1024 * 1024;
const COLUMNS: NdjsonColumns = {
  a: "string",
  b: { column: "a longer name than sixteen", type: "number?" },
  ü: "json?",
  "": "int?",
  c: "boolean?",
  d: "bigint?",
};
/** The names of the columns, and other spellings of some. */
const NAMES = ["a", "a longer name than sixteen", "ü", "", "c", "d", "C", "c_", "_c", "D-", "Ü"];

/** All records of a file, and the messages of bad ones. */
function read(content: string | Buffer, columns = COLUMNS, lineBytesMax = MIB): unknown[] {
  return recordsOf(open(content, { columns: new JsonColumns(columns) }, lineBytesMax));
}

function open(
  content: string | Buffer,
  how: Partial<JsonSettings>,
  lineBytesMax = MIB,
  file = inputFile(Buffer.byteLength(content)),
): JsonReader {
  const bytes = Buffer.from(content);
  const text = { invalid: "error", exact: false, lineBytesMax } as const;
  const settings = {
    schema: undefined,
    ...how,
    integers: "bigint",
    finder: undefined,
    text: { ...text, limitOption: "", invalidAdvice: "" },
  } as const;
  return new JsonReader(splitOf(file), settings, readingOf(bytes, MIB));
}

/** `take` gives what is seen of the rows of a batch. */
function recordsOf(reader: JsonReader, take?: (batch: Batch) => unknown[]): unknown[] {
  const seen: unknown[] = [];
  do {
    for (;;) {
      try {
        const batch = take && reader.nextBatch(9);
        for (const [row, value] of batch ? take(batch).entries() : []) {
          reader.showRow(row);
          seen.push([reader.position.offset, value, reader.excerpt(30)]);
        }
        if (batch) continue;
        if (!reader.next()) break;
        seen.push([reader.position.offset, reader.value, reader.excerpt(30)]);
      } catch (error) {
        if (!(error instanceof SheafError)) throw error;
        seen.push([reader.position.offset, error.message, reader.excerpt(30)]);
      }
    }
  } while (reader.fill());
  reader.close();
  return seen;
}

/** The same, with the block in the memory of a slot. */
function readInSlot(...how: Parameters<typeof read>): unknown[] {
  const memory = borrowSlotMemory(16 * MIB);
  try {
    return read(...how);
  } finally {
    returnSlotMemory(memory);
  }
}

/** Mostly undefined. */
function rarely<T>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> {
  return fc.oneof({ arbitrary, weight: 1 }, { arbitrary: fc.constant(undefined), weight: 5 });
}

const space = fc.constantFrom("", "", "", " ", "\t", "\r");
const string = fc.oneof(
  fc.string({ maxLength: 40 }).map((text) => JSON.stringify(text)),
  fc.constantFrom(
    '"\\u00e9\\/"',
    '"\\ud800"',
    '"\\ud83d\\uDE00\\u0041\\u20ac\\n\\b\\f\\r\\t"',
    '"\\n\\\\"',
    '"a"',
    ...['"7"', '"-0"', '"07"', '"1.5e3"', '"7 "', '"-"', '"null"', '"9007199254740993"'],
    '"é漢😀"',
    '"a\\"b"',
    '"\\x"',
    '"\\u12g4"',
    '"\\uabcF"',
    '"\\u12/4"',
  ),
);
const number = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => JSON.stringify(value)),
  fc.integer().map(String),
  fc.constantFrom(
    ...[
      "-0",
      "0.1",
      "1.50",
      "0.0000001",
      "1e5",
      "1E+2",
      "01",
      "1.",
      ".5",
      "-",
      "+1",
      "999999999999999",
      "1e",
      "0x1",
    ],
    ...["12345678", "123456789", "1e+", "-01", "12345678901234567890123456789012345", "1.e1"],
    ...[
      "9007199254740991",
      "-9223372036854775807",
      "9223372036854775808",
      "9007199254740993",
      "0.1234567890123456789",
      "-1.5e-7",
      "123456.78901234567",
      "1e999",
    ],
  ),
);
const { value } = fc.letrec<{ value: string; list: string; object: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    string,
    number,
    fc.constantFrom("true", "false", "null", "nul", "True", "fals"),
    fc.constantFrom("NaN", "NaN", "Infinity", "-Infinity", "-NaN", "nan", "NaNa", "Infinit"),
    tie("list"),
    tie("object"),
  ),
  list: fc
    .tuple(fc.array(tie("value"), { maxLength: 3 }), space)
    .map(([values, blank]) => `[${blank}${values.join(`,${blank}`)}${blank}]`),
  object: fc
    .tuple(fc.array(fc.tuple(string, tie("value")), { maxLength: 3 }), space)
    .map(([pairs, blank]) => `{${pairs.map((pair) => pair.join(`:${blank}`)).join(",")}${blank}}`),
}));
/** Properties of the job, mostly with values of their types. */
const wanted = fc
  .tuple(fc.constantFrom(...NAMES), fc.integer(), string, rarely(value))
  .map(([name, integer, text, other]) => {
    const usual = name === "a" ? text : /^c/i.test(name) ? "true" : String(integer);
    return `${JSON.stringify(name)}:${other ?? usual}`;
  });
const others = fc
  .tuple(string, value, space)
  .map(([name, held, blank]) => `${name}${blank}:${blank}${held}`);
/** An object with the properties of the job and others, and perhaps a character too many. */
const line = fc
  .tuple(
    fc.constantFrom('"a":"x"', '"a":"x" ', '"a":"\\u00e9"'),
    fc.array(fc.oneof(wanted, others), { maxLength: 4 }),
    rarely(fc.tuple(fc.nat(), fc.constantFrom(...'{}[]",:\\ 1e-\u0001'))),
  )
  .map(([first, more, wrong]) => {
    const text = `{${[first, ...more].join(",")}}`;
    if (wrong === undefined) return text;
    const at = wrong[0] % (text.length + 1);
    return text.slice(0, at) + wrong[1] + text.slice(at);
  });

describe("ndjson({ columns }) in a slot", () => {
  test("returns the same as JSON.parse, and refuses the same lines", async () => {
    let values = 0;
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 8 }), space, (lines, blank) => {
        const content = lines.join(`${blank}\n`);
        const expected = read(content);
        expect(readInSlot(content)).toEqual(expected);
        values += expected.filter((each) => typeof (each as unknown[])[1] === "object").length;
      }),
      { numRuns: 1000, seed: 21 },
    );
    expect(values).toBeGreaterThan(1000);
  });

  test("judges a line that differs in one byte from the line before as JSON.parse does", async () => {
    const properties = fc.array(fc.oneof(wanted, others), { maxLength: 5 });
    const change = fc.tuple(fc.nat(), fc.nat(1), fc.constantFrom("", ...'{}[]",:\\ \t\r\n1a-.'));
    const columns = fc.constantFrom<NdjsonColumns>(COLUMNS, { a: "string", "": "int" });
    const limits = fc.constantFrom(MIB, MIB, 60);
    await fc.assert(
      fc.property(
        fc.tuple(properties, fc.array(change, { minLength: 8 }), columns, limits),
        (given) => {
          const [more, changes, ...how] = given;
          const text = `{"a": "x", "":7${more.map((each) => `,${each}`).join("")}}`;
          const lines = changes.map(([place, removed, added]) => {
            const at = place % (text.length + 1);
            return `${text}\n${text.slice(0, at)}${added}${text.slice(at + removed)}\n`;
          });
          expect(readInSlot(lines.join(""), ...how)).toEqual(read(lines.join(""), ...how));
        },
      ),
      { numRuns: 250, seed: 22 },
    );
  });

  test("gives batches whose columns and written lines are those of the parsed records", async () => {
    const isValid = (text: string): boolean => {
      try {
        return JSON.parse(text) !== undefined && !text.includes("\r");
      } catch {
        return false;
      }
    };
    const valid = value.filter(isValid);
    const inner = fc.oneof(
      valid,
      valid.map((text) => `{"a": ${text} }`),
    );
    const kinds = [string.filter(isValid), number.filter(isValid), valid, inner];
    const tables = fc.tuple(fc.nat(3), fc.nat(3)).chain(([one, other]) =>
      fc.array(fc.tuple(kinds[one]!, rarely(kinds[other]!), valid), {
        minLength: 1,
        maxLength: 4,
      }),
    );
    const lookedAt = new Map<string, LookedAt | string>([
      ["ü", "whole"],
      ["b", "whole"],
      ["o", new Map([["a", "whole"]])],
    ]);
    let rows = 0;
    const take = (batch: Batch): unknown[] => {
      const records = Array.from(batch.rows, (row) => {
        const fields = Object.fromEntries(
          batch.names.map((name, i) => [name, valueAt(batch.columns[i]!, row)]),
        );
        const record = (batch.recordAt?.(row) ?? fields) as typeof fields;
        expect(fields).toEqual({ ü: record.ü, b: record.b, o: record.o });
        return [record, fields];
      });
      for (const [index, each] of [batch, { ...batch, recordAt: undefined }].entries()) {
        const [part, blocks] = [new ByteWriter(), { blockBytes: MIB, flushIfLarge() {} }];
        if (
          !ndjsonEncoder([]).open().appendBatch!(part, each, {
            placed: placedColumns(currentSlotMemory()!),
            blocks,
          })
        )
          continue;
        expect(part.written().toString()).toBe(
          records.map((both) => `${recordJson(both[index])}\n`).join(""),
        );
        rows += records.length;
      }
      return records.map(([record]) => record);
    };
    await fc.assert(
      fc.property(tables, (table) => {
        const content = table
          .map(([ü, b, a]) => `{"ü":${ü}, ${b ? `"b":${b},` : ""}"o":{"a":${a}}}\n`)
          .join("");
        for (const how of [
          { lookedAt },
          { columns: new JsonColumns({ ü: "json?", b: "json?" }) },
          { columns: new JsonColumns({ ü: "bigint", b: "bigint?" }) },
        ]) {
          const expected = recordsOf(open(content, how));
          const memory = borrowSlotMemory(16 * MIB);
          const reader = open(content, how);
          reader.nextBatch(1);
          expect(recordsOf(reader, take)).toEqual(expected);
          returnSlotMemory(memory);
        }
      }),
      { numRuns: 100 },
    );
    if (process.env.SHEAF_KERNELS !== "off") expect(rows).toBeGreaterThan(400);
  });

  test.each(EXACT_TEXTS)(
    "gives a column of %s the values of its lines",
    async (type, text, usual) => {
      let byKernel = 0;
      const take = ({ rows, columns: [a] }: Batch) => {
        if (a!.kind !== "values" || a!.decimals) byKernel++;
        return Array.from(rows, (row) => ({ a: valueAt(a!, row) }));
      };
      const texts = fc.array(fc.option(misspelt(text), { freq: 20 }), { maxLength: 4 });
      const zone = rarely(fc.constant("Europe/Oslo"));
      await fc.assert(
        fc.property(texts, fc.constantFrom(0, 9, 20), zone, (some, quoted, timeZone) => {
          const content = [...Array(9).fill(usual), ...some]
            .map((it, line) => (line < quoted || !/^[\d.]+$/.test(usual) ? JSON.stringify(it) : it))
            .map((it) => `{"a":${it}}\n`)
            .join("");
          const columns = new JsonColumns({ a: type }, undefined, { timeZone });
          const expected = recordsOf(open(content, { columns }));
          const memory = borrowSlotMemory(16 * MIB);
          const found = [take, undefined].map((it) => recordsOf(open(content, { columns }), it));
          returnSlotMemory(memory);
          expect(found).toEqual([expected, expected]);
          // `toEqual` does not see the digits after a millisecond.
          expect(recordJson(found)).toBe(recordJson([expected, expected]));
        }),
        { numRuns: 120 },
      );
      if (process.env.SHEAF_KERNELS !== "off" && !/38,18|uint64/.test(type))
        expect(byKernel).toBeGreaterThan(10);
    },
  );

  test.each([
    ["string", "oid", ["65f1a2", "a\\n", "NaN", 'a","b":"c']],
    ["int?", "numberLong", ["12", "-0", "1.5", "1.", "9007199254740993"]],
    ["bigint", "numberInt", ["12", "-007", "1.0", ""]],
    ["number", "numberDouble", ["1.5", "-0.0", "1e3", "NaN"]],
    ["decimal(9,2)", "numberDecimal", ["1.5", "1.555", "1E+2", "NaN"]],
    [
      "date",
      "date",
      ["2024-02-29T12:00:00Z", "2024-02-30T24:00:00.5Z", "2024-03-01T01:00:00.1234Z"],
    ],
  ] as const)("reads a column of %s within $%s", async (a, name, texts) => {
    let unwrapped = 0;
    onFastPath("unwrapped cells", (rows) => {
      unwrapped += rows;
    });
    const some = await fc.sample(misspelt(fc.constantFrom(...texts)), { numRuns: 300 });
    const content = some
      .flatMap((it) => [...Array(9).fill(texts[0]), it])
      .map(
        (it, line) =>
          `{"b":1,"a":{"$${name}":${line % 3 ? "" : " "}"${it}"}${line % 97 ? "}" : ""}\n`,
      )
      .join("");
    const [expected, memory] = [read(content, { b: "int", a }), borrowSlotMemory(16 * MIB)];
    const found = read(content, { b: "int", a });
    returnSlotMemory(memory);
    expect([found, recordJson(found)]).toEqual([expected, recordJson(expected)]);
    if (process.env.SHEAF_KERNELS !== "off") expect(unwrapped).toBeGreaterThan(2000);
  });

  test("applies a time zone to the times of a column that name none", () => {
    const ends = ["", " 02:00:00", "T02:00:00.500", "T02:00:00Z", "T02:00:00-01:00"];
    const content = ends
      .map((it) => `{"a":"2025-07-01${it}"}\n`)
      .join("")
      .repeat(3);
    const columns = new JsonColumns({ a: "date" }, undefined, { timeZone: "Europe/Oslo" });
    const [expected, kinds] = [recordsOf(open(content, { columns })), new Set<string>()];
    const memory = borrowSlotMemory(16 * MIB);
    const found = recordsOf(open(content, { columns }), ({ rows, columns: [a] }) => {
      kinds.add(a!.kind);
      return Array.from(rows, (row) => ({ a: valueAt(a!, row) }));
    });
    returnSlotMemory(memory);
    expect(found).toEqual(expected);
    if (process.env.SHEAF_KERNELS !== "off") expect([...kinds]).toEqual(["date"]);
  });

  const many = Array.from({ length: 200 }, (_, index) => `"p${index}":${index},`).join("");
  test.each<[string, string | Buffer, NdjsonColumns]>([
    [
      "two columns of one property",
      '{"a":"x"}\n',
      { a: "string", b: { column: "a", type: "string?" } },
    ],
    ["hundreds of properties", `{${many}"a":"x"}\n`.repeat(3), { a: "string", p150: "int" }],
    ["more lines than cells", '{"a":"x"}\n'.repeat(3000), COLUMNS],
    [
      "bytes that are not UTF-8",
      Buffer.from('{"a":"x"}\n{"b":"\xff"}\n{"a":"y"}\n', "latin1"),
      COLUMNS,
    ],
    ["a byte order mark", '\ufeff{"a":"é"}\r\n\r\n{"a":1}\r\n{"a":"y"}', COLUMNS],
  ])("reads a file with %s as without a kernel", (_, content, columns) => {
    expect(readInSlot(content, columns)).toEqual(read(content, columns));
  });

  test("gives a batch the values of folders where its lines lack them", () => {
    const bytes = Buffer.from('{"a":"x"}\n{"a":"y","n":1,"on":null}\n'.repeat(4));
    const file = { ...inputFile(bytes.length), path: "/t/n=7/on=2024-03-01/part.ndjson" };
    const columns = new JsonColumns({ a: "string", n: "int", on: "date?" });
    const reader = () => open(bytes, { columns }, MIB, file);
    const expected = recordsOf(reader());
    expect(expected[0]).toContainEqual({ a: "x", n: 7, on: new Date("2024-03-01") });
    const memory = borrowSlotMemory(16 * MIB);
    let batches = 0;
    const take = ({ rows, names, columns }: Batch) => {
      batches++;
      return Array.from(rows, (row) =>
        Object.fromEntries(names.map((name, i) => [name, valueAt(columns[i]!, row)])),
      );
    };
    const found = [recordsOf(reader()), recordsOf(reader(), take)];
    returnSlotMemory(memory);
    expect(found).toEqual([expected, expected]);
    if (process.env.SHEAF_KERNELS !== "off") expect(batches).toBe(1);
  });

  test("reads ordinary lines with a kernel", () => {
    const memory = borrowSlotMemory(16 * MIB);
    const lines = new JsonBatches(
      new JsonColumns({ url: "string", n: "int?", ok: "boolean" }),
      MIB,
      { parse: JSON.parse },
    );
    const text = '{"url":"/a","x":[1,{"y":"\\n"}],"n":5,"ok":true}\n{"ok":false, "url":"/ü"}\n';
    const { length } = Buffer.from(text);
    memory.block.write(text);
    const takenBytes = lines.take(memory.block.subarray(0, length));
    const values = Array.from({ length: lines.count }, (_, index) => lines.valueOf(index));
    returnSlotMemory(memory);
    const isOn = process.env.SHEAF_KERNELS !== "off";
    expect(takenBytes).toBe(isOn ? length : 0);
    expect(values).toEqual(
      isOn
        ? [
            { url: "/a", n: 5, ok: true },
            { url: "/ü", n: undefined, ok: false },
          ]
        : [],
    );
  });
});
