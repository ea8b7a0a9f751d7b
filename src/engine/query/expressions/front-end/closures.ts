/** Reads the variables that real functions have captured. */

import { Inspector } from "../../../../base/inspector.ts";
import type { Program } from "./machine.ts";

type Scopes = readonly Readonly<Record<string, unknown>>[];

export class Closures {
  #inspector: Inspector | undefined;
  readonly #scopes = new Map<object, Scopes | undefined>();

  readonly lookUp: Program["lookUp"] = (f, name) => {
    if (!this.#scopes.has(f)) this.#scopes.set(f, this.#inspect(f));
    const scopes = this.#scopes.get(f);
    const scope = scopes?.find((it) => Object.hasOwn(it, name));
    return scope ? { value: scope[name] } : scopes && "global";
  };

  close(): void {
    this.#inspector?.session.disconnect();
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
