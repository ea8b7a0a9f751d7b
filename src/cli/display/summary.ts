/**
 * The summary of a successful run: where the output is, how large it is, what was skipped or tried
 * again, and the counters.
 */

import { isAbsolute, relative } from "node:path";
import { isTablePart } from "../../api/results/manifest.ts";
import type { JobResult, Part } from "../../api/results/report.ts";
import { withSlashes } from "../../base/paths/slashes.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { counted } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import type { Finding } from "../../history/finding.ts";
import { partsOfOutput, sumOf } from "../../history/step-graph.ts";
import { shellWord } from "../shell-word.ts";
import { counterLines, passedLines, userCounterLines } from "./counter-lines.ts";
import { findingLines } from "./finding-lines.ts";
import type { GraphSummary } from "./graph-summary.ts";
import { type Line, type Span, span } from "./line.ts";
import type { Theme } from "./theme.ts";

/** The data that the summary needs besides the result. */
export interface SummaryFacts {
  readonly job: string;
  readonly cwd: string;
  /** Set if the run is one of a dataset. */
  readonly graph?: GraphSummary | undefined;
  /** What the cache has done. */
  readonly cached?: readonly Line[];
  /** Attempts that failed. */
  readonly failures: number;
  /** Whether the job's code wrote to the console, which is stored in `_logs/` of the output. */
  readonly hasPrinted: boolean;
  /** The reasons why the run was slow. */
  readonly findings?: readonly Finding[] | undefined;
  /** Whether `sheaf replay` can run the skipped records again. */
  readonly canReplay?: boolean;
  /** With `--audit`: how many tasks ran again, and how many gave another result. */
  readonly audited?: { readonly tasks: number; readonly different: number } | undefined;
}

export function summaryLines(result: JobResult, facts: SummaryFacts, theme: Theme): Line[] {
  const { tick } = theme.glyphs;
  const head = ` in ${durationInWords(result.elapsedMs)}`;
  const found = findingLines(facts.findings ?? []);
  return [
    [span(`${tick} `, "strongGood"), span(spellOneLine(facts.job), "strong"), span(` done${head}`)],
    [],
    ...outcomeLines(result, facts),
    ...(facts.graph === undefined ? counterLines(result) : userCounterLines(result)),
    ...(found.length === 0 ? [] : [[], ...found]),
  ];
}

function outcomeLines(result: JobResult, facts: SummaryFacts): Line[] {
  const { parts, folder, steps } = result;
  const output = spellOneLine(shortPath(result.output, facts.cwd));
  const isFolder =
    folder === undefined || parts.some(({ name }) => isTablePart(name) || name.includes("="));
  const words = isFolder ? partsInWords(parts) : sizeOfParts(parts);
  const { graph } = facts;
  const each = graph?.outputs.map((name) => {
    return `${spellOneLine(name)}: ${partsInWords(partsOfOutput(name, parts))}`;
  });
  const lines: Line[] = [
    ...(graph?.inputLines() ?? []),
    [span("  output   "), span(output, "strong")],
    ...(each?.length ? each : [words]).map((line) => [span(`           ${line}`)]),
    ...folderHint(result, output),
    ...incidentLines(result, facts),
  ];
  if (facts.hasPrinted) {
    const logs = `${spellOneLine(shortPath(folder ?? result.output, facts.cwd))}/_logs`;
    lines.push([span("  console  kept in "), span(logs, "strong")]);
  }
  if (graph !== undefined) return [...lines, ...graph.stepLines()];
  if (steps.length > 1) {
    const count = new Set(steps.map(({ step }) => step)).size;
    const runs = counted(steps.length, "run");
    lines.push([span("  steps    "), span(`${counted(count, "step")}, ${runs}`)]);
  }
  return lines;
}

/** A name such as `counts.txt` suggests that a file was meant. */
function folderHint({ output, folder }: JobResult, shown: string): Line[] {
  if (folder !== undefined || !/[^/\\]\.(?:csv|gz|json|log|ndjson|tsv|txt)$/i.test(output))
    return [];
  return [
    [span(`           ${shown} is a folder. For one file, add `), span("--one-file", "strong")],
  ];
}

/** Lines about the cache, an empty output, what was left out, the audit and retries, if any. */
export function incidentLines(result: JobResult, facts: SummaryFacts): Line[] {
  const lines: Line[] = [...(facts.cached ?? [])];
  if (result.parts.every(({ records }) => records === 0)) {
    lines.push([
      span("  empty    ", "warning"),
      span(facts.graph?.whyEmpty(result) ?? whyEmpty(result)),
    ]);
  }
  lines.push(...passedLines(result.counters.task));
  if (result.skippedRecords > 0) {
    const skipped = counted(result.skippedRecords, "record");
    const isStream = result.output === "-";
    const folder = spellOneLine(shortPath(result.folder ?? result.output, facts.cwd));
    const place = isStream ? [span(", shown above")] : [span(", kept in "), bad(folder)];
    lines.push([span("  skipped  ", "warning"), span(skipped), ...place]);
    if (facts.canReplay === true && !isStream && !isRemoteUrl(result.output)) {
      const command = `sheaf replay ${shellWord(`${folder}/_bad`)}`;
      lines.push([span("           to run one of them again: "), span(command, "strong")]);
    }
  }
  if (facts.audited !== undefined) {
    const { tasks, different } = facts.audited;
    const ran = `${counted(tasks, "task")} ran twice, `;
    lines.push(
      different === 0
        ? [span("  audit    "), span(`${ran}with the same results`)]
        : [span("  audit    ", "warning"), span(`${ran}${different} with other results`)],
    );
  }
  if (facts.failures > 0) {
    lines.push([
      span("  retried  ", "warning"),
      span(`${counted(facts.failures, "failed attempt")}`),
    ]);
  }
  return lines;
}

function bad(folder: string): Span {
  return span(`${folder}/_bad`, "strong");
}

/** Why the output is empty: the first stage after which no record was left. */
function whyEmpty({ steps }: JobResult): string {
  const first = steps.find(({ counters }) => counters.task.REDUCE_OUTPUT_RECORDS === 0);
  if (first === undefined) return "no record was written";
  const { MAP_INPUT_BYTES, MAP_INPUT_RECORDS, MAP_OUTPUT_RECORDS, REDUCE_INPUT_GROUPS } =
    first.counters.task;
  const where = steps.length > 1 ? ` in step ${first.step + 1}` : "";
  if (MAP_INPUT_RECORDS === 0) {
    if (MAP_INPUT_BYTES === 0) return `the input has no records${where}`;
    return `no record was found in ${sizeInWords(MAP_INPUT_BYTES)} of input${where}`;
  }
  if (MAP_OUTPUT_RECORDS === 0) {
    return `map emitted nothing for ${counted(MAP_INPUT_RECORDS, "record")}${where}`;
  }
  return `reduce emitted nothing for ${counted(REDUCE_INPUT_GROUPS, "group")}${where}`;
}

/** `2 parts, 120,000 records, 586 KB`. */
export function partsInWords(parts: readonly Part[]): string {
  return `${counted(parts.length, "part")}, ${sizeOfParts(parts)}`;
}

function sizeOfParts(parts: readonly Part[]): string {
  const { records, bytes } = sumOf(parts);
  return `${counted(records, "record")}, ${sizeInWords(bytes)}`;
}

/** A path as a person would type it here: relative if it lies below the current folder. */
export function shortPath(path: string, cwd: string): string {
  if (isRemoteUrl(path)) return path;
  const below = relative(cwd, path);
  return below === "" || below.startsWith("..") || isAbsolute(below) ? path : withSlashes(below);
}
