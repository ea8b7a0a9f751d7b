import { expect, test } from "vitest";
import { jobEnvironment } from "./job-environment.ts";

test("jobEnvironment: a job sees the node's variables for S3, and no secrets", () => {
  const toReachS3 = {
    AWS_CA_BUNDLE: "/ca.pem",
    NODE_EXTRA_CA_CERTS: "/extra.pem",
    SHEAF_S3_ADDRESSING_STYLE: "virtual",
    SHEAF_S3_TIMEOUT: "5s",
  };
  const own = { ...toReachS3, SHEAF_TOKEN: "secret", TZ: "UTC" };
  expect(jobEnvironment({ TZ: "CET" }, own)).toEqual({ ...toReachS3, TZ: "CET" });
});

test("jobEnvironment: on Windows, uses the names that Node needs, whatever their case is", () => {
  const own = {
    Path: "C:\\bin",
    SYSTEMROOT: "C:\\Windows",
    Temp: "C:\\t",
    Aws_Region: "north",
    Token: "",
  };
  expect(jobEnvironment({}, own, "win32")).toEqual({
    PATH: "C:\\bin",
    SystemRoot: "C:\\Windows",
    TEMP: "C:\\t",
    AWS_REGION: "north",
  });
});
