/**
 * `sheaf run --watch`: runs the command without this flag, and again after each change. A change of
 * the code cancels a run. A change of the input waits for its end, because a log may grow for ever.
 *
 * What always holds: without `--overwrite`, an output is replaced only if it is still exactly what
 * a run of this watch has written.
 */

import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { usage } from "../../base/error.ts";
import { packageFacts } from "../../base/package-facts.ts";
import type { PathUse } from "../../base/used-paths.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { counted } from "../../base/wording/numbers.ts";
import { findJobFile } from "../../engine/bundle/job-file.ts";
import { displayPath } from "../../engine/bundle/job-name.ts";
import { listGiven } from "../../engine/bundle/shipped/file-list.ts";
import { allPathsOf } from "../../engine/plan/input/given-inputs.ts";
import type { RunOptions } from "../../engine/plan/options.ts";
import { makeWorkDirectory, removeWorkDirectory } from "../../engine/plan/work-directory.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import type { Dependencies } from "../dependencies.ts";
import { paint, type Style, themeFor } from "../display/theme.ts";
import { EXIT_DONE } from "../exit-code.ts";
import { readCount } from "../flags/flag-values.ts";
import {
  type RunFlags,
  readRunCall,
  refuseClusterFlags,
  type TypedRunFlags,
  toRunFlags,
} from "../flags/run-flags.ts";
import { Interrupts } from "../interrupts.ts";
import { outputStamp } from "./stamps.ts";
import { type Change, WatchedFiles } from "./watched-files.ts";
import type { RunReport } from "./watched-run.ts";

const RECORDS_SHOWN = "10";
/** The least pause between two looks. With many files it is longer, to take a tenth of a core. */
const PAUSE_MS_MIN = 100;
const PAUSE_PER_LOOK = 9;
/** A run starts when the files have stayed the same for a pause, or after this time. */
const SETTLE_MS_MAX = 2000;
/** A run that does not end within this time after it was cancelled is killed. */
const CANCEL_MS_MAX = 10_000;
const OF_THE_JOB: readonly PathUse[] = ["code", "opened"];
const OF_THE_DATA: readonly PathUse[] = ["input", "read", "names", "tree"];

/** Watches until a signal comes, and returns its exit code. Throws `USAGE` and `JOB_INVALID`. */
export async function watchCommand(
  job: string | undefined,
  inputs: readonly string[],
  typed: TypedRunFlags,
  dependencies: Dependencies,
): Promise<number> {
  const { cwd } = dependencies;
  const flags = toRunFlags(typed);
  refuseClusterFlags(flags);
  readCount("--show", flags.show, 1, 1000);
  const { options } = readRunCall(job, inputs, flags);
  const patterns = allPathsOf(options.inputs);
  if (patterns.includes("-")) {
    throw usage("--watch cannot read standard input again. Write it to a file, and name that.");
  }
  const entry = await findJobFile(job!, cwd);
  const shipped = listGiven(options.files ?? [], cwd).paths.map(({ source }) => source);
  const own = makeWorkDirectory(resolve(cwd, options.workDirectory ?? tmpdir()));
  const removeCache = () => removeWorkDirectory(own);
  const forget = dependencies.atExit(removeCache);
  try {
    const cache = options.cache ?? join(own.path, "cache");
    const written = [options.output, cache, own.path, flags.report];
    const files = new WatchedFiles(
      cwd,
      written.filter((path) => path !== undefined),
    );
    await files.add("code", [entry], true);
    await files.add("opened", shipped, true);
    await files.add("input", patterns, true);
    const more = [
      ...(options.cache === undefined ? ["--cache", cache] : []),
      ...(flags.show || flags.json || options.output === "-" ? [] : ["--show", RECORDS_SHOWN]),
    ];
    return await new Watch({ files, flags, options, more }, dependencies).run();
  } finally {
    forget();
    removeCache();
  }
}

interface WatchOptions {
  readonly files: WatchedFiles;
  readonly flags: RunFlags;
  readonly options: RunOptions;
  /** The flags that each run gets besides the user's. */
  readonly more: readonly string[];
}

class Watch {
  readonly #watch: WatchOptions;
  readonly #dependencies: Dependencies;
  readonly #interrupts: Interrupts;
  #child: ChildProcess | undefined;
  /** The stamp of the output after the last run that has written it. */
  #ownOutput = "";
  /** The stamp of an output that a run has refused to replace. */
  #otherOutput: string | undefined;
  #pauseMs = PAUSE_MS_MIN;

