/** Datasets as a user runs them: inputs, errors, bad records, limits, and programs of their own. */

import { execFileSync } from "node:child_process";
import { readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { describe, expect, test } from "vitest";
import { type Changes, RunFolder } from "./support/run-folder.ts";

const ROOT = join(import.meta.dirname, "../..");
const MEMORY = 16 * 2 ** 20;
const ORDERS = `id,customer,amount\n${Array.from({ length: 100 }, (_, id) => `${id},${id % 7},${id / 4}\n`).join("")}`;

/** A folder whose job exports this expression, from line 5 on. */
function folderOf(dataset: string, files: Record<string, string> = {}): RunFolder {
  const job = `import { csv, from, outputs, resource, sinkOutput, text } from "sheaf";
const orders = from(csv({ columns: { id: "int", customer: "int", amount: "number" } }));
const names = from(csv({ columns: { id: "int", name: "string" } }), { name: "names", path: "names.csv" });
const many = (count) => from([0, 1]).flatMap(function* (half) { for (let n = half; n < count; n += 2) yield n; });
export default ${dataset};`;
  return new RunFolder({
    "job.ts": job,
    "in/orders.csv": ORDERS,
    "names.csv": "id,name\n1,one\n",
    ...files,
  });
}

async function recordsOf(dataset: string, changes: Changes = {}) {
  using folder = folderOf(dataset);
  const { text, result, events } = await folder.run({ slots: 1, ...changes });
  const warnings = events.flatMap((event) => (event.type === "warning" ? event.message : []));
  return {
    records: text
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line)),
    result,
    events,
    warnings,
  };
}

async function errorOf(dataset: string, changes: Changes = {}): Promise<string> {
  using folder = folderOf(dataset);
  return (await folder.fail({ slots: 1, maxAttempts: 1, ...changes })).error.message;
}

function sheaf(folder: RunFolder, ...words: string[]): string {
  return execFileSync(process.execPath, [join(ROOT, "bin/sheaf"), ...words], {
    cwd: folder.path,
    encoding: "utf8",
    stdio: "pipe",
  });
}

describe("branches", () => {
  // Two functions with effects take turns, so these tasks have no batches.
  const twice = (rows: string) =>
    `((rows) => rows.map((row) => ({ n: ++row.id })).concat(rows.map((row) => ({ n: ++row.id })))
  .aggregate((of) => ({ least: of.min("n"), sum: of.sum("n") })))(${rows})`;

  test.each([
    ["a reader", "orders"],
    ["a function of plain data", "orders.map(({ id }) => ({ id }))"],
    ["a shuffle", 'orders.groupBy("id").count()'],
  ])("do not see how another changes a record of %s", async (_, rows) => {
    expect((await recordsOf(twice(rows))).records).toEqual([{ least: 1, sum: 10_100 }]);
  });

  test("keep the identity of the program's own objects", async () => {
    const { records } = await recordsOf(`((kind) => {
  const rows = orders.map(({ id }) => ({ id, kind }));
  const same = () => rows.filter((row) => row.id++ >= 0 && row.kind === kind);
  return same().concat(same()).aggregate((of) => ({ rows: of.count() }));
})({ name: "order" })`);
    expect(records).toEqual([{ rows: 200 }]);
  });
});

