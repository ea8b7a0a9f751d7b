import { describe, expect, test } from "vitest";
import { InputFolder } from "../../test/support/input-folder.ts";
import { limited, slotSizes } from "./machine.ts";

const MIB = 2 ** 20;
const HOST = { processors: 64, memoryBytes: 262_144 * MIB };

describe("limited", () => {
  test.each([
    [
      "version 2, with limits on different levels",
      {
        "proc/self/cgroup": "0::/pod/app\n",
        "sys/fs/cgroup/pod/app/cpu.max": "max 100000\n",
        "sys/fs/cgroup/pod/app/memory.max": `${2048 * MIB}\n`,
        "sys/fs/cgroup/pod/cpu.max": "250000 100000\n",
        "sys/fs/cgroup/pod/memory.max": "max\n",
      },
    ],
    [
      "version 1, in a container that sees its group at the top",
      {
        "proc/self/cgroup": "5:cpuset:/docker/a\n4:memory:/docker/a\n3:cpu,cpuacct:/docker/a\n",
        "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us": "300000\n",
        "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "100000\n",
        "sys/fs/cgroup/memory/memory.limit_in_bytes": `${2048 * MIB}\n`,
      },
    ],
  ])("reads cgroups of %s", (_what, files) => {
    using root = new InputFolder(files);
    expect(limited(HOST, root.path)).toEqual({ processors: 3, memoryBytes: 2048 * MIB });
  });

  test("gives the machine if there are no limits", () => {
    using root = new InputFolder({
      "proc/self/cgroup": "4:memory:/\n1:cpu:/\n0::/\n",
      "sys/fs/cgroup/cpu/cpu.cfs_quota_us": "-1\n",
      "sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
      "sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
    });
    expect(limited(HOST, root.path)).toEqual(HOST);
  });
});

test.each([
  [{}, 262_144, 64, 256],
  [{}, 2048, 10, 64],
  [{ slots: 4 }, 2048, 4, 256],
  [{ memoryBytes: 512 * MIB }, 2048, 3, 512],
  [{}, 256, 1, 16],
])("slotSizes: %j with 64 processors and %i MB", (chosen, machineMiB, slots, slotMiB) => {
  const machine = { processors: 64, memoryBytes: machineMiB * MIB };
  expect(slotSizes(chosen, machine)).toEqual({ slots, memoryBytes: slotMiB * MIB });
});
