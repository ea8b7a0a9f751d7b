/** Fetches from a real server on loopback: on a region socket, and with gRPC where that fails. */

import { once } from "node:events";
import { readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";
import { ClusterCertificates } from "../../../../test/support/cluster-certificates.ts";
import { RpcNodes } from "../../../../test/support/rpc-nodes.ts";
import { temporaryFolder } from "../../../../test/support/shuffle-model.ts";
import { attemptNumber, incarnation, jobId, taskIndex, workerName } from "../../../base/ids.ts";
import { RunWriter } from "../../../engine/shuffle/run-file/run-writer.ts";
import { RegionServer } from "../../rpc/regions/region-server.ts";
import { RegionStore } from "../../rpc/regions/region-store.ts";
import { GREETING } from "../../rpc/regions/socket-protocol.ts";
import type { TlsIdentity } from "../../rpc/security/tls-identity.ts";
import type { OtherProtocol } from "../../rpc/server/other-protocol.ts";
import { regionRequestCodec } from "../../rpc/wire/region-calls.ts";
import { fetchOverNetwork } from "./fetch-over-network.ts";
import { RegionFile } from "./region-file.ts";
import type { WantedRegion, WantedRegions } from "./wanted-region.ts";
import { WorkerConnections } from "./worker-connections.ts";

const folder = temporaryFolder();
const certificates = new ClusterCertificates();
const nodes = new RpcNodes();
const endings: (() => unknown)[] = [];
let files = 0;

afterEach(async () => {
  for (const end of endings.splice(0)) await end();
  await nodes.close();
  expect(nodes.bugs).toEqual([]);
});
afterAll(() => certificates.remove());

interface Setting {
  /** The number of records of 1 KB in the region of each map. */
  readonly records?: readonly number[];
  readonly server?: TlsIdentity | undefined;
  readonly client?: TlsIdentity | undefined;
  /** Replaces how the server serves region sockets; "none" is a version without them. */
  readonly sockets?: OtherProtocol["serve"] | "none";
  readonly silenceMs?: number;
}

/** A worker with map outputs, and another that fetches them. */
async function twoWorkers({ records = [1, 3000, 7], silenceMs = 60_000, ...setting }: Setting) {
  const store = new RegionStore(folder);
  const regions = new RegionServer(store, incarnation("w"));
  const { contract, handlers } = regions.service();
  const calls = vi.fn(handlers.fetchRegion!);
  const own = regions.sockets();
  const serve = vi.fn(typeof setting.sockets === "function" ? setting.sockets : own.serve);
  const server = await nodes.listen([{ contract, handlers: { fetchRegion: calls } }], {
    tls: setting.server,
    ...(setting.sockets !== "none" && { otherProtocol: { ...own, serve } }),
  });
  const address = server.addressText;
  const source = { worker: workerName("w"), incarnation: incarnation("w"), address };
  const paths = records.map(() => join(store.root, `map-${files++}`));
  const wanted = records.map((count, task): WantedRegion => {
    const run = new RunWriter(paths[task]!);
    for (let i = 0; i < count; i++) {
      const bytes = Buffer.alloc(1000, `${task} ${i} `);
      run.write(bytes, 0, 10, bytes, 10, 1000);
    }
    const size = run.endRegion();
    const map = { job: jobId("j"), phase: "map", task: taskIndex(task) } as const;
    const producer = { ...map, attempt: attemptNumber(0) };
    store.add(producer, { path: run.finish().path, lengthBytes: [size.lengthBytes] });
    return { source, producer, partition: 0, size };
  }) as unknown as WantedRegions;
  const connections = new WorkerConnections(setting.client, silenceMs);
  const file = new RegionFile(join(folder, `fetched-${files++}`));
  endings.push(() => Promise.all([connections.close(), file.remove(), store.close()]));
  const fetch = (what = wanted, signal = new AbortController().signal) =>
    fetchOverNetwork(connections, 60_000)(what, file, signal);
  const expectAll = async () => {
    const fetched = await fetch();
    expect(fetched.error).toBeUndefined();
    const bytes = readFileSync(file.path);
    const found = fetched.regions.map((it) =>
      bytes.subarray(it.offset, it.offset + it.lengthBytes),
    );
    expect(found).toEqual(paths.map((path) => readFileSync(path)));
  };
  return { fetch, expectAll, wanted, paths, calls, serve, file, regions, server };
}

describe.each([
  ["without TLS", undefined],
  ["with TLS", certificates.good("worker")],
])("%s", (_name, tls) => {
  const both = { server: tls, client: tls };

  test("fetches follow each other on one region socket, without a call", async () => {
    const { expectAll, calls, serve } = await twoWorkers(both);
    for (let i = 0; i < 3; i++) await expectAll();
    expect([serve.mock.calls.length, calls.mock.calls.length]).toEqual([1, 0]);
  });

  test("fetches at the same time do not mix their bytes", async () => {
    const { expectAll, serve } = await twoWorkers(both);
    await Promise.all([expectAll(), expectAll(), expectAll()]);
    expect(serve).toHaveBeenCalledTimes(3);
  });

  test("a slow disk stops the sender, and does not count as its silence", async () => {
    const setting = { ...both, records: [40_000], silenceMs: 1000 };
    const { expectAll, calls, file, regions } = await twoWorkers(setting);
    const write = file.write.bind(file);
    const stall = new Promise((resolve) => setTimeout(resolve, 1500));
    const writes = vi.spyOn(file, "write").mockImplementation(async (bytes, position) => {
      await stall;
      return write(bytes, position);
    });
    const meanwhile = stall.then(() => [writes.mock.calls.length <= 4, regions.streams]);
    await expectAll();
    expect(await meanwhile).toEqual([true, 1]);
    expect(calls).not.toHaveBeenCalled();
  });

  test("a worker of a version without region sockets is called, and logs nothing", async () => {
    nodes.troubles.length = 0;
    const { expectAll, calls, file, paths } = await twoWorkers({ ...both, sockets: "none" });
    await expectAll();
    expect(calls).toHaveBeenCalledOnce();
    expect(statSync(file.path).size).toBe(
      Buffer.concat(paths.map((it) => readFileSync(it))).length,
    );
    expect(nodes.troubles).toEqual([]);
  });

  test("after a silent region socket, the next fetches are calls", async () => {
    const setting = { ...both, sockets: async () => {}, silenceMs: 200 };
    const { expectAll, calls, serve } = await twoWorkers(setting);
    await expectAll();
    await expectAll();
    expect(calls).toHaveBeenCalledTimes(2);
    expect(serve.mock.calls.length).toBeLessThan(2);
  });

  test.each([
    ["truncated", (path: string) => truncateSync(path, 1_000_000), "ends at"],
    ["damaged", (path: string) => writeFileSync(path, readFileSync(path).fill(7, 99, 100)), "sum"],
  ])("a %s region ends a fetch, and the next one names it", async (_how, damage, why) => {
    const { fetch, wanted, paths, calls } = await twoWorkers(both);
    damage(paths[1]!);
    expect((await fetch()).regions).toHaveLength(1);
    expect(await fetch([wanted[1]!, wanted[2]!])).toMatchObject({
      regions: [],
      error: { data: { fault: "corrupt" }, message: expect.stringContaining(why) },
    });
    // Other regions still use a socket.
    expect((await fetch([wanted[2]!])).regions).toHaveLength(1);
    expect(calls).toHaveBeenCalledOnce();
  });

  test("a cancelled fetch ends at once", async () => {
    const controller = new AbortController();
    const { fetch, wanted, calls } = await twoWorkers({
      ...both,
      sockets: async () => controller.abort(),
    });
    expect((await fetch(wanted, controller.signal)).regions).toEqual([]);
    expect(calls).not.toHaveBeenCalled();
  });
});

describe("a region socket needs the certificate of a worker", () => {
  test.each([
    ["a client's", certificates.good("client")],
    ["none", certificates.anonymous],
    ["an expired one", certificates.bad("expired", "worker")],
    ["one of another cluster", certificates.bad("foreign", "worker")],
  ])("from its client, not %s", async (_name, client) => {
    const { fetch, serve } = await twoWorkers({ server: certificates.good("worker"), client });
    expect(await fetch()).toMatchObject({ regions: [], error: { data: { fault: "refused" } } });
    expect(serve).not.toHaveBeenCalled();
  });

  test("from its server", async () => {
    const [server, client] = [certificates.good("master"), certificates.good("worker")];
    const { fetch } = await twoWorkers({ server, client });
    expect(await fetch()).toMatchObject({ regions: [], error: { data: { fault: "unreachable" } } });
  });
});

test.each([
  ["another greeting", Buffer.alloc(GREETING.length, "s")],
  ["a request above the limit", Buffer.concat([GREETING, Buffer.alloc(4, 255)])],
  ["an invalid request", Buffer.concat([GREETING, Buffer.of(2, 0, 0, 0, 255, 255)])],
])("a server closes a region socket with %s, and serves others", async (_name, bytes) => {
  const { server, expectAll } = await twoWorkers({});
  const socket = connect(server.address).resume();
  socket.write(bytes);
  await once(socket, "close");
  await expectAll();
});

test("a server answers a request that arrives byte by byte", async () => {
  const { server, wanted, paths } = await twoWorkers({});
  const [{ source, producer, size }] = wanted;
  const request = { ...source, ...size, producer, partition: 0, offsetBytes: 0 };
  const encoded = regionRequestCodec.encode(request);
  const socket = connect(server.address).setNoDelay(true);
  const received: Buffer[] = [];
  socket.on("data", (bytes: Buffer) => received.push(bytes));
  await once(socket, "connect");
  for (const byte of [...GREETING, encoded.length, 0, 0, 0, ...encoded]) {
    socket.write(Buffer.of(byte));
    await setImmediate();
  }
  const expected = Buffer.concat([GREETING, readFileSync(paths[0]!)]);
  await expect.poll(() => Buffer.concat(received)).toEqual(expected);
  socket.destroy();
});

test("a worker that may not be called counts as unreachable, so the leader is notified", async () => {
  const { fetch, wanted } = await twoWorkers({});
  const source = { ...wanted[0].source, address: "192.0.2.1:7078" };
  expect(await fetch([{ ...wanted[0], source }])).toMatchObject({
    regions: [],
    error: {
      code: "REGION_UNAVAILABLE",
      data: { fault: "unreachable" },
      message: expect.stringContaining("Cannot call 192.0.2.1:7078 without TLS"),
    },
  });
});
