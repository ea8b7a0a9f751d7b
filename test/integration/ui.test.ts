/**
 * `sheaf ui` and `sheaf run --ui`, as processes of their own, asked over HTTP.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { packageFacts } from "../../src/base/package-facts.ts";
import type { RunList, SentRun } from "../../src/pages/api.ts";
import { childEnvironment } from "../support/child-environment.ts";
import { browserAt } from "../support/pages-client.ts";
import { Command } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const ADDRESS = /https?:\/\/\S+\?token=\S+/;

let folder: RunFolder;
let commands: Command[] = [];

beforeEach(() => {
  folder = new RunFolder();
});
afterEach(async () => {
  for (const command of commands) command.process.kill("SIGKILL");
  await Promise.all(commands.map((command) => command.ended()));
  commands = [];
  folder[Symbol.dispose]();
});

/** A command of a user who has neither a screen nor a history from before. */
function sheaf(...words: string[]): Command {
  const screen = { DISPLAY: "", WAYLAND_DISPLAY: "", WSL_DISTRO_NAME: "" };
  const env = childEnvironment({
    ...screen,
    SHEAF_HISTORY: "",
    XDG_STATE_HOME: folder.at("state"),
  });
  const command = new Command(folder.path, words, false, env);
  commands.push(command);
  return command;
}

const stateFiles = (): string[] => readdirSync(folder.at("state/sheaf/pages")).sort();

describe("sheaf ui", () => {
  test("prints an address for each browser, and ends with Ctrl-C, leaving its key alone", async () => {
    const command = sheaf("ui");
    await command.shows("?token=");
    const [printed] = command.stdout.split("\n");
    const browser = await browserAt(printed!);
    expect((await browser.json<RunList>("api/runs")).place).toBe("this machine");
    await command.shows("For another browser");
    await expect.poll(() => command.stdout.split("\n")[1]).toMatch(ADDRESS);
    expect((await browserAt(command.stdout.split("\n")[1]!)).cookie).not.toBe("");
    command.process.kill("SIGINT");
    expect((await command.ended()).code).toBe(130);
    expect(stateFiles()).toEqual(["key"]);
  });

  test("takes the next port where its own is taken, but never another than was given", async () => {
    const first = sheaf("ui");
    await first.shows("?token=");
    const second = sheaf("ui");
    await second.shows("?token=");
    const ports = [first, second].map(({ stdout }) => Number(new URL(stdout.split("\n")[0]!).port));
    expect(ports[1]).toBeGreaterThan(ports[0]!);
    const third = await sheaf("ui", "--listen", `127.0.0.1:${ports[0]}`).ended();
    expect([third.code, third.stderr]).toEqual([
      2,
      `error: Cannot listen on 127.0.0.1:${ports[0]}: another process listens there.\n`,
    ]);
  });

  test.each([
    [["--listen", "0.0.0.0:7079"], /^error: Cannot listen on 0\.0\.0\.0:7079 without TLS/],
    [
      ["--listen", "7079"],
      /^error: --listen takes HOST:PORT, such as 127\.0\.0\.1:7077, not "7079"/,
    ],
    [["--advertise", "example.com"], /^error: --advertise takes the URL of the web UI/],
    [["--metrics-token", "none"], /^error: Cannot read the token in .*none/],
    [["--allow-cancel"], /^error: --allow-cancel works only with --masters/],
    [["--masters", "nowhere"], /^error: --masters takes HOST:PORT/],
    [["--porte", "1"], /^error: Unknown option '--porte'/],
  ])("refuses %j", async (words, message) => {
    const { code, stdout, stderr } = await sheaf("ui", ...words).ended();
    expect([code, stdout, stderr]).toEqual([2, "", expect.stringMatching(message)]);
  });

  test("ends by itself in the background, when nobody has looked for a while", async () => {
    const command = sheaf("ui", "--background", "100ms");
    expect((await command.ended()).code).toBe(0);
    expect(stateFiles()).toEqual(["key"]);
  });
});

describe("sheaf run --ui", () => {
  /** Ends the process in the background that a run has started. */
  function endPages(): void {
    const known = readFileSync(
      folder.at(`state/sheaf/pages/${stateFiles().find((name) => name.endsWith(".json"))}`),
      "utf8",
    );
    const { pid } = JSON.parse(known) as { readonly pid: number };
    process.kill(pid, "SIGTERM");
  }

  test("tells the address of its page, which is there after the run, and for the next run", async () => {
    folder.write("in.txt", "to be or not to be\n");
    const job = join(packageFacts().root, "examples/word-count.ts");
    const run = async (output: string) => {
      const ended = await sheaf("run", job, "in.txt", "-o", output, "--ui").ended();
      expect(ended.code, ended.stderr).toBe(0);
      return ADDRESS.exec(ended.stderr)![0];
    };
    const first = await run("out");
    try {
      const browser = await browserAt(first);
      const path = new URL(first).pathname.replace("/runs/", "api/runs/");
      const { run: shown } = await browser.json<SentRun>(path);
      expect(shown).toMatchObject({
        name: "word-count",
        state: "succeeded",
        output: folder.at("out"),
      });
      const second = await run("again");
      expect(new URL(second).port).toBe(new URL(first).port);
      // The server may answer with a list that it made just before the run ended.
      await expect.poll(async () => (await browser.json<RunList>("api/runs")).runs).toHaveLength(2);
    } finally {
      endPages();
    }
    await expect.poll(stateFiles).toEqual(["key"]);
  });
});
