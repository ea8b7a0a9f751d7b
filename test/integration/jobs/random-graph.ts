/** Builds the dataset that its param `graph` describes. Any such graph has a defined result. */

import {
  type Dataset,
  type DatasetOf,
  from,
  ndjson,
  outputs,
  type Schema,
  withParams,
} from "sheaf";

/** Keys may be missing, and rows have several shapes. */
export interface Row {
  readonly k?: string | number | null | undefined;
  readonly j?: number | boolean | Date | bigint | null | undefined;
  readonly v?: number | null | undefined;
  readonly extra?: unknown;
}

export const KINDS = [
  ...["map", "flatMap", "filter", "filterByName", "select", "mapAsync", "mapBatches", "types"],
  ...["concat", "take", "top", "sort", "distinct", "distinctBy", "count", "measures", "total"],
  ...["inOrder", "groupTake", "groupFlatMap", "array", "map side", "repeat", "repeatWhile"],
  ...[
    "join",
    "leftJoin",
    "fullJoin",
    "semiJoin",
    "antiJoin",
    "asOfJoin",
    "rangeJoin",
    "named",
    "window",
    "pivot",
    "sample",
  ],
] as const;

/** A call on the datasets with the indices `a` and `b`, counted back from the latest. */
export interface Call {
  readonly kind: (typeof KINDS)[number];
  readonly a: number;
  readonly b: number;
  /** Chooses among the variants of the call. */
  readonly n: number;
}

export interface Graph {
  readonly calls: readonly Call[];
  readonly own: readonly Row[];
}

/** A dataset, and whether its order is promised. */
interface Rows {
  readonly rows: Dataset<Row>;
  readonly isOrdered: boolean;
}

/** Tells all different rows apart. */
export function textOf(row: unknown): string {
  return JSON.stringify(row, (_, value) =>
    value === undefined ? "none" : typeof value === "bigint" ? `${value}n` : value,
  );
}

const ordered = ({ rows, isOrdered }: Rows) => (isOrdered ? rows : rows.sortBy(textOf));
const inOrder = (rows: DatasetOf<Row>): Rows => ({ rows: rows as Dataset<Row>, isOrdered: true });
const inAnyOrder = (rows: DatasetOf<Row>): Rows => ({
  rows: rows as Dataset<Row>,
  isOrdered: false,
});
/** Keeps joins and rounds from multiplying the rows without end. */
const few = (rows: Rows) => ordered(rows).take(40);
/** Too large to be sent to every slot. None of it matches, and `isSmall` takes it out again. */
const ballast = from([0, 1, 2, 3]).flatMap((n): Row[] =>
  Array(3).fill({ k: `ballast ${n}`, extra: "x".repeat(3e6) }),
);
const isSmall = (row: Row | undefined) => typeof row?.extra !== "string" || row.extra.length < 3e6;

