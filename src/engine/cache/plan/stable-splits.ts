/**
 * Cuts files into splits that stay as they are when other files come or go, when the slots change,
 * and when a log grows. A file is cut when it is first seen, and the cache remembers where.
 *
 * What always holds: the segments are the whole input in order, as those of the usual splits are.
 * A piece keeps its version only if all bytes that the file had then are still the same.
 */

import { crc32 } from "node:zlib";
import { type InputFile, type InputFormat, mayBeCut, type Segment } from "../../../api/input.ts";
import { KIB, MIB, SPLIT_BYTES_DEFAULT } from "../../../base/limits.ts";
import { digestOf } from "../digest.ts";
import type { Entries } from "../store/entries.ts";
import { type FileVersions, isUntouched } from "./file-versions.ts";

/** Of more files than this, small ones share a split, which has about `PACK_BYTES`. */
const SINGLE_FILES_MAX = 512;
const PACK_BYTES = 8 * 1024 * 1024;
const OPENING_BYTES = 16 * KIB;
/** To keep slots busy, a file is not cut into smaller pieces than these. */
const PIECE_BYTES_MIN = 4 * MIB;
/** The end of a log is a piece of its own, because its last record may go on. */
const TAIL_BYTES = MIB;
/** Besides the newest file, this much of the input is read once more, in case that it grows. */
const WATCHED_BYTES_MAX = 64 * MIB;

/** A segment, and the version of its file from which its records are known. */
export interface Piece extends Segment {
  readonly version: string;
}

/** What the cache remembers of a file, for the code that reads it. */
interface Cuts {
  readonly version: string;
  /** The digest of all its bytes, if it may grow. */
  readonly content: string | undefined;
  readonly pieces: readonly Pick<Piece, "end" | "version">[];
}

export interface Cutting {
  readonly format: InputFormat<unknown, unknown>;
  readonly versions: FileVersions;
  /** The size of the largest usual split. */
  readonly usualBytes: number;
  /** Whether the user has chosen that size. */
  readonly isGiven: boolean;
  readonly slots: number;
  /** Missing on a cluster, where a new leader must plan the same, whatever the cache has. */
  readonly memory?: CutMemory | undefined;
}

export interface CutMemory {
  readonly entries: Entries;
  /** The key of the code that reads the files. */
  readonly code: string;
  readonly isReadOnly: boolean;
  /** Takes what is left to do when the step has succeeded. */
  readonly afterStep: (() => Promise<void>)[];
  /** Whether the task of this piece is known to have had a record. */
  hadRecords(piece: Piece): Promise<boolean>;
}

/** The pieces of each split. @throws NoKey. */
export async function stableSplits(
  files: readonly InputFile[],
  cutting: Cutting,
): Promise<Piece[][]> {
  const isPacked = files.length > SINGLE_FILES_MAX;
  const cutter = new Cutter(cutting);
  const isCut = (file: InputFile): boolean =>
    cutting.format.splittable && mayBeCut(file) && (!isPacked || file.sizeBytes > PACK_BYTES);
  const cut = await cutter.cutAll(files.filter(isCut));
  const splits: Piece[][] = [];
  let packBytes = Number.POSITIVE_INFINITY;
  for (const file of files) {
    const version = await cutting.versions.of(file);
    const pieces = cut.get(file) ?? [{ file, start: 0, end: file.sizeBytes, version }];
    const weight = file.sizeBytes + OPENING_BYTES;
    // Whether a file begins a split follows from that file alone, nearly always.
    const begins = !isPacked || crc32(digestOf(file.name)) / 2 ** 32 < weight / PACK_BYTES;
    if (begins || packBytes > 4 * PACK_BYTES) {
      for (const piece of pieces) splits.push([piece]);
      packBytes = weight;
    } else {
      splits.at(-1)!.push(...pieces);
      packBytes += weight;
    }
  }
  return splits;
}

class Cutter {
  readonly #cutting: Cutting;

  constructor(cutting: Cutting) {
    this.#cutting = cutting;
  }

