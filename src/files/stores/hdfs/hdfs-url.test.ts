import { expect, test } from "vitest";
import { hdfsUrl, isHdfsUrl, parseHdfsUrl } from "./hdfs-url.ts";

test.each([
  ["hdfs://nn:8020/a b/%20+?#", "hdfs://nn:8020/a b/%20+?#"],
  ["hdfs:///a//b/../c/", "hdfs:///a/c"],
  ["hdfs:/a", "hdfs:///a"],
  ["hdfs://service", "hdfs://service/"],
  ["swebhdfs://[::1]:9871/../..", "swebhdfs://[::1]:9871/"],
])("parseHdfsUrl reads %s as %s", (url, normal) => {
  const location = parseHdfsUrl(url);
  expect(hdfsUrl(location, location.path)).toBe(normal);
});

test.each(["hdfs://a b/c", "hdfs://nn:99999/c", "hdfs://ann:secret@nn/c"])(
  "parseHdfsUrl refuses %s, and shows no password",
  (url) => {
    expect(() => parseHdfsUrl(url)).toThrow(/^(?!.*secret).*names no valid NameNode/);
  },
);

test("isHdfsUrl is false for a local folder", () => {
  expect(["hdfs", "hdfs/a", "hdfs:a", "./hdfs://a"].filter(isHdfsUrl)).toEqual([]);
});