describe("the inputs of a dataset", () => {
  const joined =
    'orders.join(names, "customer", "id").map(([{ id }, { name }]) => ({ id, name })).take(1)';

  test("are named on the command line, or have their own paths", () => {
    using folder = folderOf(joined, { "a=b.csv": "id,name\n0,zero\n" });
    expect(sheaf(folder, "run", "job.ts", "in", "-o", "-")).toBe("id,name\n1,one\n");
    expect(sheaf(folder, "run", "job.ts", "in", "--input", "names=a=b.csv", "-o", "-")).toBe(
      "id,name\n0,zero\n",
    );
  });

  test("are listed if a name is wrong or missing", async () => {
    expect(await errorOf(joined, { inputs: ["in", { name: "names.csv" }] })).toContain(
      'Did you mean "names"? It takes --input names=PATH.',
    );
    const two = 'from(text(), { name: "a" }).concat(from(text(), { name: "b" }))';
    expect(await errorOf(two, { inputs: { a: "in" } })).toBe(
      'The input "b" is missing. Add --input b=PATH. The job\'s inputs are a, b.',
    );
    expect(await errorOf(two)).toContain("The job takes --input a=PATH --input b=PATH.");
  });

  test("leave out the folders that a filter by name rules out", async () => {
    const days = 'from(csv({ columns: { day: "int", n: "int" } })).filter("day", (day) => day > 1)';
    using folder = folderOf(days, {
      "days/day=1/a.csv": "n\nbroken\n",
      "days/day=2/a.csv": "n\n5\n",
    });
    expect((await folder.run({ inputs: [folder.at("days")] })).text).toBe('{"day":2,"n":5}\n');
  });

  test("are shown by sheaf explain, with the lines, the columns and the kinds of joins", () => {
    using folder = folderOf(
      'orders\n.semiJoin(names, "customer", "id")\n.groupBy("customer").count()',
    );
    const text = sheaf(folder, "explain", "job.ts", "in", "--slots", "1");
    expect(text).toContain("reads  names: csv(), 1 file, 14 bytes; columns id\n");
    expect(text).toMatch(
      /Step 2: map, shuffle, reduce\n {2}reads {2}orders.csv: .*; columns customer\n/,
    );
    expect(text).toContain('job.ts:6  .semiJoin(names, "customer", "id")  [broadcast join]');
    expect(readdirSync(folder.path).sort()).toEqual(["in", "job.ts", "names.csv", "work"]);
  });
});

describe("a dataset's mistakes", () => {
  test("show the line, the record, its file and its byte", async () => {
    const message = await errorOf(
      'orders\n.map((order) => ({ ...order, at: order.id === 2 ? /a/ : 0 }))\n.sortBy("id")',
    );
    expect(message).toContain("its field at is of the class RegExp");
    expect(message).toMatch(/at job.ts:6:.*The record: 2,2,0.5\n {2}in .*orders.csv, at byte 34/s);
  });

  test("show the record after a shuffle, and after a slow call", async () => {
    expect(await errorOf('orders.groupBy("customer").count().map((row) => row.no.such)')).toMatch(
      /The record: { customer: \d, count: 1[45] }/,
    );
    const later =
      "orders.mapAsync(async (order) => order.id).map((id) => (id === 1 ? id.no.such : id))";
    expect(await errorOf(later)).toContain("The record: 1,1,0.25");
  });

  test.each([
    ["orders.filter(async () => false)", "filter() returned a promise"],
    ["orders.flatMap(() => undefined)", "Return an array of records"],
    ["orders.groupBy((order) => order.id).count()", "It must return an object"],
    ["orders.mapBatches(8, (batch) => batch.slice(1))", "an array of 7 for a batch of 8"],
    [
      'orders.using({ all: orders.asMap("customer") }).map((order) => order)',
      "two records with the key 0",
    ],
    [
      "orders.using({ all: names.asArray() }).map((_, { all }) => all[0].id++)",
      "read only property 'id'",
    ],
    [
      'orders.groupBy("customer").flatMap((_, all) => [[...all], [...all]])',
      "can be read only once",
    ],
  ])("are refused: %s", async (dataset, message) => {
    expect(await errorOf(dataset)).toContain(message);
  });

  test("do not reach a group's first record through its key", async () => {
    const { records } = await recordsOf(`orders.take(2).map(() => ({ day: new Date(0), list: [1] }))
      .groupBy("day", "list")
      .flatMap((key, all) => (key.day.setTime(5), key.list.push(2), [...all]))`);
    expect(records).toEqual(Array(2).fill({ day: "1970-01-01T00:00:00.000Z", list: [1] }));
  });

  test("are warned of if they only look like missing values", async () => {
    const untyped = "from(csv()).map((row) => Object.freeze(row))";
    expect((await recordsOf(`${untyped}.groupBy("costumer").count()`)).warnings).toEqual([
      "job.ts:5: No record of a task has a field 'costumer', so it counts as missing. Did you mean 'customer'?",
    ]);
    for (const join of ["join", "fullJoin"])
      expect(await errorOf(`${untyped}.${join}(names, "customer", "id")`)).toContain(
        "key 'customer' has strings, and the right key 'id' has numbers",
      );
  });
});

