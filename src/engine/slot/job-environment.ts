/**
 * The environment variables that a job's code sees on a cluster, both on workers and where a master
 * plans the job. The job gets the variables that were submitted with it. From the node's own
 * environment it gets only the variables for finding local files and for reaching the stores. So
 * the node's secrets, such as its token, cannot leak into logs and outputs.
 */

import { isStoreVariable } from "../../files/stores/remote-stores.ts";

const NAMES = [
  "HOME",
  "LANG",
  "NODE_EXTRA_CA_CERTS",
  "NODE_PATH",
  "PATH",
  "SHEAF_KERNELS",
  "TMPDIR",
  "TZ",
];
/** Node needs these variables to find folders on Windows, and spells them this way. */
const WINDOWS_NAMES = ["SystemRoot", "TEMP", "TMP", "USERPROFILE"];

/** Combines the submitted variables with those of this process. Submitted ones take precedence. */
export function jobEnvironment(
  submitted: Readonly<Record<string, string>>,
  nodeVariables: Readonly<Record<string, string | undefined>>,
  platform: NodeJS.Platform = process.platform,
): Record<string, string> {
  const passed = Object.entries(nodeVariables).flatMap(([name, value]) => {
    const known = platform === "win32" ? windowsName(name) : knownName(name);
    return value === undefined || known === undefined ? [] : [[known, value] as const];
  });
  return { ...Object.fromEntries(passed), ...submitted };
}

function knownName(name: string): string | undefined {
  const isKnown = NAMES.includes(name) || name.startsWith("LC_") || isStoreVariable(name);
  return isKnown ? name : undefined;
}

/**
 * The normal spelling of a variable on Windows, where `Path` and `PATH` are the same. In a thread
 * with its own environment they would be two variables.
 */
function windowsName(name: string): string | undefined {
  const upper = name.toUpperCase();
  return WINDOWS_NAMES.find((known) => known.toUpperCase() === upper) ?? knownName(upper);
}
