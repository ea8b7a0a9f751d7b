/** The lengths, items and fields that are read of nested JSON come from columns. */

import * as fc from "fast-check";
import { type Dataset, from, ndjson } from "sheaf";
import { expect, test } from "vitest";
import { IN_THIS_THREAD, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

type Value = { length?: number; 0?: { n?: number }; tags?: string[] } | undefined;
type Row = { id: number; a: Value; b: Value; c: Value };

const item = fc.record({ n: fc.option(fc.nat(9)) }, { requiredKeys: [] });
const kinds: fc.Arbitrary<unknown>[] = [
  fc.array(item, { maxLength: 3 }),
  fc.array(fc.array(fc.nat(9), { maxLength: 2 }), { maxLength: 3 }),
  fc.record({ length: fc.nat(9), 0: item, tags: fc.array(fc.string()) }, { requiredKeys: [] }),
  fc.string(),
];
const read = ({ id, a, b, c }: Row) => ({
  id,
  length: a?.length,
  first: b?.[0]?.n,
  tags: c?.tags?.length,
});

test.each([{}, { columns: { id: "int", a: "json?", b: "json?", c: "json?" } } as const])(
  "with the options %j",
  async (options) => {
    const taken = new Set<string>();
    for (const path of ["json fields", "json lists"] as const)
      onFastPath(path, () => taken.add(path));
    for (const kind of [...kinds, fc.oneof(...kinds)]) {
      const values = await fc.sample(fc.option(kind), { numRuns: 200 });
      const lines = values.map((it, id) => JSON.stringify({ id, a: it, b: it, c: it }));
      using folder = new RunFolder({ a: `${lines.join("\n")}\n` });
      const rows = from(ndjson(options as object), { path: folder.at("a") }) as Dataset<Row>;
      const found = await rows.map(read).sortBy("id").toArray(IN_THIS_THREAD);
      expect(found).toStrictEqual(lines.map((it) => read(JSON.parse(it))));
    }
    expect(taken.size).toBe(2);
  },
);
