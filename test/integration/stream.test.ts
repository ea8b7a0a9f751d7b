/** `sheaf stream` with real scripts: Hadoop's lines, and the ends of scripts that misbehave. */

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { KEY_BYTES_MAX } from "../../src/base/limits.ts";
import { Command, sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const NUMBERS = Array.from({ length: 60_000 }, (_, number) => `${number}\n`).join("");
const HADOOP = "org.apache.hadoop.mapred.lib";

async function stream(folder: RunFolder, ...words: string[]) {
  const out = folder.freshOutput();
  const ended = await sheaf(folder.path, "stream", ...words, "-o", out, "--work-dir", "work");
  expect(readdirSync(folder.at("work"))).toEqual([]);
  const names = ended.code === 0 ? readdirSync(out).filter((name) => /^part/.test(name)) : [];
  const parts = names.map((name) => readFileSync(`${out}/${name}`, "latin1"));
  return { ...ended, names, parts };
}

/** Whether the process lives whose id a script has written to the file `pid`. */
function isAlive(folder: RunFolder): boolean {
  const words = ["-o", "stat=", "-p", folder.read("pid").trim()];
  return /^\s*[^Z\s]/.test(spawnSync("ps", words, { encoding: "utf8" }).stdout);
}

test("stream: keeps bytes, and ends lines and keys as Hadoop does", async () => {
  const long = "x".repeat(1_500_000);
  const bytes = `\xef\xbb\xbfb a\r\nc\tx\ty\n\n\xff\xfe z\rq\t\nd\t${long}\nlast`;
  using folder = new RunFolder({ in: Buffer.from(bytes, "latin1") });
  const { parts } = await stream(folder, "in", "--mapper", "cat /dev/stdin", "--reducer", "cat");
  expect(parts).toEqual([`\t\nb a\t\nc\tx\ty\nd\t${long}\nlast\t\nq\t\n\xff\xfe z\t\n`]);
});

test("stream: keeps the bytes of a file that looks like UTF-16", async () => {
  const [a, b] = ["\xff\xfea\t1\n", "\xc3\x00.\xc3\x00\t\t.\n"];
  using folder = new RunFolder({ a: Buffer.from(a, "latin1"), b: Buffer.from(b, "latin1") });
  const { parts } = await stream(folder, "a", "b", "--mapper", "cat", "-R", "0");
  expect(parts).toEqual([a, b]);
});

test("stream: sorts a key of 1 MB, and names the limit for a longer one", async () => {
  const key = "x".repeat(KEY_BYTES_MAX);
  using folder = new RunFolder({ fits: key, long: `${key}x` });
  const words = ["--mapper", "cat", "--max-attempts", "1"];
  expect((await stream(folder, "fits", ...words)).parts[0] === `${key}\t\n`).toBe(true);
  for (const more of [["long"], ["fits", "--order", "-k1,1r"]]) {
    const { stderr } = await stream(folder, ...more, ...words);
    expect(stderr).toMatch(/map task 0 failed.*Cannot sort a line whose key/s);
  }
});

test("stream: gives each file a mapper with its variables, counters and log", async () => {
  using folder = new RunFolder({ "in/$(touch x); 'a": "1\n", "in/empty": "" });
  const mapper = `echo reporter:counter:g,n,2 >/dev/stderr; echo note >&2
    printf '%s\\r\\n' "$mapreduce_map_input_file"; printf "$mapred_task_partition $my_x "; cat`;
  const flags = ["--reducer", "NONE", "-D", "my.x=y", "-D", "mapreduce.odd=1"];
  const { parts, stderr } = await stream(folder, "in", "--mapper", mapper, ...flags);
  expect(parts).toEqual([
    `file:${folder.at("in/$(touch x); 'a")}\t\n0 y 1\t\n`,
    `file:${folder.at("in/empty")}\t\n1 y \t\n`,
  ]);
  expect(stderr).toMatch(/mapreduce.odd has no effect.*_logs.*g\.n +4/s);
});

test("stream: runs a command line of Hadoop, with files, fields and an order", async () => {
  using folder = new RunFolder({
    in: "a.9.x\nb.-1.y\na.10.z\nb.2.w\n",
    "bin/map": '#!/bin/sh\ncat - "$TABLE"',
    table: "a.3.t\n",
  });
  const words = `-D stream.map.output.field.separator=. -D stream.num.map.output.key.fields=2
    -D map.output.key.field.separator=. -D mapred.text.key.partitioner.options=-k1,1
    -D mapred.output.key.comparator.class=${HADOOP}.KeyFieldBasedComparator
    -D mapred.text.key.comparator.options=-k2,2nr -files bin/map,table#more -cmdenv TABLE=more
    -input in -mapper map -reducer ${HADOOP}.IdentityReducer -numReduceTasks 2
    -partitioner ${HADOOP}.KeyFieldBasedPartitioner`;
  const { parts, stderr } = await stream(folder, ...words.split(/\s+/));
  expect(parts, stderr).toEqual(["b.2\tw\nb.-1\ty\n", "a.10\tz\na.9\tx\na.3\tt\n"]);
});

test("stream: writes the same bytes with any slots and memory, and inline", async () => {
  using folder = new RunFolder({ in: NUMBERS });
  const words = [
    ...["in", "--mapper", `awk '{printf "%d\\t%0300d\\n", NR % 5000, $1}'`, "-R", "2"],
    ...[
      "--combiner",
      "awk 'NR % 7' | cut -c1-4,260-",
      "--reducer",
      "cat",
      "-D",
      "mapred.output.compress=true",
    ],
    ...["-D", "mapred.output.compression.codec=org.apache.hadoop.io.compress.GzipCodec"],
  ];
  const usual = await stream(folder, ...words);
  expect(usual.names).toEqual(["part-00000.gz", "part-00001.gz"]);
  const text = gunzipSync(Buffer.from(usual.parts.join(""), "latin1")).toString();
  expect(text.split("\n").length - 1).toBe(60_000 - Math.floor(60_000 / 7));
  const small = await stream(folder, ...words, "--inline", "--memory", "16MB");
  expect(small.parts.join() === usual.parts.join(), small.stderr).toBe(true);
});

test.each([
  ["echo reporter:status:half >&2; exit 3", /exit code 3\.\nIts last status: half\n.*input: /],
  ["kill -SEGV $$", /as after SIGSEGV/],
  ["head -1", /ended without reading all of its input/],
  ["wait", /has neither read nor written a line/],
])("stream: a mapper that runs %s fails with its last lines", async (script, message) => {
  using folder = new RunFolder({ in: NUMBERS });
  const mapper = `sleep 600 >/dev/null & echo $! >pid; echo last >&2; ${script}`;
  const timeout = /neither/.test(message.source) ? ["--task-timeout", "1s"] : [];
  const flags = ["--max-attempts", "1", ...timeout];
  const { code, stderr } = await stream(folder, "in", "--mapper", mapper, ...flags);
  expect(code).toBe(1);
  expect(stderr).toMatch(message);
  expect(stderr).toContain("Its last lines on the console:\n  last");
  await expect.poll(() => isAlive(folder)).toBe(false);
});

test("stream: lets a script leave its input if asked to, and kills its children", async () => {
  using folder = new RunFolder({ in: NUMBERS });
  const words = ["--mapper", "sleep 600 & echo $! >pid; head -1"];
  const flags = ["-D", "stream.minRecWrittenToEnableSkip_=0"];
  const { parts, stderr } = await stream(folder, "in", ...words, ...flags);
  expect(parts).toEqual(["0\t\n"]);
  expect(stderr).toContain("left processes");
  await expect.poll(() => isAlive(folder)).toBe(false);
});

test.runIf(process.platform === "linux")("stream: leaves no child after kill 0", async () => {
  using folder = new RunFolder({ in: "1\n" });
  // The child leaves the process group before it writes its id.
  const mapper = `timeout 60 sh -c 'echo $$ >pid; exec sleep 60' &
    until [ -s pid ]; do sleep 0.01; done; kill 0`;
  const { stderr } = await stream(folder, "in", "--mapper", mapper, "--max-attempts", "1");
  await expect.poll(() => isAlive(folder), { timeout: 5000 }).toBe(false);
  expect(stderr).toContain("as after SIGTERM");
});

test.each(["SIGINT", "SIGKILL"] as const)("stream: leaves no script after %s", async (signal) => {
  using folder = new RunFolder({ in: "1\n" });
  const mapper = "sleep 600 & echo $! >new; mv new pid; wait";
  const words = ["stream", "in", "--mapper", mapper, "-o", "out", "--work-dir", "work"];
  const command = new Command(folder.path, words);
  await expect.poll(() => folder.has("pid")).toBe(true);
  expect(isAlive(folder)).toBe(true);
  command.process.kill(signal);
  await command.ended();
  await expect.poll(() => isAlive(folder)).toBe(false);
});

test("stream: a script that only logs is making progress", async () => {
  using folder = new RunFolder({ in: "a\t1\n" });
  const mapper = "cat; for n in $(seq 30); do printf . >&2; sleep 0.1; done";
  const flags = ["--task-timeout", "2s", "--max-attempts", "1"];
  expect((await stream(folder, "in", "--mapper", mapper, ...flags)).parts).toEqual(["a\t1\n"]);
});

test("stream: each attempt has a new working directory with the files that were sent", async () => {
  const script = `#!/bin/sh
    cat - table >>scratch; rm table
    case $mapreduce_task_attempt_id in *_0) exit 1; esac
    cat scratch`;
  using folder = new RunFolder({ a: "a\t1\n", b: "b\t2\n", table: "t\t0\n", "m.sh": script });
  const words = ["a", "b", "-mapper", "m.sh", "-file", "m.sh", "table", "-R", "0"];
  expect((await stream(folder, ...words)).parts).toEqual(["a\t1\nt\t0\n", "b\t2\nt\t0\n"]);
});

test("stream: -numReduceTasks wins over properties before and after it", async () => {
  using folder = new RunFolder({ in: "a\n" });
  const words = "-D mapreduce.job.reduces=3 -numReduceTasks 2 -jobconf mapred.reduce.tasks=4";
  expect((await stream(folder, "in", "-mapper", "cat", ...words.split(" "))).names).toHaveLength(2);
});
