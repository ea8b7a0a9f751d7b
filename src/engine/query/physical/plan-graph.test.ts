import { describe, expect, test } from "vitest";
import { from, resource } from "../../../api/dataset/from.ts";
import { outputs } from "../../../api/dataset/write.ts";
import { MIB } from "../../../base/limits.ts";
import { csv } from "../../../formats/csv/csv.ts";
import { resolvePlan } from "../logical/resolve.ts";
import { addWriters } from "./add-writers.ts";
import { SizeGuesses, type StoredSize } from "./join-choice.ts";
import { lower } from "./lower.ts";
import type { Operator } from "./operators.ts";
import { planGraph, type Wave } from "./plan-graph.ts";

const GIB = 1024 * MIB;
const table = (name: string) =>
  from(csv({ columns: { id: "int", key: "int", note: "string" } }), { name });
const [big, other, small] = [table("big"), table("other"), table("small")];
const SIZES: Record<string, number> = { big: 100 * GIB, other: 50 * GIB, small: MIB };

async function graphOf(exported: object) {
  const stated = await lower(await resolvePlan(exported, {}));
  const plain = {
    format: "ndjson",
    isOneFile: false,
    partitionBy: [],
    schema: { kind: "unknown" },
    needsShapes: false,
  } as const;
  return addWriters(
    stated,
    stated.outputs.map(({ name }) => ({ name, ...plain })),
  );
}

/**
 * The waves, with each step as the methods that it runs. What is stored has `bytes`, or its guess.
 */
async function wavesOf(exported: object, bytes?: number): Promise<string[][]> {
  const graph = await graphOf(exported);
  const waves = planGraph<StoredSize>(
    graph,
    graph.sources.map(({ name }) => SIZES[name!]!),
  );
  const all: string[][] = [];
  for (let next = waves.next(); next.done !== true;) {
    const { steps, guess } = next.value;
    const wordsOf = (operator: Operator) =>
      operator.kind === "source"
        ? [graph.sources[operator.source]!.name]
        : operator.calls.map(({ method }) => method);
    all.push(
      steps.map(
        ({ operators, shuffles }) => `${operators.flatMap(wordsOf).join(" ")} (${shuffles.length})`,
      ),
    );
    const stored = steps.flatMap((step) => step.outputs);
    next = waves.next(
      new Map(stored.map((each) => [each, { records: 1, bytes: bytes ?? guess(each).bytes }])),
    );
  }
  return all;
}

describe("planGraph", () => {
  test("puts all between two shuffles into one task, and has no reduce without a shuffle", async () => {
    const rows = big.filter(({ id }) => id > 0).select("key");
    expect(await wavesOf(rows)).toEqual([["big filter select (0)"]]);
    expect(
      await wavesOf(
        rows
          .groupBy("key")
          .count()
          .map((row) => row)
          .sortBy("count"),
      ),
    ).toEqual([["big filter select groupBy count map (1)"], ["sortBy (1)"]]);
  });

  test("reads a file once for all branches, and runs independent steps together", async () => {
    const branches = {
      a: big.groupBy("key").count(),
      b: big.distinct("id"),
      c: big.select("id"),
      d: other.select("id"),
    };
    expect(await wavesOf(outputs(branches))).toEqual([
      ["big groupBy count distinct select (2)", "other select (0)"],
    ]);
  });

  test("lets a branch wait for the side of another, so that nothing is stored for it", async () => {
    const named = big.using({ small: small.asArray() }).map((row) => row);
    expect(await wavesOf(outputs({ named, all: big.select("id") }))).toEqual([
      ["small (0)"],
      ["big map select (0)"],
    ]);
  });

  test("stores a file's records if a side needs them first", async () => {
    const total = big.aggregate((of) => ({ rows: of.count() })).asArray();
    expect(await wavesOf(big.using({ total }).map((row) => row))).toEqual([
      ["big aggregate (1)"],
      ["map (0)"],
    ]);
  });

  test("stores no second copy of records for a shuffle whose key is computed", async () => {
    const rows = big.distinct("id");
    const [byName, byParity] = [rows.groupBy("key"), rows.groupBy(({ id }) => ({ odd: id % 2 }))];
    const graph = await graphOf(outputs({ a: byName.take(2), b: byParity.take(2) }));
    const { steps } = planGraph(graph, [GIB]).next().value as Wave<StoredSize>;
    expect(steps.flatMap((step) => step.outputs.map(({ kind }) => kind))).toEqual(["distinct"]);
  });

  test("stores only the keys if no shuffle needs the records, which may be any value", async () => {
    const rows = big.distinct("id").map(({ note }) => new URL(note));
    const a = rows.groupBy(({ host }) => ({ host })).count();
    const b = rows.groupBy(({ port }) => ({ port })).count();
    const graph = await graphOf(outputs({ a, b }));
    const { steps } = planGraph(graph, [GIB]).next().value as Wave<StoredSize>;
    expect(steps.flatMap((step) => step.outputs.map((it) => "pickers" in it))).toEqual([
      true,
      true,
    ]);
  });

  test("sends a small side of a join to every slot, in both directions", async () => {
    expect(await wavesOf(big.join(small, "key", "id"))).toEqual([["small (0)"], ["big join (0)"]]);
    expect(await wavesOf(small.join(big, "id", "key"))).toEqual([["small (0)"], ["big join (0)"]]);
    // The small side only filters the other, whose matches go through a shuffle.
    expect(await wavesOf(small.leftJoin(big, "id", "key"))).toEqual([
      ["small (0)"],
      ["big leftJoin (1)"],
    ]);
    expect(await wavesOf(big.join(other, "key", "id"))).toEqual([["big other join (1)"]]);
  });

  test("chooses the kind of a join by the size that a side turns out to have", async () => {
    const joined = big.join(other.groupBy("key").count(), "key", "key");
    expect(await wavesOf(joined, MIB)).toEqual([["other groupBy count (1)"], ["big join (0)"]]);
    expect(await wavesOf(joined, GIB)).toEqual([["other groupBy count (1)"], ["big join (1)"]]);
  });

  test("broadcasts one large side to a far larger one, but not two", async () => {
    const one = big.join(other.groupBy("key").count(), "key", "key");
    const two = one.join(other.groupBy("id").count(), ([it]) => it.id, "id");
    expect((await wavesOf(one, 50 * MIB))[1]).toEqual(["big join (0)"]);
    expect((await wavesOf(one, 70 * MIB))[1]).toEqual(["big join (1)"]);
    expect((await wavesOf(two, 50 * MIB))[1]).toEqual(["big join (1)"]);
  });

  test("computes once what does not depend on the round", async () => {
    const model = resource(() => 1);
    const rounds = small.repeat(
      (before) =>
        before.semiJoin(
          big.using({ model }).filter(({ id }) => id > 0),
          "id",
          "id",
        ),
      { times: 3 },
    );
    const round = ["semiJoin (1)"];
    expect(await wavesOf(rounds)).toEqual([
      ["small (0)", "big filter (0)"],
      round,
      round,
      round,
      [" (0)"],
    ]);
  });

  test("reads concatenated files in one step", async () => {
    expect(await wavesOf(big.concat(other.select("id", "key", "note")).distinct())).toEqual([
      ["big other select concat distinct (1)"],
    ]);
  });
});

