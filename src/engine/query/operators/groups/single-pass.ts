/** The iterator that the function of a group gets, in runs and tests. It refuses a second pass. */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { errorAt } from "../../../../api/defined-in.ts";
import { SheafError } from "../../../../base/error.ts";

export abstract class SinglePass extends Iterator<unknown, undefined> {
  protected state: "open" | "ended" | "closed" = "open";
  protected abstract readonly site: Site;

  override [Symbol.iterator](): this {
    if (this.state === "open") return this;
    throw this.misuse(
      "can be read only once. To read them twice, keep them: const all = [...records].",
    );
  }

  protected misuse(how: string): SheafError {
    return errorAt(this.site, new SheafError("USER_CODE", `The records of a group ${how}`));
  }
}

// A helper such as `map` would take records that were read before for an empty group.
for (const name of Object.getOwnPropertyNames(Iterator.prototype)) {
  if (name === "constructor") continue;
  const helper: (...args: unknown[]) => unknown = Reflect.get(Iterator.prototype, name);
  Object.defineProperty(SinglePass.prototype, name, {
    writable: true,
    value(this: SinglePass, ...args: unknown[]): unknown {
      return helper.apply(this[Symbol.iterator](), args);
    },
  });
}
