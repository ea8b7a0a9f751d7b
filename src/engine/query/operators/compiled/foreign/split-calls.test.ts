/** Random functions make the same calls in the same order, and give the same results, when split. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { lifted } from "../../../../../../test/support/lifted.ts";
import { rowRange, valueAt } from "../../../../../api/batch.ts";
import { functionOf } from "../../../expressions/compile.ts";
import { UNDEFINED } from "../../../expressions/expression.ts";
import { liftWithCallsOf } from "../../../expressions/lift.ts";
import { asColumn, columnOf } from "../../batches/columns.ts";
import { Layout, Plans } from "../layout.ts";
import { splitCalls } from "./split-calls.ts";

/** Each helper shows when it was called, and most change what they get or have given before. */
const MODULE = `var log = [], scratch = { n: 0, toString() { return "s" + this.n; } };
function note(value) { return log.push(JSON.stringify(value) ?? "none"); }
function reuse(n) { note(n); scratch.n = n; return scratch; }
function shift(date) { note(date); date.setTime(date.getTime() + 1); return date.getTime(); }
function touch(it) { note(it); it.n = log.length; return it; }
function grow(list) { note(list); return list.push(0); }
function ofRow(row) { return note(row.a); }
function twice(n) { return 2 * n; }
function wrap(n, it) { return { n: note(n), m: twice(it.n) }; }
function fails(n) { if (note(n) % 7 === 0) throw new Error("seven"); return n; }
class Counter { n = 0; next(by) { note(by); return (this.n += by); } }
var counter = new Counter(), cache = new Map();
var lazy = { get next() { note("get"); return twice; } };`;

const numbers = (...values: number[]) =>
  ({ kind: "number", values: Float64Array.from(values), mayLack: false }) as const;
const BATCH = {
  names: ["a", "b", "at", "in"],
  columns: [
    numbers(0, 1, 2, 3),
    numbers(5, 0, 0, 7),
    { ...numbers(10, 20, 30, 40), kind: "date" as const },
    columnOf({ names: ["n"], columns: [numbers(4, 0, 6, 1)] }),
  ],
  rows: rowRange(0, 4),
};

/** `$n` is a number, `$o` an object with the field n, `$r` a result, and `$s` a statement. */
const GRAMMAR = {
  n: [
    ...[
      "r.a",
      "r.b",
      "x",
      "1",
      "r.in.n",
      "r.at.getTime()",
      "own.n",
      "list.length",
      "day.getTime()",
    ],
    ...[
      "note($n)",
      "shift(r.at)",
      "shift(day)",
      "grow(list)",
      "ofRow(r)",
      "twice($n)",
      "fails($n)",
    ],
    ...[
      "counter.next($n)",
      "counter.n",
      "cache.size",
      "(cache.get($n) ?? $n)",
      "$o.n",
      "($n + $n)",
    ],
    ...["($n ? $n : $n)", "($n && $n)", "($n || $n)", "Math.max($n, $n)", "(x += $n)", "$o?.n"],
    ...[
      "new Counter().next($n)",
      "lazy.next($n)",
      `note(\`\${$o}\${$n}\`)`,
      "note([...list, $n])",
      "note($o)",
    ],
    ...["[$n, $n].map((it) => it + $n)[1]", "(count('c', $n), $n)", "note(r.at > day)"],
  ],
  o: [
    ...["r.in", "own", "({ n: $n })", "reuse($n)", "touch($o)", "wrap($n, $o)", "($n ? $o : $o)"],
    ...["({ ...$o, m: $n })", "({ m: $n, ...$o })"],
  ],
  r: [
    ...["{ ...r, p: $n }", "{ p: $n, q: $o, t: $n }", "{ p: $n, ...r, at: day }", "[$n, r, $o]"],
    ...["{ list, own, p: $n }", "($n ? $r : $r)", "{ inner: $r, ...($n ? { p: $n } : {}) }"],
    ...["wrap($n, $o)", "out", "{ ...out, p: $n }", "{ out, p: $n }"],
  ],
  s: [
    ...["$n;", "x = $n;", "if ($n) x = $n; else $s", "if ($n) return $r;", "cache.set($n, $n);"],
    ...["{ const y = $o; $s x = y.n; }", "for (const k of [1, 2]) x += k * $n;", "{ $s $s }"],
    ...["{ const { n = $n } = $o; x += n; }", "if ($n > 30) throw new Error('large');"],
    ...[
      "if ($n) out = { ...out, a: $n };",
      "if ($n) out = { ...out, b: 1 };",
      "out = { ...out, c: $n ? 1 : 2 };",
    ],
    "switch ($n) { case 0: x = $n; break; case 1: $s default: $s }",
  ],
};
/** So many of the first forms have no parts, or only numbers. */
const LEAVES = { n: 9, o: 3, r: 2, s: 2 };

function sourceOf(form: string, choose: () => number, depth = 0): string {
  return form.replace(/\$([nors])/g, (_, kind: keyof typeof GRAMMAR) => {
    const forms = GRAMMAR[kind].slice(0, depth > 2 ? LEAVES[kind] : undefined);
    return sourceOf(forms[choose() % forms.length]!, choose, depth + 1);
  });
}

const FUNCTION = `(r, { count }) => {
  const own = { n: r.b }, list = [r.a], day = new Date(r.b); let x = r.a, out = { z: $n ? 1 : 2 }; $s $s if (r.b) out = { ...out, d: 1 }; $s return $r; }`;

const RESET = "() => { scratch.n = counter.n = 0; cache.clear(); return log.splice(0); }";
const SOURCES = fc
  .noBias(fc.array(fc.nat(), { minLength: 200, maxLength: 200 }))
  .map((choices) => sourceOf(FUNCTION, () => choices.pop() ?? 0));

function resultsOf(f: (record: () => unknown) => unknown) {
  return Array.from(BATCH.rows, (row) => {
    try {
      return JSON.stringify(f(() => valueAt(asColumn(BATCH), row)));
    } catch (error) {
      return String(error);
    }
  });
}

test("a split function is the function", async () => {
  const sources = await fc.sample(SOURCES, { numRuns: 60 });
  const { functions, expressions } = await lifted(
    MODULE,
    ...sources,
    RESET,
    "(...all) => note(all)",
  );
  const [count, takeLog] = [functions.pop()!, functions.pop() as () => unknown];
  let splits = 0;
  for (const [at, f] of functions.entries()) {
    const e = liftWithCallsOf(expressions[at]!)?.();
    const split =
      e &&
      new Layout(BATCH).planIn(new Plans<ReturnType<typeof splitCalls>>(), (input) =>
        splitCalls(e, input),
      );
    if (split === undefined) continue;
    splits++;
    const [operands, rest, scope] = [
      functionOf(split.operands ?? UNDEFINED),
      functionOf(split.rest),
      { count },
    ];
    const calls = (record: () => unknown) =>
      split.calls([record(), operands(record(), scope)], scope);
    const expected = [resultsOf((record) => f(record(), scope)), takeLog()];
    const results = resultsOf((record) => rest([record(), calls(record)], scope));
    expect([results, takeLog()], sources[at]).toEqual(expected);
  }
  expect(splits).toBeGreaterThan(sources.length / 2);
});
