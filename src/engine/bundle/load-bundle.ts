/**
 * Loads the job from a bundle: evaluates the module in this thread, anew at each call, and checks
 * its exports. A module with an endless loop blocks this thread. Only another thread or the
 * operating system can end it then.
 */

import { url as inspectorUrl } from "node:inspector";
import { isAbsolute } from "node:path";
import { pathToFileURL } from "node:url";
import { definitionIndex } from "../../api/defined-in.ts";
import type { AnyJob } from "../../api/job.ts";
import type { PipelineStep } from "../../api/pipeline.ts";
import { type Evaluated, type Exports, evaluateCopy } from "../../api/program-copy.ts";
import { importModule, noteUseOfCode } from "../../base/cache/code-cache.ts";
import { jobInvalid, type SheafError } from "../../base/error.ts";
import { JOB_LOAD_TIMEOUT_MS } from "../../base/limits.ts";
import { setShippedFolder } from "../../base/shipped-folder.ts";
import {
  type LoadedModule,
  loadedModules,
  READ_EXPORT,
  SEALED_EXPORT,
} from "../query/expressions/loaded-modules.ts";
import { type JobBundle, MODULE_ADDRESS, type RuntimeModules, scriptUrl } from "./job-bundle.ts";
import { displayPath } from "./job-name.ts";
import { missingExport } from "./missing-export.ts";
import { noteReads } from "./observe/load-reads.ts";
import { asFunction, importBinders } from "./program/as-function.ts";
import { cachedScript, outlineOf } from "./program/cached-script.ts";
import { describeUserError, formatUserError } from "./user-error.ts";

/** A job that is ready to run; a single job is a pipeline of one step. */
export interface LoadedJob {
  /** The default export of the module, or the job that the module runs itself. */
  readonly exported: { readonly kind: "job" | "pipeline" | "dataset" | "output" | "stream" };
  /** None for a dataset, and for the job of `sheaf stream`. */
  readonly steps: readonly PipelineStep[];
  readonly bundle: JobBundle;
}

/** How to load a bundle. */
export interface LoadOptions {
  /**
   * The modules for imports of `sheaf` and `sheaf/testing`; by default those of the running Sheaf.
   */
  readonly runtime?: RuntimeModules;
  readonly timeoutMs?: number;
  /** Set for the instance that samples use. Under its own address, it needs no parser. */
  readonly isForSamples?: boolean;
  /**
   * The job's position among the jobs that its file defines, as seen by another thread that loaded
   * the same bundle. It is used to check that both threads have the same job.
   */
  readonly definitionIndex?: number | undefined;
  /**
   * Adds the source map to the code, for breakpoints in .ts files. By default it is on if this
   * thread has a debugger.
   */
  readonly inlineSourceMap?: boolean;
}

/** The modules of the running Sheaf, at the top of src or of dist. */
function runningSheaf(): RuntimeModules {
  const url = import.meta.url;
  const addressOf = (name: string) =>
    new URL(url.endsWith(".ts") ? `../../${name}.ts` : `../${name}-for-jobs.js`, url).href;
  return { index: addressOf("index"), testing: addressOf("testing") };
}

/**
 * Preloads the module `sheaf`, which every job imports, while esbuild is still bundling. An error
 * is ignored here, because `loadBundle` reports it.
 */
export function loadRuntimeAhead(): void {
  importModule(runningSheaf().index).catch(() => undefined);
}

/**
 * Evaluates a bundle and returns its job.
 *
 * @throws SheafError `JOB_INVALID` when the module throws, does not finish in time, or neither
 *   exports a job by default nor runs one; the message shows the user's line.
 */
export async function loadBundle(bundle: JobBundle, options: LoadOptions = {}): Promise<LoadedJob> {
  const runtime = options.runtime ?? runningSheaf();
  const inlineMap = options.inlineSourceMap ?? inspectorUrl() !== undefined;
  const ending = options.isForSamples ? "\n// for samples" : "";
  const evaluated = await inTurn(bundle.hash + ending, async (isAgain) => {
    const code = await withFiles(bundle);
    const mayCache = !isAgain && !inlineMap && code === bundle.code;
    const { address, evaluate } =
      (mayCache && (await scriptOf(bundle, runtime, ending))) ||
      (await moduleOf(withRuntime(code, runtime) + READER + ending, bundle, isAgain, inlineMap));
    const { timeoutMs = JOB_LOAD_TIMEOUT_MS } = options;
    const load = () => inTime(() => evaluateCopy(address, evaluate), bundle, runtime, timeoutMs);
    return await noteReads(bundle, load);
  });
  const exports: Exports = "runs" in evaluated ? { default: evaluated.runs } : evaluated.exports;
  const definition = definitionIn(exports, bundle);
  if (!options.isForSamples)
    loadedModules.set(bundle, {
      isSealed: exports[SEALED_EXPORT] === true,
      read: exports[READ_EXPORT] as LoadedModule["read"],
    });
  const index = options.definitionIndex;
  if (index !== undefined && index !== definitionIndex(definition.exported)) {
    throw invalid(bundle, ANOTHER_JOB);
  }
  return { ...definition, bundle };
}

