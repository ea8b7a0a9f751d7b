/**
 * Writes zip archives for tests: the parts of the format that they need, and damaged archives.
 */

import { crc32, deflateRawSync } from "node:zlib";

export interface ZippedFile {
  readonly name: string | Buffer;
  readonly content: string | Buffer;
  /** 8 for deflate, the default; 0 for stored. */
  readonly method?: number;
  /** 1 for an encrypted file, 0x800 for a name in UTF-8. */
  readonly flags?: number;
  /** The type and rights of a file on Unix; a link is 0o120777. */
  readonly mode?: number;
  /** Whether sizes and offsets are in fields of 64 bits. */
  readonly isZip64?: boolean;
  readonly crc?: number;
}

export function zipFile(files: readonly ZippedFile[]): Buffer {
  const pieces: Buffer[] = [];
  const list: Buffer[] = [];
  let offset = 0;
  for (const file of files) {
    const { method = 8, flags = 0, mode = 0o100644, isZip64 = false } = file;
    const name = Buffer.from(file.name);
    const content = Buffer.from(file.content);
    const stored = method === 8 ? deflateRawSync(content) : content;
    const sizes = [file.crc ?? crc32(content), stored.length, content.length];
    const local = numbers([4, 0x04034b50], [2, 20], [2, flags], [2, method], [4, 0]);
    const header = numbers(...sizes.map((size): Field => [4, size]), [2, name.length], [2, 0]);
    pieces.push(local, header, name, stored);
    const wide = numbers([2, 1], [2, 24], [8, content.length], [8, stored.length], [8, offset]);
    const extra = isZip64 ? wide : Buffer.alloc(0);
    const listed = isZip64 ? [sizes[0]!, 0xffffffff, 0xffffffff] : sizes;
    list.push(
      numbers([4, 0x02014b50], [1, 20], [1, 3], [2, 20], [2, flags], [2, method], [4, 0]),
      numbers(...listed.map((size): Field => [4, size]), [2, name.length], [2, extra.length]),
      numbers([2, 0], [2, 0], [2, 0], [4, mode * 65536], [4, isZip64 ? 0xffffffff : offset]),
      ...[name, extra],
    );
    offset += local.length + header.length + name.length + stored.length;
  }
  const bytes = list.reduce((sum, { length }) => sum + length, 0);
  const count: Field = [2, files.length % 65536];
  const end = numbers(
    [4, 0x06054b50],
    [2, 0],
    [2, 0],
    count,
    count,
    [4, bytes],
    [4, offset],
    [2, 0],
  );
  return Buffer.concat([...pieces, ...list, end]);
}

type Field = readonly [bytes: number, value: number];

function numbers(...fields: readonly Field[]): Buffer {
  const pieces = fields.map(([bytes, value]) => {
    const piece = Buffer.alloc(bytes);
    if (bytes === 8) piece.writeBigUInt64LE(BigInt(value));
    else piece.writeUIntLE(value, 0, bytes);
    return piece;
  });
  return Buffer.concat(pieces);
}
