import type { ServerResponse } from "node:http";
import { afterEach, describe, expect, test } from "vitest";
import { errorFrom } from "../../../../test/support/input-bytes.ts";
import { type Habits, WebServer } from "../../../../test/support/web-server.ts";
import type { InputFile } from "../../../api/input.ts";
import { findInputFiles } from "../../find/find-input-files.ts";
import { openStored } from "../../read/open-source.ts";
import { checkUrls, storeEnvironment } from "../remote-stores.ts";
import { secretsFor } from "./https-access.ts";

const TEXT = Array.from({ length: 40_000 }, (_, index) => `line ${index}\n`).join("");
const OTHER = TEXT.replace("line 7\n", "LINE 7\n");

const serve = () => WebServer.start({ "a.txt": TEXT, empty: "" });
const findHere = async (url: string) => (await findInputFiles([url], "/"))[0]!;
/** The file as a worker in another process gets it. */
const find = async (url: string): Promise<InputFile> => {
  const { snapshot: _snapshot, ...file } = await findHere(url);
  return file;
};
const redirect = (response: ServerResponse, location: string) =>
  Boolean(response.writeHead(302, { location }).end());

async function read(file: InputFile, start = 0): Promise<string> {
  const source = openStored(file, start, file.sizeBytes);
  const bytes = Buffer.alloc(file.sizeBytes - start + 1);
  try {
    for (let at = 0; ;) {
      const count = await source.read(bytes, at, Math.min(bytes.length, at + 100_000));
      if (count === 0) return bytes.toString("latin1", 0, at);
      at += count;
    }
  } finally {
    source.close();
  }
}

afterEach(() => {
  for (const name of Object.keys(process.env)) {
    if (name.startsWith("SHEAF_HTTP_")) delete process.env[name];
  }
});

describe.each<Habits>([
  {},
  { validator: "weak" },
  { validator: "modified" },
  { rangeBytesMax: 10_000 },
  { noRanges: true },
  { noLength: true, validator: "none" },
  { encoding: "gzip" },
  { encoding: "deflate", noLength: true },
])("a server with %j", (habits) => {
  test("gives any range, and splits only if it has ranges", async () => {
    await using server = await serve();
    server.habits = habits;
    const file = await find(server.url("a.txt"));
    expect(file).toMatchObject({ name: "a.txt", sizeBytes: TEXT.length });
    const isWhole = Boolean(habits.noRanges ?? habits.noLength ?? habits.encoding);
    expect(file.isPlain === false).toBe(isWhole);
    expect(await read(file)).toBe(TEXT);
    expect(await read(file, 300_001)).toBe(TEXT.slice(300_001));
    expect(await find(server.url("empty"))).toMatchObject({ sizeBytes: 0 });
  });

  test("shows that a file has changed or is gone", async () => {
    await using server = await serve();
    server.habits = habits;
    const file = await find(server.url("a.txt"));
    for (const content of [OTHER, `${TEXT}more`, "less"]) {
      server.files.set("a.txt", content);
      expect((await errorFrom(read(file))).code).toBe("INPUT_CHANGED");
      expect((await errorFrom(read(file, 100))).code).toBe("INPUT_CHANGED");
    }
    server.files.clear();
    expect((await errorFrom(read(file))).code).toBe("INPUT_MISSING");
  });

  test("is asked again after an error and a broken connection", async () => {
    await using server = await serve();
    server.habits = habits;
    const file = await find(server.url("a.txt"));
    const [breaks, errors] = [[5_000, 1_000], [503]];
    server.habits = {
      ...habits,
      breaksAt: () => breaks.shift(),
      before: (_, response) =>
        errors.length > 0 && Boolean(response.writeHead(errors.pop()!).end()),
    };
    expect(await read(file)).toBe(TEXT);
    expect(breaks).toEqual([]);
  });
});

test("a server without ranges is asked once for all ranges of a file", async () => {
  await using server = await serve();
  server.habits = { noRanges: true };
  const file = await find(server.url("a.txt"));
  for (const start of [400_000, 5, 70_000]) expect(await read(file, start)).toBe(TEXT.slice(start));
  expect(server.requests).toHaveLength(2);
});

test("a cache may answer a range with the whole file", async () => {
  await using server = await serve();
  const file = await find(server.url("a.txt"));
  server.habits = { noRanges: true };
  expect(await read(file, 200_000)).toBe(TEXT.slice(200_000));
});

test("an error page with the status 200 is not taken for a range", async () => {
  await using server = await serve();
  const file = await find(server.url("a.txt"));
  const pages = ["Busy, try again"];
  server.habits = {
    before: (_, response) => pages.length > 0 && Boolean(response.writeHead(200).end(pages.pop())),
  };
  expect(await read(file)).toBe(TEXT);
});

