import { expect, test } from "vitest";
import { refuseForeignPaths } from "./foreign-path.ts";

test("refuseForeignPaths: a Windows path is refused where there is no Windows", () => {
  const theirs = ["C:\\logs\\a.txt", "c:/logs/*.gz", "C:\\\\logs/*", "\\\\server\\logs"];
  for (const path of theirs) {
    expect(() => refuseForeignPaths(["/data/in", path], "linux")).toThrow(`Cannot use ${path} on`);
    expect(() => refuseForeignPaths([path], "win32")).not.toThrow();
  }
  expect(() => refuseForeignPaths(["/data/C:", "s3://logs/a"], "darwin")).not.toThrow();
});