interface Evaluation {
  /** The file name of its code. */
  readonly address: string;
  evaluate(): Promise<Exports>;
}

async function moduleOf(
  code: string,
  bundle: JobBundle,
  isAgain: boolean,
  inlineMap: boolean,
): Promise<Evaluation> {
  // Node would give the variables of the earlier run.
  const again = isAgain ? asFunction(code, await outlineOf(code)) : undefined;
  const address = moduleAddress(again ?? code, bundle, inlineMap);
  const evaluate = async (): Promise<Exports> => {
    const exports = await importModule(address);
    return isAgain ? await (exports.default as () => Promise<Exports>)() : exports;
  };
  return { address, evaluate };
}

async function scriptOf(
  bundle: JobBundle,
  runtime: RuntimeModules,
  ending: string,
): Promise<Evaluation | undefined> {
  const script = READER === "" ? await cachedScript(bundle, ending) : undefined;
  if (script === undefined) return undefined;
  const importing = moduleAddress(withRuntime(script.imports, runtime), bundle, false);
  const evaluate = async (): Promise<Exports> =>
    await script.compile()((await importModule(importing)).default, importBinders);
  return { address: scriptUrl(bundle), evaluate };
}

/** In Bun and Deno, `base/inspector.ts` cannot read closures. */
const READER =
  process.versions.bun || process.versions.deno
    ? `\nconst ${READ_EXPORT} = (__sheafName) => eval(__sheafName); export { ${READ_EXPORT} };`
    : "";

const RUNTIME_IMPORTS = /^import \{[^}]*\} from "sheaf-runtime:index"/gm;

const ANOTHER_JOB =
  "its module does not define the same job in every thread. Make the job its default export, and " +
  "run no other job in that file.";

/** The end of the latest load of each bundle in this thread, by the bundle's hash. */
const loads = new Map<string, Promise<void>>();

/**
 * Calls `load` when the earlier loads of the same bundle have ended, and says if there were any.
 */
function inTurn<T>(hash: string, load: (isAgain: boolean) => Promise<T>): Promise<T> {
  const before = loads.get(hash);
  const loaded = before === undefined ? load(false) : before.then(() => load(true));
  const forget = (): void => undefined;
  loads.set(hash, loaded.then(forget, forget));
  return loaded;
}

/** The bundle's code, connected with its files on this machine. */
async function withFiles({ code, shipment, cwd }: JobBundle): Promise<string> {
  if (shipment !== undefined) {
    return (await import("./shipped/job-paths.ts")).withPaths(code, shipment, cwd);
  }
  setShippedFolder(undefined);
  return code;
}

function withRuntime(code: string, runtime: RuntimeModules): string {
  for (const name of String(code.match(RUNTIME_IMPORTS)).match(/\w+/g) ?? []) noteUseOfCode(name);
  return code.replace(
    /^((?:.* from|import) )"sheaf-runtime:(index|testing)"/gm,
    (_, before: string, name: keyof RuntimeModules) => before + JSON.stringify(runtime[name]),
  );
}

/**
 * The module as a `data:` URL. This needs no file, so it also works on a read-only disk. It is as
 * fast as a file. Without `sourceURL`, every stack frame would contain the `data:` URL, which has
 * the whole code.
 */
function moduleAddress(code: string, bundle: JobBundle, inlineMap: boolean): string {
  const lines = [code];
  if (inlineMap) {
    const map = Buffer.from(mapForDebugger(bundle)).toString("base64");
    lines.push(`//# sourceMappingURL=data:application/json;base64,${map}`);
  }
  lines.push(`//# sourceURL=${scriptUrl(bundle)}`, "");
  return `${MODULE_ADDRESS}${Buffer.from(lines.join("\n")).toString("base64")}`;
}

/** The source map with `file:` URLs for sources, which debuggers need. */
function mapForDebugger(bundle: JobBundle): string {
  const map = JSON.parse(bundle.map) as { sources: string[] };
  const sources = map.sources.map((path) => (isAbsolute(path) ? pathToFileURL(path).href : path));
  return JSON.stringify({ ...map, sources });
}

/**
 * The number of stack frames for errors during loading. The default of ten is too low, because the
 * frames of Node's loader alone fill it.
 */