test("a range with the status 200 is not taken for the file", async () => {
  await using server = await serve();
  server.habits = {
    before: ({ headers }, response) =>
      headers.range &&
      Boolean(response.setHeader("content-range", `bytes 0-0/${TEXT.length}`).end("l")),
  };
  expect(await read(await find(server.url("a.txt")))).toBe(TEXT);
});

test("two versions are not joined after a broken connection, even without validators", async () => {
  await using server = await serve();
  server.habits = { noRanges: true, validator: "none" };
  const file = await find(server.url("a.txt"));
  const breaks = [200_000];
  const breaksAt = () => server.files.set("a.txt", OTHER) && breaks.shift();
  server.habits = { ...server.habits, breaksAt };
  expect((await errorFrom(read(file))).code).toBe("INPUT_CHANGED");
});

test("tries are bounded, for errors and for silence; a refusal is not repeated", async () => {
  process.env.SHEAF_HTTP_TRIES = "2";
  await using server = await serve();
  for (const [status, code, requests] of [
    [500, "STORE_UNREACHABLE", 2],
    [403, "STORE_DENIED", 1],
    [400, "INPUT_UNREADABLE", 1],
    [404, "INPUT_MISSING", 1],
  ] as const) {
    server.habits = { before: (_, response) => Boolean(response.writeHead(status).end()) };
    expect((await errorFrom(find(server.url("a.txt")))).code).toBe(code);
    expect(server.requests.splice(0)).toHaveLength(requests);
  }
  process.env.SHEAF_HTTP_TIMEOUT = "50ms";
  server.habits = { before: () => true };
  expect((await errorFrom(find(server.url("a.txt")))).message).toMatch(/no progress.*2 tries/);
});

test("a query is no glob, and no part of the name", async () => {
  await using server = await WebServer.start({ "a b.txt": "x" });
  const file = await find(server.url("a%20b.txt?page=[1]&q=*#top"));
  expect(file.name).toBe("a b.txt");
  expect(server.requests[0]!.url).toBe("/a%20b.txt?page=[1]&q=*");
  expect((await errorFrom(find(server.url("*.txt")))).message).toContain("do not support globs");
});

test("the page of a folder and an unknown encoding are refused", async () => {
  await using server = await WebServer.start({ "data/": "<html>" });
  server.habits = { before: (_, response) => response.setHeader("content-type", "text/html") };
  expect((await errorFrom(find(server.url("data/")))).message).toContain("Name each file");
  server.habits = { before: (_, response) => response.setHeader("content-encoding", "compress") };
  expect((await errorFrom(find(server.url("data/")))).message).toContain('Encoding "compress"');
});

test("redirects are bounded", async () => {
  await using server = await serve();
  server.habits = { before: (_, response) => redirect(response, "/again") };
  expect((await errorFrom(find(server.url("a.txt")))).message).toContain("more than 10 times");
  expect(server.requests).toHaveLength(11);
});

test("secrets follow a redirect within the server, and none that has left it", async () => {
  process.env.SHEAF_HTTP_TOKEN = "s3cret";
  process.env.SHEAF_HTTP_QUERY = "sig=s3cret";
  await using own = await serve();
  await using other = await serve();
  const next = { "/1?v=1&sig=s3cret": "/2", "/2": other.url("3").replace("//", "//u:p@") };
  own.habits = {
    before: ({ url }, response) => url! in next && redirect(response, next[url as "/2"]),
  };
  other.habits = { before: (_, response) => redirect(response, own.url("a.txt")) };
  const file = await find(own.url("1?v=1"));
  const tokens = ({ requests }: WebServer) => requests.map(({ headers }) => headers.authorization);
  expect(tokens(own)).toEqual(["Bearer s3cret", "Bearer s3cret", undefined]);
  expect(tokens(other)).toEqual([undefined]);
  expect(await read(file)).toBe(TEXT);
  expect(JSON.stringify([file, await storeEnvironment([file.path])])).not.toContain("s3cret");
});

test("secretsFor: none over plain HTTP but to loopback, and only to the named hosts", () => {
  const gets = (url: string, env = {}) =>
    "authorization" in secretsFor(new URL(url), { SHEAF_HTTP_TOKEN: "t", ...env });
  const safe = ["https://a.example", "http://localhost:1", "http://127.0.0.2", "http://[::1]"];
  const open = ["http://a.example", "http://127.0.0.1.example", "http://localhost.example"];
  expect([...safe, ...open].filter((url) => gets(url))).toEqual(safe);
  expect(safe.filter((url) => gets(url, { SHEAF_HTTP_HOSTS: "b.example, a.example" }))).toEqual([
    "https://a.example",
  ]);
});

test.each([
  "http://me:s3cret@127.0.0.1/a",
  "http://me:s3cret/x@127.0.0.1/a",
  "http://s3cret@127.0.0.1/a",
  "http://127.0.0.1/a?X-Amz-Signature=s3cret",
  "http://127.0.0.1/a?v=1&token=s3cret",
])("%s is refused without showing its secret", async (url) => {
  for (const checking of [() => checkUrls([url]), () => checkUrls([], url)]) {
    const { code, message } = await errorFrom(checking());
    expect(code).toBe("USAGE");
    expect(message).not.toContain("s3cret");
  }
});

