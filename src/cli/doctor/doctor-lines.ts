/**
 * Formats the report of `sheaf doctor` for the terminal: the folder's contents, any damage, its
 * consequences, and advice.
 */

import { spellOneLine } from "../../base/wording/controls.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import type { Fault } from "../../cluster/consensus/log/folder-condition.ts";
import type {
  Contents,
  Inspection,
  LogContents,
} from "../../cluster/consensus/log/opening/inspect.ts";
import { fact, type Line, span } from "../display/line.ts";

/** The result of examining a master's folder. */
export interface Examined extends Inspection {
  /** The damaged files among the stored job bundles. */
  readonly bundles: readonly string[];
}

/** How many faults are shown. The others are only counted; `--json` has them all. */
const FAULTS_MAX = 20;

const HEALTHY: readonly Line[] = [
  [span("All checksums match: everything that this member acknowledged is there.", "good")],
];
const COVERED = [
  "Nothing is lost: there is a second copy or a snapshot of the damaged data, and the master can start.",
  "But the disk has damaged data once, and may do so again: check it.",
];
const RECOVERING = [
  "This master is new or has lost data, and the other masters have not sent it everything yet. It has no",
  "vote until then. Start it together with a majority of the others, and leave it running.",
];
const DAMAGED = [
  "Data is lost that this master may have acknowledged to the others. It cannot be repaired here, because",
  "cutting off the damaged part could undo what the cluster has decided. Nothing was changed.",
  "",
  "If a majority of the other masters have undamaged data: start this one. They send it everything, and it",
  "has no vote until then. If it is the only master: restore its folder from a backup, or start with an",
  "empty folder, which loses all of its jobs. In both cases, check the disk.",
];
const LOST_CODE = [
  "The damaged files hold the code of jobs. The other masters send them again. If this is the only master,",
  "it ends the unfinished jobs among them: run these again. In both cases, check the disk.",
];
const NEW = [
  "This folder has no master data. If a master used it before, all its data is lost. A master of a",
  "group can start here again with the same number: the others send it everything, and it has no vote until",
  "then. A master without others starts empty, without its earlier jobs.",
];

/**
 * Whether nothing is damaged, and nothing is missing that was there before. A last write that a
 * crash cut short does not count as damage.
 */
export function isHealthy({ condition, bundles }: Examined): boolean {
  if (bundles.length > 0) return false;
  if (condition.kind === "intact") return condition.covered.length === 0 && !condition.isRecovering;
  return condition.kind === "new";
}

export function doctorLines(folder: string, { condition, contents, bundles }: Examined): Line[] {
  const title: Line = [span(spellOneLine(folder), "strong")];
  const faults = bundles.map((file) => ({ file, what: "does not match the hash in its name" }));
  const lost =
    faults.length === 0 ? [] : [[], ...faultLines("damaged", faults), [], ...text(LOST_CODE)];
  if (condition.kind === "new") return [title, [], ...text(NEW), ...lost];
  const facts = contents === undefined ? [] : [...factLines(contents), []];
  if (condition.kind === "damaged") {
    const damage = [...faultLines("damaged", condition.faults), [], ...text(DAMAGED)];
    return [title, [], ...facts, ...damage, ...lost];
  }
  const { covered, tornTail, isRecovering } = condition;
  const healthy = faults.length === 0 ? HEALTHY : [];
  const torn = tornTail && [
    `A crash cut off the last write to ${tornTail.file}, after ${sizeInWords(tornTail.lostBytes)}. The write`,
    "was never acknowledged, so nothing is lost. The master removes the rest of it when it starts.",
  ];
  return [
    title,
    [],
    ...facts,
    ...(covered.length === 0 ? [] : [...faultLines("damaged, but not lost", covered), []]),
    ...(isRecovering ? text(RECOVERING) : covered.length > 0 ? text(COVERED) : healthy),
    ...(torn === undefined ? [] : [[], ...text(torn)]),
    ...lost,
  ];
}

function text(lines: readonly string[]): Line[] {
  return lines.map((line) => [span(line)]);
}

function factLines({ identity, vote, commitIndex, log, snapshot, incoming }: Contents): Line[] {
  const lines = [fact("member", `${identity.member} of cluster "${identity.cluster}"`)];
  if (vote !== undefined) {
    const { term, votedFor } = vote;
    lines.push(fact("term", `${term}, ${votedFor ? `voted for ${votedFor}` : "no vote in it"}`));
  }
  lines.push(fact("log", logInWords(log)));
  if (commitIndex !== undefined) {
    lines.push(fact("committed", `up to entry ${withCommas(commitIndex)} at least`));
  }
  if (snapshot !== undefined) {
    const { voters, learners } = snapshot.membership;
    const members = [
      ...(voters.length > 0 ? [`voters ${voters.join(", ")}`] : []),
      ...(learners.length > 0 ? [`learners ${learners.join(", ")}`] : []),
    ];
    const of =
      snapshot.index === 0 ? "of the initial state" : `of entry ${withCommas(snapshot.index)}`;
    lines.push(fact("snapshot", [of, sizeInWords(snapshot.sizeBytes), ...members].join(", ")));
  }
  if (incoming !== undefined) {
    const received = `${sizeInWords(incoming.receivedBytes)} of ${sizeInWords(incoming.sizeBytes)}`;
    lines.push(fact("receiving", `a snapshot of entry ${withCommas(incoming.index)}, ${received}`));
  }
  return lines;
}

function logInWords({ firstIndex, lastIndex, lastTerm, segments, sizeBytes }: LogContents): string {
  const files = `${segments} ${segments === 1 ? "segment" : "segments"} of ${sizeInWords(sizeBytes)}`;
  if (lastIndex < firstIndex) return `no entries after the snapshot, ${files}`;
  const range = `entries ${withCommas(firstIndex)} to ${withCommas(lastIndex)}`;
  return `${range}${lastTerm === undefined ? "" : ` (term ${lastTerm})`}, ${files}`;
}

function faultLines(title: string, faults: readonly Fault[]): Line[] {
  const shown = faults.slice(0, FAULTS_MAX).map(({ file, what }): Line => {
    return [span(`  ${file} `), span(spellOneLine(what))];
  });
  const rest = faults.length - shown.length;
  const more: Line[] = rest > 0 ? [[span(`  and ${rest} more`, "faint")]] : [];
  return [[span(title, "bad")], ...shown, ...more];
}
