/** The workers and the jobs in their slots. Workers with problems come first, with the reason. */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { counted, withCommas } from "../../../base/wording/numbers.ts";
import type { ClusterWorker } from "../../api.ts";
import { jobUrl } from "../address.ts";
import { Section } from "../parts/section.tsx";
import { percent } from "../words/numbers.ts";

/** A worker with more slots is shown with numbers, because a box for each slot would not fit. */
const SLOTS_MAX = 64;
const FULL_MIN = 0.9;
const ORDER: readonly ClusterWorker["state"][] = ["excluded", "suspect", "live", "lost"];

export function Workers({ workers }: { readonly workers: readonly ClusterWorker[] }): JSX.Element {
  const sorted = [...workers].sort((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state));
  const counts = ORDER.map((state) => [state, workers.filter((it) => it.state === state).length])
    .filter(([state, count]) => count !== 0 && state !== "live")
    .map(([state, count]) => `${count} ${state}`);
  const live = workers.filter(({ state }) => state === "live").length;
  const has = {
    load: workers.some(({ load }) => load !== undefined),
    memory: workers.some(({ memory }) => memory !== undefined),
    disk: workers.some(({ disk }) => disk !== undefined),
    rack: workers.some(({ rack }) => rack !== ""),
  };
  return (
    <Section name="workers" title={[`${counted(live, "worker")} live`, ...counts].join(", ")}>
      <table>
        <thead>
          <tr>
            <th>Worker</th>
            <th>State</th>
            <th>Slots</th>
            {has.load && <th class="num wide">Load</th>}
            {has.memory && <th class="num">Memory</th>}
            {has.disk && <th class="num wide">Disk</th>}
            <th class="num wide">Last answer</th>
            <th class="wide">Host</th>
            {has.rack && <th class="wide">Rack</th>}
          </tr>
        </thead>
        <tbody>
          {sorted.map((worker) => (
            <Rows key={`${worker.worker} ${worker.address}`} worker={worker} has={has} />
          ))}
        </tbody>
      </table>
    </Section>
  );
}

type Columns = Readonly<Record<"load" | "memory" | "disk" | "rack", boolean>>;

function Rows({ worker, has }: { readonly worker: ClusterWorker; readonly has: Columns }) {
  const { state, load, memory, disk, silentMs, host, rack, reason } = worker;
  const isLive = state === "live";
  return (
    <>
      <tr class={reason === "" ? "" : "told"}>
        <td>
          <b>{worker.worker}</b>
        </td>
        <td class={isLive ? "" : "warn"}>{state}</td>
        <td>
          <Slots worker={worker} />
        </td>
        {has.load && <td class="num wide">{load?.toFixed(1)}</td>}
        {has.memory && (
          <td class="num">
            <Meter share={memory} />
          </td>
        )}
        {has.disk && (
          <td class="num wide">
            <Meter share={disk} />
          </td>
        )}
        <td class="num wide">{durationInWords(silentMs)} ago</td>
        <td class="wide">{host}</td>
        {has.rack && <td class="wide">{rack}</td>}
      </tr>
      {reason !== "" && (
        <tr>
          <td colSpan={9} class="reason">
            {reason}
          </td>
        </tr>
      )}
    </>
  );
}

function Slots({ worker }: { readonly worker: ClusterWorker }): JSX.Element {
  const { slots, running, jobs = [], state } = worker;
  if (slots > SLOTS_MAX)
    return (
      <>
        {withCommas(running)} of {withCommas(slots)}
      </>
    );
  return (
    <div class="slots" title={`${running} of ${slots} busy`}>
      {Array.from({ length: slots }, (_, slot) => {
        const job = jobs[slot];
        if (slot >= running) return <i key={slot} class={state === "live" ? "" : "off"} />;
        // The Tab key skips these links. Keyboard users reach the jobs from the list of waiting
        // work.
        return job === undefined ? (
          <i key={slot} class="busy" />
        ) : (
          <a key={slot} class="busy" tabIndex={-1} href={jobUrl(job)} title={job}>
            <span class="away">{job}</span>
          </a>
        );
      })}
    </div>
  );
}

function Meter({ share }: { readonly share: number | undefined }): JSX.Element | null {
  if (share === undefined) return null;
  return (
    <>
      {percent(share)}
      <span class="meter">
        <i class={share > FULL_MIN ? "full" : ""} style={{ width: `${100 * share}%` }} />
      </span>
    </>
  );
}
