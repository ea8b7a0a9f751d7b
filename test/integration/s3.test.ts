/**
 * Jobs with input and output on S3. The output has the same bytes as that of a local run, whatever
 * the network does. However a run ends, a reader of the output sees the complete output of one run,
 * or none.
 */

import { gzipSync } from "node:zlib";
import { run, SheafError } from "sheaf";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { Dice, wordLines } from "../examples/support/input-folder.ts";
import { errorFrom } from "../support/input-bytes.ts";
import { isOwnServer, TestBucket } from "../support/s3/bucket.ts";
import { FAULTS, type Fault, QUICK_FAULTS, seededFaults } from "../support/s3/fault-proxy.ts";
import { Command } from "./support/command.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";
import { runOnS3 } from "./support/s3-run.ts";
import { textJob } from "./support/text-job.ts";

let bucket: TestBucket;
/** The prefix that a test writes to; each has its own. */
let out = "";
let tests = 0;

beforeAll(async () => {
  bucket = await TestBucket.open();
  bucket.enter();
});
beforeEach(() => {
  out = `out-${tests++}`;
});
afterEach(() => bucket.proxy.calm());
afterAll(() => bucket.close());

const WORD_COUNT = textJob(`  intermediate: { key: string(), value: int() },
  map(_position, line, emit) { for (const word of words(line)) emit(word, 1); },
  combine: sum,
  reduce: sum,`);
const SORT = jobFile({
  definition: `  input: text({ as: "bytes", exact: true }),
  intermediate: { key: bytes(), value: bytes() },
  partition: range(),
  map(_position, line, emit) { emit(line, line.slice(0, 0)); },
  reduce: identity,
  output: textOutput({ only: "keys" }),`,
});
/** Every word with the files it is in: the names of inputs show in the output. */
const INDEX = jobFile({
  definition: `  input: files(),
  intermediate: { key: string(), value: string() },
  map(path, content, emit) { for (const word of words(content)) emit(word, path); },
  reduce(_word, paths, emit) { emit([...new Set(paths)].sort().join(",")); },`,
});

const dice = new Dice(1);
/** Small, because each KB is a split, and each split and each window of a sample is a request. */
const INPUT: Readonly<Record<string, Uint8Array>> = {
  "a.txt": Buffer.from(`${wordLines(dice, 200).join("\n")}\n`),
  "b/c.txt.gz": gzipSync(wordLines(dice, 100).join("\n")),
  "b/d.txt": Buffer.from(wordLines(dice, 50).join("\n")),
};
beforeAll(async () => {
  for (const [name, body] of Object.entries(INPUT)) await bucket.put(`in/${name}`, body);
});

function folderWith(job: string): RunFolder {
  const files = Object.entries(INPUT).map(([name, body]) => [`in/${name}`, body] as const);
  return new RunFolder({ "job.ts": job, ...Object.fromEntries(files) });
}

/** The names below the output, the ids of runs being shown as "RUN". */
async function names(): Promise<string[]> {
  const keys = await bucket.keys(`${out}/`);
  return keys.map((key) => key.slice(out.length + 1).replace(/[0-9a-f]{16}/, "RUN"));
}

async function uploads(): Promise<string[]> {
  return (await bucket.uploads()).filter((key) => key.startsWith(`${out}/`));
}

const WHOLE = ["_SUCCESS", "part-00000-RUN", "part-00001-RUN"];

