import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { cutAt, inputFile, readingOf, splitOf } from "../../../test/support/input-bytes.ts";
import { SheafError } from "../../base/error.ts";
import { JsonReader } from "./json-reader.ts";
import type { JsonSettings } from "./json-settings.ts";
import { LayoutFinder, type LayoutOptions } from "./layout-finder.ts";

const LINE_BYTES_MAX = 1_000_000;
const BY_CONTENT: LayoutOptions = { each: undefined, array: undefined };

interface How {
  readonly block?: number;
  readonly waits?: boolean;
  readonly said?: LayoutOptions;
  readonly cuts?: readonly number[];
  readonly lineBytesMax?: number;
  readonly name?: string;
  readonly integers?: JsonSettings["integers"];
}

/** A record, or the message of a bad one, and its offset. */
type Seen = readonly [offset: number, value: unknown];

/** Heads are cached by the version of their file. */
let versions = 0;

/** Everything that the readers of a file's splits give, one after the other. */
async function read(content: string | Uint8Array, how: How = {}): Promise<Seen[]> {
  const { block = 1 << 20, waits, said = BY_CONTENT, cuts = [], name = "a.json" } = how;
  const { lineBytesMax = LINE_BYTES_MAX, integers = "bigint" } = how;
  const bytes = Buffer.from(content);
  const reading = readingOf(bytes, block, waits);
  const file = inputFile(bytes.length, { name, path: `/${name}`, modifiedMs: ++versions });
  const settings: JsonSettings = {
    schema: undefined,
    integers,
    finder: new LayoutFinder(said, reading, lineBytesMax),
    text: {
      invalid: "error",
      exact: false,
      lineBytesMax,
      limitOption: "ndjson({ lineBytesMax })",
      invalidAdvice: "",
    },
  };
  const seen: Seen[] = [];
  const splits = cuts.length === 0 ? [splitOf(file)] : cutAt(file, cuts);
  for (const split of splits) await readSplit(new JsonReader(split, settings, reading), seen);
  return seen;
}

async function readSplit(reader: JsonReader, seen: Seen[]): Promise<void> {
  do {
    for (;;) {
      try {
        if (!reader.next()) break;
        seen.push([reader.position.offset, reader.value]);
      } catch (error) {
        if (!(error instanceof SheafError)) throw error;
        seen.push([reader.position.offset, error.message]);
      }
    }
  } while (await reader.fill());
  reader.close();
}

async function valuesOf(content: string | Uint8Array, how: How = {}): Promise<unknown[]> {
  return (await read(content, how)).map(([, value]) => value);
}

const OSLO = { city: "Oslo", "a]": '}"{[\\' };
const ROME = { city: "Rome", list: [1, { x: [] }] };

