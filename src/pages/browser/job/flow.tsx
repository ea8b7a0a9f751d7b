/**
 * A chart of the record counts at each stage, from input to output. All bars share one scale, which
 * starts at zero.
 */

import type { JSX } from "preact";
import { counted, withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { Section } from "../parts/section.tsx";
import { largest, times } from "../words/numbers.ts";
import type { StepView } from "./step-view.ts";

interface Stage {
  readonly label: string;
  readonly records: number;
  readonly more: string;
}

export function Flow({
  view: { step, times: slotTimes },
  of,
}: {
  readonly view: StepView;
  /** The end of the title, which names the step if there are several: ` of rank, iteration 3`. */
  readonly of: string;
}): JSX.Element | null {
  const spills = slotTimes.rows.reduce((sum, row) => sum + row.spills, 0);
  const stages = stagesOf(step, spills);
  const top = largest(stages.map(({ records }) => records));
  if (top === 0) return null;
  const titles = {
    running: `Records so far${of}`,
    failed: `Records${of}, until it failed`,
    cancelled: `Records${of}, until it was cancelled`,
    succeeded: `Records${of}`,
  };
  return (
    <Section name="flow" title={titles[step.state]}>
      <div class="flow">
        {stages.map(({ label, records, more }, index) => {
          const next = stages[index + 1]?.records ?? records;
          // A count above zero is drawn at least as a thin line. A count of zero is not drawn.
          const least = (count: number): string => (count > 0 ? "2px" : "0px");
          const heights = {
            ...{ "--v": String(records / top), "--least": least(records) },
            ...{ "--next": String(next / top), "--next-least": least(next) },
          };
          return (
            <div key={label} style={heights}>
              <div class="shape">
                <i />
                {index < stages.length - 1 && <i />}
              </div>
              <div class="dim label">{label}</div>
              <div class="n">{withCommas(records)}</div>
              <div class="dim more">{more}</div>
            </div>
          );
        })}
      </div>
    </Section>
  );
}

function stagesOf(step: StepView["step"], spills: number): Stage[] {
  const { state, counters: c, failures, description, reduces } = step;
  // What the maps of a dataset put out is combined already.
  const hasCombined = c.COMBINE_OUTPUT_RECORDS > 0 && description === undefined;
  const afterCombine = hasCombined ? c.COMBINE_OUTPUT_RECORDS : c.MAP_OUTPUT_RECORDS;
  // Only completed tasks are counted, but a reduce that has failed had got its records.
  const hasReduceFailed =
    state === "failed" &&
    failures.some(({ attempts }) => attempts.some((it) => it.phase === "reduce" && !it.retry));
  const failed = hasReduceFailed ? "no reduce completed" : "not reached";
  const none = { running: "not yet", succeeded: "none", failed, cancelled: "none" };
  const sized = (records: number, bytes: number): string =>
    records > 0 ? sizeInWords(bytes) : none[state];
  const combined = hasCombined
    ? `${times(c.COMBINE_INPUT_RECORDS / c.COMBINE_OUTPUT_RECORDS)} times fewer`
    : "no combiner";
  const groups = c.REDUCE_INPUT_GROUPS;
  const values = groups > 0 ? c.REDUCE_INPUT_RECORDS / groups : 0;
  const each = values === 1 ? "one record each" : `${times(values)} records each`;
  const read = {
    label: "read",
    records: c.MAP_INPUT_RECORDS,
    more: sizeInWords(c.MAP_INPUT_BYTES),
  };
  const written = {
    label: "written",
    records: c.REDUCE_OUTPUT_RECORDS,
    more: sized(c.REDUCE_OUTPUT_RECORDS, c.REDUCE_OUTPUT_BYTES),
  };
  if (description !== undefined) {
    const more = sized(afterCombine, c.MAP_OUTPUT_MATERIALIZED_BYTES);
    const shuffled = [
      {
        label: "shuffled",
        records: afterCombine,
        more: spills > 0 ? `${more}, ${counted(spills, "spill")}` : more,
      },
      ...(groups > 0 ? [{ label: "keys", records: groups, more: each }] : []),
    ];
    return [read, ...(reduces > 0 ? shuffled : []), written];
  }
  return [
    read,
    { label: "map put out", records: c.MAP_OUTPUT_RECORDS, more: sizeInWords(c.MAP_OUTPUT_BYTES) },
    {
      label: "after combine",
      records: afterCombine,
      more: spills > 0 ? `${combined}, ${counted(spills, "spill")}` : combined,
    },
    hasReduceFailed
      ? {
          label: "shuffled",
          records: afterCombine,
          more: sizeInWords(c.MAP_OUTPUT_MATERIALIZED_BYTES),
        }
      : {
          label: "shuffled",
          records: c.REDUCE_INPUT_RECORDS,
          more: sized(c.REDUCE_INPUT_RECORDS, c.REDUCE_SHUFFLE_BYTES),
        },
    { label: "groups to reduce", records: groups, more: groups > 0 ? each : none[state] },
    written,
  ];
}
