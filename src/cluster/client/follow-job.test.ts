/**
 * Tests that a client reports each event once and in order, even if the streams break. Real servers
 * on loopback send the events.
 */

import * as fc from "fast-check";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import {
  attemptFailed,
  jobResult,
  jobStarted,
  mapPhase,
  progress,
  reducePhase,
  stepStarted,
} from "../../../test/support/fake-process.ts";
import { type Fault, NO_WAITS, ScriptedCluster } from "../../../test/support/scripted-cluster.ts";
import type { JobEvent } from "../../api/results/report.ts";
import { jobId } from "../../base/ids.ts";
import type { Cluster } from "./cluster.ts";
import { followJob } from "./follow-job.ts";
import type { FollowOptions, LeaderChange } from "./resumed-stream.ts";

let masters: ScriptedCluster;
let client: Cluster;
beforeAll(async () => {
  masters = await ScriptedCluster.start({ masters: 3 });
});
afterAll(() => masters.close());

function connect(): Cluster {
  client = masters.connect();
  return client;
}
afterEach(() => {
  client.close();
  masters.nextFault = () => undefined;
  masters.lead(0);
});

let jobs = 0;

/** Follows a job. Some of its events have happened already, and the others come one by one. */
async function follow(
  events: readonly JobEvent[],
  { past = events.length, ...options }: FollowOptions & { readonly past?: number } = {},
) {
  const job = masters.add(`job-${++jobs}`);
  const left = [...events];
  for (const event of left.splice(0, past)) job.tell(event);
  const seen: JobEvent[] = [];
  for await (const { event } of followJob(connect(), job.id, {
    retryClock: NO_WAITS,
    ...options,
  })) {
    seen.push(event);
    for (const next of left.splice(0, 1)) job.tell(next);
  }
  return seen;
}

/** An event that differs from all other ones. */
function eventOf(kind: string, place: number): JobEvent {
  switch (kind) {
    case "warning":
      return { type: "warning", message: `number ${place}` };
    case "attempt-failed":
      return attemptFailed(place, "Error: no");
    default:
      return { ...progress(mapPhase(place), reducePhase(0)), elapsedMs: place } as JobEvent;
  }
}

const END: JobEvent = { type: "job-ended", ok: true, result: jobResult() };

