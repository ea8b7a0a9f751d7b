/**
 * Recognizes, by their magic numbers, file formats that a job cannot read as text or records.
 * People give such files to a job by mistake, or because another program reads them. Their lines
 * would be meaningless, so the job says what they are and what to do.
 */

/** A file that cannot be read. */
export interface Unreadable {
  readonly kind: "unreadable";
  /** What it is: "a PDF document". */
  readonly format: string;
  /** What to do, as a sentence of its own. */
  readonly advice: string;
}

const UNPACK = "Unpack it first";
const AS_PARQUET = "Convert it to Parquet first";
const AS_CSV = "convert it first with sheaf eval rows FILE -o rows.csv";

/** The magic numbers are in hexadecimal. No text begins with them. */
const FORMATS: readonly (readonly [magic: string, format: string, advice: string])[] = [
  ["377abcaf271c", "a 7z archive", `${UNPACK}, with 7z x`],
  ["526172211a07", "a RAR archive", `${UNPACK}, with unrar x`],
  ["4d53434600000000", "a cabinet archive", `${UNPACK}, with cabextract`],
  ["1f9d", "packed with compress", "Decompress it first, with gzip -d"],
  ["4c5a495001", "packed with lzip", "Decompress it first, with lzip -d"],
  ["894c5a4f000d0a1a0a", "packed with lzop", "Decompress it first, with lzop -d"],
  ["255044462d", "a PDF document", "Convert it to text first, for example with pdftotext"],
  // A text could begin with "PAR1" or "Obj", so these two include the byte that follows.
  ["5041523115", "a Parquet file", `Read it with parquet() or, for sheaf stream, ${AS_CSV}`],
  ["4f626a01", "an Avro file", "Convert it to NDJSON first"],
  ["4152524f57310000", "an Arrow (Feather) file", "Read it with arrow()"],
  ["4645413100000000", "a file of Feather version 1", AS_PARQUET],
  ["894844460d0a1a0a", "an HDF5 file", AS_PARQUET],
  ["934e554d5059", "a NumPy array", AS_PARQUET],
  ["53514c69746520666f726d6174203300", "an SQLite database", "Read it with source(), or export it"],
  ["d0cf11e0a1b11ae1", "a document of an old Excel or Word", "Save it as CSV or text first"],
];

/** The format of a file that begins with these bytes; undefined if it may hold text or records. */
export function unreadableKindOf(head: Buffer): Unreadable | undefined {
  const hex = head.toString("hex", 0, 16);
  const found = FORMATS.find(([magic]) => hex.startsWith(magic));
  return found && { kind: "unreadable", format: found[1], advice: found[2] };
}

/**
 * Recognizes zstd that needs a dictionary, which the decoders of some versions of Node cannot take.
 * A `.warc.zst` file may have its dictionary in its first frame, perhaps compressed itself.
 */
export function zstdWithDictionary(head: Buffer): Omit<Unreadable, "kind"> | undefined {
  if (head.length < 10) return undefined;
  const format = "packed with zstd and a dictionary";
  const decompress = "zstd -d -D dictionary FILE";
  if (head.readUInt32LE() === 0x184d2a5d) {
    const extract = `tail -c +9 FILE | head -c ${head.readUInt32LE(4)} | zstd -dcf > dictionary`;
    return { format, advice: `Decompress it first, with ${extract} && ${decompress}` };
  }
  // The header of a frame has flags, perhaps the size of its window, and perhaps a dictionary's id.
  const idStart = head[4]! & 0x20 ? 5 : 6;
  const id = head.subarray(idStart, idStart + [0, 1, 2, 4][head[4]! & 3]!);
  if (head.readUInt32LE() !== 0xfd2fb528 || id.every((byte) => byte === 0)) return undefined;
  return { format, advice: `Decompress it first, with ${decompress}` };
}
