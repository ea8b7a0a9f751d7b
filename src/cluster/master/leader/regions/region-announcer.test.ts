/**
 * How a worker is told about a very large number of regions.
 */

import { expect, test } from "vitest";
import {
  assign,
  JOB,
  ref,
  register,
  submit,
  succeed,
} from "../../../../../test/scheduler/support/commands.ts";
import { zeroTaskCounters } from "../../../../api/results/counters.ts";
import { incarnation, term, workerId, workerName } from "../../../../base/ids.ts";
import { WORKERS_MAX } from "../../../../base/limits.ts";
import { apply } from "../../../../engine/scheduler/apply.ts";
import {
  ADDRESS_CHARS_MAX,
  ID_CHARS_MAX,
  LOCATIONS_MAX,
  MESSAGE_BYTES_MAX,
} from "../../../rpc/limits.ts";
import { OutgoingQueue } from "../../../rpc/outgoing-queue.ts";
import { type FromMaster, fromMasterCodec } from "../../../rpc/wire/from-master.ts";
import type { Register } from "../../../rpc/wire/from-worker.ts";
import { emptyClusterState } from "../../state/cluster-state.ts";
import { keepResult, packResult } from "../../state/task-result.ts";
import { WorkerSession } from "../workers/worker-session.ts";
import { RegionAnnouncer } from "./region-announcer.ts";

const RESULT = keepResult(
  packResult({
    ...{
      counters: { task: zeroTaskCounters(), user: {} },
      spills: 0,
      skipped: 0,
      bad: [],
      log: "",
    },
    lastSkipped: undefined,
    leftRunning: [],
    output: {
      kind: "map",
      regions: { lengthBytes: [2 ** 40], records: [2 ** 35], blockBytesMax: [2 ** 16] },
    },
  }),
);

test("the locations of many regions are sent in several messages", async () => {
  // The most workers that a cluster can have, with the longest names.
  const state = emptyClusterState();
  const { scheduler } = state;
  const maps = 2 * LOCATIONS_MAX + 1;
  const id = (name: string, index: number) => `${name}${index}`.padEnd(ID_CHARS_MAX, "-");
  apply(scheduler, submit(maps, 1));
  for (let i = 0; i < WORKERS_MAX; i++) {
    const worker = { worker: workerId(id("life", i)), name: workerName(id("w", i)) };
    const address = `${"h".repeat(ADDRESS_CHARS_MAX - 6)}:65535`;
    apply(scheduler, { ...register("w"), ...worker, address });
  }
  for (let task = 0; task < maps; task++) {
    const attempt = ref("map", task, 0);
    apply(scheduler, assign(attempt, id("life", task % WORKERS_MAX)));
    apply(scheduler, { ...succeed(attempt), result: RESULT } as ReturnType<typeof succeed>);
  }
  const queue = new OutgoingQueue<FromMaster>(10);
  const facts = { worker: workerName("reducer"), running: [] } as unknown as Register;
  const session = new WorkerSession(incarnation("reducer"), facts, queue, term(1), 0);
  new RegionAnnouncer(state, new Map()).announceAll(session, ref("reduce", 0, 0));
  session.end();
  const told = new Set<number>();
  let messages = 0;
  for await (const said of queue) {
    const bytes = fromMasterCodec.encode(said);
    expect(bytes.length).toBeLessThan(MESSAGE_BYTES_MAX);
    const { message } = fromMasterCodec.decode(bytes);
    if (message.type !== "region-locations") throw new Error(message.type);
    expect(message).toMatchObject({ job: JOB, partition: 0 });
    for (const { mapTask } of message.locations) told.add(mapTask);
    messages++;
  }
  expect(told.size).toBe(maps);
  expect(messages).toBe(3);
});
