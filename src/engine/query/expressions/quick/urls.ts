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
let latest = "http://localhost";
let parsed: URL | undefined;
/** Where the parts of a plain one begin. */
let [host, path, query, fragment] = [7, 16, 16, 16];

function read(text: string): void {
  if (text === latest) return;
  const isPlain = typeof text === "string" && text.length <= PLAIN_CHARS_MAX && PLAIN.test(text);
  parsed = isPlain ? undefined : new URL(text);
  // An object may give another text each time.
  latest = typeof text === "string" ? text : parsed!.href;
  if (!isPlain) return;
  host = text.charCodeAt(4) === 0x3a ? 7 : 8;
  fragment = indexBefore(text, "#", host, text.length);
  query = indexBefore(text, "?", host, fragment);
  path = indexBefore(text, "/", host, query);
}

function indexBefore(text: string, sign: string, start: number, end: number): number {
  const at = text.indexOf(sign, start);
  return at < 0 || at > end ? end : at;
}

/** `new URL(text)[part]` */
export function urlPart(text: string, part: Part | "href"): string {
  read(text);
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

/** `new URL(text).searchParams.get(name)` */
export function urlParameter(text: string, name: string): string | null {
  read(text);
  const isPlain =
    parsed === undefined &&
    typeof name === "string" &&
    indexBefore(text, "%", query, fragment) === fragment &&
    indexBefore(text, "+", query, fragment) === fragment;
  if (!isPlain) return (parsed ?? new URL(text)).searchParams.get(name);
  for (let start = query + 1, end = 0; start < fragment; start = end + 1) {
    end = indexBefore(text, "&", start, fragment);
    const sign = indexBefore(text, "=", start, end);
    if (end > start && sign - start === name.length && text.startsWith(name, start))
      return text.slice(sign + 1, end);
  }
  return null;
}
