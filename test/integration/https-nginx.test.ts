/** Jobs read from nginx on loopback, over HTTPS. Without nginx, these tests are skipped. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { userInfo } from "node:os";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { makeCertificateFolder } from "../../src/cluster/rpc/certificates/certificate-folder.ts";
import { parseHostName } from "../../src/cluster/rpc/certificates/host-name.ts";
import { freePorts } from "../cluster/support/cluster-processes.ts";
import { WAIT_MS_MAX } from "../support/timeouts.ts";
import { RunFolder } from "./support/run-folder.ts";
import { addUp, SUMS, WEB_FILES, WEB_JOBS } from "./support/web-jobs.ts";

const NGINX = ["nginx", "/usr/sbin/nginx"].find((name) => spawnSync(name, ["-v"]).status === 0);
if (NGINX === undefined) console.warn("Skipping the tests with nginx: it is not installed.");

const settings = (root: string, port: number, other: number) => `
  daemon off; master_process off; user ${userInfo().username}; pid nginx.pid;
  error_log stderr; events {}
  http {
    ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path tmp;`).join(" ")}
    log_format short '$server_port $status $uri $http_authorization';
    access_log access.log short;
    ssl_certificate certs/master.pem; ssl_certificate_key certs/master-key.pem;
    gzip on; gzip_types *; root ${root};
    server { listen 127.0.0.1:${other} ssl; }
    server {
      listen 127.0.0.1:${port} ssl;
      location /no-ranges/ { alias ${root}/; max_ranges 0; }
      location /no-length/ { alias ${root}/; ssi on; ssi_types *; }
      location /encoded/ { alias ${root}/; gzip_static always; }
      location /private/ {
        if ($http_authorization != "Bearer s3cret") { return 401; }
        rewrite ^/private/(.*) https://127.0.0.1:${other}/$1 redirect;
      }
    }
  }`;

describe.skipIf(NGINX === undefined)("nginx", () => {
  let folder: RunFolder;
  let stop: () => Promise<unknown>;
  let [port, other] = [0, 0];
  const run = (path: string, env = {}) =>
    addUp(folder.path, `https://127.0.0.1:${port}/${path}`, {
      NODE_EXTRA_CA_CERTS: folder.at("certs/ca.pem"),
      ...env,
    });

  beforeAll(async () => {
    folder = new RunFolder({ ...WEB_JOBS, ...WEB_FILES });
    [port, other] = (await freePorts(2)) as [number, number];
    const hosts = [parseHostName("127.0.0.1")!];
    const certs = { hosts, days: 1, authorityFolder: undefined, nowMs: Date.now() };
    makeCertificateFolder({ folder: folder.at("certs"), ...certs });
    folder.write("nginx.conf", settings(folder.path, port, other));
    const words = ["-p", folder.path, "-c", folder.at("nginx.conf"), "-e", "stderr"];
    const nginx = spawn(NGINX!, words, { stdio: ["ignore", "ignore", "inherit"] });
    const closed = once(nginx, "close");
    stop = () => (nginx.kill() ? closed : Promise.resolve());
    // It writes this file when it listens.
    await vi.waitUntil(() => folder.has("nginx.pid"), WAIT_MS_MAX);
  });
  afterAll(async () => {
    await stop();
    folder[Symbol.dispose]();
  });

  test.each([
    ...["a.csv?v=1", "a.parquet", "a.csv.gz", "no-ranges/a.csv", "no-ranges/a.parquet"],
    ...["no-length/a.csv", "encoded/a.csv"],
  ])("serves %s", async (path) => {
    const { stdout, stderr } = await run(path);
    expect(stdout, stderr).toBe(SUMS);
  });

  test("gets the token, and the server to which it redirects does not", async () => {
    expect((await run("private/a.csv")).stderr).toContain("Set SHEAF_HTTP_TOKEN");
    expect((await run("private/a.csv", { SHEAF_HTTP_TOKEN: "s3cret" })).stdout).toBe(SUMS);
    const lines = folder.read("access.log").split("\n");
    const redirected = lines.filter((line) => line.startsWith(`${other} `));
    expect(redirected.length).toBeGreaterThan(4);
    expect(new Set(redirected)).toEqual(new Set([`${other} 206 /a.csv -`]));
  });
});
