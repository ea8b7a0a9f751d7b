/**
 * Converts input splits to and from protocol buffers. Each file is sent once, even if a split has
 * many pieces of it.
 */

import {
  type Compression,
  type InputFile,
  type Segment,
  type Split,
  withoutInode,
} from "../../../api/input.ts";
import { INPUT_FILES_MAX, SPLITS_MAX } from "../../../base/limits.ts";
import {
  Compression as WireCompression,
  type InputFile as WireFile,
  type Segment as WireSegment,
  type Split as WireSplit,
} from "../generated/sheaf/v1/input.ts";
import { PATH_CHARS_MAX, SPLIT_SEGMENTS_MAX } from "../limits.ts";
import { choice, count, invalid, list, numberOf, path, present, text } from "./checks.ts";

/** The compressions that a plan can contain. */
const COMPRESSIONS = {
  none: WireCompression.NONE,
  gzip: WireCompression.GZIP,
  zstd: WireCompression.ZSTD,
} as const satisfies Partial<Record<Compression, WireCompression>>;

export function splitToWire(split: Split): WireSplit {
  const { index, segments, sizeBytes, first, input, cacheKey } = split;
  const fileIndexes = new Map<InputFile, number>();
  const wireSegments = segments.map(({ file, start, end, run }): WireSegment => {
    const fileIndex = fileIndexes.get(file) ?? fileIndexes.size;
    fileIndexes.set(file, fileIndex);
    return { file: fileIndex, startBytes: start, endBytes: end, run: run && { ...run } };
  });
  const files = [...fileIndexes.keys()].map(fileToWire);
  return {
    index,
    files,
    segments: wireSegments,
    sizeBytes,
    first: first && fileToWire(first),
    input,
    cacheKey,
  };
}

export function splitFromWire(field: string, wire: WireSplit | undefined): Split {
  const { index, files: wireFiles, segments, sizeBytes, first, input } = present(field, wire);
  const { cacheKey } = wire!;
  // The key becomes the name of a folder.
  if (cacheKey !== undefined && !/^[0-9a-f]{40}$/.test(cacheKey))
    throw invalid(`${field}.cache_key`, "is not a key");
  const files = list(`${field}.files`, wireFiles, SPLIT_SEGMENTS_MAX, fileFromWire);
  return {
    index: count(`${field}.index`, index, SPLITS_MAX - 1),
    segments: list(`${field}.segments`, segments, SPLIT_SEGMENTS_MAX, (name, segment) =>
      segmentFromWire(name, segment, files),
    ),
    sizeBytes: count(`${field}.size_bytes`, sizeBytes),
    ...(first !== undefined && { first: fileFromWire(`${field}.first`, first) }),
    ...(input !== undefined && { input }),
    ...(cacheKey !== undefined && { cacheKey }),
  };
}

function segmentFromWire(field: string, wire: WireSegment, files: readonly InputFile[]): Segment {
  const file = files[wire.file];
  if (file === undefined)
    throw invalid(`${field}.file`, "refers to a file that the split does not have");
  const end = count(`${field}.end_bytes`, wire.endBytes, file.sizeBytes);
  const start = count(`${field}.start_bytes`, wire.startBytes, end);
  if (wire.run === undefined) return { file, start, end };
  const { records, blockBytesMax } = wire.run;
  return {
    file,
    start,
    end,
    run: {
      records: count(`${field}.run.records`, records),
      blockBytesMax: count(`${field}.run.block_bytes_max`, blockBytesMax),
    },
  };
}

function fileToWire(file: InputFile): WireFile {
  const compression = file.compression as keyof typeof COMPRESSIONS;
  const fullPath = file.members === undefined ? file.path : `${file.path}/${file.members}`;
  return {
    ...withoutInode(file),
    path: fullPath,
    compression: numberOf(compression, COMPRESSIONS),
  };
}

function fileFromWire(field: string, wire: WireFile): InputFile {
  if (!Number.isFinite(wire.modifiedMs)) throw invalid(`${field}.modified_ms`, "is not a time");
  const { members, partition } = wire;
  const filePath = members === undefined ? wire.path : wire.path.slice(0, -members.length - 1);
  return {
    path: path(`${field}.path`, filePath, PATH_CHARS_MAX),
    name: text(`${field}.name`, wire.name, PATH_CHARS_MAX),
    index: count(`${field}.index`, wire.index, INPUT_FILES_MAX - 1),
    sizeBytes: count(`${field}.size_bytes`, wire.sizeBytes),
    modifiedMs: wire.modifiedMs,
    compression: choice(`${field}.compression`, wire.compression, COMPRESSIONS),
    ...(wire.etag === undefined ? {} : { etag: text(`${field}.etag`, wire.etag) }),
    ...(wire.mirror === undefined ? {} : { mirror: text(`${field}.mirror`, wire.mirror) }),
    ...(wire.fingerprint === undefined ? {} : { fingerprint: wire.fingerprint }),
    ...(wire.isPlain === undefined ? {} : { isPlain: wire.isPlain }),
    ...(members === undefined
      ? {}
      : { members: text(`${field}.members`, members, PATH_CHARS_MAX) }),
    ...(partition === undefined
      ? {}
      : { partition: text(`${field}.partition`, partition, PATH_CHARS_MAX) }),
    ...(wire.isUnsized === undefined ? {} : { isUnsized: wire.isUnsized }),
  };
}
