import { describe, expect, test } from "vitest";
import { amidGarbage, lastForm } from "../../test/support/forms.ts";
import { ByteReader, ByteWriter } from "../base/bytes/bytes.ts";
import { bytesOutput } from "../formats/fixed-records/bytes-output.ts";
import { ndjsonOutput } from "../formats/json/ndjson-output.ts";
import { textOutput } from "../formats/text/text-output.ts";
import { bytes } from "./codec/bytes.ts";
import type { KeyCodec } from "./codec/codec.ts";
import { int } from "./codec/int.ts";
import { json } from "./codec/json.ts";
import { structured } from "./codec/structured.ts";
import type { OutputFormat } from "./output.ts";

/** A minimal codec for text, which counts the decoded values. */
class PlainText implements KeyCodec<string> {
  readonly name = "plain()";
  readonly ordered = true;
  decoded = 0;
  write(writer: ByteWriter, value: string): void {
    writer.writeText(value);
  }
  read(reader: ByteReader): string {
    this.decoded++;
    return reader.bytes.toString("utf8", reader.position, reader.end);
  }
  writeLast(writer: ByteWriter, value: string): void {
    this.write(writer, value);
  }
  readLast(reader: ByteReader): string {
    return this.read(reader);
  }
  writeText(writer: ByteWriter, reader: ByteReader): void {
    writer.writeBytes(reader.bytes, reader.position, reader.end);
  }
}

const RECORDS: [string, string][] = [
  ["the", "12"],
  ["", ""],
  ["día\t", "two\nlines"],
];

function written(format: OutputFormat<string, string>, codec = new PlainText()): string {
  const part = new ByteWriter(4);
  const formatter = format.formatter({ key: codec, value: codec });
  for (const [key, value] of RECORDS) {
    formatter.write(part, reader(key), reader(value));
  }
  return Buffer.from(part.written()).toString();
}

/** A reader in the middle of a larger buffer, as the engine's are. */
function reader(text: string): ByteReader {
  const bytes = Buffer.from(`<<${text}>>`);
  return new ByteReader(bytes, 2, bytes.length - 2);
}

describe("textOutput", () => {
  test("writes key, tab and value on a line, without decoding them", () => {
    const codec = new PlainText();
    expect(written(textOutput(), codec)).toBe("the\t12\n\t\ndía\t\ttwo\nlines\n");
    expect(codec.decoded).toBe(0);
  });

  test("only the keys, or only the values", () => {
    expect(written(textOutput({ only: "keys" }))).toBe("the\n\ndía\t\n");
    expect(written(textOutput({ only: "values" }))).toBe("12\n\ntwo\nlines\n");
  });

  test("`line` gets the decoded key and value", () => {
    const format = textOutput<string, string>({ line: (key, value) => `${value}=${key}` });
    expect(written(format)).toBe("12=the\n=\ntwo\nlines=día\t\n");
  });

  test("a line that is not a string is refused, and the message names its type", () => {
    const line = (() => Promise.resolve("late")) as unknown as () => string;
    expect(() => written(textOutput({ line }))).toThrow("returned object; it must return a string");
  });
});

describe("ndjsonOutput", () => {
  test("an object with key and value on each line, line breaks escaped", () => {
    expect(written(ndjsonOutput())).toBe(
      '{"key":"the","value":"12"}\n{"key":"","value":""}\n' +
        '{"key":"día\\t","value":"two\\nlines"}\n',
    );
  });

  test("writes only the keys, only the values, or the job's own document", () => {
    expect(written(ndjsonOutput({ only: "keys" }))).toBe('"the"\n""\n"día\\t"\n');
    expect(written(ndjsonOutput({ only: "values" }))).toBe('"12"\n""\n"two\\nlines"\n');
    const record = (key: string, value: string) => [key.length, BigInt(value.length)];
    expect(written(ndjsonOutput({ record }))).toBe('[3,"2"]\n[0,"0"]\n[4,"9"]\n');
  });

  test("a Set is an array, with json() and with structured()", () => {
    for (const codec of [json<unknown>(), structured<unknown>()]) {
      const part = new ByteWriter(4);
      const { write } = ndjsonOutput<number, unknown>().formatter({ key: int(), value: codec });
      const value = lastForm(codec, { colours: new Set(["red", "blue"]) });
      write(part, amidGarbage(lastForm(int(), 7)), amidGarbage(value));
      expect(Buffer.from(part.written()).toString()).toBe(
        '{"key":7,"value":{"colours":["red","blue"]}}\n',
      );
    }
  });

  test("an undefined document is null, so that every record has a line", () => {
    expect(written(ndjsonOutput({ record: () => undefined }))).toBe("null\nnull\nnull\n");
  });
});

