/**
 * The folder of a simulated machine, as one process uses it. Its calls are counted, so that a fault
 * can be injected at any of them. Each call takes effect some time after it was made, and answers
 * later still. So concurrent calls take effect in any order. The caller can control these delays.
 */

import {
  checkName,
  type Disk,
  type DiskFile,
  type OpenMode,
} from "../../../src/cluster/consensus/log/disk/disk.ts";
import { ioError, SECTOR_BYTES, SimulatedFile } from "./simulated-file.ts";
import type { SimulatedMachine } from "./simulated-machine.ts";

/** The kind of fault, and the first call of a process that it can hit, counted from 1. */
export interface SimulatedFault {
  readonly call: number;
  /**
   * - `"crash"`: the machine stops, before or after the call has its effect; no call answers after
   *   that
   * - `"no-space"`: the next call that needs space writes only a part, and fails
   * - `"failed-sync"`: the next sync fails, and the unwritten data counts as clean
   */
  readonly kind: "crash" | "no-space" | "failed-sync";
  /** Called when the fault has hit a call. */
  readonly onHit?: () => void;
}

/** The kind of a call: a quick one, one that needs space, or a sync. */
export type CallKind = "plain" | "room" | "sync";

/** Controls how long calls take. */
export interface DiskCallHooks {
  /** Resolves when a call may take effect. */
  before(kind: CallKind): Promise<void>;
  /** Resolves when the call may answer. */
  after(kind: CallKind): Promise<void>;
}

/** One call: its kind, and its effect. */
interface Call<T> {
  readonly kind: CallKind;
  begin?(): void;
  work(): T;
  /** The partial effect of a call that fails. */
  fail?(): void;
}

export class SimulatedDisk implements Disk {
  readonly path = "/simulated";
  readonly machine: SimulatedMachine;
  /** The fault that has not happened yet. */
  fault: SimulatedFault | undefined;
  readonly #hooks: DiskCallHooks;
  #calls = 0;
  #hasStopped = false;
  #openFiles = 0;
  #syncs = 0;

  constructor(machine: SimulatedMachine, fault: SimulatedFault | undefined, hooks?: DiskCallHooks) {
    this.machine = machine;
    this.fault = fault;
    this.#hooks = hooks ?? { before: () => this.#turns(), after: () => this.#turns() };
  }

  /** The number of calls so far. */
  get calls(): number {
    return this.#calls;
  }

  /** How many of them synced a file or the folder. */
  get syncs(): number {
    return this.#syncs;
  }

  /** The number of open files. */
  get openFiles(): number {
    return this.#openFiles;
  }

  /** Kills the process: its calls have no more effects. */
  stop(): void {
    this.#hasStopped = true;
  }

  list(): Promise<readonly string[]> {
    return this.do({ kind: "plain", work: () => [...this.machine.files.keys()] });
  }