describe("JsonReader: finds the records by the content of the file", () => {
  test.each<[string, string, unknown[]]>([
    ["an array on one line", JSON.stringify([OSLO, ROME]), [OSLO, ROME]],
    ["an array on many lines", JSON.stringify([OSLO, ROME], undefined, 2), [OSLO, ROME]],
    ["one object on each line of an array", '[{"a":1},\n{"a":2}\n]\n', [{ a: 1 }, { a: 2 }]],
    ["commas first", '[{"a":1}\n,{"a":2}]', [{ a: 1 }, { a: 2 }]],
    ["an array of numbers on many lines", "[\n  1,\n  -2.5\n]", [1, -2.5]],
    ["an empty array", "[]", []],
    ["an empty array on many lines", "[\n]\n", []],
    ["arrays after each other", "[\n1\n]\n[\n2\n]", [1, 2]],
    [
      "objects as jq prints them",
      `${JSON.stringify(OSLO, undefined, 2)}\n${JSON.stringify(ROME, undefined, 2)}\n`,
      [OSLO, ROME],
    ],
    ["one object on many lines", JSON.stringify(OSLO, undefined, 2), [OSLO]],
    [
      "an answer of a service",
      JSON.stringify({ total: 5, data: [OSLO, ROME] }, undefined, "\t"),
      [OSLO, ROME],
    ],
    ["its only array", JSON.stringify({ cities: [OSLO, ROME] }, undefined, 1), [OSLO, ROME]],
    [
      "an array further inside",
      JSON.stringify({ took: 1, hits: { total: 2, hits: [OSLO, ROME] } }, undefined, 1),
      [OSLO, ROME],
    ],
    [
      "GeoJSON",
      '{"type":"FeatureCollection","name":"x",\n"features":[{"type":"Feature"}]}',
      [{ type: "Feature" }],
    ],
    ["an answer without records", '{"data": [],\n"total": 0}', []],
    ["a JSON text sequence", '\x1e{"a":1}\n\x1e{"a":\n2}\n', [{ a: 1 }, { a: 2 }]],
    ["a byte order mark", `\ufeff${JSON.stringify([OSLO])}`, [OSLO]],
  ])("%s", async (_name, content, values) => {
    expect(await valuesOf(content)).toEqual(values);
    expect(await valuesOf(content.replaceAll("\n", "\r\n"))).toEqual(values);
  });

  test.each<[string, string, unknown[]]>([
    ["arrays on several lines", '[{"a":1}]\n[{"a":2}]\n', [[{ a: 1 }], [{ a: 2 }]]],
    ["a tuple alone", '["a", 1]\n', [["a", 1]]],
    ["an answer alone", '{"data":[{"a":1}],"total":5}', [{ data: [{ a: 1 }], total: 5 }]],
    ["an order alone", '{"id":7,"items":[{"n":1}]}', [{ id: 7, items: [{ n: 1 }] }]],
    [
      "a basket alone",
      '{"customer":"x","items":[{"n":1}]}',
      [{ customer: "x", items: [{ n: 1 }] }],
    ],
    ["a recipe alone", '{"name":"x","steps":[{"n":1}]}', [{ name: "x", steps: [{ n: 1 }] }]],
    [
      "a record of a job's output",
      '{"key":"x","value":[{"n":1}]}\n',
      [{ key: "x", value: [{ n: 1 }] }],
    ],
    [
      "answers on several lines",
      '{"data":[{"a":1}]}\n{"data":[]}',
      [{ data: [{ a: 1 }] }, { data: [] }],
    ],
    ["numbers and words", "1\nnull\n", [1, null]],
  ])("NDJSON stays what it was: %s", async (_name, content, values) => {
    expect(await valuesOf(content)).toEqual(values);
  });

  test.each(["array", "object", "lines"])("UTF-16 of both byte orders: %s", async (kind) => {
    const cities = [{ city: "Öslo, 東京" }, ROME];
    const content = {
      array: JSON.stringify(cities, undefined, 2),
      object: JSON.stringify({ info: "]東", data: cities, nextÖ: "Ā" }, undefined, 1),
      lines: cities.map((city) => JSON.stringify(city)).join("\r\n"),
    }[kind]!;
    for (const mark of ["", "\ufeff"]) {
      const little = Buffer.from(mark + content, "utf16le");
      expect(await valuesOf(little, { block: 7 })).toEqual(cities);
      expect(await valuesOf(Buffer.from(little).swap16())).toEqual(cities);
    }
  });

  test("a file with the name of an NDJSON file is read as lines if both are possible", async () => {
    const line = JSON.stringify([OSLO]);
    for (const name of ["a.jsonl", "b.ndjson.gz", "out/part-00003", "part-0-x.json"]) {
      expect(await valuesOf(line, { name })).toEqual([[OSLO]]);
      expect(await valuesOf(`[\n${line}\n]`, { name })).toEqual([[OSLO]]);
    }
  });

  test("a long first line is read to its end", async () => {
    const long = [OSLO, { text: "x".repeat(200_000) }];
    const line = JSON.stringify(long);
    expect(await valuesOf(line)).toEqual(long);
    expect(await valuesOf(`${line}\n${line}\n`, { cuts: [100, 250_000] })).toEqual([long, long]);
    // As a line it would be too long for a record.
    expect(await valuesOf(`${line}\n[{}]`, { lineBytesMax: 200_020 })).toEqual([...long, {}]);
  });

  test("only white space: a bounded part is searched for a value", async () => {
    const blank = "\n".repeat(200_000);
    expect(await valuesOf(`${blank.slice(0, 9000)}[\n1,\n2]`)).toEqual([1, 2]);
    const values = await valuesOf(`${blank}{"a":1}\n{"a":2}`, { lineBytesMax: 1000, cuts: [9] });
    expect(values).toEqual([{ a: 1 }, { a: 2 }]);
    expect(await valuesOf(`{"a":1}${blank}`, { lineBytesMax: 1000 })).toEqual([{ a: 1 }]);
  });

  test("an ambiguous file is an error that names the options", async () => {
    const pretty = (value: unknown) => JSON.stringify(value, undefined, 2);
    await expect(read(pretty({ data: [OSLO], included: [ROME] }))).rejects.toThrow(
      "Cannot tell what the records of /a.json are: it is one object, which has the arrays " +
        '"data", "included". To read the elements of an array, name it: ndjson({ array: "data" }). ' +
        'To read the whole object as one record, use ndjson({ each: "value" }).',
    );
    await expect(read(pretty({ a: { rivers: [OSLO] }, b: 1 }))).rejects.toThrow(
      'the array ["a","rivers"]. To read',
    );
  });
});

