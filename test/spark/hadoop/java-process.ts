/** A daemon or a tool of Hadoop: a JVM whose output goes to a file. */

import { type ChildProcess, spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { appendFileSync, mkdirSync, readFileSync, realpathSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { globSync } from "tinyglobby";
import { childEnvironment } from "../../support/child-environment.ts";
import { JARS } from "./jars.ts";

const OPENS = ["java.lang", "java.util", "java.net", "java.io"].map(
  (name) => `--add-opens=java.base/${name}=ALL-UNNAMED`,
);
const WAIT_MS_MAX = 240_000;

/** The Java of `JAVA_HOME`, or else the one on the `PATH`. */
export function javaHome(): string {
  const { JAVA_HOME, PATH = "" } = process.env;
  if (JAVA_HOME) return JAVA_HOME;
  for (const cwd of PATH.split(delimiter)) {
    if (globSync("java", { cwd }).length > 0) return dirname(dirname(realpathSync(`${cwd}/java`)));
  }
  throw new Error("These tests need Java 25 on the PATH, or in JAVA_HOME.");
}

export interface JavaCall {
  /** The folder of the cluster, with its `conf`. */
  readonly folder: string;
  /** Names its file in the folder `logs`. */
  readonly name: string;
  /** The class, below `org.apache.hadoop`, and its arguments. */
  readonly words: readonly [string, ...string[]];
  /** Flags for the JVM. */
  readonly flags?: readonly string[];
}

export class JavaProcess {
  readonly name: string;
  readonly logPath: string;
  /** What it has written to its standard output. */
  output = "";
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  readonly #events = new EventEmitter();
  #isOver = false;

  constructor({ folder, name, words: [main, ...words], flags = [] }: JavaCall) {
    this.name = name;
    this.logPath = join(folder, "logs", `${name}.log`);
    mkdirSync(dirname(this.logPath), { recursive: true });
    appendFileSync(this.logPath, "", { flag: "w" });
    const conf = join(folder, "conf");
    const home = javaHome();
    const homes = { HADOOP_HOME: folder, HADOOP_YARN_HOME: folder };
    this.#child = spawn(
      join(home, "bin/java"),
      [
        // They live for a minute, so starting fast matters more than running fast.
        ...[...OPENS, "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", ...flags],
        ...[`-Dhadoop.log.dir=${dirname(this.logPath)}`, "-Dhadoop.root.logger=INFO,console"],
        ...["-cp", `${conf}:${JARS}/*`, `org.apache.hadoop.${main}`, ...words],
      ],
      {
        cwd: folder,
        env: childEnvironment({ JAVA_HOME: home, HADOOP_CONF_DIR: conf, ...homes }),
        stdio: ["ignore", "pipe", "pipe"],
      },
    );
    this.#child.stdout!.on("data", (chunk: Buffer) => {
      this.output += chunk.toString();
    });
    for (const stream of [this.#child.stdout!, this.#child.stderr!]) {
      stream.on("data", (chunk: Buffer) => {
        appendFileSync(this.logPath, chunk);
        this.#events.emit("change");
      });
    }
    this.#ended = once(this.#child, "close").finally(() => {
      this.#isOver = true;
      this.#events.emit("change");
    });
  }

  get pid(): number {
    return this.#child.pid!;
  }

  /** Waits until its log has this text so many times. Throws if it ends before that. */
  async said(text: string, times = 1): Promise<void> {
    const signal = AbortSignal.timeout(WAIT_MS_MAX);
    while (this.#log().split(text).length <= times) {
      if (this.#isOver || signal.aborted) throw this.#failure(`did not say "${text}"`);
      await once(this.#events, "change", { signal }).catch(() => undefined);
    }
  }

  /** Waits for the end of a tool, and returns its standard output. Throws if it fails. */
  async finished(): Promise<string> {
    await this.#ended;
    if (this.#child.exitCode !== 0) throw this.#failure("failed");
    return this.output;
  }

  /** Sends a signal that does not end it, such as `SIGSTOP`. */
  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }

  /** Ends it as a power failure would. */
  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#ended;
  }

  #log(): string {
    return readFileSync(this.logPath, "utf8");
  }

  #failure(what: string): Error {
    return new Error(`${this.name} ${what}. The end of its log:\n${this.#log().slice(-4000)}`);
  }
}
