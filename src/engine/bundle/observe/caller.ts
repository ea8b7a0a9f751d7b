/** Tells from the stack whether the job or the engine has made an intercepted call. */

import { fileURLToPath } from "node:url";
import { type JobBundle, scriptMark } from "../job-bundle.ts";
import { displayPath } from "../job-name.ts";
import { isSheafFile, sourcesOf } from "../source-map.ts";
import type { InterceptedCall } from "./intercept.ts";

const PACKAGE_NAME = /.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/;
const FRAMES_MAX = 30;

/** The code of the job that has made a call. To locate it parses the source map. */
export class Caller {
  readonly #sites: readonly NodeJS.CallSite[];
  readonly #bundle: JobBundle;

  private constructor(sites: readonly NodeJS.CallSite[], bundle: JobBundle) {
    this.#sites = sites;
    this.#bundle = bundle;
  }

  /** With `loadsOutside`, a callback of a package outside the bundle counts as the job's. */
  static of(call: InterceptedCall, bundle: JobBundle, loadsOutside = false): Caller | undefined {
    const mark = scriptMark(bundle);
    if (call.kind === "volatile") {
      // The engine reads the clock often, and one frame is cheap.
      const script = scriptOf(sitesOf(call, 1)[0]);
      if (script.startsWith("node:") ? !script.includes("crypto") : isOfSheaf(script, mark))
        return undefined;
    }
    const all = sitesOf(call, FRAMES_MAX);
    const sites = all.filter(
      (site) => !/^(node:|$)/.test(scriptOf(site)) && site.getFunctionName() !== "inJobFolder",
    );
    const nearest = sites
      .map(scriptOf)
      .find((script) => script.endsWith(mark) || isOfSheaf(script, mark));
    const isOutside = loadsOutside && sites.length > 0 && nearest !== scriptOf(sites[0]);
    return nearest?.endsWith(mark) || isOutside ? new Caller(sites, bundle) : undefined;
  }

  /** Whether the user's own code has made the call, and no package. */
  get isOwn(): boolean {
    const location = this.#locate(this.#sites[0]!);
    return location !== undefined && sourcesOf(this.#bundle).isOwn(location.file);
  }

  /** Whether a method of this class is on the stack, or awaits the call. */
  isWithin(className: string): boolean {
    return this.#sites.some((site) => site.getTypeName() === className);
  }

  /** `job.ts:12`: the user's nearest line, or else that of a package. */
  get place(): string {
    const all = this.#sites.flatMap((site) => this.#locate(site) ?? []);
    const found = all.find(({ file }) => sourcesOf(this.#bundle).isOwn(file)) ?? all[0];
    if (found === undefined) return "a package";
    const name = found === all[0] ? undefined : PACKAGE_NAME.exec(all[0]!.file)?.[1];
    return `${displayPath(found.file, this.#bundle.cwd)}:${found.line}${name ? ` (in ${name})` : ""}`;
  }

  #locate(site: NodeJS.CallSite) {
    if (!scriptOf(site).endsWith(scriptMark(this.#bundle))) return undefined;
    return sourcesOf(this.#bundle).locate(site.getLineNumber()!, site.getColumnNumber()!);
  }
}

function scriptOf(site: NodeJS.CallSite | undefined): string {
  return site?.getScriptNameOrSourceURL() ?? "";
}

function isOfSheaf(script: string, mark: string): boolean {
  return (
    !script.endsWith(mark) &&
    isSheafFile(script.startsWith("file:") ? fileURLToPath(script) : script)
  );
}

function sitesOf({ wrapper }: InterceptedCall, count: number): NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: NodeJS.CallSite[] } = {};
  try {
    Error.prepareStackTrace = (_error, sites) => sites;
    Error.stackTraceLimit = count;
    Error.captureStackTrace(holder, wrapper);
    return Array.isArray(holder.stack) ? holder.stack : [];
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}
