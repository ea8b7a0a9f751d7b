/**
 * pnpm installs Sheaf. By default, pnpm runs no scripts of packages. The tarball needs none, and
 * for git the user adds the setting that pnpm names.
 */

import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { childEnvironment } from "../support/child-environment.ts";
import { makeRepository, TOOLS } from "./repository.ts";
import { type Ended, INSTALL_TIMEOUT_MS, pack, UserProject } from "./user-project.ts";

const PNPM = "pnpm@12.31.0";

const project = new UserProject();
beforeAll(() => {
  project.write("tools/package.json", '{ "private": true }\n');
  project.install([PNPM], "tools");
}, INSTALL_TIMEOUT_MS);
afterAll(() => project.remove());

function pnpm(folder: string, ...words: string[]): Ended {
  const program = join(project.path, "tools/node_modules/.bin/pnpm");
  // To build from git, pnpm starts npm, which would ask the registry about each cached package.
  const env = childEnvironment({ npm_config_prefer_offline: "true" });
  return project.run([program, ...words], folder, env);
}

function expectToRun(folder: string): void {
  project.write(`${folder}/input.txt`, "to be or\nnot to be\n");
  const job = "node_modules/sheaf/examples/word-count.ts";
  const { status, output } = pnpm(folder, "exec", "sheaf", "run", job, "input.txt", "-o", "out");
  expect(status, output).toBe(0);
  expect(project.read(`${folder}/out/part-00000`)).toBe("be\t2\nnot\t1\nor\t1\nto\t2\n");
}

test(
  "pnpm installs Sheaf from a tarball without a question",
  () => {
    project.write("tarball/package.json", '{ "name": "user", "private": true }\n');
    const added = pnpm("tarball", "add", pack(project.path).tarball);
    expect(added.status, added.output).toBe(0);
    const again = pnpm("tarball", "install");
    expect(again.status, again.output).toBe(0);
    expectToRun("tarball");
  },
  INSTALL_TIMEOUT_MS,
);

test(
  "pnpm names the setting that it needs for git, and then installs Sheaf",
  () => {
    // git.test.ts installs the tools, too.
    const address = makeRepository(join(project.path, "sheaf"), TOOLS);
    project.write("git/package.json", '{ "name": "user", "private": true }\n');
    const refused = pnpm("git", "add", address);
    expect(refused.status).toBe(1);
    const [lines = ""] = /allowBuilds:\n\s+\S+: true/.exec(refused.output) ?? [];
    expect(lines, refused.output).toContain("sheaf@git+file:");
    project.write("git/pnpm-workspace.yaml", `${lines.replace(/\n\s+/, "\n  ")}\n`);
    const added = pnpm("git", "add", address);
    expect(added.status, added.output).toBe(0);
    expectToRun("git");
  },
  INSTALL_TIMEOUT_MS,
);
