/** Lets the reader of a map task skip the rows that the task's first operators would drop. */

import type { InputFormat } from "../../../api/input.ts";
import type { ScanFilter } from "../../../api/scan.ts";
import { KIB } from "../../../base/limits.ts";
import type { ReadSource } from "../physical/add-writers.ts";
import type { Operator, OperatorOf } from "../physical/operators.ts";
import type { KeyProbe } from "../physical/pruning/scan-predicate.ts";
import { areSelected } from "../physical/pruning/selecting.ts";
import type { FlowTask } from "./flow-task.ts";
import { keepsUnmatched } from "./join/join-table.ts";
import { isFiltered, keyFilterOf } from "./join/runtime-filter.ts";
import { sideRecords } from "./sides.ts";
import type { WorkLink } from "./work.ts";

/** To build a key filter for a broadcast join pays for a small side and a large split. */
const [SPLIT_BYTES_MIN, SPLIT_BYTES_PER_KEY] = [256 * KIB, 256];
/** A thread keeps the filter, and may read about so much of a large file in its further splits. */
const THREAD_SHARE = 0.25;

export async function prunedFormat(
  task: FlowTask,
  source: ReadSource,
  links: readonly WorkLink[],
  counts: ScanFilter["counts"],
): Promise<InputFormat<unknown, unknown>> {
  const [{ graph, work }, { format }] = [task, source];
  if (format.pruning === undefined || graph.isOptimized === false) return format;
  const readersOf = ({ id }: Operator) =>
    work.outputs.some((output) => output.id === id)
      ? undefined
      : links.flatMap(([from, to]) => (from === id ? graph.operators[to]! : []));
  const probes = new Map<Operator, KeyProbe>();
  const chain = [source.operator];
  for (const parent of chain) {
    for (const reader of readersOf(parent) ?? []) {
      const probe = reader.kind === "join" && (await probeOf(task, reader, parent));
      if (probe) probes.set(reader, probe);
      if (reader.kind === "filter" || (probe && reader.isRuntimeFilter)) chain.push(reader);
    }
  }
  if (probes.size === 0 && !areSelected(source.operator, readersOf)) return format;
  const { scanFilter } = await import("../physical/pruning/scan-predicate.ts");
  const filter = scanFilter(graph, source, readersOf, probes);
  return filter ? format.pruning({ ...filter, counts }) : format;
}

async function probeOf(
  task: FlowTask,
  join: OperatorOf<"join">,
  parent: Operator,
): Promise<KeyProbe | undefined> {
  const [{ work, spec }, port] = [task, join.parents.indexOf(parent)];
  const [{ fields, recordIndex, casts }, side] = [join.picked[port]!, join.parents[1 - port]!];
  const isColumn = fields[0] !== undefined && recordIndex === undefined && !casts?.[0];
  if (!isColumn || side === parent || keepsUnmatched(join.how, port)) return undefined;
  const { sizeBytes = 0, segments = [] } = spec.kind === "map" ? spec.split : {};
  const bytes = Math.max(sizeBytes, THREAD_SHARE * (segments[0]?.file.sizeBytes ?? 0));
  const hasFilter = work.shuffles.includes(join.id)
    ? isFiltered(work, join, port)
    : join.isRuntimeFilter ||
      bytes >= Math.max(SPLIT_BYTES_MIN, SPLIT_BYTES_PER_KEY * sideRecords(task, side));
  if (!hasFilter) return undefined;
  const keys = await keyFilterOf(task, join, port);
  return {
    field: fields[0]!,
    bitmap: keys.bitmap,
    overlaps: (min, max) =>
      !/^(number|bigint)$/.test(typeof min) || keys.mayHaveBetween(Number(min), Number(max)),
  };
}
