import { expect, test } from "vitest";
import { readSettings } from "./s3-settings.ts";

test("readSettings: the number of tries and the timeout come from the environment, within limits", () => {
  expect(readSettings({})).toMatchObject({ policy: { triesMax: 10 }, stallMs: 30_000 });
  const env = { AWS_MAX_ATTEMPTS: "3", SHEAF_S3_TIMEOUT: "2m" };
  expect(readSettings(env)).toMatchObject({ policy: { triesMax: 3 }, stallMs: 120_000 });
  for (const AWS_MAX_ATTEMPTS of ["0", "101", "1.5", "many", ""]) {
    expect(() => readSettings({ AWS_MAX_ATTEMPTS })).toThrow("an integer from 1 to 100");
  }
  expect(() => readSettings({ SHEAF_S3_TIMEOUT: "30" })).toThrow("a duration such as 30s");
});
