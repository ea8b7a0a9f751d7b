/**
 * Warns if a file seems to have a different encoding than the job specifies. Most single-byte
 * encodings accept any bytes, so the file would be misread without an error.
 */

import type { InputFormat } from "../../api/input.ts";
import { detectEncoding } from "./detect-encoding.ts";
import type { DetectedEncoding } from "./detected-encoding.ts";
import { streamedEncoding } from "./utf8-source.ts";

/**
 * Returns the detected encoding if it decodes the head of the file differently than the job's
 * encoding does; otherwise undefined.
 */
export async function otherEncoding(
  head: Buffer,
  named: string,
  detected: DetectedEncoding,
): Promise<string | undefined> {
  const { encoding, isAscii } = detected;
  const used = streamedEncoding(named, head) ?? named;
  // Text in ISO-2022-JP consists of ASCII bytes.
  if (encoding === undefined || encoding === used || (isAscii && used === "iso-2022-jp")) {
    return undefined;
  }
  return (await textOf(head, used)) === (await textOf(head, encoding)) ? undefined : encoding;
}

async function textOf(bytes: Buffer, encoding: string): Promise<string> {
  if (encoding === "latin1") return bytes.toString("latin1");
  const { TextDecoder } = await import("./web-encodings.ts");
  try {
    return new TextDecoder(encoding).decode(bytes);
  } catch {
    // UTF-32 has no decoder.
    return "";
  }
}

/**
 * Returns the `inspect` method for a format with an `encoding` option. The method warns if the
 * first file seems to have a different encoding.
 */
export function inspectEncoding(
  named: string | undefined,
): Pick<InputFormat<unknown, unknown>, "inspect"> {
  if (named === undefined) return {};
  return {
    async inspect(file, bytes) {
      const head = Buffer.from(bytes);
      const other = await otherEncoding(head, named, await detectEncoding(head));
      return other === undefined
        ? ""
        : `${file.name}: read as ${named}, although it looks like ${other}`;
    },
  };
}
