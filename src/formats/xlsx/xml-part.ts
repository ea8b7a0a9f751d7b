/** Streams an XML part of a workbook through htmlparser2, which expands no declared entities. */

import { Parser } from "htmlparser2";
import type { InputFile } from "../../api/input.ts";
import { MIB } from "../../base/limits.ts";
import type { ByteSource } from "../../files/read/byte-source.ts";
import { unreadableWorkbook } from "./xlsx-settings.ts";

const BLOCK_BYTES = 64 * 1024;
/** These bound what the parser holds. A real workbook is far below both. */
const BETWEEN_TAGS_BYTES_MAX = 4 * MIB;
const DEPTH_MAX = 64;

export type Attributes = Readonly<Record<string, string | undefined>>;

/** Tags come without the prefix of their namespace. */
export interface XmlHandler {
  open(tag: string, attributes: Attributes): void;
  /** `content` is the text of an element that has no children. */
  close?(tag: string, content: string): void;
  /**
   * A faster way for plain markup, which is tried directly after the closing tag `after`. It takes
   * whole elements from `at` on, and returns their end. The parser gets the rest.
   */
  readonly shortcut?: { readonly after: string; read(text: string, at: number): number };
}

/** Yields after each block, with the offset in the stored file. It closes the source. */
export async function* readXml(
  file: InputFile,
  source: ByteSource,
  handler: XmlHandler,
): AsyncGenerator<number, void> {
  const malformed = (why: string) =>
    unreadableWorkbook(file, `its XML ${why}`, "Open it in a spreadsheet, and save it again.");
  const local = (tag: string) => (tag.includes(":") ? tag.slice(tag.indexOf(":") + 1) : tag);
  let [content, depth, sinceTag] = ["", 0, 0];
  let [written, closedAt] = [0, -1];
  const parser: Parser = new Parser(
    {
      onopentag(tag, attributes) {
        if (++depth > DEPTH_MAX) throw malformed("is nested too deeply");
        content = "";
        sinceTag = 0;
        handler.open(local(tag), attributes);
      },
      ontext(text) {
        content += text;
      },
      onclosetag(tag) {
        depth--;
        closedAt = parser.endIndex;
        handler.close?.(local(tag), content);
      },
    },
    { xmlMode: true },
  );
  const write = (text: string): void => {
    const { shortcut } = handler;
    for (let at = 0; at < text.length;) {
      const found = shortcut ? text.indexOf(shortcut.after, at) : -1;
      const end = found === -1 ? text.length : found + shortcut!.after.length;
      parser.write(text.slice(at, end));
      written += end - at;
      // In a comment or in CDATA, the same characters close nothing.
      at = found !== -1 && closedAt === written - 1 ? shortcut!.read(text, end) : end;
      if (at > end) sinceTag = 0;
    }
  };
  try {
    const block = Buffer.allocUnsafe(BLOCK_BYTES);
    let decoder: InstanceType<typeof TextDecoder> | undefined;
    let endsWithReturn = false;
    for (;;) {
      const count = await source.read(block, 0, BLOCK_BYTES);
      if (count === 0) break;
      decoder ??= new TextDecoder(block[0] === 0xff ? "utf-16le" : "utf-8", { fatal: true });
      sinceTag += count;
      if (sinceTag > BETWEEN_TAGS_BYTES_MAX) throw malformed("has a value of several megabytes");
      let text: string;
      try {
        text = decoder.decode(block.subarray(0, count), { stream: true });
      } catch {
        throw malformed("is not valid Unicode");
      }
      // In XML, each line ending is a line feed.
      const start = endsWithReturn && text.startsWith("\n") ? 1 : 0;
      endsWithReturn = text.endsWith("\r");
      write(text.slice(start).replace(/\r\n?/g, "\n"));
      yield source.position;
    }
    if (depth > 0) throw malformed("is incomplete");
    source.verify();
  } finally {
    source.close();
  }
}

/** Decodes escapes such as `_x000D_`, which stand for characters that XML cannot hold. */
export function unescaped(text: string): string {
  if (!text.includes("_x")) return text;
  return text.replace(/_x([\dA-Fa-f]{4})_/g, (_, hex) => String.fromCharCode(Number(`0x${hex}`)));
}
