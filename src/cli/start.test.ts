import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import {
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { childEnvironment } from "../../test/support/child-environment.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** A simulated engine. The name of the job says what it does. It reports its progress on stderr. */
const FAKE_ENGINE = `
import { SheafError } from ${JSON.stringify(join(ROOT, "src/base/error.ts"))};
import { start as startWith } from ${JSON.stringify(join(ROOT, "src/cli/main.ts"))};

const say = (text) => process.stderr.write(text + "\\n");
const aborted = (signal) => new Promise((resolve) => signal.addEventListener("abort", resolve));

async function run(job, { signal, onEvent }) {
  const alive = setInterval(() => {}, 1000);
  process.on("exit", () => say("engine: exit handler"));
  switch (job) {
    case "endless":
      say("engine: started");
      await aborted(signal);
      say("engine: cleaned up");
      clearInterval(alive);
      throw new SheafError("CANCELLED", "The run was cancelled.");
    case "stuck":
      say("engine: started");
      await aborted(signal);
      // After this time, a second signal does not count as the first one.
      setTimeout(() => say("engine: stuck"), 200);
      return new Promise(() => {});
    case "broken off":
      say("engine: started");
      await aborted(signal);
      // Simulates a stream whose write was interrupted: later writes never complete, and there is
      // no error.
      process.stderr.cork();
      throw new SheafError("CANCELLED", "The run was cancelled.");
    case "broken":
      setTimeout(() => { throw new Error("of nobody"); });
      return new Promise(() => {});
    case "dry":
      clearInterval(alive);
      return new Promise(() => {});
    case "chatty":
      for (let i = 0; i < 20_000; i++) onEvent({ type: "step-ended", step: i });
      return { output: "/out", parts: [] };
  }
}

export const launch = () => startWith({ loadRun: async () => run, loadRecordedRun: undefined });
`;

/**
 * These modules are loaded only when they are called, which does not happen here. A bundle in one
 * file would include them all.
 */
const ENGINE_COMMANDS = [
  "../peek/peek-command.ts",
  "../replay/replay-command.ts",
  "../spark/bundle-command.ts",
  "../spark/client-mode.ts",
  "../spark/cluster-mode.ts",
  "./show-records.ts",
];
const CLUSTER_COMMANDS = [
  ...["../node/master-command.ts", "../node/worker-command.ts", "./cluster-run-command.ts"],
  ...["jobs", "status", "logs", "cluster"].map((name) => `../cluster/${name}-command.ts`),
  "../flags/cluster-flags.ts",
];

let folder: string;
let sheaf: string;

/** The package as it is installed, but with the simulated engine. */
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "sheaf-test-"));
  sheaf = join(folder, "bin/sheaf");
  cpSync(join(ROOT, "bin"), join(folder, "bin"), { recursive: true });
  writeFileSync(join(folder, "package.json"), '{"type": "module", "version": "1.2.3"}');
  const launch = join(folder, "dist/cli/launch.cjs");
  await build({
    stdin: { contents: FAKE_ENGINE, resolveDir: ROOT, loader: "ts" },
    outfile: launch,
    bundle: true,
    platform: "node",
    format: "cjs",
    external: ["../local/run.ts", ...ENGINE_COMMANDS, ...CLUSTER_COMMANDS],
    define: { "import.meta.url": JSON.stringify(pathToFileURL(launch).href) },
    logLevel: "warning",
  });
});
afterAll(() => rmSync(folder, { recursive: true }));

interface Child {
  readonly process: ChildProcess;
  /** Resolves when stderr contains `text`. */
  says(text: string): Promise<void>;
  /** Resolves when the process has ended, to everything that it wrote to stderr. */
  readonly ended: Promise<{ exitCode: number | null; stderr: string }>;
}

function spawnNode(...words: string[]): Child {
  const child = spawn(process.execPath, words, { stdio: ["ignore", "pipe", "pipe"] });
  let stderr = "";
  const waiting = new Set<() => void>();
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
    for (const look of waiting) look();
  });
  const ended = new Promise<{ exitCode: number | null; stderr: string }>((resolve) => {
    child.on("close", (exitCode) => resolve({ exitCode, stderr }));
  });
  const says = (text: string): Promise<void> =>
    new Promise((resolve) => {
      const look = (): void => {
        if (stderr.includes(text)) resolve();
      };
      waiting.add(look);
      look();
    });
  return { process: child, says, ended };
}

const runJob = (job: string, ...flags: string[]): Child =>
  spawnNode(sheaf, "run", job, "in.txt", "-o", "out", ...flags);

