/**
 * Patterns for the files in an archive: the `*.csv` of the input `export.zip/*.csv`. The names of a
 * tar archive come one by one, so each is matched alone, and not as part of a tree of folders.
 */

import { withoutRanges } from "./glob-ranges.ts";
import { isMarker } from "./hidden-names.ts";

const ARCHIVE = /^(.+?\.(?:zip|jar|wacz|tar|tar\.\w+|tgz|tzst|tbz2|txz))\/+(.+)$/is;

/** Splits an input after the name of an archive; undefined if it has none, or nothing after it. */
export function splitAtArchive(input: string): { archive: string; members: string } | undefined {
  const [, archive, members] = ARCHIVE.exec(input) ?? [];
  return archive === undefined || members === undefined ? undefined : { archive, members };
}

/**
 * Returns a function that says how many of the first parts of a name the pattern matches: all for
 * the file itself, fewer for one of its folders, -1 for none. The wildcards are those of a folder:
 * `*`, `**`, `?`, `[a-z]`, `{a,b}` and `{1..12}`. They match no hidden name, and no marker.
 */
export function memberMatcher(pattern: string): (name: string) => number {
  const glob = pattern.replace(/^(\.\/)+|\/+$/g, "").normalize("NFC");
  const expression = expressionOf(withoutRanges(glob));
  return (stored) => {
    // macOS stores names in decomposed form.
    const name = stored.normalize("NFC");
    const isSpelt = name === glob || name.startsWith(`${glob}/`);
    const parts = (isSpelt ? glob : expression?.exec(name)?.[0])?.split("/");
    if (parts === undefined) return -1;
    return parts.some((part) => isMarker(part) && !glob.includes(part)) ? -1 : parts.length;
  };
}

const TOKEN = /\\.|\*\*\/|\*+|\[[!^]?[^\]/]+\]|./gsu;
const NO_DOT = "(?!(?<![^/])\\.)";

/** Undefined if the pattern is not valid, as with an open brace. It may still be a name. */
function expressionOf(glob: string): RegExp | undefined {
  let braces = 0;
  const source = glob.replace(TOKEN, (token) => {
    if (token === "**/") return `(?:${NO_DOT}[^/]+/)*`;
    if (token[0] === "*") return `${NO_DOT}[^/]*`;
    if (token === "?") return `${NO_DOT}[^/]`;
    if (token[0] === "[" && token.length > 1) return `(?!/)${token.replace(/^\[!/, "[^")}`;
    if (token === "{") return ++braces > 0 ? "(?:" : "";
    if (token === "}" && braces > 0) return --braces >= 0 ? ")" : "";
    if (token === "," && braces > 0) return "|";
    return token.replace(/^\\(?=.)/s, "").replace(/[\\^$.*+?()[\]{}|]/, "\\$&");
  });
  try {
    return new RegExp(`^(?:${source})(?=/|$)`, "u");
  } catch {
    return undefined;
  }
}
