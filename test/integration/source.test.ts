/** A source of the job's own: the same output as the sequential executor's, whatever fails. */

import { expect, test } from "vitest";
import { Command } from "./support/command.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";

/** Counts the last digits of the numbers that the pieces hold. */
function counting(input: string, before = ""): string {
  return jobFile({
    before: `import { source } from "sheaf";\n${before}`,
    definition: `  input: ${input},
  intermediate: { key: string(), value: int() },
  map: ({ piece }, number, emit) => emit(String(number % 10) + " of " + JSON.stringify(piece), 1),
  reduce: sum,`,
  });
}

const RANGES = "pieces: () => [0, 1, 2, 3, 4].map((n) => ({ from: n * 100, to: n * 100 + 100 }))";

test("source: slots have the same output as the sequential executor, by default in one part", async () => {
  using folder = new RunFolder({
    "job.ts": counting(
      `source({ ${RANGES}, *read({ from, to }) { for (let i = from; i < to; i++) yield i; } })`,
    ),
  });
  const alone = await folder.run({ inputs: [], inline: true });
  const { text, events } = await folder.run({ inputs: [] });
  expect(text).toBe(alone.text);
  expect(text.split("\n")).toHaveLength(51);
  expect(events[0]).toMatchObject({ type: "job-started", files: 0, pieces: 5, inputBytes: 0 });
  expect(events[0]).toMatchObject({ offsetUnit: "record" });
  const { parts } = await folder.run({
    inputs: undefined as never,
    partitions: undefined as never,
  });
  expect(parts).toHaveLength(1);
});

test("source: a piece that fails in the middle is read again, and counted once", async () => {
  using folder = new RunFolder();
  folder.write(
    "job.ts",
    counting(
      `source({ ${RANGES},
    async *read({ from, to }) {
      for (let i = from; i < to; i++) {
        if (i === 250 && !existsSync(mark)) {
          writeFileSync(mark, "");
          throw new Error("the connection was lost");
        }
        yield i;
      }
    } })`,
      `const mark = ${JSON.stringify(folder.at("mark"))};`,
    ),
  );
  const { text, events } = await folder.run({ inputs: [] });
  expect(events.filter(({ type }) => type === "attempt-failed")).toMatchObject([
    {
      task: 2,
      retry: true,
      failure: {
        message: expect.stringMatching(
          /^Error: The piece \{"from":200,"to":300\} of source\(\) could not be read after its record 49\.\n {2}caused by Error: the connection was lost/,
        ),
        codeFrame: expect.stringContaining("the connection was lost"),
      },
    },
  ]);
  expect(text).toBe((await folder.run({ inputs: [], inline: true })).text);
});

test("source: a sample of the pieces determines the boundaries of range()", async () => {
  using folder = new RunFolder({
    "job.ts": jobFile({
      before: 'import { source } from "sheaf";',
      definition: `  input: source({ ${RANGES}, *read({ from, to }) { for (let i = from; i < to; i++) yield i; } }),
  intermediate: { key: int(), value: int() },
  partition: range(),
  map: (_position, number, emit) => emit(number, number),
  reduce: identity,`,
    }),
  });
  const { parts, text } = await folder.run({ inputs: [], partitions: 4 });
  expect(text.match(/\d+/g)?.slice(0, 3)).toEqual(["0", "0", "1"]);
  for (const part of parts) expect(part.length).toBeGreaterThan(500);
});

test("source: can read the inputs of a run with any library", async () => {
  using folder = new RunFolder({ "in/a.bin": "ab", "in/b.bin": "c" });
  folder.write(
    "job.ts",
    counting(`source({
    pieces: (files) => files.map(({ path, name, sizeBytes }) => ({ path, about: name + sizeBytes })),
    read: ({ path }) => readFileSync(path) })`).replace("JSON.stringify(piece)", "piece.about"),
  );
  const { text } = await folder.run({ partitions: 1 });
  expect(text).toBe("7 of a.bin2\t1\n8 of a.bin2\t1\n9 of b.bin1\t1\n");
});

test("source: a record at which map fails is named by piece and number, and can be skipped", async () => {
  using folder = new RunFolder({
    "job.ts": jobFile({
      before: 'import { source } from "sheaf";',
      definition: `  input: source({ ${RANGES}, read: ({ from }) => [{ from }, { from: null }] }),
  intermediate: { key: string(), value: int() },
  map: (_position, { from }, emit) => emit(from.toFixed(), 1),
  reduce: sum,`,
    }),
  });
  const { error } = await folder.fail({ inputs: [] });
  expect(error.message).toMatch(
    /The record: \{ from: null \}\n {2}in \{"from":\d+,"to":\d+\}, at record 1\n/,
  );
  const { result, text } = await folder.run({ inputs: [], skipBadRecords: 5, partitions: 1 });
  expect(text).toBe("0\t1\n100\t1\n200\t1\n300\t1\n400\t1\n");
  expect(result.skippedRecords).toBe(5);
});

test("source: explains wrong calls", async () => {
  using folder = new RunFolder({
    "in/a.txt": "a",
    "job.ts": counting(`source({ ${RANGES}, read: () => [1] })`),
    "broken.ts": counting(
      `source({ pieces: async () => { throw new Error("no database"); }, read: () => [1] })`,
    ),
    "text.ts": counting("text()"),
  });
  expect((await folder.fail()).error.message).toMatch(
    /^This job reads no files: its source\(\) lists all of its input\. Leave out '.*in', or/,
  );
  expect((await folder.fail({ job: "broken.ts", inputs: [] })).error).toMatchObject({
    code: "USER_CODE",
    message: expect.stringMatching(/"pieces" function threw\.\n\nError: no database/),
  });
  const { code, stderr } = await new Command(folder.path, ["run", "text.ts", "-o", "out"]).ended();
  expect(code).toBe(2);
  expect(stderr).toContain("There is no input, and this job reads files with text().");
});
