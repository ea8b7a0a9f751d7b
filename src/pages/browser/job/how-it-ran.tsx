/**
 * The section "How it ran": the job's command line, its slots and memory, and download buttons for
 * its record.
 */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { counted, withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { ranHere } from "../../../history/run-record.ts";
import type { SentRun } from "../../api.ts";
import { Facts, Section } from "../parts/section.tsx";
import { ShellCommand } from "../parts/sentences.tsx";
import { largest } from "../words/numbers.ts";
import { download, recordJson, traceJson } from "./downloads.ts";
import type { StepView } from "./step-view.ts";

export function HowItRan({
  run,
  view: { step, times },
}: {
  readonly run: SentRun["run"];
  readonly view: StepView;
}): JSX.Element {
  const peak = largest(times.rows.map(({ memoryBytes }) => memoryBytes));
  const spills = times.rows.reduce((sum, row) => sum + row.spills, 0);
  const workers = ranHere(run)
    ? "on this machine"
    : `on ${counted(step.workers.length, run.on === "spark" ? "Spark executor" : "worker")}`;
  const budget = sizeInWords(run.memoryBytes);
  const memory =
    peak > 0 ? `peak of ${sizeInWords(peak)}, out of ${budget} a slot` : `${budget} a slot`;
  return (
    <Section name="run" title="How it ran">
      <ShellCommand text={commandLine(run.command)} />
      <Facts
        all={[
          [
            "Memory",
            <>
              {memory} (<code>--memory</code>)
            </>,
          ],
          [
            "Spills",
            spills > 0 ? (
              <span class="warn">{counted(spills, "time")} a slot was full and wrote to disk</span>
            ) : (
              "none: memory was enough"
            ),
          ],
          [
            "Spark",
            run.application &&
              `${run.application}, ready after ${durationInWords(run.steps[0]?.startMs ?? 0)}`,
          ],
          ["Slots", `${withCommas(times.slots)} ${workers}`],
          ["Tasks", `${counted(step.maps, "map")}, ${counted(step.reduces, "reduce")}`],
          ["Input", run.inputs.length > 0 && <span class="mono">{run.inputs.join(", ")}</span>],
          ["Output", <span class="mono">{run.output}</span>],
          ["Sheaf", run.sheaf],
          [
            "Download",
            <span class="downloads">
              <button type="button" onClick={() => download(run, "json", recordJson(run))}>
                All of it as JSON
              </button>
              <button type="button" onClick={() => download(run, "trace.json", traceJson(run))}>
                Chrome trace
              </button>
            </span>,
          ],
        ]}
      />
    </Section>
  );
}

/**
 * A command as one line to copy into a shell.
 *
 * Quotes the words that a shell would otherwise change.
 */
function commandLine(words: readonly string[]): string {
  return words
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(" ");
}
