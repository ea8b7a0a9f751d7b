/**
 * The server of the pages, asked over HTTP.
 */

import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, describe, expect, it } from "vitest";
import { PagesClient } from "../../../test/support/pages-client.ts";
import { attemptRow, runRecord, stepRecord } from "../../../test/support/run-records.ts";
import { RunsInMemory } from "../../../test/support/run-source.ts";
import { seededBytes } from "../../../test/support/seeded-bytes.ts";
import { SheafError } from "../../base/error.ts";
import { makeCertificateFolder } from "../../cluster/rpc/certificates/certificate-folder.ts";
import { parseHostName } from "../../cluster/rpc/certificates/host-name.ts";
import { readTlsIdentity } from "../../cluster/rpc/security/tls-identity.ts";
import { Token } from "../../cluster/rpc/security/token.ts";
import { unpackAttempts } from "../../history/attempt-table.ts";
import type { RunList, SentRun, TaskPage } from "../api.ts";
import { PagesServer, type PagesServerOptions } from "./pages-server.ts";

const key = seededBytes(32);
const address = { host: "127.0.0.1", port: 0 };
const servers: PagesServer[] = [];
let runs: RunsInMemory;
let server: PagesServer;
let browser: PagesClient;

async function serve(options: Partial<PagesServerOptions> = {}): Promise<PagesServer> {
  const started = await PagesServer.listen({
    source: runs,
    place: "this machine",
    address,
    key,
    ...options,
  });
  servers.push(started);
  return started;
}

async function signedIn(to: PagesServer): Promise<PagesClient> {
  const client = new PagesClient(to);
  await client.signIn(to);
  return client;
}

beforeEach(async () => {
  const rows = Array.from({ length: 60 }, (_, task) => attemptRow({ task, runMs: 1000 + task }));
  runs = new RunsInMemory(
    runRecord([stepRecord(rows)], { id: "r-2", name: "daily" }),
    runRecord([], { id: "r-1", name: "daily", state: "failed" }),
  );
  server = await serve();
  browser = await signedIn(server);
});
afterEach(async () => {
  for (const each of servers.splice(0)) await each.close();
});

describe("an address that was printed", () => {
  it("signs in the first browser that opens it, and disappears from the address bar", async () => {
    const printed = server.newAddress("runs/r-2");
    const open = () => fetch(`${printed}&step=1`, { redirect: "manual" });
    const first = await open();
    expect(first.status).toBe(303);
    const to = first.headers.get("location")!;
    expect(new URL(to, printed).href).toBe(`${new PagesClient(server).base}runs/r-2?step=1`);
    expect(first.headers.get("set-cookie")).toMatch(
      /^sheaf-[\w-]{8}=[\w.-]+; Path=\/; Max-Age=604800; HttpOnly; SameSite=Strict$/,
    );
    const second = await open();
    expect([second.status, second.headers.get("location")]).toEqual([303, to]);
    expect(second.headers.get("set-cookie")).toBeNull();
  });

  it("is valid for one start of the server, while browsers stay signed in", async () => {
    const printed = server.newAddress();
    await server.close();
    const next = await serve({ address: server.address });
    expect((await fetch(printed, { redirect: "manual" })).headers.get("set-cookie")).toBeNull();
    expect((await browser.get("api/runs")).status).toBe(200);
    const other = await serve({ key: seededBytes(32, "other") });
    const stranger = new PagesClient(other);
    stranger.cookie = browser.cookie;
    expect((await stranger.get("api/runs")).status).toBe(403);
    expect(next.address).toEqual(server.address);
  });

  it("is the only one that signs in", async () => {
    const good = new URL(server.newAddress()).searchParams.get("token")!;
    const altered = good.replace(/^./, (first) => (first === "A" ? "B" : "A"));
    for (const token of ["", "x", `${good}x`, altered, good.split(".")[0]!]) {
      const { headers } = await browser.get(`?token=${token}`);
      expect(headers.get("set-cookie")).toBeNull();
    }
    expect((await browser.get(`?token=${good}`)).headers.get("set-cookie")).not.toBeNull();
  });
});

