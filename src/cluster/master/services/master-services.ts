/**
 * The gRPC services of a master, for workers, clients and the other masters.
 */

import { type Service, service } from "../../rpc/server/serve.ts";
import { clusterService } from "../../rpc/services/cluster-service.ts";
import { historyService } from "../../rpc/services/history-service.ts";
import { jobService } from "../../rpc/services/job-service.ts";
import { workerService } from "../../rpc/services/worker-service.ts";
import { replaceMember } from "../group/replace-member.ts";
import { takeBundle } from "./bundle-transfer.ts";
import { clusterStatusOf, type ReportedMaster } from "./cluster-report.ts";
import { JobCalls } from "./job-calls.ts";
import { readLogs, watchJob } from "./job-streams.ts";
import { RunCalls } from "./run-calls.ts";
import { serveWorkerStream } from "./worker-stream.ts";

export function masterServices(master: ReportedMaster): Service[] {
  const { self, bundles, groupBundles } = master.group;
  const { currentLeader, replica } = self;
  const calls = new JobCalls({
    currentLeader,
    replica,
    replicateBundle: (hash) => groupBundles.replicate(hash),
  });
  const runs = new RunCalls({
    history: master.group.history,
    confirmedLeader: () => calls.confirmedLeader(),
  });
  return [
    service(workerService, {
      session: (requests) => serveWorkerStream(currentLeader, requests),
      getBundle: (hash) => bundles.chunks(hash),
    }),
    service(jobService, {
      hasBundle: async (hash) => bundles.has(hash),
      putBundle: async (pieces) => {
        await takeBundle(bundles, pieces);
        return undefined;
      },
      submitJob: (submission) => calls.submit(submission),
      watchJob: async function* (request, { signal }) {
        yield* watchJob(await calls.confirmedLeader(), request, signal);
      },
      listJobs: (page) => calls.list(page),
      getJob: (job) => calls.get(job),
      cancelJob: (job) => calls.cancel(job),
      readLogs: async function* (request, { signal }) {
        yield* readLogs(await calls.confirmedLeader(), request, signal);
      },
    }),
    service(historyService, {
      listRuns: (request) => runs.list(request),
      readRun: (request) => runs.read(request),
    }),
    service(clusterService, {
      status: async () => {
        if (currentLeader.leader !== undefined) await calls.confirmedLeader();
        return clusterStatusOf(master);
      },
      replace: async (replacement) => {
        currentLeader.require();
        await replaceMember(self, replacement);
        return clusterStatusOf(master).members;
      },
    }),
  ];
}
