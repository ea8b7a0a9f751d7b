/** `sheaf explain`: loads a job, plans it with the sizes of its inputs, and prints the steps. */

import type { StepCall, StepInput } from "../../api/results/report.ts";
import { usage } from "../../base/error.ts";
import { BROADCAST_BYTES_MAX } from "../../base/limits.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { counted } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { beginNoting } from "../../engine/bundle/observe/load-reads.ts";
import {
  type ExplainedStep,
  type Explanation,
  explain,
} from "../../engine/plan/dataset/explain.ts";
import { withPaths } from "../../engine/plan/input/given-inputs.ts";
import { JobFiles } from "../../engine/plan/job-files.ts";
import { resolveJob } from "../../engine/plan/resolve-job.ts";
import { typedInput } from "../../files/find/typed-input.ts";
import { cacheInWords } from "../../history/cache-words.ts";
import type { ExpectedUse } from "../../local/explain-cache.ts";
import type { Dependencies } from "../dependencies.ts";
import { paint, type Theme, themeFor } from "../display/theme.ts";
import { EXIT_DONE } from "../exit-code.ts";
import { type RunFlags, readEnvironment, readRunCall } from "../flags/run-flags.ts";

/** With its label, a line has 100 columns. */
const SCHEMA_WIDTH = 91;
const SCHEMA_LINES_MAX = 10;

/** Runs the command and returns the exit code. Throws `USAGE` for a wrong call. */
export async function explainCommand(
  job: string | undefined,
  operands: readonly string[],
  flags: RunFlags,
  { cwd, env, stdout }: Dependencies,
): Promise<number> {
  if (job === undefined || job === "")
    throw usage("No job was given. Usage: sheaf explain JOB [INPUT...] [options]");
  const { options } = readRunCall(job, operands, {
    ...flags,
    json: false,
    output: flags.output ?? "output/",
  });
  const environment = readEnvironment(flags.env, env);
  Object.assign(env, environment);
  // The copies are removed when the process exits.
  const files = new JobFiles(options.files);
  const beforeLoad = options.cache === undefined ? () => undefined : beginNoting;
  const loaded = await resolveJob(job, cwd, beforeLoad, undefined, { files });
  const { output, oneFile, params = {} } = options;
  const inputs = withPaths(options.inputs, (input) => typedInput(input));
  const explanation = await explain(loaded, {
    inputs,
    output,
    oneFile,
    params,
    cwd,
    settings: options,
  });
  const cache =
    options.cache === undefined
      ? undefined
      : await (await import("../../local/explain-cache.ts")).explainCache(
          loaded,
          { ...options, inputs, cwd },
          environment,
        );
  const theme = themeFor(stdout, env);
  const lines =
    flags.json === true
      ? [JSON.stringify({ ...explanation, cache })]
      : [
          ...linesOf({ ...explanation, cache }, flags.output, theme),
          ...planLines(explanation, theme),
        ];
  stdout.write(`${lines.join("\n")}\n`);
  return EXIT_DONE;
}

function linesOf(
  {
    steps,
    hasSizes,
    ruledOut,
    cache,
  }: Explanation & { readonly cache: readonly ExpectedUse[] | undefined },
  output: string | undefined,
  theme: Theme,
): string[] {
  const placeWidth = Math.max(
    0,
    ...steps.flatMap(({ calls }) => calls.map(({ place }) => place.length)),
  );
  const row = (word: string, text: string) =>
    `  ${paint(theme, "faint", word.padEnd(6))} ${spellOneLine(text)}`;
  const lines = steps.flatMap((step) => [
    paint(theme, "strong", `Step ${step.step + 1}`) + headOf(step, steps),
    ...step.inputs.map((input) =>
      row(input.kind === "side" ? "has" : "reads", inputInWords(input)),
    ),
    ...linesOfCalls(step.calls).map(({ place, text }, index) =>
      row(index === 0 ? "runs" : "", `${place.padEnd(placeWidth)}  ${text}`),
    ),
    ...step.outputs.map((name) =>
      row("writes", name === "" ? (output ?? "the output") : `the output ${name}`),
    ),
    ...readersOf(step, steps).map((readers) => row("stores", `its result, for ${readers}`)),
    ...(step.mayWrite ? [row("", "or writes the output, if a sample tells its columns")] : []),
    ...(step.schemas ?? [])
      .filter((it) => it !== "unknown")
      .flatMap(linesOfSchema)
      .map(([word, it]) => row(word, it)),
    ...(cache === undefined ? [] : [row("cache", useInWords(step, cache))]),
    "",
  ]);
  if (ruledOut > 0)
    lines.push(
      `A filter rules out the folders of ${counted(ruledOut, "file")}, which are not read.`,
    );
  if (steps.some(({ calls }) => calls.some(({ join }) => join !== undefined))) {
    const basis = hasSizes ? "the sizes of the inputs" : "small inputs, because not all were named";
    lines.push(
      `The join strategies are those expected for ${basis}.`,
      `A run broadcasts a side if it turns out to have at most ${sizeInWords(BROADCAST_BYTES_MAX)}.`,
    );
  }
  return lines.at(-1) === "" ? lines.slice(0, -1) : lines;
}

