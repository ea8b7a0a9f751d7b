/**
 * The parts of a key that cannot share a project, each with one of its own: some hide others, as a
 * package outside the bundle makes any edit count. A number `n` says which version a project has.
 * Where a part does not show in the result by itself, the job also gets `n` from a program, which no key
 * covers, so a result that is taken from the cache shows there.
 */

import { mkdirSync, symlinkSync } from "node:fs";
import type { WebServer } from "../../support/web-server.ts";
import { zipFile } from "../../support/zip-file.ts";
import { otherBuild } from "./other-build.ts";
import type { RunFolder } from "./run-folder.ts";

export interface Project {
  /** It may use `s`, `fs`, `lines` and `unseen()`. */
  readonly job: string;
  /** Those that are as before are not written again. */
  readonly files?: Readonly<Record<string, string | Buffer>>;
  /** By default `in`, which has the file `a` with two lines. */
  readonly inputs?: readonly string[];
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly sheaf?: string;
}

type Make = (n: number, folder: RunFolder, server: WebServer) => Project;

const mapping = (value: string, before = ""): string =>
  `${before}\nexport default lines.map((line) => String(${value}));`;
const UNSEEN = mapping("unseen()");
const COUNT = "export default lines.groupBy((line) => ({ first: line[0] })).count();";
const defined = (fields: string): string => `s.defineJob({
  input: s.text(), intermediate: { key: s.string(), value: s.int() }, reduce: s.sum, ${fields} })`;
const PARAMS = '{ "~standard": { version: 1, vendor: "test", validate: (value) => ({ value }) } }';
/** No reach can see what it holds. */
const hidden = (value: string): string => `const box = new WeakMap([[Object, ${value}]]);`;
const LOG = `${"x".repeat(990)},y\n`.repeat(2500);
const columns = (field: string): string => `export default s
  .from(s.csv({ columns: { c1: "int", c2: "int", c3: "int" } }))
  .sortBy("c1").sortBy("c1").map((row) => row.${field});`;