describe("the server of the pages", () => {
  it("shows no runs to a browser that is not signed in", async () => {
    const stranger = new PagesClient(server);
    for (const path of ["api/runs", "api/runs/r-2", "api/changes", "api/nothing", "metrics"]) {
      const { status, text } = await stranger.get(path);
      expect([path, status, JSON.parse(text)]).toMatchObject([
        path,
        403,
        { error: { code: "ACCESS_DENIED", message: /not signed in/ } },
      ]);
    }
    const ended = browser.cookie.replace(/=\d+/, "=1000000000000");
    expect((await stranger.get("api/runs", { cookie: ended })).status).toBe(403);
  });

  it("answers only to its own host name, so that no other site can imitate it", async () => {
    const { port } = server.address;
    for (const host of [`127.0.0.1:${port}`, "localhost", "LOCALHOST:8080", "[::1]:1"]) {
      expect((await browser.raw("/api/runs", { host })).status).toBe(200);
    }
    for (const host of ["evil.example", `127.0.0.1.evil.example:${port}`, "10.0.0.1"]) {
      const { status, text } = await browser.raw("/api/runs", { host });
      expect([host, status]).toEqual([host, 403]);
      expect(text).toContain("--advertise");
    }
  });

  it("forbids browsers to use its pages in other sites", async () => {
    for (const path of ["api/runs", "nothing", `?token=x`]) {
      const { headers } = await browser.get(path);
      expect(headers.get("content-security-policy")).toMatch(
        /^default-src 'none'; script-src 'self'/,
      );
      expect(headers.get("content-security-policy")).not.toContain("unsafe");
      expect(headers.get("x-content-type-options")).toBe("nosniff");
      expect(headers.get("cross-origin-resource-policy")).toBe("same-origin");
      expect(headers.get("referrer-policy")).toBe("no-referrer");
      expect(headers.get("access-control-allow-origin")).toBeNull();
    }
  });

  it.each([
    ["GET", "/api/runs/..%2f..%2fetc", 400, '"..%2f..%2fetc" is not the id of a run.'],
    ["GET", "/api/runs/r-9", 404, "There is no run r-9, or it is no longer kept."],
    ["GET", "/api/runs/r-2/tasks?step=7", 404, "Run r-2 has no iteration 1 of step 7."],
    ["GET", "/api/runs/r-2/tasks?page=-1", 400, 'The parameter "page" takes an integer.'],
    [
      "GET",
      "/api/runs/r-2/log?task=all",
      400,
      'The parameter "task" takes an attempt, such as reduce/17/0.',
    ],
    [
      "GET",
      `/api/runs?q=${"x".repeat(1001)}`,
      400,
      'The parameter "q" takes up to 1,000 characters.',
    ],
    ["GET", "/api/cluster", 404, "These pages show the runs of one machine, not of a cluster."],
    ["GET", "/../../etc/passwd", 404, "There is no such page."],
    ["GET", "/toString", 404, "There is no such page."],
    ["GET", "//runs/r-2", 404, "There is no such page."],
    ["DELETE", "/api/runs/r-2", 405, "This address takes GET, HEAD only."],
    ["POST", "/api/runs", 405, "This address takes GET, HEAD only."],
    ["GET", "http://evil.example/", 404, "There is no such page."],
  ])("refuses %s %s", async (method, path, status, message) => {
    const answer = await browser.raw(path, {}, method);
    expect([answer.status, JSON.parse(answer.text).error.message]).toEqual([status, message]);
  });

  it("sends a run with its attempts and the earlier runs of the same name, compressed", async () => {
    const { text, headers } = await browser.get("api/runs/r-2");
    expect(headers.get("content-encoding")).toBe("gzip");
    const { run, past } = JSON.parse(text) as SentRun;
    expect(unpackAttempts(Buffer.from(run.steps[0]!.attempts, "base64"))).toHaveLength(60);
    expect(past.map(({ id, hasFailed }) => [id, hasFailed])).toEqual([
      ["r-1", true],
      ["r-2", false],
    ]);
  });

  it("sorts and divides the table of tasks", async () => {
    const page = await browser.json<TaskPage>("api/runs/r-2/tasks?sort=took&page=1&filter=map");
    expect([page.count, page.pages, page.rows.length]).toEqual([60, 3, 25]);
    expect(page.rows[0]!.task).toBe(34);
  });

  it("sends the log of an attempt, and says so if there is none", async () => {
    runs.logs.set("r-2/map/17/0", "<b>hello</b>\n");
    expect(await browser.json("api/runs/r-2/log?task=map/17/0")).toEqual({
      text: "<b>hello</b>\n",
    });
    expect(await browser.json("api/runs/r-2/log?task=map/17/1")).toEqual({});
  });

  it("shows the last list and its time while no master answers", async () => {
    await browser.json("api/runs");
    runs.trouble = new SheafError("CLUSTER_UNREACHABLE", "No master answers.");
    const lost = async () => (await browser.json<RunList>("api/runs")).lostSinceMs;
    await expect.poll(lost).toBeGreaterThan(0);
    expect((await browser.json<RunList>("api/runs")).runs).toHaveLength(2);
    const { status, text } = await browser.get("api/runs/r-1");
    expect([status, JSON.parse(text).error.code]).toEqual([503, "CLUSTER_UNREACHABLE"]);
    runs.trouble = undefined;
    await expect.poll(lost).toBeUndefined();
  });

  it("reports a bug on its console, and not to the browser", async () => {
    const bugs: unknown[] = [];
    const buggy = await signedIn(await serve({ onBug: (thrown) => bugs.push(thrown) }));
    runs.trouble = new TypeError("secret of the server");
    const { status, text } = await buggy.get("api/runs/r-1");
    expect([status, text]).toEqual([500, expect.not.stringContaining("secret")]);
    expect(bugs).toEqual([runs.trouble]);
  });

  it("listens on other addresses than loopback only with TLS", async () => {
    await expect(serve({ address: { host: "0.0.0.0", port: 0 } })).rejects.toThrow(
      /Cannot listen on 0\.0\.0\.0:0 without TLS/,
    );
  });
});

