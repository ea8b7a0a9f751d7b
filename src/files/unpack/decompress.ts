/**
 * Chooses the decompressor for a file. It uses Node's if there is one. Otherwise it loads a module
 * from `unpack/` on first use.
 */

import type { InputFile, Packing } from "../../api/input.ts";
import type { ByteSource } from "../read/byte-source.ts";
import { DecompressedSource } from "./decompressed-source.ts";
import { type Unpack, UnpackedSource } from "./unpacked-source.ts";

const UNPACKERS: Readonly<Partial<Record<Packing, () => Promise<Unpack>>>> = {
  bzip2: async () => (await import("./bzip2.ts")).unpackBzip2,
  xz: async () => (await import("./xz.ts")).unpackXz,
  lz4: async () => (await import("./lz4.ts")).unpackLz4,
  snappy: async () => (await import("./snappy.ts")).unpackSnappy,
  "hadoop-lz4": async () => (await import("./hadoop-blocks.ts")).unpackHadoopLz4,
  "hadoop-snappy": async () => (await import("./hadoop-blocks.ts")).unpackHadoopSnappy,
};

/** Decompresses the stored bytes of a file as its `compression` says. */
export function decompress(file: InputFile, stored: ByteSource): ByteSource {
  const unpacker = file.compression === "none" ? undefined : UNPACKERS[file.compression];
  return unpacker === undefined
    ? new DecompressedSource(file, stored)
    : new UnpackedSource(file, stored, unpacker);
}
