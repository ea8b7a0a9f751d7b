import { spawnSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import {
  asLowerLayer,
  asNobody,
  canMount,
  errorOf,
  isRoot,
  manifestOf,
  NOBODY,
  OutputFolder,
  onDisk,
  writePart,
} from "../../../../test/support/output-folder.ts";
import type { SheafError } from "../../../base/error.ts";
import { bootId, processSpace } from "../../../base/lock/process-life.ts";
import { PartWriter } from "../../commit/part/part-writer.ts";
import { NEW_FOLDER } from "./output-publish.ts";

let folder: OutputFolder;
beforeEach(() => {
  folder = new OutputFolder();
});
afterEach(() => folder.remove());

describe("the staging folder of a dead job", async () => {
  /** A pid that was alive a moment ago. */
  const deadPid = spawnSync("true").pid;

  function leave(changes: Record<string, unknown>, name = `.${basename(folder.path)}.sheaf-dead`) {
    const path = join(dirname(folder.path), name);
    mkdirSync(join(path, "new"), { recursive: true });
    writeFileSync(join(path, "new", "part-00000.attempt-0"), "half");
    const facts = { pid: deadPid, birth: "12", startedMs: 0, output: folder.path };
    const owner = { ...facts, host: processSpace(), kernel: bootId(), ...changes };
    writeFileSync(join(path, "owner.json"), JSON.stringify(owner));
    return path;
  }

  test("is removed before the next job for the output", async () => {
    const left = leave({});
    await folder.committer().check([]);
    expect(existsSync(left)).toBe(false);
  });

  test("is kept while its process runs, or may run on another host", async () => {
    const kept = [
      leave({ pid: process.pid, birth: "" }, ".out.sheaf-1"),
      leave({ pid: process.ppid, birth: "" }, ".out.sheaf-2"),
      leave({ host: "elsewhere" }, ".out.sheaf-3"),
    ];
    await folder.committer().check([]);
    expect(kept.map((path) => existsSync(path))).toEqual([true, true, true]);
  });

  test("is kept if it belongs to another output, or to nobody", async () => {
    const other = leave({ output: `${folder.path}.sheaf-x` }, ".out.sheaf-x.sheaf-y");
    const alien = join(folder.around, ".out.sheaf-photos");
    mkdirSync(join(alien, "summer"), { recursive: true });
    utimesSync(alien, 0, 0);
    await folder.committer().check([]);
    expect([existsSync(other), existsSync(alien)]).toEqual([true, true]);
  });

  test("is removed without an owner if it is empty and not new", async () => {
    const [fresh, old] = [join(folder.around, ".out.sheaf-1"), join(folder.around, ".out.sheaf-2")];
    mkdirSync(fresh);
    mkdirSync(old);
    utimesSync(old, 0, 0);
    await folder.committer().check([]);
    expect([existsSync(fresh), existsSync(old)]).toEqual([true, false]);
  });

  test.runIf(process.platform === "linux")(
    "is removed if another process has the number of its owner",
    async () => {
      const left = leave({ pid: process.pid, birth: "12" });
      await folder.committer().check([]);
      expect(existsSync(left)).toBe(false);
    },
  );

  test("is kept if it is that of a running job", async () => {
    const job = folder.committer();
    job.prepare();
    await folder.committer().check([]);
    job.commitTask(0, 0, writePart(job, 0, 0, "x"));
    void job.commitJob(manifestOf(job));
    expect(folder.text()).toBe("x");
  });
});

// Permissions do not restrict root, so as root these tests run as the user nobody. They are skipped
// if that is impossible.
describe.runIf(isRoot)("OutputCommitter with few permissions", () => {
  test("a folder of the user gets the output, even if the parent belongs to somebody else", () => {
    mkdirSync(folder.path);
    chownSync(folder.path, NOBODY, NOBODY);
    chmodSync(folder.around, 0o755);
    const { ino } = statSync(folder.path);
    asNobody(() => folder.runJob("one"));
    expect(folder.text()).toBe("one");
    asNobody(() => folder.runJob("two", { overwrite: true }));
    expect(folder.text()).toBe("two");
    expect(statSync(folder.path).ino).toBe(ino);
    expect(readdirSync(folder.path).sort()).toEqual(["_SUCCESS", "part-00000", "part-00001"]);
  });

  test("a writable folder of somebody else in a sticky parent is filled, not replaced", () => {
    mkdirSync(folder.path);
    chmodSync(folder.path, 0o777);
    chmodSync(folder.around, 0o1777);
    const { ino } = statSync(folder.path);
    asNobody(() => folder.runJob("one"));
    expect(statSync(folder.path).ino).toBe(ino);
    expect(folder.text()).toBe("one");
    expect(readdirSync(folder.around)).toEqual(["out"]);
  });

  test("a folder without write permission is refused before any work", () => {
    mkdirSync(folder.path);
    chmodSync(folder.around, 0o777);
    for (const path of [folder.path, join(folder.path, "below")]) {
      const job = folder.committer({ output: path });
      void job.check([]);
      asNobody(() => {
        const error = errorOf(() => job.prepare());
        expect(error.code).toBe("OUTPUT_FAILED");
        expect(error.message).toContain(`Cannot make a folder for the output at ${path}: EACCES`);
        expect(error.message).toContain(
          `. ${folder.path} belongs to user 0 and group 0, with mode 755, and Sheaf runs as user ` +
            `${NOBODY} and `,
        );
      });
    }
    expect(readdirSync(folder.around)).toEqual(["out"]);
  });

  test("if the new output cannot be renamed, the old one is restored", () => {
    chmodSync(folder.around, 0o777);
    asNobody(() => folder.runJob("old"));
    const job = folder.committer({ overwrite: true });
    asNobody(() => {
      job.prepare();
      job.commitTask(0, 0, writePart(job, 0, 0, "new"));
    });
    // The user nobody can write to this folder of root, but cannot move it to another parent.
    const fresh = join(dirname(job.partsFolder), NEW_FOLDER);
    writeFileSync(join(fresh, "_bad", "map-00000.ndjson"), "{}\n");
    writeFileSync(join(fresh, "_logs", "map-00000.log"), "hello\n");
    writeFileSync(join(fresh, "_SUCCESS"), "");
    chownSync(join(fresh, "_SUCCESS"), NOBODY, NOBODY);
    chownSync(fresh, 0, 0);
    let error: SheafError | undefined;
    asNobody(() => {
      error = errorOf(() => job.commitJob(manifestOf(job)));
    });
    expect(error?.code).toBe("OUTPUT_FAILED");
    expect(error?.message).toContain(`Cannot commit the output at ${folder.path}: EACCES`);
    expect(folder.text()).toBe("old");
    job.abort();
    expect(readdirSync(folder.around)).toEqual(["out"]);
  });
});

test("an output from the image of a container can be overwritten", ({ skip }) => {
  folder.runJob("old");
  for (const name of ["_logs", "_bad"]) {
    mkdirSync(join(folder.path, name));
    writeFileSync(join(folder.path, name, "map-00000"), "old");
  }
  const canOverlay = asLowerLayer(folder.around, () => {
    // The kernel must refuse this rename, or the test would prove nothing.
    expect(() => renameSync(folder.path, `${folder.path}-2`)).toThrow("EXDEV");
    folder.runJob("new", { overwrite: true });
    expect(folder.text()).toBe("new");
    expect(readdirSync(folder.path).sort()).toEqual(["_SUCCESS", "part-00000", "part-00001"]);
    expect(readdirSync(folder.around)).toEqual(["out"]);
    folder.runJob("newer", { overwrite: true });
    expect(folder.text()).toBe("newer");
  });
  skip(!canOverlay, "This system mounts no overlay file system for this user.");
});

// Needs to mount a disk, which root alone may do; elsewhere these show as skipped.
describe.runIf(canMount())("OutputCommitter on a separate disk", () => {
  test("the mount point itself can be the folder.path, and be overwritten", () => {
    onDisk(folder.path, "1m", () => {
      folder.runJob("one");
      expect(folder.text()).toBe("one");
      folder.runJob("two", { overwrite: true });
      expect(folder.text()).toBe("two");
      expect(readdirSync(folder.path).sort()).toEqual(["_SUCCESS", "part-00000", "part-00001"]);
      expect(readdirSync(folder.around)).toEqual(["out"]);
    });
  });

  test("a disk that becomes full is NO_SPACE, and abort frees the space", () => {
    onDisk(folder.path, "256k", () => {
      const job = folder.committer();
      void job.check([]);
      job.prepare();
      const part = new PartWriter(job.partPath(0, 0), "none");
      part.writer.writeText("x".repeat(300_000));
      expect(errorOf(() => part.finish()).code).toBe("NO_SPACE");
      part.discard();
      job.abort();
      expect(readdirSync(folder.path)).toEqual([]);
      writeFileSync(join(folder.path, "all"), Buffer.alloc(200_000));
    });
  });

  test("a disk that is already full is NO_SPACE before any work", () => {
    onDisk(folder.path, "64k", () => {
      const hidden = join(folder.path, ".sheaf-full");
      expect(() => writeFileSync(hidden, Buffer.alloc(100_000))).toThrow("ENOSPC");
      const job = folder.committer();
      void job.check([]);
      expect(errorOf(() => job.prepare()).code).toBe("NO_SPACE");
      expect(readdirSync(folder.path)).toEqual([".sheaf-full"]);
    });
  });
});
