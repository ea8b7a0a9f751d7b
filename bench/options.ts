/** The flags of the benchmark. */

import { parseArgs } from "node:util";
import { PEER_NAMES } from "./peers/peer-tools.ts";
import { CASES, USUAL_CASES } from "./suites/cases.ts";

const INDENT = `\n${" ".repeat(18)}`;
/** The names of all cases, in lines of about 60 characters. */
const CASE_NAMES = Object.keys(CASES)
  .join(", ")
  .replaceAll(/.{50,}?, /g, (line) => line.trimEnd() + INDENT);

export const USAGE = `Usage: npm run bench -- [flags]

  --size SIZE     size of each input, in decimal units (500MB)
  --runs N        rounds: each contender runs once in each (5)
  --cases A,B     ${CASE_NAMES}
                  (all but those of size)
  --peers A,B     ${PEER_NAMES.join(", ")},
                  or none (all)
  --slots N       threads for each contender (2)
  --leader-kills N
                  how often the case "leaders-killed" kills one (20)
  --out FILE      where the report goes (bench/RESULTS.md for a full benchmark,
                  bench/.data/results.md for a part of it); what it has of
                  other cases stays
  --data DIR      where the generated inputs and the peers of Python are kept
                  (bench/.data)
  --smoke         one round on little data, to prove that all works; installs and
                  runs no package of Python unless --peers names them
  --discard-data  removes the generated inputs at the end, which are kept otherwise
`;

export interface Options {
  readonly sizeBytes: number;
  readonly rounds: number;
  readonly cases: readonly string[];
  readonly peers: readonly string[];
  readonly slots: number;
  readonly leaderDeaths: number;
  readonly workers: number;
  /** The path of the report; undefined for the default one. */
  readonly out: string | undefined;
  /** The folder for what is generated or installed; undefined for the default one. */
  readonly data: string | undefined;
  readonly smoke: boolean;
  readonly keepData: boolean;
  /**
   * Whether all cases and all peers are measured. Only such a run replaces bench/RESULTS.md by
   * default.
   */
  readonly isFull: boolean;
}

/** Peers whose download is too large for a smoke run. */
const LARGE_PEERS = ["spark", "duckdb-python", "clickhouse", "polars", "tpchgen"];
const SMOKE_BYTES = 2_000_000;
const FULL_BYTES = 500_000_000;
const SMOKE_WORKERS = 2;
const FULL_WORKERS = 8;
const LEADER_DEATHS = 20;

/** Reads the flags. @throws Error with a message for the user. */
export function readOptions(args: readonly string[]): Options {
  const { values } = parseArgs({
    args: [...args],
    options: {
      size: { type: "string" },
      runs: { type: "string" },
      cases: { type: "string" },
      peers: { type: "string" },
      slots: { type: "string" },
      "leader-kills": { type: "string" },
      out: { type: "string" },
      data: { type: "string" },
      smoke: { type: "boolean", default: false },
      "discard-data": { type: "boolean", default: false },
    },
  });
  const { smoke } = values;
  const quickPeers = PEER_NAMES.filter((name) => !LARGE_PEERS.includes(name));
  return {
    sizeBytes:
      values.size === undefined ? (smoke ? SMOKE_BYTES : FULL_BYTES) : readSize(values.size),
    rounds: values.runs === undefined ? (smoke ? 1 : 5) : readCount("--runs", values.runs),
    cases: readNames("--cases", values.cases, Object.keys(CASES), USUAL_CASES),
    peers: readNames("--peers", values.peers, PEER_NAMES, smoke ? quickPeers : PEER_NAMES),
    slots: values.slots === undefined ? 2 : readCount("--slots", values.slots),
    leaderDeaths: readLeaderDeaths(values["leader-kills"], smoke),
    workers: smoke ? SMOKE_WORKERS : FULL_WORKERS,
    out: values.out,
    data: values.data,
    smoke,
    keepData: !values["discard-data"],
    isFull: !smoke && values.cases === undefined && values.peers === undefined,
  };
}

function readLeaderDeaths(words: string | undefined, smoke: boolean): number {
  if (words !== undefined) return readCount("--leader-kills", words);
  return smoke ? 1 : LEADER_DEATHS;
}

function readSize(words: string): number {
  const match = /^(\d+(?:\.\d+)?)\s*([kmg]?)b?$/i.exec(words);
  if (match === null) throw new Error(`--size takes a size such as 500MB, not "${words}".`);
  const power = { "": 1, k: 1e3, m: 1e6, g: 1e9 }[match[2]!.toLowerCase()]!;
  const bytes = Math.round(Number(match[1]) * power);
  if (bytes < 1e5 || bytes > 1e11) throw new Error("--size must be between 100KB and 100GB.");
  return bytes;
}

function readCount(flag: string, words: string): number {
  if (/^[1-9]\d{0,2}$/.test(words)) return Number(words);
  throw new Error(`${flag} takes a number from 1 to 999, not "${words}".`);
}

function readNames(
  flag: string,
  words: string | undefined,
  known: readonly string[],
  otherwise: readonly string[],
): readonly string[] {
  if (words === undefined) return otherwise;
  if (words === "none" && flag === "--peers") return [];
  const names = words.split(",");
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return names;
  throw new Error(`${flag} knows no "${unknown}". There are: ${known.join(", ")}.`);
}
