/**
 * Converts the metrics of attempts and the load of machines to and from protocol buffers.
 */

import type { Counters } from "../../../api/results/counters.ts";
import { SLOTS_MAX } from "../../../base/limits.ts";
import { type AttemptMetrics, OPERATORS_MAX } from "../../../engine/task/attempt-metrics.ts";
import type { KeyCount } from "../../../engine/task/task-spec.ts";
import type { MachineLoad as WireLoad } from "../generated/sheaf/v1/machine.ts";
import type { AttemptMetrics as WireMetrics } from "../generated/sheaf/v1/worker.ts";
import { count, invalid, list, text } from "./checks.ts";
import { countersFromWire, countersToWire } from "./counters.ts";

/**
 * The metrics from the attempt's thread, and the metrics that the worker adds. All are whole
 * numbers.
 */
export interface ReportedMetrics extends AttemptMetrics {
  /** The index of the worker's slot that ran the attempt. */
  readonly slot: number;
  /** The part of `elapsedMs` in which a reduce waited for unfinished maps. */
  readonly waitMs: number;
  /** The time since the attempt ended. */
  readonly endedAgoMs: number;
  /** The largest keys of a reduce that has succeeded; see `ReduceResult.keys`. */
  readonly keys: readonly KeyCount[];
  /** The engine's counters at the time of the failure; only for an attempt that has failed. */
  readonly counters?: Counters["task"];
}

/** The load of a machine, or of the container in which the process runs. */
export interface MachineLoad {
  /** Threads that ran, or waited for a processor, on average over the last minute. */
  readonly load: number;
  /** The share of the memory that is in use. */
  readonly memory: number;
  /** The share of the disk that is in use; absent if unknown. */
  readonly disk?: number;
}

export function metricsToWire(metrics: ReportedMetrics | undefined): WireMetrics | undefined {
  if (metrics === undefined) return undefined;
  const keys = metrics.keys.map(({ key, records }) => ({ key, records }));
  const counters = metrics.counters && countersToWire({ task: metrics.counters, user: {} });
  // Naming the fields is faster than a spread that adds some.
  const { slot, elapsedMs, waitMs, fetchMs, gcMs, writeMs, memoryBytes, spills, endedAgoMs } =
    metrics;
  return {
    slot,
    elapsedMs,
    waitMs,
    fetchMs,
    gcMs,
    writeMs,
    memoryBytes,
    spills,
    endedAgoMs,
    keys,
    counters,
    operators: (metrics.operators ?? []).map(
      ({ groups = 0, skippedGroups = 0, skippedRows = 0, ...rest }) => ({
        ...rest,
        groups,
        skippedGroups,
        skippedRows,
      }),
    ),
  };
}

/** Returns `{}` if the message has no metrics. */
export function metricsFromWire(wire: WireMetrics | undefined): {
  readonly metrics?: ReportedMetrics;
} {
  if (wire === undefined) return {};
  const metrics = {
    // The names are constants, because building them would take longer than the checks.
    slot: count("metrics.slot", wire.slot, SLOTS_MAX - 1),
    elapsedMs: count("metrics.elapsed_ms", wire.elapsedMs, TIME_MS_MAX),
    waitMs: count("metrics.wait_ms", wire.waitMs, TIME_MS_MAX),
    fetchMs: count("metrics.fetch_ms", wire.fetchMs, TIME_MS_MAX),
    gcMs: count("metrics.gc_ms", wire.gcMs, TIME_MS_MAX),
    writeMs: count("metrics.write_ms", wire.writeMs, TIME_MS_MAX),
    memoryBytes: count("metrics.memory_bytes", wire.memoryBytes),
    spills: count("metrics.spills", wire.spills),
    endedAgoMs: count("metrics.ended_ago_ms", wire.endedAgoMs, TIME_MS_MAX),
    keys: list("metrics.keys", wire.keys, KEYS_MAX, (name, { key, records }) => ({
      key: key === undefined ? undefined : text(`${name}.key`, key),
      records: count(`${name}.records`, records),
    })),
    ...(wire.operators.length > 0 && {
      operators: list("metrics.operators", wire.operators, OPERATORS_MAX, (name, it) => ({
        id: it.id,
        rows: count(`${name}.rows`, it.rows),
        micros: count(`${name}.micros`, it.micros),
        ...(it.groups + it.skippedRows > 0 && {
          groups: count(`${name}.groups`, it.groups),
          skippedGroups: count(`${name}.skipped_groups`, it.skippedGroups),
          skippedRows: count(`${name}.skipped_rows`, it.skippedRows),
        }),
      })),
    }),
    ...(wire.counters && { counters: countersFromWire("metrics.counters", wire.counters).task }),
  };
  return { metrics };
}

const KEYS_MAX = 10;
/** A century. Sums of times stay safe integers. */
const TIME_MS_MAX = 100 * 366 * 86_400_000;

export function machineToWire(machine: MachineLoad | undefined): WireLoad | undefined {
  return machine && { disk: undefined, ...machine };
}

/** Undefined if the sender did not measure it. */
export function machineFromWire(
  field: string,
  wire: WireLoad | undefined,
): MachineLoad | undefined {
  if (wire === undefined) return undefined;
  return {
    load: share(`${field}.load`, wire.load, LOAD_MAX),
    memory: share(`${field}.memory`, wire.memory),
    ...(wire.disk !== undefined && { disk: share(`${field}.disk`, wire.disk) }),
  };
}

/** More threads than any machine runs. */
const LOAD_MAX = 1_000_000;

function share(field: string, value: number, most = 1): number {
  if (value >= 0 && value <= most) return value;
  throw invalid(field, `is ${value}, not 0 to ${most}`);
}
