import * as v from "valibot";
import { describe, expect, test } from "vitest";
import { inputFile } from "../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../test/support/input-folder.ts";
import type { InputFormat, Position } from "../../api/input.ts";
import type { SheafError } from "../../base/error.ts";
import { ndjson } from "./ndjson.ts";

/** The values of a file; where one is bad, the end of its message. */
async function valuesOf(
  content: string | Uint8Array,
  format: InputFormat<Position, unknown>,
): Promise<unknown[]> {
  using folder = new InputFolder({ "a.ndjson": content });
  const reader = format.open(folder.split("a.ndjson"));
  const seen: unknown[] = [];
  do {
    for (;;) {
      try {
        if (!reader.next()) break;
        seen.push(reader.value);
      } catch (error) {
        seen.push((error as SheafError).message.replace(/^.*?\.ndjson: /, ""));
      }
    }
  } while (await reader.fill());
  return seen;
}

describe("ndjson", () => {
  test("reads a value from each line and skips blank ones", async () => {
    const content = '{"a": [1, null]}\n\n  \t\r\n"text"\r\n 2\nnull\nfalse';
    expect(await valuesOf(content, ndjson())).toEqual([{ a: [1, null] }, "text", 2, null, false]);
  });

  test("reports the fault of a line and its position, and continues after it", async () => {
    const content = '{"ä": 1,}\n[1\n{"a":1} "b":2}\n7\n';
    const advice = "Each line must contain one complete JSON value.";
    expect(await valuesOf(content, ndjson())).toEqual([
      `it is not JSON: a name in double quotes was expected at column 9. ${advice}`,
      `it is not JSON: the line ends where "," or "]" was expected at column 3. ${advice}`,
      `it is not JSON: more follows its end at column 9. ${advice}`,
      7,
    ]);
  });

  test("a value that does not match the schema is a bad record", async () => {
    const schema = v.object({
      url: v.string(),
      size: v.pipe(
        v.string(),
        v.transform((size) => Number(size)),
        v.number("no number"),
      ),
    });
    const content =
      '{"url": "/", "size": "7"}\n{"url": 1, "size": "x"}\n[]\n{"url": "/b", "size": "8"}';
    const [first, second, third, fourth] = await valuesOf(content, ndjson(schema));
    expect(first).toEqual({ url: "/", size: 7 });
    expect(second).toMatch(/^it does not match the schema: url: .*; size: no number\. Correct/);
    expect(third).toMatch(/^it does not match the schema: /);
    expect(fourth).toEqual({ url: "/b", size: 8 });
  });

  test("a schema that validates asynchronously is refused", async () => {
    const schema = v.pipeAsync(
      v.string(),
      v.checkAsync(() => Promise.reject(new Error("unheard"))),
    );
    expect(await valuesOf('"a"', ndjson(schema))).toEqual([
      "ndjson(schema) needs a synchronous schema, but this one returns a promise. Move its " +
        "asynchronous checks to map.",
    ]);
  });

  test("invalid UTF-8 and lines over the limit are bad records", async () => {
    const latin1 = Buffer.from('"caf\xe9"\n"a long line"\n1\n', "latin1");
    expect(await valuesOf(latin1, ndjson({ lineBytesMax: 10 }))).toEqual([
      "it is not valid UTF-8 (0xE9 at byte 4). " +
        "JSON is UTF-8: convert the file first, for example with iconv.",
      "it is longer than 10 bytes. " +
        "If that is expected, raise the limit with ndjson({ lineBytesMax }), to 256 MB at the most. " +
        "If not, check that the file is text whose lines end with LF.",
      1,
    ]);
  });

  test("names the record that was being read", () => {
    using folder = new InputFolder({ a: '\n{"a":1}\n{"b":\n' });
    const reader = ndjson().open(folder.split("a"));
    expect(reader.fill()).toBe(true);
    expect(reader.next()).toBe(true);
    expect(reader.key).toMatchObject({ path: "a", fileIndex: 0, offset: 1 });
    expect(() => reader.next()).toThrow("Cannot read the line at byte 9 of");
    expect(reader.position.offset).toBe(9);
    expect(reader.excerpt(100)).toBe('{"b":');
  });

  test("integers beyond 2^53 - 1 are read as the options say, and rounded only on request", async () => {
    const content = '{"id":732822797798539264,"n":9007199254740991}\n{"id":1}\n';
    const ids = async (bigIntegers?: "bigint" | "string" | "number" | "error") => {
      const [first, second] = await valuesOf(
        content,
        ndjson({ ...(bigIntegers && { bigIntegers }) }),
      );
      expect(second).toEqual({ id: 1 });
      return first;
    };
    expect(await ids()).toEqual({ id: 732822797798539264n, n: 9007199254740991 });
    expect(await ids("bigint")).toEqual(await ids());
    expect(await ids("string")).toEqual({ id: "732822797798539264", n: 9007199254740991 });
    expect(await ids("number")).toEqual({ id: 732822797798539300, n: 9007199254740991 });
    expect(await ids("error")).toBe(
      "a number would round its integer 732822797798539264. Read it with " +
        'ndjson({ bigIntegers: "bigint" }) or ndjson({ bigIntegers: "string" }).',
    );
    const [refusal] = await valuesOf(content, ndjson(v.object({ id: v.number() })));
    expect(refusal).toMatch(/come as bigint: see ndjson\(\{ bigIntegers \}\)\.$/);
  });

  test("reports what the records of a document are, and nothing for NDJSON", async () => {
    const said = async (content: string, options = {}) => {
      const bytes = Buffer.from(content);
      return await ndjson(options).inspect!(inputFile(bytes.length, { name: "a.json" }), bytes);
    };
    expect(await said('{"a":1}\n{"a":2}\n')).toBe("");
    expect(await said(`[{"a":"${"x".repeat(70_000)}"}]`.slice(0, 65_536))).toBe("");
    expect(await said('[{"a":1}]')).toBe("a.json: each element of the array is a record");
    expect(await said('{"data":\n[{"a":1}]}')).toBe('a.json: each element of "data" is a record');
    expect(await said('{"data":[{"a":1}]}')).toBe(
      'a.json: one record; ndjson({ array: "data" }) reads the elements in it',
    );
    expect(await said("[1]", { each: "value" })).toBe("a.json: each JSON value is a record");
    await expect(said('{\n"a":[{}],"b":[{}]}')).rejects.toThrow('ndjson({ array: "a" })');
  });

  test("refuses unknown options, and ones that exclude each other", () => {
    expect(() => ndjson({ lines: 3 } as object)).toThrow('ndjson() has no option "lines".');
    expect(() => ndjson({ array: [] })).toThrow("ndjson() cannot take array []");
    expect(() => ndjson({ array: "data", each: "line" })).toThrow('with each "line"');
    expect(() => ndjson({ each: "row" } as object)).toThrow('each "row"');
    expect(() => ndjson(v.string(), { lineBytesMax: -1 })).toThrow("lineBytesMax -1");
  });
});

