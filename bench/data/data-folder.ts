/**
 * The generated input files. Each is made once for each size, and is kept. Its name says what it
 * contains. A file gets its name only when it is complete.
 */

import { copyFileSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { PIPELINE_INPUTS } from "./pipeline-inputs.ts";
import { PUBLIC_TABLES } from "./public-tables.ts";
import { Random } from "./random.ts";
import { writeDistinctKeys, writeRecords, writeValues } from "./records.ts";
import { writeAccessLog, writeEvents } from "./requests.ts";
import { writeLines, writeManyFiles, writeWords } from "./texts.ts";
import { Vocabulary } from "./vocabulary.ts";

/** The version of the generators. Raise it when a generator writes other data. */
const VERSION = 1;
/** The seed for the random numbers of all generators. */
const SEED = 20_041_206;
const FILE_BYTES = 500_000;

/** Every method returns the path of a file or folder. */
export class DataFolder {
  readonly root: string;
  readonly #say: (line: string) => void;
  #vocabulary: Vocabulary | undefined;

  constructor(root: string, say: (line: string) => void) {
    this.root = root;
    this.#say = say;
    mkdirSync(root, { recursive: true });
  }

  get vocabulary(): Vocabulary {
    this.#vocabulary ??= new Vocabulary(SEED);
    return this.#vocabulary;
  }

  words(sizeBytes: number): string {
    return this.#once(`words-${sizeBytes}.txt`, (file) => {
      writeWords(file, sizeBytes, new Random(SEED + 1), this.vocabulary);
    });
  }

  lines(sizeBytes: number): string {
    return this.#once(`lines-${sizeBytes}.txt`, (file) => {
      writeLines(file, sizeBytes, new Random(SEED + 2), this.vocabulary);
    });
  }

  /** A folder with files of 500 KB each, at least four. */
  manyFiles(sizeBytes: number): string {
    const files = Math.max(4, Math.round(sizeBytes / FILE_BYTES));
    return this.#once(`files-${sizeBytes}`, (folder) => {
      writeManyFiles(folder, sizeBytes, files, new Random(SEED + 3), this.vocabulary);
    });
  }

  records(sizeBytes: number): string {
    return this.#once(`records-${sizeBytes}.txt`, (file) => {
      writeRecords(file, sizeBytes, new Random(SEED + 4));
    });
  }

  /** Requests of a web server, as NDJSON. */
  events(sizeBytes: number): string {
    return this.#once(`events-${sizeBytes}.ndjson`, (file) => {
      writeEvents(file, sizeBytes, new Random(SEED + 6));
    });
  }

  /** A folder. `rows` are those of its largest table. */
  publicTables(name: keyof typeof PUBLIC_TABLES, rows: number): string {
    return this.#once(`${name}-${rows}`, (folder) => {
      mkdirSync(folder);
      PUBLIC_TABLES[name](folder, rows, new Random(SEED + 7));
    });
  }

  /** A folder with the input of a pipeline. */
  pipeline(name: keyof typeof PIPELINE_INPUTS, rows: number): string {
    return this.folder(`${name}-${rows}`, (folder) => {
      PIPELINE_INPUTS[name](folder, rows, new Random(SEED + 8), this.vocabulary);
    });
  }

  /** A folder, which `write` fills. */
  folder(name: string, write: (folder: string) => void): string {
    return this.#once(name, (folder) => {
      mkdirSync(folder);
      write(folder);
    });
  }

  distinctKeys(records: number): string {
    return this.#once(`keys-${records}.txt`, (file) => writeDistinctKeys(file, records));
  }

  values(records: number): string {
    return this.#once(`values-${records}.txt`, (file) => {
      writeValues(file, records, new Random(SEED + 5));
    });
  }

  /** Blocks of 1 KiB of zeros. Each can be a split of its own. */
  blocks(count: number): string {
    return this.#once(`blocks-${count}.bin`, (file) => {
      writeFileSync(file, new Uint8Array(count * 1024));
    });
  }

  accessLog(sizeBytes: number): string {
    return this.#once(`access-${sizeBytes}.log`, (file) => {
      writeAccessLog(file, sizeBytes, new Random(SEED + 6));
    });
  }

  /** A folder with 31 equal logs, from `00.log` to `30.log`. */
  dailyLogs(dayBytes: number): string {
    const log = this.accessLog(dayBytes);
    return this.#once(`days-${dayBytes}`, (folder) => {
      mkdirSync(folder);
      for (let day = 0; day <= 30; day++)
        copyFileSync(log, path.join(folder, `${String(day).padStart(2, "0")}.log`));
    });
  }

  oneLine(): string {
    return this.#once("one-line.txt", (file) => {
      writeWords(file, 1, new Random(SEED + 6), this.vocabulary);
    });
  }

  #once(name: string, write: (path: string) => void): string {
    const target = path.join(this.root, `v${VERSION}-${name}`);
    if (existsSync(target)) return target;
    const startMs = performance.now();
    const unfinished = `${target}.${process.pid}`;
    rmSync(unfinished, { recursive: true, force: true });
    write(unfinished);
    renameSync(unfinished, target);
    this.#say(`made ${name} in ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
    return target;
  }
}
