/**
 * The text of the compose file: the rights, volumes and limits of each container. Whether the
 * cluster works is tested in test/docker, which needs a Docker engine.
 */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { makeWorkDirectory } from "../../src/engine/plan/work-directory.ts";
import { allPages } from "../docs/support/pages.ts";
import { callOfSheaf } from "./support/call-of-sheaf.ts";

const MASTERS = ["master-1", "master-2", "master-3"];
const ROOT = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

interface Service {
  readonly [word: string]: unknown;
  readonly user: string;
  readonly scale?: string;
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly volumes: readonly string[];
  readonly ports?: readonly string[];
  readonly healthcheck?: { readonly test: readonly string[] };
}

const file = parse(read("deploy/compose.yaml"), { merge: true }) as {
  readonly services: Readonly<Record<string, Service>>;
  readonly volumes: Readonly<Record<string, unknown>>;
};
const services = Object.entries(file.services);
const settings = new Map(
  read("deploy/.env")
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("#"))
    .map((line) => line.split("=") as [string, string]),
);

/**
 * The fields of a service that the file uses and docker-compose 1.29 knows. It refuses unknown
 * ones.
 */
const KNOWN = new Set([
  ...["image", "build", "user", "read_only", "tmpfs", "cap_drop", "security_opt", "depends_on"],
  ...["restart", "scale", "command", "environment", "mem_limit", "healthcheck", "volumes"],
  ...["ports", "profiles"],
]);
const KNOWN_OF_HEALTH = ["interval", "timeout", "retries", "start_period", "test"];

const mountsOf = (name: string) =>
  file.services[name]!.volumes.map((volume) => volume.replace(/\$\{\w+:-(\w+)\}/, "$1"));

