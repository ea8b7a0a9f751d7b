/** Holds the kernel that turns documents into lines to the plain code. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { onFastPath } from "../../../test/support/fast-paths.ts";
import { borrowSlotMemory, returnSlotMemory } from "../../kernels/slot-memory.ts";
import { RecordLines, type RecordPlace } from "./record-lines.ts";

const text = fc.string({ unit: fc.constantFrom(...'\\\\""{]\né', "some letters"), maxLength: 20 });
const record = fc
  .tuple(fc.dictionary(text, fc.oneof(text, fc.array(fc.nat())), { maxKeys: 3 }), fc.nat(2))
  .map(([value, indent]) => JSON.stringify(value, undefined, indent));
const gap = fc.constantFrom(",", ",", ",\r\n\t", "", " 1,", "\x1e");
const damage = fc.array(fc.tuple(fc.nat(), fc.constantFrom(...'\\"\n\r[}\0')), { maxLength: 2 });
const place = fc.constantFrom<RecordPlace>({ each: "value" }, { each: "element", array: [] });

test("the kernel rewrites any document as the plain code does", async () => {
  let byKernel = 0;
  onFastPath("document bytes", (bytes) => {
    byKernel += bytes;
  });
  const records = fc.array(fc.tuple(record, gap), { minLength: 8 });
  const size = fc.integer({ min: 256, max: 2000 });
  const property = fc.property(records, damage, place, size, (all, changes, place, size) => {
    const body = all.flat().join("");
    const rewrite = () => {
      const bytes = Buffer.from(place.each === "value" ? body : `[${body}]`);
      for (const [at, sign] of changes) bytes.write(sign, at % bytes.length);
      const [lines, joints] = [new RecordLines(place), [] as number[]];
      for (let at = 0; at < bytes.length; at += size) {
        lines.rewrite(bytes, at, Math.min(bytes.length, at + size), at);
        joints.push(...lines.joints);
      }
      lines.finish();
      return [bytes.toString("latin1"), joints, lines.fault];
    };
    const [expected, memory] = [rewrite(), borrowSlotMemory(2 ** 24)];
    const found = rewrite();
    returnSlotMemory(memory);
    expect(found).toEqual(expected);
  });
  await fc.assert(property, { numRuns: 400 });
  if (process.env.SHEAF_KERNELS !== "off") expect(byKernel).toBeGreaterThan(50_000);
});

test("a stray closing bracket between values becomes a line, which is a bad record", () => {
  const bytes = Buffer.from("{\n} ] {}");
  new RecordLines({ each: "value" }).rewrite(bytes, 0, bytes.length, 0);
  expect(bytes.toString()).toBe("{ }\n]\n{}");
});