describe("JsonReader: follows the options", () => {
  const said = (each: LayoutOptions["each"], ...array: string[]): How => ({
    said: { each, array: array.length === 0 ? undefined : array },
  });

  test("the elements of a named array, in one object or many", async () => {
    const pages = [
      { included: [{ data: [3] }], data: [OSLO] },
      { x: "data", data: [], y: { data: [1] } },
      { 'da"ta': [4], "d\u0061ta": [ROME, 5] },
    ];
    const compact = pages.map((page) => JSON.stringify(page));
    expect(await valuesOf(compact.join("\n"), said("element", "data"))).toEqual([OSLO, ROME, 5]);
    expect(await valuesOf(compact.join(""), said("element", 'da"ta'))).toEqual([
      4,
      expect.stringContaining("has no array 'da\"ta'"),
    ]);
    expect(await valuesOf(compact[1]!, said("element", "y", "data"))).toEqual([1]);
  });

  test("each value, each element", async () => {
    const page = JSON.stringify({ data: [OSLO, ROME] });
    expect(await valuesOf(page, said("value"))).toEqual([{ data: [OSLO, ROME] }]);
    expect(await valuesOf("[1,2]", said("value"))).toEqual([[1, 2]]);
    expect(await valuesOf("[1,2]", said("element"))).toEqual([1, 2]);
    expect(await valuesOf('{"id":1,"x":[{}]}', said("element"))).toEqual([{}]);
  });
});

describe("JsonReader: other records of a faulty file are still read", () => {
  test("a bad element is one bad record", async () => {
    const content = '[\n  {"a": 1,},\n  {"a": "x\n{}"},\n  {"a": tru},\n  {"a": 2}\n]';
    expect(await read(content)).toEqual([
      [
        4,
        "Cannot read the record at byte 4 of /a.json: it is not JSON: a name in double quotes was expected at character 9. Correct the record.",
      ],
      [17, expect.stringContaining("a control character within a string")],
      [34, expect.stringContaining("a value was expected at character 7")],
      [48, { a: 2 }],
    ]);
  });

  test("a truncated file has its complete records and a bad one", async () => {
    const whole = JSON.stringify([OSLO, ROME], undefined, 1);
    for (const length of [whole.length - 1, whole.length - 2]) {
      const [first, second, end, ...more] = await valuesOf(whole.slice(0, length));
      expect([first, second, more]).toEqual([OSLO, ROME, []]);
      expect(end).toContain(`JSON document at byte ${length} of /a.json: the file ends before its`);
    }
    const [first, second, end, ...more] = await valuesOf(whole.slice(0, -5));
    expect([first, more]).toEqual([OSLO, []]);
    expect(second).toContain("the line ends where");
    expect(end).toContain("the file ends before its array does");
  });

  test("an element above the limit is one bad record", async () => {
    const content = JSON.stringify([OSLO, { x: "y".repeat(100) }, ROME], undefined, 1);
    const values = await valuesOf(content, { lineBytesMax: 80 });
    expect(values).toEqual([OSLO, expect.stringContaining("longer than 80 bytes"), ROME]);
  });
});

