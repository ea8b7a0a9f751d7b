/**
 * A process that appends to the log of a folder until it is killed: `append-forever.ts FOLDER`. It
 * keeps eight appends pending, writes a snapshot at intervals, and prints each acknowledged index.
 */

import { logIndex, term } from "../../../src/base/ids.ts";
import { FolderDisk } from "../../../src/cluster/consensus/log/disk/folder-disk.ts";
import { lockFolder } from "../../../src/cluster/consensus/log/disk/folder-lock.ts";
import type { DurableLog } from "../../../src/cluster/consensus/log/durable-log.ts";
import { createLog } from "../../../src/cluster/consensus/log/opening/create-log.ts";
import { openLog } from "../../../src/cluster/consensus/log/opening/open-log.ts";
import { entryOf, IDENTITY, MEMBERS, snapshotBytes, snapshotMeta } from "./contents.ts";

const IN_FLIGHT = 8;
const SNAPSHOT_EVERY = 200;
const LIMITS = { segmentBytes: 20_000, preallocationBytes: 8192 };

const folder = process.argv[2]!;
const disk = await FolderDisk.make(folder);
await lockFolder(folder);
const { condition, log: opened } = await openLog(disk, IDENTITY, LIMITS);
if (condition.kind === "damaged") throw new Error(JSON.stringify(condition));
const log = opened ?? (await createLog(disk, IDENTITY, MEMBERS, LIMITS));
await log.persist({ hardState: { ...log.hardState, term: term(log.hardState.term + 1) } });

let next = log.lastIndex + 1;
await Promise.all(Array.from({ length: IN_FLIGHT }, () => appendForever(log)));

async function appendForever(log: DurableLog): Promise<never> {
  for (;;) {
    const index = next++;
    await log.persist({ entries: [entryOf(index, log.hardState.term)] });
    process.stdout.write(`${index}\n`);
    if (index % SNAPSHOT_EVERY === 0) await snapshot(log, index);
  }
}

async function snapshot(log: DurableLog, index: number): Promise<void> {
  const writer = await log.createSnapshot(snapshotMeta(index, log.hardState.term));
  await writer.write(snapshotBytes(index));
  await writer.commit();
  await log.compact(logIndex(index));
}
