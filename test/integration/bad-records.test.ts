/**
 * --skip-bad-records: a record or group that fails twice, in any way, is skipped and stored in
 * `_bad/`. The rest of the output is as if it had not been in the input.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { FILL_HEAP } from "./support/fill-heap.ts";
import { jobFile, RunFolder, type RunResult } from "./support/run-folder.ts";

const LINES = Array.from({ length: 300 }, (_, i) => `${i} word${i % 17}`);
const TEXT = `${LINES.join("\n")}\n`;
/**
 * The numbers of the bad lines. They are spread over four splits of the usual test size, of which
 * two slots read two at once.
 */
const BAD = [7, 8, 120, 299];
const CONDITION = `[${BAD}].includes(Number(line.split(" ")[0]))`;

/** Counts words; `whenBad` is what map does with a bad line, after it has emitted and counted. */
function wordsJob(whenBad: string, more = ""): string {
  return jobFile({
    definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map({ offset }, line, emit, { count }) {
    count("lines");
    for (const word of line.split(" ")) emit(word, offset);
    if (${CONDITION}) { ${whenBad} }
    count("good lines");
  },
  ${more}
  reduce(_key, values, emit, { count }) { count("words"); for (const v of values) emit(v); },`,
  });
}

interface BadLine {
  readonly phase: string;
  readonly task: number;
  readonly file: string;
  readonly offset: number;
  readonly record?: string;
  readonly excerpt?: string;
  readonly base64?: string;
  readonly error: string;
}

function badLinesOf({ result }: RunResult): BadLine[] {
  const folder = join(result.output, "_bad");
  return readdirSync(folder)
    .sort()
    .flatMap((name) => readFileSync(join(folder, name), "utf8").split("\n").slice(0, -1))
    .map((line) => JSON.parse(line) as BadLine);
}

/** The output of the sequential executor without the bad lines, offsets included. */
async function expectedParts(source: string): Promise<readonly string[]> {
  // An empty line in place of a bad one keeps the offsets of the others.
  const blanked = LINES.map((line, i) => (BAD.includes(i) ? " ".repeat(line.length) : line));
  using folder = new RunFolder({
    "job.ts": source.replace('count("lines");', 'if (line.trim() === "") return;'),
    "in/text.txt": `${blanked.join("\n")}\n`,
  });
  return (await folder.run({ inline: true })).parts;
}

function failuresOf({ events }: RunResult): number {
  return events.filter(({ type }) => type === "attempt-failed").length;
}

/** For an end that takes seconds: one record each of two tasks has it, and the others exit. */
const inTwoTasks = (end: string): string =>
  `if (/^(7|120) /.test(line)) { ${end} } process.exit(1);`;

describe("a bad record", () => {
  test.each<readonly [string, string, string, number]>([
    ["throws", 'throw new Error("bad " + line);', "bad 7 word7", 0],
    ["ends its thread", "process.exit(1);", "The job's code called process.exit(1).", 8],
    ["loops", inTwoTasks("for (;;);"), "No progress for 2 s", 8],
    ["fills the heap", inTwoTasks(FILL_HEAP), "The thread ran out of memory", 8],
  ])("that %s is left out, in several tasks at once", async (what, whenBad, words, failures) => {
    const source = wordsJob(whenBad);
    using folder = new RunFolder({ "job.ts": source, "in/text.txt": TEXT });
    const ran = await folder.run({
      skipBadRecords: 4,
      taskTimeoutMs: what === "loops" ? 2000 : 60_000,
      // Many slots make the heap of each small, because all slots share the machine's memory.
      slots: what === "fills the heap" ? 1000 : 2,
    });
    expect(ran.parts).toEqual(await expectedParts(source));
    // On a busy machine another attempt may time out; the next attempt succeeds.
    expect(failuresOf(ran)).toBeGreaterThanOrEqual(failures);
    if (what !== "loops") expect(failuresOf(ran)).toBe(failures);
    expect(ran.result.skippedRecords).toBe(4);
    const { MAP_INPUT_RECORDS, MAP_SKIPPED_RECORDS, MAP_OUTPUT_RECORDS } = ran.result.counters.task;
    expect({ MAP_INPUT_RECORDS, MAP_SKIPPED_RECORDS, MAP_OUTPUT_RECORDS }).toEqual({
      MAP_INPUT_RECORDS: 300,
      MAP_SKIPPED_RECORDS: 4,
      MAP_OUTPUT_RECORDS: 2 * 296,
    });
    const { lines, "good lines": good } = ran.result.counters.user;
    expect({ lines, good }).toEqual({ lines: 296, good: 296 });
    const bad = badLinesOf(ran);
    expect(bad.map(({ record }) => record)).toEqual(BAD.map((i) => LINES[i]));
    expect(bad.map(({ offset }) => offset)).toEqual(BAD.map((i) => TEXT.indexOf(`${LINES[i]}\n`)));
    const from = { file: folder.at("in/text.txt"), phase: "map" };
    expect(bad).toMatchObject(BAD.map(() => from));
    expect(bad[0]!.error).toContain(words);
  });

  test("of a job that folds numbers, and of a sample for range()", async () => {
    for (const [whenBad, more] of [
      ['throw new Error("bad");', "combine: max,"],
      ["process.exit(1);", "partition: range(),"],
      ['throw new Error("bad");', "partition: range(),"],
    ] as const) {
      const source = wordsJob(whenBad, more).replace(/reduce\(.*/, "reduce: max,");
      using folder = new RunFolder({ "job.ts": source, "in/text.txt": TEXT });
      const ran = await folder.run({ skipBadRecords: 4 });
      const without = await expectedParts(source);
      // The boundaries depend on a sample of the whole input, so only the concatenated parts are
      // equal.
      expect(ran.parts.join("")).toEqual(without.join(""));
      expect(badLinesOf(ran)).toHaveLength(4);
    }
  });

  test("does not count as bad if the second attempt succeeds", async () => {
    using folder = new RunFolder({ "in/text.txt": "one\ntwo\nthree\n" });
    const state = JSON.stringify(folder.at("state"));
    folder.write(
      "job.ts",
      jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit, { count }) {
    count("lines");
    emit(line, 1);
    if (line === "two" && !existsSync(${state})) { writeFileSync(${state}, ""); throw new Error("once"); }
  },
  reduce: sum,`,
      }),
    );
    const ran = await folder.run({ skipBadRecords: 1, partitions: 1 });
    expect(ran.text).toBe("one\t1\nthree\t1\ntwo\t1\n");
    expect(ran.result.counters.user).toEqual({ lines: 3 });
    expect(ran.result.skippedRecords).toBe(0);
  });

  test("that emits something that its codec, its partitioner or the memory refuses", async () => {
    for (const combine of ["", "combine: sum,"]) {
      using folder = new RunFolder({
        "in/text.txt": "one\nfraction\nlost\nhuge\ntwo\n",
        "job.ts": jobFile({
          definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    emit("first", 1);
    emit(line === "huge" ? "#".repeat(2_000_000) : line, line === "fraction" ? 0.5 : 1);
  },
  partition: (key, R) => (key === "lost" ? R : 0),
  ${combine}
  reduce: sum,`,
        }),
      });
      const ran = await folder.run({ skipBadRecords: 3 });
      expect(ran.text).toBe("first\t2\none\t1\ntwo\t1\n");
      expect(badLinesOf(ran).map(({ record }) => record)).toEqual(["fraction", "lost", "huge"]);
      expect(badLinesOf(ran)[1]!.error).toContain("into partition 2");
    }
    using folder = new RunFolder({
      "in/text.txt": "one\nlarge\n",
      "job.ts": jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: string() },
  map(_position, line, emit) { emit(line, line === "large" ? "#".repeat(5_000_000) : line); },
  reduce: identity,`,
      }),
    });
    const ran = await folder.run({ skipBadRecords: 3 });
    expect(ran.text).toBe("one\tone\n");
    expect(badLinesOf(ran)[0]!.error).toContain("--memory");
  });

  test("is stored completely, in any format and with any bytes, to be corrected and run again", async () => {
    const long = `bad ${"é and more ".repeat(2000)}`;
    const latin1 = Buffer.from(`bad ${"é".repeat(300)}`, "latin1");
    const lines = Buffer.concat([Buffer.from(`good\n${long}\r\n`), latin1]);
    for (const [input, content, kept] of [
      ["text()", lines, [{ record: long }, { base64: latin1.toString("base64") }]],
      ['text({ encoding: "latin1" })', latin1, [{ base64: latin1.toString("base64") }]],
      ['text({ as: "bytes" })', lines, [{ record: long }, { base64: latin1.toString("base64") }]],
      [
        "ndjson()",
        `"good"\n"${long}"\n{"bad":\n`,
        [{ record: `"${long}"` }, { record: '{"bad":' }],
      ],
      ["files()", `${long}\n`, [{ record: `${long}\n` }]],
      ["fixedRecords({ bytes: 500 })", "bad ".repeat(125), [{ record: "bad ".repeat(125) }]],
    ] as const) {
      using folder = new RunFolder({
        "in/text.txt": content,
        "job.ts": jobFile({
          definition: `  input: ${input},
  intermediate: { key: string(), value: nothing() },
  map(_position, value) { if (String(value).includes("bad")) throw new Error("bad"); },
  reduce: identity,`,
        }).replace("defineJob,", "defineJob, fixedRecords,"),
      });
      const ran = await folder.run({ skipBadRecords: 2, splitBytes: 1 << 20 });
      expect(badLinesOf(ran)).toMatchObject(kept);
    }
  });

  test("that cannot be decoded: a line that is not UTF-8, not JSON, or too long", async () => {
    const invalid = Buffer.concat([
      Buffer.from("ok\n"),
      Buffer.of(0xff, 0xfe, 10),
      Buffer.from("so\n"),
    ]);
    for (const [input, content, offset] of [
      ["text()", invalid, 3],
      ["ndjson()", '"ok"\n{"a":\n"so"\n', 5],
      ["text({ lineBytesMax: 10 })", `ok\n${"long ".repeat(500)}\nso\n`, 3],
    ] as const) {
      using folder = new RunFolder({
        "in/text.txt": content,
        "job.ts": jobFile({
          definition: `  input: ${input},
  intermediate: { key: string(), value: nothing() },
  map(_position, line, emit) { emit(line, undefined); },
  reduce: identity,
  output: textOutput({ only: "keys" }),`,
        }),
      });
      const ran = await folder.run({ skipBadRecords: 1, partitions: 1 });
      expect(ran.text).toBe("ok\nso\n");
      expect(badLinesOf(ran)).toMatchObject([{ offset, file: folder.at("in/text.txt") }]);
      const { MAP_INPUT_RECORDS, MAP_SKIPPED_RECORDS } = ran.result.counters.task;
      expect([MAP_INPUT_RECORDS, MAP_SKIPPED_RECORDS]).toEqual([3, 1]);
    }
  });
});

