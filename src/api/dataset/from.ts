/** Where datasets and their sides come from: inputs, records in the program, resources, params. */

import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { checkArity } from "../arity.ts";
import { checkNames, flag } from "../format-options.ts";
import type { InputFormat } from "../input.ts";
import type { Schema } from "../params.ts";
import { checkFunction, wrongArgument } from "./arguments.ts";
import type { AnyDataset, Dataset, Side } from "./dataset.ts";
import { datasetOf, siteOf } from "./methods.ts";
import type { SideNode } from "./nodes.ts";
import type { Output } from "./write-options.ts";

/** The options of `from`. */
export interface FromOptions {
  /** The name in `--input NAME=PATH`. Without one, the dataset reads the run's other inputs. */
  readonly name?: string;
  /** What is read if the run names nothing. A relative path begins at the run's current folder. */
  readonly path?: string | readonly string[];
}

/** What the name of an input consists of. */
export const INPUT_NAME = /^[\p{L}\p{N}_][\p{L}\p{N}_.-]{0,99}$/u;

/**
 * A dataset of the records that a format reads, or of records that the program has.
 *
 * @throws SheafError `JOB_INVALID` for invalid arguments.
 * @example
 * ```ts
 * import { from, text, words } from "sheaf";
 *
 * export default from(text())
 *   .flatMap((line) => words(line))
 *   .groupBy((word) => ({ word }))
 *   .count()
 *   .sortBy({ descending: "count" })
 *   .take(10);
 * ```
 */
export function from<V>(
  format: InputFormat<unknown, V>,
  options?: FromOptions & { readonly withKeys?: false },
): Dataset<V>;
/** Each record with its position, or with its path for `files()`. These may be kept. */
export function from<K, V>(
  format: InputFormat<K, V>,
  options: FromOptions & { readonly withKeys: true },
): Dataset<[K, V]>;
/** The elements that the array has at this call. They travel to the tasks as data. */
export function from<V>(records: readonly V[]): Dataset<V>;
export function from(source: unknown, options: FromOptions & { withKeys?: boolean } = {}): unknown {
  checkArity("from()", arguments, Array.isArray(source) ? 1 : 2);
  if (Array.isArray(source)) return datasetOf(from, { kind: "records", records: [...source] });
  const format = source as InputFormat<unknown, unknown> | null | undefined;
  if (typeof format?.open !== "function" || format.step !== undefined) {
    const wanted = 'an input format, as in from(csv(), { path: "orders.csv" }), or an array';
    throw wrongArgument("from()", wanted, format?.step === undefined ? source : format.name);
  }
  if (typeof options !== "object" || options === null) {
    throw wrongArgument("from()", 'options such as { name: "orders" }', options);
  }
  checkNames("from()", options, ["name", "path", "withKeys"]);
  const { name, path = [] } = options;
  if (name !== undefined && !(typeof name === "string" && INPUT_NAME.test(name))) {
    throw jobInvalid(
      `from() cannot name an input ${show(name)}. A name has up to 100 letters, digits, "_", "-" ` +
        'and ".". To give a file, write { path: ... }.',
    );
  }
  const paths: unknown[] = [path].flat();
  if (!paths.every((each): each is string => typeof each === "string" && each !== "")) {
    throw wrongArgument('"path" of from()', "a path, or a list of them", path);
  }
  const withKeys = flag("from()", "withKeys", options.withKeys) === true;
  return datasetOf(from, { kind: "files", format, name, paths, withKeys });
}

/**
 * A side that is made once in each slot that needs it, and closed when the job ends: a model, or a
 * connection.
 *
 * @example
 * ```ts
 * import { from, resource, text } from "sheaf";
 *
 * const sentences = resource(() => new Intl.Segmenter("en", { granularity: "sentence" }));
 *
 * export default from(text())
 *   .using({ sentences })
 *   .flatMap((line, { sentences }) => [...sentences.segment(line)].map(({ segment }) => segment));
 * ```
 */
export function resource<V>(open: () => V | Promise<V>, close?: (value: V) => unknown): Side<V> {
  checkArity("resource()", arguments, 2);
  const node: SideNode = {
    kind: "resource",
    open: checkFunction("resource()", open),
    close: close === undefined ? undefined : checkFunction("resource()", close),
    site: siteOf(resource),
  };
  const side = { kind: "side", node } as const;
  return side;
}

/**
 * A dataset or an output that depends on the run's params. A Standard Schema checks them.
 *
 * @example
 * ```ts
 * import { from, text, withParams } from "sheaf";
 * import * as v from "valibot";
 *
 * // sheaf run grep.ts logs/ --param word=ERROR -o -
 * export default withParams(v.object({ word: v.string() }), ({ word }) =>
 *   from(text()).filter((line) => line.includes(word)),
 * );
 * ```
 */
export function withParams<P, R extends Output | AnyDataset>(
  schema: Schema<unknown, P>,
  build: (params: P) => R,
): R {
  checkArity("withParams()", arguments, 2);
  if ((schema as Partial<typeof schema> | null | undefined)?.["~standard"] === undefined) {
    throw wrongArgument(
      "withParams()",
      "a Standard Schema, such as a valibot or zod schema",
      schema,
    );
  }
  const fields = { kind: "params", schema, build: checkFunction("withParams()", build) } as const;
  return datasetOf(withParams, fields) as AnyDataset as R;
}