describe("the compose file", () => {
  test("uses only fields that docker-compose 1.29 knows", () => {
    const words = Object.keys(file).filter((word) => !word.startsWith("x-"));
    expect(words).toEqual(["services", "volumes"]);
    for (const [name, service] of services) {
      expect([name, Object.keys(service).filter((word) => !KNOWN.has(word))]).toEqual([name, []]);
      const health = Object.keys(service.healthcheck ?? {});
      expect(health.filter((word) => !KNOWN_OF_HEALTH.includes(word))).toEqual([]);
    }
  });

  test("has three masters, eight workers, a step that makes secrets, the pages, and a client", () => {
    const names = services.map(([name]) => name);
    expect(names).toEqual(["setup", ...MASTERS, "worker", "ui", "client"]);
    expect(file.services.worker!.scale).toBe(`\${SHEAF_WORKERS:-8}`);
  });

  test("starts three masters as one group, and gives all their addresses to workers and clients", () => {
    const peers = MASTERS.map((name, index) => `${index + 1}=${name}:7077`).join(",");
    for (const [index, name] of MASTERS.entries()) {
      const { command, environment } = file.services[name]!;
      // Compose reads "$$" as "$".
      const words = command!.map((word) => word.replaceAll("$$", "$"));
      expect(callOfSheaf(words, environment!).join(" ")).toBe(
        `master --id ${index + 1} --peers ${peers} --listen 0.0.0.0:7077 ` +
          "--data /var/lib/sheaf --certs /certs",
      );
    }
    const all = MASTERS.map((name) => `${name}:7077`).join(",");
    expect(file.services.worker!.environment!.SHEAF_MASTERS).toBe(all);
    expect(file.services.client!.environment!.SHEAF_MASTERS).toBe(all);
    expect(file.services.setup!.environment!.SHEAF_HOSTS!.split(",")).toEqual(
      expect.arrayContaining(["localhost", ...MASTERS, "ui"]),
    );
  });

  test("serves the pages to this machine alone", () => {
    const { command, environment, ports } = file.services.ui!;
    const words = command!.map((word) => word.replaceAll("$$", "$"));
    expect(callOfSheaf(words, environment!).join(" ")).toBe(
      `ui --masters ${environment!.SHEAF_MASTERS} --certs /certs --listen 0.0.0.0:7079`,
    );
    expect(ports).toEqual([`127.0.0.1:\${SHEAF_UI_PORT:-7079}:7079`]);
  });

  test("starts a worker with its own name and without the files of a killed one", () => {
    const disk = mkdtempSync(join(tmpdir(), "sheaf-disk-"));
    try {
      mkdirSync(join(makeWorkDirectory(disk).path, "life-1"));
      const { command, environment } = file.services.worker!;
      const words = command!.map((word) =>
        word.replaceAll("$$", "$").replaceAll("/var/lib/sheaf", disk),
      );
      const call = callOfSheaf(words, { ...environment, HOSTNAME: "ba9876543210" });
      expect(call.join(" ")).toBe(
        `worker --masters ${environment!.SHEAF_MASTERS} --certs /certs --work-dir ${disk} ` +
          "--listen 0.0.0.0:7078 --advertise ba9876543210:7078 --slots 1 --memory 64MB",
      );
      expect(readdirSync(disk)).toEqual([]);
    } finally {
      rmSync(disk, { recursive: true });
    }
  });

  test("gives containers no more than they need: no root, no capabilities, no writable root folder, limited memory", () => {
    for (const [name, service] of services) {
      expect([name, service]).toMatchObject([
        name,
        {
          user: `\${SHEAF_USER:-10001:10001}`,
          read_only: true,
          cap_drop: ["ALL"],
          security_opt: ["no-new-privileges:true"],
          mem_limit: expect.stringMatching(/^\d+[mg]$|^\$\{SHEAF_WORKER_MEMORY:-1g\}$/),
        },
      ]);
      if (name !== "ui") expect(Object.keys(service)).not.toContain("ports");
      expect(Object.keys(service)).not.toContain("privileged");
    }
  });

  test("gives each role its own secrets, and the authority's key only to the setup", () => {
    expect(mountsOf("setup")).toEqual([
      "authority:/setup/authority",
      "master-certs:/setup/master",
      "worker-certs:/setup/worker",
      "client-certs:/setup/client",
      "ui-certs:/setup/ui",
    ]);
    for (const name of [...MASTERS, "worker", "client", "ui"]) {
      const certs = mountsOf(name).filter((mount) => /cert|authority/.test(mount));
      expect(certs).toEqual([`${name.replace(/-\d$/, "")}-certs:/certs:ro`]);
    }
    const secret = services.flatMap(([, { environment = {} }]) => Object.keys(environment));
    expect(secret.filter((name) => /TOKEN|KEY/.test(name))).toEqual([]);
  });

  test("gives every node its own disk, and all of them the data", () => {
    for (const name of [...MASTERS, "worker", "client"])
      expect(mountsOf(name)).toContain("data:/data");
    // An unnamed volume is separate for each container.
    expect(mountsOf("worker")).toContain("/var/lib/sheaf");
    for (const name of MASTERS) {
      expect(mountsOf(name)).toContain(`${name}:/var/lib/sheaf`);
      expect(Object.keys(file.volumes)).toContain(name);
    }
  });

  test("checks the health of masters and workers, and restarts ended ones", () => {
    for (const name of MASTERS) {
      expect(file.services[name]).toMatchObject({
        restart: "unless-stopped",
        healthcheck: { test: ["CMD", "sheaf-health", "localhost:7077"] },
      });
    }
    expect(file.services.worker).toMatchObject({
      restart: "unless-stopped",
      healthcheck: { test: ["CMD", "sheaf-health", "localhost:7078", "sheaf.v1.WorkerService"] },
    });
  });

  test("has the settings of .env as its defaults", () => {
    const defaults = [...read("deploy/compose.yaml").matchAll(/\$\{(SHEAF_\w+):-([^}]+)\}/g)];
    for (const [, name, value] of defaults) {
      expect([name, settings.get(name!)]).toEqual([name, value]);
    }
    expect(new Set(defaults.map(([, name]) => name))).toEqual(
      new Set([...settings.keys()].filter((name) => name !== "COMPOSE_PROJECT_NAME")),
    );
  });
});

test("the README has the commands of the page on containers, which test/docker runs", () => {
  const blocksOf = (path: string) => allPages().find((page) => page.path === path)!.blocks;
  const shown = blocksOf("README.md").find(({ text }) => text.startsWith("docker compose"));
  expect(shown).toBeDefined();
  expect(blocksOf("docs/how-to/docker.md")[0]!.text).toContain(shown!.text);
});
