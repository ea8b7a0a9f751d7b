/**
 * Decides how the outputs of a dataset are written, from the program and the output's name, and
 * commits the parts that tasks have written.
 */

import type { Written } from "../../../api/dataset/nodes.ts";
import type { WriteFormat } from "../../../api/dataset/write-options.ts";
import { usage } from "../../../base/error.ts";
import type { JoinParts } from "../../../files/commit/one-file/output-file.ts";
import { streamOf } from "../../../files/commit/one-file/standard-output.ts";
import type {
  AdoptedPart,
  OutputCommitter,
  TableLayout,
} from "../../../files/commit/output-committer.ts";
import { partStem } from "../../../files/commit/part/part-name.ts";
import type { TaskFile } from "../../../files/commit/part/written.ts";
import { NDJSON_ENDING } from "../../../formats/json/ndjson-output.ts";
import { noSuchField, nothingLeft } from "../../../formats/records/all-shapes.ts";
import { givenTypes } from "../../../formats/records/column-types.ts";
import {
  type Destination,
  isTabular,
  isTyped,
  OUTPUT_FILES_MAX,
  tooManyFiles,
} from "../../../formats/records/destination.ts";
import { joinRecords } from "../../../formats/records/join-records.ts";
import { withTableType } from "../../../formats/records/table-types.ts";
import {
  type DataType,
  type Field,
  fieldNames,
  isScalar,
  withoutEncoded,
} from "../../../types/data-type.ts";
import { hasEnding } from "../output-plan.ts";
import type { NamedOutput } from "../program.ts";

/** An output as the program states it. */
export interface StatedOutput {
  /** Empty for an only output. */
  readonly name: string;
  /** Undefined without `write()`. */
  readonly how: Written | undefined;
  readonly schema: DataType;
}

export interface OutputsPlan {
  /** One for each stated output. */
  readonly destinations: readonly Destination[];
  /** Set if the output is one file. */
  readonly join: JoinParts | undefined;
  readonly compression: "none" | "gzip";
  readonly table: TableLayout | undefined;
}

const FORMATS_BY_ENDING = new Map<string, WriteFormat>([
  ["csv", "csv"],
  ["tsv", "tsv"],
  ["ndjson", "ndjson"],
  ["jsonl", "ndjson"],
  ["json", "json"],
  ["parquet", "parquet"],
  ["txt", "text"],
]);
/** These extensions select a format only for a file. A folder of such a name has the default. */
const FILE_FORMATS = new Map<string, WriteFormat>([
  ["xlsx", "xlsx"],
  ["arrow", "arrow"],
  ["feather", "arrow"],
  ["ipc", "arrow"],
  ["arrows", "arrows"],
]);

/** What the name of an output says. */
interface Name {
  readonly output: string;
  readonly format: WriteFormat | undefined;
  readonly isGzip: boolean;
  /** Whether the name, or `oneFile`, asks for a file. */
  readonly isFile: boolean;
  /** Whether a folder will not do. */
  readonly mustBeFile: boolean;
  readonly stream: ReturnType<typeof streamOf>;
}

/** @throws SheafError `USAGE` if the name and the program do not fit together. */
export function planOutputs(stated: readonly StatedOutput[], named: NamedOutput): OutputsPlan {
  const name = nameOf(named);
  const destinations = stated.map((output): Destination => {
    const plain = { name: output.name, partitionBy: [], schema: output.schema, needsShapes: false };
    const { how } = output;
    if (named.asRecords === true && how !== undefined && "sink" in how)
      return { ...plain, format: "sink", isOneFile: false };
    if (named.asRecords === true && (output.name !== "" || output.how !== undefined)) {
      throw usage("The program calls write(), but no output was given. Give run() an output.");
    }
    if (named.asRecords === true) return { ...plain, format: "records", isOneFile: false };
    if (output.name !== "" && name.isFile) {
      throw usage(
        `Cannot write ${name.stream ? "standard output" : `the file ${name.output}`}: the ` +
          "program has named outputs, and each gets a folder. End the name with a slash, as in -o results/.",
      );
    }
    if (how !== undefined && "sink" in how)
      return { ...plain, format: "sink", isOneFile: name.mustBeFile };
    return checked({ ...plain, ...formatOf(how, name, output.name === "") });
  });
  const only = destinations[0]!;
  const join = only.isOneFile ? joinRecords(only, name.stream?.columns) : undefined;
  const { how } = stated[0]!;
  const keepsOthers = how !== undefined && "replace" in how && how.replace !== undefined;
  const table = keepsOthers ? layoutOf(only) : undefined;
  return {
    destinations,
    join,
    table,
    compression: only.isOneFile && only.style?.gzip ? "gzip" : "none",
  };
}