describe("bytesOutput", () => {
  test("writes the values one after the other, without decoding them", () => {
    const codec = new PlainText();
    expect(written(bytesOutput(), codec)).toBe("12two\nlines");
    expect(codec.decoded).toBe(0);
  });

  test("values of bytes() of any length are written unchanged, even if they are not text", () => {
    const part = new ByteWriter(4);
    const { write } = bytesOutput<number, Uint8Array>().formatter({ key: int(), value: bytes() });
    const values = [[], [0], [255, 0, 10], Array.from({ length: 300 }, (_, i) => i & 255)];
    const encoded = values.map((value) => lastForm(bytes(), Buffer.from(value)));
    for (const value of encoded) write(part, amidGarbage(lastForm(int(), 7)), amidGarbage(value));
    expect([...part.written()]).toEqual(values.flat());
  });

  test("values of other codecs are written as text", () => {
    const part = new ByteWriter(4);
    const { write } = bytesOutput<number, number>().formatter({ key: int(), value: int() });
    const one = lastForm(int(), 1);
    for (const value of [-5, 12])
      write(part, amidGarbage(one), amidGarbage(lastForm(int(), value)));
    expect(Buffer.from(part.written()).toString()).toBe("-512");
  });

  test("refuses options that the compiler would have refused", () => {
    const unchecked = bytesOutput as (options: unknown) => unknown;
    expect(() => unchecked({ only: "values" })).toThrow(
      'bytesOutput() has no option "only". Its options are gzip.',
    );
    expect(() => unchecked({ gzip: 1 })).toThrow(
      "bytesOutput() cannot take gzip 1: it must be true or false.",
    );
  });
});

describe.each([
  ["bytesOutput()", bytesOutput],
  ["textOutput()", textOutput],
  ["ndjsonOutput()", ndjsonOutput],
] as const)("%s", (name, make) => {
  test("compresses on request", () => {
    expect(make().compression).toBe("none");
    expect(make({ gzip: true }).compression).toBe("gzip");
  });

  test("may come from a function of the params, and keeps its name", () => {
    const format = make({ gzip: true });
    expect(format({}).compression).toBe("gzip");
    expect([format.name, format({}).name]).toEqual([name, name]);
  });
});

describe.each([
  ["textOutput()", "line", textOutput],
  ["ndjsonOutput()", "record", ndjsonOutput],
] as const)("%s", (name, field, make) => {
  const unchecked = make as (options: unknown) => OutputFormat<unknown, unknown>;

  test("refuses options that the compiler would have refused", () => {
    expect(() => unchecked({ zip: true })).toThrow(
      `${name} has no option "zip". Its options are gzip, only, ${field}.`,
    );
    expect(() => unchecked({ gzip: "yes" })).toThrow(
      `${name} cannot take gzip "yes": it must be true or false.`,
    );
    expect(() => unchecked({ only: "value" })).toThrow(
      `${name} cannot take only "value": it must be one of "keys", "values".`,
    );
    expect(() => unchecked({ [field]: "x" })).toThrow(`"${field}" must be a function`);
    expect(() => unchecked({ [field]: () => "", only: "keys" })).toThrow("cannot be used together");
  });
});
