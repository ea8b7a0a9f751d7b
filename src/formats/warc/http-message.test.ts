/** Tests the HTTP messages in records against RFC 9110 and 9112, and their text against HTML. */

import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { only, record, response } from "../../../test/support/warc-file.ts";

const PAGE = Array.from({ length: 3000 }, (_, index) => `<p>${index * 7919} é</p>`).join("");
const HTML = "Content-Type: text/html\r\n";
const CHUNKED = "Transfer-Encoding: chunked\r\n";

const joined = (...parts: (string | Buffer)[]) => Buffer.concat(parts.map((p) => Buffer.from(p)));
const latin1 = (text: string) => Buffer.from(text, "latin1");
const chunked = (bytes: Buffer) =>
  joined(`${bytes.length.toString(16)}\r\n`, bytes, "\r\n0\r\n\r\n");
const message = (content: string, more = "Content-Type: application/http\r\n") =>
  only(record("response", content, more));

/** A zstd frame with one block that is not compressed. */
function zstdFrame(text: string): Buffer {
  const header = Buffer.from("28b52ffd0058000000", "hex");
  header.writeUIntLE(Buffer.byteLength(text) * 8 + 1, 6, 3);
  return joined(header, text);
}

describe("the header of a response", () => {
  test("is that of the final response", async () => {
    const interim = "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: <a>\r\n\r\n";
    const page = await message(`${interim}HTTP/1.1 404 Not Found\r\nA: 1\r\n\r\ngone`);
    expect([page.status, page.httpHeader("link"), page.text]).toEqual([404, undefined, "gone"]);
    const upgrade = await message("HTTP/1.1 101 Switching\r\n\r\nHTTP/1.1 200 OK\r\n\r\n");
    expect(upgrade.status).toBe(101);
  });

  test("may follow an empty line, lack its type, or be missing", async () => {
    expect((await message("\r\nHTTP/2 200\n\nbody")).text).toBe("body");
    expect((await message("HTTP/1.0 200 OK\r\n\r\nbody", "")).text).toBe("body");
    expect((await message("An old page\n\nwith: text")).text).toBe("An old page\n\nwith: text");
  });

  test("has folded and repeated fields", async () => {
    const header = "Vary:\r\n a\r\nVary: b,\r\n\tc\r\nDate: 1\r\nDate: 2\r\n 3\r\n";
    const page = await only(response(header, ""));
    expect([page.httpHeader("vary"), page.httpHeader("date")]).toEqual(["a, b, c", "1"]);
  });
});