describe("followJob", () => {
  test("returns past and new events until the end", async () => {
    const job = masters.add("live");
    job.tell(jobStarted());
    const seen: string[] = [];
    for await (const { event } of followJob(connect(), job.id)) {
      seen.push(event.type);
      if (event.type === "job-started") job.tell(stepStarted());
      if (event.type === "step-started") job.tell(END);
    }
    expect(seen).toEqual(["job-started", "step-started", "job-ended"]);
  });

  test("returns each event exactly once and in order, whatever happens to streams and leaders", async () => {
    const kind = fc.constantFrom("warning", "attempt-failed", "progress", "progress");
    const fault = fc.constantFrom<Fault | undefined>(
      ...([undefined, undefined, "cut", "end", "fail", "depose", "repeat"] as const),
    );
    const breaks = (it: Fault | undefined) => it !== undefined && it !== "repeat";
    // If a stream breaks ten times in a row without a new event, the client gives up. Another test
    // checks that.
    const faults = fc.array(fault, { maxLength: 20 }).filter((it) => it.filter(breaks).length < 10);
    await fc.assert(
      fc.property(
        fc.array(kind, { maxLength: 12 }),
        fc.nat({ max: 12 }),
        faults,
        async (kinds, past, faults) => {
          const left = [...faults];
          masters.nextFault = () => left.shift();
          const events = [...kinds.map(eventOf), END];
          const seen = await follow(events, { past: past + 1 });
          const kept = ({ type }: JobEvent) => type !== "progress";
          expect(seen.filter(kept)).toEqual(events.filter(kept));
          // Masters keep only the latest progress. So a client may miss some, but never gets the
          // same progress twice or an older one.
          const places = seen.flatMap((it) => (it.type === "progress" ? [it.elapsedMs] : []));
          expect(places).toEqual([...new Set(places)].sort((a, b) => a - b));
          client.close();
        },
      ),
      { numRuns: 60 },
    );
  });

  test("reports the lost leader, the reason, and the new leader", async () => {
    masters.nextFault = once("depose");
    const changes: LeaderChange[] = [];
    await follow([jobStarted(), END], { onChange: (change) => changes.push(change) });
    expect(changes).toEqual([
      {
        lost: masters.address(0),
        reason: `it is not the leader, and says that ${masters.address(1)} is`,
        following: masters.address(1),
      },
    ]);
  });

  test("continues if the leader dies and another one is elected after a while", async () => {
    const job = masters.add("survivor");
    job.tell(jobStarted());
    const changes: string[] = [];
    const seen: string[] = [];
    const onChange = ({ following }: LeaderChange) => changes.push(following);
    for await (const { event } of followJob(connect(), job.id, {
      onChange,
      retryClock: NO_WAITS,
    })) {
      seen.push(event.type);
      if (event.type !== "job-started") continue;
      await masters.kill(0);
      let calls = 0;
      masters.onCall = () => {
        if (++calls === 7) masters.lead(2);
      };
      job.tell(END);
    }
    expect(seen).toEqual(["job-started", "job-ended"]);
    expect(changes).toEqual([masters.address(2)]);
    masters.onCall = () => {};
    await masters.revive(0);
  });

  test("misses nothing if a new leader numbers its progress events from 1 again", async () => {
    const job = masters.add("recounted");
    job.tell(jobStarted());
    for (let mb = 0; mb < 50; mb++) job.tell(progress(mapPhase(mb), reducePhase(0)));
    const seen: string[] = [];
    for await (const { event } of followJob(connect(), job.id, { retryClock: NO_WAITS })) {
      seen.push(event.type);
      if (event.type !== "progress" || job.events.length < 50) continue;
      // The new leader has only the events in the log, and not what was in the memory of the old
      // one.
      job.events.splice(1);
      masters.lead(1);
      job.tell({ type: "warning", message: "This is number 2 now." });
      job.tell(END);
    }
    expect(seen).toEqual(["job-started", "progress", "warning", "job-ended"]);
  });

  test("gives up if the stream breaks again and again without an event", async () => {
    masters.nextFault = () => "fail";
    const before = masters.calls.length;
    await expect(follow([jobStarted(), END])).rejects.toMatchObject({
      code: "CLUSTER_UNREACHABLE",
    });
    expect(masters.calls.slice(before).filter((name) => name === "watchJob")).toHaveLength(10);
  });

  test("rejects with the signal's reason between two streams", async () => {
    masters.nextFault = () => "fail";
    const controller = new AbortController();
    const wait = async () => {
      controller.abort(new Error("enough"));
      throw new DOMException("The wait was aborted.", "AbortError");
    };
    const options = { signal: controller.signal, retryClock: { random: () => 0.5, wait } };
    await expect(follow([jobStarted(), END], options)).rejects.toThrow("enough");
  });

  test("rejects for an unknown job", async () => {
    const events = followJob(connect(), jobId("nobody"));
    await expect(events.next()).rejects.toMatchObject({ code: "NOT_FOUND" });
  });

  test("rejects with the signal's reason while it waits for an event", async () => {
    const job = masters.add("idle");
    const controller = new AbortController();
    masters.onCall = (name) => {
      if (name === "watchJob") controller.abort(new Error("enough"));
    };
    const events = followJob(connect(), job.id, { signal: controller.signal });
    await expect(events.next()).rejects.toThrow("enough");
    masters.onCall = () => {};
  });
});

function once(fault: Fault): () => Fault | undefined {
  const faults = [fault];
  return () => faults.pop();
}
