import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { InputFile } from "../../../api/input.ts";
import { packInput, unpackInput } from "./planned-input.ts";

const file: fc.Arbitrary<InputFile> = fc.record(
  {
    path: fc.string({ unit: "binary" }),
    name: fc.string({ unit: "binary" }),
    index: fc.nat(),
    sizeBytes: fc.maxSafeNat(),
    modifiedMs: fc.double({ noNaN: true, noDefaultInfinity: true }).map((ms) => ms + 0),
    compression: fc.constantFrom("none", "gzip", "zstd"),
    inode: fc.maxSafeNat(),
    inodeChangedMs: fc.double({ noNaN: true, noDefaultInfinity: true }).map((ms) => ms + 0),
    fingerprint: fc.nat(),
  },
  { requiredKeys: ["path", "name", "index", "sizeBytes", "modifiedMs", "compression"] },
);

test("the next leader's driver gets each file as in the plan", async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(file)), (files) => {
      const input = { files };
      expect(unpackInput(packInput(input).toString())).toEqual(input);
    }),
  );
  const files = (await fc.sample(file, { numRuns: 2500 })).map((it, index) => ({ ...it, index }));
  expect(unpackInput(packInput({ files: [files] }).toString())?.files).toEqual([files]);
});

test("an incomplete plan, or one in another format, is ignored", async () => {
  const files = (await fc.sample(file, { numRuns: 2500 })).map((it, index) => ({ ...it, index }));
  const text = packInput({ files: [files] }).toString();
  for (const cut of [0, 10, text.indexOf("\n"), text.indexOf("\n") + 40, text.lastIndexOf("\n")]) {
    expect(unpackInput(text.slice(0, cut))).toBeUndefined();
  }
  expect(unpackInput(text.replace('"format":1', '"format":2'))).toBeUndefined();
});