describe("a job on S3 has the same output as a local one", () => {
  test.each([
    ["word count", WORD_COUNT],
    ["sort", SORT],
    ["an index of files by their names", INDEX],
  ])("%s, and warns of nothing", async (_name, job) => {
    using folder = folderWith(job);
    const local = await folder.run({ partitions: 4, slots: 1 });
    const inputs = [bucket.url("in/")];
    const remote = await runOnS3(folder, bucket, {
      inputs,
      output: bucket.url(out),
      partitions: 4,
    });
    expect(remote.parts).toEqual(local.parts);
    expect(remote.parts.every((part) => part.length > 0)).toBe(true);
    expect(remote.events.filter(({ type }) => type === "warning")).toEqual([]);
    expect(await uploads()).toEqual([]);
    const output = bucket.url(`${out}-inline`);
    const options = { inputs, output, partitions: 4, inline: true };
    const sequential = await runOnS3(folder, bucket, options);
    expect(sequential.parts).toEqual(local.parts);
  });

  test.each([1, 2, 3])("despite every kind of fault (seed %i)", async (seed) => {
    using folder = folderWith(seed % 2 === 0 ? SORT : WORD_COUNT);
    const local = await folder.run({ partitions: 4, slots: 1 });
    bucket.proxy.plan = seededFaults(seed, 0.15, seed === 1 ? FAULTS : QUICK_FAULTS);
    const inputs = [bucket.url("in/")];
    const remote = await runOnS3(folder, bucket, {
      inputs,
      output: bucket.url(out),
      partitions: 4,
    });
    const { faultCounts } = bucket.proxy;
    expect([...faultCounts.values()].reduce((sum, count) => sum + count)).toBeGreaterThan(0);
    bucket.proxy.calm();
    expect(remote.parts).toEqual(local.parts);
    expect(await uploads()).toEqual([]);
  });

  test("from objects and files together, and its output can be the next input", async () => {
    using folder = folderWith(WORD_COUNT);
    const mixed = { inputs: [folder.at("in/a.txt"), bucket.url("in/b")] };
    const local = await folder.run({ inputs: [folder.at("in/a.txt"), folder.at("in/b")] });
    const first = await runOnS3(folder, bucket, { ...mixed, output: bucket.url(out) });
    expect(first.parts).toEqual(local.parts);
    // A run that died in its commit has left a part there.
    await bucket.put(`${out}/part-00000-dead0dead0dead00`, "poison\n");
    const next = await folder.run({ inputs: [bucket.url(out)] });
    const nextLocal = await folder.run({ inputs: [local.result.output] });
    expect(next.parts).toEqual(nextLocal.parts);
  });

  test("in one object with all parts in order", async () => {
    using folder = folderWith(SORT);
    const local = await folder.run({ partitions: 3, slots: 1 });
    const options = { cwd: folder.path, partitions: 3, inputs: [bucket.url("in/")], oneFile: true };
    const output = bucket.url(`${out}/all.txt`);
    const result = await run(folder.at("job.ts"), { ...options, output });
    expect((await bucket.get(`${out}/all.txt`)).toString("latin1")).toBe(local.parts.join(""));
    expect(result).toMatchObject({ output, folder: bucket.url(`${out}/.all.txt.sheaf`) });
    const left = [".all.txt.sheaf/_SUCCESS", "all.txt"];
    expect(await names()).toEqual(left);
    for (const inputs of [[output], [bucket.url(`${out}/`)]]) {
      expect((await folder.run({ inputs })).parts.join("")).toBe(local.parts.join(""));
    }
    const again = await errorFrom(run(folder.at("job.ts"), { ...options, output }));
    expect(again).toMatchObject({ code: "OUTPUT_EXISTS" });
    folder.write("job.ts", WORD_COUNT);
    await run(folder.at("job.ts"), { ...options, output, overwrite: true });
    const counts = await folder.run({ partitions: 3, slots: 1 });
    expect((await bucket.get(`${out}/all.txt`)).toString("latin1")).toBe(counts.parts.join(""));
    expect(await names()).toEqual(left);
    expect(await uploads()).toEqual([]);
  });

  test("with bad records and console output, which have the URLs of the objects", async () => {
    using folder = folderWith(
      textJob(`  intermediate: { key: string(), value: int() },
  map({ offset }, line, emit) {
    if (offset === 0) { console.log("at 0"); throw new Error("never"); }
    emit(line, 1);
  },
  reduce: sum,`),
    );
    const inputs = [bucket.url("in/b/d.txt")];
    const options = { inputs, output: bucket.url(out), skipBadRecords: 5 };
    const { result } = await runOnS3(folder, bucket, options);
    expect(result.skippedRecords).toBe(1);
    const [bad] = await bucket.keys(`${out}/_bad/`);
    expect(JSON.parse((await bucket.get(bad!)).toString())).toMatchObject({
      file: bucket.url("in/b/d.txt"),
      offset: 0,
    });
    expect((await names()).filter((name) => name.startsWith("_logs"))).toEqual([
      "_logs/RUN/map-00000.log",
    ]);
  });
});

