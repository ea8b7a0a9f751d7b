/**
 * The memory of a slot (a thread that runs task attempts). It is one buffer, which JavaScript and
 * the WebAssembly kernels both use:
 *
 *     [scratch | block of input | arena: records, a table, or runs | room for merging | groups]
 *
 * The arena and the room for merging together have the size of `--memory`. The tables of a
 * dataset's groups take half of that more, and 256 MiB at most. The whole buffer is
 * allocated at once, but the system provides pages only when they are written. So a small job uses
 * little memory, and nothing has to be moved in order to grow.
 *
 * It is a WebAssembly memory, which the kernels (`assembly/`) share. Such a memory reserves 10 GB
 * of address space. Where the system refuses that, the slot gets plain memory of the same layout,
 * and JavaScript does the work of the kernels.
 *
 * The buffer is a `SharedArrayBuffer`, although no other thread uses it. V8 counts other buffers as
 * external memory, and would start a garbage collection at once for one of this size.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import process from "node:process";
import { SheafError } from "../base/error.ts";
import { INPUT_BLOCK_BYTES } from "../base/limits.ts";
import { sizeInWords } from "../base/wording/size.ts";
import { SCRATCH_BYTES } from "./scratch.ts";
import { type WebAssemblyMemory, webAssembly } from "./web-assembly.ts";

const PAGE_BYTES = 2 ** 16;
/** The arena is this many times as large as the room for merging. */
const ARENA_SHARES = 7;
/** The minimum size, so that attempts with different small budgets can reuse the same memory. */
const PAGES_MIN = 1024;
/** The room for groups at a `--memory` of 512 MiB and more. */
const GROUPS_BYTES_MAX = 256 * 2 ** 20;
const PACED_GROUPS_BYTES_MAX = 16 * 2 ** 20;
/** The alignment of the arena's size. */
const ALIGNMENT_BYTES = 16;
/** Kernels load up to 64 bytes at once, so they may read past the end of their data. */
export const READ_BEYOND_BYTES = 64;

/** Where the block of input begins. `scratch.ts` divides the scratch area before it. */
const BLOCK_OFFSET = SCRATCH_BYTES;
/** Where the arena begins: after the block, and a margin for kernels that read past its end. */
const ARENA_OFFSET = BLOCK_OFFSET + INPUT_BLOCK_BYTES + PAGE_BYTES;
/** Node cannot write strings into a buffer of 2 GiB or more, so a larger budget is reduced. */
const MEMORY_BYTES_MAX = 2 ** 31 - 4 * PAGE_BYTES;
const ARENA_BYTES_MAX =
  ((MEMORY_BYTES_MAX - ARENA_OFFSET - GROUPS_BYTES_MAX) / (ARENA_SHARES + 1)) * ARENA_SHARES;

/** A part of a slot's memory, from `start` to `end` of its buffer. */
export interface MemoryArea {
  readonly memory: SlotMemory;
  readonly start: number;
  readonly end: number;
}

/** A compiled kernel, as `npm run kernels` writes it into `generated/`. */
export interface KernelCode {
  readonly name: string;
  readonly base64: string;
}

/** The modules that this thread has compiled. */
const modules = new Map<string, object>();

export class SlotMemory {
  /** The size of the arena. */
  readonly lengthBytes: number;
  /** The requested size of the arena; `lengthBytes` may be less. */
  readonly wantedBytes: number;
  /** Where the arena begins in `buffer`. */
  readonly arenaOffset: number = ARENA_OFFSET;
  #buffer: SharedArrayBuffer | undefined;
  #memory: WebAssemblyMemory | undefined;
  #instances = new Map<string, object>();
  #former: SlotMemory | undefined;
  #block: Buffer | undefined;
  #scratch: Buffer | undefined;
  /** Whether a reader uses the block of input. */
  isBlockLent = false;
  /** Set in the caller's thread, where tables stay small, because emptying one cannot pause. */
  readonly isPaced: boolean = lenderNow() !== ofThread;
  readonly isSwitchedOff: boolean = isSwitchedOff();

  /**
   * `former` is a memory that nobody uses any more: its pages are reused if its size is suitable.
   */
  constructor(bytes: number, former?: SlotMemory) {
    this.wantedBytes = bytes;
    this.#former = former;
    const whole = Math.min(bytes, ARENA_BYTES_MAX);
    this.lengthBytes = whole - (whole % ALIGNMENT_BYTES);
  }

  /** All of the memory, the scratch and the block of input included. */
  get buffer(): SharedArrayBuffer {
    this.#buffer ??= this.#allocate();
    return this.#buffer;
  }

