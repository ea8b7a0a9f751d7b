import { expect, onTestFinished, test, vi } from "vitest";
import { MIB } from "../base/limits.ts";
import { code } from "./generated/sort.ts";
import { borrowSlotMemory, isSwitchedOff, returnSlotMemory, SlotMemory } from "./slot-memory.ts";

test.each([
  [224, 128],
  [896, 256],
  [1792, 256],
  [14_336, 256],
])("an arena of %i MiB leaves room for merging, and %i MiB for groups", (arena, groups) => {
  const { mergeRoom, groupsRoom, buffer } = new SlotMemory(arena * MIB);
  expect(mergeRoom.end - mergeRoom.start).toBeGreaterThanOrEqual(32 * MIB);
  expect(groupsRoom.end - groupsRoom.start).toBe(groups * MIB);
  expect(buffer.byteLength).toBeGreaterThan((isSwitchedOff() ? mergeRoom : groupsRoom).end);
  expect(buffer.byteLength).toBeLessThan(2048 * MIB);
});

test("a memory is not reused once the kernels are switched on or off", () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const setting of ["on", "off", "on"]) {
    vi.stubEnv("SHEAF_KERNELS", setting);
    const memory = borrowSlotMemory(16 * MIB);
    returnSlotMemory(memory);
    expect(memory.kernel(code) === undefined).toBe(setting === "off");
  }
});
