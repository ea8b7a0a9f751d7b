/** Reads the variables that real functions have captured. */

import { Inspector } from "../../../../base/inspector.ts";
import type { LoadedModule } from "../loaded-modules.ts";
import type { Program } from "./machine.ts";

type Scopes = readonly Readonly<Record<string, unknown>>[];

export class Closures {
  #inspector: Inspector | undefined;
  readonly #scopes = new Map<object, Scopes | undefined>();

  readonly #read: LoadedModule["read"];

  constructor(read: LoadedModule["read"]) {
    this.#read = read;
  }

  readonly lookUp: Program["lookUp"] = ({ f, parsed }, name) => {
    if (this.#read) return parsed.outermost.includes(name) ? this.#atTopLevel(name) : undefined;
    if (!this.#scopes.has(f)) this.#scopes.set(f, this.#inspect(f));
    const scopes = this.#scopes.get(f);
    const scope = scopes?.find((it) => Object.hasOwn(it, name));
    return scope ? { value: scope[name] } : scopes && "global";
  };

  close(): void {
    this.#inspector?.session.disconnect();
  }

  #atTopLevel(name: string): ReturnType<Program["lookUp"]> {
    try {
      const value = this.#read!(name);
      return name in globalThis && Object.is(value, Reflect.get(globalThis, name))
        ? "global"
        : { value };
    } catch {
      // Nothing declares it.
      return undefined;
    }
  }

  #inspect(f: object): Scopes | undefined {
    try {
      this.#inspector ??= new Inspector();
      const properties = this.#inspector.propertiesOf(f);
      return properties.some(({ name }) => name === "[[Scopes]]")
        ? this.#inspector.scopesIn(properties)
        : undefined;
    } catch {
      // This runtime has no inspector, or forbids it.
      return undefined;
    }
  }
}
