/**
 * Describes errors that a job's own code throws: the message with its causes, the calls in the
 * job's code, and the source line, all with positions in the user's files.
 */

import { types } from "node:util";
import { USER_MESSAGE_CHARS_MAX, USER_STACK_FRAMES_MAX } from "../../base/limits.ts";
import { show } from "../../base/wording/show.ts";
import { codeFrame } from "./code-frame.ts";
import { type JobBundle, MODULE_ADDRESS } from "./job-bundle.ts";
import { displayPath } from "./job-name.ts";
import { fileAdvice } from "./shipped/shipment.ts";
import { type SourceLocation, sourcesOf } from "./source-map.ts";
import { mayOriginateIn, type UserFrame, userFrames } from "./stack-frames.ts";

/** An error of user code, as plain data without colours. */
export interface UserErrorDescription {
  /**
   * `TypeError: x is not a function`, with each cause on a line below it; its length is limited.
   */
  readonly message: string;
  /** The frames in the job's code, each on a line: `at name (file:line:column)`; may be empty. */
  readonly stack: string;
  /** The source line with the error, the lines around it and a caret, if it is known. */
  readonly codeFrame: string | undefined;
  /** The innermost call in a file of the user. */
  readonly location: SourceLocation | undefined;
}

/** Advice on how to write a computed import path so that its modules are bundled. */
export const COMPUTED_PATHS =
  'If such a path begins with its folder, as in import("./words/" + name + ".js"), the bundle ' +
  "contains all modules that it can name.";
/**
 * Error codes of Node for a missing module. In a job, only the import of a computed path can cause
 * them, because the bundle contains all other modules.
 */
const MISSING_MODULE: ReadonlySet<string> = new Set([
  "MODULE_NOT_FOUND",
  "ERR_MODULE_NOT_FOUND",
  "ERR_UNSUPPORTED_RESOLVE_REQUEST",
]);
const MISSING_MODULE_WORDS =
  "If its path is computed, the module is not part of the bundle, and is searched for on the " +
  `machine that runs the job. ${COMPUTED_PATHS}`;
/** Errors of JavaScript and of codecs about a bigint where a number was expected. */
const BIGINT_MISUSE = /BigInt|\(a bigint\)/;
/** Each for a job whose code names such a format. */
const BIGINT_ADVICE = [
  [
    /ndjson/,
    "ndjson() gives integers beyond 2^53 - 1 as bigint, because a number would round them. To " +
      'change this, use ndjson({ bigIntegers: "string" }) or ndjson({ bigIntegers: "number" }).',
  ],
  [
    /\b(parquet|arrow)\b/,
    "parquet() and arrow() give each 64-bit integer in a list, a map or a struct as bigint. " +
      "Convert it with Number().",
  ],
] as const;
const CAUSES_SHOWN_MAX = 5;
const ERRORS_SHOWN_MAX = 3;
const MODULE_ADDRESSES = new RegExp(`${MODULE_ADDRESS}[A-Za-z0-9+/=]*`, "g");
/**
 * How much of a message is read. It may be long, because it may contain the bundle's `data:` URL,
 * which holds the whole code.
 */
const MESSAGE_CHARS_READ_MAX = 4 * 1024 * 1024;

/**
 * Describes any value that a job's code threw; never throws itself. If the error is about the
 * return value of a function, `madeBy` is that function, and the error is shown at its definition.
 */
export function describeUserError(
  thrown: unknown,
  bundle: JobBundle,
  madeBy?: JobFunction,
): UserErrorDescription {
  try {
    return describe(thrown, bundle, madeBy && definitionFrame(madeBy, bundle));
  } catch {
    // The value cannot be read, for example because a getter or a proxy throws.
    const message = "A value was thrown that cannot be shown.";
    return { message, stack: "", codeFrame: undefined, location: undefined };
  }
}

/**
 * Whether the job's code may have thrown the value. False if the innermost stack frame is in a file
 * outside the bundle.
 */
export function mayComeFrom(thrown: unknown, bundle: JobBundle): boolean {
  return mayOriginateIn(bundle, textAt(thrown, "stack"), textAt(thrown, "message"));
}

/** A description as a block of text: the message, the stack, and the code frame. */
export function formatUserError(description: UserErrorDescription): string {
  const { message, stack, codeFrame: frame } = description;
  const head = stack === "" ? message : `${message}\n${stack}`;
  return frame === undefined ? head : `${head}\n\n${frame}`;
}

function describe(
  thrown: unknown,
  bundle: JobBundle,
  definition: UserFrame | undefined,
): UserErrorDescription {
  const chain = causeChain(thrown);
  const framesOf = (value: unknown) =>
    userFrames(textAt(value, "stack"), textAt(value, "message"), bundle);
  const frames = definition === undefined ? framesOf(thrown) : [definition];
  let location = frames.find(({ own }) => own)?.location;
  for (const cause of chain.slice(1)) {
    location ??= framesOf(cause).find(({ own }) => own)?.location;
  }
  const source = location && sourcesOf(bundle).textOf(location.file);
  const words = readable(
    chain.map((value) => messageWithParts(value, bundle)).join("\n  caused by "),
    bundle,
  );
  const lacksModule = chain.some((value) => MISSING_MODULE.has(textAt(value, "code")));
  const onBigints = BIGINT_ADVICE.flatMap(([format, advice]) =>
    BIGINT_MISUSE.test(words) && format.test(bundle.code) ? advice : [],
  );
  const lacksFile = chain.find((value) => textAt(value, "code") === "ENOENT");
  const other = onBigints.join("\n") || fileAdvice(textAt(lacksFile, "path"), bundle);
  const advice = lacksModule ? MISSING_MODULE_WORDS : other;
  return {
    message: advice === undefined ? words : `${words}\n${advice}`,
    stack: frames
      .slice(0, USER_STACK_FRAMES_MAX)
      .map((frame) => frameText(frame, bundle))
      .join("\n"),
    codeFrame: location && source ? codeFrame(source, location.line, location.column) : undefined,
    location,
  };
}

