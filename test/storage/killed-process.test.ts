/**
 * A real process appends to a real folder and is killed by SIGKILL. Everything that it was told to
 * be durable must be there, and the next process must be able to continue.
 */

import { existsSync, readFileSync } from "node:fs";
import { mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { FolderDisk } from "../../src/cluster/consensus/log/disk/folder-disk.ts";
import { lockFolder } from "../../src/cluster/consensus/log/disk/folder-lock.ts";
import { openLog } from "../../src/cluster/consensus/log/opening/open-log.ts";
import { type AnsweringProcess, startAnswering } from "../support/answering-process.ts";
import { entryOf, IDENTITY, readWhole, snapshotBytes } from "./support/contents.ts";

const SCRIPT = join(import.meta.dirname, "support/append-forever.ts");
const BOOT_ID = "/proc/sys/kernel/random/boot_id";
const LIVES = 3;
/** Enough for more than one snapshot and some segments in each process. */
const APPENDS_MIN = 450;

let folder: string;
let child: AnsweringProcess | undefined;

beforeEach(async () => {
  folder = join(await mkdtemp(join(tmpdir(), "sheaf-storage-")), "data");
});

afterEach(async () => {
  await child?.kill();
  await rm(join(folder, ".."), { recursive: true });
});

/** Starts the process, and waits for this many answers. */
async function startAppending(count: number): Promise<AnsweringProcess> {
  child = await startAnswering(SCRIPT, [folder], count);
  return child;
}

describe("a log whose process is killed", () => {
  test("has all acknowledged data after each restart", async () => {
    for (let life = 1; life <= LIVES; life++) {
      const { kill } = await startAppending(APPENDS_MIN);
      const answered = await kill();
      const lock = await lockFolder(folder);
      const { condition, log } = await openLog(new FolderDisk(folder), IDENTITY);
      expect(condition).toMatchObject({ kind: "intact", covered: [] });
      const { entries, snapshot } = log!.restore();
      expect(log!.lastIndex).toBeGreaterThanOrEqual(Math.max(...answered));
      expect(await readWhole(log!)).toEqual(snapshotBytes(snapshot.index));
      for (const [i, { index, term, data }] of entries.entries()) {
        expect(index).toBe(snapshot.index + 1 + i);
        expect(Buffer.from(data).equals(entryOf(index, term).data), `entry ${index}`).toBe(true);
      }
      await log!.close();
      await lock.release();
    }
    const owners = (await readdir(folder)).filter((name) => name.startsWith("owner-"));
    expect(owners).toEqual([]);
  });
});

describe("lockFolder", () => {
  test("refuses a folder that is in use, and names the folder and the process", async () => {
    const { pid, kill } = await startAppending(1);
    await expect(lockFolder(folder)).rejects.toMatchObject({
      code: "DATA_IN_USE",
      message: `Cannot use ${folder}: it is in use by the process ${pid}. Stop it first, or choose another folder.`,
      data: { path: folder, pid },
    });
    await kill();
    const lock = await lockFolder(folder);
    await expect(lockFolder(folder)).rejects.toMatchObject({ data: { pid: process.pid } });
    await lock.release();
    await (await lockFolder(folder)).release();
  });

  test.runIf(process.platform !== "win32")(
    "recognizes the owner by its lock, even for long paths",
    async () => {
      const deep = join(folder, "a-folder-with-a-long-name/".repeat(5));
      await mkdir(deep, { recursive: true });
      const lock = await lockFolder(deep, "link");
      await expect(lockFolder(deep)).rejects.toMatchObject({ code: "DATA_IN_USE" });
      await expect(lockFolder(deep, "link")).rejects.toMatchObject({ code: "DATA_IN_USE" });
      await lock.release();
      expect(await readdir(deep)).toEqual([]);
    },
  );

  test.runIf(existsSync(BOOT_ID))(
    "writes the name of the machine in the same form as earlier versions",
    async () => {
      await mkdir(folder);
      const lock = await lockFolder(folder);
      const sum = (text: string) => crc32(text).toString(16).padStart(8, "0");
      const machine = `${sum(hostname())}-${sum(readFileSync(BOOT_ID, "utf8"))}`;
      const [name] = await readdir(folder);
      expect(name).toMatch(new RegExp(`^owner-${machine}-${process.pid}-[0-9a-f]{8}$`));
      await lock.release();
    },
  );

  test("treats an owner on another machine as alive, even without a boot id", async () => {
    await mkdir(folder);
    // The boot id of a system that does not tell boots apart.
    await writeFile(join(folder, "owner-12345678-00000000-1-12345678"), "");
    await expect(lockFolder(folder)).rejects.toMatchObject({
      code: "DATA_IN_USE",
      message: expect.stringContaining("in use by a process on another machine"),
    });
  });
});
