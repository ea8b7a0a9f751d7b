/**
 * Finds out where the records of a JSON file are, from the beginning of the file: one on each line
 * (NDJSON), in an array, in an array that an object holds, or one after the other on any number of
 * lines.
 *
 * What always holds: a file with a JSON value on its first line, and another one after it, is
 * NDJSON, whatever these values are.
 */

import { parseExactly } from "./exact-integers.ts";
import type { AfterFirstLine } from "./first-line.ts";
import type { RecordPlace } from "./record-lines.ts";

/** Where the records of a file are. */
export type JsonLayout = "lines" | RecordPlace;

/** Common property names for an array of records, as in `{"data": [...], "total": 5}`. */
const ARRAY_NAMES: ReadonlySet<string> = new Set(
  (
    "collection content data docs documents elements entries features hits items list objects " +
    "records result results rows value values"
  ).split(" "),
);
/**
 * Names of metadata properties beside a list, such as `total` in `{"data": [...], "total": 5}`. An
 * order with `{"customer": "Anna", "items": [...]}` has other properties, so it is a record itself.
 */
const ABOUT_LIST = new RegExp(
  "count|total|num|page|next|prev|offset|limit|size|start|cursor|token|more|link|href|url|self|" +
    "meta|info|header|status|code|success|^ok$|error|warning|message|took|timed|timestamp|elapsed|" +
    "version|kind|etag|context|schema|quota|shards|query|request|generated|licen[cs]e",
  "i",
);
/** An id property. Records have one; objects that only wrap records do not. */
const IDENTITY = /^(_?id|key|uuid|guid)$/i;
/** How many objects may be around an array: `{"response": {"docs": [...]}}` has two. */
const OBJECTS_MAX = 3;

/** White space, a byte order mark, and the separator of JSON text sequences (RFC 7464). */
// biome-ignore lint/suspicious/noControlCharactersInRegex: it matches the separator.
const START = /^[\s\x1e\ufeff]*/;
/** For a file that is one object: the arrays in it that may hold the records. */
export interface ArrayChoice {
  readonly arrays: readonly (readonly string[])[];
}

/**
 * Finds out where the records are in a file that begins with `text`. Returns an `ArrayChoice` if
 * only the user can know. A file that can be read in both ways is NDJSON if `isNamedAsLines` is
 * true.
 */
