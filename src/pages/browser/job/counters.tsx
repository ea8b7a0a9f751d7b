/** All counters of a step and their meanings. The job's own counters come first. */

import { Fragment, type JSX } from "preact";
import type { Counters as AllCounters, TaskCounter } from "../../../api/results/counters.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { Section } from "../parts/section.tsx";

const MEANINGS: Readonly<Record<TaskCounter, string>> = {
  MAP_INPUT_RECORDS: "records that map was given",
  MAP_INPUT_BYTES: "as stored: for compressed files, the compressed size",
  MAP_SKIPPED_RECORDS: "bad records left out",
  MAP_OUTPUT_RECORDS: "what map put out",
  MAP_OUTPUT_BYTES: "as encoded keys and values",
  MAP_OUTPUT_MATERIALIZED_BYTES: "of that, written to disk after combining",
  COMBINE_INPUT_RECORDS: "what went into the combiner",
  COMBINE_OUTPUT_RECORDS: "and came out",
  SPILLED_RECORDS: "records written to sorted runs, counted at each write",
  SHUFFLED_MAPS: "regions that reduces fetched",
  REDUCE_SHUFFLE_BYTES: "the bytes in them",
  REDUCE_INPUT_GROUPS: "calls of reduce",
  REDUCE_INPUT_RECORDS: "values they were given",
  REDUCE_SKIPPED_GROUPS: "bad groups left out",
  REDUCE_OUTPUT_RECORDS: "what the parts hold",
  REDUCE_OUTPUT_BYTES: "their size",
  CSV_TITLE_LINES: "skipped: lines above a table",
  CSV_COMMENT_LINES: "skipped: comments",
  CSV_TOTAL_LINES: "skipped: rows of totals",
  CSV_OTHER_LINES: "skipped: repeated headers, units, footers, empty rows",
  CSV_DOUBTFUL_ROWS: "read, but they look like totals or comments",
  CSV_BACKSLASH_ROWS: "read with backslashes that look like escapes",
  JOIN_INPUT_RECORDS: "what joins got, without a side that every slot has",
  JOIN_OUTPUT_RECORDS: "and gave",
  CACHED_MAP_TASKS: "map tasks from the cache",
  CACHED_REDUCE_TASKS: "reduce tasks from the cache",
  CACHED_CALLS: "slow calls from the cache",
};

export function CounterTable({
  task,
  user,
  failed,
  of,
}: AllCounters & {
  /** The summed counters of the failed attempts. */
  readonly failed: AllCounters["task"] | undefined;
  /** The end of the title, which names the step if there are several: ` of rank, iteration 3`. */
  readonly of: string;
}): JSX.Element | null {
  const [rows, failedRows] = [rowsOf(task), rowsOf(failed)];
  if (rows.length + failedRows.length + Object.keys(user).length === 0) return null;
  return (
    <Section name="counters" title={`Counters${of}`}>
      <table>
        <tbody>
          {Object.entries(user).map(([name, count]) => (
            <Row
              key={`user ${name}`}
              name={name}
              value={withCommas(count)}
              meaning="counted by the job"
            />
          ))}
          {rows}
          {failedRows.length > 0 && (
            <tr>
              <th colSpan={3}>Also, in attempts that failed</th>
            </tr>
          )}
          {failedRows}
        </tbody>
      </table>
    </Section>
  );
}

function rowsOf(counters: AllCounters["task"] | undefined): JSX.Element[] {
  return (Object.keys(MEANINGS) as TaskCounter[]).flatMap((name) => {
    const count = counters?.[name] ?? 0;
    const words = name.endsWith("_BYTES") ? sizeInWords(count) : withCommas(count);
    return count === 0
      ? []
      : [<Row key={name} name={name} value={words} meaning={MEANINGS[name]} />];
  });
}

function Row({
  name,
  value,
  meaning,
}: {
  readonly name: string;
  readonly value: string;
  readonly meaning: string;
}): JSX.Element {
  return (
    <tr>
      <td class="key counter">
        {name.split("_").map((word, index) => (
          <Fragment key={index}>
            {index > 0 && (
              <>
                _<wbr />
              </>
            )}
            {word}
          </Fragment>
        ))}
      </td>
      <td class="num">{value}</td>
      <td class="dim wide">{meaning}</td>
    </tr>
  );
}
