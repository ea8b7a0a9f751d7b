/**
 * Binds a graph to its input files: reads the schemas of the tables, derives those of all
 * operators, and from them how the outputs are written and which values need casts.
 *
 * What always holds: the result follows from the program and the files, so a new leader agrees.
 */

import type { InputFile } from "../../../api/input.ts";
import { remembered } from "../../../base/cache/code-cache.ts";
import type { Destination } from "../../../formats/records/destination.ts";
import { declaredSchema } from "../../../formats/rows/columns.ts";
import { deltaTypesByFile } from "../../../formats/tables/current-files.ts";
import { type DataType, memberOf, structOf, UNKNOWN } from "../../../types/data-type.ts";
import { typeName } from "../../../types/type-names.ts";
import { addWriters, type WholeGraph } from "../../query/physical/add-writers.ts";
import {
  functionsAt,
  type Graph,
  type Operator,
  type Source,
} from "../../query/physical/operators.ts";
import { castsOf } from "../../query/physical/schema/casts.ts";
import { inputsOf, type Lineages } from "../../query/physical/schema/lineage.ts";
import { type Rewrites, rewrite } from "../../query/physical/schema/rewrite.ts";
import { Schemas } from "../../query/physical/schema/schemas.ts";
import { planTwins } from "../../query/physical/schema/verbatim.ts";
import { type OutputsPlan, withSchema } from "./dataset-outputs.ts";

export interface BoundGraph {
  readonly graph: WholeGraph;
  readonly outputs: OutputsPlan;
  readonly rewrites: Rewrites;
  /** Of the operators of the program, without those that write. */
  readonly schemas: Schemas;
}

/** `files` has those of each source. @throws SheafError `JOB_INVALID`. */
export async function bindTables(
  stated: Graph,
  planned: OutputsPlan,
  files: readonly (readonly InputFile[])[],
): Promise<BoundGraph> {
  const { operators, sources, outputs } = stated;
  const tables: DataType[] = [];
  for (const [index, source] of sources.entries())
    tables.push(await tableOf(source, files[index]!));
  const isUseful =
    tables.some(({ kind }) => kind !== "unknown") ||
    planned.destinations.some(({ format }) => /^[ct]sv$/.test(format));
  const lineages = isUseful ? await lineagesOf(operators) : undefined;
  const schemas = new Schemas(operators, (source) => tables[source]!, lineages);
  const first = planned.destinations[0]!;
  const hasTwin = (source: number, type: DataType) =>
    sources[source]!.format.verbatim?.isNeeded(type, first.format) === true;
  const isRestyled =
    Boolean(first.style?.spreadsheet) ||
    first.style?.decimalComma === true ||
    (first.columns?.length ?? 0) > 0;
  const twins = isRestyled ? undefined : planTwins(stated, schemas, hasTwin);
  const destinations = planned.destinations.map((destination, index) =>
    withSchema(
      { ...destination, verbatim: twins?.names ?? [] },
      outputSchema(schemas.of(outputs[index]!.of), destination.schema),
    ),
  );
  const seen = seenByFunctions(stated, destinations);
  const casts = operators.map((it) => [it.id, castsOf(it, schemas, !seen.has(it))] as const);
  const rewrites = { casts: Object.fromEntries(casts), twins: twins?.copies ?? [] };
  const graph = addWriters(rewrite(stated, rewrites), destinations);
  return { graph, outputs: { ...planned, destinations }, rewrites, schemas };
}

async function tableOf(
  { format, withKeys }: Source,
  files: readonly InputFile[],
): Promise<DataType> {
  const found = (await format.schemaOf?.(files, await deltaTypesByFile(files))) ?? UNKNOWN;
  const schema = found.kind === "unknown" ? declaredSchema(format.columns) : found;
  return withKeys ? { kind: "tuple", items: [UNKNOWN, schema] } : schema;
}

async function lineagesOf(operators: readonly Operator[]): Promise<Lineages> {
  const functions = [...new Set(operators.flatMap(functionsAt))];
  if (functions.length === 0) return new Map();
  const texts = functions.map((f) => Function.prototype.toString.call(f));
  const compute = async () =>
    functions.map(
      (await import("../../query/physical/schema/function-lineage.ts")).functionLineage,
    );
  const all = await remembered(`lineage ${JSON.stringify(texts)}`, compute);
  return new Map(functions.map((f, index) => [f, all[index]!]));
}

/** What the program declares needs no proof, since the writer refuses a record that differs. */
function outputSchema(found: DataType, declared: DataType): DataType {
  if (found.kind !== "struct" || declared.kind !== "struct" || declared.isOpen) return found;
  const fields = found.fields.map(({ name, type }) => {
    const own = type.isTentative ? memberOf(declared, name) : type;
    return { name, type: typeName(own) === typeName(type) ? own : type };
  });
  return structOf(fields);
}

/** The operators whose results may reach the user's code. */
function seenByFunctions({ operators, outputs }: Graph, destinations: readonly Destination[]) {
  const forCode = outputs.filter((_, index) =>
    /^(records|sink)$/.test(destinations[index]!.format),
  );
  const seen = new Set(forCode.map(({ of }) => of));
  for (const it of [...operators].reverse()) {
    const hasCode =
      functionsAt(it).length > 0 ||
      it.kind === "calls" ||
      it.kind === "repeat" ||
      (it.kind === "groups" && typeof it.each === "function");
    for (const each of [...(hasCode || seen.has(it) ? inputsOf(it) : []), ...it.needs])
      seen.add(each);
  }
  return seen;
}
