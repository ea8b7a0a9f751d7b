/**
 * One disk fault at a time, in a folder that was closed normally: flipped bits, lost sectors, files
 * that are truncated or missing. Each fault is either detected or harmless. None leads to wrong
 * data, or loses acknowledged data silently.
 */

import { beforeAll, describe, expect, test } from "vitest";
import { logIndex, term } from "../../src/base/ids.ts";
import type { FolderCondition } from "../../src/cluster/consensus/log/folder-condition.ts";
import { createLog } from "../../src/cluster/consensus/log/opening/create-log.ts";
import { openLog } from "../../src/cluster/consensus/log/opening/open-log.ts";
import { writePage } from "../../src/cluster/consensus/log/record/page.ts";
import { fileSeedOf } from "../../src/cluster/consensus/log/record/record.ts";
import { StateFile } from "../../src/cluster/consensus/log/state-file.ts";
import { Chance } from "./support/chance.ts";
import { entryOf, IDENTITY, MEMBERS } from "./support/contents.ts";
import { expectFull, type FullFolder, fullFolder } from "./support/full-folder.ts";
import { SMALL_LIMITS } from "./support/log-scenario.ts";
import { SECTOR_BYTES, type SimulatedFile } from "./support/simulated-file.ts";
import { SimulatedMachine } from "./support/simulated-machine.ts";

const STATE = "state";
const FIRST_SEGMENT = "segment-000000000001";
const LAST_SEGMENT = "segment-000000000003";
const SNAPSHOT = "snapshot-000000000000016-000000000000001";
const INCOMING = "incoming-000000000000040-000000000000003";

let folder: FullFolder;

beforeAll(async () => {
  folder = await fullFolder();
});

type Damage = (machine: SimulatedMachine) => void;

/** Opens a copy of the folder with a fault. If it can be opened, it must contain everything. */
async function conditionAfter(damage: Damage): Promise<FolderCondition> {
  const machine = folder.machine.clone();
  damage(machine);
  const { condition, log } = await openLog(machine.run(), IDENTITY, SMALL_LIMITS);
  if (log !== undefined) await expectFull(log, folder);
  return condition;
}

function fileAfter(name: string, damage: (file: SimulatedFile) => void): Promise<FolderCondition> {
  return conditionAfter((machine) => damage(machine.files.get(name)!));
}

function isNoticed(condition: FolderCondition): boolean {
  return (
    condition.kind === "damaged" || (condition.kind === "intact" && condition.covered.length > 0)
  );
}

const DAMAGED = expect.objectContaining({ kind: "damaged" });

function coveredBy(file: string): object {
  return { kind: "intact", covered: [{ file }] };
}

