/**
 * A dataset with two branches that run at the same time, a side, a sort, a repeat and a resource.
 * Its third round waits at a gate. It notes in a file each call of some functions, and each opening
 * and closing of the resource.
 */

import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { sheaf } from "../../integration/support/command.ts";
import type { RunFolder } from "../../integration/support/run-folder.ts";
import { partsIn } from "../../spark/support/spark-run.ts";

export class GatedGraph {
  readonly file = "graph.ts";
  /** Flags that every run of it needs for the same parts. */
  readonly flags = ["-R", "2", "--map-tasks", "2"];
  readonly #folder: RunFolder;

  constructor(folder: RunFolder) {
    this.#folder = folder;
    folder.write("graph-notes", "");
    folder.write(
      this.file,
      `import { appendFileSync, existsSync } from "node:fs";
import { from, resource, text } from "sheaf";
const note = (what) => appendFileSync(${JSON.stringify(folder.at("graph-notes"))}, what + "\\n");
const cell = new Int32Array(new SharedArrayBuffer(4));
const timer = resource(
  () => (note("opened"), setInterval(() => {}, 1000)),
  (it) => (note("closed"), clearInterval(it)),
);
const lengths = from([1, 2, 3]).groupBy((n) => ({ odd: n % 2 })).count();
export default from(text())
  .flatMap((line) => line.split(" "))
  .groupBy((word) => ({ word }))
  .aggregate((of) => ({ n: of.count() }))
  .map(({ word, n }) => ({ word, n, round: 0 }))
  .repeat(
    (before) =>
      before
        .using({ timer, lengths: lengths.asArray() })
        .map(({ word, n, round }, { lengths }) => {
          if (word === "the") note("round " + (round + 1));
          while (word === "the" && round === 2 && !existsSync(${JSON.stringify(folder.at("graph-gate"))})) Atomics.wait(cell, 0, 0, 5);
          return { word, n: n + lengths.length, round: round + 1 };
        })
        .distinct("word"),
    { times: 4 },
  )
  .sortBy("word");
`,
    );
  }

  notes(wanted: string): number {
    const lines = readFileSync(this.#folder.at("graph-notes"), "utf8").split("\n");
    return lines.filter((line) => line === wanted).length;
  }

  async reached(): Promise<void> {
    await expect.poll(() => this.notes("round 3")).toBeGreaterThan(0);
  }

  open(): void {
    this.#folder.write("graph-gate", "");
  }

  /** Waits until each resource that was opened is closed. */
  async closed(): Promise<void> {
    expect(this.notes("opened")).toBeGreaterThan(0);
    await expect.poll(() => this.notes("closed")).toBe(this.notes("opened"));
  }

  /** The parts of a run on this machine, in latin1. Call it after `open`. */
  async expected(): Promise<string[]> {
    const output = this.#folder.freshOutput();
    const words = ["run", this.file, "in", "-o", output, "--slots", "1", ...this.flags];
    const { code, stderr } = await sheaf(this.#folder.path, ...words);
    expect(code, stderr).toBe(0);
    expect(stderr).not.toContain("warning");
    return partsIn(output);
  }
}
