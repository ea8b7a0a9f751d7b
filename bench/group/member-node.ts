/**
 * The process of a member of a measured group: `node scripts/ts.mjs bench/group/member-node.ts
 * ARGUMENTS`. Like a master, it has its log on the disk and connects to the other members over
 * gRPC. It sends its port, and receives the ports of all members. If it becomes the leader, it
 * proposes the commands, and sends the time until all of them were applied.
 */

import { once } from "node:events";
import process from "node:process";
import { memberId } from "../../src/base/ids.ts";
import { DataFolder } from "../../src/cluster/consensus/replica/data-folder.ts";
import {
  GrpcTransport,
  raftServiceOf,
} from "../../src/cluster/consensus/replica/grpc-transport.ts";
import { Replica } from "../../src/cluster/consensus/replica/replica.ts";
import { RpcServer } from "../../src/cluster/rpc/server/rpc-server.ts";
import type { MemberArguments, MemberPorts, MemberReport } from "./group-run.ts";

const HOST = "127.0.0.1";
const COMMAND_BYTES = 100;
/** How many proposals wait for their results at the same time. */
const IN_FLIGHT = 1000;

const { id, members, folder, commands } = JSON.parse(process.argv[2]!) as MemberArguments;
const command = new Uint8Array(COMMAND_BYTES);

process.once("disconnect", () => process.exit());
const voters = Array.from({ length: members }, (_, index) => memberId(index + 1));
const data = await DataFolder.open(folder, {
  identity: { cluster: "bench", member: memberId(id) },
  membership: { voters, learners: [] },
});
let replica: Replica | undefined;
const server = await RpcServer.listen({
  address: { host: HOST, port: 0 },
  tls: undefined,
  token: undefined,
  services: [
    raftServiceOf({
      receive: (message) => replica?.receive(message),
      disconnected: (member) => replica?.disconnected(member),
    }),
  ],
});
say({ port: server.address.port });
const [{ ports }] = (await once(process, "message")) as [MemberPorts];
const transport = new GrpcTransport({
  addressOf: (member) => ({ host: HOST, port: ports[member - 1]! }),
  tls: undefined,
});
replica = await Replica.start({
  member: memberId(id),
  log: data.log,
  machine: { apply: () => {}, encode: () => [Uint8Array.of(0)].values(), decode: async () => {} },
  transport,
  observer: {
    onLeading: () => void measure(),
    onFollowing: () => {},
    onFatal: (thrown) => {
      throw thrown;
    },
  },
});

async function measure(): Promise<void> {
  // This is called while the first entry of the new leader is being applied. It must be applied
  // before commands can be proposed.
  await new Promise((resolve) => setImmediate(resolve));
  const startMs = performance.now();
  let next = 0;
  const proposeInTurn = async (): Promise<void> => {
    while (next++ < commands) await replica!.propose(command);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, proposeInTurn));
  say({ seconds: (performance.now() - startMs) / 1000 });
}

function say(said: MemberReport): void {
  process.send!(said);
}
