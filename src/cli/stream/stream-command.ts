/**
 * `sheaf stream`: makes a job module that holds the flags and Hadoop's properties as data, and runs
 * it as `sheaf run` does. A flag wins over a property with the same meaning.
 */

import { basename, resolve } from "node:path";
import { usage } from "../../base/error.ts";
import { TASK_TIMEOUT_MS_MAX } from "../../base/limits.ts";
import type { StreamJob } from "../../engine/stream/stream-job.ts";
import type { Dependencies } from "../dependencies.ts";
import { readCount } from "../flags/flag-values.ts";
import { runCommand } from "../run/run-command.ts";
import { localPath } from "./hadoop-words.ts";
import { readKeyRanges } from "./key-ranges.ts";
import { Properties } from "./properties.ts";
import type { StreamFlags } from "./stream-flags.ts";

const USAGE = "Usage: sheaf stream --mapper CMD [--reducer CMD] INPUT... -o DIR";
const FIELDS_MAX = 1000;
const JAVA_CLASS = /^(?:org|com|net)(?:\.[a-z]\w*)+\.[A-Z]\w+$/;
const ORDER = "mapreduce.partition.keycomparator.options";
const PARTITION_BY = "mapreduce.partition.keypartitioner.options";

/** Runs the command and returns the exit code. Throws `USAGE` for a wrong call. */
export async function streamCommand(
  inputs: readonly string[],
  flags: StreamFlags,
  dependencies: Dependencies,
): Promise<number> {
  if (process.platform === "win32") throw usage("sheaf stream needs Linux or macOS, or WSL.");
  if (flags.mapper === undefined) throw usage(`No mapper was given. ${USAGE}`);
  if (inputs.length === 0) throw usage(`No input was given. ${USAGE}`);
  if (flags.output === undefined) throw usage(`No output folder was given: add -o DIR. ${USAGE}`);
  const properties = new Properties(flags.define ?? []);
  const { partitions, reducers, ...others } = { ...settingsOf(properties), ...flags };
  const count = reducers ?? partitions;
  const isMapOnly = count === "0" || flags.reducer === "NONE";
  const job = jobOf(flags, properties, isMapOnly);
  const text = `export default JSON.parse(${JSON.stringify(JSON.stringify(job))});\n`;
  const file = [...(flags.file ?? []), ...new Set(properties.files.map(withLink))];
  const runFlags = {
    ...others,
    ...(!isMapOnly && count !== undefined && { partitions: count }),
    ...(file.length > 0 && { file }),
  };
  return await runCommand({ name: "stream", text, isPlain: true }, inputs, runFlags, dependencies);
}

/** Hadoop gives a file the last part of its path as its name, unless it has `#NAME`. */
function withLink(file: string): string {
  return file.includes("#") ? localPath(file) : `${localPath(file)}#${basename(resolve(file))}`;
}

/** The flags of `sheaf run` that properties stand for. */
function settingsOf(properties: Properties): Partial<StreamFlags> {
  const timeoutMs = properties.count("mapreduce.task.timeout");
  const splitBytes = properties.count("mapreduce.input.fileinputformat.split.minsize");
  const attempts = ["map", "reduce"].map((of) =>
    properties.count(`mapreduce.${of}.maxattempts`, 1),
  );
  const values = {
    partitions: properties.count("mapreduce.job.reduces"),
    mapTasks: properties.count("mapreduce.job.maps") || undefined,
    // The least size matters only if it is above Sheaf's own.
    splitSize: splitBytes !== undefined && splitBytes > 2 ** 24 ? `${splitBytes}B` : undefined,
    // 0 means no timeout.
    taskTimeout:
      timeoutMs === undefined
        ? undefined
        : `${Math.min(timeoutMs || TASK_TIMEOUT_MS_MAX, TASK_TIMEOUT_MS_MAX)}ms`,
    maxAttempts: Math.max(...attempts.map((count) => count ?? 0)) || undefined,
  };
  const given = Object.entries(values).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([name, value]) => [name, String(value)]));
}

