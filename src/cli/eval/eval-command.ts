/**
 * `sheaf eval`: writes the job file for an expression over the inputs, and hands it to `sheaf run`.
 * So a line runs wherever a job does, and `--print-job` prints exactly what would run.
 */

import type { Node } from "@babel/types";
import { from } from "../../api/dataset/from.ts";
import { MEASURE_KINDS } from "../../api/dataset/measures.ts";
import { jobInvalid, messageOf, usage } from "../../base/error.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { startBundlerAhead } from "../../engine/bundle/bundle-job.ts";
import { parseProgram } from "../../engine/bundle/program/syntax.ts";
import { namedOf } from "../../engine/plan/input/given-inputs.ts";
import { fieldAdvice } from "../../engine/query/physical/schema/field-names.ts";
import type { Dependencies } from "../dependencies.ts";
import { EXIT_DONE } from "../exit-code.ts";
import { readNamedInputs, type TypedRunFlags, toRunFlags } from "../flags/run-flags.ts";
import { readSparkCall } from "../flags/spark-flags.ts";
import { ROWS_TRIED } from "../peek/column-kinds.ts";
import type { ReadFlags } from "../peek/peeked-file.ts";
import { runCommand } from "../run/run-command.ts";
import { codeWarning } from "./code-columns.ts";
import { type EvalInput, evalInput, mendGuess, retyped } from "./eval-input.ts";
import { type UnknownNames, unknownNames } from "./expression-names.ts";
import { isPlain } from "./plain-expression.ts";

export type EvalFlags = TypedRunFlags & {
  readonly printJob?: true;
  readonly workDir?: string;
  /** For `peek --stats`: the expression for the types that the input has after a restart. */
  readonly rewrite?: (input: EvalInput) => string;
} & ReadFlags;

const ROWS = "rows";
const JOB_NAME = "eval.ts";
const USAGE = `Usage: sheaf eval 'rows.groupBy("country").count()' INPUT... [options]`;

/** Runs the command and returns the exit code. Throws `USAGE` and `JOB_INVALID`. */
export async function evalCommand(
  typed: string | undefined,
  operands: readonly string[],
  flags: EvalFlags,
  dependencies: Dependencies,
): Promise<number> {
  const expression = typed?.trim().replace(/;$/, "") ?? "";
  if (expression === "") throw usage(`No expression was given. ${USAGE}`);
  const syntax = parseExpression(expression);
  const given = pathsByName(operands, flags, dependencies.words);
  const isFinal = "skipBadRecords" in flags || flags.detach === true;
  if (flags.printJob !== true && !isPlain(syntax)) startBundlerAhead();
  const run = async (copy?: string): Promise<number> => {
    const readable = (path: string) => (path === "-" ? copy! : path);
    const inputs = new Map<string, EvalInput>();
    for (const [name, paths] of given) {
      inputs.set(name, await evalInput(paths.map(readable), dependencies.cwd, isFinal, flags));
    }
    for (const { format } of inputs.values()) if (inputs.has(format)) throw nameTaken(format);
    // The statistics are written for the inferred types.
    const output = flags.rewrite ? undefined : (flags.output ?? "-");
    const unknown = checkedNames(syntax, inputs, output);
    const imports = importsOf(unknown, expression, [...given.keys()]);
    const text = () =>
      jobText(flags.rewrite?.(inputs.get(ROWS)!) ?? expression, inputs, given, imports);
    const doubts = [
      ...fieldDoubts(unknown),
      ...questionsOf(inputs),
      ...notesOf(inputs, unknown, expression),
    ];
    const refusal = doubts.find(({ isRefused }) => isRefused);
    if (refusal !== undefined && flags.printJob !== true) throw jobInvalid(refusal.message);
    for (const message of new Set(doubts.map((doubt) => doubt.message))) {
      dependencies.stderr.write(`warning: ${spellOneLine(message)}\n`);
    }
    if (flags.printJob === true) {
      dependencies.stdout.write(text());
      return EXIT_DONE;
    }
    const input = flags.input?.map((word) => word.replace(/^([^=]*=)-$/, (_, to) => to + copy));
    const runFlags = { output: "-", ...flags, ...(input && { input }) };
    for (;;) {
      let note: string | undefined;
      const takesFailure = (thrown: unknown): boolean => {
        note = mendInputs(inputs, messageOf(thrown));
        return note !== undefined;
      };
      const calls = [...inputs.values()].map(({ call }) => parseExpression(call));
      const job = { name: JOB_NAME, text: text(), isPlain: [syntax, ...calls].every(isPlain) };
      const code = await runCommand(job, operands.map(readable), runFlags, {
        ...dependencies,
        takesFailure,
      });
      if (note === undefined) return code;
      dependencies.stderr.write(`warning: ${spellOneLine(note)}\n`);
      checkedNames(syntax, inputs, output);
    }
  };
  if (![...given.values()].flat().includes("-")) return await run();
  if (flags.masters !== undefined || flags.on !== undefined) {
    throw usage("Other machines cannot read standard input. Write it to a shared file.");
  }
  const { withStandardInput } = await import("../run/standard-input.ts");
  const copying = {
    workDirectory: flags.workDir,
    onWait: () => dependencies.stderr.write("Reading standard input, to its end.\n"),
    example: "cat orders.csv | sheaf eval 'rows.take(5)' -",
  };
  return await withStandardInput(copying, dependencies, ({ url }) => run(url));
}

