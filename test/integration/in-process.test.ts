/** Jobs and datasets that run in the caller's thread, on the same engine as in threads. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import {
  csv,
  Decimal,
  defineJob,
  distinctWords,
  from,
  identity,
  int,
  type JobEvent,
  type JobResult,
  ndjson,
  parquet,
  range,
  resource,
  run,
  string,
  sum,
  text,
  withParams,
  words,
} from "sheaf";
import * as v from "valibot";
import { afterAll, describe, expect, test, vi } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = Array.from({ length: 40_000 }, (_, id) => ({
  id,
  word: `w${"abcdefg"[id % 7]}`,
  note: `the ${((id * 7919) % 40_009).toString(36)} of wa wb the wc the end of it all ${"x".repeat(id % 90)}`,
}));
const columns = { id: "int", word: "string", note: "string" } as const;
const folder = new RunFolder({
  "a.csv": `id,word,note\n${ROWS.map((row) => `${Object.values(row)}\n`).join("")}`,
  "a.ndjson": ROWS.map((row) => `${JSON.stringify(row)}\n`).join(""),
});
afterAll(() => folder[Symbol.dispose]());
const table = from(csv({ columns }), { path: folder.at("a.csv") });
const partsOf = ({ output, parts }: JobResult) =>
  parts.map(({ name }) => readFileSync(join(output, name), "latin1"));

describe("a query in the caller's thread", () => {
  test("writes the bytes that threads write, also while others interleave with it", async () => {
    await run(table, { output: folder.at("a.parquet") });
    const counts = { key: string(), value: int() };
    const jobsWith = (touch: () => unknown) =>
      [
        [table.filter(() => touch() !== null).sortBy("note"), "a.csv"],
        [
          table
            .join(
              table.map(({ id }) => ({ id: touch() ? id + 1 : 0 })),
              "id",
              "id",
            )
            .groupBy(([row]) => ({ word: row.word }))
            .count(),
          "a.csv",
        ],
        [
          from(ndjson({ columns }))
            .filter(() => touch() !== null)
            .groupBy("note")
            .count(),
          "a.ndjson",
        ],
        [
          from(parquet({ columns }))
            .mapAsync(async (row) => (touch() ? row : null))
            .distinct(),
          "a.parquet",
        ],
        [
          defineJob({
            input: text(),
            intermediate: counts,
            combine: sum,
            reduce: sum,
            async map(_, line, emit) {
              emit("x", 1);
              for (const word of words(line)) {
                if (touch() && word === "wc") await undefined;
                emit(word, 1);
              }
            },
          }),
          "a.csv",
        ],
        [
          defineJob({
            input: text(),
            intermediate: { key: string(), value: string() },
            partition: range(),
            reduce: identity,
            map(_, line, emit) {
              for (const word of distinctWords(line)) if (touch()) emit(word, "same");
            },
          }),
          "a.csv",
        ],
      ] as const;
    const slots: number[] = [];
    const onEvent = (event: JobEvent) => event.type === "job-started" && slots.push(event.slots);
    const start = ([job, input]: ReturnType<typeof jobsWith>[number]) =>
      run(job, {
        inputs: [folder.at(input)],
        output: folder.freshOutput(),
        partitions: 3,
        splitBytes: 2 ** 24,
        slots: 2,
        onEvent,
      });
    const expected: string[][] = [];
    for (const job of jobsWith(() => true)) expected.push(partsOf(await start(job)));
    expect(new Set(slots.splice(0))).toEqual(new Set([2]));
    const turns = { last: 0, changes: 0 };
    const touching = (id: number) => () => {
      if (turns.last !== id) turns.changes++;
      turns.last = id;
      return true;
    };
    const results = await Promise.all(
      [...jobsWith(touching(1)), ...jobsWith(touching(2))].map(start),
    );
    expect(new Set(slots)).toEqual(new Set([1]));
    expect(turns.changes).toBeGreaterThan(12);
    expect(
      results.map(
        (result, index) => String(partsOf(result)) === String(expected[index % expected.length]),
      ),
    ).not.toContain(false);
    const { SPILLED_RECORDS, MAP_OUTPUT_RECORDS } = results.at(-1)!.counters.task;
    expect(SPILLED_RECORDS).toBeGreaterThan(MAP_OUTPUT_RECORDS);
  });

  test("yields to the event loop, and stops when it is cancelled", async () => {
    const controller = new AbortController();
    const workDirectory = folder.at("work");
    let calls = 0;
    const slow = table.filter(() => {
      if (calls++ === 0) setImmediate(() => controller.abort());
      for (const endMs = performance.now() + 1; performance.now() < endMs;);
      return true;
    });
    await expect(slow.toArray({ signal: controller.signal, workDirectory })).rejects.toMatchObject({
      code: "CANCELLED",
    });
    expect(calls).toBeLessThan(100);
    expect(readdirSync(workDirectory)).toEqual([]);
  });

  test("yields among the results of one flatMap call, and keeps their order", async () => {
    let turns = 0;
    const timer = setInterval(() => turns++, 1);
    function* digits(n: number) {
      for (let digit = 0; digit < 10; digit++) yield 10 * n + digit;
    }
    const rows = await from([0])
      .flatMap((n) => [...digits(n)])
      .flatMap(digits)
      .map((n) => {
        for (const endMs = performance.now() + 1; performance.now() < endMs;);
        return { n, turns };
      })
      .toArray()
      .finally(() => clearInterval(timer));
    expect(rows.map(({ n }) => n)).toEqual([...Array(100).keys()]);
    expect(new Set(rows.map((row) => row.turns)).size).toBeGreaterThan(3);
  });

  test("may await other queries", async () => {
    const doubled = from([1, 2]).mapAsync((n) =>
      from([n, n])
        .aggregate((of) => ({ sum: of.sum((m) => m) }))
        .toArray(),
    );
    expect(await doubled.toArray()).toEqual([[{ sum: 2 }], [{ sum: 4 }]]);
  });

  test("has its own params and resources", async () => {
    const log: string[] = [];
    const connection = resource(
      () => log.push("open"),
      () => log.push("close"),
    );
    const query = withParams(v.object({ word: v.string() }), ({ word }) => {
      log.push("build");
      return from([1, 2])
        .using({ connection })
        .map((n) => word + n);
    });
    const results = await Promise.all(
      ["a", "b"].map((word) => query.toArray({ params: { word } })),
    );
    expect(results.join()).toBe("a1,a2,b1,b2");
    expect(log.toSorted().join()).toBe("build,build,close,close,open,open");
  });

  test("is not retried with the state of a failed attempt, and shows the line", async () => {
    const seen = new Set<number>();
    const query = table.filter(({ id }) => {
      if (seen.has(id)) return false;
      if (seen.add(id).size === 9) throw new Error("once");
      return true;
    });
    await expect(query.toArray()).rejects.toThrow(
      /not retried.*maxAttempts.*> +\d+ \| +if \(seen.add/s,
    );
  });

  test("calls its functions once for a bad record", async () => {
    let calls = 0;
    const query = from(["1", "{", "3"]).map((line) => [++calls, JSON.parse(line)]);
    expect(String(await query.toArray({ skipBadRecords: 1 }))).toBe("1,1,3,3");
  });

  test("fails if it waits for ever", async () => {
    const never = new Promise(() => {});
    await expect(
      from([1])
        .mapAsync(() => never)
        .toArray({ taskTimeoutMs: 1000 }),
    ).rejects.toThrow("No progress for 1 s");
  });

  test("says once how a large input gets all cores", async () => {
    folder.write("large.txt", `${"x".repeat(1023)}\n`.repeat(9000));
    let lines = 0;
    const warnings: string[] = [];
    const onEvent = (event: JobEvent) => event.type === "warning" && warnings.push(event.message);
    for (const _ of [1, 2])
      await from(text(), { path: folder.at("large.txt") })
        .filter(() => lines++ < 0)
        .toArray({ onEvent });
    expect(lines).toBe(18_000);
    expect(warnings).toEqual([
      expect.stringMatching(/may change "lines" \(.*in-process.test.ts:\d+\). To use all cores/),
    ]);
  });
});

describe("a self-contained query", () => {
  test("runs in threads", async () => {
    const result = await run(table.map(() => threadId).distinct());
    for await (const id of result.records()) expect(id).not.toBe(threadId);
    expect(result.counters.task.MAP_INPUT_RECORDS).toBe(ROWS.length);
  });

  test("has the program's own script in process.argv", async () => {
    const query = from([1]).map(() => [process.argv[1], threadId > 0]);
    expect(await query.toArray({ slots: 2 })).toEqual([[process.argv[1], true]]);
  });

  test("has the present value of a captured decimal in the keys of its cache", async () => {
    const results: unknown[] = [];
    for (const rate of ["1.19", "1.07", "1.19"].map((each) => Decimal.from(each))) {
      const result = await run(
        from([2]).map((n) => String(rate.times(n))),
        { cache: folder.at("cache") },
      );
      for await (const gross of result.records())
        results.push(gross, result.counters.task.CACHED_MAP_TASKS ?? 0);
    }
    expect(results).toEqual(["2.38", 0, "2.14", 0, "2.38", 1]);
  });

  test("shows its own line if it fails there", async () => {
    const query = from([1]).map((n) => {
      throw new Error(`${n} in thread ${threadId}`);
    });
    await expect(query.toArray({ slots: 2, maxAttempts: 1 })).rejects.toThrow(
      /in thread [1-9].*> +\d+ \| +throw new Error/s,
    );
  });

  test("keeps what repeat() and aggregate() have built, without calling their functions again", async () => {
    let factor = 2;
    const query = from([{ n: 1 }, { n: 2 }]).repeat(
      (before) => {
        const now = factor++;
        return before.aggregate((of) => ({ n: of.sum(({ n }) => n * now) }));
      },
      { times: 9, while: (after) => after.filter(({ n }) => n < 20) },
    );
    expect(await query.map(({ n }) => [n, threadId > 0]).toArray({ slots: 2 })).toEqual([
      [24, true],
    ]);
  });
});

test("a query with a cache runs as a copy if it may change a value, and says so", async () => {
  const memo = new Map<number, number>();
  const query = from([1]).map((n) => memo.get(n) ?? memo.set(n, 2 * n).get(n));
  const events: JobEvent[] = [];
  const options = { cache: folder.at("cache"), onEvent: (event: JobEvent) => events.push(event) };
  expect(await query.toArray(options)).toEqual([2]);
  expect((await run(query, options)).counters.task.CACHED_MAP_TASKS).toBe(1);
  expect(events).toContainEqual({
    type: "warning",
    message: expect.stringMatching(/as a copy.*"memo"/),
  });
});

test("toArray() works with fake timers", async () => {
  vi.useFakeTimers();
  vi.stubGlobal("performance", Object.assign(Object.create(null), { now: () => 0 }));
  try {
    expect(
      await from([2, 1])
        .sortBy((n) => n)
        .toArray(),
    ).toEqual([1, 2]);
  } finally {
    vi.unstubAllGlobals().useRealTimers();
  }
});

test("toArray() names the options that it cannot use", async () => {
  await expect(table.toArray({ output: "out" } as never)).rejects.toThrow('no option "output"');
  await expect(table.toArray({ input: [] } as never)).rejects.toThrow('Did you mean "inputs"?');
});

test("toArray makes a work directory that does not exist, and removes it", async () => {
  using own = new RunFolder({});
  expect(await from([1]).toArray({ workDirectory: own.at("new/work") })).toEqual([1]);
  expect(readdirSync(own.path)).not.toContain("new");
});

test("toArray reads nothing of its own from a work directory among its input", async () => {
  using own = new RunFolder({ "data/a.json": '{"n":1}' });
  const rows = from(ndjson(), { path: own.at("data/**/*.json") });
  expect(await rows.toArray({ workDirectory: own.at("data/tmp") })).toEqual([{ n: 1 }]);
});