function called({ kind, n }: Call, a: Rows, b: Rows): Rows {
  const keep = (rows: DatasetOf<Row>): Rows => ({
    rows: rows as Dataset<Row>,
    isOrdered: a.isOrdered,
  });
  const { rows } = a;
  switch (kind) {
    case "map":
      return keep(
        rows.map((row, { count }) => {
          count("mapped");
          return { ...row, v: (row.v ?? 0) / 3 + n };
        }),
      );
    case "flatMap":
      return keep(
        rows.flatMap((row) => [row, { v: n, k: row.k }].slice(0, textOf(row).length % 3)),
      );
    case "filter":
      return keep(rows.filter((row) => textOf(row).length % (n + 1) !== 1));
    case "filterByName":
      return keep(rows.filter("v", (v) => (v ?? 0) > n * 10 - 50));
    case "select":
      return keep(n % 2 === 0 ? rows.select("k", "j", "v") : rows.select("j").map((row) => row));
    case "mapAsync":
      return keep(rows.mapAsync(async (row) => ({ ...row, extra: await Promise.resolve([n]) })));
    case "mapBatches":
      return keep(rows.mapBatches(n + 1, (batch) => batch.map(({ k, v }) => ({ v, k }))));
    case "types": {
      const js = (v: number) => [new Date(v), BigInt(v) * 2n ** 60n, v > 0, v * 2 ** 51, -v / 4];
      return keep(rows.map((row) => ({ ...row, j: js(Math.round(row.v ?? 0) % 5)[n % 5] })));
    }
    case "concat":
      return {
        rows: rows.concat(b.rows, ...(n > 7 ? [rows] : [])),
        isOrdered: a.isOrdered && b.isOrdered,
      };
    case "take":
      return inOrder(ordered(a).take(n * n));
    case "top":
      return inOrder(
        ordered(a)
          .sortBy({ descending: "v" }, "k")
          .take(n === 9 ? 20_000 : n),
      );
    case "sort":
      return inOrder(
        n % 2 === 0
          ? ordered(a).sortBy({ descending: "j" })
          : rows.sortBy({ descending: (row) => [row.k, row.j] }, textOf),
      );
    case "distinct":
      return inAnyOrder(ordered(a).distinct());
    case "distinctBy":
      return inAnyOrder(
        ordered(a).distinct(
          n % 2 === 0 ? "k" : (row) => [row.k, row.j],
          n % 4 === 0 ? "j" : undefined,
        ),
      );
    case "count":
      return inAnyOrder(
        rows
          .groupBy("k", "j")
          .count()
          .map(({ k, j, count }) => ({ k: k ?? null, j: j ?? null, v: count })),
      );
    case "measures":
      return inAnyOrder(
        rows
          .groupBy(({ k }) => ({ k: k ?? undefined }))
          .aggregate((of) => ({
            v: of.sum("v"),
            j: of.countDistinct("j"),
            some: of.count((row) => row.j === 1),
            mean: of.average("v"),
            middle: of.quantile("v", n / 9),
            spread: of.standardDeviation("v"),
            least: of.min("j"),
          }))
          .map(({ k, j, v, spread, ...extra }) => ({ k, j, v, extra: [extra, spread] })),
      );
    case "total":
      return inOrder(
        rows.aggregate((of) => ({ k: of.max("k"), j: of.count(), v: of.average("v") })),
      );
    case "inOrder": {
      const groups = ordered(a).groupBy("k");
      return inAnyOrder(
        (n % 2 === 0 ? groups : groups.sortBy("v"))
          .aggregate((of) => ({
            j: of.first("j"),
            v: of.last("v"),
            list: of.list("v"),
            least: of.minBy("v", "j"),
            most: of.maxBy(
              (row) => row.j,
              (row) => row.v,
            ),
            ...(n > 5 && {
              own: of.fold("j", {
                start: () => "",
                add: (text, j) => text + j,
                merge: (earlier, later) => earlier + later,
                finish: (text) => text.toUpperCase(),
              }),
            }),
          }))
          .map(({ k, j, v, ...extra }) => ({ k, j, v, extra })),
      );
    }
    case "groupTake":
      return inAnyOrder(
        ordered(a)
          .groupBy("k")
          .sortBy({ descending: "v" })
          .take(n % 3),
      );
    case "groupFlatMap":
      return inAnyOrder(
        ordered(a)
          .groupBy((row) => ({ j: row.j }))
          .flatMap(function* ({ j }, group) {
            let seen = 0;
            for (const { k } of group) if (seen++ <= n) yield { j, k, v: seen };
          }),
      );
    case "pivot":
      return inAnyOrder(
        rows
          .map(({ k, v }) => ({ k, v, name: `is ${typeof v}` }))
          .groupBy("k")
          .pivot("name", ["is number", "is object"], (of) => (n % 2 ? of.count() : of.sum("v")))
          .map((row) => ({ k: row.k, j: row["is object"], v: row["is number"] })),
      );
    case "window":
      return inAnyOrder(
        few(a)
          .groupBy("k")
          .sortBy("v")
          .window((of) => ({
            j: of.rank(),
            extra:
              n % 2 === 0
                ? of.preceding({ rows: n }).sum("v")
                : [of, of.running(), of.preceding({ rows: n })][n % 3]!.fold("v", {
                    start: (): unknown[] => [],
                    add(all, v) {
                      all.push(v);
                      return all;
                    },
                    merge: (earlier, later) => earlier.concat(later),
                    finish: (all) => all.reverse().slice(0, 4),
                  }),
            v: of.lead("v"),
          })),
      );
    case "asOfJoin":
      return inAnyOrder(
        rows.asOfJoin(
          few(b),
          (row) => [row.k, row.v],
          (row) => [row.k, row.v],
          { as: "extra" },
        ),
      );
    case "rangeJoin": {
      const keyOf = (row: Row) => [row.k, row.v];
      return inAnyOrder(few(a).rangeJoin(few(b), keyOf, keyOf, () => n, { as: "extra" }));
    }
    case "named":
      return inAnyOrder(few(a).leftJoin(few(b), "k", "k", { as: "extra" }));
    case "sample":
      return inOrder(
        rows
          .sample(n)
          .count()
          .map(({ count }) => ({ v: count })),
      );
    case "array":
      return keep(
        rows.using({ all: few(b).asArray() }).map((row, { all }) => ({ ...row, extra: all[n]?.v })),
      );
    case "map side": {
      const byKey = ordered(b)
        .distinct((row) => String(row.k))
        .asMap((row) => String(row.k));
      return keep(
        rows.using({ byKey }).map((row, { byKey }) => ({ ...row, v: byKey.get(String(row.k))?.v })),
      );
    }
    case "repeat":
    case "repeatWhile": {
      const round = (before: Dataset<Row>) => {
        const inner =
          n === 8
            ? before.repeat((each) => each.map((row) => ({ ...row, v: (row.v ?? 0) + 1 })), {
                times: 2,
              })
            : before;
        const pairs = inner.leftJoin(few(b), "k", "k");
        return pairs
          .groupBy(([row]) => ({ k: row.k ?? null }))
          .aggregate((of) => ({ v: of.sum(([row, other]) => (row.v ?? other?.v ?? 0) / 2) }));
      };
      const goesOn = (after: Dataset<Row>) => after.filter((row) => (row.v ?? 0) > 5);
      return inAnyOrder(
        few(a).repeat(round, { times: n % 5, ...(kind === "repeatWhile" && { while: goesOn }) }),
      );
    }
    default:
      return inAnyOrder(joined(kind, n, rows, few(b)));
  }
}

