/**
 * `run()` as a program calls it: the ways to name a job, several runs at the same time, and the
 * result.
 */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runInThisContext } from "node:vm";
import { type Job, type JobResult, run, SheafError } from "sheaf";
import { testJob } from "sheaf/testing";
import { describe, expect, test } from "vitest";
import { verifyOutput } from "../../src/files/commit/verify-output.ts";
import wordLengths from "./jobs/word-lengths.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";

const URL_OF_JOB = new URL("./jobs/word-lengths.ts", import.meta.url);
const JOBS = join(import.meta.dirname, "jobs");
const TEXT = "one three five\nseven nine eleven\n".repeat(200);
const EXPECTED = "3\t200\n4\t400\n5\t400\n6\t200\n";

function textOf({ output, parts }: JobResult): string {
  expect(verifyOutput(output).problems).toEqual([]);
  return parts.map(({ name }) => readFileSync(join(output, name), "utf8")).join("");
}

describe("run() without an output", () => {
  test.each([{}, { inline: true }])("returns the results as values, with %j", async (how) => {
    using folder = new RunFolder({ "in/text.txt": TEXT });
    const options = { inputs: [folder.at("in")], workDirectory: folder.at("work"), partitions: 2 };
    const result = await run(wordLengths, { ...options, ...how });
    const found: [number, number][] = [];
    for await (const record of result.records()) found.push(record);
    expect(found.toSorted(([a], [b]) => a - b)).toEqual([
      [3, 200],
      [4, 400],
      [5, 400],
      [6, 200],
    ]);
    expect(readdirSync(folder.at("work"))).toEqual([]);
    expect(() => result.records()).toThrow("can be read only once");
  });

  test("runs a file whose dataset names its own input", async () => {
    using folder = new RunFolder({
      "in.txt": "a\nb\n",
      "job.ts":
        'import { from, text } from "sheaf"; export default from(text(), { path: "in.txt" });',
    });
    const found: unknown[] = [];
    for await (const line of (await run("job.ts", { cwd: folder.path })).records())
      found.push(line);
    expect(found).toEqual(["a", "b"]);
  });

  test("leaves no files if the job fails, or if reading stops early", async () => {
    using folder = new RunFolder({ "in/text.txt": TEXT });
    const options = { inputs: [folder.at("in")], workDirectory: folder.at("work") };
    for await (const [length] of (await run(wordLengths, options)).records()) {
      expect(length).toBe(3);
      break;
    }
    await expect(run(wordLengths, { ...options, inputs: ["nothing"] })).rejects.toThrow(SheafError);
    expect(readdirSync(folder.at("work"))).toEqual([]);
  });
});

