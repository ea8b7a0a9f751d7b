/**
 * The page of the cluster: its masters, its workers, and the work that waits. Problems come first.
 */

import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { durationInWords } from "../../../base/wording/duration.ts";
import { counted, withCommas } from "../../../base/wording/numbers.ts";
import type { RichText } from "../../../history/finding.ts";
import type { ClusterView, ClusterWait, LedCluster } from "../../api.ts";
import { jobUrl } from "../address.ts";
import { Headline } from "../job/headline.tsx";
import { LoadingNotice, StaleNotice } from "../parts/notice.tsx";
import { Section } from "../parts/section.tsx";
import { ShellCommand } from "../parts/sentences.tsx";
import { TopBar } from "../parts/top-bar.tsx";
import type { PageSource } from "../source/page-source.ts";
import { useLoaded } from "../source/use-loaded.ts";
import { percent } from "../words/numbers.ts";
import { isUtc } from "../words/settings.ts";
import { clock, day } from "../words/times.ts";
import { BusySlotsChart } from "./busy-slots.tsx";
import { LeaderlessMasters, MasterList } from "./masters.tsx";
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

const DISK_FULL_MIN = 0.9;

/** Describes the problems of a cluster, one sentence each. The page shows the first three. */
function remarksOn({ members, workers, waits = [] }: LedCluster): readonly RichText[] {
  const live = workers.filter(({ state }) => state === "live");
  if (live.length === 0) {
    const waiting = new Set(waits.map(({ job }) => job)).size;
    const jobs =
      waiting === 0 ? "" : `, so ${counted(waiting, "job")} ${waiting === 1 ? "waits" : "wait"}`;
    return [
      [{ strong: `No worker is here${jobs}.` }],
      ["Start one on any machine that sees the same files:"],
    ];
  }
  const remarks: RichText[] = [];
  for (const { worker } of workers.filter(({ state }) => state === "excluded"))
    remarks.push([
      { strong: `${worker} gets no tasks` },
      ", because attempts get lost there and not elsewhere.",
    ]);
  for (const { worker, silentMs } of workers.filter(({ state }) => state === "suspect"))
    remarks.push([{ strong: `${worker} has not answered for ${durationInWords(silentMs)}.` }]);
  for (const { member, silentMs } of members.filter(({ isReachable }) => !isReachable)) {
    const since = silentMs === undefined ? "does not answer" : silence(silentMs);
    remarks.push([`Master ${member} ${since}; the others go on without it.`]);
  }
  for (const { worker, disk = 0 } of live)
    if (disk > DISK_FULL_MIN) remarks.push([`The disk of ${worker} is ${percent(disk)} full.`]);
  return remarks.length > 0 ? remarks : [[{ strong: "All masters and workers are healthy." }]];
}

function silence(ms: number): string {
  return `has not answered for ${durationInWords(ms)}`;
}

/** The table of waiting work, and what it is waiting for. */
function Waits({
  waits,
}: {
  readonly waits: readonly ClusterWait[] | undefined;
}): JSX.Element | null {
  if (waits === undefined) return null;
  return (
    <Section name="waits" title="What waits, and for what">
      {waits.length === 0 ? (
        <p class="empty">Nothing waits.</p>
      ) : (
        <table>
          <thead>
            <tr>
              <th>Job</th>
              <th>What</th>
              <th>For</th>
              <th class="num">Since</th>
            </tr>
          </thead>
          <tbody>
            {waits.map(({ job, name, what, forWhat, sinceMs }) => (
              <tr key={`${job} ${what}`}>
                <td>
                  <a href={jobUrl(job)}>{name}</a>
                </td>
                <td>{what}</td>
                <td>{forWhat}</td>
                <td class="num">{clock(sinceMs)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Section>
  );
}
