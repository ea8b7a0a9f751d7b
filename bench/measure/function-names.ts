/**
 * Finds the JavaScript function at an address, in the list that V8 writes for `perf`. V8 reuses the
 * addresses of code that it has freed, and `perf` may then pick the old function. Here the latest
 * one wins.
 */

import { existsSync, readFileSync, rmSync } from "node:fs";

/** Code begins at a multiple of this. */
const ALIGNMENT_BYTES = 32;

export class FunctionNames {
  /** The name of the function in each aligned piece of memory. */
  readonly #names = new Map<number, string>();

  constructor(pid: number) {
    const lines = existsSync(fileOf(pid)) ? readFileSync(fileOf(pid), "utf8").split("\n") : [];
    for (const line of lines) {
      const [, address, bytes, name] = /^(?:0x)?([\da-f]+) ([\da-f]+) (.*)/.exec(line) ?? [];
      if (name === undefined) continue;
      const start = Number.parseInt(address!, 16);
      const end = start + Number.parseInt(bytes!, 16);
      for (let at = start; at < end; at += ALIGNMENT_BYTES) this.#names.set(pieceOf(at), name);
    }
  }

  /** Undefined for an address in native code. */
  at(address: number): string | undefined {
    return this.#names.get(pieceOf(address));
  }
}

/** Removes the list of a process. */
export function removeNames(pid: number): void {
  rmSync(fileOf(pid), { force: true });
}

function pieceOf(address: number): number {
  return Math.floor(address / ALIGNMENT_BYTES);
}

function fileOf(pid: number): string {
  return `/tmp/perf-${pid}.map`;
}
