/** Writes and reads the records of web archives, for the tests of `warc()`. */

import type { RecordReader } from "../../src/api/input.ts";
import { warc } from "../../src/formats/warc/warc.ts";
import type { WarcRecord } from "../../src/formats/warc/warc-record.ts";
import { InputFolder } from "./input-folder.ts";

/** A record of an archive, with the length that belongs to its content. */
export function record(type: string, content: string | Uint8Array, more = ""): Buffer {
  const bytes = Buffer.from(content);
  const header = `WARC/1.0\r\nWARC-Type: ${type}\r\n${more}Content-Length: ${bytes.length}\r\n\r\n`;
  return Buffer.concat([Buffer.from(header), bytes, Buffer.from("\r\n\r\n")]);
}

/** The response of a server. */
export function response(
  header: string,
  body: string | Uint8Array,
  url = "http://a.example/",
): Buffer {
  const content = Buffer.concat([
    Buffer.from(`HTTP/1.1 200 OK\r\n${header}\r\n`),
    Buffer.from(body),
  ]);
  const more = `WARC-Target-URI: ${url}\r\nContent-Type: application/http; msgtype=response\r\n`;
  return record("response", content, more);
}

/** What a reader gives, with errors as texts. */
export async function readAll<T>(
  reader: RecordReader<unknown, WarcRecord>,
  what: (record: WarcRecord) => T,
): Promise<(T | string)[]> {
  const found: (T | string)[] = [];
  for (;;) {
    try {
      while (reader.next()) found.push(what(reader.value));
    } catch (error) {
      found.push((error as Error).message.replace(/.*: (?=\w)/, ""));
      continue;
    }
    if (!(await reader.fill())) break;
  }
  reader.close();
  return found;
}

export async function only(content: Uint8Array): Promise<WarcRecord> {
  using folder = new InputFolder({ "a.warc": content });
  const [found] = await readAll(warc().open(folder.split("a.warc")), (page) => page);
  return found as WarcRecord;
}
