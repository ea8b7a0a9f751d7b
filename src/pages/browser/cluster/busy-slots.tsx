/**
 * A chart of the slots that were busy in each minute of the last hour. Its scale goes from zero to
 * the total number of slots.
 */

import type { JSX } from "preact";
import { withCommas } from "../../../base/wording/numbers.ts";
import type { LedCluster } from "../../api.ts";
import { Section } from "../parts/section.tsx";
import { hideTip, showTip } from "../parts/tip.tsx";
import { largest } from "../words/numbers.ts";
import { clock } from "../words/times.ts";

const MINUTE = 60_000;
const LABELS = 5;

export function BusySlotsChart({ cluster }: { readonly cluster: LedCluster }): JSX.Element {
  const { busy = [], workers, nowMs } = cluster;
  const live = workers.filter(({ state }) => state === "live");
  const running = live.reduce((sum, worker) => sum + worker.running, 0);
  const slots = live.reduce((sum, worker) => sum + worker.slots, 0);
  const last = busy.length - 1;
  const timeOf = (minute: number): string => clock(nowMs - (last - minute) * MINUTE);
  const labels = Array.from({ length: LABELS }, (_, index) =>
    Math.round((last * index) / (LABELS - 1)),
  );
  return (
    <Section name="busy" title={`${withCommas(running)} of ${withCommas(slots)} slots are busy`}>
      {last > 0 && (
        <>
          <HourChart busy={busy} timeOf={timeOf} />
          <div class="ends dim small">
            {[...new Set(labels)].map((minute) => (
              <span key={minute}>{timeOf(minute)}</span>
            ))}
          </div>
        </>
      )}
    </Section>
  );
}

function HourChart({
  busy,
  timeOf,
}: {
  readonly busy: NonNullable<LedCluster["busy"]>;
  readonly timeOf: (minute: number) => string;
}): JSX.Element {
  const last = busy.length - 1;
  const top = Math.max(1, largest(busy.map(({ slots }) => slots)));
  const path = (which: "running" | "slots"): string =>
    busy
      .map((minute, index) => `${index} ${(100 - (96 * minute[which]) / top).toFixed(2)}`)
      .join("L");
  const showTooltip = (event: PointerEvent): void => {
    const share = event.offsetX / (event.currentTarget as Element).clientWidth;
    const minute = Math.min(last, Math.max(0, Math.round(last * share)));
    const { running, slots } = busy[minute]!;
    const words = `${withCommas(running)} of ${withCommas(slots)} slots busy`;
    showTip(event.clientX, event.clientY, [timeOf(minute), words]);
  };
  return (
    <div class="hour">
      <svg
        viewBox={`0 0 ${last} 100`}
        preserveAspectRatio="none"
        role="img"
        aria-label="Busy slots in the last hour"
        onPointerMove={showTooltip}
        onPointerLeave={hideTip}
      >
        <path class="area" d={`M0 100L${path("running")}L${last} 100Z`} />
        <path class="line" d={`M${path("slots")}`} />
      </svg>
    </div>
  );
}
