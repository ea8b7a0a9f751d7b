/**
 * The processors and the memory that this process may use, and the slots that fit into them. In a
 * container these are less than the machine has: Linux limits them by control groups (cgroups),
 * which Node reads only in part. A limit may be set on the process's group, or on any above it.
 */

import { existsSync, readFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { posix } from "node:path";
import { MIB, SLOT_MEMORY_BYTES_DEFAULT, SLOT_MEMORY_BYTES_MIN, SLOTS_MAX } from "./limits.ts";

export interface Machine {
  readonly processors: number;
  readonly memoryBytes: number;
}

/** The number of slots, and the memory of each for its buffers. */
export interface SlotSizes {
  readonly slots: number;
  readonly memoryBytes: number;
}

/** What the process takes without slots, and what a slot's thread takes besides its buffers. */
const PROCESS_BYTES = 128 * MIB;
const THREAD_BYTES = 128 * MIB;
/** If slots would have less memory than this, there are fewer of them. */
const USEFUL_BYTES = 64 * MIB;

let own: Machine | undefined;

export function thisMachine(): Machine {
  own ??= limited({ processors: availableParallelism(), memoryBytes: systemBytes() });
  return own;
}

/** Node gives 0, or more than the machine has, if it knows of no limit. */
function systemBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || totalmem());
}

/** Completes what the user has chosen: a slot for each processor, as far as the memory allows. */
export function slotSizes(
  chosen: { readonly [Name in keyof SlotSizes]?: number | undefined } = {},
  { processors, memoryBytes }: Machine = thisMachine(),
): SlotSizes {
  const room = memoryBytes - PROCESS_BYTES;
  const fitting = Math.floor(room / (THREAD_BYTES + (chosen.memoryBytes ?? USEFUL_BYTES)));
  const slots = chosen.slots ?? Math.max(1, Math.min(processors, fitting, SLOTS_MAX));
  const share = Math.floor((room / slots - THREAD_BYTES) / MIB) * MIB;
  const usual = Math.max(SLOT_MEMORY_BYTES_MIN, Math.min(SLOT_MEMORY_BYTES_DEFAULT, share));
  return { slots, memoryBytes: chosen.memoryBytes ?? usual };
}

/** The machine within the limits of this process's cgroups. `root` is that of the file system. */
export function limited(machine: Machine, root = "/"): Machine {
  const read = (...path: string[]): string => textOf(posix.join(root, ...path));
  let { processors, memoryBytes } = machine;
  for (const line of read("proc/self/cgroup").split("\n")) {
    const [, controllers, group] = /^\d+:([^:]*):(\/.*)$/.exec(line) ?? [];
    if (group === undefined || !/^$|\b(cpu|memory)\b/.test(controllers!)) continue;
    // A container may see its own group at the top, so folders on the way may be missing.
    for (let folder = group; ; folder = posix.dirname(folder)) {
      const numbers = (name: string): number[] =>
        read("sys/fs/cgroup", controllers!, folder, name).split(" ").map(Number);
      const [quota = 0, period = 0] =
        controllers === ""
          ? numbers("cpu.max")
          : [...numbers("cpu.cfs_quota_us"), ...numbers("cpu.cfs_period_us")];
      const [bytes = 0] = numbers(controllers === "" ? "memory.max" : "memory.limit_in_bytes");
      if (quota > 0 && period > 0) processors = Math.min(processors, Math.ceil(quota / period));
      if (bytes > 0) memoryBytes = Math.min(memoryBytes, bytes);
      if (folder === "/") break;
    }
  }
  return { processors, memoryBytes };
}

function textOf(path: string): string {
  try {
    // Most of these files are missing, and an error costs more than this question.
    return existsSync(path) ? readFileSync(path, "utf8") : "";
  } catch {
    return "";
  }
}
