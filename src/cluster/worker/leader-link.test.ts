/**
 * The waits of a link, which are too long for tests of a whole worker.
 */

import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ManualClock } from "../../../test/support/manual-clock.ts";
import { ScriptedMaster } from "../../../test/support/scripted-master.ts";
import { incarnation, workerName } from "../../base/ids.ts";
import { Masters } from "../rpc/client/masters.ts";
import { parseAddress } from "../rpc/security/address.ts";
import type { Register } from "../rpc/wire/from-worker.ts";
import { LeaderLink } from "./leader-link.ts";
import type { LeaderMessage } from "./session.ts";

const REGISTER: Register = {
  type: "register",
  worker: workerName("w"),
  regionAddress: "127.0.0.1:1",
  slots: 1,
  slotMemoryBytes: 2 ** 24,
  host: "",
  rack: "",
  version: "1",
  running: [],
  ended: [],
  jobs: [],
};

let master: ScriptedMaster;
let masters: Masters;
let clock: ManualClock;
let lines: string[];
let taken: LeaderMessage[];
let incarnations: number;
let stop: AbortController;
let ended: Promise<unknown>;
let link: LeaderLink;

beforeEach(async () => {
  master = await ScriptedMaster.start();
  clock = new ManualClock();
  masters = new Masters({
    addresses: [parseAddress("a master", master.address)],
    tls: undefined,
    retryClock: clock,
    nowMs: () => clock.nowMs(),
  });
  lines = [];
  taken = [];
  incarnations = 1;
  stop = new AbortController();
  link = new LeaderLink({
    masters,
    clock,
    log: {
      info: (event) => lines.push(event),
      warn: (event) => lines.push(event),
    },
    worker: {
      registration: () => ({
        incarnation: incarnation(`life-${incarnations}`),
        register: REGISTER,
      }),
      registered: () => {},
      disconnected: () => {},
      receive: (message) => taken.push(message),
      machine: () => undefined,
      beginIncarnation: async () => {
        incarnations++;
      },
    },
  });
  ended = link.run(stop.signal).catch((thrown: unknown) => thrown);
});
afterEach(async () => {
  stop.abort();
  await ended;
  masters.close();
  await master.close();
});

describe("a link", () => {
  test("returns to a full cluster after a while", async () => {
    for (let i = 0; i < 2; i++) {
      const session = await master.session();
      const message = "There are 10,000 workers.";
      session.say({ type: "refused", reason: "full", message, leader: undefined });
      session.end();
      await clock.timerSet(5000);
      await clock.advance(5000);
    }
    await master.worker();
    // The same error is not logged again.
    expect(lines.filter((event) => event === "disconnected")).toHaveLength(1);
  });

  test("leaves a master that sends nothing", async () => {
    const silent = await master.session();
    await clock.timerSet(10_000);
    await clock.advance(10_000);
    await silent.ended();
    // The wait between rounds.
    await clock.timerSet(200);
    await clock.advance(200);
    await master.worker();
  });

  test("waits longer after each failure, until a success", async () => {
    for (const waitMs of [200, 400, 800, 1600, 3000, 3000]) {
      (await master.session()).end();
      await clock.timerSet(waitMs);
      await clock.advance(waitMs);
    }
    const session = await master.worker();
    await link.leader(stop.signal);
    session.end();
    await clock.timerSet(200);
  });

  test("starts a new incarnation each time the leader has declared one lost", async () => {
    for (let number = 1; number <= 3; number++) {
      const session = await master.session();
      expect(session.incarnation).toBe(`life-${number}`);
      session.say({ type: "refused", reason: "lost", message: "Begin anew.", leader: undefined });
      session.end();
      await clock.timerSet(100);
      await clock.advance(100);
    }
    await master.worker();
    expect(lines.filter((event) => event === "new-life")).toHaveLength(3);
  });

  test("ignores all messages before its registration", async () => {
    const session = await master.session();
    const job = REGISTER.jobs[0] ?? ("j-1" as (typeof REGISTER.jobs)[number]);
    session.say({ type: "forget-job", job });
    session.admit();
    session.say({ type: "recorded", attempts: [] });
    await session.pong();
    expect(taken.map(({ type }) => type)).toEqual(["recorded"]);
  });

  test("lets callers wait until there is a leader", async () => {
    const asked = link.leader(stop.signal);
    const session = await master.worker();
    expect((await asked).peer).toBe(master.address);
    session.end();
    await session.ended();
    await clock.timerSet(200);
    const impatient = new AbortController();
    const waiting = expect(link.leader(impatient.signal)).rejects.toThrow("enough");
    impatient.abort(new Error("enough"));
    await waiting;
  });
});