function layoutOf(destination: Destination): TableLayout {
  const layout = { fields: destination.partitionBy, ending: endingOf(destination) };
  if (destination.format !== "parquet") return layout;
  const load = () => import("../../../formats/parquet/type-conflicts.ts");
  return { ...layout, conflict: async (kept, added) => (await load()).typeConflicts(kept, added) };
}

/** Gives the output the column types of the table whose partitions it replaces. */
export async function withTableFields(
  outputs: OutputsPlan,
  committer: OutputCommitter,
): Promise<OutputsPlan> {
  const file = outputs.table?.conflict && (await committer.storedFile?.());
  if (file === undefined) return outputs;
  const { storedFields } = await import("../../../formats/parquet/type-conflicts.ts");
  const tableFields = await storedFields(file);
  return { ...outputs, destinations: [{ ...outputs.destinations[0]!, tableFields }] };
}

function nameOf({ output, oneFile }: NamedOutput): Name {
  const stream = streamOf(output);
  const isFolder = /[/\\]$/.test(output);
  if (isFolder && oneFile === true) {
    throw usage(`Cannot write one file to ${output}, which is the name of a folder.`);
  }
  const [, ending = "", gzip] = /[^/\\](?:\.([a-z]+))??(\.gz)?[/\\]*$/i.exec(output) ?? [];
  const mustBeFile = stream !== undefined || oneFile === true;
  const isFile = mustBeFile || (oneFile === undefined && hasEnding(output));
  const key = ending.toLowerCase();
  const format = FORMATS_BY_ENDING.get(key) ?? (isFile ? FILE_FORMATS.get(key) : undefined);
  return { output, format, isGzip: gzip !== undefined, isFile, mustBeFile, stream };
}

type How = Exclude<Written, { sink: unknown }>;

function formatOf(how: How | undefined, name: Name, isOnly: boolean) {
  const { output, stream } = name;
  const { format: stated, partitionBy = [], columns = {}, replace, ...style } = how ?? {};
  if (replace !== undefined && !isOnly) {
    throw usage(
      'outputs() are replaced together, so none can have replace: "partitions". Write that table in a run of its own.',
    );
  }
  if (name.isFile && !name.mustBeFile && name.format === undefined) {
    const endings = [...FORMATS_BY_ENDING.keys(), ...FILE_FORMATS.keys()]
      .map((ending) => `.${ending}`)
      .join(", ");
    throw usage(
      `Cannot write ${output}: its extension is not a supported output format (${endings}, and ` +
        `.gz after one of them). For a folder of this name, add a slash: ${output}/. For one ` +
        `file of ${stated ?? "ndjson"} under this name, add --one-file.`,
    );
  }
  const isFree = name.mustBeFile && [...FILE_FORMATS.values()].some((it) => it === name.format);
  if (isOnly && stated && name.format !== undefined && name.format !== stated && !isFree) {
    throw usage(
      `Cannot write ${output}: the program says write({ format: "${stated}" }). End the name with ` +
        `.${stated === "text" ? "txt" : stated}, or change the program.`,
    );
  }
  const fallback = stream === undefined ? "ndjson" : stream.isTerminal ? "table" : "piped";
  const format: Destination["format"] = stated ?? name.format ?? fallback;
  if (partitionBy.length > 0 && name.mustBeFile) {
    throw usage(
      `Cannot write ${stream ? "standard output" : `${output} as one file`}: partitionBy makes ` +
        "folders. Name a folder, such as -o results/, or leave out partitionBy.",
    );
  }
  // A partitioned table may be named like a file, as in Spark.
  const isOneFile = name.isFile && partitionBy.length === 0;
  const gzip = gzipOf(format, (style as Partial<How>).gzip, name, isOneFile);
  const types = Object.entries(columns) as NonNullable<Destination["columns"]>;
  return { format, isOneFile, partitionBy, columns: types, style: { ...style, gzip } };
}