/** Breaks a schema between its fields. */
function linesOfSchema(schema: string): [word: string, text: string][] {
  const lines: string[] = [];
  for (const field of schema.split(/(?<=,) /)) {
    const joined = `${lines.at(-1)} ${field}`;
    if (lines.length > 0 && joined.length <= SCHEMA_WIDTH) lines[lines.length - 1] = joined;
    else lines.push(lines.length > 0 ? `  ${field}` : field);
  }
  if (lines.length > SCHEMA_LINES_MAX)
    lines.splice(SCHEMA_LINES_MAX - 1, lines.length, "  ... } (--json has all fields)");
  return lines.map((line, index) => [index === 0 ? "schema" : "", line]);
}

function planLines({ plan, rules = [], opaque = [] }: Explanation, theme: Theme): string[] {
  if (plan === undefined) return [];
  const estimates = plan.map(({ rows }) =>
    rows === undefined ? "" : `~${counted(Number(rows.toPrecision(2)), "row")}`,
  );
  const rowsWidth = Math.max(...estimates.map(({ length }) => length));
  const placeWidth = Math.max(...plan.map(({ place }) => place.length));
  const row = (place: string, text: string) =>
    `  ${paint(theme, "faint", spellOneLine(place.padEnd(placeWidth)))}  ${spellOneLine(text)}`;
  return [
    "",
    paint(theme, "strong", "Plan") +
      (rules.length > 0 ? `: after ${rules.join(", ")}` : ": as written"),
    ...plan.map(({ place, text }, index) =>
      row(place, `${estimates[index]!.padStart(rowsWidth)}  ${text}`),
    ),
    ...(opaque.length > 0
      ? [
          "",
          `${paint(theme, "strong", "Opaque functions")}: no filter moves past them, and they may be slower`,
        ]
      : []),
    ...opaque.map(({ place, method, reason }) => row(place, `${method}(): ${reason}`)),
  ];
}

/** Of a step with rounds, the last round that is known. */
function useInWords({ step }: ExplainedStep, uses: readonly ExpectedUse[]): string {
  const use = uses.findLast((each) => each.step === step);
  if (use === undefined) return "not known before the earlier steps have run";
  if (use.isOpen)
    return "all map tasks from the cache; if records may be skipped, only the run knows more";
  return (use.iteration > 1 ? `round ${use.iteration}: ` : "") + cacheInWords(use);
}

function headOf(step: ExplainedStep, all: readonly ExplainedStep[]): string {
  const others = all.filter((each) => each !== step && each.wave === step.wave);
  const facts = [
    step.hasShuffle ? "map, shuffle, reduce" : "map",
    step.round && `in each of up to ${counted(step.round.times, "round")}`,
    others.length > 0 && `together with ${stepsInWords(others)}`,
  ];
  return `: ${facts.filter(Boolean).join("; ")}`;
}

/** The steps that read what a step has stored, in words; none if there are no such steps. */
function readersOf({ step, round }: ExplainedStep, all: readonly ExplainedStep[]): string[] {
  const readers = all.filter(({ inputs }) =>
    inputs.some((input) => input.kind !== "files" && input.step === step),
  );
  const isLastOfRound = round !== undefined && readers.some((each) => each.round === undefined);
  return readers.length === 0
    ? []
    : [(isLastOfRound ? "the next round and " : "") + stepsInWords(readers)];
}

function stepsInWords(steps: readonly ExplainedStep[]): string {
  return `${steps.length === 1 ? "step" : "steps"} ${steps.map(({ step }) => step + 1).join(", ")}`;
}

function inputInWords(input: StepInput): string {
  if (input.kind !== "files")
    return `the result of step ${input.step + 1}${input.kind === "side" ? ", whole in every slot" : ""}`;
  const { name, format, files, bytes, columns } = input;
  const size = files === 0 ? "" : `, ${counted(files, "file")}, ${sizeInWords(bytes)}`;
  const read =
    columns === undefined
      ? ""
      : columns.length === 0
        ? "; no column"
        : `; columns ${columns.join(", ")}`;
  return `${name}: ${format}${size}${read}`;
}

/** Each line of the program once, with the kind of each join on it. */
function linesOfCalls(calls: readonly StepCall[]): { place: string; text: string }[] {
  const lines = new Map<string, { place: string; text: string }>();
  for (const [index, { method, place, code, join }] of calls.entries()) {
    if (method === "from") continue;
    const key = place || String(index);
    const text = lines.get(key)?.text ?? (code || `${method}()`);
    lines.set(key, { place, text: join === undefined ? text : `${text}  [${join} join]` });
  }
  return [...lines.values()];
}