export const KEY_PARTS: Readonly<Record<string, Make>> = {
  "the path of a file"(n, folder) {
    if (!folder.has(`day=${n}`)) symlinkSync(folder.at("in"), folder.at(`day=${n}`), "junction");
    return { job: UNSEEN, inputs: [`day=${n}`] };
  },
  "its name": (n) => ({
    job: `export default ${defined("map: ({ path }, _, emit) => emit(path, 1)")};`,
    files: { "1/2/3/a": "a\n" },
    inputs: [["1", "2", "3"].slice(0, n).join("/")],
  }),
  "the keys that a window sends": (n) => ({
    job: `export default s.from(s.csv({ columns: { shop: "string", day: "int", n: "int" } }))
      .groupBy("shop").sortBy("day").window((of) => ({ sum: of.running().sum("n") }))
      .select(...${JSON.stringify(["sum", "shop", "day"].slice(0, n))});`,
    files: { "in/a": "shop,day,n\na,1,10\n" },
  }),
  "the fields that a join keeps for the best records": (n) => ({
    job: `const rows = s.from(s.csv({ columns: { id: "int", a: "int", b: "int", c: "int" } }));
      const users = rows.distinct();
      const ids = s.from(s.csv({ columns: { id: "int" } }), { path: "in/a" }).groupBy("id").count();
      const top = ids.join(users, "id", "id").sortBy(([it]) => it.count).take(2)
        .map(([, user]) => ({ ${["a: user.a", "b: user.b", "c: user.c"].slice(0, n)} }));
      export default s.outputs({ top, users: users.sortBy("a") });`,
    files: { "in/a": "id,a,b,c\n1,2,3,4\n2,5,6,7\n3,8,9,0\n" },
  }),
  "the key fields that the function of a group reads": (n) => ({
    job: `export default s.from(s.csv({ columns: { a: "int", b: "int", c: "int" } }))
      .groupBy("a", "b").flatMap((_, rows) =>
        [...rows].map((row) => ${["row.c", "row.c + row.a", "row.c + row.b"][n - 1]}));`,
    files: { "in/a": `a,b,c\n${"1,2,3\n".repeat(2000)}` },
  }),
  "whether a later step tells an absent field from an undefined one": (n) => ({
    job: `export default lines
      .map((line) => Object.fromEntries(line.split("&").map((pair) => pair.split("="))))
      .sortBy("id")
      .map((row) => (${n === 1 ? "{ name: row.name }" : `{ name: "none ${n}", ...row }`}))
      .groupBy("name").count();`,
    files: { "in/a": "id=1&name=x\nid=2\n".repeat(1000) },
  }),
  "R, if map tasks tell all partitions the columns": (n) => ({
    job: `export default s.from(s.ndjson()).write({ format: "csv", partitionBy: ["k"] });`,
    files: {
      "in/a": '{"k":"a","x":1}\n',
      "in/b": [..."bcdefg"].map((k) => `{"k":"${k}","y":${n}}\n`).join(""),
    },
    flags: ["-R", String(n + 1), "--map-tasks", "2"],
  }),
  "its ETag"(n, _folder, server) {
    server.files.set("a", `${n}\n`);
    return { job: mapping("line"), inputs: [server.url("a")] };
  },
  "its content, if its time is in the future": (n, folder) => ({
    job: mapping("line"),
    files: { "in/a": `${n}\n`, "behind.cjs": "const { now } = Date; Date.now = () => now() - 1e7" },
    env: { NODE_OPTIONS: `--require ${JSON.stringify(folder.at("behind.cjs"))}` },
  }),
  "the files of an archive": (n) => ({
    job: mapping("line"),
    files: { "a.zip": zipFile(["1", "2", "3"].map((name) => ({ name, content: name }))) },
    inputs: [`a.zip/${n}*`],
  }),
  "the offsets of a split": (n) => ({
    job: COUNT,
    files: { "in/a": [..."abcd"].map((it) => `${it}\n`.repeat(600)).join(""), "in/b": String(n) },
    flags: ["--split-size", "1K"],
  }),
  "the old bytes of a log": (n) => ({
    job: COUNT,
    files: { "in/a": `${n}\n${LOG}${"end\n".repeat(n)}` },
  }),
  "the guesses about a grown CSV file": (n) => ({
    job: `export default s.from(s.csv({ rowBytesMax: 8e6 }))
      .groupBy(() => ({ n: unseen() })).count();`,
    files: { "in/a": `a,b\n${LOG}${"x,y\n".repeat(n)}` },
  }),
  "the columns of the first file": (n) => ({
    job: columns("c1"),
    files: {
      "in/a": `${["c1,c2,c3", "c2,c1,c3", "c3,c2,c1"][n - 1]}\n1,2,3\n`,
      "in/b": "4,5,6\n",
    },
  }),
  "the columns that a later step reads": (n) => ({
    job: columns(`c${n}`),
    files: { "in/a": "c1,c2,c3\n1,2,3\n" },
  }),
  "the version of a source": () => ({
    job: `export default s.from(
      s.source({ pieces: () => [0], read: () => [unseen()], version: unseen }));`,
    inputs: [],
  }),
  "the codecs of a job": (n) => ({
    job: `export default ${defined(`map: (_, line, emit) => emit(line, +unseen()), reduce: s.max,
      intermediate: { key: s.string(), value: ${["s.int()", "s.float()", "s.json()"][n - 1]} }`)};`,
  }),
  "the memory of a combiner that may round": (n) => ({
    job: `export default ${defined(`map: (_, line, emit) => emit(line, +unseen()),
      intermediate: { key: s.string(), value: s.float() }, combine: (a, b) => a + b`)};`,
    flags: ["--memory", `${n}00M`],
  }),
  "the links between operators": (n) => ({
    job: `const all = ["a", "b", "c"].map((mark) => lines.map((line) => line + mark));
export default s.outputs({ ...all, last: all[${n - 1}].map((line) => line) });`,
  }),
  "which result of a step a side is": (n) => ({
    job: `const counts = lines.groupBy((line) => ({ line })).count();
const all = ["a", "b", "c"].map((mark) => counts.map(({ line }) => line + mark));
const sides = { ...all.map((each) => each.asArray()) };
export default lines.using(sides).filter(() => true).sortBy((line) => line)
  .using({ one: sides[${n - 1}] }).map((_, { one }) => one[0]);`,
  }),
  "the last round, if until() ends a step": (n) => ({
    job: `const first = ${defined("map: (_, line, emit) => emit(line, 1)")};
const again = ${defined("input: s.outputOf(first), map: (key, n, emit) => emit(key, n)")};
export default s.pipeline(first).repeat(again, { times: 9, until: () => true });`,
    files: { "in/a": `${n}\n` },
  }),
  "the input of a reduce task, if calls may be skipped": () => ({
    job: `export default ${defined(`calls: { retries: 0 }, async map(_, line, emit) {
      if (line > unseen()) throw new Error("Not yet.");
      emit(line, 1);
    }`)};`,
    files: { "in/a": "1\n2\n3\n4\n" },
    flags: ["--skip-bad-records", "9"],
  }),
  "the name of a function": (n) => ({
    job: mapping("rules[0].name", `const rule${n} = () => 0, rules = [rule${n}];`),
  }),
  "a hidden global": (n) => ({
    job: mapping("rate", `Object.defineProperty(globalThis, "rate", { value: ${n} });`),
  }),
  "a method that is added to a built-in class": (n) => ({
    job: mapping("Buffer.from(line).rate()", `Buffer.prototype.rate = () => ${n};`),
  }),
  "the whole job, for an opaque object": (n) => ({
    job: mapping("box.get(Object)", hidden(String(n))),
  }),
  "a later function that has filled an opaque object": (n) => ({
    job: `const later = (value) => value + ${n}; ${hidden("[0].map(later)")}
export default lines.map(() => box.get(Object)[0]).sortBy((it) => it).map(later);`,
  }),
  "a function of a step that reaches very many others": (n) => ({
    job: mapping(`rules.length + ${n}`, "const rules = Array.from(Array(1001), () => () => 0);"),
  }),
  "all params, for an opaque object": (n) => ({
    job: `export default s.withParams(${PARAMS}, ({ n }) => {
      ${hidden("n")} return lines.map(() => box.get(Object)); });`,
    flags: ["--param", `n=${n}`],
  }),
  "what the module has read, for an opaque object": (n) => ({
    job: mapping("box.get(Object)", hidden('fs.readFileSync("rate", "utf8")')),
    files: { rate: String(n) },
  }),
  "what withParams() has listed, for an opaque object": (n) => ({
    job: `export default s.withParams(${PARAMS}, () => {
      ${hidden('fs.readdirSync("rates")')} return lines.map(() => box.get(Object).join()); });`,
    files: { [`rates/${n}`]: "" },
  }),
  "a file beside the job": (n) => ({
    job: mapping('fs.readFileSync(new URL(\n"./rate", // Daily.\nimport.meta.url))'),
    files: { rate: String(n) },
  }),
  "a package outside the bundle": (n) => ({
    job: mapping('load("./rate.js")', 'import { load } from "outside";'),
    files: {
      "node_modules/outside/package.json": "{}",
      "node_modules/outside/index.js": "exports.load = (name) => require(name);",
      "node_modules/outside/rate.js": `module.exports = ${n};`,
    },
  }),
  "the build of Sheaf": (n, folder) => ({
    job: UNSEEN,
    sheaf: otherBuild(folder.at("sheaf"), String(n)),
  }),
  "the time zone": (n) => ({
    job: mapping("new Date(0).getHours()"),
    env: { TZ: `Etc/GMT-${n}` },
  }),
  "the locale": (n) => ({
    job: mapping("(1234.5).toLocaleString()"),
    env: { LC_ALL: ["en_US", "de_DE", "fr_FR"][n - 1]! },
  }),
  "the variables of --env": (n) => ({ job: UNSEEN, flags: ["--env", `RATE=${n}`] }),
  "the words of the command": (n) => ({
    job: mapping("process.argv && unseen()"),
    flags: ["--max-attempts", String(n)],
  }),
  "the current folder"(n, folder) {
    mkdirSync(folder.at(`here-${n}`), { recursive: true });
    return { job: mapping("process.cwd()"), cwd: `here-${n}`, inputs: [folder.at("in")] };
  },
};
