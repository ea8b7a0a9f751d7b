/** Tests `warc()` on archives with nested archives, compressed pages, and damaged records. */

import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { only, readAll, record, response } from "../../../test/support/warc-file.ts";
import type { Split } from "../../api/input.ts";
import { READING } from "../../files/read/open-source.ts";
import { warc } from "./warc.ts";
import { WarcReader } from "./warc-reader.ts";

describe("warc()", () => {
  test("decodes chunks and compression, and keeps content that only claims to have them", async () => {
    const page = "<p>grüße</p>".repeat(100);
    const chunks = `5\r\n${"a".repeat(5)}\r\n3;x=y\r\nbcd\r\n0\r\n\r\n`;
    const cases: [string, string | Uint8Array, string][] = [
      ["Content-Encoding: gzip\r\n", gzipSync(page), page],
      ["Content-Encoding: br\r\n", brotliCompressSync(page), page],
      ["Content-Encoding: deflate\r\n", deflateSync(page), page],
      ["Content-Encoding: deflate\r\n", deflateRawSync(page), page],
      ["Content-Encoding: gzip\r\n", page, page],
      ["Content-Encoding: br, gzip\r\n", gzipSync(brotliCompressSync(page)), page],
      [`Content-Encoding: ${"deflate,".repeat(9999)}\r\n`, page, page],
      ["Content-Encoding: constructor\r\n", page, page],
      ["Content-Encoding: __proto__\r\n", page, page],
      ["Transfer-Encoding: chunked\r\n", chunks, "aaaaabcd"],
      ["Transfer-Encoding: chunked\r\n", page, page],
    ];
    for (const [header, body, text] of cases) {
      expect((await only(response(header, body))).text).toBe(text);
    }
  });

  test("returns the header fields, and the text in the encoding that the server declares", async () => {
    const header = "Content-Type: Text/HTML; charset=ISO-8859-1\r\nX-A: 1\r\n";
    const page = await only(
      response(header, Buffer.from("grüße", "latin1"), "<http://b.example/>"),
    );
    const { type, url, status, contentType, text } = page;
    expect({ type, url, status, contentType, text }).toEqual({
      type: "response",
      url: "http://b.example/",
      status: 200,
      contentType: "text/html",
      text: "grüße",
    });
    expect([page.httpHeader("x-a"), page.header("WARC-type")]).toEqual(["1", "response"]);
  });

  test("decodes a page without a declared encoding as files() does", async () => {
    const shiftJis = Buffer.from("93fa967b8cea", "hex");
    const html = Buffer.concat([Buffer.from('<meta charset="shift_jis">'), shiftJis]);
    const cases: [string, Buffer, string][] = [
      ["", html, '<meta charset="shift_jis">日本語'],
      ["Content-Type: text/html; charset=none\r\n", html, '<meta charset="shift_jis">日本語'],
      ["Content-Type: text/html; charset=shift_jis\r\n", shiftJis, "日本語"],
      ["", Buffer.from("5 €"), "5 €"],
      ["", Buffer.from([0x35, 0x20, 0x80]), "5 €"],
    ];
    for (const [header, body, text] of cases) {
      expect((await only(response(header, body))).text).toBe(text);
    }
  });

  test("reads each record once, wherever the file is split, even if records contain archives", async () => {
    const inner = Buffer.concat([record("conversion", "inner 1"), record("conversion", "inner 2")]);
    const content = fc.oneof(
      fc.string({ maxLength: 40 }),
      fc.constant("\r\n\r\nWARC/1.0\r\nContent-Length: 3\r\n\r\n"),
      fc.constant(inner),
    );
    const cuts = fc.array(fc.nat(800), { maxLength: 5 });
    await fc.assert(
      fc.property(
        fc.array(content, { maxLength: 8 }),
        cuts,
        fc.integer({ min: 8, max: 99 }),
        async (contents, cutsAt, blockBytes) => {
          const archive = Buffer.concat(contents.map((each) => record("resource", each)));
          using folder = new InputFolder({ "a.warc": archive });
          const settings = { types: undefined, recordBytesMax: 10_000 };
          const reading = { ...READING, blockBytes };
          const found: (string | Buffer)[] = [];
          for (const split of cut(folder.split("a.warc"), cutsAt)) {
            const reader = new WarcReader(split, settings, reading);
            found.push(...(await readAll(reader, ({ bytes }) => Buffer.from(bytes))));
          }
          expect(found).toEqual(contents.map((each) => Buffer.from(each)));
        },
      ),
      { numRuns: 200, seed: 5 },
    );
  });

  test("continues after a record that is damaged, too large or not selected", async () => {
    const large = record("response", "x".repeat(300_000));
    const archive = Buffer.concat([
      record("response", "1"),
      Buffer.from("not a record\r\n"),
      record("response", "2"),
      large,
      record("request", "not wanted"),
      record("response", "3"),
      record("response", "cut").subarray(0, -5),
    ]);
    using folder = new InputFolder({ "a.warc": archive });
    const format = warc({ types: ["response"], recordBytesMax: 270_000 });
    const reader = format.open(folder.split("a.warc"));
    const { position } = reader;
    const found = await readAll(reader, ({ text }) => text);
    expect(position.offset).toBe(archive.length - record("response", "cut").length + 5);
    expect(found.map((each) => each.slice(0, 40))).toEqual([
      "1",
      expect.stringContaining("it has no valid WARC header"),
      "2",
      expect.stringContaining("it is longer than"),
      "3",
      expect.stringContaining("the file ends after 2 of its 3 bytes"),
    ]);
  });

  test("refuses a file that ends within a record that is not selected", async () => {
    const whole = Buffer.concat([record("response", "1"), record("request", "x".repeat(500))]);
    const archive = whole.subarray(0, -104);
    using folder = new InputFolder({ "a.warc": archive, "a.warc.gz": gzipSync(archive) });
    const settings = { types: new Set(["response"]), recordBytesMax: 10_000 };
    const plain = folder.split("a.warc");
    for (const splits of [[plain], cut(plain, [30, 90, 300]), [folder.split("a.warc.gz")]]) {
      for (const blockBytes of [16, 4096]) {
        const found: string[] = [];
        for (const split of splits) {
          const reader = new WarcReader(split, settings, { ...READING, blockBytes });
          found.push(...(await readAll(reader, ({ text }) => text)));
        }
        expect(found).toEqual(["1", expect.stringContaining("ends after 400 of its 500 bytes")]);
      }
    }
  });

  test("warns of cut pages, unless the job asks which are cut", async () => {
    using folder = new InputFolder({ "a.warc": response("Content-Length: 9\r\n", "cut") });
    const [blind, aware] = [0, 1].map(() => warc().open(folder.split("a.warc")));
    await readAll(blind!, ({ text }) => text);
    await readAll(aware!, ({ text, isTruncated }) => [text, isTruncated]);
    expect(blind!.warnings).toEqual([expect.stringContaining("1 page, such as http://a.example/")]);
    expect(aware!.warnings).toEqual([]);
  });

  test("the error for a file that is no archive says how to name only the archives", async () => {
    using folder = new InputFolder({ "index.html": "<!doctype html>\n<p>A page</p>\n" });
    const reader = warc().open(folder.split("index.html"));
    expect(await readAll(reader, ({ text }) => text)).toEqual([
      expect.stringMatching(/^it has no valid WARC header\. .*'crawl\/\*\.warc\.gz'\.$/),
    ]);
  });
});

/** The pieces of a split that is one file. */
function cut({ segments: [whole] }: Split, cuts: readonly number[]): Split[] {
  const { file, end } = whole!;
  const inside = cuts.filter((at) => at > 0 && at < end);
  const edges = [...new Set([0, ...inside, end])].sort((a, b) => a - b);
  return edges.slice(1).map((to, index) => {
    const start = edges[index]!;
    return { index, segments: [{ file, start, end: to }], sizeBytes: to - start };
  });
}
