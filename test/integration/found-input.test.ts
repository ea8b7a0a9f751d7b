/**
 * Which files a run reads, under which names the job sees them, and what the run reports about the
 * others. The tests call the real command line through a shell, which can pass any bytes.
 */

import { linkSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import type { JobStarted } from "sheaf";
import { describe, expect, test } from "vitest";
import { packageFacts } from "../../src/base/package-facts.ts";
import { zipFile } from "../support/zip-file.ts";
import { Command, type Ended } from "./support/command.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";

const LINES_OF_FILES = jobFile({
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map: ({ path }, _line, emit) => emit(path, 1),
  combine: sum,
  reduce: sum,`,
});

/** Runs the job on inputs that are written as in a shell command. */
async function run(folder: RunFolder, inputs: string): Promise<Ended & { readonly text: string }> {
  const output = folder.freshOutput();
  const command = `exec "$0" ${packageFacts().root}/bin/sheaf run job.ts ${inputs} -o ${output}`;
  const program = ["sh", "-c", command, process.execPath];
  const ended = await new Command(folder.path, [], false, process.env, program).ended();
  const text =
    ended.code === 0 ? folder.read(`${output.slice(folder.path.length)}/part-00000`) : "";
  return { ...ended, text };
}

describe("the inputs of a run", () => {
  test("have the same names whether the shell or Sheaf resolves a pattern", async () => {
    using folder = new RunFolder({
      "job.ts": LINES_OF_FILES,
      "logs/web1/access.log": "a\nb\n",
      "logs/web2/access.log": "c\n",
    });
    const quoted = await run(folder, "'logs/*/access.log'");
    expect(quoted.text).toBe("web1/access.log\t2\nweb2/access.log\t1\n");
    expect((await run(folder, "logs/*/access.log")).text).toBe(quoted.text);
    expect((await run(folder, "logs/web1 logs/web2")).text).toBe(quoted.text);
    expect((await run(folder, "logs/web1/access.log")).text).toBe("access.log\t2\n");
  });

  test("may be files in an archive, and those that are not read are named", async () => {
    const names = ["README", "a.txt", "b.txt", "__MACOSX/._a.txt", "__MACOSX/._b.txt"];
    using folder = new RunFolder({ "job.ts": LINES_OF_FILES });
    writeFileSync(folder.at("x.zip"), zipFile(names.map((name) => ({ name, content: "1" }))));
    const all = await run(folder, "x.zip");
    expect(all.stderr).toContain("not read in archives: 1 hidden (x.zip/__MACOSX)");
    const inline = await run(folder, "x.zip --inline");
    expect(inline.stderr).toContain("not read in archives: 1 hidden (x.zip/__MACOSX)");
    const some = await run(folder, "x.zip/b.txt 'x.zip/a*'");
    expect(some.text).toBe("x.zip/a.txt\t1\nx.zip/b.txt\t1\n");
    expect(some.stderr).not.toContain("warning");
  });

  test("that are not read are reported as text and as JSON", async () => {
    using folder = new RunFolder({
      "job.ts": LINES_OF_FILES,
      "logs/app.log.1": "a\n",
      "logs/_SUCCESS": "",
      "logs/2024_$folder$": "",
      "logs/.git/config": "x\n",
    });
    symlinkSync("app.log.1", folder.at("logs/app.log"));
    linkSync(folder.at("logs/app.log.1"), folder.at("logs/newest"));
    const { text, stderr } = await run(folder, "logs");
    expect(text).toBe("app.log.1\t1\n");
    expect(stderr).toMatch(/^not read: 3 hidden, 2 links \(.*, .*, .*, \.\.\.\)$/m);
    const { stdout } = await run(folder, "logs --json");
    const events = stdout.split("\n", 1).map((line) => JSON.parse(line) as JobStarted);
    expect(events[0]).toMatchObject({ type: "job-started", files: 1 });
    expect(events[0]!.leftOut).toMatchObject({ hidden: 3, links: 2 });
    expect(events[0]!.leftOut!.examples.length).toBe(3);
    const whole = await run(folder, "logs/app.log.1 --json");
    expect(JSON.parse(whole.stdout.split("\n", 1)[0]!)).not.toHaveProperty("leftOut");
  });
});

// Other systems have no such names.
describe.runIf(process.platform === "linux")("inputs whose names are not UTF-8", () => {
  function latin1Folder(): RunFolder {
    const folder = new RunFolder({ "job.ts": LINES_OF_FILES, "in/a.txt": "a\n" });
    for (const name of ["in/gr\xfc\xdfe.txt", "in/gr\xf6\xdfe.txt", "\xe9t\xe9/b.txt"]) {
      const path = Buffer.from(`/${name}`, "latin1");
      const at = (bytes: Buffer) => Buffer.concat([Buffer.from(folder.path), bytes]);
      mkdirSync(at(path.subarray(0, path.lastIndexOf("/"))), { recursive: true });
      writeFileSync(at(path), "a\n");
    }
    return folder;
  }

  test("are read, in folders and named by their bytes", async () => {
    using folder = latin1Folder();
    const all = "a.txt\t1\ngr%F6%DFe.txt\t1\ngr%FC%DFe.txt\t1\n";
    expect((await run(folder, "in")).text).toBe(all);
    expect((await run(folder, "in/*")).text).toBe(all);
    // In octal, which the printf of every shell supports.
    expect((await run(folder, `"$(printf 'in/gr\\374\\337e.txt')"`)).text).toBe(
      "gr%FC%DFe.txt\t1\n",
    );
    expect((await run(folder, `"$(printf '\\351t\\351')"`)).text).toBe("b.txt\t1\n");
  });

  test("are not overwritten by an output", async () => {
    using folder = latin1Folder();
    const inputs = `"$(printf 'in/gr\\374\\337e.txt')" -o in --overwrite`;
    const command = `exec "$0" ${packageFacts().root}/bin/sheaf run job.ts ${inputs}`;
    const program = ["sh", "-c", command, process.execPath];
    const { code, stderr } = await new Command(folder.path, [], false, undefined, program).ended();
    expect(code).toBe(2);
    expect(stderr).toContain("which would be lost");
    expect(readdirSync(folder.at("in")).length).toBe(3);
  });
});
