import { expect, test } from "vitest";
import { typedInput } from "./typed-input.ts";

test("typedInput: a web address is refused, with a command that reads it", () => {
  expect(() => typedInput("ftp://example.org/it's.csv?a=1&b=2")).toThrow(
    "curl -fL 'ftp://example.org/it%27s.csv?a=1&b=2' | sheaf run JOB - -o DIR",
  );
});

test("typedInput: a backslash is a separator on Windows, and part of a glob elsewhere", () => {
  const typed = ["logs\\*.gz", "C:\\logs\\2024\\", "logs/*.gz", "s3://logs/a\\*b"];
  expect(typed.map((input) => typedInput(input, "win32"))).toEqual([
    ...["logs/*.gz", "C:/logs/2024/", "logs/*.gz", "s3://logs/a\\*b"],
  ]);
  expect(typed.map((input) => typedInput(input, "linux"))).toEqual(typed);
});
