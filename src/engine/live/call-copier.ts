/**
 * Writes the recorded call that made one of Sheaf's objects. The code uses only the public API, so a
 * cluster that stores it can load it after an upgrade.
 */

import { stackOf } from "../../api/defined-in.ts";
import type { AnyJob } from "../../api/job.ts";
import { type RawParams, type Schema, validateParams } from "../../api/params.ts";
import { Callback, Literal, recipes } from "../../api/recipes.ts";
import { userFrames } from "../bundle/stack-frames.ts";
import type { CopyContext } from "./copy-context.ts";
import { NotCopyable } from "./module-writer.ts";

export class CallCopier {
  readonly #context: CopyContext;
  readonly #names: Map<unknown, string>;
  readonly #refer: (value: unknown) => string;
  readonly #inline: (f: object) => string;
  readonly #begun = new Set<object>();

  constructor(
    context: CopyContext,
    names: Map<unknown, string>,
    refer: (value: unknown) => string,
    inline: (f: object) => string,
  ) {
    this.#context = context;
    this.#names = names;
    this.#refer = refer;
    this.#inline = inline;
  }

  code(made: object): string {
    const { writer, bundle } = this.#context;
    const { owner, name, args, fields } = recipes.get(made)!;
    if (this.#begun.has(made)) throw new NotCopyable("a function refers to its own job or dataset");
    this.#begun.add(made);
    if (!hasFields(made, Object.keys(fields), Object.values(fields)))
      throw changed(`the result of ${name}()`);
    const mark = writer.mark(userFrames(stackOf(made), "", bundle)[0]?.location);
    const callee =
      owner === undefined ? writer.imported("sheaf", name) : `${this.#refer(owner)}.${mark}${name}`;
    const [first] = args;
    // `from` has taken the elements that the array had at that time.
    const isData = name === "from" && Literal.is(first) && first.keys === undefined;
    const codes = isData
      ? [this.#refer(first.values)]
      : args.map((arg) => this.#argument(arg, name));
    return `${mark}${callee}(${codes.join(", ")})`;
  }

  #argument(arg: unknown, call: string): string {
    const { params } = this.#context;
    if (params.has(arg) && /^(withParams|defineJob)$/.test(call)) {
      const validate = `() => ({ value: ${this.#refer(params.get(arg))} })`;
      return `{ "~standard": { version: 1, vendor: "sheaf", validate: ${validate} } }`;
    }
    if (typeof arg === "function") return this.#inline(arg);
    if (Callback.is(arg)) return this.#callback(arg, call);
    if (!Literal.is(arg)) return this.#refer(arg);
    const { original, keys, values } = arg;
    if (!hasFields(original, keys ?? Object.keys(values), values))
      throw changed(`an argument of ${call}()`);
    const codes = values.map((each) => this.#argument(each, call));
    if (keys === undefined) return `[${codes.join(", ")}]`;
    return `{\n${keys.map((key, index) => `${keyCode(key)}: ${codes[index]}`).join(",\n")}\n}`;
  }

  /** The user's callback does not run again: this one makes the calls that it has made. */
  #callback({ parameters, result }: Callback, call: string): string {
    const { writer } = this.#context;
    const names = parameters.map(() => writer.name());
    const body = writer.body(() => {
      for (const [index, each] of parameters.entries())
        this.#names.set(each, writer.declare(undefined, names[index]!));
      return this.#argument(result, call);
    });
    return `(${names.join(", ")}) => ${body}`;
  }
}

/**
 * What each schema of a job makes of the params. The copy gets that, and needs no schema library.
 */
export async function validatedParams(job: object, raw: RawParams): Promise<Map<unknown, unknown>> {
  const params = new Map<unknown, unknown>();
  const parts = new Set<unknown>([job]);
  for (const part of parts) {
    const { owner, name, args = [] } = recipes.get(part as object) ?? {};
    const inner = Literal.is(part) ? part.values : name === "from" ? [] : [owner, ...args];
    for (const each of inner) parts.add(each);
    const schema =
      name === "withParams" ? args[0] : name === "defineJob" && (part as AnyJob).definition.params;
    // Planning reports invalid params.
    if (schema)
      await validateParams(schema as Schema<unknown, unknown>, raw).then(
        (valid) => params.set(schema, valid),
        () => undefined,
      );
  }
  return params;
}

function hasFields(object: object, keys: readonly string[], values: readonly unknown[]): boolean {
  const entries = Object.entries(object);
  return (
    entries.length === keys.length &&
    entries.every(([key, now], index) => {
      const then = values[index];
      return (
        key === keys[index] &&
        (Callback.is(then) || Object.is(now, Literal.is(then) ? then.original : then))
      );
    })
  );
}

function keyCode(key: string): string {
  return /^[a-z]\w*$/i.test(key) ? key : `[${JSON.stringify(key)}]`;
}

function changed(what: string): NotCopyable {
  return new NotCopyable(`the program has changed ${what} since that call`);
}
