/** Random predicates on random Parquet files: a pruned read gives what an unpruned one does. */

import * as fc from "fast-check";
import type { SchemaElement } from "hyparquet";
import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { InputFolder } from "../../../../../test/support/input-folder.ts";
import type { InputFile, InputFormat, Position } from "../../../../api/input.ts";
import type { Bound, Verdict } from "../../../../api/scan.ts";
import { parquet } from "../../../../formats/parquet/parquet.ts";
import { UNKNOWN } from "../../../../types/data-type.ts";
import { liftAll } from "../../expressions/lift.ts";
import { DATA } from "../../expressions/value-type.ts";
import { recordTypeOf } from "../schema/record-type.ts";
import { columnTests } from "./column-tests.ts";
import { judge } from "./judge.ts";

type Predicate = (row: unknown, scope: object) => unknown;

async function lifted(source: string) {
  const f = new Function(`return (r, { count }) => ${source}`)() as Predicate;
  const bundle = { code: String(f), hash: source };
  const all = await liftAll([f], { remember: (_, compute) => compute(), bundle });
  return { f, expression: all.get(f)! };
}

const DAYS: [Bound, Bound] = [new Date("2024-03-02"), new Date("2024-04-30")];

test.each<[string, [Bound, Bound], Verdict]>([
  ["r.v > 5 && r.v < 9", [9, 20], "none"],
  ["!(r.v < 5)", [1, 4], "some"],
  ["r.v === undefined || r.v * -2 < 0", [1, 4], "all"],
  ["[1, 7].includes(r.v) || new Set([9]).has(r.v)", [2, 6], "none"],
  ["r.v === 3", [2n, 6n], "none"],
  ["r.v < 5", ["10", "9"], "some"],
  ['r.v?.startsWith("ab")', ["ac", "b"], "none"],
  ['r.v.startsWith("ab")', ["ac", "b"], "some"],
  ['typeof r.v === "object"', ["a", "z"], "some"],
  ['typeof r.v === "string" && r.v > "x"', ["a", "c"], "none"],
  ["r.v && r.v.getUTCFullYear() === 2024 && r.v.getUTCMonth() === 6", DAYS, "none"],
  ['r.v?.toISOString().slice(0, 7) === "2024-05"', DAYS, "none"],
  ['r.v >= new Date("2024-05-01")', DAYS, "none"],
  ["r.v % 2 === 0 && r.v > 9", [1, 4], "none"],
  ['(count("seen"), r.v > 9)', [1, 4], "some"],
  ["Math.random() < 2 && r.v > 9", [1, 4], "some"],
])("judge decides %s for values that may be missing", async (source, bounds, verdict) => {
  const zones = new Map([["v", { bounds, mayBeMissing: true, mayBeNaN: false }]]);
  expect(judge((await lifted(source)).expression, zones, DATA)).toBe(verdict);
});

const LONG = "a".repeat(20);
const TEXTS = [
  "",
  "10",
  "9",
  "a",
  `${LONG}b`,
  `${LONG}c`,
  "ab",
  "a\uffff",
  "a😀",
  "b",
  "\ue000",
  "😀",
];
const MICROS = { type: "TIMESTAMP", unit: "MICROS", isAdjustedToUTC: true } as const;
/** The values of each column are in Parquet's order. */
const COLUMNS: Record<string, [Omit<SchemaElement, "name">, unknown[]]> = {
  i: [{ type: "INT64" }, [-(2n ** 60n), -2n, -1n, 0n, 1n, 2n, 9n, 10n, 2n ** 60n]],
  f: [{ type: "DOUBLE" }, [-Infinity, -1, -0, 0, 0.5, Number.NaN, 1, 9, Infinity]],
  m: [
    { type: "INT32", converted_type: "DECIMAL", precision: 9, scale: 1 },
    [-1, 0, 0.3, 0.5, 1, 10],
  ],
  s: [{ type: "BYTE_ARRAY", converted_type: "UTF8" }, TEXTS],
  t: [{ type: "INT64", logical_type: MICROS }, [-1001n, -1n, 0n, 999n, 1000n, 1001n, 10n ** 14n]],
  b: [{ type: "BOOLEAN" }, [false, false, true, true]],
};
const NAMES = Object.keys(COLUMNS);
const FORMATS: InputFormat<Position, unknown>[] = [
  parquet(),
  parquet({
    columns: { i: "bigint?", f: "number?", m: "number?", s: "string?", t: "date?", b: "boolean?" },
  }),
  parquet({ columns: { i: "string?", f: "float32?", m: "string?", t: "string?" }, others: true }),
];

const oneOf = (all: string) => fc.constantFrom(...all.split(";"));
const filled = (form: fc.Arbitrary<string>, ...parts: fc.Arbitrary<string>[]) =>
  fc.tuple(form, ...parts).map((all) => all[0].replace(/\$(\d)/g, (_, at) => all[Number(at)]!));
