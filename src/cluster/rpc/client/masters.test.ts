/**
 * Which master is asked next, and when. The servers are real; the tests control time and chance.
 */

import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { afterEach, describe, expect, onTestFinished, test } from "vitest";
import { partialService } from "../../../../test/support/answering-services.ts";
import { RpcNodes } from "../../../../test/support/rpc-nodes.ts";
import { TestProxy } from "../../../../test/support/test-proxy.ts";
import type { RetryClock } from "../../../base/backoff.ts";
import { SheafError } from "../../../base/error.ts";
import { jobId, memberId, term } from "../../../base/ids.ts";
import { MEMBERS_MAX } from "../limits.ts";
import { type Address, addressText } from "../security/address.ts";
import type { RpcServer } from "../server/rpc-server.ts";
import { jobService } from "../services/job-service.ts";
import { notLeader } from "../status.ts";
import { Masters, type MastersOptions } from "./masters.ts";
import { stub } from "./stub.ts";

const JOB = jobId("job-1");

const nodes = new RpcNodes();
const opened: Masters[] = [];
afterEach(async () => {
  for (const masters of opened.splice(0)) masters.close();
  await nodes.close();
});

/** A clock that advances only by waits, and random numbers that are always the largest. */
class TestRetryClock implements RetryClock {
  nowMs = 0;
  readonly waitsMs: number[] = [];
  /** Called at each wait. */
  onWait: (count: number) => void = () => {};

  random(): number {
    return 0.999999;
  }

  async wait(ms: number, signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    this.waitsMs.push(ms);
    this.nowMs += ms;
    this.onWait(this.waitsMs.length);
    signal?.throwIfAborted();
  }
}

type Conduct = () => Promise<"cancelled">;

/** A master whose answers a test may change, and that counts its calls. */
class ScriptedMaster {
  calls = 0;
  conduct: Conduct = leads;
  server!: RpcServer;

  static async listen(conduct: Conduct = leads, address?: Address): Promise<ScriptedMaster> {
    const master = new ScriptedMaster();
    master.conduct = conduct;
    const cancelJob = () => {
      master.calls++;
      return master.conduct();
    };
    const services = [partialService(jobService, { cancelJob })];
    master.server = await nodes.listen(services, address && { address });
    return master;
  }

  get address(): Address {
    return this.server.address;
  }

  get text(): string {
    return this.server.addressText;
  }
}

async function leads(): Promise<"cancelled"> {
  return "cancelled";
}

/** A follower that names a leader, or none. */
function follows(leader?: string): Conduct {
  return async () => {
    throw notLeader({ member: memberId(2), address: leader, term: term(5) });
  };
}

function open(addresses: readonly Address[], options: Partial<MastersOptions> = {}) {
  const retryClock = new TestRetryClock();
  const masters = new Masters({
    addresses,
    tls: undefined,
    retryClock,
    nowMs: () => retryClock.nowMs,
    // A failed channel would wait in real time before it connects again.
    channelLimits: { reconnectMsMin: 1, reconnectMsMax: 1 },
    ...options,
  });
  opened.push(masters);
  return { masters, retryClock };
}

/** An address where nobody listens. A connection holds its port, so no other test gets it. */
async function closedAddress(): Promise<Address> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await Promise.all([once(socket, "connect"), once(server, "connection")]);
  server.close();
  onTestFinished(() => void socket.end());
  return { host: "127.0.0.1", port: socket.localPort! };
}

function ask(masters: Masters, options: Partial<Parameters<Masters["ask"]>[1]> = {}) {
  return masters.ask(
    (channel, bounds) => stub(jobService, channel).cancelJob(JOB, bounds),
    // Waits use the clock of the test; the deadlines of calls are in real time.
    { deadlineMs: 10_000, ...options },
  );
}

