/**
 * Converts counters to and from protocol buffers. The engine's counters have a field each; the
 * job's own counters are a map by name.
 */

import {
  type Counters,
  TASK_COUNTERS,
  type TaskCounter,
  zeroTaskCounters,
} from "../../../api/results/counters.ts";
import { USER_COUNTERS_MAX } from "../../../base/limits.ts";
import type {
  Counters as WireCounters,
  TaskCounters as WireTask,
} from "../generated/sheaf/v1/counters.ts";
import { count, invalid, present, text, whole } from "./checks.ts";

/** `MAP_INPUT_RECORDS` is `mapInputRecords` on the wire. */
type Camel<Name extends string> = Name extends `${infer Head}_${infer Rest}`
  ? `${Lowercase<Head>}${Capitalize<Camel<Rest>>}`
  : Lowercase<Name>;

function camel<Name extends TaskCounter>(name: Name): Camel<Name> & keyof WireTask {
  const words = name.toLowerCase().replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  return words as Camel<Name> & keyof WireTask;
}

const FIELDS = TASK_COUNTERS.map((name) => [name, camel(name)] as const);
/** A template with all counters at 0. Copy it before you change it. */
const ZEROS = Object.fromEntries(FIELDS.map(([, field]) => [field, 0])) as unknown as WireTask;

export function countersToWire({ task, user }: Counters): WireCounters {
  const sums = { ...ZEROS };
  for (const [name, field] of FIELDS) sums[field] = task[name];
  return { task: sums, user: userCountersToWire(user) };
}

export function countersFromWire(field: string, wire: WireCounters | undefined): Counters {
  const { task, user } = present(field, wire);
  const sums = present(`${field}.task`, task);
  const counts = zeroTaskCounters();
  for (const [name, key] of FIELDS) counts[name] = count(`${field}.task.${key}`, sums[key]);
  return { task: counts, user: userCountersFromWire(`${field}.user`, user) };
}

export function userCountersToWire(user: Counters["user"]): Map<string, number> {
  return new Map(Object.entries(user));
}

export function userCountersFromWire(field: string, wire: Map<string, number>): Counters["user"] {
  if (wire.size > USER_COUNTERS_MAX) throw invalid(field, `has ${wire.size} counters`);
  // `fromEntries` makes "__proto__" a normal counter name.
  return Object.fromEntries([...wire].map(([name, sum]) => [text(field, name), whole(field, sum)]));
}
