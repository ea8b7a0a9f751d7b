/** `run(job)` in a program that defines the job: nothing else that the program does is repeated. */

import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { run } from "sheaf";
import { describe, expect, test } from "vitest";
import { jobFile, RunFolder } from "./support/run-folder.ts";

const NAMES = "{ defineJob, int, run, string, sum, text }";
const HEAD = `import ${NAMES} from "sheaf";
import { appendFileSync, readFileSync } from "node:fs";
const mail = () => appendFileSync("mails", "sent ");
`;
const job = (
  value: string | number,
) => `defineJob({ input: text(), intermediate: { key: string(), value: int() },
  map: (_, line, emit) => emit(line, ${value}), reduce: sum })`;
const show = (name: string) =>
  `for await (const [, n] of (await run(${name}, { inputs: ["in.txt"] })).records()) console.log(n);`;

/** Runs a program. Returns what it prints, its error, and the mails that it has sent. */
function outcome(source: string, { name = "program.mjs", files = {} } = {}) {
  using folder = new RunFolder({ "in.txt": "word\n", mails: "", [name]: source, ...files });
  mkdirSync(folder.at("node_modules"), { recursive: true });
  symlinkSync(join(import.meta.dirname, "../.."), folder.at("node_modules/sheaf"));
  const { stdout, stderr } = spawnSync(process.execPath, [name], {
    cwd: folder.path,
    encoding: "utf8",
  });
  return {
    printed: stdout.trim().split("\n").join(" "),
    error: stderr,
    mails: folder.read("mails"),
  };
}

describe("a program that runs its own job does everything else once", () => {
  test.each([
    [
      "a mail between a job file and its own job",
      `const job = ${job(1)};\n${show('"./first.ts"')}\nmail();\n${show("job")}`,
      "7 1",
    ],
    [
      "several jobs",
      `const a = ${job(1)}, b = ${job(2)};\n${show("a")}\nmail();\n${show("b")}`,
      "1 2",
    ],
    [
      "a table that a loop fills, and that is printed",
      `const table = new Map();
for (const word of readFileSync("in.txt", "utf8").split("\\n")) table.set(word, 5);
console.log(table.size); appendFileSync("mails", table.has("word") ? "sent " : "");
const job = ${job("table.get(line)")};\n${show("job")}`,
      "2 5",
    ],
    [
      "a value that is set through another name, and a global one",
      `const prices = { of: {} }; const alias = prices.of; function set() { alias.word = 3; }
set(); globalThis.factor = 2; const line = mail();
const job = ${job("prices.of[line] * factor")};\n${show("job")}`,
      "6",
    ],
    [
      "a job in a function",
      `async function main() { console.log("begun"); const job = ${job(1)};\n${show("job")} mail(); }
main();`,
      "begun 1",
    ],
    [
      "a result that is printed, of a function that runs the job",
      `const go = async (job) => (await run(job, { inputs: ["in.txt"] })).parts.length;
const count = (job) => go(job);
const job = ${job(1)};
console.log(await count(job)); mail();`,
      "1",
    ],
    [
      "a function that prepares the job",
      `let n = 0; const job = ${job("n")}; mail();
async function main() { await null; n = 4; ${show("job")} }\nmain();`,
      "4",
    ],
    [
      "a server",
      `import { createServer } from "node:http";
var job = ${job(1)};
const server = createServer(async (_, response) => { mail(); ${show("job")} response.end(); });
server.listen(0, "127.0.0.1", async () => {
  await fetch("http://127.0.0.1:" + server.address().port);
  server.close();
});`,
      "1",
    ],
  ])("%s", (_what, source, printed) => {
    const first = `import ${NAMES} from "sheaf"; export default ${job(7)};`;
    const files = { "first.ts": first };
    expect(outcome(HEAD + source, { files })).toEqual({ printed, error: "", mails: "sent " });
  });

  test("in CommonJS, as a bundler writes it", () => {
    const source = `"use strict";
var import_sheaf = require("sheaf"), { defineJob, int, string, sum, text } = import_sheaf;
var job = ${job(1)};
require("node:fs").appendFileSync("mails", "sent ");
(0, import_sheaf.run)(job, { inputs: ["in.txt"], output: "out" }).then(() => console.log("done"));`;
    const expected = { printed: "done", error: "", mails: "sent " };
    expect(outcome(source, { name: "program.cjs" })).toEqual(expected);
  });

  test("if another file calls run()", () => {
    const files = { "show.mjs": `${HEAD}export async function show(job) { ${show("job")} }` };
    const source = `${HEAD}import { show } from "./show.mjs";
const job = ${job(1)};\nmail();\nawait show(job);`;
    expect(outcome(source, { files })).toEqual({ printed: "1", error: "", mails: "sent " });
  });
});

