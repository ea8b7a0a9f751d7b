/**
 * Params: the values that `--param K=V` or `run({ params })` gives a job. A Standard Schema
 * (valibot, zod, arktype, ...; https://standardschema.dev) checks them before the first task runs.
 */

import { byName } from "../base/by-name.ts";
import { usage } from "../base/error.ts";
import { show } from "../base/wording/show.ts";

/**
 * The part of a Standard Schema (https://standardschema.dev) that Sheaf uses. Schemas of valibot,
 * zod, arktype and others have it. A schema checks the params of a job, or the records of
 * `ndjson(schema)`.
 *
 * Params from the command line are strings, so the schema has to convert them, for example to
 * numbers.
 *
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text } from "sheaf";
 * import * as v from "valibot";
 *
 * // sheaf run long-lines.ts logs/ -o out --param least=80
 * export default defineJob({
 *   params: v.strictObject({
 *     least: v.optional(v.pipe(v.unknown(), v.toNumber(), v.integer()), 100),
 *   }),
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(position, line, emit, { params }) {
 *     if (line.length >= params.least) emit(position.path, 1);
 *   },
 *   reduce: sum,
 * });
 * ```
 */
export interface Schema<In, Out> {
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => SchemaResult<Out> | Promise<SchemaResult<Out>>;
    readonly types?: { readonly input: In; readonly output: Out } | undefined;
  };
}

/** The result of a schema's check: the converted value, or what is wrong with it. */
export type SchemaResult<Out> =
  | { readonly value: Out; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

/** One problem that a schema found, and the path to it within the value. */
export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/**
 * Params before the schema checks them: strings from the command line, or any plain data from a
 * program.
 */
export type RawParams = Readonly<Record<string, unknown>>;

/** Checks raw params against the job's schema; without one, no param is accepted. */
export async function validateParams<P>(
  schema: Schema<unknown, P> | undefined,
  raw: RawParams,
): Promise<P> {
  if (schema === undefined) {
    const names = Object.keys(raw);
    if (names.length > 0) {
      throw usage(`The job takes no params, but was given "${names.join('", "')}".`);
    }
    return {} as P;
  }
  let result = await validate(schema, raw);
  // For a param such as `constructor`, the schema may have read `Object.prototype`'s property.
  if (result.issues?.some((issue) => isInherited(issue.path?.[0], raw))) {
    result = await validate(schema, byName(raw));
  }
  if (result.issues === undefined) return result.value;
  const issues = result.issues.map((issue) => `  ${describePath(issue)}${issue.message}`);
  const lines = ["The job's params are not valid:", ...issues, ...howToGive(result.issues, raw)];
  throw usage(lines.join("\n"));
}

/**
 * Says how to give the missing params on the command line. The schema's own message says only that
 * they are missing.
 */
function howToGive(issues: readonly SchemaIssue[], raw: RawParams): string[] {
  const names = issues.flatMap(({ path }) => (path?.[0] === undefined ? [] : [keyOf(path[0])]));
  const missing = names.filter((name) => !Object.hasOwn(raw, name) || raw[name] === undefined);
  if (missing.length === 0) return [];
  const flags = missing.map((name) => `--param ${name}=VALUE`);
  return [`Give ${flags.length === 1 ? "it" : "them"} as ${flags.join(" ")}.`];
}

function isInherited(step: PathStep | undefined, raw: RawParams): boolean {
  if (step === undefined) return false;
  const name = keyOf(step);
  return name in raw && !Object.hasOwn(raw, name);
}

/**
 * Runs the schema. A function in it may throw instead of returning an issue, such as a `transform`
 * that makes a RegExp from a string. That param is invalid too.
 */
async function validate<P>(schema: Schema<unknown, P>, raw: RawParams): Promise<SchemaResult<P>> {
  try {
    return await schema["~standard"].validate(raw);
  } catch (thrown) {
    const words = thrown instanceof Error ? String(thrown) : `the schema threw ${show(thrown)}`;
    throw usage(`The job's params are not valid: ${words}`, thrown);
  }
}

/**
 * The path of an issue within the value, with a colon: `items.3.url: `; empty for the value itself.
 */
export function describePath(issue: SchemaIssue): string {
  const keys = (issue.path ?? []).map(keyOf);
  return keys.length === 0 ? "" : `${keys.join(".")}: `;
}

type PathStep = PropertyKey | { readonly key: PropertyKey };

/** A step of the path of an issue, as text. */
export function keyOf(step: PathStep): string {
  return String(typeof step === "object" ? step.key : step);
}

/** The schemas of some libraries are functions. */
export function isSchema(value: unknown): value is Schema<unknown, unknown> {
  return "~standard" in Object(value);
}
