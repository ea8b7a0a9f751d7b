/**
 * A map that asks a server for each record: for several at a time, again after an error, and with
 * the output of one call after the other.
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, test } from "vitest";
import { Gathering } from "../support/gathering.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";

type Answer = (path: string, response: ServerResponse, request: IncomingMessage) => void;

/** A server on loopback that notes what it is asked. */
class Asked {
  readonly paths: string[] = [];
  /** The most requests that were open together. */
  atOnceMax = 0;
  #open = 0;
  readonly #server: Server;

  private constructor(answer: Answer) {
    this.#server = createServer((request, response) => {
      const path = request.url!;
      this.paths.push(path);
      this.atOnceMax = Math.max(this.atOnceMax, ++this.#open);
      response.on("close", () => this.#open--);
      answer(path, response, request);
    });
  }

  static async serve(answer: Answer): Promise<Asked> {
    const asked = new Asked(answer);
    await new Promise<void>((resolve) => asked.#server.listen(0, "127.0.0.1", resolve));
    return asked;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

const RECORDS = 1000;
const LINES = Array.from({ length: RECORDS }, (_, i) => `/${i}\n`).join("");

function jobAsking(url: string, calls: string): string {
  return jobFile({
    definition: `  input: text(),
  intermediate: { key: int(), value: string() },
  calls: ${calls},
  async map(position, line, emit, { count }) {
    emit(line.length, "tried " + position.offset);
    count("asked");
    const response = await fetch("${url}" + line);
    if (!response.ok) throw new Error("HTTP " + response.status, { cause: response });
    emit(line.length, position.offset + " " + await response.text());
  },
  reduce: identity,`,
  });
}

/** Answers with the path, after a while that differs between requests. */
const reply = (path: string, response: ServerResponse): void => {
  setTimeout(() => response.end(`for ${path}`), Number(path.slice(1)) % 7);
};

describe("calls that wait", () => {
  test("are repeated for one record, with the same output as one call after the other", async () => {
    let isQuick = false;
    const refused = new Set(Array.from({ length: 10 }, (_, i) => `/${i * 90 + 5}`));
    const first = new Gathering(9);
    await using server = await Asked.serve((path, response) => {
      if (refused.delete(path)) {
        response.writeHead(503, { "retry-after": "0" }).end();
      } else if (isQuick) response.end(`for ${path}`);
      else first.arrive(() => reply(path, response));
    });
    using folder = new RunFolder({
      "job.ts": jobAsking(server.url, "{ concurrency: 16 }"),
      "in/paths.txt": LINES,
    });
    const usual = { splitBytes: undefined as never, slots: 2 };
    const ran = await folder.run(usual);
    expect(server.paths).toHaveLength(RECORDS + 10);
    expect(server.atOnceMax).toBeGreaterThan(8);
    expect(server.atOnceMax).toBeLessThanOrEqual(16);
    expect(ran.result.counters.user).toEqual({ asked: RECORDS });
    expect(ran.events.filter(({ type }) => type === "warning")).toEqual([]);
    // One call after the other, without the waits that only change the order of the answers.
    isQuick = true;
    const { parts } = await folder.run({ inline: true });
    expect(ran.parts).toEqual(parts);
    expect((await folder.run({ splitBytes: 1500 })).parts).toEqual(parts);
  });

  test("fail the job after the last retry, without another attempt, and name the record", async () => {
    await using server = await Asked.serve((path, response) => {
      if (path === "/5") response.writeHead(503, { "retry-after": "0" }).end();
      else reply(path, response);
    });
    using folder = new RunFolder({
      "job.ts": jobAsking(server.url, "{ concurrency: 4, retries: 2 }"),
      "in/paths.txt": LINES,
    });
    const { error, events } = await folder.fail();
    expect(error.message).toContain(
      "HTTP 503\n  caused by the response 503 Service Unavailable\n  after 3 calls\n",
    );
    expect(error.message).toContain("/5");
    expect(server.paths.filter((path) => path === "/5")).toHaveLength(3);
    expect(events.filter(({ type }) => type === "attempt-failed")).toHaveLength(1);
  });

  test("skip records that the server refuses at once, and store them in _bad/", async () => {
    await using server = await Asked.serve((path, response) => {
      if (path.endsWith("77")) response.writeHead(404).end();
      else reply(path, response);
    });
    using folder = new RunFolder({
      "job.ts": jobAsking(server.url, "{ concurrency: 8 }"),
      "in/paths.txt": LINES,
    });
    const ran = await folder.run({ skipBadRecords: 10, splitBytes: 1 << 20 });
    expect(server.paths).toHaveLength(RECORDS);
    const bad = folder.read(
      `${ran.result.output.slice(folder.path.length + 1)}/_bad/map-00000.ndjson`,
    );
    const records = bad
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as { record: string });
    expect(records.map(({ record }) => record)).toEqual(
      Array.from({ length: 10 }, (_, i) => `/${i === 0 ? "" : i}77`),
    );
    expect(ran.result.counters.user).toEqual({ asked: RECORDS - 10 });
  });

  test("keep views and positions valid while they wait", async () => {
    await using server = await Asked.serve(reply);
    for (const input of ['text({ as: "bytes" })', "fixedRecords({ bytes: 5 })"]) {
      const source = jobFile({
        before: 'import { fixedRecords } from "sheaf";',
        definition: `  input: ${input},
  intermediate: { key: int(), value: string() },
  calls: { concurrency: 32 },
  async map(position, record, emit) {
    await fetch("${server.url}/" + (position.offset % 100)).then((response) => response.text());
    emit(position.offset, record);
  },
  reduce: identity,`,
      });
      const content = Array.from({ length: 300 }, (_, i) => `${1000 + i}\n`).join("");
      using folder = new RunFolder({ "job.ts": source, "in/a.txt": content });
      const { text } = await folder.run({ partitions: 1 });
      const expected = Array.from({ length: 300 }, (_, i) => `${i * 5}\t${1000 + i}`);
      expect(text.split("\n").filter((line) => line !== "")).toEqual(expected);
    }
  });

  test("that never return are found, and the record is named", async () => {
    await using server = await Asked.serve((path, response) => {
      if (path !== "/3") reply(path, response);
    });
    using folder = new RunFolder({
      "job.ts": jobAsking(server.url, "{ concurrency: 4 }"),
      "in/paths.txt": LINES,
    });
    const { error } = await folder.fail({ taskTimeoutMs: 1500, maxAttempts: 1 });
    expect(error.message).toContain("No progress for 1.5 s");
    expect(error.message).toContain("/3");
  });

  test("do not exceed the job's rate", async () => {
    await using server = await Asked.serve(reply);
    using folder = new RunFolder({
      "job.ts": jobAsking(server.url, "{ concurrency: 50, perSecond: 100 }"),
      "in/paths.txt": LINES.slice(0, LINES.indexOf("/50\n")),
    });
    const { result } = await folder.run({ splitBytes: 1 << 20 });
    expect(server.paths).toHaveLength(50);
    // The first call comes at once, and each further one 10 ms later.
    expect(result.elapsedMs).toBeGreaterThan(480);
  });
});