describe("bin/sheaf", () => {
  test("starts the command line of its own package", async () => {
    const child = spawnNode(sheaf, "--version");
    let stdout = "";
    child.process.stdout?.on("data", (text) => {
      stdout += text;
    });
    expect(await child.ended).toEqual({ exitCode: 0, stderr: "" });
    expect(stdout).toBe("1.2.3\n");
  });

  test("in a checkout without a build, says how to build it, from any folder", async () => {
    const unbuilt = join(folder, "un built");
    mkdirSync(join(unbuilt, "scripts"), { recursive: true });
    writeFileSync(join(unbuilt, "package.json"), '{ "scripts": { "build": "node -p 6*7" } }');
    writeFileSync(join(unbuilt, "scripts/build.mjs"), "");
    cpSync(join(ROOT, "bin"), join(unbuilt, "bin"), { recursive: true });
    const { exitCode, stderr } = await spawnNode(join(unbuilt, "bin/sheaf"), "--version").ended;
    const [, command = ""] = /^error: Sheaf is not built yet. Run: (npm .*)\n$/.exec(stderr) ?? [];
    expect({ exitCode, command }).toEqual({
      exitCode: 1,
      command: `npm --prefix "${unbuilt}" run build`,
    });
    const built = spawnSync(command, { shell: true, encoding: "utf8", env: childEnvironment() });
    expect(built.stdout).toMatch(/\n42\n$/);
    const here = { cwd: unbuilt, encoding: "utf8" } as const;
    expect(spawnSync(process.execPath, ["bin/sheaf"], here).stderr).toBe(
      "error: Sheaf is not built yet. Run: npm run build\n",
    );
  });

  test("installed without a build, says how to install it completely", async () => {
    const installed = join(folder, "node_modules/sheaf");
    cpSync(join(ROOT, "bin"), join(installed, "bin"), { recursive: true });
    const { exitCode, stderr } = await spawnNode(join(installed, "bin/sheaf"), "--version").ended;
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/^error: This installation of Sheaf holds no code: .* scripts on, /);
    expect(stderr).not.toContain("npm run build");
  });

  test.each(["9.11.2", "24.13.0", "25.6.1"])(
    "on Node %s, says which version it needs",
    async (version) => {
      const pretend = join(folder, `pretend-${version}.cjs`);
      const value = `{ ...process.versions, node: "${version}" }`;
      writeFileSync(pretend, `Object.defineProperty(process, "versions", { value: ${value} });`);
      const { exitCode, stderr } = await spawnNode("--require", pretend, sheaf, "--version").ended;
      expect({ exitCode, stderr }).toEqual({
        exitCode: 1,
        stderr: `error: Sheaf needs Node 26 or later; this is Node ${version}.\n`,
      });
    },
  );
});

describe("a real process", () => {
  test.each([
    ["SIGINT", 130],
    ["SIGTERM", 143],
  ] as const)("at %s lets the run clean up, and ends with %d", async (signal, expected) => {
    const child = runJob("endless");
    await child.says("engine: started");
    child.process.kill(signal);
    const { exitCode, stderr } = await child.ended;
    expect(exitCode).toBe(expected);
    expect(stderr).toBe(
      "engine: started\nCancelling... press Ctrl-C again to force.\nengine: cleaned up\n" +
        "Cancelled. The output folder is unchanged.\nengine: exit handler\n",
    );
  });

  test("exits at once at the second Ctrl-C, and exit handlers still run", async () => {
    const child = runJob("stuck");
    await child.says("engine: started");
    child.process.kill("SIGINT");
    await child.says("engine: stuck");
    child.process.kill("SIGINT");
    const { exitCode, stderr } = await child.ended;
    expect(exitCode).toBe(130);
    expect(stderr).toMatch(/engine: stuck\nengine: exit handler\n$/);
  });

  test("exits with the code of the signal even if the last message cannot be written", async () => {
    const child = runJob("broken off");
    await child.says("engine: started");
    child.process.kill("SIGINT");
    expect((await child.ended).exitCode).toBe(130);
  });

  test("continues without a reader of its events", async () => {
    const child = runJob("chatty", "--json");
    child.process.stdout?.destroy();
    expect(await child.ended).toEqual({ exitCode: 0, stderr: "engine: exit handler\n" });
  });

  test.runIf(existsSync("/dev/full"))("fails if the disk for its events is full", () => {
    const full = openSync("/dev/full", "w");
    const { status, stderr } = spawnSync(
      process.execPath,
      [sheaf, "run", "chatty", "in.txt", "-o", "out", "--json"],
      { stdio: ["ignore", full, "pipe"], encoding: "utf8" },
    );
    closeSync(full);
    expect(status).toBe(1);
    expect(stderr).toBe(
      "error: Part of the output could not be written to standard output: ENOSPC: no space left on device, " +
        "write.\nengine: exit handler\n",
    );
  });

  test("prints an uncaught error as Node does", async () => {
    const { exitCode, stderr } = await runJob("broken").ended;
    expect(exitCode).toBe(1);
    expect(stderr).toContain("Error: of nobody");
    expect(stderr).not.toContain("process.exit");
  });

  test("does not exit with 0 if Node ends it before the end of the run", async () => {
    const { exitCode, stderr } = await runJob("dry").ended;
    expect(exitCode).toBe(1);
    expect(stderr).toContain("The job waits forever");
  });
});
