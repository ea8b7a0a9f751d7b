import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Variables } from "./hadoop-site.ts";
import { hdfsEnvironment, readSettings } from "./hdfs-settings.ts";
import { parseHdfsUrl } from "./hdfs-url.ts";

const ROOT = mkdtempSync(join(tmpdir(), "sheaf-site-"));
afterAll(() => rmSync(ROOT, { recursive: true }));

/** The variables for a folder with these files. */
function withFiles(files: Readonly<Record<string, string | Buffer>>): Variables {
  const folder = mkdtempSync(join(ROOT, "conf-"));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return { HADOOP_CONF_DIR: folder, HADOOP_USER_NAME: "ann" };
}

function withSite(properties: Variables): Variables {
  const entries = Object.entries(properties).map(
    ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`,
  );
  return withFiles({ "core-site.xml": `<configuration>${entries.join("\n")}</configuration>` });
}

const settingsOf = (url: string, env: Variables) => readSettings(parseHdfsUrl(url), env);

const ONE = { "fs.defaultFS": "hdfs://nn:9000", "dfs.namenode.http-address": "web:50070" };
const TWO = {
  "fs.defaultFS": "hdfs://prod",
  "dfs.ha.namenodes.prod": "a, b",
  "dfs.namenode.rpc-address.prod.a": "one:8020",
  "dfs.namenode.http-address.prod.a": "0.0.0.0:1",
  "dfs.namenode.rpc-address.prod.b": "two:8020",
  "dfs.namenode.https-address.prod.b": "two:2",
};

test.each([
  ["hdfs://nn:8020/", {}, "http://nn:9870"],
  ["swebhdfs://nn/", {}, "https://nn:9871"],
  ["webhdfs://nn:14000/", ONE, "http://nn:14000"],
  ["hdfs:///", ONE, "http://web:50070"],
  ["hdfs://other/", ONE, "http://other:50070"],
  ["hdfs:///", TWO, "http://one:1,http://two:9870"],
  ["hdfs://one/", TWO, "http://one:1"],
  ["swebhdfs://prod/", TWO, "https://one:9871,https://two:2"],
  ["hdfs://prod/", { ...TWO, "dfs.http.policy": "HTTPS_ONLY" }, "https://one:9871,https://two:2"],
])("readSettings finds the NameNodes of %s (%#)", (url, site, expected) => {
  expect(settingsOf(url, withSite(site)).nameNodes.join()).toBe(expected);
});

test("readSettings prefers SHEAF_HDFS_URL for hdfs://, and only there", () => {
  const env = { ...withSite(ONE), SHEAF_HDFS_URL: "http://a:1/, https://b/gateway/webhdfs/v1" };
  expect(settingsOf("hdfs:///", env).nameNodes).toEqual(["http://a:1", "https://b/gateway"]);
  expect(settingsOf("webhdfs://c:2/", env).nameNodes).toEqual(["http://c:2"]);
});

test("readSettings follows includes, references and final values, and skips comments", () => {
  const env = withFiles({
    "core-site.xml": `<?xml version="1.0"?><configuration xmlns:xi="http://www.w3.org/2001/XInclude">
      <xi:include href="more.xml"/>
      <property><name>fs.defaultFS</name><value> hdfs://\${host} </value><final>true</final></property>
      <!-- <property><name>dfs.http.policy</name><value>HTTPS_ONLY</value></property> -->
      </configuration>`,
    "more.xml": `<configuration><property name="host" value="\${env.NONE:-nn}"/></configuration>`,
    "hdfs-site.xml":
      '<configuration><property name="fs.defaultFS" value="hdfs://x"/></configuration>',
  });
  expect(settingsOf("hdfs:///", env).nameNodes).toEqual(["http://nn:9870"]);
});

test("readSettings takes no inherited property for a variable", () => {
  const env = withSite({ "fs.defaultFS": `hdfs://\${env.constructor:-nn}` });
  expect(settingsOf("hdfs:///", env).nameNodes).toEqual(["http://nn:9870"]);
});

test.each([
  ["077", 0o077],
  ["u=rwx,g=rx,o=", 0o027],
])("readSettings reads the umask %s", (text, umask) => {
  expect(settingsOf("hdfs://nn/", withSite({ "fs.permissions.umask-mode": text })).umask).toBe(
    umask,
  );
});

test.each([
  [{}, "the default file system is s3a://lake"],
  [{ HADOOP_CONF_DIR: join(ROOT, "none") }, "there is no such folder"],
  [{ SHEAF_HDFS_URL: "namenode:9870" }, "SHEAF_HDFS_URL is not valid"],
  [{ SHEAF_HDFS_URL: "http://nn", SHEAF_HDFS_TRIES: "0" }, "from 1 to 100"],
  [{ SHEAF_HDFS_URL: "http://nn", SHEAF_HDFS_TIMEOUT: "soon" }, "such as 30s"],
])("readSettings says what is wrong (%#)", (variables, words) => {
  const env = { ...withSite({ "fs.defaultFS": "s3a://lake" }), ...variables };
  expect(() => settingsOf("hdfs:///", env)).toThrow(words);
});

test("hdfsEnvironment gives the same settings without the files, and has no secrets", () => {
  const env = withSite({ ...TWO, "fs.s3a.secret.key": "secret" });
  const sent = hdfsEnvironment({ ...env, SHEAF_HDFS_TOKEN: "secret" });
  expect(JSON.stringify(sent)).not.toContain("secret");
  expect(settingsOf("hdfs:///", sent)).toEqual(settingsOf("hdfs:///", env));
});

test("readSettings takes the token of its cluster from a file, and refuses a short file", () => {
  const field = (text: string) => Buffer.from(String.fromCharCode(text.length) + text);
  const token = (kind: string, service: string) =>
    Buffer.concat(["id", "password", kind, service].map(field));
  const tokens = [
    token("YARN_AM_RM_TOKEN", "ha-hdfs:prod"),
    token("HDFS_DELEGATION_TOKEN", "other:8020"),
    token("HDFS_DELEGATION_TOKEN", "ha-hdfs:prod"),
  ];
  const file = Buffer.concat([
    Buffer.from("HDTS\0\x03"),
    ...tokens.flatMap((each) => [field("a"), each]),
  ]);
  const { HADOOP_CONF_DIR: folder } = withFiles({ whole: file, short: file.subarray(0, -1) });
  const env = (name: string) => ({
    ...withSite(TWO),
    HADOOP_TOKEN_FILE_LOCATION: join(folder!, name),
  });
  expect(settingsOf("hdfs:///", env("whole")).token).toBe(tokens[2]!.toString("base64url"));
  expect(settingsOf("hdfs://third/", env("whole")).token).toBeUndefined();
  expect(() => settingsOf("hdfs:///", env("short"))).toThrow("it ends too early");
});