describe("--skip-bad-records", () => {
  const total = ".aggregate((of) => ({ rows: of.count() }))";

  test.each([
    [
      "a record, in all its branches",
      "((all) => outputs({ a: all" +
        total +
        ", b: all.map((o) => (o.id === 5 ? o.no.such : 0)).take(0) }))(orders)",
      99,
    ],
    [
      "a value that a measure refuses",
      'orders.aggregate((of) => ({ rows: of.count(), sum: of.sum((o) => (o.id === 5 ? "5" : 0)) })).select("rows")',
      99,
    ],
    [
      "one record of a batch",
      `orders.mapBatches(8, (batch) => batch.map((o) => (o.id === 5 ? o.no.such : o)))${total}`,
      99,
    ],
    [
      "one pair of a join",
      `orders.fullJoin(names, "customer", "id").map(([o]) => (o.id === 8 ? o.no.such : o))${total}`,
      99,
    ],
    [
      "all that a group has given",
      `orders.groupBy("customer").flatMap(function* (key, all) { yield* all; if (key.customer === 0) key.no.such; })${total}`,
      85,
    ],
  ])("leaves out %s", async (_, dataset, rows) => {
    const { records, result } = await recordsOf(dataset, { skipBadRecords: 1 });
    expect([records, result.skippedRecords]).toEqual([[{ rows }], 1]);
  });
});

describe("a user-defined aggregate", () => {
  const folded = (add: string, finish = "(ids) => ids.size") =>
    `orders.filter((it) => it.customer === 1).groupBy("customer").aggregate((of) => ({ n: of.fold("id", {
      start: () => new Set(), add: ${add}, merge: (a, b) => new Set([...a, ...b]), finish: ${finish} }) }))`;

  test("names or skips the record that it fails on", async () => {
    const failing = folded("(ids, id) => ids.add(id === 50 ? id.no() : id)");
    expect(await errorOf(failing)).toContain("50,1,12.5");
    const { records } = await recordsOf(failing, { skipBadRecords: 1, mapTasks: 3 });
    expect(records).toEqual([{ customer: 1, n: 14 }]);
  });

  test("must return its state, and names the group that it cannot finish", async () => {
    expect(await errorOf(folded("(ids, id) => { ids.add(id); }"))).toContain("returned undefined");
    expect(await errorOf(folded("(ids) => ids", "(ids) => ids.no()"))).toContain("the group 1");
  });
});

describe("large records", () => {
  test("are sorted into parts of similar sizes", async () => {
    const lines = Array.from({ length: 24 }, (_, n) => `${(n * 7) % 24}`.padEnd(700_000 + n * 999));
    using folder = folderOf(
      'from(text(), { path: "a.txt" }).sortBy((it) => Number(it)).map((it) => it.trim())',
      {
        "a.txt": lines.join("\n"),
      },
    );
    const { result } = await folder.run({ cwd: folder.path, inputs: [], partitions: 4 });
    expect(result.parts.map(({ records }) => records)).toEqual([6, 6, 6, 6]);
  });

  test("of a top-k go to the shuffle early, and keep their order", async () => {
    const { records, result } = await recordsOf(
      'many(400).map((n) => ({ n, text: "x".repeat(1e5) })).sortBy((it) => -(it.n >> 2)).take(50).map((it) => it.n)',
      { inputs: [] },
    );
    expect([records.length, ...records.slice(0, 5)]).toEqual([50, 396, 398, 397, 399, 392]);
    expect(result.counters.task.MAP_OUTPUT_RECORDS).toBeGreaterThan(100);
  });
});