const LOADING_FRAMES = 50;

async function inTime(
  evaluate: () => Promise<Evaluated>,
  bundle: JobBundle,
  runtime: RuntimeModules,
  timeoutMs: number,
): Promise<Evaluated> {
  const frames = Error.stackTraceLimit;
  Error.stackTraceLimit = LOADING_FRAMES;
  let timer: NodeJS.Timeout | undefined;
  const tooLong = new Promise<never>((_, reject) => {
    const late = `its module did not load within ${timeoutMs / 1000} s.`;
    const why = `${late} Is there an await that never ends?`;
    timer = setTimeout(() => reject(invalid(bundle, why)), timeoutMs);
  });
  const loaded = evaluate().catch(async (error: unknown) => {
    throw (await missingExport(error, bundle, runtime)) ?? loadingFailure(error, bundle);
  });
  try {
    return await Promise.race([loaded, tooLong]);
  } finally {
    clearTimeout(timer);
    // If the module has set a limit of its own, that limit stays.
    if (Error.stackTraceLimit === LOADING_FRAMES) Error.stackTraceLimit = frames;
  }
}

/** The error for a module that threw while loading, with its message and its source line. */
function loadingFailure(error: unknown, bundle: JobBundle): SheafError {
  const text = formatUserError(describeUserError(error, bundle));
  const isSheafError = error instanceof Error && error.name === "SheafError";
  if (isSheafError) return invalid(bundle, text, error);
  return invalid(bundle, `it threw while loading.\n\n${text}`, error);
}

type Definition = Pick<LoadedJob, "exported" | "steps">;

/** The job or pipeline that a module exports by default. */
function definitionIn(exports: Exports, bundle: JobBundle): Definition {
  const exported = fromCommonJs(exports.default);
  const definition = asDefinition(exported);
  if (definition !== undefined) return definition;
  if (exported !== undefined) throw invalid(bundle, whyNotAJob(exported));
  const jobs = Object.keys(exports).filter((name) => asDefinition(exports[name]) !== undefined);
  const file = displayPath(bundle.entry, bundle.cwd);
  const advice =
    jobs.length === 0
      ? "it has no default export. Write: export default defineJob({ ... });"
      : `it exports "${jobs.join('", "')}", but not by default. Name the job as ${file}#${jobs[0]}, ` +
        `or add: export default ${jobs[0]};`;
  throw invalid(bundle, advice);
}

/** In a CommonJS module that was compiled from `export default`, the job is one level deeper. */
function fromCommonJs(exported: unknown): unknown {
  const isWrapped = typeof exported === "object" && exported !== null && "__esModule" in exported;
  return isWrapped ? (exported as { default?: unknown }).default : exported;
}

export function asDefinition(value: unknown): Definition | undefined {
  if (typeof value !== "object" || value === null || !("kind" in value)) return undefined;
  if (value.kind === "job" && "definition" in value) {
    const exported = value as AnyJob;
    return { exported, steps: [{ job: exported, times: 1, until: undefined }] };
  }
  if (value.kind === "pipeline" && "steps" in value && Array.isArray(value.steps)) {
    const exported = value as Pick<LoadedJob, "steps"> & { readonly kind: "pipeline" };
    return { exported, steps: exported.steps };
  }
  const isDataset = (value.kind === "dataset" || value.kind === "output") && "node" in value;
  if (isDataset || (value.kind === "stream" && "mapper" in value)) {
    return { exported: value as LoadedJob["exported"], steps: [] };
  }
  return undefined;
}

/** Explains why a default export is not a job. */
function whyNotAJob(exported: unknown): string {
  if (exported === null) return notAJobWords("null");
  if (Array.isArray(exported)) return notAJobWords("an array");
  if (typeof exported !== "object") return notAJobWords(`a ${typeof exported}`);
  if ("kind" in exported && exported.kind === "groups") {
    return "it ends with groupBy(). Add .count(), .aggregate(), .take() or .flatMap().";
  }
  if ("then" in exported)
    return "its default export is a promise. Write: export default await ...;";
  if (!("map" in exported)) return notAJobWords("an object");
  return "its default export is a plain object. Write: export default defineJob({ ... });";
}

function notAJobWords(kind: string): string {
  const write = "Write: export default defineJob({ ... }); or export a dataset or a pipeline(...).";
  return `its default export is ${kind}, not a job. ${write}`;
}

function invalid(bundle: JobBundle, why: string, cause?: unknown): SheafError {
  const job = displayPath(bundle.entry, bundle.cwd);
  return jobInvalid(`Cannot load the job ${job}: ${why}`, cause);
}
