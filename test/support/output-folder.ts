/**
 * An output folder in a temporary folder, jobs that write to it, and checks for both. With the
 * rights of root, it can also mount disks, and run code as the user nobody.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { zeroTaskCounters } from "../../src/api/results/counters.ts";
import type { BadRecord } from "../../src/api/results/failure.ts";
import { buildManifest, type Manifest } from "../../src/api/results/manifest.ts";
import type { Part } from "../../src/api/results/report.ts";
import { SheafError } from "../../src/base/error.ts";
import type {
  OutputCommitter,
  OutputCommitterOptions,
} from "../../src/files/commit/output-committer.ts";
import { PartWriter } from "../../src/files/commit/part/part-writer.ts";
import { verifyOutput } from "../../src/files/commit/verify-output.ts";
import { FolderCommitter } from "../../src/files/stores/disk/folder-committer.ts";

/** A record that some job has skipped. */
export const BAD_RECORD: BadRecord = {
  phase: "map",
  task: 3,
  file: "logs/2024.txt",
  offset: 4_294_967_297,
  excerpt: 'half a "line',
  content: Buffer.from('half a "line'),
  error: "TypeError: x is undefined\n    at map (job.ts:3:5)",
};

/** Remove it when the test ends. */
export class OutputFolder {
  /** The folder around the output; the test's own. */
  readonly around: string;
  /** The output folder, missing at first. */
  path: string;
  #jobs = 0;

  constructor() {
    this.around = realpathSync(mkdtempSync(join(tmpdir(), "sheaf-output-")));
    this.path = join(this.around, "out");
  }

  remove(): void {
    rmSync(this.around, { recursive: true, force: true });
  }

  committer(options: Partial<OutputCommitterOptions> = {}): FolderCommitter {
    const jobId = `job-${process.pid}-${this.#jobs++}`;
    const defaults = { output: this.path, overwrite: false, jobId, compression: "none" } as const;
    return new FolderCommitter({ ...defaults, ...options });
  }

  /** A whole job whose two parts together hold `text`. */
  runJob(text: string, options: Partial<OutputCommitterOptions> = {}): void {
    const job = this.committer(options);
    void job.check([]);
    job.prepare();
    job.commitTask(0, 0, writePart(job, 0, 0, text.slice(0, 1)));
    job.commitTask(1, 0, writePart(job, 1, 0, text.slice(1)));
    void job.commitJob(manifestOf(job));
  }

  /** The concatenated parts of the output, which must be complete and undamaged. */
  text(): string {
    const { manifest, problems } = verifyOutput(this.path);
    if (problems.length > 0) throw new Error(problems.join(" "));
    return manifest!.parts.map(({ name }) => readFileSync(join(this.path, name), "utf8")).join("");
  }
}

/** Writes a part as an attempt does, and says what it wrote. */
export function writePart(
  job: FolderCommitter,
  partition: number,
  attempt: number,
  text: string,
): Omit<Part, "name"> {
  const part = new PartWriter(job.partPath(partition, attempt), "none");
  part.writer.writeText(text);
  return { records: 1, ...part.finish() };
}

/** A manifest for what a job has committed; `run` names it, as on a cluster. */
export function manifestOf(job: OutputCommitter, run?: string): Manifest {
  return buildManifest({
    sheaf: "0.1.0",
    job: "test",
    ...(run !== undefined && { run }),
    finishedMs: 0,
    parts: job.parts,
    counters: { task: zeroTaskCounters(), user: {} },
    steps: [],
    skippedRecords: 0,
  });
}

/** The `SheafError` that a call throws. */
export function errorOf(call: () => unknown): SheafError {
  try {
    call();
  } catch (error) {
    if (error instanceof SheafError) return error;
    throw error;
  }
  throw new Error("Nothing was thrown.");
}

export const isRoot = process.getuid?.() === 0;
export const NOBODY = 65534;

/** Calls as the user nobody; needs root. */
export function asNobody<T>(call: () => T): T {
  process.seteuid?.(NOBODY);
  try {
    return call();
  } finally {
    process.seteuid?.(0);
  }
}

/** Whether this user may mount a disk in memory. */
export function canMount(): boolean {
  if (!isRoot) return false;
  const probe = mkdtempSync(join(tmpdir(), "sheaf-mount-"));
  try {
    const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=64k", "tmpfs", probe]);
    if (mounted.status === 0) execFileSync("umount", [probe]);
    return mounted.status === 0;
  } finally {
    rmSync(probe, { recursive: true });
  }
}

/** Mounts a small disk in memory at `path` for the time of a call. */
export function onDisk(path: string, size: string, call: () => void): void {
  mkdirSync(path);
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${size}`, "tmpfs", path]);
  try {
    call();
  } finally {
    execFileSync("umount", ["-l", path]);
  }
}

/**
 * Moves the contents of the folder to the lower layer of an overlay file system, as in the image of
 * a container, and mounts that at the folder during a call. Returns false if this user cannot mount
 * such a file system.
 */
export function asLowerLayer(path: string, call: () => void): boolean {
  const layers = mkdtempSync(join(tmpdir(), "sheaf-layers-"));
  // The upper layer must not be on an overlay itself, as all folders of a container are.
  if (spawnSync("mount", ["-t", "tmpfs", "tmpfs", layers]).status !== 0) {
    rmSync(layers, { recursive: true });
    return false;
  }
  try {
    const [lower, upper, work] = ["lower", "upper", "work"].map((name) => join(layers, name));
    for (const folder of [upper!, work!]) mkdirSync(folder);
    cpSync(path, lower!, { recursive: true });
    // The default of most kernels, independent of the settings of this one.
    const options = `lowerdir=${lower},upperdir=${upper},workdir=${work},redirect_dir=off`;
    if (spawnSync("mount", ["-t", "overlay", "overlay", "-o", options, path]).status !== 0) {
      return false;
    }
    try {
      call();
    } finally {
      execFileSync("umount", ["-l", path]);
    }
    return true;
  } finally {
    execFileSync("umount", ["-l", layers]);
    rmSync(layers, { recursive: true });
  }
}