export function layoutOf(
  text: string,
  after: AfterFirstLine,
  isNamedAsLines: boolean,
): JsonLayout | ArrayChoice {
  const start = START.exec(text)![0];
  const first = text.charAt(start.length);
  if (start.includes("\x1e")) return { each: "value" };
  if (after === "value" || (first !== "[" && first !== "{")) return "lines";
  const isOneLine = after === "nothing";
  const value = firstValue(text, start.length);
  // Objects with nothing between them, as Firehose writes them.
  const isJoined =
    first === "{" && value?.end !== undefined && /^\s*\{/.test(text.slice(value.end));
  if (isJoined) return { each: "value" };
  if (isOneLine && isNamedAsLines) return "lines";
  if (value === undefined) return isOneLine || hasWholeLine(text) ? "lines" : placeByStart(first);
  if (Array.isArray(value.value)) {
    // A line may be a tuple, as in `["a", 1]`. So an array on the only line of a file is one
    // record, unless it holds objects or is empty.
    const isRecord = isOneLine && value.value.length > 0 && !isObject(value.value[0]);
    return isRecord ? "lines" : { each: "element", array: [] };
  }
  // One object on one line is a record of NDJSON, even if it holds others.
  if (isOneLine) return "lines";
  const hasMore = value.end !== undefined && text.slice(value.end).replace(START, "") !== "";
  const arrays = hasMore || hasIdentity(value.value) ? [] : arraysIn(value.value, []);
  const [array] = arrays;
  if (array === undefined) return { each: "value" };
  if (arrays.length === 1 && isWrapper(value.value as object, array)) {
    return { each: "element", array };
  }
  return { arrays };
}

/**
 * For a file that is one object on one line: the array in it that probably contains the records, as
 * in the answers of many services. The file is still read as one record.
 */
export function heldArray(text: string): readonly string[] | undefined {
  const value = firstValue(text, START.exec(text)![0].length)?.value;
  if (!isObject(value) || hasIdentity(value)) return undefined;
  const [array, ...others] = arraysIn(value, []);
  return array !== undefined && others.length === 0 && isWrapper(value, array) ? array : undefined;
}

/** Whether an object only wraps the records in this array, and is not a record itself. */
function isWrapper(value: object, array: readonly string[]): boolean {
  const others = Object.keys(value).filter((name) => name !== array[0]);
  const name = array.at(-1)!;
  // In GeoJSON, `features` always names the array of records.
  if (others.length === 0 || name === "features") return true;
  return ARRAY_NAMES.has(name) && others.every((other) => ABOUT_LIST.test(other));
}

/** Returns the paths of the arrays that may contain the records, if the text is an object. */
export function arraysOf(text: string): readonly (readonly string[])[] {
  const start = START.exec(text)![0].length;
  return arraysIn(firstValue(text, start)?.value, []);
}

function placeByStart(first: string): RecordPlace {
  return first === "[" ? { each: "element", array: [] } : { each: "value" };
}

/** Whether the second line is an object or an array: then the first line is a broken record. */
function hasWholeLine(text: string): boolean {
  const [, second = ""] = text.split(/[\n\r]+/, 2);
  try {
    return typeof parseExactly(second, Number, true) === "object";
  } catch {
    return false;
  }
}

/** Returns the paths of all arrays of objects that are not inside another array. */
function arraysIn(value: unknown, path: readonly string[]): (readonly string[])[] {
  if (!isObject(value) || path.length === OBJECTS_MAX) return [];
  const found: (readonly string[])[] = [];
  const empty: (readonly string[])[] = [];
  for (const [name, inner] of Object.entries(value)) {
    const at = [...path, name];
    if (!Array.isArray(inner)) found.push(...arraysIn(inner, at));
    else if (isObject(inner[0])) found.push(at);
    else if (inner.length === 0 && ARRAY_NAMES.has(name)) empty.push(at);
  }
  return found.length > 0 ? found : empty.slice(0, 1);
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function hasIdentity(value: unknown): boolean {
  return isObject(value) && Object.keys(value).some((name) => IDENTITY.test(name));
}

/** The parts of a JSON text that matter for its structure; the last one may be cut. */
const TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{},]|[^\s"[\]{},]+/gy;
const SPACES = /[\s:]*/y;

/**
 * Parses the first JSON value of a text. If the text ends within the value, the result has only the
 * part before that, and `end` is undefined. Returns undefined if the text is not JSON.
 */
function firstValue(
  text: string,
  start: number,
): { readonly value: unknown; readonly end: number | undefined } | undefined {
  const closing: string[] = [];
  // Up to here, the text becomes valid JSON if all open brackets are closed.
  let validTo = start;
  for (let at = start; ;) {
    SPACES.lastIndex = at;
    SPACES.exec(text);
    TOKEN.lastIndex = SPACES.lastIndex;
    const token = TOKEN.exec(text)?.[0];
    if (token === undefined) break;
    at = TOKEN.lastIndex;
    if (token === "[" || token === "{") closing.push(token === "[" ? "]" : "}");
    else if (token === "]" || token === "}") {
      if (closing.pop() !== token) return undefined;
    } else if (token !== ",") continue;
    validTo = token === "," ? at - 1 : at;
    if (closing.length === 0) return parsed(text.slice(start, at), at);
  }
  return parsed(text.slice(start, validTo) + closing.reverse().join(""), undefined);
}

function parsed(text: string, end: number | undefined): ReturnType<typeof firstValue> {
  try {
    return { value: parseExactly(text, Number, true), end };
  } catch {
    return undefined;
  }
}
