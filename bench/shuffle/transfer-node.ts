/**
 * One of the two processes of a transfer: `node scripts/ts.mjs bench/shuffle/transfer-node.ts PART
 * TRANSFER`, both as JSON. The sender reports its port, and answers requests. The receiver sends a
 * request, counts the bytes, and reports how long they took.
 */

import { once } from "node:events";
import { createReadStream } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import path from "node:path";
import process from "node:process";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import { attemptNumber, incarnation, jobId, taskIndex } from "../../src/base/ids.ts";
import { readCertificateFolder } from "../../src/cluster/rpc/certificates/certificate-folder.ts";
import { REGION_SERVER_LIMITS, RegionServer } from "../../src/cluster/rpc/regions/region-server.ts";
import { RegionSocket } from "../../src/cluster/rpc/regions/region-socket.ts";
import { RegionStore } from "../../src/cluster/rpc/regions/region-store.ts";
import { RpcServer } from "../../src/cluster/rpc/server/rpc-server.ts";
import type { Part, Transfer, TransferReport } from "./transfer.ts";

const [part, what] = process.argv.slice(2).map((word) => JSON.parse(word)) as [Part, Transfer];
const host = "127.0.0.1";
const life = incarnation("life-1");
const producer = {
  job: jobId("job-1"),
  phase: "map",
  task: taskIndex(0),
  attempt: attemptNumber(0),
} as const;
const tls = what.tls ? readCertificateFolder(what.certificates, "worker").tls : undefined;

process.once("disconnect", () => process.exit());
if (part.role === "sender") {
  say({ port: what.kind === "region" ? await serveRegion() : await serveSocket() });
} else {
  const receive = what.kind === "region" ? receiveRegion : receiveSocket;
  say({ seconds: await receive(part.port) });
  process.exit();
}

function say(said: TransferReport): void {
  process.send!(said);
}

async function serveRegion(): Promise<number> {
  const regionStore = new RegionStore(path.dirname(what.file));
  regionStore.add(producer, {
    path: path.resolve(what.file),
    lengthBytes: [what.sizeBytes],
  });
  const regions = new RegionServer(regionStore, life);
  const server = await RpcServer.listen({
    address: { host, port: 0 },
    tls,
    token: undefined,
    services: [regions.service()],
    otherProtocol: regions.sockets(),
  });
  return server.address.port;
}

async function receiveRegion(port: number): Promise<number> {
  const startMs = performance.now();
  const request = {
    incarnation: life,
    producer,
    partition: 0,
    lengthBytes: what.sizeBytes,
    offsetBytes: 0,
  };
  let received = 0;
  await new RegionSocket({ host, port }, tls, 10_000).fetch(request, (bytes) => {
    received += bytes.length;
    return undefined;
  });
  return checked(received, startMs);
}

/**
 * Reads the file in pieces as large as those of a region server, because smaller ones are slower.
 */
async function serveSocket(): Promise<number> {
  const send = (socket: Socket) => {
    socket.once("data", () => {
      const highWaterMark = REGION_SERVER_LIMITS.chunkBytes;
      createReadStream(what.file, { highWaterMark, end: what.sizeBytes - 1 }).pipe(socket);
    });
  };
  const server = tls === undefined ? createServer(send) : createTlsServer({ ...tls.options }, send);
  server.listen(0, host);
  await once(server, "listening");
  return (server.address() as { port: number }).port;
}

async function receiveSocket(port: number): Promise<number> {
  const socket =
    tls === undefined
      ? connect(port, host)
      : connectTls({
          port,
          host,
          secureContext: tls.context,
          servername: "worker.sheaf",
          checkServerIdentity: () => undefined,
        });
  await once(socket, tls === undefined ? "connect" : "secureConnect");
  const startMs = performance.now();
  let received = 0;
  socket.on("data", (bytes: Buffer) => {
    received += bytes.length;
  });
  socket.write("x");
  await once(socket, "end");
  return checked(received, startMs);
}

function checked(received: number, startMs: number): number {
  if (received !== what.sizeBytes) throw new Error(`${received} bytes came.`);
  return (performance.now() - startMs) / 1000;
}