  async cutAll(files: readonly InputFile[]): Promise<Map<InputFile, Piece[]>> {
    const { memory, versions, usualBytes, isGiven, slots } = this.#cutting;
    const all = new Map<InputFile, Piece[]>();
    const changed: { file: InputFile; cuts: Cuts; hasPast: boolean }[] = [];
    let newBytes = 0;
    for (const file of files) {
      const version = await versions.of(file);
      const before = (await memory?.entries.read<Cuts>(this.#keyOf(file)))?.value;
      if (before?.version === version) {
        all.set(file, piecesOf(file, before));
        continue;
      }
      const cuts = await this.#whatHolds(file, version, before);
      changed.push({ file, cuts, hasPast: before !== undefined });
      newBytes += file.sizeBytes - (cuts.pieces.at(-1)?.end ?? 0);
    }
    const suited = Math.min(usualBytes, Math.max(PIECE_BYTES_MIN, Math.ceil(newBytes / slots)));
    let watchedBytes = 0;
    changed.sort((a, b) => b.file.modifiedMs - a.file.modifiedMs);
    for (const { file, cuts, hasPast } of changed) {
      const hasRoom = watchedBytes === 0 || watchedBytes + file.sizeBytes <= WATCHED_BYTES_MAX;
      const isWatched = memory !== undefined && this.#mayGrow(file) && (hasPast || hasRoom);
      if (isWatched) watchedBytes += file.sizeBytes;
      const pieceBytes = isGiven ? usualBytes : memory ? suited : bytesOfOwnSize(file);
      const whole = completed(file, cuts, pieceBytes, isWatched);
      all.set(file, piecesOf(file, whole));
      if (memory?.isReadOnly === false) await this.#remember(file, whole, isWatched, hasPast);
    }
    return all;
  }

  /** The pieces of an earlier version that this one has, too. */
  async #whatHolds(file: InputFile, version: string, before: Cuts | undefined): Promise<Cuts> {
    const { format, versions, memory } = this.#cutting;
    const tail = before && piecesOf(file, before).at(-1)!;
    if (before?.content === undefined || tail!.end > file.sizeBytes || file.etag !== undefined)
      return { version, content: undefined, pieces: [] };
    const [earlier, content] = await versions.contents(file, [tail!.end, file.sizeBytes]);
    if (earlier !== before.content) return { version, content, pieces: [] };
    if (tail!.end === file.sizeBytes) return { ...before, version };
    // If a record has begun in the tail, no other piece has read up to the end of the file.
    const pieces = (await memory!.hadRecords(tail!)) ? before.pieces.slice(0, -1) : [];
    const cuts = { oldBytes: tail!.end, cuts: pieces.map(({ end }) => end) };
    const holds = await (async () => await format.mayGrow!(file, cuts))().catch(() => false);
    return { version, content, pieces: holds ? pieces : [] };
  }

  /**
   * The digest must be that of the bytes which the tasks get. So it is taken before they begin, or
   * else while they run, and then counts only if the file has not changed until their end.
   */
  async #remember(file: InputFile, cuts: Cuts, isWatched: boolean, hasPast: boolean) {
    const { versions, memory } = this.#cutting;
    const write = (content: string | undefined) =>
      memory!.entries.write(this.#keyOf(file), { ...cuts, content }).catch(() => undefined);
    if (!isWatched || cuts.content !== undefined) return await write(cuts.content);
    const reading = versions.contents(file, [file.sizeBytes]).catch(() => []);
    if (hasPast) return await write((await reading)[0]);
    await write(undefined);
    memory!.afterStep.push(async () => {
      const [content] = await reading;
      if (isUntouched(file)) await write(content);
    });
  }

  #mayGrow({ etag, sizeBytes }: InputFile): boolean {
    return (
      this.#cutting.format.mayGrow !== undefined &&
      etag === undefined &&
      sizeBytes >= 2 * TAIL_BYTES
    );
  }

  #keyOf({ path }: InputFile): string {
    const { memory, isGiven, usualBytes } = this.#cutting;
    return digestOf("cuts", memory?.code, path, isGiven && Math.round(Math.log2(usualBytes)));
  }
}

/** Cuts what the earlier pieces leave of the file. */
function completed(file: InputFile, cuts: Cuts, pieceBytes: number, isWatched: boolean): Cuts {
  const { sizeBytes } = file;
  const start = cuts.pieces.at(-1)?.end ?? 0;
  if (start === sizeBytes && start > 0) return cuts;
  const hasTail = isWatched && sizeBytes - start >= 2 * TAIL_BYTES;
  const bytes = sizeBytes - start - (hasTail ? TAIL_BYTES : 0);
  const count = Math.max(1, Math.ceil(bytes / pieceBytes - 0.1));
  const ends = Array.from(
    { length: count },
    (_, at) => start + Math.ceil((bytes * (at + 1)) / count),
  );
  const pieces = [...ends, ...(hasTail ? [sizeBytes] : [])].map((end) => ({
    end,
    version: cuts.version,
  }));
  return {
    ...cuts,
    content: isWatched ? cuts.content : undefined,
    pieces: [...cuts.pieces, ...pieces],
  };
}

function piecesOf(file: InputFile, { pieces }: Cuts): Piece[] {
  return pieces.map((piece, index) => ({ file, start: pieces[index - 1]?.end ?? 0, ...piece }));
}

function bytesOfOwnSize({ sizeBytes }: InputFile): number {
  return Math.min(SPLIT_BYTES_DEFAULT, Math.max(PIECE_BYTES_MIN, Math.ceil(sizeBytes / 2)));
}
