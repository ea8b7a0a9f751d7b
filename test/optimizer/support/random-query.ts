/** Writes random queries as source code. The result of each is defined but for its order. */

export const TABLES = ["a", "b", "c", "d", "e"];
export const PRELUDE = `
const columns = { id: "int", k: "int", n: "number?", s: "string", t: "string?" };
const [a, b, c, d] = ["a", "b", "c", "d"].map((name) => from(parquet({ columns }), { name }));
const e = from(ndjson(), { name: "e" });
const SOME = new Set([0, 2, "x", "é"]);
const within = (value, low, high) => value >= low && value <= high;
function checked(value) { if (value === 3) throw new Error("three"); return value; }
function opaque(value) { try { return value.itself.itself; } catch { return value; } }
function looped(value) { let n = 0; while (n < String(value).length) n++; return n; }
`;

const ASSIGNING = ".map((r) => { if (r.id > 3) r.s = r.t; r.k = r.n; return r; })";

/** `path` follows the name of the record. */
interface Column {
  readonly path: string;
  readonly isText: boolean;
}

interface Query {
  readonly code: string;
  readonly columns: readonly Column[];
}

/** `below(n)` gives a random integer in [0, n). */
export function randomQuery(below: (count: number) => number): string {
  const one = <T>(all: readonly T[]): T => all[below(all.length)]!;
  const value = ({ columns }: Query, isText: boolean) =>
    `r${one(columns.filter((it) => it.isText === isText)).path}`;
  const flat = (code: string, ...names: string[]): Query => ({
    code,
    columns: names.map((name) => ({ path: `.${name}`, isText: /^[st]/.test(name) })),
  });
  const table = () => flat(one(TABLES) + (below(12) ? "" : ASSIGNING), "id", "k", "n", "s", "t");

  function atom(query: Query): string {
    const [x, y, s] = [value(query, false), value(query, false), value(query, true)];
    const risky = [
      `${s}.length < 2`,
      `JSON.parse(${x}) < 2`,
      `checked(${x}) < 9`,
      `looped(${x}) === 1`,
      `(count("seen"), true)`,
    ];
    if (below(9) === 0) return one(risky);
    return one([
      ...[
        `${x} < 3`,
        `${x} !== 1`,
        `${x} >= 1`,
        `within(${x}, 0, 2)`,
        `${x} === ${y}`,
        `${x} <= ${y}`,
      ],
      ...[
        `SOME.has(${s})`,
        `${s} !== "y"`,
        `!${s}?.startsWith("é")`,
        `${x} == null`,
        `(${x} ?? 0) < 2`,
      ],
      `${s} != null && ${s}.length > 0`,
    ]);
  }

  function filter(query: Query): Query {
    const [p, q, u, v] = [0, 1, 2, 3].map(() => `(${atom(query)})`);
    const body = one([
      ...[
        p,
        `${p} && ${q}`,
        `${p} && ${q}`,
        `(${p} && ${q}) || (${u} && ${v})`,
        `!(!${p} || !${q})`,
      ],
      ...[`{ if (!${p}) return false; return ${q}; }`, `${p} ? ${q} : ${u}`],
    ]);
    return { ...query, code: `${query.code}.filter((r, { count }) => ${body})` };
  }

  function map(query: Query): Query {
    const [x, y, s] = [value(query, false), value(query, false), value(query, true)];
    const n = one([
      y,
      y,
      `(${y} ?? 1) * 2`,
      `looped(${y})`,
      `(count("mapped"), 1)`,
      `${s}?.length`,
      `${s}.length`,
    ]);
    if (below(2))
      return flat(
        `${query.code}.map((r, { count }) => ({ k: ${x}, n: ${n}, s: ${s} }))`,
        "k",
        "n",
        "s",
      );
    const { code, columns } = flat(`${query.code}.map((r, { count }) => ({ r, n: ${n} }))`, "n");
    return {
      code,
      columns: [...columns, ...query.columns.map((it) => ({ ...it, path: `.r${it.path}` }))],
    };
  }

  function join(left: Query, right: Query): Query {
    const how = below(3)
      ? "join"
      : one(["leftJoin", "leftJoin", "fullJoin", "semiJoin", "antiJoin"]);
    const kinds = one([[false], [false], [false], [true], [false, true]]);
    const keys = [left, right].map((side) => {
      const parts = kinds.map((isText) => value(side, isText));
      if (parts.length > 1) return `(r) => [${parts}]`;
      return /^r\.\w+$/.test(parts[0]!) && below(2)
        ? `"${parts[0]!.slice(2)}"`
        : `(r) => ${parts[0]}`;
    });
    const code = `${left.code}.${how}(${right.code}, ${keys})`;
    if (/semi|anti/.test(how)) return { ...left, code };
    const columns = [left, right].flatMap((side, port) => {
      const isPadded = how === "fullJoin" || (how === "leftJoin" && port === 1);
      const start = (path: string) => (isPadded ? path.replace(/^\.?/, "?.") : path);
      return side.columns.map((it) => ({ ...it, path: `[${port}]${start(it.path)}` }));
    });
    return { code, columns };
  }

  function group(query: Query): Query {
    const half = query.columns.slice(-5);
    const x = `r${one(half.filter((it) => !it.isText)).path}`;
    const measure = one([
      "count()",
      `count((r) => ${x} > 0)`,
      `max((r) => ${x})`,
      `sum((r) => ${x})`,
      `minBy((r) => ${x}, (r) => ${x})`,
      `fold((r) => ${x}, { start: () => 0, add: (n, x) => n + (x > 1), merge: (a, b) => a + b })`,
    ]);
    const keys = below(2)
      ? query
      : {
          ...query,
          columns: query.columns.slice(0, 5).concat(query.columns.filter((it) => it.isText)[0]!),
        };
    const key = `(r) => ({ k: ${value(keys, false)}, s: ${value(keys, true)} })`;
    const code = `${query.code}.groupBy(${key}).aggregate((of) => ({ n: of.${measure} }))`;
    return flat(code, "k", "s", "n");
  }

  function ranked(): Query {
    const order = one(['"n"', '{ descending: "t" }', '"s", "n"']);
    const calls = one(['.groupBy("k")', '.sortBy("t").groupBy("k")', ""]);
    const rank = one(["rowNumber()", "rank()", "denseRank()", "running().count((r) => r.n > 0)"]);
    const more = one(['lag("id")', 'running().sum("n")', 'lead("id")', "count()", "rank()"]);
    const window = `.sortBy(${order}).window((of) => ({ p: of.${rank}, m: of.${more} }))`;
    const test = one(["r.p <= 2", "r.p === 1", "r.p < 2.5", "r.p > 1", "r.id > 0 && r.p === 2"]);
    return flat(`${table().code}${calls}${window}.filter((r) => ${test})`, "k", "p", "m", "s");
  }

  function totalled(): Query {
    const key = one(['"k"', '"n"', '"t"', "(r) => ({ odd: r.k ? r.k % 2 : null })"]);
    const total = one(['sum("n")', "count()", 'max("n")', 'first("id")', 'countDistinct("t")']);
    const window = `.window((of) => ({ ${one(["n", "id"])}: of.${total} }))`;
    return flat(`${table().code}${below(4) ? `.groupBy(${key})` : ""}${window}`, "k", "n", "s");
  }

  function pivoted(): Query {
    const measure = one(['sum("n")', "count()", 'max("n")', "average((r) => checked(r.k))"]);
    const [calls, cell] = below(3)
      ? ["", measure]
      : ['.sortBy("id")', one(['first("id")', 'last("id")'])];
    const rows = below(3)
      ? table().code
      : 'a.join(c, "k", "k").map(([x, y]) => ({ ...x, t: y.t }))';
    const pivot = `.groupBy("s", "k")${calls}.pivot("t", ["x", "é"], (of) => of.${cell})`;
    return flat(`${rows}${pivot}.map((r) => ({ s: r.s, k: r.x, n: r.é }))`, "k", "n", "s");
  }

  function unmatched(): Query {
    const [tables, how] = [one(["ca", "ca", "ac", "cb", "ce"]), one(["leftJoin", "fullJoin"])];
    const test = one(["true", "true", "!r[1]", "r[1] === undefined", "r[1] === null", "!r[0]"]);
    const pairs = `${tables[0]}.${how}(${tables[1]}, "n", "${one(["k", "n"])}")`;
    const record = "([x, y]) => ({ k: x?.id, n: y?.id, s: x?.s })";
    return flat(`${pairs}.filter((r) => ${test}).map(${record})`, "k", "n", "s");
  }

  function paired(): Query {
    const [x, y] = one(["nn", "tt", "st", "nk", "ks"]);
    const either = `(r.${x} && r.o.id > 2) || (r.id === 1 && !r.o.${y})`;
    const test = below(4) ? `r.${x} ${one(["===", "==", "!=="])} r.o.${y}` : either;
    const [other, wanted] = below(3)
      ? ["a", test]
      : ["c", `JSON.parse(r.o.${one(["k", "n"])}) < 2`];
    return flat(
      `${one(["a", "a", "e", "a.map(opaque)"])}.join(${other}, "k", "k", { as: "o" }).filter((r) => ${wanted})`,
      "k",
      "o.n",
      "s",
    );
  }

  function twice(): Query {
    const query = group(table());
    return { ...query, code: `${query.code}.concat(${query.code})` };
  }

  function unnested(query: Query): Query {
    const [x, y, s] = [value(query, false), value(query, false), value(query, true)];
    const results = one([
      `[${x}, ${y}].map((k) => ({ k, s: ${s} }))`,
      `${atom(query)} ? [] : ${atom(query)} ? [{ k: ${x}, s: ${s} }] : []`,
      `${x} > 0 ? [{ k: ${y}, s: ${s} }] : []`,
      `String(${s}).split("n").slice(0, 2).map((s, k) => ({ k, s }))`,
    ]);
    return flat(`${query.code}.flatMap((r, { count }) => ${results})`, "k", "s");
  }

  function step(query: Query, depth: number): Query {
    const other = () => (depth > 0 && below(3) === 0 ? chain(2, depth - 1) : table());
    const same = (call: string) => ({ ...query, code: query.code + call });
    const rare = [
      () => same(".distinct()"),
      () => {
        const calls = one([
          '.select("k", "s", "t").distinct()',
          '.distinct("n", "k")',
          ".distinct((r) => ({ a: r.k, b: r.s, c: r.n % 2 }))",
          '.distinct("t")',
        ]);
        const counts = '.groupBy("k").count().map(({ k, count }) => ({ k, n: count, s: "x" }))';
        return flat(table().code + calls + counts, "k", "n", "s");
      },
      () => {
        const [how, names] = [one(["leftJoin", "fullJoin"]), one(['"id", "t"', '"id", "t", "s"'])];
        const pairs = `b.select("k", "n", "s").${how}(a.select(${names}), "n", "id")`;
        return group(flat(`${pairs}.map(([x, y]) => ({ ...x, ...y }))`, "id", "k", "n", "s", "t"));
      },
      () => flat(`${table().code}.join(${table().code}, "k", "id", { as: "o" })`, "k", "o.n", "s"),
      () =>
        flat(
          `${query.code}.sample(4).count().map(({ count }) => ({ k: count, s: "x" }))`,
          "k",
          "s",
        ),
      () =>
        flat(`${table().code}.groupBy("k").window((of) => ({ n: of.sum("n") }))`, "k", "n", "s"),
      () => {
        const folded = (add: string) =>
          `a.groupBy("k").sortBy("id").window((of) => ({ n: of.running().fold("id", { start: () => 1, add: ${add}, merge: ${add} }) }))` +
          '.groupBy("k").aggregate((of) => ({ n: of.max("n"), s: of.max("s") }))';
        return flat(
          `${folded("(x, y) => x + y")}.concat(${folded("(x, y) => x * y")})`,
          "k",
          "n",
          "s",
        );
      },
      () => flat(`${table().code}.asOfJoin(a, "k", "id", { as: "o" })`, "k", "o?.n", "s"),
      () =>
        flat(`${table().code}.rangeJoin(a, "k", "k", (r) => r.id, { as: "o" })`, "k", "o?.n", "s"),
      () => {
        const start = table();
        const order = one(['"t"', '{ descending: "n" }', "(r) => r.n % 2"]);
        return {
          ...start,
          code: `${start.code}.sortBy(${order}).distinct("k", (r) => r.s${one(["", "[0]"])})`,
        };
      },
      () => {
        const order = one(['"t"', '{ descending: "n" }', "(r) => r.n % 2", '{ descending: "s" }']);
        const calls = [`.sortBy(${order})`, '.groupBy("k")'];
        const ends = '.aggregate((of) => ({ n: of.last("id"), s: of.first("s"), m: of.count() }))';
        return flat(
          `${table().code}${one([calls, calls.toReversed()]).join("")}${ends}`,
          "k",
          "n",
          "s",
        );
      },
      () => {
        const [k, s] = [false, true].map((isText) => `(r) => ${value(query, isText)}`);
        const [n, m] = [0, 1].map(() => one([`of.countDistinct(${s})`, `of.sum(${k})`]));
        const all = `(of) => ({ n: ${n}, k: of.countDistinct(${k}), s: of.max(${s}), m: ${m} })`;
        return flat(`${query.code}.aggregate(${all})`, "k", "n", "s");
      },
      () => {
        const [k, n] = [0, 1].map(() => `(r) => ${value(query, false)}`);
        const all = `n: of.quantile(${n}, 0.5), s: of.max((r) => ${value(query, true)}), m: of.quantile(${one([k, n])}, 0.9)`;
        return flat(
          `${query.code}.groupBy((r) => ({ k: (${k})(r) ? 1 : 0 })).aggregate((of) => ({ ${all} }))`,
          "k",
          "n",
          "s",
        );
      },
      () => same(`.concat(${filter(query).code})`),
      () => same(".sortBy((r) => JSON.stringify(r)).map((r) => r).take(20)"),
      () => ({
        ...query,
        code: `((it) => it.concat(${filter({ ...query, code: "it" }).code}))(${query.code})`,
      }),
    ];
    if (below(7) === 0)
      return one([ranked, totalled, pivoted, unmatched, paired, unnested, twice])(query);
    if (below(12) === 0) return group(join(query, table()));
    const joined = () => join(query, other());
    return one([joined, joined, joined, joined, filter, filter, filter, map, group, one(rare)])(
      query,
    );
  }

  function chain(length: number, depth: number): Query {
    return length === 0 ? table() : step(chain(length - 1, depth), depth);
  }

  return chain(2 + below(5), 1).code;
}