/** Starts `sheaf run` on the input in the bucket. */
function start(
  folder: RunFolder,
  words: readonly string[] = [],
  env: Readonly<Record<string, string | undefined>> = {},
): Command {
  const call = ["run", "job.ts", bucket.url("in/"), "-o", bucket.url(out), "-R", "2"];
  const all = [...call, "--work-dir", "work", ...words];
  return new Command(folder.path, all, false, bucket.childEnv(env));
}

/** Blocks the responses to all pieces of uploads, and resolves when the first piece arrives. */
async function uploadBegan(): Promise<void> {
  await new Promise<void>((resolve) => {
    bucket.proxy.plan = ({ method, url = "" }): Fault | undefined => {
      if (method !== "PUT" || !url.includes("partNumber")) return undefined;
      resolve();
      return "no answer";
    };
  });
}

describe("a run that ends early", () => {
  test("by kill -9 during uploads leaves no output, and the next run removes the leftovers", async () => {
    using folder = folderWith(WORD_COUNT);
    const command = start(folder);
    await uploadBegan();
    command.process.kill("SIGKILL");
    await command.ended();
    bucket.proxy.calm();
    expect(await names()).toEqual(["_runs/RUN.json"]);
    expect((await uploads()).length).toBeGreaterThan(0);
    const { code, stderr } = await start(folder).ended();
    expect(stderr).toContain("done");
    expect(code).toBe(0);
    expect(await names()).toEqual(WHOLE);
    expect(await uploads()).toEqual([]);
  });

  test("by Ctrl-C during uploads leaves nothing", async () => {
    using folder = folderWith(WORD_COUNT);
    const command = start(folder);
    await uploadBegan();
    command.process.kill("SIGINT");
    const { code } = await command.ended();
    expect(code).toBe(130);
    expect(await names()).toEqual([]);
    expect(await uploads()).toEqual([]);
  });

  test("by a failure keeps the old output, and leaves nothing else", async () => {
    using folder = folderWith(WORD_COUNT);
    expect((await start(folder).ended()).code).toBe(0);
    const before = await bucket.keys(`${out}/`);
    folder.write(
      "job.ts",
      WORD_COUNT.replace("reduce: sum", "reduce() { throw new Error('no'); }"),
    );
    const { code } = await start(folder, ["--overwrite", "--max-attempts", "2"]).ended();
    expect(code).toBe(1);
    expect(await bucket.keys(`${out}/`)).toEqual(before);
    expect(await uploads()).toEqual([]);
  });

  test("by an object that changes has a message about that", async () => {
    await bucket.put("changing/a.txt", INPUT["a.txt"]!);
    using folder = folderWith(WORD_COUNT);
    bucket.proxy.plan = ({ headers }) => (headers.range === undefined ? undefined : "no answer");
    const inputs = [bucket.url("changing/")];
    const waiting = runOnS3(folder, bucket, { inputs, output: bucket.url(out) });
    waiting.catch(() => undefined);
    while (!bucket.proxy.faultCounts.has("no answer")) await new Promise(setImmediate);
    await bucket.put("changing/a.txt", "something else");
    bucket.proxy.calm();
    const error = await waiting.then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    expect(error).toBeInstanceOf(SheafError);
    expect((error as SheafError).code).toBe("INPUT_CHANGED");
    expect(await names()).toEqual([]);
  });
});

