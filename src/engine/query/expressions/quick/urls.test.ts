import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { lifted } from "../../../../../test/support/lifted.ts";
import { functionOf } from "../compile.ts";
import { has } from "../walk.ts";
import { parsedQuery, queryParameter, urlParameter, urlPart } from "./urls.ts";

const PARTS = [
  "protocol",
  "origin",
  "host",
  "hostname",
  "port",
  "pathname",
  "search",
  "hash",
  "href",
] as const;
const BASES = ["http://a", "https://a.b/", "http://a/b/", "http://1", "no URL"];
const joined = (...all: string[]) =>
  fc.array(fc.constantFrom(...all), { maxLength: 6 }).map((it) => it.join(""));
const ODD = [..."AZ\\ \t'\"^|`{<é[_~:@+%", "%2e", "%2E", "%41", "xn--", "0x1", ":80", ":443"];
const mostly = (...usual: string[]) =>
  fc.oneof({ arbitrary: joined(...usual), weight: 4 }, joined(...usual, ...ODD));
const url = fc
  .tuple(
    fc.constantFrom(
      "http://",
      "https://",
      "https://a.",
      "HTTP://",
      "ftp://",
      "http:/",
      "/",
      "/",
      "",
    ),
    mostly("a", "b-", "c.", "d1", "1", "."),
    mostly("/a", "/", "/b", "b.", ".", ";"),
    mostly("?a=1", "?", "&", "&b", "a", "=", "/"),
    mostly("", "#", "#a=2", "?"),
  )
  .map((it) => it.join(""));

function outcomeOf(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    return String(error);
  }
}

test("the parts and the parameters are those of a URL object", async () => {
  await fc.assert(
    fc.property(fc.noBias(url), fc.constantFrom(undefined, undefined, ...BASES), (text, base) => {
      const names = ["a", "b", "", "?a", "a=1", "A"];
      const own = () => [
        PARTS.map((it) => urlPart(text, it, base)),
        names.map((it) => urlParameter(text, it, base)),
      ];
      const standard = () => {
        const whole = new URL(text, base);
        return [PARTS.map((it) => whole[it]), names.map((it) => whole.searchParams.get(it))];
      };
      expect(outcomeOf(own)).toEqual(outcomeOf(standard));
    }),
    { numRuns: 20_000 },
  );
});

test("the parameters of a query are those of URLSearchParams", async () => {
  const names = fc.constantFrom("a", "b", "", "?a", "a=1", "a&b", "é");
  await fc.assert(
    fc.property(mostly("a=1", "?", "&", "&b", "a", "=", "#"), names, (text, name) => {
      expect(queryParameter(parsedQuery(text), name)).toBe(new URLSearchParams(text).get(name));
    }),
    { numRuns: 5000 },
  );
});

test("values are decoded as URLSearchParams does", async () => {
  const escapes = "+ %20 %2B %26 %C3%A9 %C3 %A9 %F0%9F%98%80 %ED%A0%80 %EF%BB%BF %00 %4 % 1 =";
  await fc.assert(
    fc.property(joined(...escapes.split(" "), "&a=", "&b"), (value) => {
      const text = `b=1&a=${value}`;
      expect(queryParameter(parsedQuery(text), "a")).toBe(new URLSearchParams(text).get("a"));
    }),
    { numRuns: 5000 },
  );
  expect(parsedQuery("q=a+b%20c&page=2")).toBeTypeOf("string");
});

test("a plain URL needs no object", () => {
  using made = vi.spyOn(globalThis, "URL");
  const text = "https://example.com/a/b.html?c=1&d=2#e";
  expect([urlPart(text, "pathname"), urlParameter(text, "d")]).toEqual(["/a/b.html", "2"]);
  expect(urlParameter("/a?b=1", "b", "http://localhost")).toBe("1");
  expect(made).not.toHaveBeenCalled();
});

test.each([
  ["const { host, searchParams } = new URL(r.s); return [host, searchParams.has('a')];", false],
  ["const u = new URL(r.s); return r.n > 1 ? u.pathname : 0;", false],
  ["const q = new URLSearchParams(r.s?.split('?')[1]); return [q.get('a'), q.has('b')];", false],
  ["const q = new URLSearchParams(r.s); q.set('a', 3); return q.get('a');", true],
  ["new URL(r.s); return 1;", false],
  ["const u = new URL(r.s); return [u.username, u.host, u.toString()];", false],
  ["return new URL('/c', r.s).href;", false],
  ["const u = new URL(r.s); u.pathname = '/c'; return u.pathname;", true],
  ["const u = new URL(r.s); u.searchParams.delete('a'); return u.search;", true],
  ["const u = new URL(r.s), all = u.searchParams; all.set('a', 3); return all.get('a');", true],
])("%s", async (body, isOpaque) => {
  const { e, functions } = await lifted("", `(r) => { ${body} }`);
  const f = functions[0] as (record: unknown) => unknown;
  expect(has(e, "opaque")).toBe(isOpaque);
  for (const s of isOpaque ? [] : ["https://example.com/b?a=1", "no URL", undefined])
    expect(outcomeOf(() => functionOf(e)({ s, n: 0 }))).toEqual(outcomeOf(() => f({ s, n: 0 })));
});
