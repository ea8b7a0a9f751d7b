/**
 * The page of the cluster: its masters, its workers, and the work that waits. Problems come first.
 */

import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { withCommas } from "../../../base/wording/numbers.ts";
import type { ClusterView, LedCluster } from "../../api.ts";
import { Headline } from "../job/headline.tsx";
import { LoadingNotice, StaleNotice } from "../parts/notice.tsx";
import { ShellCommand } from "../parts/sentences.tsx";
import { TopBar } from "../parts/top-bar.tsx";
import type { PageSource } from "../source/page-source.ts";
import { useLoaded } from "../source/use-loaded.ts";
import { isUtc } from "../words/settings.ts";
import { clock, day } from "../words/times.ts";
import { BusySlotsChart } from "./busy-slots.tsx";
import { remarksOn } from "./cluster-remarks.ts";
import { LeaderlessMasters, MasterList } from "./masters.tsx";
import { Waits } from "./waits.tsx";
import { Workers } from "./workers.tsx";

/**
 * How often the page asks the server. Workers are pinged every second, and no event reports the
 * results.
 */
const POLL_MS = 2000;

export function ClusterPage({ source }: { readonly source: PageSource }): JSX.Element {
  // Renders the page again when the time zone changes.
  isUtc.use();
  const loaded = useLoaded<ClusterView>("cluster", {
    load: (signal) => source.cluster(signal),
    watch: (changed) => {
      const timer = setInterval(() => document.hidden || changed(), POLL_MS);
      return () => clearInterval(timer);
    },
  });
  const { data, failure } = loaded;
  useEffect(() => {
    document.title = "Cluster - Sheaf";
  }, []);
  return (
    <>
      <TopBar page="cluster" />
      <StaleNotice loaded={loaded} />
      <main>
        {data === undefined ? (
          <LoadingNotice failure={failure} />
        ) : (
          <>
            <h1>Cluster</h1>
            {"masters" in data ? (
              <LeaderlessMasters {...data} />
            ) : (
              <ClusterWithLeader cluster={data} />
            )}
          </>
        )}
      </main>
    </>
  );
}

function ClusterWithLeader({ cluster }: { readonly cluster: LedCluster }): JSX.Element {
  const { leader, leaderSinceMs, term, lastIndex, version, workers, members, nowMs } = cluster;
  const hasWorkers = workers.some(({ state }) => state !== "lost");
  const since =
    leaderSinceMs === undefined
      ? ""
      : ` since ${day(leaderSinceMs, nowMs)}, ${clock(leaderSinceMs)}`;
  const masters = members.map(({ address }) => address).join(",");
  return (
    <>
      <div class="facts">
        {leader !== undefined && (
          <span>
            led by <b>master {leader}</b>
            {since}
          </span>
        )}
        <span>
          term <b>{withCommas(term)}</b>
        </span>
        <span>
          log <b>{withCommas(lastIndex)}</b>
        </span>
        <span>
          Sheaf <b>{version}</b>
        </span>
      </div>
      <Headline sentences={remarksOn(cluster)} />
      {!hasWorkers && <ShellCommand text={`sheaf worker --masters ${masters}`} />}
      {hasWorkers && <BusySlotsChart cluster={cluster} />}
      {workers.length > 0 && <Workers workers={workers} />}
      <div class="pair">
        <Waits waits={cluster.waits} />
        <MasterList members={members} />
      </div>
    </>
  );
}
