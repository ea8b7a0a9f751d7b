/**
 * The web pages that `sheaf run --ui` opens. A separate process serves them, so that their address
 * stays valid after the run. That process is started unless it is already running. An error of the
 * pages never stops the run.
 */

import { spawn } from "node:child_process";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { messageOf } from "../../base/error.ts";
import type { ProcessLock } from "../../base/lock/process-lock.ts";
import { packageFacts } from "../../base/package-facts.ts";
import { unlessCancelled } from "../../engine/plan/cancellation.ts";
import { type ServerName, signInAddress } from "../../pages/server/access/one-time-token.ts";
import type { Dependencies } from "../dependencies.ts";
import type { ClusterFlags } from "../flags/cluster-flags.ts";
import { hasScreen, openBrowser } from "./open-browser.ts";
import { ServerRegistry, sourceId } from "./server-registry.ts";

/** The server's process ends when no browser has used it for this time. */
const IDLE = "30m";
/** How long the server's process may take to start. */
const START_MS_MAX = 20_000;

/** The hooks that `RunPages` gets from the command that runs the job. */
export interface PagesHooks {
  /** Shows the user a line that is not an event of the run. */
  readonly note: (line: string) => void;
  /** Aborted when the user interrupts the run. */
  readonly signal?: AbortSignal;
}

export class RunPages {
  readonly #dependencies: Dependencies;
  readonly #hooks: PagesHooks;
  readonly #registry: ServerRegistry;
  readonly #server: Promise<ServerName>;
  readonly #need: Promise<ProcessLock>;
  #shown: Promise<void> = Promise.resolve();

  /** Finds or starts the process that serves the pages. */
  constructor(flags: ClusterFlags, dependencies: Dependencies, hooks: PagesHooks) {
    this.#dependencies = dependencies;
    this.#hooks = hooks;
    this.#registry = new ServerRegistry(dependencies.env);
    this.#need = this.#registry.need();
    this.#server = this.#find(flags);
    // `show` reports these errors. If the run never starts, `show` is not called.
    for (const begun of [this.#need, this.#server]) begun.catch(() => undefined);
  }

  /** Opens the page of a run in the browser or, if there is no screen, prints its address. */
  show(run: string): void {
    this.#shown = this.#show(run).catch((thrown: unknown) => {
      this.#hooks.note(`The page of this run cannot be opened: ${messageOf(thrown)}`);
    });
  }

  /**
   * Waits until the page is open, because a short run may end first. An interrupt ends the wait.
   */
  async close(): Promise<void> {
    await unlessCancelled(this.#shown, this.#hooks.signal).catch(() => undefined);
    void this.#need.then(
      (lock) => lock.release(),
      () => undefined,
    );
  }

  async #find(flags: ClusterFlags): Promise<ServerName> {
    // Creates the key before the server's process starts, so that both processes use the same key.
    await this.#registry.key();
    const running = await this.#registry.find(sourceId(flags.masters, this.#dependencies.env));
    return running ?? (await startServer(flags, this.#dependencies));
  }

  async #show(run: string): Promise<void> {
    const { note } = this.#hooks;
    const server = await this.#server;
    const key = await this.#registry.key();
    const path = `runs/${run}`;
    const isOpen =
      hasScreen(this.#dependencies.env) &&
      (await openBrowser(signInAddress(server, key, path, "same-user")));
    if (isOpen) note(`The page of this run: ${server.base}${path}`);
    else note(`Open the page of this run: ${signInAddress(server, key, path, "anyone")}`);
  }
}

/** Starts `sheaf ui --background`. If that fails, throws its error message. */
async function startServer(
  { masters, certs, tokenFile }: ClusterFlags,
  { env, cwd }: Dependencies,
): Promise<ServerName> {
  const paths = { "--certs": certs, "--token-file": tokenFile };
  const flags = Object.entries(paths).flatMap(([flag, path]) =>
    path === undefined ? [] : [flag, resolve(cwd, path)],
  );
  if (masters !== undefined) flags.push("--masters", masters);
  // `NODE_OPTIONS` may attach a debugger, which the server's process must not inherit.
  const { NODE_OPTIONS, ...environment } = env;
  const program = join(packageFacts().root, "bin", "sheaf");
  const child = spawn(process.execPath, [program, "ui", "--background", IDLE, ...flags], {
    // The server must not keep the user's working folder or terminal in use.
    cwd: homedir(),
    detached: true,
    windowsHide: true,
    env: environment,
    stdio: ["ignore", "pipe", "pipe"],
  });
  child.unref();
  const timer = setTimeout(() => child.kill(), START_MS_MAX);
  try {
    const line = await firstLine(child.stdout);
    if (line !== undefined) return JSON.parse(line) as ServerName;
    throw new Error((await text(child.stderr)).trim().replace(/^error: /, ""));
  } finally {
    clearTimeout(timer);
    child.stdout.destroy();
    child.stderr.destroy();
  }
}

/** Returns undefined if the stream ends without a line. */
async function firstLine(stream: Readable): Promise<string | undefined> {
  for await (const line of createInterface({ input: stream })) return line;
  return undefined;
}