describe("Masters.ask", () => {
  test("asks the first master, and stays with it", async () => {
    const [first, second] = [await ScriptedMaster.listen(), await ScriptedMaster.listen()];
    const { masters, retryClock } = open([first.address, second.address]);
    expect(await ask(masters)).toBe("cancelled");
    expect(await ask(masters)).toBe("cancelled");
    expect([first.calls, second.calls, retryClock.waitsMs]).toEqual([2, 0, []]);
  });

  test("follows a hint at once, even to an unknown address, and stays there", async () => {
    const leader = await ScriptedMaster.listen();
    const follower = await ScriptedMaster.listen(follows(leader.text));
    const { masters, retryClock } = open([follower.address]);
    expect(await ask(masters)).toBe("cancelled");
    expect(await ask(masters)).toBe("cancelled");
    expect([follower.calls, leader.calls, retryClock.waitsMs]).toEqual([1, 2, []]);
    expect(masters.current().peer).toBe(leader.text);
  });

  test("asks the next master if nobody listens at an address", async () => {
    const master = await ScriptedMaster.listen();
    const { masters, retryClock } = open([
      await closedAddress(),
      await closedAddress(),
      master.address,
    ]);
    expect(await ask(masters)).toBe("cancelled");
    expect(retryClock.waitsMs).toEqual([]);
  });

  test("leaves a silent master, and keeps time for the others", async () => {
    const silent = await ScriptedMaster.listen(() => new Promise(() => {}));
    const leader = await ScriptedMaster.listen();
    const { masters } = open([silent.address, leader.address]);
    expect(await ask(masters, { tryMs: 50 })).toBe("cancelled");
  });

  test("does not follow hints in a circle", async () => {
    const a = await ScriptedMaster.listen();
    const b = await ScriptedMaster.listen(follows(a.text));
    const c = await ScriptedMaster.listen(follows(a.text));
    a.conduct = follows(b.text);
    const { masters, retryClock } = open([a.address, b.address, c.address]);
    retryClock.onWait = () => {
      expect([a.calls, b.calls, c.calls]).toEqual([1, 1, 1]);
      a.conduct = leads;
    };
    expect(await ask(masters)).toBe("cancelled");
    expect(retryClock.waitsMs).toHaveLength(1);
  });

  test("finds the new leader although all others still name the dead one", async () => {
    const gone = await closedAddress();
    const hint = follows(`127.0.0.1:${gone.port}`);
    const a = await ScriptedMaster.listen(hint);
    const b = await ScriptedMaster.listen(hint);
    const { masters, retryClock } = open([gone, a.address, b.address]);
    retryClock.onWait = (count) => {
      if (count === 2) b.conduct = leads;
    };
    expect(await ask(masters)).toBe("cancelled");
    expect(retryClock.waitsMs).toHaveLength(2);
  });

  test("waits between rounds, with increasing and bounded times", async () => {
    const silent = await closedAddress();
    const { masters, retryClock } = open([silent]);
    await expect(ask(masters, { deadlineMs: 12_000 })).rejects.toThrow("within 12 s");
    expect(retryClock.waitsMs.slice(0, 6)).toEqual([200, 400, 800, 1600, 3000, 3000]);
  });

  test("asks more often during an election", async () => {
    const master = await ScriptedMaster.listen(follows());
    const { masters, retryClock } = open([master.address]);
    retryClock.onWait = (count) => {
      if (count === 22) master.conduct = leads;
    };
    expect(await ask(masters, { deadlineMs: 60_000 })).toBe("cancelled");
    const election = [100, 200, ...new Array(18).fill(250)];
    expect(retryClock.waitsMs).toEqual([...election, 3000, 3000]);
    master.conduct = follows();
    retryClock.onWait = () => {
      master.conduct = leads;
    };
    await ask(masters);
    expect(retryClock.waitsMs.slice(22)).toEqual([100]);
  });

  test("rejects at its deadline, with each master and the reason", async () => {
    const closed = await closedAddress();
    const follower = await ScriptedMaster.listen(follows());
    const stale = await ScriptedMaster.listen(follows(`127.0.0.1:${closed.port}`));
    const { masters, retryClock } = open([follower.address, stale.address]);
    const failures: string[] = [];
    const failed = await ask(masters, { onFailure: (peer) => failures.push(peer) }).catch(
      (error: unknown) => error,
    );
    expect(failed).toMatchObject({ code: "CLUSTER_UNREACHABLE" });
    expect((failed as Error).message).toBe(
      "Cannot reach the cluster: no leader answered within 10 s.\n" +
        `  ${follower.text}: it is not the leader, and there is none at the moment\n` +
        `  ${stale.text}: it is not the leader, and says that 127.0.0.1:${closed.port} is\n` +
        `  127.0.0.1:${closed.port}: nothing listens there (ECONNREFUSED)\n` +
        "Check that these are the addresses of the masters, and that the masters run.",
    );
    expect(failures.slice(0, 3)).toEqual([follower.text, stale.text, `127.0.0.1:${closed.port}`]);
    expect(retryClock.nowMs).toBe(10_000);
  });

  test("rejects at once with an error of the leader", async () => {
    const refused = new SheafError("NOT_FOUND", 'There is no job "job-1".');
    const master = await ScriptedMaster.listen(() => Promise.reject(refused));
    const { masters } = open([master.address, await closedAddress()]);
    await expect(ask(masters)).rejects.toMatchObject({ code: "NOT_FOUND" });
    expect(master.calls).toBe(1);
  });

  test("rejects at once with any other error, such as a bug", async () => {
    const { masters } = open([await closedAddress()]);
    const bug = new TypeError("undefined is not a function");
    await expect(masters.ask(() => Promise.reject(bug), { deadlineMs: 1000 })).rejects.toBe(bug);
  });

  test("rejects with the signal's reason, during a call and between rounds", async () => {
    const silent = await ScriptedMaster.listen(() => new Promise(() => {}));
    const inCall = new AbortController();
    const { masters } = open([silent.address]);
    silent.conduct = () => {
      inCall.abort(new Error("enough"));
      return new Promise(() => {});
    };
    await expect(ask(masters, { signal: inCall.signal })).rejects.toThrow("enough");
    const between = new AbortController();
    const { masters: others, retryClock } = open([await closedAddress()]);
    retryClock.onWait = () => between.abort(new Error("enough"));
    await expect(ask(others, { signal: between.signal })).rejects.toThrow("enough");
  });

  test("finds a restarted master", async () => {
    const master = await ScriptedMaster.listen();
    const { masters, retryClock } = open([master.address]);
    await ask(masters);
    await master.server.close(0);
    const back = new Promise<void>((resolve) => {
      retryClock.onWait = (count) => {
        if (count === 1) void ScriptedMaster.listen(leads, master.address).then(() => resolve());
      };
    });
    const wait = retryClock.wait.bind(retryClock);
    retryClock.wait = async (ms, signal) => {
      await wait(ms, signal);
      await back;
    };
    expect(await ask(masters)).toBe("cancelled");
  });
});

