import { spawnSync } from "node:child_process";
import process from "node:process";
import { expect, test } from "vitest";

const MODULE = new URL("./loading-mode.ts", import.meta.url).href;

/** Makes much garbage, and then keeps 16 MB. It prints its collections. */
function outputOf(call: string, ...flags: string[]) {
  const code = `import { enterLoadingMode } from ${JSON.stringify(MODULE)};
    ${call};
    for (let i = 0; i < 1e7; i++) globalThis.last = [i];
    globalThis.kept = Array.from({ length: 64 }, () => new Array(32_768).fill(0));
    await new Promise(setImmediate);`;
  const words = ["--trace-gc", "--trace-incremental-marking", ...flags, "--input-type=module"];
  return spawnSync(process.execPath, [...words, "-e", code], { encoding: "utf8" });
}

test.skipIf(process.platform === "win32")(
  "a thread that is loading has no major collection",
  () => {
    const major = /Mark-Compact|IncrementalMarking\] Start/;
    expect(outputOf("").stdout).toMatch(major);
    expect(outputOf("enterLoadingMode()")).toMatchObject({
      status: 0,
      stdout: expect.not.stringMatching(major),
      stderr: "",
    });
  },
);

test("the mode ends without an error, also after a collection", () => {
  const call = `const later = globalThis.setTimeout;
    globalThis.setTimeout = (end) => {
      later(() => { gc(); end(); console.error("ended"); });
      return { unref() {} };
    };
    enterLoadingMode()`;
  const stderr = process.platform === "win32" ? "" : "ended\n";
  expect(outputOf(call, "--expose-gc")).toMatchObject({ status: 0, stderr });
});

test.each([["--no-experimental-ffi"], ["--permission", "--allow-fs-read=*"]])(
  "nothing happens with %s",
  (...flags) => {
    expect(outputOf("enterLoadingMode()", ...flags)).toMatchObject({ status: 0, stderr: "" });
  },
);
