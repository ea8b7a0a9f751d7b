/**
 * General gRPC tools such as `grpcurl` can ask a real master and a real worker for their health,
 * their services and the messages of these.
 */

import { create, createFileRegistry, fromBinary, toBinary, toJson } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stub } from "../../src/cluster/rpc/client/stub.ts";
import { parseAddress } from "../../src/cluster/rpc/security/address.ts";
import { ROLES } from "../../src/cluster/rpc/security/role.ts";
import { healthService } from "../../src/cluster/rpc/services/health.ts";
import { reflectionService } from "../../src/cluster/rpc/services/reflection.ts";
import { ClusterCertificates } from "../support/cluster-certificates.ts";
import { type Caller, RpcNodes } from "../support/rpc-nodes.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses } from "./support/cluster-processes.ts";

const OF_ALL = [
  ...["grpc.health.v1.Health", "grpc.reflection.v1.ServerReflection"],
  "grpc.reflection.v1alpha.ServerReflection",
];
const OF_MASTERS = [
  "ClusterService",
  "HistoryService",
  "JobService",
  "RaftService",
  "WorkerService",
];

const certificates = new ClusterCertificates();
const folder = new ClusterFolder();
const nodes = new RpcNodes();
let cluster: ClusterProcesses;
beforeAll(async () => {
  const flags = ["--certs", certificates.folder("good")];
  cluster = await ClusterProcesses.start(folder, 1, { flags });
});
afterAll(async () => {
  await nodes.close();
  await cluster[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
  certificates.remove();
});

const LIST = { $case: "listServices", value: "" } as const;

type Node = "master" | "worker";
type Question = { readonly $case: "listServices" | "fileContainingSymbol"; readonly value: string };

function channelTo(role: Node, caller: Caller) {
  const { stderr } = role === "master" ? cluster.master : cluster.workers[0]!;
  const [, address] = /listens on (\S+:\d+)/.exec(stderr)!;
  return nodes.channel(parseAddress("its address", address!), { ...caller, role });
}

/** Sends one request to the reflection service. */
async function ask(node: Node, caller: Caller, messageRequest: Question) {
  async function* questions() {
    yield { host: "", messageRequest };
  }
  const reflection = stub(reflectionService, channelTo(node, caller));
  for await (const { messageResponse } of reflection.serverReflectionInfo(questions())) {
    return messageResponse;
  }
  throw new Error("It gave no answer.");
}

describe.each([
  ["master", OF_MASTERS],
  ["worker", ["RegionService"]],
] as const)("a %s", (node, own) => {
  test("answers the standard health check for every caller", async () => {
    const health = stub(healthService, channelTo(node, { tls: certificates.anonymous }));
    for (const name of ["", ...own.map((service) => `sheaf.v1.${service}`)]) {
      expect(await health.check(name), name).toBe("serving");
    }
  });

  test("lists its services only for callers with a certificate", async () => {
    const services = [...OF_ALL, ...own.map((name) => `sheaf.v1.${name}`)];
    for (const role of ROLES) {
      expect(await ask(node, { tls: certificates.good(role) }, LIST)).toEqual({
        $case: "listServicesResponse",
        value: { service: services.map((name) => ({ name })) },
      });
    }
    await expect(ask(node, { tls: certificates.anonymous }, LIST)).rejects.toMatchObject({
      code: "ACCESS_DENIED",
    });
  });
});

test("a master also lists them for callers with a client's token, and a worker does not", async () => {
  const client = { tls: certificates.anonymous, token: certificates.token };
  expect(await ask("master", client, LIST)).toMatchObject({ $case: "listServicesResponse" });
  await expect(ask("worker", client, LIST)).rejects.toMatchObject({ code: "ACCESS_DENIED" });
});

test("a client can make a call with only the data of reflection", async () => {
  const caller = { tls: certificates.good("client") };
  const value = "sheaf.v1.ClusterService";
  const answer = await ask("master", caller, { $case: "fileContainingSymbol", value });
  if (answer?.$case !== "fileDescriptorResponse") throw new Error("It tells of no files.");
  const files = answer.value.fileDescriptorProto.map((bytes) =>
    fromBinary(FileDescriptorProtoSchema, bytes),
  );
  const registry = createFileRegistry(files[0]!, (wanted) =>
    files.find(({ name }) => name === wanted),
  );
  const { input, output } = registry.getService(value)!.method.status!;
  const channel = channelTo("master", caller);
  const status = await new Promise((resolve, reject) => {
    channel.client.makeUnaryRequest(
      `/${value}/Status`,
      () => Buffer.from(toBinary(input, create(input))),
      (bytes) => toJson(output, fromBinary(output, bytes)),
      {},
      (error, said) => (error === null ? resolve(said) : reject(error)),
    );
  });
  expect(status).toMatchObject({
    members: [{ memberId: 1, role: "MEMBER_ROLE_LEADER" }],
    workers: [{ workerName: "w1", state: "WORKER_STATE_LIVE" }],
  });
});