describe("with little memory", () => {
  const options = { inputs: [], slots: 2, memoryBytes: MEMORY };

  test("one key may have any number of records on either side of a join", async () => {
    const [hot, two] = [
      'many(200_000).map((n) => ({ key: 1, n, text: "x".repeat(40) }))',
      "many(2).map((n) => ({ key: 1, n }))",
    ];
    const sums = ".aggregate((of) => ({ pairs: of.count(), sum: of.sum(([a, b]) => a.n + b.n) }))";
    const { records, result } = await recordsOf(
      `outputs({ a: ${hot}.fullJoin(${two}, "key", "key")${sums}, b: ${two}.fullJoin(${hot}, "key", "key")${sums} })`,
      options,
    );
    expect(records).toEqual(Array(2).fill({ pairs: 400_000, sum: 200_000 * 199_999 + 200_000 }));
    expect(result.counters.task.JOIN_OUTPUT_RECORDS).toBe(800_000);
  });

  test("a small left side keeps records without a match out of the shuffle", async () => {
    const joins = ["leftJoin", "semiJoin", "antiJoin"].map(
      (how) =>
        `${how}: few.${how}(large, (it) => [it.n, String(it.n).padEnd(999)], (it) => [it.n, String(it.n).padEnd(999)]).map((it) => ({ ${how}: it }))`,
    );
    const { records, result } = await recordsOf(
      `((few, large) => outputs({ ${joins} }))(from([{ n: 7 }, { n: -1 }, { n: {} }]), many(40_000).map((n) => ({ n })))`,
      // The last left record is bad in each join.
      { ...options, skipBadRecords: 3 },
    );
    expect(records.map((it) => JSON.stringify(it)).sort()).toEqual([
      '{"antiJoin":{"n":-1}}',
      '{"leftJoin":[{"n":-1},null]}',
      '{"leftJoin":[{"n":7},{"n":7}]}',
      '{"semiJoin":{"n":7}}',
    ]);
    expect(result.counters.task.MAP_OUTPUT_RECORDS).toBe(9);
  });

  test("measures of many values and of many groups spill", async () => {
    const measures =
      "(of) => ({ distinct: of.countDistinct((n) => String(n % 250_000).padEnd(99)), median: of.quantile((n) => n, 0.5) })";
    const groups =
      "many(400_000).groupBy((n) => ({ n: n % 150_000 })).count().groupBy('count').aggregate((of) => ({ groups: of.count() })).sortBy('count')";
    const { records, result } = await recordsOf(
      `outputs({ a: many(500_001).aggregate(${measures}), b: ${groups} })`,
      options,
    );
    expect(records).toEqual([
      { distinct: 250_000, median: 250_000 },
      { count: 2, groups: 50_000 },
      { count: 3, groups: 100_000 },
    ]);
    expect(result.counters.task.SPILLED_RECORDS).toBeGreaterThan(
      result.counters.task.REDUCE_INPUT_RECORDS,
    );
  });

  test("a side or a list that does not fit names the way out", async () => {
    expect(
      await errorOf("many(1).using({ all: many(300_000).asArray() }).map((n) => n)", options),
    ).toMatch(/Use join\(\) or leftJoin\(\).* raise --memory to \d+MB/);
    expect(
      await errorOf(
        'many(40).aggregate((of) => ({ all: of.list(() => "x".repeat(1e6)) }))',
        options,
      ),
    ).toContain("Use groupBy().flatMap(");
  });
});