describe("an existing output", () => {
  test("is refused, and replaced with --overwrite", async () => {
    using folder = folderWith(WORD_COUNT);
    expect((await start(folder).ended()).code).toBe(0);
    const old = await bucket.keys(`${out}/`);
    const refused = await start(folder).ended();
    expect(refused.code).toBe(2);
    expect(refused.stderr).toContain(`The output ${bucket.url(out)} holds data: 2 parts`);
    const replaced = await start(folder, ["--overwrite"]).ended();
    expect(replaced.code).toBe(0);
    expect(replaced.stderr).toContain(bucket.url(out));
    expect(await names()).toEqual(WHOLE);
    const fresh = await bucket.keys(`${out}/`);
    expect(fresh.filter((key) => old.includes(key))).toEqual([`${out}/_SUCCESS`]);
  });

  test("is written by one of two simultaneous runs", async () => {
    using folder = folderWith(WORD_COUNT);
    const ended = await Promise.all([start(folder).ended(), start(folder).ended()]);
    const codes = ended.map(({ code }) => code).sort();
    // The second run may check the output before or after the first one commits.
    expect([[0, 1].join(), [0, 2].join()]).toContain(codes.join());
    expect(await names()).toEqual(WHOLE);
    expect(await uploads()).toEqual([]);
  });
});

const SECRETS = { AWS_ACCESS_KEY_ID: "AKWRONG", AWS_SECRET_ACCESS_KEY: "hush/hush" };
const NONE = { AWS_ACCESS_KEY_ID: undefined, AWS_SECRET_ACCESS_KEY: undefined };
/** No server listens on this port. */
const NOWHERE = "http://127.0.0.1:1";