test.each<Habits>([
  { noRanges: true },
  { noRanges: true, validator: "modified" },
  { noLength: true, encoding: "gzip" },
  { validator: "none" },
])("one response is read from a server that generates each anew, with %j", async (habits) => {
  await using server = await serve();
  const before = () => server.files.set("a.txt", TEXT + "!".repeat(server.requests.length));
  server.habits = { ...habits, before };
  const file = await findHere(server.url("a.txt"));
  const planned = server.files.get("a.txt") as string;
  expect(await read(file)).toBe(planned);
  expect(await read(file, 300_000)).toBe(planned.slice(300_000));
  expect(server.requests.length).toBeLessThanOrEqual(2);
  const elsewhere = { ...file, snapshot: { ...file.snapshot!, descriptor: 1 } };
  expect((await errorFrom(read(elsewhere))).message).toContain("download it first");
});

test.each<Habits>([{}, { noLength: true }])("a page is no data, with %j", async (habits) => {
  const page = "\n<!-- portal -->\n<!DOCTYPE html>\n<p>Who are you?";
  await using server = await WebServer.start({ login: page, "b.log": page, "c.csv": TEXT });
  server.habits = {
    ...habits,
    before: ({ url }, response) =>
      response.setHeader("content-type", "text/html") &&
      url === "/export" &&
      redirect(response, "/login"),
  };
  for (const name of ["export", "b.log", "login?id=1&format=csv"]) {
    expect((await errorFrom(find(server.url(name)))).message).toContain("an HTML page");
  }
  expect(await read(await find(server.url("login")))).toBe(page);
  expect(await read(await find(server.url("c.csv")))).toBe(TEXT);
});

describe("a URL that redirects to mirrors with their own ETags", () => {
  async function mirrored(query: string, dayOf: (mirror: string) => string) {
    const server = await WebServer.start({ 1: TEXT, 2: TEXT });
    const before: Habits["before"] = ({ url = "" }, response) => {
      if (url === "/a") return redirect(response, `/${server.requests.length > 1 ? 2 : 1}${query}`);
      response.setHeader("last-modified", `${dayOf(url[1]!)} Jan 2020 00:00:00 GMT`);
      return response.setHeader("etag", url[1]!);
    };
    server.habits = { validator: "none", before };
    return server;
  }

  test("is read from the planned mirror", async () => {
    await using server = await mirrored("", (mirror) => mirror);
    expect(await read(await find(server.url("a")))).toBe(TEXT);
    expect(server.requests.map(({ url }) => url)).toEqual(["/a", "/1", "/1"]);
  });

  test.each(["", "?sig=s3cret"])("is read from another with the same time (%s)", async (query) => {
    await using server = await mirrored(query, () => "1");
    const file = await find(server.url("a"));
    server.files.delete("1");
    expect(await read(file)).toBe(TEXT);
    expect(JSON.stringify(file)).not.toContain("s3cret");
  });

  test("is not read from another with another time", async () => {
    await using server = await mirrored("?sig=1", (mirror) => mirror);
    expect((await errorFrom(read(await find(server.url("a"))))).code).toBe("INPUT_CHANGED");
  });
});

test("a redirect may name a file in unescaped UTF-8", async () => {
  await using server = await WebServer.start({ "größe 表.txt": "x" });
  const location = Buffer.from("/größe 表.txt").toString("latin1");
  server.habits = { before: ({ url }, response) => url === "/a" && redirect(response, location) };
  expect(await read(await find(server.url("a")))).toBe("x");
});

test("Retry-After is waited for, by the server's clock and within a bound", async () => {
  await using server = await serve();
  const date = "Wed, 01 Jan 2020 00:00:00 GMT";
  const waits = ["1", date.replace(":00 ", ":01 "), "3600"];
  server.habits = {
    before: (_, response) =>
      Boolean(response.writeHead(429, { date, "retry-after": waits.shift() }).end()),
  };
  const startMs = performance.now();
  expect((await errorFrom(find(server.url("a.txt")))).message).toMatch(/3 tries.*wait 3600 s/);
  expect(performance.now() - startMs).toBeGreaterThan(1990);
});

test("secretsFor gives each input the query of its own presigned URL", () => {
  const names = ["a?sig=1%2F", "b?v=1&sig=2", "b?v=2&sig=3"];
  const SHEAF_HTTP_QUERY = names.map((name) => `https://a.example/${name}`).join("\n");
  const queryOf = (url: string) =>
    secretsFor(new URL(`https://${url}`), { SHEAF_HTTP_QUERY }).query;
  const inputs = ["a.example/a", "a.example/b?v=2", "a.example/c", "b.example/a"];
  expect(inputs.map(queryOf)).toEqual(["sig=1%2F", "sig=3", undefined, undefined]);
});