describe("a bad group", () => {
  test.each([
    ["throws", 'throw new Error("no " + key);', "Error: no two"],
    ["ends its thread", "process.exit(1);", "The job's code called process.exit(1)."],
  ])("that %s is left out, and shows its key", async (_what, whenBad, words) => {
    using folder = new RunFolder({
      "in/text.txt": "one two\ntwo three\n",
      "job.ts": jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map({ offset }, line, emit) { for (const word of line.split(" ")) emit(word, offset); },
  reduce(key, values, emit, { count }) {
    count("groups");
    for (const v of values) emit(v);
    if (key === "two") ${whenBad}
  },`,
      }),
    });
    const ran = await folder.run({ skipBadRecords: 1, partitions: 1 });
    expect(ran.text).toBe("one\t0\nthree\t8\n");
    expect(ran.result.skippedRecords).toBe(1);
    expect(ran.result.counters.task.REDUCE_SKIPPED_GROUPS).toBe(1);
    expect(ran.result.counters.task.REDUCE_OUTPUT_RECORDS).toBe(2);
    expect(ran.result.counters.user).toEqual({ groups: 2 });
    expect(badLinesOf(ran)).toEqual([
      {
        phase: "reduce",
        task: 0,
        file: "",
        offset: 0,
        record: '{"key":"two","values":[0,8]}',
        error: words,
      },
    ]);
  });

  test("of a secondary sort is stored with the whole key of each record", async () => {
    using folder = new RunFolder({
      "in/text.txt": "b 2 x\na 1 y\nb 1 z\n",
      "job.ts": jobFile({
        definition: `  input: text(),
  intermediate: { key: grouped(string(), int()), value: string() },
  map(_position, line, emit) {
    const [group, order, word] = line.split(" ");
    emit([group, Number(order)], word);
  },
  reduce([group], words, emit) { if (group === "b") throw new Error("no"); emit("good"); },`,
      }),
    });
    const ran = await folder.run({ skipBadRecords: 1 });
    expect(ran.text).toBe("a\t1\tgood\n");
    expect(badLinesOf(ran)).toMatchObject([
      { record: '{"records":[[["b",1],"z"],[["b",2],"x"]]}' },
    ]);
  });

  test("with an undecodable value is decoded only once if it is not stored", async () => {
    // Replaces values that fill the heap, which would take long.
    const before = `const value = Object.create(string());
value.readLast = (reader) => {
  const text = string().readLast(reader);
  return text.startsWith("deadly") ? process.exit(1) : text;
};`;
    const definition = `  input: text(),
  intermediate: { key: string(), value },
  map(_position, line, emit) {
    const [key, text, times] = line.split(" ");
    emit(key, text.repeat(times));
  },
  reduce(key, values, emit) { for (const text of values) emit(text.length); },
  result: int(),`;
    using folder = new RunFolder({
      "in/text.txt": "a good 1\nb deadly 500000\nc good 1\n",
      "job.ts": jobFile({ before, definition }),
    });
    const options = { skipBadRecords: 3, partitions: 1, splitBytes: 1 << 20 };
    const ran = await folder.run(options);
    expect(ran.text).toBe("a\t4\nc\t4\n");
    expect(badLinesOf(ran)).toMatchObject([{ excerpt: "key 'b'" }]);
    // Storing a bad group decodes it, which ends the thread. No other group must be blamed for
    // that.
    folder.write("in/text.txt", "a good 1\nb deadly 1\nc good 1\n");
    const { error, events } = await folder.fail(options);
    expect(error.message).toMatch(/^The reduce task 0 failed 4 times/);
    const failures = events.filter((event) => event.type === "attempt-failed");
    expect(failures.map(({ failure }) => failure.record?.ordinal)).toEqual([1, 1, ...Array(4)]);
  });

  test("of a later step is stored with the step, and skips of all steps count together", async () => {
    using folder = new RunFolder({
      "in/text.txt": "one\ntwo\nthree\n",
      "job.ts": jobFile({
        before: `const first = defineJob({
  input: text(), intermediate: { key: string(), value: int() },
  map(_position, line, emit) { if (line === "one") throw new Error("not one"); emit(line, 1); },
  reduce: sum,
});
const second = defineJob({
  input: outputOf(first), intermediate: { key: string(), value: int() },
  map(key, n, emit) { if (key === "two") throw new Error("not two"); emit(key, n); }, reduce: sum,
});`,
        definition: "",
      }).replace("defineJob({\n\n})", "pipeline(first).step(second)"),
    });
    const ran = await folder.run({ skipBadRecords: 2 });
    expect(ran.text).toBe("three\t1\n");
    expect(readdirSync(join(ran.result.output, "_bad")).sort()).toEqual([
      "step-0.1-map-00000.ndjson",
      expect.stringMatching(/^step-1.1-map-0000\d.ndjson$/),
    ]);
    expect(badLinesOf(ran)).toMatchObject([
      { file: folder.at("in/text.txt"), offset: 0, record: "one" },
      { file: expect.stringMatching(/^partition \d of the output of step 1$/) },
    ]);
    const { error } = await folder.fail({ skipBadRecords: 1 });
    expect(error.code).toBe("TOO_MANY_BAD_RECORDS");
    const place =
      /The record: 'two' 1\n {2}in partition \d of the output of step 1, at record \d(\n|$)/;
    expect(error.message).toMatch(place);
    folder.write("in/text.txt", "two\nthree\n");
    const inline = await folder.fail({ inline: true });
    expect(inline.error.message).toMatch(place);
  });
});

describe("more bad records than may be skipped", () => {
  test.each([
    ["in one task", { splitBytes: 1 << 20 }],
    ["in several tasks", { slots: 2 }],
    ["in several tasks, one after the other", { slots: 1 }],
  ])("%s: the job fails and shows one of them", async (_where, options) => {
    using folder = new RunFolder({
      "job.ts": wordsJob('throw new Error("bad line");'),
      "in/text.txt": TEXT,
    });
    const { error } = await folder.fail({ skipBadRecords: 3, ...options });
    expect(error.code).toBe("TOO_MANY_BAD_RECORDS");
    expect(error.message).toMatch(
      /^Too many bad records: map task \d found one more than may be skipped./,
    );
    expect(error.message).toContain("Error: bad line");
    expect(error.message).toMatch(/The record: \d+ word\d+\n/);
    expect(error.message).toContain("Raise --skip-bad-records");
  });

  test("that end their thread", async () => {
    using folder = new RunFolder({ "job.ts": wordsJob("process.exit(1);"), "in/text.txt": TEXT });
    const { error } = await folder.fail({ skipBadRecords: 1, splitBytes: 1 << 20 });
    expect(error.code).toBe("TOO_MANY_BAD_RECORDS");
    expect(error.message).toContain("The record: 8 word8");
  });

  test("with --inline, no record may be skipped, and the message says so", async () => {
    using folder = new RunFolder({ "job.ts": wordsJob(""), "in/text.txt": TEXT });
    const { error } = await folder.fail({ skipBadRecords: 1, inline: true });
    expect(error.code).toBe("USAGE");
    expect(error.message).toContain("cannot skip bad records");
  });
});

test("bad records and groups of any kind do not affect the others", async () => {
  const source = jobFile({
    definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map({ offset }, line, emit, { count }) {
    const [word, fate] = line.split(" ");
    count("seen");
    emit(word, offset);
    if (fate === "throws") throw new Error("bad");
    if (fate === "emits") emit(word, 0.5);
    if (fate === "exits") process.exit(1);
  },
  reduce(key, values, emit, { count }) {
    count("groups");
    let sum = 0;
    for (const v of values) { emit(v); sum += v; }
    emit(sum);
    if (key === "throws") throw new Error("bad");
    if (key === "exits") process.exit(1);
  },`,
  });
  const fate = fc.constantFrom(...Array(30).fill(""), "throws", "emits", "exits");
  const word = fc.constantFrom("a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "throws", "exits");
  const line = fc.tuple(word, fate).map(([first, second]) => `${first} ${second}`.trimEnd());
  const lines = fc.array(line, { minLength: 100, maxLength: 400 });
  await fc.assert(
    fc.property(lines, fc.integer({ min: 1, max: 3 }), async (all, slots) => {
      const isGood = (text: string) => !/ \w/.test(text);
      const badGroups = ["throws", "exits"];
      const left = all.map((text) => {
        const isKept = isGood(text) && !badGroups.includes(text);
        return isKept ? text : "-".repeat(text.length);
      });
      const bad = all.filter((text) => !isGood(text)).length;
      const groups = badGroups.filter((key) => all.includes(key)).length;
      using folder = new RunFolder({ "job.ts": source, "in/text.txt": `${all.join("\n")}\n` });
      const ran = await folder.run({ skipBadRecords: 1000, slots });
      expect(ran.result.skippedRecords).toBe(bad + groups);
      expect(badLinesOf(ran)).toHaveLength(bad + groups);
      const last = ran.events.filter((event) => event.type === "progress").at(-1);
      expect(last?.map.skippedRecords).toBe(bad);
      expect(last?.reduce.skippedRecords).toBe(groups);
      folder.write("in/text.txt", `${left.join("\n")}\n`);
      folder.write("job.ts", source.replace('count("seen");', 'if (line[0] === "-") return;'));
      const expected = await folder.run({ inline: true });
      expect(ran.parts).toEqual(expected.parts);
      expect(ran.result.counters.user.groups ?? 0).toBe(expected.result.counters.user.groups ?? 0);
    }),
    { numRuns: 3 },
  );
});

test("without bad records, the option changes nothing", async () => {
  const source = wordsJob("");
  using folder = new RunFolder({ "job.ts": source, "in/text.txt": TEXT });
  const strict = await folder.run();
  const lenient = await folder.run({ skipBadRecords: 5 });
  expect(lenient.parts).toEqual(strict.parts);
  expect(lenient.result.counters).toEqual(strict.result.counters);
  expect(readdirSync(lenient.result.output)).toEqual(["_SUCCESS", "part-00000", "part-00001"]);
});
