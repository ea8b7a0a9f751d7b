/** The options of `run()` for a job whose tasks run on other machines, and their checks. */

import { usage } from "../../base/error.ts";
import { SETTINGS } from "../../base/settings.ts";
import { show } from "../../base/wording/show.ts";
import { checkShapes } from "./option-shapes.ts";
import { checkBounds, type RunOptions } from "./options.ts";

/** The options of `run()` on a cluster. All its machines must see the inputs and the output. */
export interface ClusterOptions
  extends Omit<RunOptions, "slots" | "inline" | "audit" | "workDirectory"> {
  /** Some or all masters, each as `HOST:PORT`. */
  readonly masters: string | readonly string[];
  /** The folder with the client's certificate. Defaults to `SHEAF_CERTS`. */
  readonly certs?: string;
  /** The file with the cluster's token. The token defaults to `SHEAF_TOKEN`. */
  readonly tokenFile?: string;
  /** Variables for `process.env` in the job's tasks. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Jobs with a higher priority run first: -100 to 100, and 0 by default. */
  readonly priority?: number;
  /** The share of map tasks that complete before reduce tasks start. */
  readonly slowStart?: number;
  /** Set to false to disable speculative execution of slow tasks. */
  readonly backups?: boolean;
}

/** The options of `run()` on Spark, whose driver runs on this machine. */
export interface SparkOptions extends Omit<RunOptions, "slots" | "inline" | "audit"> {
  readonly on: "spark";
  /** The arguments for spark-submit, such as `["--master", "yarn"]`. */
  readonly submit?: readonly string[];
  /** The file to which Spark's own output is appended. */
  readonly sparkLog?: string;
  /** Variables for `process.env` in the job's tasks. */
  readonly environment?: Readonly<Record<string, string>>;
}

type Check = readonly [words: string, includes: (value: unknown) => boolean];

const isText = (value: unknown) => typeof value === "string";
const areTexts = (value: unknown) => Array.isArray(value) && value.every(isText);
const TEXT: Check = ["a string", isText];
const ENVIRONMENT: Check = [
  "an object of strings",
  (value) => typeof value === "object" && value !== null && areTexts(Object.values(value)),
];

const OWN: Readonly<Record<"cluster" | "Spark", Readonly<Record<string, Check>>>> = {
  cluster: {
    masters: ['"HOST:PORT", or an array of them', (value) => areTexts([value].flat())],
    certs: TEXT,
    tokenFile: TEXT,
    environment: ENVIRONMENT,
    backups: ["true or false", (value) => typeof value === "boolean"],
  },
  Spark: {
    on: ['"spark"', (value) => value === "spark"],
    submit: ["an array of strings", areTexts],
    sparkLog: TEXT,
    environment: ENVIRONMENT,
  },
};

/** Returns the options that a run on this machine has, too. Throws `USAGE`. */
export function checkRemoteOptions(given: object, place: keyof typeof OWN): RunOptions {
  const others: Record<string, unknown> = { ...given };
  for (const [name, [words, includes]] of Object.entries(OWN[place])) {
    const value = others[name];
    delete others[name];
    if (value !== undefined && !includes(value)) {
      throw usage(`${name} is ${show(value)}; it must be ${words}.`);
    }
  }
  for (const row of SETTINGS.filter(({ name }) => others[name] !== undefined)) {
    if (place === "cluster" ? "notOnCluster" in row : row.notOnSpark !== undefined) {
      throw usage(`The option ${row.name} works only for a run on this machine.`);
    }
    if (place !== "cluster" || row.only !== "cluster") continue;
    checkBounds(row, others[row.name]);
    delete others[row.name];
  }
  checkShapes(others);
  return others;
}
