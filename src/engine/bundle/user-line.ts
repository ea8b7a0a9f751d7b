/** Finds the line of the user's program that has made a definition, such as a dataset. */

import { stackOf } from "../../api/defined-in.ts";
import { RECORD_EXCERPT_CHARS_MAX } from "../../base/limits.ts";
import { cut } from "../../base/wording/cut.ts";
import type { JobBundle } from "./job-bundle.ts";
import { displayPath } from "./job-name.ts";
import { sourcesOf } from "./source-map.ts";
import { userFrames } from "./stack-frames.ts";

/** Both are empty if the line is not known. */
export interface UserLine {
  /** `revenue.ts:14`. */
  readonly place: string;
  /** The text of the line, without its indentation. */
  readonly code: string;
}

/** The steps of every round ask for the same lines. */
const known = new WeakMap<object, UserLine>();

export function userLineOf(definition: object, bundle: JobBundle): UserLine {
  if (!known.has(definition)) known.set(definition, findLine(definition, bundle));
  return known.get(definition)!;
}

function findLine(definition: object, bundle: JobBundle): UserLine {
  const frames = userFrames(stackOf(definition), "", bundle);
  const location = (frames.find(({ own }) => own) ?? frames[0])?.location;
  if (location === undefined) return { place: "", code: "" };
  const { file, line } = location;
  const text =
    sourcesOf(bundle)
      .textOf(file)
      ?.split(/\r\n|[\r\n\u2028\u2029]/)[line - 1] ?? "";
  return {
    place: `${displayPath(file, bundle.cwd)}:${line}`,
    code: cut(text.trim(), RECORD_EXCERPT_CHARS_MAX),
  };
}
