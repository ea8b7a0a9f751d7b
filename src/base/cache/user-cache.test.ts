import {
  chmodSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { CACHE_BYTES_MAX, UserCache, userCache } from "./user-cache.ts";

let parent: string;
let folder: string;
let cache: UserCache;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), "sheaf-cache-"));
  folder = join(parent, "a/cache");
  cache = new UserCache(folder);
});
afterEach(() => rmSync(parent, { recursive: true }));

const write = (name: string, text: string) => cache.write(name, () => Buffer.from(text));

test("read returns what was written last, from a folder that only the user can open", () => {
  expect(cache.read("code")).toBeUndefined();
  write("code", "first");
  write("code", "second");
  expect(cache.read("code")?.toString()).toBe("second");
  expect(readdirSync(folder)).toHaveLength(1);
  expect(statSync(folder).mode & 0o777).toBe(0o700);
});

test("a file that is cut short, or has any changed byte, counts as missing", () => {
  write("code", "some bytes");
  const path = join(folder, readdirSync(folder)[0]!);
  const whole = readFileSync(path);
  for (let at = 0; at < whole.length; at++) {
    writeFileSync(path, whole.subarray(0, at));
    expect(cache.read("code")).toBeUndefined();
    writeFileSync(path, whole.with(at, whole[at]! ^ 1));
    expect(cache.read("code")).toBeUndefined();
  }
});

test("a folder that others can write is neither read nor written", () => {
  write("code", "mine");
  chmodSync(folder, 0o777);
  expect(cache.read("code")).toBeUndefined();
  write("more", "mine");
  expect(readdirSync(folder)).toHaveLength(1);
});

test("a folder that cannot be made is no error", () => {
  writeFileSync(join(parent, "a"), "");
  write("code", "lost");
  expect(cache.read("code")).toBeUndefined();
});

test("above its limit, the cache removes its oldest files, and no files of others", () => {
  const large = () => Buffer.alloc(CACHE_BYTES_MAX * 0.6);
  cache.write("old", large);
  writeFileSync(join(folder, "notes.txt"), "");
  for (const name of readdirSync(folder)) utimesSync(join(folder, name), 1, 1);
  cache.write("new", large);
  expect(readdirSync(folder).sort()).toEqual(["new.sheaf-cache", "notes.txt"]);
});

test("a file that was renewed outlasts a later one", () => {
  const large = () => Buffer.alloc(CACHE_BYTES_MAX * 0.4);
  for (const [at, name] of ["first", "second"].entries()) {
    cache.write(name, large);
    utimesSync(join(folder, `${name}.sheaf-cache`), at + 1, at + 1);
  }
  cache.renew("first");
  cache.write("third", large);
  expect(readdirSync(folder).sort()).toEqual(["first.sheaf-cache", "third.sheaf-cache"]);
});

test("SHEAF_CACHE names a folder, or turns the cache off", () => {
  userCache({ SHEAF_CACHE: folder })!.write("code", () => Buffer.from("here"));
  expect(cache.read("code")?.toString()).toBe("here");
  expect(userCache({ SHEAF_CACHE: "off" })).toBeUndefined();
});
