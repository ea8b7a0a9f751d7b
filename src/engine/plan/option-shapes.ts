/**
 * Checks the names and types of the options of `run()`, for programs that no TypeScript compiler
 * has checked. `options.ts` checks the bounds.
 */

import { SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import type { RunOptions } from "./options.ts";

/** The type of an option: its description for messages, and its check. */
interface Kind {
  readonly words: string;
  readonly includes: (value: unknown) => boolean;
}

const TEXT: Kind = { words: "a string", includes: (value) => typeof value === "string" };
const TEXTS: Kind = {
  words: 'an array of strings, such as ["logs/*.txt"]',
  includes: (value) => Array.isArray(value) && value.every(TEXT.includes),
};
const FLAG: Kind = { words: "true or false", includes: (value) => typeof value === "boolean" };
const OBJECT: Kind = {
  words: "an object",
  includes: (value) => typeof value === "object" && value !== null,
};
const FUNCTION: Kind = { words: "a function", includes: (value) => typeof value === "function" };
const SIGNAL: Kind = {
  words: "an AbortSignal",
  includes: (value) => value instanceof AbortSignal,
};
/** Checked in `options.ts`, with its bounds. */
const NUMBER: Kind = { words: "a number", includes: () => true };

const KINDS: Readonly<Record<keyof RunOptions, Kind>> = {
  inputs: TEXTS,
  output: TEXT,
  partitions: NUMBER,
  slots: NUMBER,
  memoryBytes: NUMBER,
  splitBytes: NUMBER,
  mapTasks: NUMBER,
  params: OBJECT,
  skipBadRecords: NUMBER,
  overwrite: FLAG,
  oneFile: FLAG,
  inline: FLAG,
  taskTimeoutMs: NUMBER,
  maxAttempts: NUMBER,
  audit: NUMBER,
  workDirectory: TEXT,
  signal: SIGNAL,
  onEvent: FUNCTION,
  cwd: TEXT,
};

const NEEDED: readonly string[] = ["output"];

/** @throws SheafError `USAGE` for an unknown option, and for an option of the wrong type. */
export function checkShapes(options: unknown): asserts options is RunOptions {
  if (typeof options !== "object" || options === null) {
    throw new SheafError("USAGE", "run() takes options, such as { inputs, output }.");
  }
  for (const name of Object.keys(options)) if (!Object.hasOwn(KINDS, name)) throw unknown(name);
  for (const [name, kind] of Object.entries(KINDS)) {
    const value = (options as Record<string, unknown>)[name];
    if (kind.includes(value) || (value === undefined && !NEEDED.includes(name))) continue;
    throw new SheafError("USAGE", `${name} is ${show(value)}; it must be ${kind.words}.`);
  }
}

function unknown(name: string): SheafError {
  const names = Object.keys(KINDS);
  const suggestion = nearest(name, names);
  const advice =
    suggestion === undefined
      ? `Its options are ${names.join(", ")}.`
      : `Did you mean "${suggestion}"?`;
  return new SheafError("USAGE", `run() has no option "${name}". ${advice}`);
}
