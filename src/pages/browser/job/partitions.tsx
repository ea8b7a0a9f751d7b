/**
 * A bar chart of the record count of each partition. A line shows the median, and the largest
 * partition is named.
 */

import type { JSX } from "preact";
import { compact, counted, median, withCommas } from "../../../base/wording/numbers.ts";
import { Section } from "../parts/section.tsx";
import { hideTip, showTip } from "../parts/tip.tsx";
import { largest, times } from "../words/numbers.ts";
import { openTask } from "./task-name.ts";

/** The widest bar, in pixels. */
const BAR_MAX = 48;
const EVEN_MAX = 1.5;

export function Partitions({ records }: { readonly records: readonly number[] }): JSX.Element {
  const count = records.length;
  const middle = median(records);
  const top = Math.max(1, largest(records));
  const most = records.indexOf(largest(records));
  const ratio = top / Math.max(1, middle);
  const title =
    ratio < EVEN_MAX
      ? `Partitions are even: the largest has ${times(ratio)} times the median`
      : `Partition ${withCommas(most)} has ${times(ratio)} times the records of the median`;
  const width = { "max-width": `${BAR_MAX * count}px` };
  return (
    <Section name="partitions" title={title}>
      <div class="partitions" style={width}>
        <Bars records={records} top={top} most={most} middle={middle} />
        {count > 2 && (
          <div
            class={`median small${ratio > 12 ? " low" : ratio < 1.2 ? " high" : ""}${most > 0.7 * count ? " left" : ""}`}
            style={{ top: `${100 - (98 * middle) / top}%` }}
          >
            <span>median {compact(middle)}</span>
          </div>
        )}
      </div>
      <div class="ends dim small" style={width}>
        <span>0</span>
        <span>{withCommas(count - 1)}</span>
      </div>
    </Section>
  );
}

function Bars({
  records,
  top,
  most,
  middle,
}: {
  readonly records: readonly number[];
  readonly top: number;
  readonly most: number;
  readonly middle: number;
}): JSX.Element {
  const count = records.length;
  const width = count > 150 ? 1 : 0.8;
  const bar = (value: number, index: number): string =>
    `M${index} 100V${(100 - (98 * value) / top).toFixed(2)}h${width}V100z`;
  const at = ({ offsetX, currentTarget }: MouseEvent): number => {
    const share = offsetX / (currentTarget as Element).clientWidth;
    return Math.max(0, Math.min(count - 1, Math.floor(count * share)));
  };
  const showTooltip = (event: PointerEvent): void => {
    const own = records[at(event)]!;
    showTip(event.clientX, event.clientY, [
      `Partition ${withCommas(at(event))}`,
      `${withCommas(own)} records, ${times(own / Math.max(1, middle))} times the median`,
    ]);
  };
  const label = `${counted(count, "partition")}: the largest has ${withCommas(top)} records, the median ${withCommas(middle)}`;
  return (
    // Keyboard users open the same reduce tasks from the table of tasks.
    // biome-ignore lint/a11y/useKeyWithClickEvents: see above.
    <svg
      viewBox={`0 0 ${count} 100`}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
      onPointerMove={showTooltip}
      onPointerLeave={hideTip}
      onClick={(event) => openTask({ phase: "reduce", task: at(event) })}
    >
      <path
        class="plain"
        d={records.map((value, index) => (index === most ? "" : bar(value, index))).join("")}
      />
      <path class="most" d={bar(records[most]!, most)} />
    </svg>
  );
}
