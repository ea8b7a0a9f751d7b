import { expect, test } from "vitest";
import { folderBeside } from "./one-file/folder-beside.ts";
import { streamFileName } from "./one-file/standard-output.ts";
import { outputError } from "./output-error.ts";
import { runWriteError } from "./run-error.ts";

test("a cluster that cannot write the file for standard output says what the file is for", () => {
  const refused = Object.assign(new Error("EROFS"), { code: "EROFS" });
  const messageFor = (name: string) =>
    outputError("make", folderBeside(`/job/${name}`), refused).message;
  expect(messageFor(streamFileName("12ab"))).toContain("for standard output");
  expect(messageFor("a.csv")).toContain("Check the folder");
});

test("a spill that lacks a file descriptor names the limit, not the folder's permissions", () => {
  const refused = Object.assign(new Error("EMFILE"), { code: "EMFILE" });
  expect(runWriteError("/work/values-0", refused).message).toMatch(/ulimit -n.*--memory\.$/);
});
