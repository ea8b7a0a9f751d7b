/**
 * The properties of `-D`. Each one that the command asks for is marked. Of the others, those in
 * Hadoop's name spaces are refused or named in a warning, unless they cannot change the result.
 */

import { usage } from "../../base/error.ts";
import { OLD_NAMES } from "../../engine/stream/script-setting.ts";

const TODAYS_NAMES = new Map(
  Object.entries({
    ...OLD_NAMES,
    "mapreduce.map.output.key.field.separator": "map.output.key.field.separator",
    "mapreduce.partition.keycomparator.options": "mapred.text.key.comparator.options",
    "mapreduce.partition.keypartitioner.options": "mapred.text.key.partitioner.options",
    "mapreduce.job.output.key.comparator.class": "mapred.output.key.comparator.class",
    "mapreduce.output.textoutputformat.separator": "mapred.textoutputformat.separator",
    "mapreduce.output.fileoutputformat.compress": "mapred.output.compress",
    "mapreduce.output.fileoutputformat.compress.codec": "mapred.output.compression.codec",
    "mapreduce.input.fileinputformat.split.minsize": "mapred.min.split.size",
    "mapreduce.task.timeout": "mapred.task.timeout",
    "mapreduce.map.maxattempts": "mapred.map.max.attempts",
    "mapreduce.reduce.maxattempts": "mapred.reduce.max.attempts",
    "mapreduce.job.cache.files": "mapred.cache.files",
  }).map(([today, old]) => [old, today]),
);

const FILES_PROPERTY = "mapreduce.job.cache.files";

const OF_HADOOP = /^(mapred|mapreduce|stream|yarn|dfs|fs|io|hadoop|map|reduce|num\.key)\./;
/** Names, queues, memory, buffers, and the compression of intermediate data. */
const HARMLESS = [
  /^yarn\.|\.(job\.name|queue\.?name|priority|memory\.mb|java\.opts|cpu\.vcores)$/,
  /io\.sort\.|speculative|slowstart|^mapred\.create\.symlink$/,
  /map\.output\.compress|compress\.map\.output|\.compress(ion)?\.type$/,
];
/** Without these, the result would certainly be another one. */
const DECISIVE = /^(stream|textinputformat)\.|\.class$|\.fieldsel\.|\.cache\.archives$/;

export class Properties {
  readonly #values = new Map<string, string>();
  readonly #asked = new Set<string>();
  /** The values of `FILES_PROPERTY`, which add up. */
  readonly files: string[] = [];

  /** Throws `USAGE` for a word that is not NAME=VALUE. */
  constructor(words: readonly string[]) {
    for (const word of words) {
      const [, typed, value] = /^([^=]+)=(.*)$/s.exec(word) ?? [];
      if (typed === undefined) throw usage(`-D takes NAME=VALUE, not "${word}".`);
      const name = TODAYS_NAMES.get(typed.trim()) ?? typed.trim();
      if (name === FILES_PROPERTY) this.files.push(...value!.split(",").filter(Boolean));
      else this.#values.set(name, value!);
    }
  }

  get all(): Record<string, string> {
    return Object.fromEntries(this.#values);
  }

  text(name: string): string | undefined {
    this.#asked.add(name);
    return this.#values.get(name);
  }

  count(name: string, min = 0): number | undefined {
    const text = this.text(name)?.trim();
    if (text === undefined) return undefined;
    if (/^\d{1,15}$/.test(text) && Number(text) >= min) return Number(text);
    throw usage(`${name} takes an integer of at least ${min}, not "${text}".`);
  }

  /** One of some words, or of some classes of Hadoop, which is returned without its package. */
  oneOf(name: string, supported: readonly string[]): string | undefined {
    const text = this.text(name)?.trim();
    const last = text?.replace(/^org\.apache\.hadoop\..*\./, "").toLowerCase();
    const found = supported.find((each) => each.toLowerCase() === last);
    if (text === undefined || found !== undefined) return found;
    throw usage(`${text} is not supported as ${name}. Supported: ${supported.join(", ")}.`);
  }

  /** Call this last. Returns the warnings about properties without an effect. Throws `USAGE`. */
  checkRest(): string[] {
    const rest = [...this.#values.keys()].filter((name) => !this.#asked.has(name));
    const decisive = rest.find((name) => DECISIVE.test(name));
    if (decisive !== undefined) {
      throw usage(
        `Hadoop's property ${decisive} is not supported, and the result would differ without ` +
          "it. docs/how-to/streaming.md lists those that are.",
      );
    }
    const ignored = rest.filter(
      (name) => OF_HADOOP.test(name) && !HARMLESS.some((each) => each.test(name)),
    );
    return ignored.map((name) => `-D ${name} has no effect here; scripts get it as a variable.`);
  }
}
