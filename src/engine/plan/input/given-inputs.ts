/**
 * The inputs that a run is given, with names and without, and which input of the program gets
 * which.
 */

import type { InputFormat } from "../../../api/input.ts";
import { usage } from "../../../base/error.ts";
import { show } from "../../../base/wording/show.ts";
import { nearest } from "../../../base/wording/suggest.ts";

/** An input that a program reads. A pipeline has one, without a name. */
export interface ProgramInput {
  readonly format: InputFormat<unknown, unknown>;
  readonly name: string | undefined;
  /** What is read if the run names nothing. */
  readonly paths: readonly string[];
}

/** The paths of a dataset's inputs, by the names that `from` has given them. */
export type NamedInputs = Readonly<Record<string, string | readonly string[]>>;

/** The option `inputs` of `run()`. */
export type GivenInputs = readonly (string | NamedInputs)[] | NamedInputs;

function entriesOf(given: GivenInputs | undefined): readonly (string | NamedInputs)[] {
  return Array.isArray(given) ? given : given === undefined ? [] : [given as NamedInputs];
}

/** Whether a value has the type `GivenInputs`. */
export function isGivenInputs(value: unknown): boolean {
  const isPaths = (paths: unknown) => [paths].flat().every((path) => typeof path === "string");
  const isNamed = (each: unknown) =>
    typeof each === "object" && each?.constructor === Object && Object.values(each).every(isPaths);
  return Array.isArray(value)
    ? value.every((each) => typeof each === "string" || isNamed(each))
    : isNamed(value);
}

export function unnamedOf(given: GivenInputs | undefined): string[] {
  return entriesOf(given).filter((each) => typeof each === "string");
}

/** Each path that has a name, with that name. */
export function namedOf(given: GivenInputs | undefined): [name: string, path: string][] {
  return entriesOf(given)
    .flatMap((each) => (typeof each === "string" ? [] : Object.entries(each)))
    .flatMap(([name, paths]) => [paths].flat().map((path): [string, string] => [name, path]));
}

export function allPathsOf(given: GivenInputs | undefined): string[] {
  return [...unnamedOf(given), ...namedOf(given).map(([, path]) => path)];
}

/** The same inputs with other paths. */
export function withPaths(
  given: GivenInputs | undefined,
  change: (path: string) => string,
): GivenInputs {
  return [
    ...unnamedOf(given).map(change),
    ...namedOf(given).map(([name, path]) => ({ [name]: change(path) })),
  ];
}

/**
 * The paths of each of a program's inputs. With `mayLack`, an input without paths is no error.
 *
 * @throws SheafError `USAGE` if an input has no paths, or paths have no input. It names the inputs.
 */
export function bindInputs(
  inputs: readonly ProgramInput[],
  given: GivenInputs | undefined,
  mayLack = false,
): string[][] {
  const [unnamed, named] = [unnamedOf(given), namedOf(given)];
  const names = [...new Set(inputs.flatMap(({ name }) => name ?? []))];
  const flags = names.map((name) => `--input ${name}=PATH`).join(" ");
  const wrong = named.find(([name]) => !names.includes(name))?.[0];
  if (wrong !== undefined) throw unknownName(wrong, names, flags);
  const takers = unnamed.length === 0 ? [] : takersOf(inputs, unnamed, flags);
  const bound = inputs.map((input) => {
    const paths = named.filter(([name]) => name === input.name).map(([, path]) => path);
    return takers.includes(input) ? unnamed : paths.length > 0 ? paths : [...input.paths];
  });
  const lacking = inputs.filter(
    ({ format }, index) => bound[index]!.length === 0 && format.pieces === undefined,
  );
  if (lacking.length === 0 || mayLack) return bound;
  const missing = [...new Set(lacking.flatMap(({ name }) => name ?? []))];
  if (missing.length === 0) {
    throw usage(
      `There is no input, and this job reads files with ${lacking[0]!.format.name}. Name files, ` +
        "folders or globs: sheaf run JOB INPUT... -o DIR",
    );
  }
  const [what, is] = missing.length === 1 ? ["input", "is"] : ["inputs", "are"];
  const all = missing.length === names.length ? "" : ` The job's inputs are ${names.join(", ")}.`;
  const added = missing.map((name) => `--input ${name}=PATH`).join(" ");
  throw usage(
    `The ${what} ${missing.map((name) => `"${name}"`).join(", ")} ${is} missing. Add ${added}.${all}`,
  );
}

function unknownName(name: string, names: readonly string[], flags: string): Error {
  if (names.length === 0) {
    return usage(
      `The job has no input ${show(name)}: none of its inputs has a name. Give the path alone: ` +
        "sheaf run JOB INPUT... -o DIR",
    );
  }
  const meant = nearest(name, names);
  const guess = meant === undefined ? "" : ` Did you mean "${meant}"?`;
  return usage(`The job has no input ${show(name)}.${guess} It takes ${flags}.`);
}

/**
 * The inputs that read the paths without a name. An input with a path of its own keeps it if
 * another one has none, as a small table beside the main input does.
 */
function takersOf(
  inputs: readonly ProgramInput[],
  unnamed: readonly string[],
  flags: string,
): ProgramInput[] {
  // A source() takes files if its function `pieces` has a parameter.
  const open = inputs.filter(
    ({ name, format }) => name === undefined && format.pieces?.length !== 0,
  );
  const without = open.filter(({ paths }) => paths.length === 0);
  if (without.length > 0) return without;
  const defaults = new Set(open.map(({ paths }) => paths.join(" ")));
  if (defaults.size === 1) return open;
  const first = show(unnamed[0]);
  if (defaults.size > 1) {
    throw usage(
      `Cannot tell which input ${first} is: the job reads ${[...defaults].join(", ")}. Give them ` +
        'names, as in from(format, { name: "orders" }), and pass --input orders=PATH.',
    );
  }
  if (flags !== "") throw usage(`Cannot tell which input ${first} is. The job takes ${flags}.`);
  throw usage(
    inputs.some(({ format }) => format.name === "source()")
      ? `This job reads no files: its source() lists all of its input. Leave out ${first}, or give ` +
          "the function pieces a parameter for the files."
      : `This job reads no files: it has all its records. Leave out ${first}.`,
  );
}
