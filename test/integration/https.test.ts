/** Jobs read their input from web servers: on this machine, and on a cluster. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync, gunzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { ClusterProcesses } from "../cluster/support/cluster-processes.ts";
import { childEnvironment } from "../support/child-environment.ts";
import { TlsFront } from "../support/s3/tls-front.ts";
import { tableOf } from "../support/typed-tables.ts";
import { type Habits, WebServer } from "../support/web-server.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";
import { addUp, SUMS, WEB_FILES, WEB_JOBS } from "./support/web-jobs.ts";

const TOKEN = { SHEAF_HTTP_TOKEN: "s3cret" };
const NEEDS_TOKEN: Habits = {
  before: ({ headers }, response) =>
    headers.authorization !== "Bearer s3cret" && Boolean(response.writeHead(401).end()),
};

/** The content of all files below a folder. */
function storedIn(folder: string): string {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  const contents = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name)));
  return contents.map((bytes) => (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes)).join();
}

test.each<[string, Habits]>([
  ["a.csv?v=1", {}],
  ["a.parquet", {}],
  ["a.csv", { noLength: true, encoding: "gzip" }],
  ["a.csv.gz", { noRanges: true }],
  ["a.parquet", { noRanges: true }],
])("%s is read from a server with %j", async (name, habits) => {
  using folder = new RunFolder(WEB_JOBS);
  await using server = await WebServer.start(WEB_FILES);
  server.habits = habits;
  const { stdout, stderr } = await addUp(folder.path, server.url(name));
  expect(stdout, stderr).toBe(SUMS);
  const starts = new Set(server.requests.map(({ headers }) => headers.range?.split("-")[0]));
  expect(starts.size > 3).toBe(Object.keys(habits).length === 0);
});

test("slots read the generated response that planning has seen, and no page as CSV", async () => {
  using folder = new RunFolder(WEB_JOBS);
  await using server = await WebServer.start();
  const answers = [WEB_FILES["a.csv"], "<html>\n<p>This link has expired.\n"];
  server.habits = { before: (_, response) => Boolean(response.end(answers.shift())) };
  const flags = ["-o", "-", "--slots", "2"];
  expect((await addUp(folder.path, server.url("export"), {}, flags)).stdout).toBe(SUMS);
  expect((await addUp(folder.path, server.url("export"))).stderr).toContain("an HTML page");
});

test("HTTPS needs a trusted certificate, is never left, and its token is not kept", async () => {
  using folder = new RunFolder(WEB_JOBS);
  await using server = await WebServer.start(WEB_FILES);
  const front = new TlsFront(folder.at("certs"), () => server.url());
  await front.start();
  onTestFinished(() => front.stop());
  const url = `${front.url}/a.csv`;
  expect((await addUp(folder.path, url)).stderr).toContain("NODE_EXTRA_CA_CERTS");

  const history = folder.at("history");
  const env = { ...TOKEN, NODE_EXTRA_CA_CERTS: front.authorityPath, SHEAF_HISTORY: history };
  server.habits = NEEDS_TOKEN;
  expect((await addUp(folder.path, url, env)).stdout).toBe(SUMS);
  const location = server.url("a.csv?sig=s3cret");
  server.habits = { before: (_, response) => Boolean(response.writeHead(301, { location }).end()) };
  const downgraded = await addUp(folder.path, url, env);
  expect(downgraded.stderr).toContain("without HTTPS");
  const refused = await addUp(folder.path, url.replace("//", "//me:s3cret@"), env);
  expect(refused.code).toBe(2);
  expect(storedIn(history)).toContain(url);
  expect(storedIn(history) + downgraded.stderr + refused.stderr).not.toContain("s3cret");
});

test("a URL is refused as an output, before any request", async () => {
  using folder = new RunFolder(WEB_JOBS);
  await using server = await WebServer.start(WEB_FILES);
  const ended = await addUp(folder.path, server.url("a.csv"), {}, ["-o", server.url("out")]);
  expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining("only reads such") });
  expect(server.requests).toEqual([]);
});

test("a cluster reads with the token of its own machines, and stores it nowhere", async () => {
  using folder = new RunFolder(WEB_JOBS);
  await using server = await WebServer.start(WEB_FILES);
  const environment = childEnvironment(TOKEN);
  await using cluster = await ClusterProcesses.start(folder, 1, { environment });
  for (const [name, output, habits] of [
    ["a.parquet?v=1", "first", {}],
    ["a.csv", "second", { noLength: true }],
  ] as const) {
    server.habits = { ...NEEDS_TOKEN, ...habits };
    const flags = ["-o", output, "--masters", cluster.address];
    const { code, stderr } = await addUp(folder.path, server.url(name), TOKEN, flags);
    expect(code, stderr).toBe(0);
    expect(folder.read(`${output}/part-00000`)).toBe(SUMS);
  }
  expect(storedIn(folder.at("master-1"))).toContain(server.url("a.csv"));
  expect(storedIn(folder.at("master-1"))).not.toContain("s3cret");
});

test("eval knows the format of URLs that differ in their query, and names a page", async () => {
  using folder = new RunFolder({});
  await using server = await WebServer.start({
    "a.csv.br": brotliCompressSync("name\nAnn\nBo\n"),
    export: "<!DOCTYPE html>\n<p>Try later",
  });
  const count = (...names: string[]) =>
    sheaf(folder.path, "eval", "rows.count()", ...names.map((it) => server.url(it)));
  expect((await count("a.csv.br?year=1", "a.csv.br?year=2")).stdout).toBe("count\n4\n");
  expect((await count("export")).stderr).toContain("export is a web page");
});

test("a download that is dropped between two short ranges does not end the process", async () => {
  using folder = new RunFolder({});
  await using server = await WebServer.start({ "a.csv": `id,v\n${"123456,1\n".repeat(300_000)}` });
  server.habits = { rangeBytesMax: 100_000 };
  const { stdout, stderr } = await sheaf(folder.path, "eval", "rows.count()", server.url("a.csv"));
  expect(stdout, stderr).toBe("count\n300000\n");
});

test("the footer of a partition that a filter skips is fetched once", async () => {
  using folder = new RunFolder({
    "job.js": `import { from, parquet } from "sheaf";
      export default from(parquet({ columns: { id: "int", day: "int" } }))
        .filter(({ day }) => day === 7).count();`,
  });
  // Together, these files exceed the cache of footers.
  const rows = Array.from({ length: 7000 }, (_, at) => ({ id: Math.imul(at, 0x9e3779b1) * 4099 }));
  const table = await tableOf({ id: "int" }, rows);
  const names = Array.from({ length: 80 }, (_, day) => `day=${day}/a.parquet`);
  await using server = await WebServer.start(Object.fromEntries(names.map((it) => [it, table])));
  const urls = names.map((it) => server.url(it));
  const { stdout, stderr } = await sheaf(folder.path, "run", "job.js", ...urls, "-o", "-");
  expect(stdout, stderr).toBe("count\n7000\n");
  const whole = `bytes=0-${table.length - 1}`;
  const fetched = server.requests.filter(({ headers }) => headers.range === whole);
  expect(fetched.filter(({ url }) => !url!.startsWith("/day=7/"))).toHaveLength(names.length - 1);
});
