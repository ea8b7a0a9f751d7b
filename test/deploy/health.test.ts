/**
 * `sheaf-health`, with which Docker and Kubernetes check a node, against real servers.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RpcServer } from "../../src/cluster/rpc/server/rpc-server.ts";
import { HealthRegister } from "../../src/cluster/rpc/services/health.ts";
import { workerService } from "../../src/cluster/rpc/services/worker-service.ts";
import { ClusterCertificates } from "../support/cluster-certificates.ts";

const SCRIPT = join(import.meta.dirname, "../../deploy/image/sheaf-health.mjs");

const certificates = new ClusterCertificates();
const health = new HealthRegister();
let server: RpcServer;
beforeAll(async () => {
  server = await RpcServer.listen({
    address: { host: "127.0.0.1", port: 0 },
    tls: certificates.good("worker"),
    token: undefined,
    services: [health.service()],
    onTrouble: () => {},
    onBug: (_method, thrown) => {
      throw thrown;
    },
  });
});
afterAll(async () => {
  await server.close(0);
  certificates.remove();
});

/** Asynchronous, because this process also runs the server. */
async function ask(folder: string, ...words: string[]) {
  const child = spawn(process.execPath, [SCRIPT, ...words], {
    env: { ...process.env, SHEAF_CERTS: certificates.folder(folder) },
    stdio: ["ignore", "pipe", "inherit"],
  });
  let said = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    said += text;
  });
  const [code] = (await once(child, "close")) as [number];
  return { code, said: said.trim() };
}

describe("sheaf-health", () => {
  const address = () => server.addressText;

  test("reports that a server works", async () => {
    expect(await ask("good", address())).toEqual({ code: 0, said: `${address()} serves` });
  });

  test("reports the health of a single service", async () => {
    const { service } = workerService;
    expect(service).toBe("sheaf.v1.WorkerService");
    health.set(service, "not-serving");
    expect(await ask("good", address(), service)).toEqual({
      code: 1,
      said: `${service} at ${address()} does not serve`,
    });
    health.set(service, "serving");
    expect((await ask("good", address(), service)).code).toBe(0);
  });

  test("fails for an unknown service", async () => {
    expect(await ask("good", address(), "x.Y")).toEqual({
      code: 1,
      said: `x.Y at ${address()}: There is no service "x.Y" here.`,
    });
  });

  test("fails if nothing listens", async () => {
    const { code, said } = await ask("good", "127.0.0.1:1");
    expect(code).toBe(1);
    expect(said).toContain("ECONNREFUSED");
  });

  test("fails for a node with another authority", async () => {
    const { code, said } = await ask("foreign", address());
    expect(code).toBe(1);
    expect(said).toMatch(/certificate/i);
  });
});
