import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { Decimal } from "../../../types/decimal.ts";
import { writeKey } from "../operators/encoding/keys.ts";
import { KeptValues } from "../operators/shuffle/kept-values.ts";
import { countDistinct } from "./count-distinct.ts";

test("countDistinct counts the different keys, also in pieces and through files", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sheaf-distinct-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const whole = fc.oneof(
    fc.integer({ min: -9, max: 30 }),
    fc.constantFrom(-0, 2 ** 25, 2 ** 40, 2 ** 63, -(2 ** 63)),
  );
  const value = fc.oneof(
    whole,
    whole.map(BigInt),
    whole.map((it) => it / 10),
    whole.map((it) => new Decimal(BigInt(it), 1)),
    whole.map((it) => new Date(it)),
    whole.map((it) => String(it).repeat(200)),
    fc.double(),
    fc.string(),
    fc.boolean(),
  );
  let [files, continued] = [0, 0];
  await fc.assert(
    fc.property(
      fc.array(value, { minLength: 200, maxLength: 400 }),
      fc.constantFrom(500, 1e6),
      (values, bytes) => {
        const room = {
          bytes,
          pieceBytes: 100,
          writeKey,
          openSpill: () => new KeptValues(join(folder, String(files++)), 0),
          onAlive() {},
        };
        const open = () => countDistinct.accumulator({} as never, room as never);
        const [mapped, reduced, states, keys] = [open(), open(), new ByteWriter(), new Set()];
        for (const [index, it] of values.entries()) {
          const key = new ByteWriter();
          writeKey(key, it, {});
          keys.add(key.written().join());
          mapped.add(index % 3, it);
        }
        for (const group of [0, 1, 2]) {
          mapped.write(group, { bytes: states } as never);
          for (; mapped.hasMore; continued++) mapped.writeMore!({ bytes: states } as never);
        }
        const reader = new ByteReader(states.bytes);
        while (reader.position < states.position) reduced.merge({ bytes: reader } as never);
        expect(reduced.finish()).toBe(keys.size);
        reduced.close!();
        expect(readdirSync(folder)).toEqual([]);
      },
    ),
    { numRuns: 20 },
  );
  expect(Math.min(files, continued)).toBeGreaterThan(0);
});
