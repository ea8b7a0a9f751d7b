/**
 * Digests of output files, to compare the answers of contenders: either of all bytes in order, or
 * of the lines or rows in any order. The files are read as streams, so they may be larger than the memory.
 */

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { crc32 } from "node:zlib";
import { asyncBufferFromFile, parquetMetadataAsync, parquetReadObjects } from "hyparquet";

const MIDNIGHT = "T00:00:00.000Z";

/** Computes the digest of an answer from its files. */
export type Answer = (files: readonly string[]) => Promise<string>;

/** The digest of the bytes of all files, one after the other. */
export async function bytesInOrder(files: readonly string[]): Promise<string> {
  const hash = createHash("sha256");
  for (const file of files) {
    for await (const block of createReadStream(file, { highWaterMark: 1024 * 1024 })) {
      hash.update(block as Buffer);
    }
  }
  return hash.digest("hex").slice(0, 16);
}

/**
 * The sum of the digests of all lines. It does not depend on their order, or on the file that each
 * line is in. Streaming ends a key without a value with a tab, which does not count.
 */
export async function linesInAnyOrder(files: readonly string[]): Promise<string> {
  let lines = 0;
  let sum = 0n;
  for (const file of files) {
    const input = createReadStream(file, { encoding: "latin1", highWaterMark: 1024 * 1024 });
    for await (const line of createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })) {
      const digest = createHash("sha256").update(line.replace(/\t$/, ""), "latin1").digest();
      sum = BigInt.asUintN(64, sum + digest.readBigUInt64LE());
      lines++;
    }
  }
  return `${lines}-${sum.toString(16).padStart(16, "0")}`;
}

/** Writers differ in what they quote, and in whether a day has a time. */
function plainCell(cell: string): string {
  if (cell.startsWith('"')) return cell.slice(1, -1);
  return cell.endsWith(MIDNIGHT) ? cell.slice(0, -MIDNIGHT.length) : cell;
}

/** The rows of files with a header and without separators in cells, in any order. */
export function tableRows(separator: string): Answer {
  return async (files) => {
    const rows = new RowDigest();
    for (const file of files) {
      const input = createReadStream(file, { encoding: "latin1", highWaterMark: 1024 * 1024 });
      let isHeader = true;
      for await (const line of createInterface({ input })) {
        if (!isHeader) rows.add(line.split(separator).map(plainCell));
        isHeader = false;
      }
    }
    return rows.text();
  };
}

/** The rows of one Parquet file, in any order. */
export async function parquetRows([path]: readonly string[]): Promise<string> {
  const rows = new RowDigest();
  const file = await asyncBufferFromFile(path!);
  const metadata = await parquetMetadataAsync(file);
  let rowStart = 0;
  for (const group of metadata.row_groups) {
    const rowEnd = rowStart + Number(group.num_rows);
    for (const row of await parquetReadObjects({ file, metadata, rowStart, rowEnd }))
      rows.add(Object.values(row).map(String));
    rowStart = rowEnd;
  }
  return rows.text();
}

class RowDigest {
  #rows = 0;
  #sum = 0;

  add(cells: readonly string[]): void {
    const crc = crc32(cells.map(rounded).join());
    this.#rows++;
    // With a linear checksum alone, two rows could exchange cells unnoticed.
    this.#sum = (this.#sum + (Math.imul(crc, crc >>> 7) >>> 0)) % 2 ** 48;
  }

  text(): string {
    return `${this.#rows}-${this.#sum.toString(16)}`;
  }
}

/**
 * Sums of fractions depend on their order, so six digits count, and all of a whole number below ten
 * billion. The logarithm is rounded, because many numbers lie on the borders of decimal digits.
 */
function rounded(cell: string): string | number {
  const number = cell === "" ? Number.NaN : Number(cell);
  if (Number.isNaN(number)) return cell;
  const [whole, size] = [Math.round(number), Math.abs(number)];
  if (size < 1e10 && Math.abs(number - whole) <= size * 1e-13) return whole;
  return `${Math.sign(number)}e${Math.round(Math.log(size) * 1e6)}`;
}
