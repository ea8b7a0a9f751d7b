/**
 * Observes what the job's code reads in the tasks of a slot.
 *
 * What always holds: a read counts for all later tasks of the thread too, because a resource or a
 * variable may have kept what was read.
 */

import { monotonicMs } from "../../../base/monotonic-ms.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { SourceReader } from "../../../formats/source/source-reader.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { Caller } from "../../bundle/observe/caller.ts";
import { type Aspect, accessesOf, noteAccess } from "../../bundle/observe/file-access.ts";
import { type InterceptedCall, intercept } from "../../bundle/observe/intercept.ts";
import type { AnyTaskSpec } from "../../task/task-spec.ts";
import {
  changedFile,
  changedNamedFile,
  type FileState,
  type NamedFiles,
  type Reads,
  stateOf,
} from "../reads.ts";
import type { Ticket, Waiver } from "../ticket.ts";

const FILES_MAX = 10_000;
/** A check of the files of `dependsOn()` that takes longer is not made after each task. */
const QUICK_CHECK_MS = 5;
/** The time from one such check to the next, as a multiple of its own. */
const CHECK_SPACING = 20;

export class TaskReads {
  readonly #bundle: JobBundle;
  readonly #files = new Map<string, FileState>();
  readonly #written = new Set<string>();
  #volatile: string | undefined;
  /** A package's read of the clock. It is excused if the thread contacts a server, as a client does. */
  #ofPackage: string | undefined;
  #hasContacted = false;
  /** Undefined while the module loads, which the planner observes, and during samples. */
  #waiver: Waiver | undefined;
  #loadsOutside = false;
  #named: NamedFiles | undefined;
  #namedDueMs = 0;
  /** The keys in `#files` of what the running task has read. */
  readonly #ofTask = new Set<string>();

  /** Call it before the module is loaded, which may keep `Date.now` in a variable. */
  constructor(bundle: JobBundle) {
    this.#bundle = bundle;
    intercept(bundle.code, true, (call) => {
      if (this.#waiver === undefined) return;
      if (call.kind === "file") this.#noteFile(call);
      else this.#noteCall(call);
    });
  }

  begin(spec: AnyTaskSpec): void {
    this.#waiver = undefined;
    this.#ofTask.clear();
    if (spec.kind === "sample" || spec.cache === undefined) return;
    const { waivers, loadsOutside, named } = JSON.parse(spec.cache) as Ticket;
    this.#named = named;
    this.#loadsOutside = loadsOutside;
    this.#waiver = waivers[spec.kind === "map" ? (spec.split.input ?? 0) : "reduce"] ?? "none";
  }

  /** If a file has changed meanwhile, a result may come from both of its versions. */
  get current(): Reads {
    const changed = this.#changedRead() ?? this.#changedNamed();
    if (changed !== undefined) this.#volatile ??= `${changed} changed during a run`;
    const volatile = this.#volatile ?? (this.#hasContacted ? undefined : this.#ofPackage);
    return { files: [...this.#files.values()], volatile };
  }

  #changedRead(): string | undefined {
    const files = Array.from(this.#ofTask, (key) => this.#files.get(key)!);
    // SQLite makes a write-ahead log also for a reader.
    const isWrittenByJob = (path: string) => this.#written.has(path) || path.endsWith("-wal");
    return changedFile(files.filter(([path]) => !isWrittenByJob(path)));
  }

  #changedNamed(): string | undefined {
    const startMs = monotonicMs();
    if (this.#named === undefined || startMs < this.#namedDueMs) return undefined;
    const changed = changedNamedFile(this.#named);
    const tookMs = monotonicMs() - startMs;
    if (tookMs > QUICK_CHECK_MS) this.#namedDueMs = startMs + CHECK_SPACING * tookMs;
    return changed;
  }

  /** The task uses a result that was computed from these files. */
  adopt(files: Reads["files"]): void {
    for (const [path, aspect] of files) this.#add(path, aspect);
  }

  #noteCall(call: InterceptedCall): void {
    if (this.#waiver === "all" || this.#volatile !== undefined) return;
    if (call.kind === "remote" && this.#waiver === "remote" && this.#hasContacted) return;
    const caller = Caller.of(call, this.#bundle, this.#loadsOutside);
    if (caller === undefined) return;
    const words = () => `${caller.place} calls ${call.name}`;
    if (this.#waiver === "none" || (call.kind === "volatile" && caller.isOwn))
      this.#volatile = words();
    else if (call.kind === "remote") this.#hasContacted = true;
    else this.#ofPackage ??= words();
  }

  #noteFile(call: InterceptedCall): void {
    for (const [path, aspect] of accessesOf(call, this.#bundle)) {
      const key = `${aspect} ${path}`;
      if (this.#files.has(key)) this.#ofTask.add(key);
      if (aspect === "written" ? this.#written.has(path) : this.#files.has(key)) continue;
      const caller = Caller.of(call, this.#bundle, this.#loadsOutside);
      if (caller === undefined) return;
      if (aspect === "written") {
        if (this.#written.size < FILES_MAX) this.#written.add(path);
        noteAccess(path, aspect);
      } else if (!caller.isWithin(SourceReader.name)) this.#add(path, aspect);
    }
  }

  /** A file counts as it was at its first read. What a `source()` reads counts by its version. */
  #add(path: string, aspect: Aspect): void {
    const key = `${aspect} ${path}`;
    if (this.#files.has(key)) return;
    const isFull = this.#files.size >= FILES_MAX;
    const state = isFull ? undefined : stateOf(path, aspect);
    if (state !== undefined) {
      this.#files.set(key, [path, aspect, state]);
      this.#ofTask.add(key);
      noteAccess(path, aspect);
    } else if (this.#waiver !== "all") {
      this.#volatile ??= `its functions read ${isFull ? `more than ${withCommas(FILES_MAX)} files` : path}`;
    }
  }
}