function gzipOf(
  format: Destination["format"],
  stated: boolean | undefined,
  { output, isGzip, stream }: Name,
  isOneFile: boolean,
): boolean {
  if (isGzip && (isTyped(format) || format === "xlsx" || stated === false)) {
    const why = stated === false ? "the program says gzip: false" : "gzip is for text formats";
    throw usage(`Cannot write ${output}: ${why}. Leave out .gz.`);
  }
  if (stated === true && !isGzip && isOneFile && stream === undefined) {
    throw usage(
      `Cannot write ${output}: the program's output is compressed. Name it ${output}.gz, or ` +
        "leave out gzip: true in the program.",
    );
  }
  return stated ?? isGzip;
}

/** Checks the fields that `write()` names, if the program tells them. */
function checked(destination: Destination): Destination {
  const { schema, partitionBy, columns = [] } = destination;
  const names = fieldNames(schema);
  if (names !== undefined) {
    for (const name of partitionBy)
      if (!names.includes(name)) throw noSuchField("partitionBy", name, names);
    for (const [name] of columns)
      if (!names.includes(name)) throw noSuchField("columns", name, names);
    if (names.length > 0 && names.length === partitionBy.length) throw nothingLeft();
  }
  return withSchema(destination, schema);
}

/** Gives a destination the schema of its records, and sets `needsShapes`. */
export function withSchema(stated: Destination, given: DataType): Destination {
  const written = (it: Field) => ({
    ...it,
    type: withoutEncoded(it.type, !stated.verbatim?.includes(it.name)),
  });
  const schema = given.kind === "struct" ? { ...given, fields: given.fields.map(written) } : given;
  const destination = { ...stated, schema };
  const [{ format, partitionBy }, names] = [destination, fieldNames(schema)];
  if (isTabular(format) && names?.length && names.every((name) => partitionBy.includes(name)))
    throw nothingLeft();
  const types = givenTypes(destination);
  // Only what may change a type stays, so that a plan does not depend on the rest of the table.
  const fixed = [...(stated.verbatim ?? []), ...(stated.columns ?? []).map(([name]) => name)];
  const open = stated.tableFields?.filter(({ name, type }) => {
    const own = types.get(name);
    return !fixed.includes(name) && (own === undefined || withTableType(own, type) !== own);
  });
  destination.tableFields = open?.length ? open : undefined;
  // Standard output is CSV only if no value is a list or an object.
  const isSettled = (type: DataType | undefined) =>
    type !== undefined &&
    (format !== "piped" || (isScalar(type) && !/json|interval/.test(type.kind)));
  const areTyped =
    names?.every((name) => isSettled(types.get(name)) || partitionBy.includes(name)) === true;
  const isTable = isTabular(format) && !isTyped(format);
  const needsTypes = isTyped(format) || format === "piped";
  return { ...destination, needsShapes: isTable ? names === undefined : needsTypes && !areTyped };
}

/** A part in a location of `committer.stepRuns`, with its path or URL. */
export type WrittenFile = TaskFile & { readonly path: string };

/**
 * Hands the parts of all outputs to the committer: for each destination its files, in the order of
 * their records. It is called once, before `commitJob`. A new leader calls it again with the same
 * files, of which the leader before may have moved some.
 */
export async function commitOutputs(
  committer: OutputCommitter,
  { destinations }: OutputsPlan,
  files: readonly (readonly WrittenFile[])[],
): Promise<void> {
  const parts = destinations.flatMap((destination, index): AdoptedPart[] => {
    const all = files[index] ?? [];
    const filled = all.filter(({ records }) => records > 0);
    const kept = filled.length > 0 ? filled : all.slice(0, 1);
    const ending = endingOf(destination);
    return kept.map(({ path, records, bytes, crc32, folder }) => {
      const folders = [destination.name, folder].filter((name) => name !== "");
      return { path, records, bytes, crc32, folder: folders.join("/"), ending };
    });
  });
  if (parts.length > OUTPUT_FILES_MAX) throw tooManyFiles();
  await committer.adoptParts(parts);
}

/** See `BoundProgram.partPaths`. */
export function partPathsOf({ destinations }: OutputsPlan): string[] {
  return destinations
    .filter((it) => endingOf(it) !== "")
    .map((it) => {
      const folders = [it.name, ...it.partitionBy.map((field) => `${field}=0`)].filter(Boolean);
      return [...folders, partStem(0) + endingOf(it)].join("/");
    });
}

function endingOf({ format, isOneFile, style }: Destination): string {
  if (isOneFile || format === "sink" || format === "records") return "";
  const ending = format === "ndjson" ? NDJSON_ENDING : format === "text" ? "txt" : format;
  return `.${ending}${style?.gzip === true ? ".gz" : ""}`;
}