describe("a folder with one fault", () => {
  test("is read completely without a fault", async () => {
    expect(await conditionAfter(() => {})).toMatchObject({ kind: "intact", covered: [] });
    const names = [...folder.machine.files.keys()];
    expect(names.sort()).toEqual([
      INCOMING,
      FIRST_SEGMENT,
      "segment-000000000002",
      LAST_SEGMENT,
      SNAPSHOT,
      STATE,
    ]);
  });

  test.each([STATE, FIRST_SEGMENT, LAST_SEGMENT, SNAPSHOT, INCOMING])(
    "reports every damaged byte of %s, or has all its data",
    async (name) => {
      const { bytes } = folder.machine.files.get(name)!;
      for (const [offset, byte] of bytes.entries()) {
        // Most zeros are free space, and have no meaning.
        if (byte === 0 && offset % 64 !== 5) continue;
        const condition = await fileAfter(name, (file) => file.rot(offset, 1 << (offset % 8)));
        // A transfer continues with the valid part, or starts again.
        if (byte !== 0 && name !== INCOMING)
          expect(isNoticed(condition), `byte ${offset}`).toBe(true);
      }
    },
  );

  test("never returns wrong data for a sector that is zeroed, lost, or a copy of another one", async () => {
    for (const [name, { sizeBytes, bytes }] of folder.machine.files) {
      const misplaced = bytes.subarray(0, SECTOR_BYTES);
      for (let sector = 0; sector * SECTOR_BYTES < sizeBytes; sector++) {
        await fileAfter(name, (file) => file.clearSector(sector));
        await fileAfter(name, (file) => file.loseSector(sector));
        await fileAfter(name, (file) => file.write(misplaced, sector * SECTOR_BYTES));
      }
    }
  });

  test("never returns wrong data for a truncated file", async () => {
    for (const [name, { sizeBytes }] of folder.machine.files) {
      for (let size = 0; size < sizeBytes; size += 23) {
        await fileAfter(name, (file) => file.truncate(size));
      }
    }
  });

  test("is damaged if a file with acknowledged data is missing", async () => {
    for (const name of [STATE, LAST_SEGMENT, SNAPSHOT]) {
      expect(await conditionAfter((machine) => machine.lose(name)), name).toEqual(DAMAGED);
    }
  });

  test("is damaged if its vote is older than its log", async () => {
    const older = new SimulatedMachine(new Chance(1));
    await createLog(older.run(), IDENTITY, MEMBERS);
    const { bytes } = older.files.get(STATE)!;
    expect(await fileAfter(STATE, (file) => file.write(bytes, 0))).toEqual(DAMAGED);
  });

  test("is damaged without data that is stored once: entries after the snapshot, both votes", async () => {
    const { sizeBytes } = folder.machine.files.get(LAST_SEGMENT)!;
    expect(await fileAfter(LAST_SEGMENT, (file) => file.rot(sizeBytes - 20, 1))).toEqual(DAMAGED);
    const damageBothVotes = (file: SimulatedFile): void => {
      for (const page of [1, 2]) file.rot(page * 4096 + 5, 1);
    };
    expect(await fileAfter(STATE, damageBothVotes)).toEqual(DAMAGED);
  });

  test("is intact if a snapshot or another copy has the lost data", async () => {
    const rot = (file: SimulatedFile): void => file.rot(250, 1);
    expect(await fileAfter(FIRST_SEGMENT, rot)).toMatchObject(coveredBy(FIRST_SEGMENT));
    for (const page of [0, 1, 2, 3]) {
      const condition = await fileAfter(STATE, (file) => file.rot(page * 4096 + 5, 1));
      expect(condition).toMatchObject(coveredBy(STATE));
    }
  });

  test("says which file is damaged, and where", async () => {
    const condition = await fileAfter(LAST_SEGMENT, (file) => file.rot(205, 1));
    expect(condition).toMatchObject({
      faults: expect.arrayContaining([
        { file: LAST_SEGMENT, what: expect.stringMatching(/^is damaged from byte \d+ to \d+$/) },
      ]),
    });
  });
});

test("an intact log that ends before the commit index has lost entries", async () => {
  const machine = new SimulatedMachine(new Chance(1));
  const log = await createLog(machine.run(), IDENTITY, MEMBERS);
  const hardState = { term: term(1), votedFor: undefined, commitIndex: logIndex(2) };
  await log.persist({ hardState, entries: [entryOf(1, 1), entryOf(2, 1)] });
  await log.close();
  const mark = { segment: 1, offset: 0, commitIndex: logIndex(4) };
  const state = await StateFile.open(machine.run(), IDENTITY, { ...hardState, version: 9 }, mark);
  await state.close();
  expect((await openLog(machine.run(), IDENTITY)).condition).toMatchObject({
    kind: "damaged",
    faults: [{ what: "has lost entries 3 to 4, which were committed" }],
  });
});

describe("a folder of another member", () => {
  test("is refused, with the name of its owner", async () => {
    const other = { ...IDENTITY, cluster: "others" };
    await expect(openLog(folder.machine.clone().run(), other)).rejects.toMatchObject({
      code: "DATA_MISMATCH",
      message: expect.stringContaining('member 1 of cluster "tests"'),
    });
  });

  test("is refused if an unknown version wrote it, and the message says so", async () => {
    const disk = folder.machine.clone().run();
    const file = await disk.open(STATE, "write");
    await writePage(file, fileSeedOf(STATE, 0), 0, { format: 1, ...IDENTITY });
    await file.close();
    await expect(openLog(disk, IDENTITY)).rejects.toMatchObject({
      code: "DATA_MISMATCH",
      message: expect.stringContaining("Use the version that wrote it."),
    });
  });
});
