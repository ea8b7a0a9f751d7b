/**
 * Finds Node for Windows: on Windows the program of this process, and elsewhere the one that
 * $WINDOWS_NODE names, for example a script that starts it in an emulator.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { ROOT } from "../../docs/support/pages.ts";
import type { Outcomes, Step } from "./steps.ts";

/** The program; undefined if there is none. */
export const WINDOWS_NODE =
  process.platform === "win32" ? process.execPath : process.env.WINDOWS_NODE || undefined;

/** Runs steps in a folder. If not all could run, throws the output of Node. */
export async function onWindows(
  cwd: string,
  steps: readonly Step[],
  env = process.env,
): Promise<Outcomes> {
  const folder = mkdtempSync(join(tmpdir(), "sheaf-windows-"));
  try {
    const [asked, told] = [join(folder, "steps.json"), join(folder, "outcomes.json")];
    writeFileSync(asked, JSON.stringify({ cwd, steps }));
    const program = "test/windows/support/take-steps.ts";
    const { code, printed } = await runNode([program, asked, told], env);
    if (code !== 0) throw new Error(`Node for Windows ended with ${code}:\n${printed}`);
    return JSON.parse(readFileSync(told, "utf8")) as Outcomes;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Runs a script in the checkout. */
async function runNode(
  words: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<{ readonly code: number | null; readonly printed: string }> {
  const child = spawn(WINDOWS_NODE!, words, { cwd: ROOT, env, stdio: ["ignore", "pipe", "pipe"] });
  let printed = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      printed += text;
    });
  }
  const [code] = (await once(child, "close")) as [number | null];
  return { code, printed };
}
