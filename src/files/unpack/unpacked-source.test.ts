import { expect, test, vi } from "vitest";
import type { InputFile } from "../../api/input.ts";
import { MemorySource } from "../read/memory-source.ts";
import { UnpackedSource } from "./unpacked-source.ts";

test("UnpackedSource lets its decompressor free its memory if it is closed before the end", async () => {
  const free = vi.fn();
  async function* unpack() {
    try {
      yield Buffer.from("text");
    } finally {
      free();
    }
  }
  const source = new UnpackedSource(
    {} as InputFile,
    new MemorySource(Buffer.alloc(0), 0),
    async () => unpack,
  );
  expect(await source.read(Buffer.alloc(4), 0, 4)).toBe(4);
  source.close();
  await expect.poll(() => free).toHaveBeenCalledOnce();
});
