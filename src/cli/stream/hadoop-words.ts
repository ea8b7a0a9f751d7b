/**
 * Translates the options of Hadoop Streaming into the flags of `sheaf stream`. It runs before the
 * flags are parsed, because `-output` would be read as `-o utput`. Other words stay as they are.
 */

import { basename, resolve } from "node:path";
import { usage } from "../../base/error.ts";
import { shellWord } from "../shell-word.ts";

const TEXT_ONLY = "Scripts read and write lines of text.";
const NO_ARCHIVES = "Unpack the archive, and send the folder: -files FOLDER#NAME";

/** Options that are refused, with the advice. */
const UNSUPPORTED: Readonly<Record<string, string>> = {
  archives: NO_ARCHIVES,
  cacheArchive: NO_ARCHIVES,
  libjars: "Sheaf runs no Java classes.",
  inputreader: TEXT_ONLY,
  conf: "Give each property with -D NAME=VALUE.",
  additionalconfspec: "Give each property with -D NAME=VALUE.",
  fs: "Name inputs and the output by their URLs: hdfs://HOST/PATH",
  dfs: "Name inputs and the output by their URLs: hdfs://HOST/PATH",
  jt: "To run on a cluster, add --masters or --on spark.",
  mapdebug: "A failed script's last lines are shown without it.",
  reducedebug: "A failed script's last lines are shown without it.",
  lazyOutput: "Leave it out: a reducer without output then has an empty part.",
  background: "With --masters, add --detach.",
};

/** Options that stand for a property. */
const PROPERTIES: Readonly<Record<string, string>> = {
  numReduceTasks: "mapreduce.job.reduces",
  partitioner: "mapred.partitioner.class",
  inputformat: "mapred.input.format.class",
  outputformat: "mapred.output.format.class",
  io: "stream.map.input",
};

const SCRIPTS = ["mapper", "combiner", "reducer"];
const FILES = ["file", "files", "cacheFile"];
const OTHERS = ["input", "output", "cmdenv", "jobconf"];

/** `words` are those after `sheaf stream`. Throws `USAGE`. */
export function fromHadoop(words: readonly string[]): string[] {
  const end = words.includes("--") ? words.indexOf("--") : words.length;
  const own: string[] = [];
  const options: [name: string, value: string][] = [];
  for (let at = 0; at < end; at++) {
    const word = words[at]!;
    const name = word.startsWith("-") ? word.slice(1) : "";
    if (Object.hasOwn(UNSUPPORTED, name)) {
      throw usage(`Hadoop's ${word} is not supported. ${UNSUPPORTED[name]}`);
    }
    if (name === "help" || name === "info") own.push("--help");
    else if ([...SCRIPTS, ...FILES, ...OTHERS, ...Object.keys(PROPERTIES)].includes(name)) {
      if (++at === end) throw usage(`${word} takes a value.`);
      options.push([name, words[at]!]);
      // These two take all words up to the next option, such as those of a glob.
      while (/^(file|input)$/.test(name) && at + 1 < end && !words[at + 1]!.startsWith("-")) {
        options.push([name, words[++at]!]);
      }
    } else if (name !== "verbose") own.push(word);
  }
  const sent = options.flatMap(([name, value]) =>
    name === "file" ? resolve(localPath(value)) : [],
  );
  const flags = (isChosen: (name: string) => boolean) =>
    options.flatMap(([name, value]) => (isChosen(name) ? flagsOf(name, value, sent) : []));
  // The last value of a property counts, and in Hadoop an option wins over -D and -jobconf.
  const isProperty = (name: string) => Object.hasOwn(PROPERTIES, name);
  return [...flags((name) => !isProperty(name)), ...own, ...flags(isProperty), ...words.slice(end)];
}

function flagsOf(name: string, value: string, sent: readonly string[]): string[] {
  if (SCRIPTS.includes(name)) return [`--${name}`, shellCommand(value, sent)];
  if (FILES.includes(name)) return ["-D", `mapreduce.job.cache.files=${value}`];
  switch (name) {
    case "input":
      // A comma separates paths, except within the braces of a glob.
      return (value.match(/(?:\{[^}]*\}|[^,])+/g) ?? [value]).map(localPath);
    case "output":
      return ["--output", localPath(value)];
    case "cmdenv":
      return ["--env", value];
    default:
      return ["-D", name === "jobconf" ? value : `${PROPERTIES[name]}=${value}`];
  }
}

/** The path of a `file:` URL, which Hadoop does not encode. Other names stay as they are. */
export function localPath(name: string): string {
  return name.replace(/^file:(?:\/\/)?(?=\/)/, "");
}

/**
 * Hadoop uses no shell: a word ends at a space or a quote, and no other character is special. A
 * program that `-file` sends is run from the task's folder.
 */
function shellCommand(command: string, sent: readonly string[]): string {
  const words = [...command.matchAll(/'([^']*)'?|"([^"]*)"?|([^ '"]+)/g)]
    .map(([, single, double, plain]) => single ?? double ?? plain!)
    .filter((word) => word !== "");
  if (words[0] !== undefined && sent.includes(resolve(words[0]))) words[0] = basename(words[0]);
  return words.map((word) => shellWord(word, "linux")).join(" ");
}
