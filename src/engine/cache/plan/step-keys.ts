/**
 * Gives each task of a step its key.
 *
 *     map      its code, and for each segment the file's name, its version and the offsets
 *     reduce   its code, R, and the keys of all map tasks
 *
 * The result of an earlier step is known by the key of the task that wrote it. So the key of a
 * task covers all that came before it.
 */

import { type InputFile, type Segment, type Split, sizeOf } from "../../../api/input.ts";
import { messageOf } from "../../../base/error.ts";
import { MIB } from "../../../base/limits.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import type { KeptTask } from "../attempt/kept-task.ts";
import { type CodeKey, type CodeKeys, type Ingredient, NoKey } from "../code/code-keys.ts";
import { digestOf } from "../digest.ts";
import type { Entries } from "../store/entries.ts";
import type { Waiver } from "../ticket.ts";
import type { FileVersions } from "./file-versions.ts";
import { type Piece, stableSplits } from "./stable-splits.ts";
import { type CachedStep, type MapPart, type Part, partsOf } from "./step-parts.ts";

/** What all steps of a run share. */
export interface Keying {
  readonly code: CodeKeys;
  readonly versions: FileVersions;
  readonly entries: Entries;
  /** What the run at this path holds. @throws NoKey. */
  readonly keyOfRun: (path: string) => string;
  readonly slots: number;
  readonly memoryBytes: number;
  readonly hasGivenSplits: boolean;
  /** Whether bad records may be skipped. */
  readonly maySkip: boolean;
  readonly remembersCuts: boolean;
  readonly isReadOnly: boolean;
}

export class StepKeys {
  /** A split has its `cacheKey` if its task may be taken from the cache. */
  readonly splits: Split[] = [];
  /** See `Ticket`. */
  reduces: string | undefined;
  readonly waivers: Record<string, Waiver> = {};
  keyFields: readonly string[] | undefined;
  /** Stands for all results of the step; undefined if it has a task without a key. */
  whole: string | undefined;
  /** Why some tasks always run. */
  refusal: string | undefined;
  /** Whether the job's own combiner has kept the usual splits. */
  mayRound = false;
  hasOtherSplits = false;
  readonly codes: CodeKey[] = [];
  /** See `CutMemory.afterStep`. */
  readonly afterStep: (() => Promise<void>)[] = [];
  /** The version of each input file, by its name. */
  readonly files: Map<string, string> = new Map();
  /** By the name of each slow call: the digests that its key is made of. */
  readonly #calls = new Map<string, Set<string>>();
  readonly #step: CachedStep;
  readonly #keying: Keying;

  private constructor(step: CachedStep, keying: Keying) {
    this.#step = step;
    this.#keying = keying;
  }

  static async of(step: CachedStep, keying: Keying): Promise<StepKeys> {
    const keys = new StepKeys(step, keying);
    try {
      await keys.#find();
    } catch (error) {
      if (!(error instanceof NoKey)) throw error;
      keys.refusal = error.message;
      keys.hasOtherSplits = false;
      keys.splits.length = 0;
      for (const split of step.splits) keys.splits.push(split);
    }
    return keys;
  }