describe("JsonReader: a document in any splits and blocks has the records of JSON.parse", () => {
  const record = fc.dictionary(fc.string({ maxLength: 3 }), fc.jsonValue({ maxDepth: 2 }), {
    maxKeys: 3,
  });
  const records = fc.array(record, { maxLength: 5 });
  const layout = fc.constantFrom("array", "lines", "values", "object");
  const indent = fc.constantFrom(undefined, 1, 2, "\t");

  /** A document that holds the records; undefined if the layout needs other ones. */
  function write(kind: string, values: unknown[], space: string | number | undefined): string {
    const texts = (by?: string | number) =>
      values.map((value) => JSON.stringify(value, undefined, by));
    if (kind === "lines") return texts().join("\n");
    if (kind === "values") return texts(space ?? 1).join("\n");
    if (kind === "array") return JSON.stringify(values, undefined, space);
    return JSON.stringify(
      { page: { "x]": ["\\", '"'] }, data: values, next: [{}] },
      undefined,
      space,
    );
  }

  test("at every cut", async () => {
    await fc.assert(
      fc.property(
        fc.record({
          records,
          layout,
          indent,
          block: fc.integer({ min: 1, max: 40 }),
          waits: fc.boolean(),
        }),
        fc.iterator(fc.nat(), { minLength: Infinity }),
        async ({ records: values, layout: kind, indent: space, block, waits }, places) => {
          const content = write(kind, values, space);
          const each = { lines: undefined, values: "value", array: "element", object: "element" }[
            kind
          ];
          const array = kind === "object" ? ["data"] : undefined;
          const said = { each, array } as LayoutOptions;
          const length = Buffer.byteLength(content);
          const cuts = [...places.take(3)].map((at) => 1 + (at % Math.max(1, length - 1)));
          const inOrder = [...new Set(cuts)].sort((a, b) => a - b).filter((at) => at < length);
          const how = { said, block, waits, name: "a.jsonl", integers: "number" } as const;
          const seen = await read(content, how);
          expect(seen.map(([, value]) => value)).toEqual(JSON.parse(JSON.stringify(values)));
          expect(await read(content, { ...how, cuts: inOrder })).toEqual(seen);
          const bytes = Buffer.from(content);
          const firsts = seen.map(([offset]) => bytes.toString("latin1", offset, offset + 1));
          expect(firsts.join("")).toBe("{".repeat(values.length));
        },
      ),
      { numRuns: 400, seed: 7 },
    );
  });
});

describe("JsonReader: records that touch each other", () => {
  const record = fc.dictionary(fc.string({ unit: "grapheme" }), fc.jsonValue({ maxDepth: 2 }));

  test("are each a record at its own offset, wherever line breaks and cuts are", async () => {
    const records = fc.array(fc.tuple(record, fc.constantFrom("", "", " ", "\n")), {
      minLength: 2,
    });
    const how = fc.record({ block: fc.integer({ min: 8, max: 300 }), cuts: fc.array(fc.nat(200)) });
    await fc.assert(
      fc.property(records, how, async (all, { block, cuts }) => {
        let content = "";
        const expected = all.map(([value, after]) => {
          const offset = Buffer.byteLength(content);
          content += JSON.stringify(value) + after;
          return [offset, JSON.parse(JSON.stringify(value))];
        });
        const inside = cuts.filter((at) => at > 0 && at < content.length);
        const sorted = [...new Set(inside)].sort((a, b) => a - b);
        expect(await read(content, { block, cuts: sorted, integers: "number" })).toEqual(expected);
      }),
      { numRuns: 200, seed: 66 },
    );
  });

  test("may be longer than a line together, and a cut one is a bad record", async () => {
    const content = `${'{"é":"}{"}'.repeat(20_000)}{"é":1`;
    const seen = await read(content, { lineBytesMax: 100, name: "a.jsonl" });
    expect(seen.slice(0, -1)).toEqual(
      Array.from({ length: 20_000 }, (_, index) => [11 * index, { é: "}{" }]),
    );
    expect(seen.at(-1)).toEqual([220_000, expect.stringContaining("it is not JSON")]);
  });
});

describe("JsonReader: what JSON.parse cannot read", () => {
  test("NaN and Infinity are numbers, in any layout", async () => {
    const text = '{"a": NaN, "b": [Infinity,-Infinity], "NaN": "NaN,", "id": 12345678901234567890}';
    const value = { a: Number.NaN, b: [1 / 0, -1 / 0], NaN: "NaN,", id: 12345678901234567890n };
    for (const content of [
      `${text}\n${text}`,
      `[${text}, ${text}]`,
      `{"data": [${text},\n${text}]}`,
    ]) {
      expect(await valuesOf(content)).toEqual([value, value]);
    }
    expect(await valuesOf("1\n{NaN: 1}\n[NaN, x]\n")).toEqual([
      1,
      expect.stringContaining("a name in double quotes was expected"),
      expect.stringContaining("a value was expected at column 7"),
    ]);
  });

  test("a record that is too deep is a bad one", async () => {
    const nested = (depth: number) => "[".repeat(depth) + "]".repeat(depth);
    const wide = JSON.stringify([Array.from({ length: 20_000 }, () => []), "[".repeat(20_000)]);
    const values = await valuesOf(["1", nested(10_000), wide, nested(10_001)].join("\n"));
    expect(values.map((value) => typeof value)).toEqual(["number", "object", "object", "string"]);
    expect(values[3]).toContain("it nests more than 10,000 arrays and objects");
  });
});
