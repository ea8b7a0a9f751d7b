/**
 * The source of the runs that the web pages show: this machine, a cluster, or the copy of a
 * cluster's history on S3.
 */

import { historyPlace } from "../../history/history-folder.ts";
import type { RunSource } from "../../history/run-source.ts";
import type { Dependencies } from "../dependencies.ts";
import { readHistoryUrl } from "../flags/history-url.ts";
import { noHistory } from "../flags/no-history.ts";
import type { UiFlags } from "../flags/ui-flags.ts";

/** An open source of runs. The caller must close it. */
export interface OpenRuns {
  readonly source: RunSource;
  /** Where the runs are, as text for the user. */
  readonly place: string;
  readonly close: () => void;
}

/** Throws `USAGE`, and the errors of S3. */
export async function openRuns(flags: UiFlags, dependencies: Dependencies): Promise<OpenRuns> {
  if (flags.masters !== undefined) return await openClusterRuns(flags, dependencies);
  if (flags.history !== undefined) return await openCopiedRuns(flags.history);
  const history = historyPlace(dependencies.env);
  if (history === undefined) throw noHistory("sheaf ui");
  const { localRuns } = await import("../../history/store/local-runs.ts");
  return { source: localRuns(history.folder), place: "this machine", close: () => {} };
}

async function openCopiedRuns(url: string): Promise<OpenRuns> {
  const { copiedRuns } = await import("../../history/store/copied-runs.ts");
  const closing = new AbortController();
  const source = await copiedRuns(readHistoryUrl(url), closing.signal);
  return { source, place: url, close: () => closing.abort() };
}

async function openClusterRuns(flags: UiFlags, dependencies: Dependencies): Promise<OpenRuns> {
  const { openCluster } = await import("../flags/cluster-flags.ts");
  const { clusterRuns } = await import("../../cluster/client/cluster-runs.ts");
  const cluster = openCluster(flags, dependencies);
  const masters = cluster.masters.all().map(({ peer }) => peer);
  return {
    source: clusterRuns(cluster, { mayCancel: flags.allowCancel === true }),
    place: masters.join(", "),
    close: () => cluster.close(),
  };
}