describe("addWriters", () => {
  test("finds the columns that are used", async () => {
    const fieldsOf = async (exported: object) =>
      (await graphOf(exported)).sources.map(({ fields }) => fields && [...fields].sort());
    expect(await fieldsOf(big.aggregate((of) => ({ rows: of.count() })))).toEqual([[]]);
    expect(
      await fieldsOf(
        big
          .filter("id", (id) => id > 0)
          .sortBy("key")
          .take(3)
          .select("key"),
      ),
    ).toEqual([["id", "key"]]);
    expect(await fieldsOf(big.semiJoin(small, "key", "id").groupBy("note").count())).toEqual([
      ["key", "note"],
      ["id"],
    ]);
    expect(await fieldsOf(big.filter((row) => row.id > 0).select("key"))).toEqual([["id", "key"]]);
    expect(await fieldsOf(big.filter((row) => "id" in row).select("key"))).toEqual([["id", "key"]]);
    const lists = big.filter((row) => Object.keys(row).length > 1);
    expect(await fieldsOf(lists.select("key"))).toEqual([undefined]);
  });
});

test("a shuffle join has no runtime filter of many keys that most rows would pass", async () => {
  const graph = await graphOf(big.join(other, "key", "id"));
  const join = graph.operators.find((it) => it.kind === "join")!;
  const [left, right] = join.parents as [Operator, Operator];
  const choiceFor = (matches: number) => {
    const estimates = new Map([
      [left.id, 9e6],
      [join.id, matches],
    ]);
    const stored = new Map([[right, { records: 3e6, bytes: GIB }]]);
    return new SizeGuesses([left, join], stored, { sourceBytes: [GIB, GIB], estimates }).choose(
      join,
    ).kind;
  };
  expect([choiceFor(3e6), choiceFor(9e6)]).toEqual(["filtered", "shuffle"]);
});

test("a side that a sample shows to be too large is stored first only as a runtime filter", async () => {
  const graph = await graphOf(big.filter(({ id }) => id > 0).join(other, "key", "id"));
  const join = graph.operators.find((it) => it.kind === "join")!;
  const [left, right] = join.parents as [Operator, Operator];
  const choiceFor = (isSampled: boolean, kept: number, matches: number) => {
    const rows = [left.parents[0]!, left, right, join].map(
      ({ id }, at) => [id, [12e6, kept, 6e6, matches][at]!] as const,
    );
    const sampledFilters = new Set(isSampled ? [left.id] : []);
    const sizes = { sourceBytes: [GIB, GIB], estimates: new Map(rows), sampledFilters };
    return new SizeGuesses(graph.operators, new Map(), sizes).choose(join).kind;
  };
  expect([choiceFor(false, 11e6, 11e6), choiceFor(true, 11e6, 11e6)]).toEqual([
    "broadcast",
    "shuffle",
  ]);
  expect([choiceFor(true, 3.5e6, 3.5e6), choiceFor(true, 3.5e6, 6e6)]).toEqual([
    "broadcast",
    "shuffle",
  ]);
});
