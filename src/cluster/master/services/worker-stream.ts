/**
 * Connects a worker's stream with the leader, in both directions.
 */

import { SheafError } from "../../../base/error.ts";
import { OutgoingQueue } from "../../rpc/outgoing-queue.ts";
import type { FromMaster } from "../../rpc/wire/from-master.ts";
import type { FromWorker } from "../../rpc/wire/from-worker.ts";
import type { CurrentLeader } from "../group/current-leader.ts";
import type { Leader } from "../leader/leader.ts";
import type { WorkerSession } from "../leader/workers/worker-session.ts";

/**
 * The most messages that wait for a worker. Only a worker that has stopped reading reaches this
 * number.
 */
const MESSAGES_PENDING_MAX = 50_000;

/**
 * Runs until the worker or the leader ends the stream. Throws `NOT_LEADER` before the first
 * message.
 */
export async function* serveWorkerStream(
  currentLeader: CurrentLeader,
  requests: AsyncIterable<FromWorker>,
): AsyncGenerator<FromMaster> {
  const leader = currentLeader.require();
  const queue = new OutgoingQueue<FromMaster>(MESSAGES_PENDING_MAX);
  let bug: { readonly thrown: unknown } | undefined;
  void listen(leader, requests, queue)
    .catch((thrown) => {
      bug = { thrown };
    })
    .finally(() => queue.end());
  try {
    yield* queue;
  } finally {
    queue.end();
  }
  // A deposed leader ends the stream at once, although the worker would continue. The worker then
  // looks for the next leader.
  if (bug !== undefined) throw bug.thrown;
}

async function listen(
  leader: Leader,
  requests: AsyncIterable<FromWorker>,
  queue: OutgoingQueue<FromMaster>,
): Promise<void> {
  let session: WorkerSession | undefined;
  try {
    for await (const { incarnation, message } of requests) {
      if (session === undefined) {
        if (message.type !== "register") return;
        session = await leader.roster.register(incarnation, message, queue);
        if (session === undefined) return;
      } else if (incarnation === session.incarnation) leader.receive(session, message);
    }
  } catch (thrown) {
    if (!(thrown instanceof SheafError)) throw thrown;
    // The stream has broken. `disconnected` handles that.
  } finally {
    if (session !== undefined) leader.roster.disconnected(session);
  }
}
