/** The parts of a URL. One that the standard would leave as it is needs no `URL` object. */

const KEPT = String.raw`\w\-.~!$&()*+,;=:@%`;
/** It has a domain in lower case, and no port, user, dot segment or character that is escaped. */
const PLAIN = new RegExp(
  String.raw`^https?://(?:(?!xn--)[a-z\d-]+\.)*(?!xn--)[a-z][a-z\d-]*` +
    String.raw`(?:/(?!\.|%2[eE])[${KEPT}]*)*(?:\?[${KEPT}/?]*)?(?:#[${KEPT}/?]*)?$`,
);
const PLAIN_CHARS_MAX = 2048;

export const URL_PARTS = /^(protocol|origin|host|hostname|port|pathname|search|hash|href)$/;
type Part = "protocol" | "origin" | "host" | "hostname" | "port" | "pathname" | "search" | "hash";

/** The latest URL, since a function mostly reads several of its parts. */
let latest: readonly [given: string, base: string | undefined] | undefined;
/** The same with its base. */
let text = "";
let parsed: URL | undefined;
/** Where the parts of a plain one begin. */
let [host, path, query, fragment] = [0, 0, 0, 0];
let parameters: string | URLSearchParams | undefined;

function read(given: string, base: string | undefined): void {
  if (latest !== undefined && given === latest[0] && base === latest[1]) return;
  // An object may give another text each time.
  const areTexts = typeof given === "string" && (base === undefined || typeof base === "string");
  const whole = !areTexts ? "" : base === undefined ? given : withOrigin(given, base);
  const isPlain = whole.length <= PLAIN_CHARS_MAX && PLAIN.test(whole);
  parsed = isPlain ? undefined : new URL(given, base);
  latest = areTexts ? [given, base] : undefined;
  text = whole;
  parameters = undefined;
  if (!isPlain) return;
  host = text.charCodeAt(4) === 0x3a ? 7 : 8;
  fragment = indexBefore("#", host, text.length);
  query = indexBefore("?", host, fragment);
  path = indexBefore("/", host, query);
}

/** "" unless these are the path of a request, and an origin alone. */
function withOrigin(target: string, base: string): string {
  if (!/^\/(?!\/)/.test(target) || !/^\w+:\/\/[a-z\d.-]+\/?$/.test(base)) return "";
  return base.endsWith("/") ? base + target.slice(1) : base + target;
}

function indexBefore(sign: string, start: number, end: number): number {
  const at = text.indexOf(sign, start);
  return at < 0 || at > end ? end : at;
}

/** `new URL(given, base)[part]` */
export function urlPart(given: string, part: Part | "href", base?: string): string {
  read(given, base);
  if (parsed !== undefined) return parsed[part];
  switch (part) {
    case "protocol":
      return host === 7 ? "http:" : "https:";
    case "origin":
      return text.slice(0, path);
    case "host":
    case "hostname":
      return text.slice(host, path);
    case "port":
      return "";
    case "pathname":
      return text.slice(path, query) || "/";
    case "search":
      return fragment - query > 1 ? text.slice(query, fragment) : "";
    case "hash":
      return text.length - fragment > 1 ? text.slice(fragment) : "";
    default:
      return path < query ? text : `${text.slice(0, path)}/${text.slice(path)}`;
  }
}

/** `new URL(given, base).searchParams.get(name)` */
export function urlParameter(given: string, name: string, base?: string): string | null {
  read(given, base);
  parameters ??= parsed?.searchParams ?? parsedQuery(text.slice(query, fragment));
  return queryParameter(parameters, name);
}

/** A plain query is ASCII, and only its values may have something to decode. */
const NOT_PLAIN = /(?:^|&)[^&=%+]*[%+]|[\u0080-\uffff]/;

/** `new URLSearchParams(given)`, or a plain query itself. */
export function parsedQuery(given: string): string | URLSearchParams {
  return typeof given === "string" && !NOT_PLAIN.test(given) ? given : new URLSearchParams(given);
}

/** The method `get` of what `parsedQuery` gives. */
export function queryParameter(given: string | URLSearchParams, name: string): string | null {
  if (typeof given !== "string") return given.get(name);
  if (typeof name !== "string") return new URLSearchParams(given).get(name);
  if (name.includes("=")) return null;
  for (let start = Number(given[0] === "?"), end = 0; start < given.length; start = end + 1) {
    end = given.indexOf("&", start);
    if (end < 0) end = given.length;
    const sign = start + name.length;
    const fits = end > start && (sign === end || (sign < end && given[sign] === "="));
    if (fits && given.startsWith(name, start)) return decoded(given.slice(sign + 1, end));
  }
  return null;
}

function decoded(value: string): string {
  const spaced = value.includes("+") ? value.replaceAll("+", " ") : value;
  try {
    return spaced.includes("%") ? decodeURIComponent(spaced) : spaced;
  } catch {
    // A query may have a lone "%", or bytes that are no UTF-8.
    return new URLSearchParams(`a=${value}`).get("a")!;
  }
}
