/**
 * Runs all commands of the how-to page on containers in their order. They must print the output
 * that the page shows. Skipped without a Docker engine.
 */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { allPages, ROOT } from "../docs/support/pages.ts";
import { findEngine } from "./support/engine.ts";
import { tolerantCompose } from "./support/left-network.ts";

const engine = findEngine();
const { blocks } = allPages().find(({ path }) => path === "docs/how-to/docker.md")!;

/**
 * Docker's plugins, such as compose, are in the user's home folder, and the page's commands have
 * another one.
 */
const DOCKER_CONFIG = process.env.DOCKER_CONFIG ?? join(homedir(), ".docker");

/** A busy engine may fail to freeze a container, which then still runs. */
const RETRIED_PAUSE = `docker() {
  [[ $1 == pause ]] || { command docker "$@"; return; }
  for _ in 1 2 3 4; do command docker "$@" && return; done
  command docker "$@"
}`;

describe.runIf(engine.runs)("the page on containers", () => {
  let home = "";
  // A name of its own, because this machine may already run a cluster.
  const project = `sheaf-how-to-${process.pid}`;

  const bash = (script: string) => {
    const compose = engine.runs ? `${RETRIED_PAUSE}\n${tolerantCompose(engine.compose)}` : "";
    return spawnSync(
      "bash",
      ["-euo", "pipefail", "-c", `${compose}\n${script.replaceAll("docker compose", "compose")}`],
      {
        cwd: ROOT,
        encoding: "utf8",
        env: {
          ...process.env,
          HOME: home,
          DOCKER_CONFIG,
          COMPOSE_PROJECT_NAME: project,
          // The page starts three clusters. Its output does not depend on their sizes, so small
          // ones are enough.
          SHEAF_WORKERS: "2",
          // The system chooses a port, because this machine may already run a cluster.
          SHEAF_UI_PORT: "0",
        },
      },
    );
  };

  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), "sheaf-docker-page-"));
    // A reader has no image yet, but this machine may have an old one.
    const { status, stderr } = bash("docker compose -f deploy/compose.yaml build setup");
    expect(status, stderr).toBe(0);
  });
  afterAll(() => {
    bash("docker compose -f deploy/compose.yaml down --volumes --remove-orphans --timeout 1");
    rmSync(home, { recursive: true, force: true });
  });

  test("has commands with the output that it shows", () => {
    // Exported variables also apply to later blocks.
    let exported = "";
    let printed = "";
    for (const { language, text, line, followsBlock } of blocks) {
      if (language === "sh") {
        const { status, stdout, stderr } = bash(`${exported}\n${text}`);
        const where = `docs/how-to/docker.md:${line}\n${stdout}${stderr}`;
        expect(status, where).toBe(0);
        exported += `\n${text
          .split("\n")
          .filter((it) => it.startsWith("export "))
          .join("\n")}`;
        printed = stdout;
      }
      if (language === "text" && followsBlock) {
        expect(printed.trimEnd(), `docs/how-to/docker.md:${line}`).toBe(text);
      }
    }
  });
});