  open(name: string, mode: OpenMode): Promise<DiskFile> {
    checkName(name);
    const kind = mode === "create" ? "room" : "plain";
    return this.do({ kind, work: () => this.#open(name, mode) });
  }

  rename(from: string, to: string): Promise<void> {
    checkName(from);
    checkName(to);
    const work = (): void => {
      const file = this.#find(from);
      this.machine.changeNames((names) => {
        names.delete(from);
        names.set(to, file);
      });
    };
    return this.do({ kind: "room", work });
  }

  unlink(name: string): Promise<void> {
    checkName(name);
    const work = (): void => {
      this.#find(name);
      this.machine.changeNames((names) => {
        names.delete(name);
      });
    };
    return this.do({ kind: "plain", work });
  }

  syncFolder(): Promise<void> {
    let moment = 0;
    return this.do({
      kind: "sync",
      begin: () => {
        moment = this.machine.time;
      },
      work: () => this.machine.makeNamesDurable(moment),
    });
  }

  /** Does a call. */
  async do<T>({ kind, begin, work, fail }: Call<T>): Promise<T> {
    this.#checkRuns();
    const call = ++this.#calls;
    if (kind === "sync") this.#syncs++;
    begin?.();
    await this.#hooks.before(kind);
    this.#crashAt(call, work);
    if (this.#failsAt(call, kind)) {
      fail?.();
      throw kind === "sync" ? ioError("EIO", "fsync") : ioError("ENOSPC", "write");
    }
    const value = work();
    await this.#hooks.after(kind);
    this.#checkRuns();
    return value;
  }

  #open(name: string, mode: OpenMode): DiskFile {
    if (mode === "create") {
      if (this.machine.files.has(name)) throw ioError("EEXIST", "open");
      const created = new SimulatedFile();
      this.machine.changeNames((names) => {
        names.set(name, created);
      });
    }
    const file = this.#find(name);
    this.#openFiles++;
    return new OpenFile(this, file, () => this.#openFiles--);
  }

  #find(name: string): SimulatedFile {
    const file = this.machine.files.get(name);
    if (file === undefined) throw ioError("ENOENT", "open");
    return file;
  }

  #crashAt(call: number, work: () => unknown): void {
    if (this.fault?.kind === "crash" && this.fault.call === call && !this.#hasStopped) {
      if (this.machine.chance.oneIn(2)) work();
      this.#hasStopped = true;
    }
    this.#checkRuns();
  }

  #failsAt(call: number, kind: CallKind): boolean {
    const { fault } = this;
    if (fault === undefined || call < fault.call) return false;
    const fails =
      (fault.kind === "no-space" && kind === "room") ||
      (fault.kind === "failed-sync" && kind === "sync");
    if (fails) {
      this.fault = undefined;
      fault.onHit?.();
    }
    return fails;
  }

  #checkRuns(): void {
    if (this.#hasStopped) throw ioError("ESTOPPED", "any");
  }

  /** Lets other calls take effect in between. */
  async #turns(): Promise<void> {
    for (let turns = this.machine.chance.below(3); turns > 0; turns--) await undefined;
  }
}

class OpenFile implements DiskFile {
  readonly #disk: SimulatedDisk;
  readonly #file: SimulatedFile;
  readonly #onClose: () => void;
  #isClosed = false;

  constructor(disk: SimulatedDisk, file: SimulatedFile, onClose: () => void) {
    this.#disk = disk;
    this.#file = file;
    this.#onClose = onClose;
  }

  size(): Promise<number> {
    return this.#do({ kind: "plain", work: () => this.#file.sizeBytes });
  }

  read(target: Uint8Array, offset: number): Promise<number> {
    return this.#do({ kind: "plain", work: () => this.#file.read(target, offset) });
  }

  write(bytes: Uint8Array, offset: number): Promise<void> {
    const { chance } = this.#disk.machine;
    const fail = (): void => {
      const sectors = chance.below(Math.floor(bytes.length / SECTOR_BYTES) + 1);
      if (sectors > 0) this.#file.write(bytes.subarray(0, sectors * SECTOR_BYTES), offset);
    };
    return this.#do({ kind: "room", work: () => this.#file.write(bytes, offset), fail });
  }

  truncate(sizeBytes: number): Promise<void> {
    return this.#do({ kind: "plain", work: () => this.#file.truncate(sizeBytes) });
  }

  sync(): Promise<void> {
    let moment = 0;
    return this.#do({
      kind: "sync",
      begin: () => {
        moment = this.#file.time;
      },
      work: () => this.#file.makeDurable(moment),
      fail: () => this.#file.failSync(this.#disk.machine.chance),
    });
  }

  close(): Promise<void> {
    if (this.#isClosed) throw new Error("A file is closed once.");
    this.#isClosed = true;
    this.#onClose();
    return Promise.resolve();
  }

  #do<T>(call: Call<T>): Promise<T> {
    if (this.#isClosed) throw new Error("A file is not used after it was closed.");
    return this.#disk.do(call);
  }
}