/** The thrown value and its causes, outermost first. A cycle of causes is cut. */
function causeChain(thrown: unknown): unknown[] {
  const chain = [thrown];
  while (chain.length < CAUSES_SHOWN_MAX) {
    const last = chain.at(-1);
    // The message of a SheafError already includes its cause.
    const mayHaveCause = isErrorLike(last) && textAt(last, "name") !== "SheafError";
    const cause = mayHaveCause ? fieldOf(last, "cause") : undefined;
    if (cause === undefined || chain.includes(cause)) break;
    chain.push(cause);
  }
  return chain;
}

/** Describes one value without its causes; for an AggregateError, with its first errors. */
function messageWithParts(value: unknown, bundle: JobBundle, isPart = false): string {
  if (!isErrorLike(value)) {
    // Jobs pass on the response of a server as a cause. Node takes 50 ms to load this class.
    if (value instanceof Response) return `the response ${value.status} ${value.statusText}`.trim();
    return `Thrown: ${show(value)} (not an Error, so it has no stack)`;
  }
  const message = textAt(value, "message");
  const name = className(textAt(value, "name") || "Error", bundle);
  // Messages of SheafErrors are whole sentences, so they need no name before them.
  if (name === "SheafError") return message;
  const head = message === "" ? name : `${name}: ${message}`;
  const errors = isPart ? undefined : fieldOf(value, "errors");
  const parts = Array.isArray(errors) ? errors.slice(0, ERRORS_SHOWN_MAX) : [];
  return [head, ...parts.map((part) => `  - ${messageWithParts(part, bundle, true)}`)].join("\n");
}

/** The original name of a class `X`, which esbuild may have renamed to `_X`. */
function className(name: string, bundle: JobBundle): string {
  const original = name.slice(1);
  const renamed = name.startsWith("_") && bundle.code.includes(`${original} = class ${name} `);
  return renamed ? original : name;
}

function frameText(frame: UserFrame, bundle: JobBundle): string {
  const { file, line, column } = frame.location;
  const place = `${displayPath(file, bundle.cwd)}:${line}:${column}`;
  return frame.name === "" ? `    at ${place}` : `    at ${frame.name} (${place})`;
}

/**
 * Limits the length of a message, replaces the bundle's `data:` URL by the job's path, and escapes
 * control characters.
 */
function readable(message: string, bundle: JobBundle): string {
  const entry = displayPath(bundle.entry, bundle.cwd);
  const whole = message.slice(0, MESSAGE_CHARS_READ_MAX).replace(MODULE_ADDRESSES, entry);
  const text = whole
    .slice(0, USER_MESSAGE_CHARS_MAX)
    .replace(
      /[^\P{Cc}\n\t]/gu,
      (control) => `\\x${control.charCodeAt(0).toString(16).padStart(2, "0")}`,
    );
  return whole.length <= USER_MESSAGE_CHARS_MAX ? text : `${text}... (${whole.length} characters)`;
}

/** Whether a value is an error (from any realm), or an object with a message and a stack. */
function isErrorLike(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  if (types.isNativeError(value) || value instanceof Error) return true;
  return (
    typeof fieldOf(value, "message") === "string" && typeof fieldOf(value, "stack") === "string"
  );
}

/** The value of a field if it is a string, else "". */
function textAt(value: unknown, field: string): string {
  const text = typeof value === "object" && value !== null ? fieldOf(value, field) : undefined;
  return typeof text === "string" ? text : "";
}

/** Reads a field. It may be a getter that throws. */
function fieldOf(value: object, field: string): unknown {
  try {
    return (value as Record<string, unknown>)[field];
  } catch {
    return undefined;
  }
}

/** Any function of a job. */
type JobFunction = (...args: never[]) => unknown;

/**
 * Finds where a function of a job is defined, for errors about its return value. When its return
 * value is checked, the call is no longer on the stack. So this code gets the function's source
 * text from V8, and searches the bundle for it.
 *
 * The definition as a stack frame. Undefined for a function of Sheaf, and if several functions have
 * the same name and text.
 */
function definitionFrame(fn: JobFunction, bundle: JobBundle): UserFrame | undefined {
  const { code } = bundle;
  const text = Function.prototype.toString.call(fn);
  const prefix = [`${fn.name}: `, `${fn.name} = `].find((name) => code.includes(name + text)) ?? "";
  const start = code.indexOf(prefix + text);
  if (start === -1 || code.lastIndexOf(prefix + text) !== start) return undefined;
  const before = code.slice(0, start + prefix.length);
  const lineStart = before.lastIndexOf("\n") + 1;
  const sources = sourcesOf(bundle);
  const location = sources.locate(before.split("\n").length, before.length - lineStart + 1);
  return location && { name: fn.name, location, own: sources.isOwn(location.file) };
}