function joined(kind: Call["kind"], n: number, a: Dataset<Row>, b: Dataset<Row>): DatasetOf<Row> {
  const [left, right] =
    n > 6
      ? [a.concat(ballast), b.concat(ballast.map((row) => ({ ...row, k: `${row.k}!` })))]
      : [a, b];
  const key = n % 2 === 0 ? "k" : (row: Row) => [row.k, row.j];
  if (kind === "semiJoin" || kind === "antiJoin") {
    const ballastKey = (row: Row) => (isSmall(row) ? row.k : String(row.extra) + row.k);
    return left[kind](right, "k", ballastKey).filter(isSmall);
  }
  const pairs: Dataset<[Row | undefined, Row | undefined]> = left[kind as "fullJoin"](
    right,
    key as "k",
    key as "k",
  );
  return pairs
    .filter((pair) => pair.every(isSmall))
    .map(([one, other]) => ({ k: one?.k, j: other?.j, v: one?.v ?? other?.v }));
}

const anyParams: Schema<unknown, { graph: Graph }> = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value) => ({ value: value as { graph: Graph } }),
  },
};

/** The datasets that are written, and whether the order of each is promised. */
export function resultsOf({ calls, own }: Graph): Record<string, Rows> {
  const inputs = ["a", "b"].map((name) => inOrder(from(ndjson<Row>(), { name })));
  const all = [inOrder(from(own)), ...inputs];
  for (const call of calls)
    all.push(
      called(call, all.at(-1 - (call.a % all.length))!, all.at(-1 - (call.b % all.length))!),
    );
  const both = inOrder(inputs[0]!.rows.take(1).concat(inputs[1]!.rows.take(1)));
  return { last: all.at(-1)!, other: all.at(-1 - (calls.length % 3))!, both };
}

export default withParams(anyParams, ({ graph }) =>
  outputs(
    Object.fromEntries(
      Object.entries(resultsOf(graph)).map(([name, { rows }]) => [
        name,
        rows.map(textOf).write({ format: "text" }),
      ]),
    ),
  ),
);
