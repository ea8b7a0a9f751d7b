import { homedir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { cacheFolder, stateFolder } from "./user-folders.ts";

describe("stateFolder", () => {
  it("is the folder that each system has for the state of programs", () => {
    const env = { HOME: "/home/ada", LOCALAPPDATA: "/local" };
    expect(stateFolder(env, "linux")).toBe("/home/ada/.local/state/sheaf");
    expect(stateFolder(env, "darwin")).toBe("/home/ada/Library/Application Support/sheaf");
    expect(stateFolder(env, "win32")).toBe(join("/local", "sheaf"));
    expect(stateFolder({}, "linux")).toBe(join(homedir(), ".local/state/sheaf"));
  });

  it("follows XDG_STATE_HOME, if that is absolute", () => {
    expect(stateFolder({ HOME: "/h", XDG_STATE_HOME: "/state" }, "linux")).toBe("/state/sheaf");
    expect(stateFolder({ HOME: "/h", XDG_STATE_HOME: "state" }, "linux")).toBe(
      "/h/.local/state/sheaf",
    );
  });
});

it("cacheFolder is the folder that each system has for caches", () => {
  const env = { HOME: "/h", LOCALAPPDATA: "/local" };
  expect(cacheFolder(env, "linux")).toBe("/h/.cache/sheaf");
  expect(cacheFolder({ ...env, XDG_CACHE_HOME: "/cache" }, "linux")).toBe("/cache/sheaf");
  expect(cacheFolder(env, "darwin")).toBe("/h/Library/Caches/sheaf");
  expect(cacheFolder(env, "win32")).toBe(join("/local", "sheaf", "cache"));
});
