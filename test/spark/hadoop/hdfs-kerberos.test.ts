/**
 * Jobs on an HDFS with Kerberos and only HTTPS, with tokens that Hadoop's own tools have fetched.
 */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { delegationToken } from "../../../src/files/stores/hdfs/delegation-token.ts";
import { ClusterFolder } from "../../cluster/support/cluster-folder.ts";
import { Command } from "../../integration/support/command.ts";
import { JavaProcess, javaHome } from "./java-process.ts";
import { TestHadoop } from "./test-hadoop.ts";

const PRINCIPAL = "hdfs/localhost@EXAMPLE.COM";
const PASSWORD = "only-for-tests";

const folder = new ClusterFolder({
  "kdc/properties": "org.name=EXAMPLE\norg.domain=COM\nkdc.bind.address=localhost\n",
  "conf/log4j.properties": "",
});
const [keytab, keyStore, authority] = ["keytab", "keys.p12", "authority.pem"].map((name) =>
  folder.at(name),
) as [string, string, string];
let kdc: JavaProcess;
let hadoop: TestHadoop;

beforeAll(async () => {
  const principals = ["hdfs/localhost", "HTTP/localhost"];
  const words = [folder.at("kdc"), folder.at("kdc/properties"), keytab, ...principals];
  kdc = new JavaProcess({ folder: folder.path, name: "kdc", words: ["minikdc.MiniKdc", ...words] });
  makeCertificate();
  await kdc.said("MiniKdc Running");
  // Hadoop's tools log in with these.
  Object.assign(process.env, { KRB5PRINCIPAL: PRINCIPAL, KRB5KEYTAB: keytab });
  hadoop = await TestHadoop.start({
    javaFlags: [`-Djava.security.krb5.conf=${folder.at("kdc/krb5.conf")}`],
    core: {
      "hadoop.security.authentication": "kerberos",
      "hadoop.http.authentication.type": "kerberos",
      "hadoop.http.authentication.kerberos.principal": "HTTP/localhost@EXAMPLE.COM",
      "hadoop.http.authentication.kerberos.keytab": keytab,
      "hadoop.http.filter.initializers": "org.apache.hadoop.hdfs.web.AuthFilterInitializer",
    },
    hdfs: {
      "dfs.namenode.kerberos.principal": PRINCIPAL,
      "dfs.namenode.keytab.file": keytab,
      "dfs.datanode.kerberos.principal": PRINCIPAL,
      "dfs.datanode.keytab.file": keytab,
      "dfs.web.authentication.kerberos.principal": "HTTP/localhost@EXAMPLE.COM",
      "dfs.web.authentication.kerberos.keytab": keytab,
      "dfs.block.access.token.enable": true,
      "dfs.data.transfer.protection": "authentication",
      "dfs.http.policy": "HTTPS_ONLY",
    },
    ssl: {
      "ssl.server.keystore.location": keyStore,
      "ssl.server.keystore.type": "pkcs12",
      "ssl.server.keystore.password": PASSWORD,
      "ssl.server.keystore.keypassword": PASSWORD,
    },
  });
  await hadoop.fs("-put", folder.at("in"), "/in");
  await hadoop.tool("hdfs.tools.DelegationTokenFetcher", "--renewer", "hdfs", folder.at("token"));
});
afterAll(async () => {
  await hadoop?.[Symbol.asyncDispose]();
  await kdc?.kill();
  folder[Symbol.dispose]();
});

function makeCertificate(): void {
  const keytool = (...words: string[]) =>
    execFileSync(
      join(javaHome(), "bin/keytool"),
      [...words, "-alias", "node", "-keystore", keyStore, "-storepass", PASSWORD],
      { stdio: "pipe" },
    );
  const names = ["-dname", "CN=localhost", "-ext", "SAN=dns:localhost,ip:127.0.0.1"];
  keytool("-genkeypair", "-keyalg", "RSA", ...names);
  keytool("-exportcert", "-rfc", "-file", authority);
}

async function runWith(variables: NodeJS.ProcessEnv, store = "hdfs://") {
  const env = {
    ...process.env,
    ...hadoop.environment,
    NODE_EXTRA_CA_CERTS: authority,
    ...variables,
  };
  const words = [
    "run",
    "word-count.ts",
    `${store}/in`,
    "-o",
    `${store}/out`,
    "--overwrite",
    "-R",
    "2",
  ];
  return await new Command(folder.path, words, false, env).ended();
}

const tokenIn = (name: string) => ({ HADOOP_TOKEN_FILE_LOCATION: folder.at(name) });

test("a job reads and writes with the token of hdfs fetchdt", async () => {
  expect(await runWith(tokenIn("token"))).toMatchObject({ code: 0 });
  const expected = Buffer.from((await folder.expected()).join(""), "latin1").toString();
  expect(await hadoop.fs("-cat", "/out/part-*")).toBe(expected);
});

test("a file of tokens as protocol buffers works, and so does swebhdfs://", async () => {
  const words = ["get", "hdfs://localhost:8020", "-format", "protobuf", folder.at("buffers")];
  await hadoop.tool("security.token.DtUtilShell", ...words);
  expect(folder.read("buffers")).toMatch(/^HDTS[^\0]/);
  expect(await runWith(tokenIn("buffers"), "swebhdfs://localhost")).toMatchObject({ code: 0 });
});

test("without a token or the authority, the message says what to do", async () => {
  expect((await runWith({})).stderr).toContain("the cluster asks for Kerberos");
  const untrusted = await runWith({ ...tokenIn("token"), NODE_EXTRA_CA_CERTS: undefined });
  expect(untrusted.stderr).toContain("Set NODE_EXTRA_CA_CERTS");
});

test("SHEAF_HDFS_TOKEN works until the token is cancelled, and no message shows it", async () => {
  const token = delegationToken([], tokenIn("token"))!;
  expect(await runWith({ SHEAF_HDFS_TOKEN: token })).toMatchObject({ code: 0 });
  await hadoop.tool("hdfs.tools.DelegationTokenFetcher", "--cancel", folder.at("token"));
  const { stderr } = await runWith({ SHEAF_HDFS_TOKEN: token });
  expect(stderr).toContain("HDFS refuses the delegation token");
  expect(stderr).not.toContain(token);
});