  constructor(watch: WatchOptions, dependencies: Dependencies) {
    this.#watch = watch;
    this.#dependencies = dependencies;
    this.#interrupts = new Interrupts(dependencies, {
      cancel: () => this.#cancel(),
      force: () => this.#child?.kill("SIGKILL"),
    });
  }

  async run(): Promise<number> {
    const interrupts = this.#interrupts;
    try {
      while (interrupts.exitCode === undefined) {
        const changes = await this.#runOnce();
        if (interrupts.exitCode !== undefined) break;
        if (changes.length === 0) this.#sayWhatIsWatched();
        const reason = await this.#nextChange(changes);
        if (reason !== undefined) this.#say("strong", `Running again, because ${reason}.`);
      }
      const { stderr } = this.#dependencies;
      // The terminal has printed ^C.
      if (stderr.isTTY === true) stderr.write("\n");
      return interrupts.exitCode!;
    } finally {
      this.#cancel();
      interrupts.close();
    }
  }

  /** Returns the changes that have cancelled the run. */
  async #runOnce(): Promise<Change[]> {
    const { files, options, more } = this.#watch;
    const { words, cwd } = this.#dependencies;
    await files.begin();
    const isOwn = this.#ownOutput !== "" && this.#ownOutput === (await this.#outputStamp());
    const replaces = isOwn && options.overwrite !== true;
    const flags = [
      ...["--watched", ...more],
      ...(replaces ? ["--overwrite", "--own-output", this.#ownOutput] : []),
    ];
    this.#otherOutput = undefined;
    if (this.#interrupts.first !== undefined) return [];
    const program = join(packageFacts().root, "bin", "sheaf");
    const child = fork(program, words.toSpliced(words.indexOf("--watch"), 1, ...flags), { cwd });
    this.#child = child;
    let taken = Promise.resolve();
    child.on("message", (report: RunReport) => {
      taken = taken.then(() => this.#take(report));
    });
    const over = new AbortController();
    const ended = once(child, "close").finally(() => over.abort());
    let changes: Change[] = [];
    while (changes.length === 0 && (await this.#pause(over.signal))) {
      await taken;
      changes = await this.#look(OF_THE_JOB);
    }
    if (changes.length > 0) this.#cancel();
    const [code, signal] = await ended;
    this.#child = undefined;
    await taken;
    await files.acceptFolders();
    if (code === EXIT_DONE) {
      files.forgetUnused();
    } else if (signal !== null && !child.killed && this.#interrupts.first === undefined) {
      this.#say("strong", `The run has ended by ${signal}.`);
    }
    return changes;
  }

  async #take(report: RunReport): Promise<void> {
    // The job's code may send messages, too.
    if (report?.type === "uses") await this.#watch.files.add(report.use, report.paths);
    if (report?.type === "written") this.#ownOutput = report.stamp;
    if (report?.type === "output-exists") this.#otherOutput = await this.#outputStamp();
  }

  #cancel(): void {
    const child = this.#child;
    if (child === undefined || child.killed) return;
    child.kill("SIGINT");
    globalThis.setTimeout(() => child.kill("SIGKILL"), CANCEL_MS_MAX).unref();
  }

  /** Waits for a change, and returns it in words. Undefined after an interrupt. */
  async #nextChange(known: readonly Change[]): Promise<string | undefined> {
    const { nowMs, cwd } = this.#dependencies;
    const { output } = this.#watch.options;
    let before = "";
    let sinceMs = nowMs();
    while (await this.#pause(this.#interrupts.signal)) {
      const found = await this.#look([...OF_THE_JOB, ...OF_THE_DATA]);
      const changes = found.length > 0 ? found : known;
      const now = JSON.stringify(changes);
      if (changes.length === 0) sinceMs = nowMs();
      else if (now === before || nowMs() - sinceMs > SETTLE_MS_MAX) return inWords(changes, cwd);
      before = now;
      if (this.#otherOutput && !isRemoteUrl(output) && (await this.#outputStamp()) === "")
        return `${output} was removed`;
    }
    return undefined;
  }

  async #look(uses: readonly PathUse[]): Promise<Change[]> {
    const { nowMs } = this.#dependencies;
    const startMs = nowMs();
    const changes = await this.#watch.files.changes(uses);
    this.#pauseMs = Math.max(PAUSE_MS_MIN, PAUSE_PER_LOOK * (nowMs() - startMs));
    return changes;
  }

  /** Returns false if the signal has ended the pause. */
  #pause(signal: AbortSignal): Promise<boolean> {
    return setTimeout(this.#pauseMs, true, { signal }).catch(() => false);
  }

  #outputStamp(): Promise<string> {
    return outputStamp(this.#watch.options.output, this.#dependencies.cwd);
  }

  #sayWhatIsWatched(): void {
    const { files } = this.#watch;
    const [remote, ...others] = files.remote;
    const rest = others.length > 0 ? ` and ${others.length} more` : "";
    const blind =
      remote === undefined
        ? ""
        : ` Changes of ${remote}${rest} are not seen: only files on a disk are watched.`;
    const inputs = counted(files.inputFiles, "input file");
    this.#say("faint", `Watching the job and ${inputs}. Ctrl-C ends it.${blind}`);
  }

  #say(style: Style, text: string): void {
    const { stderr, env } = this.#dependencies;
    if (this.#watch.flags.quiet === true) return;
    stderr.write(`\n${paint(themeFor(stderr, env), style, spellOneLine(text))}\n`);
  }
}

function inWords(changes: readonly Change[], cwd: string): string {
  const { path, stamp, isNew } = changes[0]!;
  const what = stamp === "" ? "was removed" : isNew ? "is new" : "has changed";
  const others = new Set(changes.map((change) => change.path)).size - 1;
  const rest = others > 0 ? ` (and ${counted(others, "other file")})` : "";
  return `${displayPath(path, cwd)} ${what}${rest}`;
}