const numbers = oneOf('-1;0;-0;0.3;1;2;9;1970;1n;NaN;Infinity;null;undefined;true;"9";new Date(1)');
const texts = fc.constantFrom(...TEXTS, "1970", 9).map((it) => JSON.stringify(it));
const numeric = filled(
  oneOf("$1;$1;$1;-$1;$1 * $2;$2 - $1;$1 + $2;$1 / $2;$2 / $1;$1 ?? $2;Number($1);Math.floor($1)"),
  oneOf(
    "r.i;r.f;r.m;r.t;r.b;r.t.getTime();r.t?.getUTCFullYear();r.t?.getUTCMonth();r.t?.getFullYear()",
  ),
  numbers,
);
const textual = oneOf("r.s;r.s;r.i;r.s?.slice(0, 1);r.s.slice(1);r.t?.toISOString().slice(0, 4)");
const sign = oneOf("<;<=;>;>=;===;!==;==;!=");
const FORMS = "($1) $2 ($3);($3) $2 ($1);[$3, 2].includes($1);$1";
const atom = fc.oneof(
  filled(oneOf(FORMS), numeric, sign, fc.oneof(numbers, numbers, numeric)),
  filled(oneOf(`${FORMS};$1?.startsWith($3)`), textual, sign, texts),
);
const JOINS = '$1;!($1);($1) && ($2);($1) || ($2);($1) ? ($2) : false;($1) && (count("n"), $2)';
const predicates = filled(oneOf(JOINS), filled(oneOf(JOINS), atom, atom), atom);

/** Each stretch of rows has a few neighbouring values in each column. */
async function tableOf(seed: number): Promise<Buffer> {
  const stretch = fc.tuple(fc.nat(99), fc.constantFrom(1, 1, 2, 3), fc.nat(7));
  const columnData = Object.entries(COLUMNS).map(async ([name, [, values]], index) => ({
    name,
    columnIndex: true,
    encoding: "PLAIN" as const,
    data: (
      await fc.sample<[number, number, number]>(stretch, {
        seed: 9 * seed + index,
        numRuns: 20,
        plugins: [fc.unbiased()],
      })
    ).flatMap(([first, width, nulls]) =>
      Array.from({ length: 6 }, (_, at) =>
        nulls === 0 || (nulls === 1 && at === 2)
          ? null
          : values[(first + (at % width)) % values.length],
      ),
    ),
  }));
  const fields = NAMES.map((name) => ({
    name,
    repetition_type: "OPTIONAL" as const,
    ...COLUMNS[name]![0],
  }));
  // Only a large row group is pruned by its pages.
  const padding = { name: "z", data: Array(120).fill("z".repeat(600)), encoding: "PLAIN" as const };
  return Buffer.from(
    parquetWriteBuffer({
      schema: [{ name: "root", num_children: 7 }, ...fields, { ...fields[3]!, name: "z" }],
      columnData: [...(await Promise.all(columnData)), padding],
      codec: "UNCOMPRESSED",
      rowGroupSize: seed % 2 === 0 ? 6 : 60,
      pageSize: 40,
    }),
  );
}

/** The rows that pass, throw or count. */
async function outcomes(
  format: InputFormat<Position, unknown>,
  file: InputFile,
  cut: number,
  f: Predicate,
) {
  const segments = [
    { file, start: 0, end: cut },
    { file, start: cut, end: file.sizeBytes },
  ];
  const reader = format.only!(NAMES).open({ index: 0, segments, sizeBytes: file.sizeBytes });
  const seen: [what: string, offset: number, row: unknown][] = [];
  let rows = 0;
  while (await reader.fill()) {
    for (; reader.next(); rows++) {
      const note = (what: string) => seen.push([what, reader.key.offset, reader.value]);
      try {
        if (f(reader.value, { count: note })) note("passes");
      } catch {
        note("throws");
      }
    }
  }
  return { seen, rows };
}

test("a scan skips no row that passes, throws or counts", async () => {
  using folder = new InputFolder(
    Object.fromEntries((await Promise.all([0, 1, 2, 3].map(tableOf))).entries()),
  );
  const skipped = { groups: 0, rowsOfPages: 0 };
  await fc.assert(
    fc.property(
      predicates,
      fc.nat(3),
      fc.nat(2),
      fc.nat(70_000),
      async (source, seed, which, cut) => {
        const [{ f, expression }, file, format] = [
          await lifted(source),
          folder.file(`${seed}`),
          FORMATS[which]!,
        ];
        const counts = { skippedRows: 0, skippedGroups: 0, groups: 0 };
        const pruning = format.pruning!({
          fields: NAMES,
          counts,
          judge: (zones) => judge(expression, zones, DATA),
        });
        const { seen, rows } = await outcomes(pruning, file, cut, f);
        expect({ seen, rows: rows + counts.skippedRows }).toEqual(
          await outcomes(format, file, cut, f),
        );
        skipped.groups += counts.skippedGroups;
        if (counts.skippedGroups === 0) skipped.rowsOfPages += counts.skippedRows;
      },
    ),
    { numRuns: 80 },
  );
  expect(Math.min(skipped.groups, skipped.rowsOfPages)).toBeGreaterThan(100);
});

test("the tests of single columns keep each row that passes, throws or counts", async () => {
  using folder = new InputFolder({ table: await tableOf(1) });
  const format = FORMATS[1]!;
  const { seen } = await outcomes(format, folder.file("table"), 0, () => true);
  const conjunctions = filled(
    oneOf('($1) && ($2) && ($3);($1) && !count("n") && ($3)'),
    atom,
    predicates,
    atom,
  );
  let dropped = 0;
  await fc.assert(
    fc.property(conjunctions, async (source) => {
      const { f, expression } = await lifted(source);
      const tests = columnTests(expression, recordTypeOf(format, UNKNOWN));
      const gone = seen.filter(([, , row]) =>
        tests.some((it) => !it.passes!(Object(row)[it.field])),
      );
      expect(gone.filter(([, , row]) => f(row, { count: expect.unreachable }))).toEqual([]);
      dropped += gone.length;
    }),
    { numRuns: 200 },
  );
  expect(dropped).toBeGreaterThan(1000);
});
