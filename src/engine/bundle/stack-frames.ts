/**
 * Finds the stack frames in a job's code, and maps them to its sources. A stack is a string that
 * the user's code may have changed, so lines that cannot be parsed are ignored.
 */

import { fileURLToPath } from "node:url";
import { type JobBundle, MODULE_ADDRESS, scriptMark, scriptUrl } from "./job-bundle.ts";
import { type SourceLocation, sourcesOf } from "./source-map.ts";

/** A call in the job's code or in one of its dependencies. */
export interface UserFrame {
  /** The function as V8 names it: `map`, `new Parser`, `async load`; empty at the top level. */
  readonly name: string;
  readonly location: SourceLocation;
  /** Whether the file belongs to the user, and not to a dependency. */
  readonly own: boolean;
}

/**
 * How much of a stack is read. It may be long, because a frame may contain the whole code of a
 * bundle.
 */
const STACK_CHARS_MAX = 64 * 1024 * 1024;
const STACK_LINES_MAX = 500;
const FRAME_CHARS_MAX = 4096;
const NAME_CHARS_MAX = 120;
const POSITION = /^:(\d{1,9}):(\d{1,9})/;
/** A URL, or a path, which on Windows begins with a drive. */
const FILE_AND_POSITION = /^((?:file:\/\/\/|\/|[a-z]:[\\/]).*):(\d{1,9}):(\d{1,9})$/i;

/**
 * The frames of `stack` in the job's code, innermost first. `message` is the error's message, which
 * is skipped.
 */
export function userFrames(stack: string, message: string, bundle: JobBundle): UserFrame[] {
  const frames: UserFrame[] = [];
  for (const call of callsOf(stack, message, bundle)) {
    const location = inBundle(call, bundle) ?? inSource(call, bundle);
    if (location === undefined) continue;
    frames.push({ name: nameOf(call), location, own: sourcesOf(bundle).isOwn(location.file) });
  }
  return frames;
}

/**
 * Whether the job's code may have thrown the error. The innermost frame with a file name decides;
 * if no frame has a file name, the answer is true.
 */
export function mayOriginateIn(bundle: JobBundle, stack: string, message: string): boolean {
  for (const call of callsOf(stack, message, bundle)) {
    if (inBundle(call, bundle) ?? inSource(call, bundle)) return true;
    if (FILE_AND_POSITION.test(placeOf(call))) return false;
  }
  return true;
}

/** The lines of a stack without their `at`. */
function callsOf(stack: string, message: string, bundle: JobBundle): string[] {
  const text = withScriptUrl(withoutMessage(stack.slice(0, STACK_CHARS_MAX), message), bundle);
  const lines = text.split("\n", STACK_LINES_MAX);
  return lines.flatMap((line) => /^\s*at (.+)$/.exec(line.slice(0, FRAME_CHARS_MAX))?.[1] ?? []);
}

/** A stack starts with the message, which may have lines that look like frames. */
function withoutMessage(stack: string, message: string): string {
  const start = message === "" ? -1 : stack.indexOf(message);
  const isHeader = start !== -1 && !stack.slice(0, start).includes("\n");
  return isHeader ? stack.slice(start + message.length) : stack;
}

const BASE64_FROM_MODULE_ADDRESS = new RegExp(`${MODULE_ADDRESS}([A-Za-z0-9+/=]*)`, "g");
/** Enough to contain the last line of a bundle's code, which has its script URL. */
const ADDRESS_END_CHARS = 8192;

/**
 * Replaces the bundle's `data:` URL by its short `scriptUrl`. V8 uses the script URL in stacks, but
 * programs that print stacks themselves, such as test runners, may use the `data:` URL.
 */
function withScriptUrl(stack: string, bundle: JobBundle): string {
  if (!stack.includes(MODULE_ADDRESS)) return stack;
  return stack.replace(BASE64_FROM_MODULE_ADDRESS, (address, code: string) => {
    const end = Buffer.from(code.slice(-ADDRESS_END_CHARS), "base64").toString("latin1");
    return end.includes(scriptMark(bundle)) ? scriptUrl(bundle) : address;
  });
}

/** Maps a call in the bundle to its source location. */
function inBundle(call: string, bundle: JobBundle): SourceLocation | undefined {
  const mark = scriptMark(bundle);
  const start = call.indexOf(`${mark}:`);
  if (start === -1) return undefined;
  const position = POSITION.exec(call.slice(start + mark.length));
  if (position === null) return undefined;
  return sourcesOf(bundle).locate(Number(position[1]), Number(position[2]));
}

/** The source location of a call that was already mapped, for example by `--enable-source-maps`. */
function inSource(call: string, bundle: JobBundle): SourceLocation | undefined {
  const match = FILE_AND_POSITION.exec(placeOf(call));
  if (match === null) return undefined;
  const file = toPath(match[1]!);
  if (file === undefined || sourcesOf(bundle).textOf(file) === undefined) return undefined;
  return { file, line: Number(match[2]), column: Number(match[3]) };
}

/** The place of a call: `file:///job.ts:1:2` for `map (file:///job.ts:1:2)`. */
function placeOf(call: string): string {
  return /\(([^()]*)\)$/.exec(call)?.[1] ?? call;
}

function toPath(address: string): string | undefined {
  if (!address.startsWith("file:")) return address;
  try {
    return fileURLToPath(address);
  } catch {
    return undefined;
  }
}

/** The function of a call: `map` for `map (file:///...)`; empty if the call has only a URL. */
function nameOf(call: string): string {
  const end = call.search(/ \((?:file:|eval at |\/|[a-z]:[\\/])/i);
  if (end === -1) return call.startsWith("async ") ? "async" : "";
  const name = call.slice(0, Math.min(end, NAME_CHARS_MAX));
  // esbuild uses the path as the name of a CommonJS module's body.
  if (name.includes("/")) return "";
  // V8 may call a job's map function `map` or `Object.map`, depending on the caller.
  return name.replace(/^(async )?(?:Object|Module)\./, "$1");
}
