/**
 * Channels to machines that stop answering without closing the connection, over real sockets.
 */

import { once } from "node:events";
import type { Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { connectivityState } from "@grpc/grpc-js";
import { afterAll, afterEach, expect, test } from "vitest";
import { partialService } from "../../../../test/support/answering-services.ts";
import { ClusterCertificates } from "../../../../test/support/cluster-certificates.ts";
import { RpcNodes } from "../../../../test/support/rpc-nodes.ts";
import { TestProxy } from "../../../../test/support/test-proxy.ts";
import { jobId } from "../../../base/ids.ts";
import { type Address, addressText } from "../security/address.ts";
import type { TlsIdentity } from "../security/tls-identity.ts";
import type { RpcServer } from "../server/rpc-server.ts";
import { jobService } from "../services/job-service.ts";
import type { Channel } from "./channel.ts";
import { stub } from "./stub.ts";

const JOB = jobId("job-1");

const nodes = new RpcNodes();
const certificates = new ClusterCertificates();
afterEach(() => nodes.close());
afterAll(() => certificates.remove());

function listen(address?: Address, tls?: TlsIdentity): Promise<RpcServer> {
  const service = partialService(jobService, { cancelJob: async () => "cancelled" as const });
  return nodes.listen([service], { ...(address && { address }), tls });
}

const ask = (channel: Channel) => stub(jobService, channel).cancelJob(JOB);

async function closed(socket: Socket): Promise<void> {
  if (!socket.closed) await once(socket, "close");
}

test.each(["without TLS", "with TLS"])(
  "%s, a machine that disappeared during a handshake is called again",
  async (how) => {
    const has = how === "with TLS";
    const wire = await TestProxy.start();
    const { address } = wire;
    const caller = { limits: { connectMs: 300 }, ...(has && { tls: certificates.good("client") }) };
    const channel = nodes.channel(address, caller);
    await expect(ask(channel)).rejects.toThrow(
      `Cannot reach ${addressText(address)}: no connection was made.`,
    );
    await closed(await wire.taken);
    wire.stopListening();
    await listen(address, has ? certificates.good("master") : undefined);
    // The first attempt may take longer than this short time.
    await expect.poll(() => ask(channel).catch(String)).toBe("cancelled");
  },
);

test("a closed channel does not try to connect again", async () => {
  const wire = await TestProxy.start();
  const channel = nodes.channel(wire.address);
  wire.stopListening();
  await expect(ask(channel)).rejects.toThrow("nothing listens there");
  channel.close();
  // Its watchers have been notified by then.
  await setImmediate();
  const { SHUTDOWN } = connectivityState;
  expect(channel.client.getChannel().getConnectivityState(false)).toBe(SHUTDOWN);
});

test("a dead connection is noticed before a call needs it", async () => {
  const wire = await TestProxy.start((await listen()).address);
  const channel = nodes.channel(wire.address, {
    limits: { keepaliveMs: 100, keepaliveTimeoutMs: 100 },
  });
  expect(await ask(channel)).toBe("cancelled");
  wire.cut();
  await closed(await wire.taken);
  expect(await ask(channel)).toBe("cancelled");
  wire.stopListening();
});