describe("ndjson({ columns })", () => {
  test("returns the properties of each record with their types", async () => {
    const content =
      '{"a":"x","b":1,"c":9007199254740993,"d":true,"e":[1,{"f":null}],"user-id":7,"g":1.5}\n' +
      '{"e":null,"d":false,"c":2,"b":3,"a":"\\u00e9","g":1e3,"user-id":null}\n';
    const columns = {
      a: "string",
      b: "int",
      c: "bigint",
      d: "boolean",
      e: "json",
      g: "number",
      id: { column: "user-id", type: "int?" },
      none: "string?",
    } as const;
    expect(await valuesOf(content, ndjson({ columns }))).toEqual([
      { a: "x", b: 1, c: 9007199254740993n, d: true, e: [1, { f: null }], g: 1.5, id: 7 },
      { a: "é", b: 3, c: 2n, d: false, e: null, g: 1000, id: undefined },
    ]);
  });

  test("reads numbers in quotes, as BigQuery writes its integers", async () => {
    const columns = { id: "bigint", n: "int", size: "number" } as const;
    const content = '{"id":"1790000000000000001","n":"-7","size":"2.5e1"}\n';
    expect(await valuesOf(content, ndjson({ columns }))).toEqual([
      { id: 1790000000000000001n, n: -7, size: 25 },
    ]);
  });

  test("reports values of another type, and continues after them", async () => {
    const content = '{"byte":1}\n{"bytes":null}\n{"bytes":"05"}\n{"bytes":9007199254740993}\n[]\n{';
    expect(await valuesOf(content, ndjson({ columns: { bytes: "int" } }))).toEqual([
      'it has no "bytes". Did you mean "byte"? If it may be missing, write "int?" and get undefined.',
      'its "bytes" is null. If it may be null, write "int?" and get undefined.',
      "its \"bytes\" is '05', which is not an integer. Correct the record, or the type.",
      'its "bytes" is 9007199254740993n, which a number would round. Read it as "bigint", or as "float" to round it.',
      "it is not an object. Leave out the columns to read any JSON value.",
      expect.stringMatching(/^it is not JSON/),
    ]);
  });

  test.each([
    [{ columns: {} }, /names properties with their types/],
    [{ columns: { a: "text" } }, /"a" has the type 'text'. .*Types are "string", "int"/],
    [{ columns: { a: "int" }, bigIntegers: "string" }, /cannot take bigIntegers with columns/],
  ])("refuses %j", (options, message) => {
    expect(() => ndjson(options as never)).toThrow(message);
  });
});
