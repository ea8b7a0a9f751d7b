/**
 * Messages between members over real servers on loopback: links that break, members that move, and
 * messages that reach the wrong member.
 */

import { afterEach, describe, expect, test } from "vitest";
import { REAL_CLOCK } from "../../src/base/clock.ts";
import { type MemberId, memberId, term } from "../../src/base/ids.ts";
import type { Message } from "../../src/cluster/consensus/raft/message.ts";
import {
  GrpcTransport,
  raftServiceOf,
} from "../../src/cluster/consensus/replica/grpc-transport.ts";
import { stub } from "../../src/cluster/rpc/client/stub.ts";
import type { Address } from "../../src/cluster/rpc/security/address.ts";
import { raftService } from "../../src/cluster/rpc/services/raft-service.ts";
import type { SentMessage } from "../../src/cluster/rpc/wire/raft.ts";
import { ChangeSignal } from "../support/change-signal.ts";
import { ManualClock } from "../support/manual-clock.ts";
import { RpcNodes } from "../support/rpc-nodes.ts";
import { TestProxy } from "../support/test-proxy.ts";
import { Group } from "./support/group.ts";

const [from, to] = [memberId(1), memberId(2)];

function numbered(requestId: number): Message {
  return { type: "read-request", from, to, term: term(1), requestId };
}

const nodes = new RpcNodes();
let transport: GrpcTransport | undefined;
afterEach(async () => {
  await transport?.close();
  transport = undefined;
  await nodes.close();
});

/** The messages that a member receives, in their order. */
class Ear {
  readonly heard: Message[] = [];
  /** The addresses that the senders gave. */
  readonly addresses: (string | undefined)[] = [];
  readonly bell = new ChangeSignal();

  /** The members whose streams have ended. */
  readonly gone: MemberId[] = [];

  service() {
    return raftServiceOf({
      receive: (message, address) => {
        this.heard.push(message);
        this.addresses.push(address);
        this.bell.notify();
      },
      disconnected: (member) => {
        this.gone.push(member);
        this.bell.notify();
      },
    });
  }

  until(count: number): Promise<void> {
    return this.bell.until(() => this.heard.length >= count);
  }
}

describe("GrpcTransport", () => {
  test("sends messages in their order, over one stream", async () => {
    const ear = new Ear();
    const server = await nodes.listen([ear.service()]);
    transport = new GrpcTransport({ addressOf: () => server.address, tls: undefined });
    const messages = Array.from({ length: 100 }, (_, i) => numbered(i));
    for (const message of messages) transport.send(message);
    await ear.until(100);
    expect(ear.heard).toEqual(messages);
    expect(server.connections).toBe(1);
  });

  test("sends this member's address once on a stream", async () => {
    const ear = new Ear();
    const server = await nodes.listen([ear.service()]);
    const ownAddress = () => "10.0.0.4:7077";
    transport = new GrpcTransport({ addressOf: () => server.address, ownAddress, tls: undefined });
    for (const message of [numbered(1), numbered(2)]) transport.send(message);
    await ear.until(2);
    expect(ear.addresses).toEqual(["10.0.0.4:7077", undefined]);
  });

  test("drops messages to an unreachable member, reports it once, and connects again", async () => {
    const clock = new ManualClock();
    const troubles: string[] = [];
    const bell = new ChangeSignal();
    let address: Address | undefined;
    transport = new GrpcTransport({
      addressOf: () => address,
      tls: undefined,
      clock,
      onTrouble: (trouble) => {
        troubles.push(trouble);
        bell.notify();
      },
    });
    transport.send(numbered(1));
    await bell.until(() => troubles.length === 1);
    expect(troubles).toEqual(["The link to master 2 is broken: its address is not known."]);
    transport.send(numbered(2));
    const ear = new Ear();
    address = (await nodes.listen([ear.service()])).address;
    await clock.timerSet(50);
    await clock.advance(50);
    transport.send(numbered(3));
    await ear.until(1);
    expect(ear.heard).toEqual([numbered(3)]);
    expect(troubles).toHaveLength(1);
  });

  test("follows a member to a new address", async () => {
    const [first, second] = [new Ear(), new Ear()];
    let server = await nodes.listen([first.service()]);
    const clock = new ManualClock();
    transport = new GrpcTransport({ addressOf: () => server.address, tls: undefined, clock });
    transport.send(numbered(1));
    await first.until(1);
    const old = server;
    server = await nodes.listen([second.service()]);
    await old.close(0);
    await clock.timerSet(50);
    await clock.advance(50);
    transport.send(numbered(2));
    await second.until(1);
    expect(second.heard).toEqual([numbered(2)]);
  });

  test("notices soon that a machine has disappeared, and connects to its replacement", async () => {
    const wire = await TestProxy.start();
    const [first, second] = [new Ear(), new Ear()];
    const sender = new GrpcTransport({ addressOf: () => wire.address, tls: undefined });
    transport = sender;
    const startMs = performance.now();
    const say = REAL_CLOCK.every(50, () => sender.send(numbered(1)));
    // The server disappears first during a handshake, and then during a stream.
    await wire.taken;
    wire.to = (await nodes.listen([first.service()])).address;
    await first.until(1);
    wire.to = (await nodes.listen([second.service()])).address;
    wire.cut();
    await second.until(1);
    say();
    wire.stopListening();
    // With the timeouts of other connections, this would take half a minute.
    expect(performance.now() - startMs).toBeLessThan(20_000);
  });
});

describe("the service of a member", () => {
  test("reports whose stream has ended", async () => {
    const ear = new Ear();
    const server = await nodes.listen([ear.service()]);
    transport = new GrpcTransport({ addressOf: () => server.address, tls: undefined });
    transport.send(numbered(1));
    await ear.until(1);
    expect(ear.gone).toEqual([]);
    // The member has a newer stream, so the end of the first one means nothing.
    const second = new GrpcTransport({ addressOf: () => server.address, tls: undefined });
    second.send(numbered(2));
    await ear.until(2);
    await transport.close();
    second.send(numbered(3));
    await ear.until(3);
    expect(ear.gone).toEqual([]);
    await second.close();
    await ear.bell.until(() => ear.gone.length > 0);
    expect(ear.gone).toEqual([from]);
  });

  test("refuses invalid messages, and ends the stream", async () => {
    const ear = new Ear();
    const server = await nodes.listen([ear.service()]);
    const { step } = stub(raftService, nodes.channel(server));
    const stream = async function* (): AsyncGenerator<SentMessage> {
      yield { message: numbered(1), address: undefined };
      yield { message: { ...numbered(2), from: memberId(0) }, address: undefined };
    };
    await expect(step(stream())).rejects.toMatchObject({ code: "MESSAGE_INVALID" });
    expect(ear.heard).toEqual([numbered(1)]);
  });
});

describe("Replica.receive", () => {
  test("drops messages for another member", async () => {
    const group = await Group.make();
    await group.startAll(3);
    const leader = await group.leader();
    const { term: itsTerm } = leader.replica.status().raft;
    const heartbeat = { type: "newer-term", from: memberId(3), term: term(itsTerm + 9) } as const;
    leader.replica.receive({ ...heartbeat, to: memberId(77) });
    leader.replica.receive({ ...heartbeat, from: leader.id, to: leader.id });
    await leader.replica.read(10_000);
    expect(leader.replica.status().raft.term).toBe(itsTerm);
    await group.close();
  });
});