function jobOf(flags: StreamFlags, properties: Properties, isMapOnly: boolean): StreamJob {
  const warnings: string[] = [];
  const separator = (name: string): string => {
    const stated = properties.text(name);
    const text = flags.separator ?? stated ?? "\t";
    if (text === "\\t")
      warnings.push(`A separator is a backslash and a t. For a tab, write $'\\t'.`);
    if (/^[^\r\n]+$/.test(text)) return text;
    throw usage(
      `${flags.separator === undefined ? name : "--separator"} takes one or more characters of a line.`,
    );
  };
  const keyOf = (phase: string, flag?: string) => {
    const stated = properties.count(`stream.num.${phase}.output.key.fields`, 1) ?? 1;
    const fields = readCount("--key-fields", flag, 1, FIELDS_MAX) ?? stated;
    return { separator: separator(`stream.${phase}.output.field.separator`), fields };
  };
  checkFormats(properties);
  const [combiner, reducer] = [scriptOf("combiner", flags), scriptOf("reducer", flags)];
  if (isMapOnly && combiner !== undefined) warnings.push("Without reduce tasks, no combiner runs.");
  const job = {
    kind: "stream",
    mapper: scriptOf("mapper", flags)!,
    combiner,
    reducer,
    isMapOnly,
    mapKey: keyOf("map", flags.keyFields),
    reduceKey: keyOf("reduce"),
    inputSeparator: separator("stream.reduce.input.field.separator"),
    outputSeparator: separator("mapreduce.output.textoutputformat.separator"),
    fieldSeparator: separator("mapreduce.map.output.key.field.separator"),
    ...rangesOf(flags, properties, warnings),
    compression: compressionOf(properties),
    mayExitWithError: properties.oneOf("stream.non.zero.exit.is.failure", SWITCH) === "false",
    mayLeaveInput: properties.oneOf("stream.minRecWrittenToEnableSkip_", ["0"]) === "0",
    properties: properties.all,
  } as const;
  const last = [...job.order, ...job.partitionBy].map(({ firstField }) => firstField);
  if (job.fieldSeparator === job.mapKey.separator && Math.max(...last) > job.mapKey.fields) {
    warnings.push(
      `The order or the partitions name field ${Math.max(...last)}, which is not in the key. ` +
        "Raise --key-fields (stream.num.map.output.key.fields).",
    );
  }
  return { ...job, warnings: [...new Set(warnings), ...properties.checkRest()] };
}

const SWITCH = ["true", "false"];

function scriptOf(role: "mapper" | "combiner" | "reducer", flags: StreamFlags): string | undefined {
  const command = flags[role];
  if (command === undefined) return undefined;
  if (command.trim() === "") throw usage(`--${role} takes a command, not an empty string.`);
  if (role !== "mapper" && /^org\.apache\.hadoop\..*\.IdentityReducer$/.test(command))
    return undefined;
  if (command === "aggregate")
    throw usage(
      "Sheaf does not support Hadoop's aggregate package. Name a script that adds up the " +
        "values.",
    );
  if (!JAVA_CLASS.test(command)) return command;
  const advice = command.endsWith(".IdentityMapper") ? "Write: -mapper cat" : "Name a command.";
  throw usage(`The ${role} ${command} is a Java class, which Sheaf cannot run. ${advice}`);
}

function checkFormats(properties: Properties): void {
  properties.oneOf("mapred.input.format.class", ["TextInputFormat"]);
  properties.oneOf("mapred.output.format.class", ["TextOutputFormat"]);
  properties.oneOf("mapreduce.input.fileinputformat.input.dir.recursive", ["true"]);
  properties.oneOf("stream.map.input.ignoreKey", ["true"]);
  // A mapper gets no keys, so nothing separates them.
  properties.text("stream.map.input.field.separator");
  for (const end of ["map.input", "map.output", "reduce.input", "reduce.output"]) {
    properties.oneOf(`stream.${end}`, ["text"]);
  }
}

function compressionOf(properties: Properties): StreamJob["compression"] {
  const name = "mapreduce.output.fileoutputformat.compress";
  const codec = properties.text(`${name}.codec`);
  if (properties.oneOf(name, SWITCH) !== "true") return "none";
  if (codec?.endsWith(".GzipCodec") === true) return "gzip";
  throw usage(
    `Output can be compressed only with gzip: add -D ${name}.codec=` +
      "org.apache.hadoop.io.compress.GzipCodec.",
  );
}

/** As in Hadoop, the options of a comparator or a partitioner count only if its class is named. */
function rangesOf(flags: StreamFlags, properties: Properties, warnings: string[]) {
  const stated = (name: string, text: string | undefined, isUsed: boolean, lacking: string) => {
    if (text !== undefined && !isUsed)
      warnings.push(`-D ${name} has no effect without ${lacking}.`);
    return readKeyRanges(name, (isUsed && text) || "");
  };
  const comparator = "mapreduce.job.output.key.comparator.class";
  const hasComparator = properties.oneOf(comparator, ["KeyFieldBasedComparator"]) !== undefined;
  const order = stated(
    ORDER,
    properties.text(ORDER),
    hasComparator,
    `-D ${comparator}=KeyFieldBasedComparator`,
  );
  const byFields = "KeyFieldBasedPartitioner";
  const partitioner = properties.oneOf("mapred.partitioner.class", ["HashPartitioner", byFields]);
  const [fields, options] = [
    properties.count("num.key.fields.for.partition", 1),
    properties.text(PARTITION_BY),
  ];
  const text = fields === undefined ? options : `-k1,${fields}`;
  const partitionBy = stated(
    PARTITION_BY,
    text,
    partitioner === byFields,
    `-partitioner ${byFields}`,
  );
  const { partitionFields: first } = flags;
  return {
    order: flags.order === undefined ? order : readKeyRanges("--order", flags.order),
    partitionBy:
      first === undefined
        ? partitionBy
        : readKeyRanges("", `-k1,${readCount("--partition-fields", first, 1, FIELDS_MAX)}`),
  };
}