describe("problems with S3 are reported with a remedy before anything runs", () => {
  const troubles: [string, Record<string, string | undefined>, string, number][] = [
    ["no credentials", NONE, "there are no credentials for S3. Set AWS_ACCESS_KEY_ID and", 2],
    [
      "a profile that is not there",
      { ...NONE, AWS_PROFILE: "absent" },
      'the profile "absent" (AWS_PROFILE) gives no credentials. Check ~/.aws/credentials',
      2,
    ],
    ["a wrong key", SECRETS, "does not know the access key. Check AWS_ACCESS_KEY_ID", 2],
    [
      "a wrong secret",
      { AWS_SECRET_ACCESS_KEY: "hush/hush" },
      "says that the secret key does not match the access key. Check AWS_SECRET_ACCESS_KEY.",
      2,
    ],
    [
      "a session token that is not known",
      { AWS_SESSION_TOKEN: "hush/hush" },
      "does not know the session token. Check AWS_SESSION_TOKEN, or unset it.",
      2,
    ],
    [
      "no region, which Amazon must know",
      { AWS_REGION: undefined, AWS_ENDPOINT_URL_S3: undefined, AWS_CONFIG_FILE: "absent" },
      "no region is set. Set AWS_REGION to the region of the bucket, or give the profile one in",
      2,
    ],
    ["a wrong region", { AWS_REGION: "mars-1" }, "Set AWS_REGION=", 2],
    [
      "an endpoint that is not there",
      { AWS_ENDPOINT_URL_S3: NOWHERE },
      `${NOWHERE} refused the connection (ECONNREFUSED), 4 times. Check the network`,
      1,
    ],
    ["a setting that is not a number", { AWS_MAX_ATTEMPTS: "many" }, "AWS_MAX_ATTEMPTS is", 2],
  ];
  // Other servers have other messages for this, and some accept any region.
  const others = ["a wrong key", "a session token that is not known", "a wrong region"];
  const told = isOwnServer ? troubles : troubles.filter(([name]) => !others.includes(name));

  test.each(told)("%s", async (_name, env, message, exitCode) => {
    using folder = folderWith(WORD_COUNT);
    const run = (input: string, output: string) => {
      const words = ["run", "job.ts", input, "-o", output, "--work-dir", "work", "--json"];
      return new Command(folder.path, words, false, bucket.childEnv(env)).ended();
    };
    // A prefix, an object, and an input on this machine whose output would be there.
    const ended = await Promise.all([
      run(bucket.url("in/"), bucket.url(out)),
      run(bucket.url("in/a.txt"), "out"),
      run("in", bucket.url(out)),
    ]);
    for (const { code, stderr, stdout } of ended) {
      expect(stderr).toContain(message);
      expect(code).toBe(exitCode);
      expect(`${stdout}${stderr}`).not.toMatch(/hush|secret\+key|This is a bug/);
    }
    expect(await names()).toEqual([]);
  });

  test("a missing bucket", async () => {
    using folder = folderWith(WORD_COUNT);
    const missing = `s3://absent-${bucket.name}`;
    const work = ["--work-dir", "work"];
    const run = (...words: string[]) =>
      new Command(folder.path, ["run", "job.ts", ...words, ...work], false, bucket.childEnv());
    const input = await run(`${missing}/in/`, "-o", "out").ended();
    expect(input.stderr).toContain(`Cannot list ${missing}/in/: there is no such bucket.`);
    expect(input.code).toBe(2);
    const output = await run("in", "-o", `${missing}/out`).ended();
    expect(output.stderr).toContain("there is no such bucket. Check its name and the endpoint");
    expect(output.stderr).toContain("or create it.");
    expect(output.code).toBe(2);
  });

  test("the credentials, the region and the endpoint of a profile are used", async () => {
    using folder = folderWith(WORD_COUNT);
    const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, AWS_ENDPOINT_URL_S3 } =
      bucket.env;
    folder.write(
      "credentials",
      `[mine]\naws_access_key_id = ${AWS_ACCESS_KEY_ID}\n` +
        `aws_secret_access_key = ${AWS_SECRET_ACCESS_KEY}\n`,
    );
    folder.write(
      "config",
      `[profile mine]\nregion = ${AWS_REGION}\nendpoint_url = ${AWS_ENDPOINT_URL_S3}\n`,
    );
    const { code, stderr } = await start(folder, [], {
      ...NONE,
      AWS_PROFILE: "mine",
      AWS_REGION: undefined,
      AWS_ENDPOINT_URL_S3: undefined,
      AWS_SHARED_CREDENTIALS_FILE: folder.at("credentials"),
      AWS_CONFIG_FILE: folder.at("config"),
    }).ended();
    expect(stderr).toContain("done");
    expect(code).toBe(0);
  });
});

/**
 * Tells, from the thread that runs it, whether the library of S3 is loaded there, as V8 sees it.
 */
const LOADED = jobFile({
  before: 'import { Session } from "node:inspector";',
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, _line, emit) {
    const urls = [];
    const session = new Session();
    session.connect();
    session.on("Debugger.scriptParsed", ({ params }) => urls.push(params.url));
    session.post("Debugger.enable");
    session.disconnect();
    const names = urls.map((url) => url.replace(/.*\\//, ""));
    emit(["engine.cjs", "s3-sdk.cjs"].filter((name) => names.includes(name)).join(" "), 1);
  },
  combine: sum,
  reduce: sum,`,
});

test("a run without S3 does not load the library of S3 in any thread", async () => {
  using folder = new RunFolder({ "job.ts": LOADED, "in/a.txt": "a\n" });
  for (const inline of [false, true]) {
    const words = ["run", "job.ts", "in", "-o", `out-${inline}`, "--work-dir", "work"];
    const command = new Command(folder.path, inline ? [...words, "--inline"] : words);
    expect((await command.ended()).code).toBe(0);
    expect(folder.read(`out-${inline}/part-00000`)).toBe("engine.cjs\t1\n");
  }
  await bucket.put("one/a.txt", "a\n");
  const ran = await runOnS3(folder, bucket, {
    inputs: [bucket.url("one/")],
    output: bucket.url(out),
    partitions: 1,
  });
  expect(ran.parts).toEqual(["engine.cjs s3-sdk.cjs\t1\n"]);
});
