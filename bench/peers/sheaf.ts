/** Sheaf as a contender: `./bin/sheaf run` as a user types it, with a job of bench/jobs. */

import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import type { Contender, FoundTool, RunFolder, Tool } from "../suite.ts";
import { firstLineOf } from "./program.ts";

/** A run of Sheaf. */
export interface SheafRun {
  readonly id: string;
  readonly label: string;
  /** The name of the file in bench/jobs, without `.ts`. */
  readonly job: string;
  /** Missing if the job names its files. */
  readonly input?: string;
  readonly slots?: number;
  /** Additional flags, as on the command line: `["--flag", "value"]`. */
  readonly flags?: readonly string[];
}

export class Sheaf implements Tool {
  readonly name = "sheaf";
  /** The root folder of the repository. */
  readonly root: string;
  readonly #slots: number;

  constructor(options: { readonly root: string; readonly slots: number }) {
    this.root = options.root;
    this.#slots = options.slots;
  }

  find(): FoundTool {
    if (!existsSync(this.program)) return { absent: "bin/sheaf does not exist" };
    const version = firstLineOf(this.program, ["--version"]);
    return version === undefined ? { absent: "bin/sheaf does not start" } : { version };
  }

  get program(): string {
    return path.join(this.root, "bin", "sheaf");
  }

  /** The path of a job of bench/jobs. */
  jobFile(name: string): string {
    return path.join(this.root, "bench", "jobs", `${name}.ts`);
  }

  /** The command line of a run. */
  argv(run: Omit<SheafRun, "id" | "label">, output: string): [string, ...string[]] {
    const job = this.jobFile(run.job);
    const slots = ["--slots", String(run.slots ?? this.#slots)];
    const inputs = run.input === undefined ? [] : [run.input];
    return [this.program, "run", job, ...inputs, "-o", output, ...slots, ...(run.flags ?? [])];
  }

  contender(run: SheafRun): Contender {
    return {
      id: run.id,
      label: run.label,
      tool: this,
      command: ({ output }) => ({ argv: this.argv(run, output) }),
      output: partFiles,
    };
  }
}

/** The parts in an output folder, in order, or the single file. Spark's have similar names. */
export function partFiles({ output }: RunFolder): string[] {
  if (statSync(output).isFile()) return [output];
  const names = readdirSync(output).filter((name) => name.startsWith("part-"));
  return names.sort().map((name) => path.join(output, name));
}