describe("the body of a response", () => {
  const packed = gzipSync(PAGE);

  test.each<[string, Buffer | string, string]>([
    ["Transfer-Encoding: gzip, chunked\r\n", chunked(packed), PAGE],
    [`Transfer-Encoding: GZIP\r\n${CHUNKED}`, chunked(packed), PAGE],
    [
      "Content-Encoding: br\r\nContent-Encoding: gzip\r\n",
      gzipSync(brotliCompressSync(PAGE)),
      PAGE,
    ],
    ["Content-Encoding: identity,,\r\n gzip\r\n", joined(packed, "\r\n"), PAGE],
    ["Content-Encoding: deflate\r\n", packed, PAGE],
    ["Content-Encoding: zstd\r\n", joined(zstdFrame("a"), zstdFrame("b")), "ab"],
    ["Content-Encoding: br\r\n", "; stored without its coding", "; stored without its coding"],
    ["Content-Encoding: deflate\r\n", '{"stored":"decoded"}', '{"stored":"decoded"}'],
    [CHUNKED, "0000000002 ;a=b\nab\n1\nc\n0\nExpires: 0\n\n", "abc"],
    [CHUNKED, "2024\nwas a year", "2024\nwas a year"],
    [CHUNKED, "1\r\n22\r\n333\r\n", "1\r\n22\r\n333\r\n"],
    [`${CHUNKED}Content-Length: 900\r\n`, chunked(joined("abc")), "abc"],
    ["Content-Length: 3\r\n", "abc\r\n", "abc"],
    ["Content-Length: 3\r\n", "abcHTTP/1.1 408 Timeout\r\n\r\n", "abc"],
    ["Content-Length: 3\r\n", "stored decoded", "stored decoded"],
    ["Content-Length: 3\r\n", "", ""],
  ])("is whole and decoded: %j, %#", async (header, body, text) => {
    const page = await only(response(HTML + header, body));
    expect([page.text, page.isTruncated]).toEqual([text, false]);
  });

  test.each<[string, Buffer]>([
    ["Content-Length: 999999\r\n", joined(PAGE)],
    [CHUNKED, chunked(joined(PAGE))],
    ["Content-Encoding: gzip\r\n", packed],
    ["Content-Encoding: deflate\r\n", deflateSync(PAGE)],
    ["Content-Encoding: deflate\r\n", deflateRawSync(PAGE)],
    ["Content-Encoding: br\r\n", brotliCompressSync(PAGE)],
    ["Content-Encoding: zstd\r\n", zstdFrame(PAGE)],
    [`Content-Encoding: gzip\r\n${CHUNKED}`, chunked(packed)],
  ])("is its beginning if it is cut, and says so: %j, %#", async (header, body) => {
    const page = await only(response(HTML + header, body.subarray(0, body.length >> 1)));
    expect([page.text.slice(0, 500), page.isTruncated]).toEqual([PAGE.slice(0, 500), true]);
  });

  test("is cut within the size of a chunk, or by the crawler", async () => {
    const page = await only(response(CHUNKED, "2\r\nab\r\n1f"));
    expect([page.text, page.isTruncated]).toEqual(["ab", true]);
    const said = await only(record("resource", latin1("\xc3\xa9\xc3"), "WARC-Truncated: time\r\n"));
    expect([said.text, said.isTruncated]).toEqual(["é\uFFFD", true]);
  });

  test.each<[string, Buffer | string, string]>([
    ["Content-Encoding: gzip\r\n", Buffer.from(packed).fill(7, 900, 950), "not valid gzip"],
    ["Content-Encoding: br\r\n", latin1("\x11\0\xff\xff"), "not valid br"],
    ["Content-Encoding: compress\r\n", latin1("\x1f\x9d\x90a"), 'its coding "compress"'],
    [CHUNKED, "1\r\na\r\nnonsense\r\n", "its chunk at byte 6 is damaged"],
    [
      `Content-Encoding: ${"gzip,".repeat(9)}\r\n`,
      Array.from({ length: 9 }).reduce<Buffer>((bytes) => gzipSync(bytes), joined("a")),
      "more than 8 codings",
    ],
  ])("is refused if it cannot be decoded: %j", async (header, body, why) => {
    const page = await only(response(HTML + header, body));
    expect(() => page.text).toThrow(why);
  });
});

describe("the text of a page", () => {
  const meta = '<meta charset="koi8-r">';

  test.each<[string, string, string]>([
    ["text/html; charset=iso-8859-1", "\xef\xbb\xbf\xc3\xa9", "é"],
    ["text/html; charset=utf-8", "\xff\xfe\xe9\0", "é"],
    ["text/html; charset=latin1", `${meta}\x80`, `${meta}€`],
    ['text/html; a="; charset=koi8-r"; charset="utf-8"', "\xc3\xa9", "é"],
    ["text/plain; charset=latin1\r\nContent-Type: text/html; charset=koi8-r", "\xc1", "а"],
    ["text/html; charset=koi8-r\r\nContent-Type: text/html", "\xc1", "а"],
    ["text/html", `${meta}\xc3\xa9`, `${meta}ц╘`],
    ["text/html", `${" ".repeat(2000)}${meta}\xc1`, `${" ".repeat(2000)}${meta}а`],
    ["text/html", `<!--${meta}-->\xe9`, `<!--${meta}-->é`],
    ["text/html", '<meta charset="utf-16">\xc3\xa9', '<meta charset="utf-16">é'],
    ["text/plain", `${meta}\xc3\xa9`, `${meta}é`],
    ["text/xml", "<?xml encoding='koi8-r'?>\xc1", "<?xml encoding='koi8-r'?>а"],
    ["text/css", '@charset "koi8-r";\xc1', '@charset "koi8-r";а'],
  ])("is what a browser shows: %j, %#", async (type, body, text) => {
    expect((await only(response(`Content-Type: ${type}\r\n`, latin1(body)))).text).toBe(text);
  });
});