describe("Masters.report", () => {
  test("of several calls that failed together changes the master once", async () => {
    const [a, b, c] = [await closedAddress(), await closedAddress(), await closedAddress()];
    const { masters } = open([a, b, c]);
    const first = masters.current();
    const lost = new SheafError("CLUSTER_UNREACHABLE", "Gone.");
    expect([masters.report(lost, first), masters.report(lost, first)]).toEqual(["retry", "retry"]);
    expect(masters.current().peer).toBe(`127.0.0.1:${b.port}`);
  });

  test("delays the next call only after all masters were asked", async () => {
    const { masters, retryClock } = open([await closedAddress(), await closedAddress()]);
    const lost = new SheafError("CLUSTER_UNREACHABLE", "Gone.");
    masters.report(lost, masters.current());
    await masters.pause();
    expect(retryClock.waitsMs).toEqual([]);
    masters.report(lost, masters.current());
    await masters.pause();
    expect(retryClock.waitsMs).toEqual([200]);
  });

  test("remembers a bounded number of leaders, and forgets the oldest ones first", async () => {
    const { masters } = open([await closedAddress()]);
    const named = masters.current();
    const hint = (port: number) =>
      notLeader({ member: memberId(1), address: `127.0.0.1:${port}`, term: term(1) });
    const asked: string[] = [];
    for (let port = 1; port <= 100; port++) {
      masters.report(hint(port), masters.current());
      asked.push(masters.current().peer);
    }
    expect(asked.at(-1)).toBe("127.0.0.1:100");
    // Each known master is asked within two rounds.
    const lost = new SheafError("CLUSTER_UNREACHABLE", "Gone.");
    const known = new Set<string>();
    for (let i = 0; i < 40; i++) {
      known.add(masters.current().peer);
      masters.report(lost, masters.current());
    }
    expect(known.size).toBe(MEMBERS_MAX + 1);
    expect(known).toContain(named.peer);
  });

  test("resolves a host name again if a hint names it", async () => {
    const other = await ScriptedMaster.listen();
    const wire = await TestProxy.start(other.address);
    const text = addressText(wire.address);
    other.conduct = follows(text);
    const { masters, retryClock } = open([wire.address]);
    const leader = await ScriptedMaster.listen();
    // The existing connection leads to the other master.
    retryClock.onWait = () => {
      wire.to = leader.address;
    };
    expect(await ask(masters)).toBe("cancelled");
    expect([other.calls, leader.calls]).toEqual([1, 1]);
    wire.stopListening();
  });

  test("does not follow a hint to a forbidden address", async () => {
    const follower = await ScriptedMaster.listen(follows("192.0.2.1:7077"));
    const { masters } = open([follower.address]);
    await expect(ask(masters)).rejects.toMatchObject({ code: "CLUSTER_UNREACHABLE" });
    expect(masters.current().peer).toBe(follower.text);
  });
});

describe("Masters", () => {
  test("accepts from one address to the number of members of a group", () => {
    const addresses = Array.from({ length: MEMBERS_MAX + 1 }, (_, i) => ({
      host: "127.0.0.1",
      port: i + 1,
    }));
    for (const wrong of [[], addresses]) {
      expect(() => open(wrong)).toThrow(expect.objectContaining({ code: "USAGE" }));
    }
    expect(() => open(addresses.slice(1))).not.toThrow();
  });

  test("refuses addresses of other machines without TLS, before any call", () => {
    expect(() => open([{ host: "192.0.2.1", port: 7077 }])).toThrow(/without TLS/);
  });
});