  /**
   * The room after the arena, in which runs are merged while the arena holds records. The two
   * together have the size of `--memory`, unless the arena is reduced.
   */
  get mergeRoom(): MemoryArea {
    const start = ARENA_OFFSET + this.lengthBytes;
    return { memory: this, start, end: start + this.#mergeBytes };
  }

  /** The room for the tables of groups, which only kernels use. It may be empty. */
  get groupsRoom(): MemoryArea {
    const start = Math.ceil((this.mergeRoom.end + READ_BEYOND_BYTES) / PAGE_BYTES) * PAGE_BYTES;
    const wanted = Math.min(
      this.isPaced ? PACED_GROUPS_BYTES_MAX : GROUPS_BYTES_MAX,
      (this.lengthBytes + this.#mergeBytes) / 2,
    );
    return { memory: this, start, end: start + Math.floor(wanted / PAGE_BYTES) * PAGE_BYTES };
  }

  get #mergeBytes(): number {
    return Math.floor(this.lengthBytes / ARENA_SHARES);
  }

  /** The arena as bytes. */
  get bytes(): Buffer {
    return Buffer.from(this.buffer, ARENA_OFFSET, this.lengthBytes);
  }

  /** The arena as 32-bit numbers. */
  get words(): Int32Array {
    return new Int32Array(this.buffer, ARENA_OFFSET, this.lengthBytes / 4);
  }

  /** The arena as 64-bit numbers. */
  get numbers(): Float64Array {
    return new Float64Array(this.buffer, ARENA_OFFSET, this.lengthBytes / 8);
  }

  /** The block of input: always the same object, so callers can recognize it with `===`. */
  get block(): Buffer {
    this.#block ??= Buffer.from(this.buffer, BLOCK_OFFSET, INPUT_BLOCK_BYTES);
    return this.#block;
  }

  /** The scratch area: always the same object, so callers can recognize it with `===`. */
  get scratch(): Buffer {
    this.#scratch ??= Buffer.from(this.buffer, 0, SCRATCH_BYTES);
    return this.#scratch;
  }

  /**
   * Returns the exports of a kernel, instantiated on this memory; undefined if this is not a
   * WebAssembly memory, so that the caller must fall back to JavaScript. A kernel takes addresses,
   * which are offsets in `buffer`.
   */
  kernel<Functions extends object>(code: KernelCode): Functions | undefined {
    // This allocates the memory, unless it exists.
    void this.buffer;
    if (this.#memory === undefined) return undefined;
    let instance = this.#instances.get(code.name);
    if (instance === undefined) {
      let module = modules.get(code.name);
      if (module === undefined) {
        module = new webAssembly.Module(Buffer.from(code.base64, "base64"));
        modules.set(code.name, module);
      }
      const env = { memory: this.#memory, abort };
      instance = new webAssembly.Instance(module, { env }).exports;
      this.#instances.set(code.name, instance);
    }
    return instance as Functions;
  }

  /** Whether the memory can be reused: it has at least this many pages, but not many more. */
  #fits(pages: number): boolean {
    // A pending read could still write into the block.
    if (this.#memory === undefined || this.isBlockLent) return false;
    const own = this.#memory.buffer.byteLength / PAGE_BYTES;
    return own >= pages && own <= Math.max(PAGES_MIN, 2 * pages);
  }

  #allocate(): SharedArrayBuffer {
    const pages = Math.ceil((this.mergeRoom.end + READ_BEYOND_BYTES) / PAGE_BYTES);
    if (!this.isSwitchedOff) {
      const former = this.#former;
      const all = this.groupsRoom.end / PAGE_BYTES + 1;
      this.#former = undefined;
      if (former instanceof SlotMemory && former.#fits(all)) {
        this.#memory = former.#memory!;
        this.#instances = former.#instances;
        return this.#memory.buffer;
      }
      try {
        this.#memory = newMemory(Math.max(all, PAGES_MIN));
        return this.#memory.buffer;
      } catch {
        // There is not enough address space.
      }
    }
    try {
      return new SharedArrayBuffer(pages * PAGE_BYTES);
    } catch (error) {
      throw new SheafError(
        "USAGE",
        `Cannot set aside ${sizeInWords(this.wantedBytes)} of memory for a slot: the operating ` +
          "system refuses. Give each slot less (--memory), or run fewer slots (--slots).",
        { data: { memoryBytes: this.wantedBytes }, cause: error },
      );
    }
  }
}

/** V8 counts the initial size as external memory, but not what a shared memory grows by. */
function newMemory(pages: number): WebAssemblyMemory {
  const memory = new webAssembly.Memory({ initial: 1, maximum: pages, shared: true });
  memory.grow(pages - 1);
  return memory;
}

/** Tests set SHEAF_KERNELS=off to run everything on the plain path, in JavaScript. */
export function isSwitchedOff(): boolean {
  return process.env.SHEAF_KERNELS === "off";
}

function abort(): never {
  throw new Error("A kernel has aborted.");
}

/** Lends one memory to attempts that run one after another. */
interface Lender {
  /** The memory of the last attempt. */
  memory: SlotMemory | undefined;
  /** Whether no attempt uses it now. */
  isIdle: boolean;
}

const ofThread: Lender = { memory: undefined, isIdle: true };
const ofAttempt = new AsyncLocalStorage<{ lender: Lender }>();
let attemptsWithOwn = 0;
/** The next attempt reuses it, unless the garbage collector has freed it. */
let spare: WeakRef<Lender> | undefined;

function lenderNow(): Lender {
  return attemptsWithOwn === 0 ? ofThread : (ofAttempt.getStore()?.lender ?? ofThread);
}

/** Runs an attempt that shares its thread with others. None of them can see its memory. */
export async function withOwnMemory<T>(attempt: () => Promise<T>): Promise<T> {
  const own = { lender: spare?.deref() ?? { memory: undefined, isIdle: true } };
  spare = undefined;
  attemptsWithOwn++;
  try {
    return await ofAttempt.run(own, attempt);
  } finally {
    spare = new WeakRef(own.lender);
    // A timer or a socket that the job has started still has this context.
    own.lender = ofThread;
    // While it is enabled, every promise of the process costs more.
    if (--attemptsWithOwn === 0) ofAttempt.disable();
  }
}

/**
 * Lends memory to one attempt. A slot runs one attempt after another, so each reuses the
 * memory of the previous one. With new memory, the budget could be used twice until the garbage
 * collector frees the old one.
 */
export function borrowSlotMemory(bytes: number): SlotMemory {
  const lender = lenderNow();
  if (!lender.isIdle) lender.memory = new SlotMemory(bytes);
  else if (lender.memory?.wantedBytes !== bytes || lender.memory.isSwitchedOff !== isSwitchedOff())
    lender.memory = new SlotMemory(bytes, lender.memory);
  lender.isIdle = false;
  return lender.memory;
}

/** Takes back the memory of an attempt that has ended. */
export function returnSlotMemory(memory: SlotMemory): void {
  const lender = lenderNow();
  if (memory === lender.memory) lender.isIdle = true;
}

/** The memory of the running attempt. */
export function currentSlotMemory(): SlotMemory | undefined {
  const lender = lenderNow();
  return lender.isIdle ? undefined : lender.memory;
}

/** One object for each memory, such as the wrapper of a kernel that keeps its state there. */
export class PerMemory<T> {
  readonly #make: (memory: SlotMemory) => T | undefined;
  readonly #made = new WeakMap<SlotMemory, T | undefined>();
  #memory: SlotMemory | undefined;
  #last: T | undefined;

  constructor(make: (memory: SlotMemory) => T | undefined) {
    this.#make = make;
  }

  of(memory: SlotMemory | undefined): T | undefined {
    if (memory === undefined) return undefined;
    if (memory !== this.#memory) {
      if (!this.#made.has(memory)) this.#made.set(memory, this.#make(memory));
      this.#memory = memory;
      this.#last = this.#made.get(memory);
    }
    return this.#last;
  }
}

/** The memory of the running attempt, if these bytes are in it. */
export function memoryOf(bytes: Uint8Array): SlotMemory | undefined {
  const memory = currentSlotMemory();
  return memory?.buffer === bytes.buffer ? memory : undefined;
}

/** The room for merging in the memory of the running attempt, if it has one. */
export function mergeRoom(): MemoryArea | undefined {
  return currentSlotMemory()?.mergeRoom;
}

/** The block of input in the memory of the running attempt, unless a reader uses it. */
export function borrowInputBlock(): Buffer | undefined {
  const current = currentSlotMemory();
  if (current === undefined || current.isBlockLent) return undefined;
  current.isBlockLent = true;
  return current.block;
}

/** Takes back a block that no reader uses any more; false if it is not in the memory of a slot. */
export function returnInputBlock(block: Buffer): boolean {
  const current = lenderNow().memory;
  if (block === current?.block) current.isBlockLent = false;
  return block.buffer instanceof SharedArrayBuffer;
}