describe("run()", () => {
  test.each<[string, Parameters<typeof run>[0]]>([
    ["a path", fileURLToPath(URL_OF_JOB)],
    ["a URL", URL_OF_JOB],
    ["the job itself", wordLengths],
  ])("takes %s", async (_what, job) => {
    using folder = new RunFolder({ "in/text.txt": TEXT });
    const output = folder.freshOutput();
    const result = await run(job, { inputs: [folder.at("in")], output, splitBytes: 1024 });
    expect(result.output).toBe(output);
    expect(textOf(result)).toBe(EXPECTED);
  });

  test("accepts a job whose module is wrapped in a function, as tsx does for CommonJS", async () => {
    const names = "{ defineJob, identity, int, string, text }";
    const definition = `defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, 1),
  reduce: identity,
})`;
    const module = `import ${names} from "sheaf"; export default\n${definition};\n`;
    using folder = new RunFolder({ "in.txt": "a line\n", "job.mjs": module });
    const wrapped = `(${names}) => (() =>\n${definition}\n)()`;
    const evaluate = runInThisContext(wrapped, { filename: folder.at("job.mjs") });
    const job = evaluate(await import("sheaf"));
    const result = await run(job, { inputs: [folder.at("in.txt")], output: folder.freshOutput() });
    expect(textOf(result)).toBe("a line\t1\n");
  });

  // With source maps, stack traces name other places.
  test.each([[[]], [["--enable-source-maps"]]])(
    "runs each named export, and never another job in its place (node %j)",
    (flags) => {
      using folder = new RunFolder({ "in/text.txt": "a word" });
      const program = join(import.meta.dirname, "jobs/run-each.mjs");
      const words = [...flags, program, folder.at("in/text.txt"), folder.path];
      const said = execFileSync(process.execPath, words, { encoding: "utf8" });
      expect(JSON.parse(said)).toEqual({
        "lent.default": "word\t1\n",
        "lent.longer": " word\t1\n",
        "several.default": "rd\t1\n",
        "several.once": "a word\t1\n",
        "several.picked": "a worda worda word\t1\n",
        "several.shortened": " word\t1\n",
        "several.shorter": expect.stringContaining("reads the output of another one"),
        "several.started": "a word\t1\n",
        "several.twice": "a worda word\t1\n",
        "twins.default": "a word\t2\n",
        "twins.first": "a word\t1\n",
      });
    },
  );

  test("refuses a job that no module exports", async () => {
    using folder = new RunFolder({ "in/text.txt": TEXT });
    const unknown = { kind: "job" } as unknown as Job<unknown, unknown, unknown, unknown, unknown>;
    const running = run(unknown, { inputs: [folder.at("in")], output: folder.freshOutput() });
    await expect(running).rejects.toSatisfy(
      (error) => error instanceof SheafError && error.code === "JOB_INVALID",
    );
  });

  test("has the same output as testJob", async () => {
    const { text, counters } = await testJob(wordLengths, { input: TEXT.split("\n").slice(0, -1) });
    expect(text).toBe(EXPECTED);
    using folder = new RunFolder({ "in/text.txt": TEXT });
    const result = await run(URL_OF_JOB, {
      inputs: [folder.at("in")],
      output: folder.freshOutput(),
    });
    expect(result.counters.task.MAP_OUTPUT_RECORDS).toBe(counters.task.MAP_OUTPUT_RECORDS);
  });

  test("may be called several times at the same time, with the same folders", async () => {
    using folder = new RunFolder({ "in/text.txt": TEXT });
    const runs = Array.from({ length: 4 }, (_, i) =>
      run(URL_OF_JOB, {
        inputs: [folder.at("in")],
        output: folder.at(`out-${i}`),
        workDirectory: folder.at("work"),
        slots: 1 + (i % 2),
        splitBytes: 1024,
        inline: i === 3,
      }),
    );
    for (const result of await Promise.all(runs)) {
      expect(textOf(result)).toBe(EXPECTED);
    }
    expect(folder.leftovers(folder.at("none"))).toEqual([]);
  });

  test("of two runs with the same output, one succeeds and the other fails with the reason", async () => {
    using folder = new RunFolder({ "in/text.txt": TEXT });
    const output = folder.freshOutput();
    const runs = [1, 2].map(() => run(URL_OF_JOB, { inputs: [folder.at("in")], output }));
    const ended = await Promise.allSettled(runs);
    const failed = ended.filter((end) => end.status === "rejected");
    expect(failed).toHaveLength(1);
    expect(failed[0]!.reason).toMatchObject({ code: "OUTPUT_EXISTS" });
    const won = ended.find((end) => end.status === "fulfilled");
    expect(textOf(won!.value)).toBe(EXPECTED);
    expect(folder.leftovers(folder.at("none"))).toEqual([]);
  });

  test("works in a program without a file", () => {
    using folder = new RunFolder({ "in.txt": "a word\n" });
    const program = `import { run } from "sheaf";
      await run("./word-lengths.ts", { inputs: [${JSON.stringify(folder.at("in.txt"))}],
        output: ${JSON.stringify(folder.at("out"))} });`;
    execFileSync(process.execPath, ["--input-type=module", "-e", program], { cwd: JOBS });
    expect(folder.read("out/part-00000")).toBe("1\t1\n4\t1\n");
  });

  test("resolves relative paths from cwd, also that of the work folder", async () => {
    using folder = new RunFolder({ "in/text.txt": TEXT, "job.ts": jobFile({ definition: LINES }) });
    const seen: string[] = [];
    await run("job.ts", {
      inputs: ["in"],
      output: "out",
      workDirectory: "temporary",
      cwd: folder.path,
      onEvent: ({ type }) => {
        if (type === "step-started") seen.push(...readdirSync(folder.at("temporary")));
      },
    });
    expect(seen).toEqual([expect.stringMatching(/^sheaf-work-/)]);
    expect(folder.has("out/_SUCCESS")).toBe(true);
  });

  test("removes a work folder that it has created, and keeps an existing one", async () => {
    using folder = new RunFolder({ "in/text.txt": TEXT });
    for (const workDirectory of ["work", "made/for/it"]) {
      await run(URL_OF_JOB, {
        inputs: [folder.at("in")],
        output: folder.freshOutput(),
        workDirectory: folder.at(workDirectory),
      });
    }
    expect(readdirSync(folder.path).sort()).toEqual(["in", "out-0", "out-1", "work"]);
  });
});

describe("run() of a job that its own program defines", () => {
  /** The output of a program in `jobs`, which gets an input file and an output folder. */
  function printed(program: string, folder: RunFolder): string {
    folder.write("in.txt", "a word\n");
    const words = [program, folder.at("in.txt"), folder.at("out")];
    return execFileSync(process.execPath, words, { cwd: JOBS, encoding: "utf8" });
  }

  test("runs it, once, with the program's arguments in every thread", () => {
    using folder = new RunFolder();
    expect(printed("own-job.mjs", folder)).toBe("1\n");
    expect(folder.read("out/part-00000")).toBe("a word\t1\n");
  });

  test("sheaf run also finds it", () => {
    using folder = new RunFolder({ "in.txt": "a word\n" });
    const words = ["run", "own-job.mjs", folder.at("in.txt"), "-o", folder.at("out"), "-q"];
    execFileSync(join(JOBS, "../../../bin/sheaf"), words, { cwd: JOBS });
    expect(folder.read("out/part-00000")).toBe("a word\t1\n");
  });

  test("runs each of two jobs, even if the same line has defined both", () => {
    using folder = new RunFolder();
    expect(printed("own-jobs.mjs", folder)).toBe("done\ndone\n");
    expect(folder.read("out/1/part-00000")).toBe("a word\t1\n");
    expect(folder.read("out/2/part-00000")).toBe("a word\t2\n");
  });

  test("does not start again in threads that reach the call late", () => {
    using folder = new RunFolder();
    expect(printed("late-run.mjs", folder)).toBe("first\nsecond\n");
    expect(folder.read("out/second/part-00000")).toBe("a word\t1\n");
  });

  test("runs the job that it was given, and not the default export", () => {
    using folder = new RunFolder();
    expect(printed("by-thread.mjs", folder)).toBe("done\n");
    expect(folder.read("out/part-00000")).toBe("a word\t1\n");
  });
});

const LINES = `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) { emit(line, 1); },
  reduce: sum,`;