/** Corrects the guess that a failure has refuted, and says how. */
function mendInputs(inputs: Map<string, EvalInput>, failure: string): string | undefined {
  for (const [name, input] of inputs) {
    const mended = mendGuess(input, failure);
    if (mended === undefined) continue;
    inputs.set(name, mended.input);
    return mended.note;
  }
  return undefined;
}

function parseExpression(expression: string): Node {
  try {
    const { body } = parseProgram(`(${expression}\n)`, JOB_NAME);
    if (body.length === 1 && body[0]!.type === "ExpressionStatement") return body[0]!.expression;
  } catch (error) {
    const { pos = 1 } = error as { pos?: number };
    const rest = expression.slice(pos - 1);
    const where = rest === "" ? "its end" : show(rest, 40);
    const why = messageOf(error).replace(/\.? \(\d+:\d+\)$/, "");
    throw jobInvalid(`The expression has a mistake at ${where}: ${why}. ${USAGE}`);
  }
  throw jobInvalid(`${show(expression, 40)} is more than one expression. ${USAGE}`);
}

/** The paths of each variable of the expression. */
function pathsByName(operands: readonly string[], flags: EvalFlags, words: readonly string[]) {
  const unnamed = readSparkCall(operands, toRunFlags(flags), words)?.inputs ?? operands;
  const given = new Map<string, string[]>(unnamed.length > 0 ? [[ROWS, [...unnamed]]] : []);
  for (const [name, path] of namedOf(readNamedInputs(flags.input ?? []))) {
    if (!/^\p{L}[\p{L}\p{N}_]*$/u.test(name) || TAKEN.test(name)) {
      throw nameTaken(name);
    }
    given.set(name, [...(given.get(name) ?? []), path]);
  }
  return given;
}

function nameTaken(name: string): Error {
  return usage(`The input ${show(name)} cannot be a variable of the expression. Rename it.`);
}

/** The names that the job file itself may need. */
const TAKEN = /^(rows|from|csv|ndjson|parquet|text|warc)$/;

/** Reads columns in the kinds that their use calls for. A column is changed at most once. */
function reconcile(syntax: Node, inputs: Map<string, EvalInput>, output?: string): UnknownNames {
  const notes: string[] = [];
  for (;;) {
    const records = new Map([...inputs].map(([name, it]) => [name, it.record]));
    const unknown = unknownNames(syntax, records, output);
    notes.push(...unknown.notes);
    if (unknown.retyped.size === 0) return { ...unknown, notes };
    for (const [name, input] of inputs) inputs.set(name, retyped(input, unknown.retyped));
  }
}

/** Refuses what SQL and other libraries lead people to write, and says what to write here. */
function checkedNames(syntax: Node, inputs: Map<string, EvalInput>, output?: string): UnknownNames {
  const unknown = reconcile(syntax, inputs, output);
  const { methods, measures, variables, mistakes } = unknown;
  const known = Object.getOwnPropertyNames(Object.getPrototypeOf(from([])));
  const method = [...methods].find((name) => !known.includes(name));
  if (method !== undefined) {
    const meant = nearest(method, known);
    const advice = /^(count|length|size|sum|min|max|average)/.test(method)
      ? 'Write aggregate((of) => ({ n: of.count(), total: of.sum("amount") })).'
      : meant === undefined
        ? `It has ${known.filter((name) => name !== "constructor").join(", ")}.`
        : `Did you mean ${meant}?`;
    throw jobInvalid(`A dataset has no method ${show(method)}. ${advice}`);
  }
  const measure = [...measures].find((name) => !MEASURE_KINDS.some((kind) => kind === name));
  if (measure !== undefined) {
    const advice =
      measure === "median"
        ? 'Write of.quantile("amount", 0.5).'
        : `There are ${MEASURE_KINDS.join(", ")}.`;
    throw jobInvalid(`There is no measure ${show(measure)}. ${advice}`);
  }
  if (mistakes[0] !== undefined) throw jobInvalid(mistakes[0]);
  const fields = [...inputs.values()].flatMap(({ record: each }) =>
    each && "fields" in each ? [...each.fields.keys()] : [],
  );
  const field = fields.find((name) => variables.has(name) && !(name in globalThis));
  if (field !== undefined) {
    throw jobInvalid(`${field} is a field. Write "${field}" in quotes, or (row) => row.${field}.`);
  }
  return unknown;
}

