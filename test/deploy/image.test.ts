/**
 * The text of the Dockerfile: its user, and the files that the image may contain. Whether it builds
 * and works is tested in test/docker, which needs a Docker engine.
 */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

/** The instructions of the Dockerfile, each on one line, without comments. */
const instructions = read("deploy/Dockerfile")
  .replace(/^#.*\n/gm, "")
  .replace(/\\\n/g, " ")
  .split("\n")
  .map((line) => line.replace(/\s+/g, " ").trim())
  .filter((line) => line !== "");
const lastFrom = instructions.findLastIndex((line) => line.startsWith("FROM "));
const finalStage = instructions.slice(lastFrom);

describe("the image", () => {
  test("runs as a user that is not root, named by number so that Kubernetes can check it", () => {
    const users = finalStage.filter((line) => line.startsWith("USER "));
    expect(users).toEqual(["USER 10001:10001"]);
    expect(finalStage.indexOf(users[0]!)).toBeGreaterThan(
      finalStage.findLastIndex((line) => line.startsWith("RUN ")),
    );
  });

  test("contains only Node and the files of the build stage", () => {
    expect(instructions).toContain("ARG NODE_IMAGE=node:26-bookworm-slim");
    const copies = finalStage.filter((line) => /^(COPY|ADD) /.test(line));
    expect(copies).toEqual(["COPY --from=build /sheaf /opt/sheaf"]);
  });

  test("needs no features of BuildKit", () => {
    expect(instructions.filter((line) => /--mount|<</.test(line))).toEqual([]);
  });

  test("contains no secret from arguments, the environment or the build's context", () => {
    const named = instructions.filter((line) => /^(ARG|ENV) .*(TOKEN|SECRET|KEY|PASS)/i.test(line));
    expect(named).toEqual([]);
    const [first, ...kept] = read(".dockerignore")
      .split("\n")
      .filter((line) => line !== "" && !line.startsWith("#"));
    // Only named files get into the image, and certificates and .env files are not among them.
    expect(first).toBe("*");
    expect(kept.filter((line) => !line.startsWith("!"))).toEqual([]);
    expect(kept.filter((line) => /deploy|cert|env|git/.test(line))).toEqual(["!deploy/image"]);
  });

  test("has executable programs", () => {
    const programs = readdirSync(join(ROOT, "deploy/image"));
    expect(programs.sort()).toEqual(["sheaf-data-rights.sh", "sheaf-health.mjs", "sheaf-setup.sh"]);
    for (const name of programs) {
      expect(statSync(join(ROOT, "deploy/image", name)).mode & 0o111, name).toBe(0o111);
      expect(finalStage.join("\n")).toContain(`/opt/sheaf/deploy/${name} `);
    }
  });
});