describe("slow calls", () => {
  test("keep the order, respect their limit, and get every record", async () => {
    const calls = `((state) => orders.mapAsync(async ({ id }) => {
      state.most = Math.max(state.most, ++state.running);
      for (let turn = id % 5; turn > 0; turn--) await new Promise(setImmediate);
      state.running--;
      return id;
    }, { concurrency: 3 }).mapBatches(32, (ids) => ids.map((id) => [id, ids.length, state.most])))({ running: 0, most: 0 })`;
    const { records } = await recordsOf(calls, { partitions: 1 });
    expect(records).toEqual(Array.from({ length: 100 }, (_, id) => [id, id < 96 ? 32 : 4, 3]));
  });
});

test("a program runs its own dataset, and reads the records", () => {
  using folder = new RunFolder({
    "orders.csv": ORDERS,
    "program.mjs": `import { csv, from, run } from "sheaf";
const orders = from(csv({ columns: { customer: "int" } }), { name: "orders" });
const top = orders.groupBy("customer").count().sortBy("count").take(1);
console.log("once");
const result = await run(top.map((row) => ({ ...row, day: new Date(0) })), { inputs: { orders: "orders.csv" } });
for await (const record of result.records()) console.log(record);`,
    "node_modules/.keep": "",
  });
  symlinkSync(ROOT, folder.at("node_modules/sheaf"));
  const printed = execFileSync(process.execPath, ["program.mjs"], {
    cwd: folder.path,
    encoding: "utf8",
  });
  expect(printed).toBe("once\n{ customer: 2, count: 14, day: 1970-01-01T00:00:00.000Z }\n");
});

describe("a run drops nothing silently", () => {
  test("distinct uses all its keys", async () => {
    const { records } = await recordsOf('orders.distinct("customer", ({ id }) => id % 2)');
    expect(records).toHaveLength(14);
  });

  test("arrays keep their properties in a shuffle, also after many without any", async () => {
    const { records } = await recordsOf(`orders
      .map(({ id }) => id < 98 ? ["a", "b"] : id < 99 ? /(?<last>z)/.exec("xyz") : Object.assign(["y", "y"], { total: 7 }))
      .sortBy((list) => list[0]).map((list) => ({ ...list.groups, index: list.index, total: list.total }))`);
    expect(records.slice(-3)).toMatchObject([
      { total: null },
      { total: 7 },
      { last: "z", index: 2 },
    ]);
  });

  test("an array literal keeps a property that its sort key adds", async () => {
    const { records } = await recordsOf(`orders.map(({ id }) => [id, "a"])
      .sortBy((pair) => { if (pair[0] === 99) pair.total = 7; return pair[0]; }).map((pair) => pair.total ?? 0)`);
    expect(records.slice(-2)).toEqual([0, 7]);
  });

  test("functions that share a variable follow one of a step's two shuffles", async () => {
    const { records } =
      await recordsOf(`((seen) => orders.groupBy("amount").count().map(() => 0).concat(
      orders.groupBy("id").count().filter(({ id }) => seen.push(id) > 0).map(() => seen.at(-1))))([])`);
    expect(new Set(records.slice(100))).toEqual(new Set(Array(100).keys()));
  });

  test("missing parts of a descending key come last", async () => {
    const { records } = await recordsOf(`orders.filter(({ id }) => id < 4)
      .sortBy({ descending: ({ id }) => [[null, 9], [1, null], [1, 2], [3, 0]][id] }).map(({ id }) => id)`);
    expect(records).toEqual([3, 2, 1, 0]);
  });

  test.each([
    [1, [expect.stringMatching(/repeat\(\) at job.ts:\d.* has not converged/)]],
    [2, []],
  ])("a repeat that needs two rounds and gets %i", async (times, expected) => {
    const { warnings } = await recordsOf(`orders.take(1).map(() => 2)
      .repeat((all) => all.map((n) => n - 1), { times: ${times}, while: (all) => all.filter((n) => n > 0) })`);
    expect(warnings).toEqual(expected);
  });
});