describe("a job has the values of its program", () => {
  test.each([
    [
      "if it needs a value whose making writes",
      `const n = mail() ?? 1;\nconst job = ${job("n")};\n${show("job")}`,
      "1",
    ],
    [
      "if the function that defines it writes",
      `async function main() {\nappendFileSync("mails", "sent ");\nconst job = ${job(1)};\n${show("job")} }\nawait main();`,
      "1",
    ],
    [
      "if a module that it uses may have been changed",
      `import { price, send } from "./shop.mjs";\nawait send();\nconst job = ${job("price")};\n${show("job")}`,
      "1",
    ],
    [
      "if what it uses has changed since its first run",
      `let n = 1; mail(); const job = ${job("n")};\n${show("job")}\nn = 2;\n${show("job")}`,
      "1 2",
    ],
    [
      "if a loop changes what it uses",
      `let n = 1; mail(); const job = ${job("n")};\nwhile (n < 3) { ${show("job")}\nn += 1; }`,
      "1 2",
    ],
    [
      "if its function changes what it uses",
      `mail(); async function main() { let k = 1; const job = ${job("k")};\n${show("job")}\nk = 2;\n${show("job")} }\nmain();`,
      "1 2",
    ],
  ])("%s", (_what, source, printed) => {
    const files = { "shop.mjs": `${HEAD}export const price = 1, send = mail;` };
    expect(outcome(HEAD + source, { files })).toEqual({ printed, error: "", mails: "sent " });
  });
});

describe("run()", () => {
  test.each([false, true])("sees what the module loads now; inline: %s", async (inline) => {
    using folder = new RunFolder({ "in.txt": "word\n" });
    const before = `import { readFileSync } from "node:fs";
import { csvOutput } from "sheaf";
const price = await Promise.resolve(readFileSync(${JSON.stringify(folder.at("price"))}, "utf8"));`;
    const definition = `input: text(), intermediate: { key: string(), value: string() },
  map: (_, line, emit) => emit(line, price), reduce: identity,
  output: csvOutput({ columns: ["word", price] }),`;
    folder.write("job.ts", jobFile({ before, definition }));
    for (const price of ["a", "b", "c"]) {
      folder.write("price", price);
      await run("job.ts", { inputs: ["in.txt"], output: `${price}.csv`, cwd: folder.path, inline });
      expect(folder.read(`${price}.csv`)).toBe(`word,${price}\nword,${price}\n`);
    }
  });

  test("takes a URL of another class, and explains one that names no file", async () => {
    using folder = new RunFolder({ "in.txt": "word\n" });
    const options = { inputs: [folder.at("in.txt")], output: folder.freshOutput() };
    const { href } = new URL("./jobs/word-lengths.ts", import.meta.url);
    expect((await run({ href } as URL, options)).parts).toHaveLength(1);
    await expect(run({ href: "/_next/static/media/job.ts" } as URL, options)).rejects.toThrow(
      "Pass the path of the job's file instead",
    );
  });
});