  /** See `Ticket`. */
  get calls(): Record<string, string> {
    return Object.fromEntries(
      Array.from(this.#calls, ([name, parts]) => [name, digestOf("calls", ...[...parts].sort())]),
    );
  }

  get ingredients(): Ingredient[] {
    return this.codes.flatMap(({ ingredients }) => ingredients);
  }

  async #find(): Promise<void> {
    const [step, { code, keyOfRun }] = [this.#step, this.#keying];
    const keyOfRegion = ({ path }: RunRegion): string => keyOfRun(path);
    const parts = partsOf(step, keyOfRegion);
    for (const [name, { root, identity }] of parts.calls)
      this.#calls.set(name, new Set([code.of(root, identity).digest]));
    this.keyFields = parts.keyFields;
    this.mayRound = parts.mayRound !== undefined && code.of(parts.mayRound, "combine").hasOwnCode;
    // Slow calls need their waivers even if an input has no key.
    const maps = parts.maps.map((part, input) => this.#codeOf(part, input));
    const reduce = step.partitions === 0 ? undefined : this.#codeOf(parts.reduce, "reduce");
    const keys: string[] = [];
    for (const [input, part] of parts.maps.entries()) {
      const usual = step.splits.filter((split) => (split.input ?? 0) === input);
      for (const { key, ...split } of await this.#keyed(part, usual, maps[input]!)) {
        keys.push(key);
        this.splits.push({
          ...split,
          index: this.splits.length,
          ...(!part.hasSink && { cacheKey: key }),
        });
      }
    }
    this.whole = digestOf("reduce", reduce, step.partitions, keys, step.runs?.map(keyOfRegion));
    if (!parts.reduce.hasSink) this.reduces = digestOf(this.whole, this.#keying.maySkip);
    if ([parts.reduce, ...parts.maps].some(({ hasSink }) => hasSink))
      this.refusal = "a sink always gets its records";
  }

  #codeOf(part: Part & Partial<MapPart>, name: number | "reduce"): string {
    const key = this.#keying.code.of(part.root, part.identity);
    const isSource = part.format?.pieces !== undefined && !part.isListed;
    const isRemote = part.calls.length > 0 || part.hasSink || isSource;
    // A declaration covers all functions of its tasks.
    for (const call of part.calls) for (const it of key.declared) this.#calls.get(call)!.add(it);
    this.waivers[name] = key.waiver === "none" && isRemote ? "remote" : key.waiver;
    this.codes.push(key);
    return key.digest;
  }

  async #keyed(
    part: MapPart,
    usual: readonly Split[],
    reached: string,
  ): Promise<(Split & { key: string })[]> {
    const { versions, memoryBytes } = this.#keying;
    // A spill combines values too.
    const code = digestOf(reached, this.mayRound && memoryBytes);
    const { first, input } = usual[0] ?? {};
    const layout = first && (await this.#layoutOf(first, part));
    const described = (piece: Piece) => [
      factsOf(piece, part.seesIndex),
      piece.file.path === first?.path && piece.file.isPlain ? "first" : layout,
    ];
    const keyOf = (pieces: readonly Piece[]): string =>
      digestOf("map", code, pieces.map(described));
    const all = (await this.#stable(part, usual, code, keyOf)) ?? [];
    for (const { segments } of all.length === 0 ? usual : []) {
      const pieces: Piece[] = [];
      for (const segment of segments)
        pieces.push({ ...segment, version: await this.#versionOf(segment, part) });
      all.push(pieces);
    }
    const splits = [];
    for (const pieces of all) {
      for (const { file, version } of part.format ? pieces : [])
        this.files.set(file.name, part.format!.pieces ? version : await versions.of(file));
      const segments = pieces.map(({ version: _version, ...segment }) => segment);
      const sizeBytes = segments.reduce((sum, { start, end }) => sum + end - start, 0);
      const others = { ...(first && { first }), ...(input !== undefined && { input }) };
      splits.push({ index: 0, segments, sizeBytes, ...others, key: keyOf(pieces) });
    }
    return splits;
  }

  /** The other files may take their columns from the first. */
  async #layoutOf(first: InputFile, { format }: MapPart): Promise<string> {
    const taken = await format!.takenFromFirst!(first).catch(() => {
      throw new NoKey(`${first.name} cannot be read`);
    });
    return this.#keying.code.of(taken, "layout").digest;
  }

  /** Undefined if the step keeps its usual splits. */
  async #stable(
    { format }: MapPart,
    usual: readonly Split[],
    code: string,
    keyOf: (pieces: readonly Piece[]) => string,
  ): Promise<Piece[][] | undefined> {
    const { versions, entries, slots, hasGivenSplits, remembersCuts, isReadOnly } = this.#keying;
    if (!this.#step.mayDivide || this.mayRound) return undefined;
    // The splits decide the partitions of a hot key.
    if (this.#step.graph !== undefined && this.#step.windows.length > 0) return undefined;
    if (format === undefined || format.pieces !== undefined) return undefined;
    // `UsualBadRecords` needs offsets in bytes, and a new leader would not have what it holds.
    if (this.#keying.maySkip && (format.offsetUnit !== undefined || !remembersCuts))
      return undefined;
    this.hasOtherSplits = true;
    const files = filesOf(usual);
    const usualBytes = usual.reduce((most, { sizeBytes }) => Math.max(most, sizeBytes), 1);
    // Small pieces of a small input are there for a function that waits.
    const isGiven =
      hasGivenSplits || (!remembersCuts && usualBytes < MIB && sizeOf(files) > usualBytes);
    const hadRecords = async (piece: Piece): Promise<boolean> => {
      const entry = await entries.read<KeptTask>(keyOf([piece]));
      return (entry?.value.result.counters.task.MAP_INPUT_RECORDS ?? 0) > 0;
    };
    const memory = remembersCuts
      ? { entries, code, isReadOnly, hadRecords, afterStep: this.afterStep }
      : undefined;
    return await stableSplits(files, { format, versions, usualBytes, isGiven, slots, memory });
  }

  async #versionOf({ file, run }: Segment, { format, isListed }: MapPart): Promise<string> {
    if (run !== undefined) return this.#keying.keyOfRun(file.path);
    if (format?.pieces === undefined) return await this.#keying.versions.of(file);
    if (isListed) return "";
    if (format.versionOf === undefined) throw new NoKey("its source() has no version");
    try {
      return await format.versionOf(file);
    } catch (error) {
      throw new NoKey(`"version" of its source() has failed: ${messageOf(error)}`);
    }
  }
}

function filesOf(splits: readonly Split[]): InputFile[] {
  return [...new Set(splits.flatMap(({ segments }) => segments.map(({ file }) => file)))];
}

/** A run has another path in each run of the job. */
function factsOf({ file, start, end, run, version }: Piece, seesIndex: boolean): unknown {
  const { path, name, index, compression, isPlain, members, partition } = file;
  const place = run === undefined ? [path, compression, isPlain, members, partition] : [];
  return [...place, name, seesIndex && index, version, start, end];
}
