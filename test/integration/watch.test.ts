/** `sheaf run --watch`, as a process beside which files change. */

import { mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import { Command, sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const JOB = `import { from, text } from "sheaf";
import { mark } from "./lib/all.ts";
export default from(text()).map((line) => ({ line: mark(line) }));`;
const marking = (body: string) =>
  `import * as fs from "node:fs";\nexport const mark = (line: string) => { ${body} };`;
const FILES = {
  "job.ts": JOB,
  "lib/all.ts": 'export * from "./mark.ts";',
  "lib/mark.ts": marking("return line;"),
  "in/a.txt": "a\n",
};

class Watching extends Command {
  readonly #folder: RunFolder;
  #seen = 0;

  constructor(folder: RunFolder, words: string) {
    super(folder.path, ["run", "job.ts", ...words.split(" "), "--work-dir", "work", "--watch"]);
    this.#folder = folder;
    onTestFinished(() => void this.process.kill());
  }

  /** Replaces a file in one step, as many editors do. */
  save(name: string, text: string): void {
    this.#folder.write(".new", text);
    renameSync(this.#folder.at(".new"), this.#folder.at(name));
  }

  /** Waits until it watches again, and returns what it has said until then. */
  async next(): Promise<string> {
    await expect
      .poll(() => (this.hasEnded ? "Ctrl-C ends it." : this.stderr.slice(this.#seen)))
      .toContain("Ctrl-C ends it.");
    expect(this.hasEnded, this.stderr).toBe(false);
    const end = this.stderr.indexOf("Ctrl-C ends it.", this.#seen);
    const said = this.stderr.slice(this.#seen, end);
    this.#seen = end + 1;
    return said;
  }
}

describe("sheaf run --watch", () => {
  test("follows inputs and imports, goes on after errors, and leaves only the output", async () => {
    using folder = new RunFolder(FILES);
    const watch = new Watching(folder, "in/*.txt -o in/out.csv");
    await watch.next();
    await watch.shows("line\na\n");

    watch.save("in/b.txt", "b\n");
    expect(await watch.next()).toMatch(/because in.b\.txt is new\./);
    expect(folder.read("in/out.csv")).toBe("line\na\nb\n");

    watch.save("lib/all.ts", 'export * from "../other/mark.ts";');
    expect(await watch.next()).toMatch(/because lib.all\.ts has changed.*Could not resolve/s);
    folder.write("made/mark.ts", marking("return line + line;"));
    renameSync(folder.at("made"), folder.at("other"));
    expect(await watch.next()).toMatch(/because other.mark\.ts is new/);
    expect(folder.read("in/out.csv")).toBe("line\naa\nbb\n");

    watch.save("job.ts", `${JOB}\n// A comment.`);
    expect(await watch.next()).toMatch(/because job\.ts has changed.*from the cache/s);

    watch.save("in/out.csv", "mine\n");
    rmSync(folder.at("in/b.txt"));
    expect(await watch.next()).toMatch(/b\.txt was removed.*--overwrite/s);
    expect(folder.read("in/out.csv")).toBe("mine\n");
    rmSync(folder.at("in/out.csv"));
    expect(await watch.next()).toContain("because in/out.csv was removed");
    expect(folder.read("in/out.csv")).toBe("line\naa\n");

    watch.process.kill("SIGINT");
    expect((await watch.ended()).code).toBe(130);
    expect(readdirSync(folder.at("work"))).toEqual([]);
  });

  test("sees changes during a run, and cancels it for new code or Ctrl-C", async () => {
    using folder = new RunFolder(FILES);
    const at = (name: string) => JSON.stringify(folder.at(name));
    const waits = (name: string) =>
      marking(`fs.writeFileSync(${at(name)}, "");
        const cell = new Int32Array(new SharedArrayBuffer(4));
        while (!fs.existsSync(${at(`${name}-gate`)})) Atomics.wait(cell, 0, 0, 5);
        return line;`);
    const begun = (name: string) => expect.poll(() => folder.has(name)).toBe(true);
    folder.write("lib/mark.ts", waits("first"));
    const watch = new Watching(folder, "in -o out.parquet");
    await begun("first");
    watch.save("lib/mark.ts", waits("second"));
    await begun("second");
    watch.save("in/b.txt", "b\n");
    folder.write("second-gate", "");
    await watch.shows('{"line":"a"}\n{"line":"a"}\n{"line":"b"}\n');

    watch.save("lib/mark.ts", waits("third"));
    await begun("third");
    watch.process.kill("SIGINT");
    expect((await watch.ended()).code).toBe(130);
    expect(readdirSync(folder.at("work"))).toEqual([]);
  });

  test.each([
    ["out.csv", "out.csv"],
    ["out", "out/notes.txt"],
  ])("keeps an output that is changed during a run: %s", async (output, edited) => {
    using folder = new RunFolder(FILES);
    const waits = `if (line === "b") fs.writeFileSync("begun", "");
      const cell = new Int32Array(new SharedArrayBuffer(4));
      while (line === "b" && !fs.existsSync("gate")) Atomics.wait(cell, 0, 0, 5);
      return line;`;
    folder.write("lib/mark.ts", marking(waits));
    const watch = new Watching(folder, `in -o ${output}`);
    await watch.next();
    watch.save("in/c.txt", "c\n");
    expect(await watch.next()).toContain("done in");
    watch.save("in/b.txt", "b\n");
    await expect.poll(() => folder.has("begun")).toBe(true);
    watch.save(edited, "mine\n");
    folder.write("gate", "");
    expect(await watch.next()).toContain(`The output ${output} was changed during the run`);
    expect(folder.read(edited)).toBe("mine\n");
  });

  test("follows the files that a job reads, and not its output among them", async () => {
    const reads = `const beside = fs.readFileSync(new URL("./end", import.meta.url), "utf8");
      return fs.readFileSync("data/start", "utf8") + line + beside;`;
    const files = { "lib/mark.ts": marking(reads), "lib/end": ">", "data/start": "<" };
    using folder = new RunFolder({ ...FILES, ...files });
    const watch = new Watching(folder, "in --file data -o data/out.csv");
    await watch.next();
    watch.save("lib/end", "]");
    expect(await watch.next()).toMatch(/because lib.end has changed\./);
    expect(folder.read("data/out.csv")).toBe("line\n<a]\n");
    watch.save("data/start", "[");
    expect(await watch.next()).toMatch(/because data.start has changed\./);
    expect(folder.read("data/out.csv")).toBe("line\n[a]\n");
    watch.process.kill("SIGTERM");
    expect((await watch.ended()).code).toBe(143);
  });

  test("follows a file with a computed name, also a missing one, and none that the job writes", async () => {
    const reads = `fs.writeFileSync("calls", fs.readFileSync("calls") + "x");
      return fs.readFileSync(line + ".table", "utf8");`;
    using folder = new RunFolder({ ...FILES, "lib/mark.ts": marking(reads), calls: "" });
    const watch = new Watching(folder, "in -o out.csv --max-attempts 1");
    expect(await watch.next()).toContain("ENOENT");
    for (const value of ["one", "two"]) {
      watch.save("a.table", value);
      expect(await watch.next()).toMatch(/because a\.table (is new|has changed)\./);
      expect(folder.read("out.csv")).toBe(`line\n${value}\n`);
    }
  });

  test("follows the file of process.loadEnvFile()", async () => {
    const lib = `if (!process.env.MARK) process.loadEnvFile();${marking("return process.env.MARK;")}`;
    using folder = new RunFolder({ ...FILES, "lib/mark.ts": lib, ".env": "MARK=one" });
    const watch = new Watching(folder, "in -o out.csv");
    await watch.next();
    watch.save(".env", "MARK=two");
    expect(await watch.next()).toContain("because .env has changed");
    expect(folder.read("out.csv")).toBe("line\ntwo\n");
  });

  test("takes no stale result after a change in a folder beside a source", async () => {
    const reads = `return line + fs.readdirSync(new URL("./ends", import.meta.url)).join("");`;
    using folder = new RunFolder({ ...FILES, "lib/mark.ts": marking(reads), "lib/ends/1": "" });
    const watch = new Watching(folder, "in -o out.csv");
    await watch.next();
    watch.save("lib/ends/2", "");
    await watch.next();
    expect(folder.read("out.csv")).toBe("line\na12\n");
    mkdirSync(folder.at("lib/ends/3"));
    expect(await watch.next()).toMatch(/because lib.ends.3 is new/);
    expect(folder.read("out.csv")).toBe("line\na123\n");
    watch.process.kill("SIGTERM");
    await watch.ended();
  });

  test("does not run again for the folders that a run makes", async () => {
    const makes = `fs.readdirSync("."); fs.mkdtempSync("made-"); return line;`;
    using folder = new RunFolder({ ...FILES, "lib/mark.ts": marking(makes), "in/a.txt": "a\nb\n" });
    const watch = new Watching(folder, "in -o new/out.csv");
    await watch.next();
    watch.save("in/b.txt", "c\n");
    expect(await watch.next()).toMatch(/because in.b\.txt is new\./);
  });

  test.each([
    ["run job.ts - -o out", "cannot read standard input again"],
    ["run job.ts in -o out --on spark", "cannot be used with option '--on"],
    ["eval rows in", "Unknown option '--watch'"],
  ])("refuses %s", async (words, message) => {
    using folder = new RunFolder(FILES);
    const { code, stderr } = await sheaf(folder.path, ...words.split(" "), "--watch");
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});