/** The variables that must be exports of `sheaf`. One with a method was meant as an input. */
function importsOf({ variables }: UnknownNames, expression: string, inputs: readonly string[]) {
  const names = [...variables].filter((name) => !(name in globalThis));
  const isInput = (name: string) => name === expression || expression.includes(`${name}.`);
  const wrong = names.find((name) => isInput(name) || nearest(name, inputs) !== undefined);
  if (wrong === undefined) return names;
  if (inputs.length === 0) throw usage(`No input was given. ${USAGE}`);
  throw usage(
    `The expression has no variable ${show(wrong)}, only ${inputs.join(", ")}. The files after ` +
      "the expression are rows, and --input NAME=PATH makes another.",
  );
}

interface Doubt {
  readonly message: string;
  readonly isRefused: boolean;
}

/** A field that the first records of JSON lack may come later, unless it looks misspelt. */
function fieldDoubts({ fields }: UnknownNames): Doubt[] {
  return fields.map(({ name, of: { fields, sampleOf } }) => {
    const names = [...fields.keys()];
    const advice = fieldAdvice(name, names);
    if (sampleOf === undefined) {
      return { message: `There is no field ${show(name)}. ${advice}`, isRefused: true };
    }
    const isRefused = nearest(name, names) !== undefined;
    const way = isRefused ? " If later ones have it, run the job file of --print-job." : "";
    const first = `The first ${ROWS_TRIED} records of ${sampleOf}`;
    return { message: `${first} have no field ${show(name)}. ${advice}${way}`, isRefused };
  });
}

function questionsOf(inputs: ReadonlyMap<string, EvalInput>): Doubt[] {
  const way = (question: string) =>
    question.includes("xlsx({ sheet:")
      ? "Here, use --sheet NAME."
      : /Say which: \w+\(\{ header: true/.test(question)
        ? "Here, use --header or --no-header."
        : "Format options need a job file, which --print-job writes.";
  return [...inputs.values()].flatMap(({ question, format }) =>
    question === undefined
      ? []
      : {
          message: format === "files" ? question : `${question} ${way(question)}`,
          isRefused: true,
        },
  );
}

function notesOf(
  inputs: ReadonlyMap<string, EvalInput>,
  unknown: UnknownNames,
  expression: string,
): Doubt[] {
  const notes = [...inputs.values()].flatMap(({ notes = [], notesOnUse = [], declared }) => [
    ...notes,
    ...(declared?.columns.flatMap(codeWarning) ?? []),
    ...notesOnUse.flatMap(([name, note]) => (expression.includes(name) ? note : [])),
    ...unknown.warnings,
    ...unknown.notes,
  ]);
  return notes.map((message) => ({ message, isRefused: false }));
}

function jobText(
  expression: string,
  inputs: ReadonlyMap<string, EvalInput>,
  given: ReadonlyMap<string, readonly string[]>,
  imports: readonly string[],
): string {
  const formats = [...inputs.values()].flatMap(({ format }) => [format, "from"]);
  const sources = [...inputs].map(([name, { call }]) => {
    const paths = given.get(name)!.map((path) => JSON.stringify(path));
    const path = paths.length === 1 ? paths[0] : `[${paths.join(", ")}]`;
    const options = [
      ...(name === ROWS ? [] : [`name: "${name}"`]),
      ...(paths.includes('"-"') ? [] : [`path: ${path}`]),
    ];
    const parts = options.length > 0 ? [call, `{ ${options.join(", ")} }`] : [call];
    const line = `const ${name} = from(${parts.join(", ")});\n`;
    if (line.length <= 100 && !call.includes("\n")) return line;
    const lines = parts.map((part) => `  ${part.replaceAll("\n", "\n  ")},\n`);
    return `const ${name} = from(\n${lines.join("")});\n`;
  });
  const names = [...new Set([...formats, ...imports])].sort().join(", ");
  const end = expression.includes("//") ? "\n" : ";\n";
  return `import { ${names} } from "sheaf";\n\n${sources.join("")}\nexport default ${expression}${end}`;
}
