/**
 * The variables that copied functions have captured. One that no function assigns is replaced by
 * its value. One that is assigned must stay a variable, shared by the same functions as before.
 *
 * V8 shows the values in a scope, but not its identity. So scopes count as one if they have the
 * same script, depth and values, and a variable is refused if that may merge two, or miss an
 * import.
 */

import type { FunctionSource } from "./function-source.ts";
import { type ModuleWriter, NotCopyable } from "./module-writer.ts";

export type Scope = Readonly<Record<string, unknown>>;

export interface CapturedUse {
  readonly source: FunctionSource;
  readonly scope: Scope;
  /** 1 for the outermost scope of its script. */
  readonly depth: number;
  readonly name: string;
}

interface Captured extends CapturedUse {
  readonly users: Set<FunctionSource>;
  variable?: string;
}

export class Captures {
  readonly #writer: ModuleWriter;
  readonly #byName = new Map<string, Captured[]>();
  readonly #exports = new Set<unknown>();

  constructor(writer: ModuleWriter) {
    this.#writer = writer;
  }

  /** The code for one use. `valueCode` names the copy of the present value. */
  use(use: CapturedUse, isAssigned: boolean, valueCode: string): string {
    const writer = this.#writer;
    const all = this.#byName.get(use.name) ?? [];
    const captured = all.find((each) => isSameScope(each, use)) ?? this.#add(use, valueCode);
    captured.users.add(use.source);
    if (isAssigned) captured.variable ??= writer.variable(use.name);
    return writer.deferred(() => captured.variable ?? valueCode);
  }

  #add(use: CapturedUse, valueCode: string): Captured {
    const captured: Captured = { ...use, users: new Set() };
    this.#byName.set(use.name, [...(this.#byName.get(use.name) ?? []), captured]);
    const start = () => (captured.variable ? `${captured.variable} = ${valueCode};` : "");
    this.#writer.add(this.#writer.deferred(start));
    return captured;
  }

  /** Notes a value that was read from the namespace of a module. */
  useExport(value: unknown): void {
    this.#exports.add(value);
  }

  /** @throws NotCopyable if it is not certain which functions share an assigned variable. */
  check(): void {
    const all = [...this.#byName.values()].flat();
    for (const { variable, name, depth, scope, source, users } of all) {
      if (variable === undefined) continue;
      const mayImport = (other: Captured) =>
        other.depth === 1 &&
        other.variable === undefined &&
        other.source.place.script !== source.place.script &&
        Object.is(other.scope[other.name], scope[name]);
      const places = new Set([...users].map(({ place }) => `${place.line}:${place.column}`));
      const isUnclear =
        source.place.script.isModule && depth === 1 ? false : places.size < users.size;
      if (isUnclear || (depth === 1 && (this.#exports.has(scope[name]) || all.some(mayImport))))
        throw new NotCopyable(`it assigns to "${name}", which other functions may share`);
    }
  }
}

function isSameScope(one: CapturedUse, other: CapturedUse): boolean {
  if (one.source.place.script !== other.source.place.script || one.depth !== other.depth)
    return false;
  if (one.scope === other.scope) return true;
  const names = Object.keys(one.scope);
  return (
    names.join() === Object.keys(other.scope).join() &&
    names.every((name) => Object.is(one.scope[name], other.scope[name]))
  );
}
