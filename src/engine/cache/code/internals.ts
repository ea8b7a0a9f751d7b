/**
 * Asks V8 for what JavaScript hides: the variables that a function has captured, the script that it
 * comes from, and the private fields of an object. It uses the inspector within this thread, which
 * opens no port.
 */

import { fileURLToPath } from "node:url";
import { dependenciesOf } from "../../../api/depends-on.ts";
import { Inspector, type Property } from "../../../base/inspector.ts";
import { type JobBundle, scriptMark } from "../../bundle/job-bundle.ts";
import { isSheafFile } from "../../bundle/source-map.ts";
import { getterOf } from "../../query/physical/graph-builder.ts";

/** Whose code a function is. A package outside the bundle is "other". */
export type Author = "job" | "sheaf" | "node" | "generated" | "other" | "native";

export interface Hidden {
  readonly author: Author;
  /** Where a function's parameters begin in its script, from 0. */
  readonly line: number;
  /** The variables around a function, the innermost first, without the global ones. */
  readonly scopes: readonly Readonly<Record<string, unknown>>[];
  /** Private fields, and slots such as `[[BoundArgs]]`, by name. */
  readonly fields: readonly (readonly [string, unknown])[];
}

export interface Script {
  readonly url: string;
  readonly sourceMapURL?: string | undefined;
  readonly isModule?: boolean | undefined;
}

/** Where a function's parameters begin in its script, from 0. */
export interface FunctionPlace {
  readonly script: Script;
  readonly line: number;
  readonly column: number;
}

interface Place {
  readonly scriptId: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
}

/** The line at which the code of `new Function` begins. */
const GENERATED_LINE = 2;
const IGNORED = /^\[\[(Prototype|Scopes|PrivateMethods|Entries|IsGenerator|\w+Location)\]\]$/;

/** The scripts that this thread had at the latest listing, which walks its whole heap. */
const listed = new Map<string, Script>();

export class Internals {
  readonly #bundle: JobBundle;
  readonly #inspector = new Inspector();
  /** Each keeps its identity for as long as this object lives. */
  readonly #scripts = new Map<string, Script>();
  readonly #properties = new WeakMap<object, Property[]>();
  readonly #ownScripts = new Set<string>();
  readonly #known = new WeakMap<object, Hidden>();

  /** Throws if this runtime has no inspector. */
  constructor(bundle: JobBundle) {
    this.#bundle = bundle;
    this.#inspector.session.on("Debugger.scriptParsed", ({ params }) => {
      listed.set(params.scriptId, params);
    });
    for (const own of [dependenciesOf, getterOf])
      this.#ownScripts.add(placeIn(this.#propertiesOf(own))!.scriptId);
  }

  /** Variables have the values that they had at the first call for this object. */
  of(object: object): Hidden {
    if (!this.#known.has(object)) this.#known.set(object, this.#inspect(object));
    return this.#known.get(object)!;
  }

  /** Undefined for a native or a bound function. */
  placeOf(f: object): FunctionPlace | undefined {
    const place = placeIn(this.#propertiesOf(f));
    const script = place && this.#scriptOf(place.scriptId);
    return script && { script, line: place.lineNumber, column: place.columnNumber };
  }

  hasPrivateMembers(object: object): boolean {
    return this.#propertiesOf(object).some(({ name }) => /^#|Private/.test(name));
  }

  #scriptOf(id: string): Script | undefined {
    if (this.#scripts.has(id)) return this.#scripts.get(id);
    if (!listed.has(id)) {
      listed.clear();
      // A debugger that is enabled is told all scripts.
      this.#inspector.ask("Debugger.enable", { maxScriptsCacheSize: 0 });
      this.#inspector.ask("Debugger.disable", {});
    }
    if (listed.has(id)) this.#scripts.set(id, listed.get(id)!);
    return listed.get(id);
  }

  close(): void {
    this.#inspector.session.disconnect();
  }

  #propertiesOf(object: object): Property[] {
    if (this.#properties.has(object)) return this.#properties.get(object)!;
    const all = this.#inspector.propertiesOf(object);
    this.#properties.set(object, all);
    return all;
  }

  #inspect(object: object): Hidden {
    const all = this.#propertiesOf(object);
    const place = placeIn(all);
    // A class and its subclass may have private fields of the same name.
    const fields = all.flatMap(({ name, value }) =>
      value && !IGNORED.test(name) ? [[name, this.#inspector.real(value)] as const] : [],
    );
    return {
      author: place === undefined ? "native" : this.#authorOf(object, place),
      line: place?.lineNumber ?? 0,
      scopes: this.#inspector.scopesIn(all),
      fields,
    };
  }

  #authorOf(f: object, { scriptId: script, lineNumber }: Place): Author {
    // To list the scripts takes 50 ms. These guesses err only towards reading more of a function.
    if (this.#ownScripts.has(script)) return "sheaf";
    if (this.#bundle.code.includes(Function.prototype.toString.call(f))) return "job";
    if (lineNumber <= GENERATED_LINE) return "generated";
    const url = this.#scriptOf(script)?.url;
    if (url === undefined) return "other";
    if (url === "") return "generated";
    if (url.startsWith("node:")) return "node";
    if (url.endsWith(scriptMark(this.#bundle))) return "job";
    const path = url.startsWith("file:") ? fileURLToPath(url) : url;
    return isSheafFile(path) ? "sheaf" : "other";
  }
}

function placeIn(properties: readonly Property[]): Place | undefined {
  const found = properties.find(({ name }) => name === "[[FunctionLocation]]");
  return found?.value?.value as Place | undefined;
}
