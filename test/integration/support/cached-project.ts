/**
 * A project whose job, input and surroundings can each be edited, and its runs with a cache and
 * without. Every edit changes the result, so a part of a key that is missing shows as other bytes.
 */

import {
  appendFileSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { type Changes, RunFolder, type RunResult } from "./run-folder.ts";

/** Each is a number in the project, which an edit raises. */
const NUMBERS = [
  ...["function", "constant", "import", "captured", "format", "reduce", "later", "output"],
  ...["param", "variable", "named file", "version", "shipped file", "side", "count"],
] as const;
export const EDITS = [
  ...NUMBERS,
  ...["add", "grow", "replace", "remove", "rename", "partitions", "slots", "comment", "cancel"],
] as const;
export type Edit = (typeof EDITS)[number];
type Numbers = Record<(typeof NUMBERS)[number] | "comment", number>;

const VARIABLE = "SHEAF_TEST_CACHED";

const common = (n: Numbers, folder: string): string => `
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import * as s from "sheaf";
import { imported } from "./imported.ts";
const params = { "~standard": { version: 1, vendor: "test", validate: (value) => ({ value }) } };
const CONSTANT = ${n.constant};
const adder = (amount) => (value) => value + amount;
const captured = adder(${n.captured});
const read = (path) => Number(readFileSync(path, "utf8"));
const NAMED = ${JSON.stringify(join(folder, "named.txt"))};
const named = s.dependsOn({ files: [NAMED] }, () => read(NAMED));
const unseen = s.dependsOn({ version: ${n.version} }, () => read(${JSON.stringify(join(folder, "unseen.txt"))}));
function parse(line, count) {
  // Comment ${n.comment}
  const [key, text] = line.split(" ");
  if (text === "bad") throw new Error("A bad line.");
  count("lines");
  const around = named() + unseen() + read("shipped.txt") + Number(process.env.${VARIABLE});
  return { key, value: captured(Number(text) + ${n.function} + CONSTANT + imported() + around) };
}
const format = s.text({ matching: /^(?!k${n.format} )/ });`;

const PROGRAMS = {
  pipeline: (n: Numbers): string => `
const first = s.defineJob({
  params,
  input: format,
  intermediate: { key: s.string(), value: s.string() },
  map(position, line, emit, { count, params }) {
    const { key, value } = parse(line, count);
    emit(key, [position.path, position.fileIndex, value + params.n].join(":"));
  },
  reduce(_key, values, emit, { count }) {
    count("groups", ${n.count});
    emit([...values, ${n.reduce}].join());
  },
});
const second = s.defineJob({
  input: s.outputOf(first),
  intermediate: { key: s.string(), value: s.string() },
  partition: s.range(),
  calls: {},
  async map(key, value, emit, { previous }) {
    await setTimeout(0);
    emit(value.length + key, [value, previous.groups, ${n.later}, ${n.side}].join());
  },
  reduce: s.identity,
  output: s.textOutput({ line: (key, value) => [key, value, ${n.output}].join("|") }),
});
export default s.pipeline(first).step(second);`,
  dataset: (n: Numbers): string => `
const factors = s.from(s.csv({ columns: { key: "string", by: "int" } }), { path: "side.csv" });
export default s.withParams(params, ({ n }) =>
  s.from(format)
    .using({ factors: factors.asMap("key") })
    .map((line, { count, factors }) => {
      const { key, value } = parse(line, count);
      return { key, value: (value + n) * (factors.get(key)?.by ?? 1) };
    })
    .groupBy("key")
    .aggregate((of) => ({ sum: of.sum("value"), all: of.list("value") }))
    .map((row) => ({ ...row, reduce: ${n.reduce} }))
    .sortBy("sum", "key")
    .mapAsync(async (row, { count }) => (count("rows", ${n.count}), { ...row, later: ${n.later} }))
    .write({ format: ${n.output % 2 === 0 ? '"ndjson"' : '"json"'} }),
);`,
};

export class CachedProject {
  readonly folder = new RunFolder();
  readonly #program: keyof typeof PROGRAMS;
  readonly #numbers = Object.fromEntries([...NUMBERS, "comment"].map((it) => [it, 1])) as Numbers;
  readonly #written = new Map<string, string>();
  readonly #bad: string;
  #files = 0;
  #partitions = 2;
  #slots = 1;

  constructor(program: keyof typeof PROGRAMS, hasBadLines: boolean) {
    this.#program = program;
    this.#bad = hasBadLines ? "x bad\n" : "";
    for (const seed of [1, 2, 3]) this.edit("add", seed);
  }

  /** `seed` chooses a file, and its lines. */
  edit(edit: Edit, seed: number): void {
    const { folder } = this;
    const names = folder.has("in") ? readdirSync(folder.at("in")).sort() : [];
    const name = `in/${names[seed % names.length]}`;
    const newName = `in/${seed % 10}-${this.#files++}.txt`;
    const lines = Array.from({ length: 12 }, (_, at) => `k${(seed + at) % 9} ${seed % 10}\n`);
    if (edit === "add") {
      folder.write(newName, lines.join("") + this.#bad);
      utimesSync(folder.at(newName), 1e9, 1e9);
    } else if (edit === "grow") {
      appendFileSync(folder.at(name), lines.join(""));
      utimesSync(folder.at(name), 1e9, 1e9);
    } else if (edit === "replace") this.#replace(name);
    else if (edit === "rename" || edit === "remove") {
      if (edit === "rename" || names.length === 1) renameSync(folder.at(name), folder.at(newName));
      else rmSync(folder.at(name));
    } else if (edit === "partitions") this.#partitions = (this.#partitions % 3) + 1;
    else if (edit === "slots") this.#slots = 3 - this.#slots;
    else this.#numbers[edit === "cancel" ? "function" : edit]++;
    const n = this.#numbers;
    process.env[VARIABLE] = String(n.variable);
    const texts = {
      "job.ts": common(n, folder.path) + PROGRAMS[this.#program](n),
      "imported.ts": `export const imported = () => ${n.import};`,
      "named.txt": String(n["named file"]),
      "unseen.txt": String(n.version),
      "shipped.txt": String(n["shipped file"]),
      "side.csv": `key,by\nk0,${n.side}\nk8,${n.side}\n`,
    };
    for (const [path, text] of Object.entries(texts)) {
      if (this.#written.get(path) !== text) folder.write(path, text);
      this.#written.set(path, text);
    }
  }

  /** Other digits, with the same size, time and inode. */
  #replace(name: string): void {
    const path = this.folder.at(name);
    const { atime, mtime } = statSync(path);
    const raised = (digit: string): string => String((Number(digit) + 1) % 10);
    this.folder.write(name, this.folder.read(name).replace(/\d$/gm, raised));
    utimesSync(path, atime, mtime);
  }

  options(): Changes {
    return {
      params: { n: this.#numbers.param },
      files: ["shipped.txt"],
      partitions: this.#partitions,
      slots: this.#slots,
      splitBytes: undefined as never,
      skipBadRecords: this.#bad === "" ? 0 : 1000,
    };
  }

  [Symbol.dispose](): void {
    delete process.env[VARIABLE];
    this.folder[Symbol.dispose]();
  }
}

/** All that must be the same with a cache and without. */
export function outcomeOf({ parts, result }: RunResult): unknown {
  const folder = join(result.folder ?? result.output, "_bad");
  const names = result.skippedRecords === 0 ? [] : readdirSync(folder).sort();
  const bad = names.map((name) => [name, readFileSync(join(folder, name), "utf8")]);
  return { names: result.parts.map(({ name }) => name), parts, user: result.counters.user, bad };
}
