/**
 * Checks whether the process with a given PID is alive. A PID is valid only until the machine
 * reboots, and only in one PID namespace; each container has its own. If the disk supports it, a
 * lock (`process-lock.ts`) is more reliable.
 */

import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { systemCodeOf } from "../error.ts";

/**
 * The root PID namespace, in which all processes of the machine are visible. It has this name on
 * every Linux.
 */
const ROOT_NAMESPACE = "pid:[4026531836]";

/** The id of the current boot of this machine; "" if the system has none. */
export function bootId(): string {
  return readOr("", () => readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim());
}

/** The boot and PID namespace in which this process's PID is valid; "" if they are not known. */
export function processSpace(): string {
  const [boot, namespace] = [bootId(), pidNamespace()];
  return boot === "" || namespace === "" ? "" : `${boot} ${namespace}`;
}

/** The start time of a process, in ticks since the machine's boot; "" if it is not known. */
export function startTimeOf(pid: number): string {
  return statOf(pid)?.birth ?? "";
}

/**
 * False only if the process is certainly dead, or if its PID belongs to another PID namespace.
 * `birth` is the result of `startTimeOf` while it was alive. It is needed because PIDs are reused:
 * in a restarted container, the next job often has the same PID as the one that crashed.
 */
export function mayBeAlive(pid: number, birth: string): boolean {
  if (!pidExists(pid)) return false;
  const stat = statOf(pid);
  // A zombie process: it has ended, but its parent has not waited for it.
  if (stat?.state === "Z") return false;
  return birth === "" || stat?.birth === birth;
}

/** Whether a process is certainly dead. `space` is its `processSpace`, in which `pid` is valid. */
export function isDead(space: string, pid: number, birth: string): boolean {
  const boot = bootId();
  if (boot === "") return false;
  if (space === processSpace()) return !mayBeAlive(pid, birth);
  return space.split(" ")[0] === boot && !mayBeAliveAnywhere(birth);
}

/**
 * Whether a process with this start time may be alive in any PID namespace of this machine. In a
 * container the answer is always true, because it sees only its own processes.
 */
export function mayBeAliveAnywhere(birth: string): boolean {
  if (process.platform !== "linux") return false;
  if (birth === "" || pidNamespace() !== ROOT_NAMESPACE) return true;
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  return pids.some((pid) => mayBeAlive(Number(pid), birth));
}

function pidNamespace(): string {
  return readOr("", () => readlinkSync("/proc/self/ns/pid"));
}

function pidExists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return systemCodeOf(error) !== "ESRCH";
  }
}

/** The state and start time of a process on Linux; undefined on other systems. */
function statOf(pid: number): { readonly state: string; readonly birth: string } | undefined {
  return readOr(undefined, () => {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // The second field is the program's name in parentheses, which may contain any characters; see
    // proc(5).
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return { state: fields[0] ?? "", birth: fields[19] ?? "" };
  });
}

function readOr<T>(otherwise: T, read: () => T): T {
  try {
    return read();
  } catch {
    return otherwise;
  }
}