describe("a stream of changes", () => {
  it("sends an event at once, and whenever a run has changed, until it is closed", async () => {
    runs.records.unshift(runRecord([], { id: "r-3", state: "running" }));
    const controller = new AbortController();
    const events = browser.events("api/changes?run=r-3", controller.signal);
    expect((await events.next()).value).toBe("changed");
    // The first look is what later ones are compared with.
    await expect.poll(() => runs.reads).toBeGreaterThan(0);
    runs.change(runRecord([], { id: "r-3", state: "succeeded" }));
    expect((await events.next()).value).toBe("changed");
    expect(server.idleMs).toBe(0);
    controller.abort();
    await expect.poll(() => server.idleMs).toBeGreaterThan(0);
  });

  it("asks the source as often for many browsers as for one", async () => {
    runs.records.unshift(runRecord([], { id: "r-3", state: "running" }));
    const controller = new AbortController();
    const streams = Array.from({ length: 20 }, () =>
      browser.events("api/changes?run=r-3", controller.signal),
    );
    await Promise.all(streams.map((events) => events.next()));
    const before = runs.reads;
    runs.change(runRecord([], { id: "r-3", state: "running", skippedRecords: 1 }));
    await Promise.all(streams.map((events) => events.next()));
    expect(runs.reads - before).toBeLessThanOrEqual(3);
    controller.abort();
  });
});