/** The same query, in which one value passes a function that is opaque, or that may fail. */
export function obscured(query: string, below: (count: number) => number): string {
  const f = below(3) ? "opaque" : "checked";
  const all = [
    [/\br(\.\w+|\[\d\])+(?![\w([.?]| = )/g, `${f}($&)`],
    [/groupBy\("(\w+)"\)/g, `groupBy((r) => ({ $1: ${f}(r.$1) }))`],
    [/(?<=(?:sortBy|distinct|of\.\w+)\(|descending: )"(\w+)"/g, `(r) => ${f}(r.$1)`],
  ] as const;
  const edits = all.flatMap(([pattern, replacement]) =>
    Array.from(query.matchAll(pattern), ({ index }) => {
      const here = Object.assign(new RegExp(pattern, "y"), { lastIndex: index });
      return query.replace(here, replacement);
    }),
  );
  return edits.length === 0 ? query : edits[below(edits.length)]!;
}

export function randomRows(below: (count: number) => number) {
  return Array.from({ length: 6 }, (_, id) => ({
    id,
    k: [0, -0, 1, 1, 2, 2][below(6)],
    n: [undefined, 0, 1, 2, 1.5, 4][below(6)],
    s: ["x", "y", "é", ""][below(4)],
    t: [undefined, "x", "y", "é", "😀"][below(5)],
  }));
}