describe("pages that may cancel", () => {
  const cancel = (from: PagesClient, headers: Record<string, string>) =>
    from.raw("/api/runs/r-2/cancel", headers, "POST");

  const allow = () => {
    runs.cancel = async (id) => {
      runs.cancelled.push(id);
    };
  };

  it("need the option for that", async () => {
    allow();
    const { status, text } = await cancel(browser, { "sec-fetch-site": "same-origin" });
    expect([status, text]).toEqual([403, expect.stringContaining("without --allow-cancel")]);
  });

  it("accept cancellations only from their own scripts, not from other sites with the cookie", async () => {
    allow();
    const allowed = await serve({ allowCancel: true });
    const own = `http://127.0.0.1:${allowed.address.port}`;
    const client = await signedIn(allowed);
    for (const headers of [
      {},
      { origin: "http://127.0.0.1:3000" },
      { origin: "null" },
      { origin: own, "sec-fetch-site": "same-site" },
      { "sec-fetch-site": "none" },
    ]) {
      expect((await cancel(client, headers)).status).toBe(403);
    }
    expect(runs.cancelled).toEqual([]);
    expect((await cancel(client, { origin: own })).status).toBe(200);
    expect((await cancel(client, { "sec-fetch-site": "same-origin" })).status).toBe(200);
    expect(runs.cancelled).toEqual(["r-2", "r-2"]);
    expect((await cancel(new PagesClient(allowed), { origin: own })).status).toBe(403);
  });
});

describe("pages behind a proxy", () => {
  it("work with the proxy's name and path, whether or not it removes the path", async () => {
    const advertised = new URL("https://data.example/sheaf/");
    const proxied = await serve({ advertised });
    const printed = new URL(proxied.newAddress("runs/r-2"));
    expect(`${printed.origin}${printed.pathname}`).toBe("https://data.example/sheaf/runs/r-2");
    const client = new PagesClient(proxied);
    const host = { host: "data.example" };
    const { headers } = await client.raw(printed.pathname + printed.search, host);
    expect(headers).toMatchObject({
      location: "./r-2",
      "set-cookie": [expect.stringMatching(/; Secure$/)],
    });
    client.keepCookie(headers["set-cookie"]?.[0]);
    for (const prefix of ["/sheaf/", "/"]) {
      expect((await client.raw(`${prefix}api/runs`, host)).status).toBe(200);
    }
    expect((await client.raw("/sheaf", host)).headers.location).toBe("./sheaf/");
  });
});

describe("pages with a certificate", () => {
  const folder = mkdtempSync(join(tmpdir(), "sheaf-pages-"));
  afterAll(() => rmSync(folder, { recursive: true }));

  it("are called by the names in it, and their cookie is for encrypted connections", async () => {
    makeCertificateFolder({
      folder,
      days: 1,
      authorityFolder: undefined,
      nowMs: Date.now(),
      hosts: [parseHostName("pages.example")!, parseHostName("127.0.0.1")!],
    });
    const authority = join(folder, "ca.pem");
    const certificate = join(folder, "pages.pem");
    const tls = readTlsIdentity({ authority, certificate, key: join(folder, "pages-key.pem") });
    const encrypted = await serve({ tls });
    const printed = new URL(encrypted.newAddress());
    expect(printed.protocol).toBe("https:");
    const ask = async (host: string) => {
      const ca = readFileSync(authority);
      const call = get(printed, { ca, servername: "pages.example", headers: { host } });
      const [response] = (await once(call, "response")) as [IncomingMessage];
      response.resume();
      return [response.statusCode, response.headers["set-cookie"]?.[0]];
    };
    expect(await ask("other.example")).toEqual([403, undefined]);
    expect(await ask("pages.example")).toEqual([303, expect.stringMatching(/; Secure$/)]);
  });
});

describe("/metrics", () => {
  it("is available with its token under any host name, and the token allows nothing else", async () => {
    const text = seededBytes(32, "metrics").toString("base64url");
    const collected = await serve({ metricsToken: new Token(text, "a test") });
    const collector = new PagesClient(collected);
    const headers = { authorization: `Bearer ${text}`, host: "10.1.2.3:7079" };
    const metrics = await collector.raw("/metrics", headers);
    expect(metrics.status).toBe(200);
    expect(metrics.text).toContain('sheaf_runs{state="succeeded"} 1\n');
    // Prometheus's own format has no type "info".
    expect(metrics.text).toContain("# TYPE sheaf_build_info gauge\n");
    expect(metrics.text).toMatch(/\n# EOF\n$/);
    expect((await collector.raw("/api/runs", headers)).status).toBe(403);
    const wrong = { ...headers, host: "localhost", authorization: `Bearer ${text}x` };
    expect((await collector.raw("/metrics", wrong)).status).toBe(403);
  });
});
