/** Writes random functions of a record, in the styles that people use, and with their mistakes. */

/** What the functions may capture. `bump` changes all of it that can change. */
export const MODULE = `
var LIMIT = 2, DAY = new Date("2020-03-01"), WORDS = ["a", "é", ""], SET = new Set([1, "ab", NaN]);
var RATES = { a: 2, ab: -0 }, NAMES = new Map([[1, "one"], ["a", null]]), WORD = /^a|😀/, ALL = /a/g;
var TIERS = [{ from: 2, name: "high" }, { from: 0, name: "low" }], tools = { twice: (v) => v * 2 };
var LARGE = { ${Array.from({ length: 66 }, (_, at) => `k${at}: ${at % 5}`)} };
let moving = 1;
var seen = [], clock = new Date(0), box = { n: 0 }, alias = box, lazy = { get n() { return moving; } };
var bump = () => { moving++; seen.push(1); clock.setTime(1e13); alias.n++; };
var between = (v, low = 0, high = LIMIT) => v >= low && v <= high;
var above = (least) => (v) => v > least, isLarge = above(1), isLate = above(new Date(1e12));
var net = ({ n, m = 1 }) => n * (1 - m), ignore = (v, w) => w, total = (...all) => all.reduce((a, b) => a + b, 0);
function monday(v) { const d = new Date(v); d.setDate(d.getDate() - (d.getDay() + 6) % 7); d.setHours(0, 0); return d; }
var HOUR = new Intl.DateTimeFormat("en", { day: "numeric", hour: "numeric" }), EUR = new Intl.NumberFormat("de");
var pick = (o, keys) => Object.fromEntries(keys.map((k) => [k, o[k]]));
function faults(a, b, c) { const all = []; if (a) all.push("a"); if (b) all.push(c, "b"); return all; }
var Line = class _Line { unit = LIMIT; note; constructor(r, n = 2) { if (n === 1) throw new Error("one"); this.r = r; this.n = n * this.unit; }
  static of(r) { return new _Line(r); } get sum() { return this.n + this.r.n; } above(v) { return this.sum > v ? this.r.s : this.note; } grow() { return this.n++; } };
var Odd = class { constructor(v) { if (v) this.v = v; this.all = [v]; } };
function dayOf(d) { return d.toISOString().slice(0, 10); }
function plusDays(v, n) { const d = new Date(v); d.setUTCDate(d.getUTCDate() + n); return d; }
function must(v) { if (!v) throw new Error("missing"); return v; }
function touch(o) { o.n = "touched"; return 1; }
var BY = { a: (r) => r.n, ab: net, 2: Math.abs, é: () => moving }, BY_MAP = new Map([["a", BY.a], ["", (r) => [r.s]]]);
var RULES = [{ name: "large", test: (r) => r.n > 1 }, { name: "short", test: (r) => r.s.length < 2 }];
var CHECKS = { large: (r) => r.n > 1, 2: (r) => r.s.length < 2, any: (r) => r.v };
var ONE = Decimal.from("1.0"), VAT = { a: Decimal.from("0.19"), ab: Decimal.from("0.070") }, FX = { a: "1.08", é: 2.5, 2: "x" };
var Late = class extends Error {};
function parsed(v) { try { return JSON.parse(v); } catch { return "bad"; } }
function tier(v) { for (const { from, name } of TIERS) if (v >= from) return name; }
`;

/**
 * `<N>` stands for a number, `<S>` a string, `<D>` a date, `<B>` a test, `<A>` anything, `<T>` a statement,
 * `<L>` a list of objects, `<R>` a record, `<M>` a decimal, and `<P>` a statement that adds to a function's results. `it` and `v` are
 * an item and a number in callbacks, and else constants.
 */
const LEAVES: Record<string, string> = {
  N: "r.n § r.m § r.nn § r.o?.nn § it.n § v § v § x § r.o?.n § r.pair[0] § 0 § -0 § 1 § 2.5 § NaN § LIMIT § net(r) § r.o.n",
  S: 'r.s § r.c § r.sn § r.o?.sn § r.s § it.c § it?.c § r.o?.c § r.pair[1] § "a" § "" § "é" § "ab" § "\\ud83d" § "2"',
  D: 'r.d § r.e § r.dn § it.d § r.d § r.o?.d § DAY § new Date("2020-03-01")',
  M: "r.paid § r.paid § r.rate § ONE § Decimal.from(2)",
  B: "r.nn § r.sn § r.o § r.s § r.n § r.e § r.v § r.is § r.is § true § false",
  A: "r.v § r.is § r.paid § r.big § r.none § r.o § y § null § void 0 § 2n § r.s § r.m § r.e § r.c § it § r.ts",
  L: "r.os",
  R: "{ n: <N>, s: <S> } § { n: <N>, s: <S> } § { s: <A>, 1: r.n } § { n: r.n, o: r.o } § r § r.o § {} § null § void 0 § y",
  P: "ADD({ n: <N>, s: <S> }); § ADD({ n: <N>, s: <S> }); § ADD({ n: <D>, s: <A> }); § ADD(<A>);",
  T: 'x++; § x += r.n; § y = r.s; § count("a"); § ;',
};
const BRANCHES: Record<string, string> = {
  N: `<N> + <N> § <N> - <N> § <N> * <N> § <N> / <N> § <N> % <N> § - <N> § + <S> § <N> | 0 § <N> ** 2 § <D> - <D> §
    <N> ?? <N> § <N> || <N> § <B> ? <N> : <N> § Math.max(<N>, <N>) § Math.round(<N>) § Number(<S>) § parseFloat(<S>) § Date.parse(<S>) §
    <S>.length § <S>?.length § <S>.indexOf(<S>) § <D>.getTime() § <D>.getUTCFullYear() § <D>?.getUTCMonth() § <D>.getDay() §
    + <D> § Number(<N>.toFixed(1)) § + <A>.toFixed() § Number(r.paid) § r.paid.toNumber() § r.paid?.times(<N>).compare("1.5") § r.paid * <N> §
    <D>.getHours() § <D>.getMinutes() § <D>.getSeconds() § <D>.getDate() - r.d.getUTCDate() §
    <D>.getUTCHours() § <D>.getUTCSeconds() § RATES[<S>] § tools.twice(<N>) § total(<N>, <N>) § ignore(<A>, <N>) §
    x = <N> § x ||= <N> § must(<N>) § ({ a: <A>, b: <N> }).b § [1, 2][<N>] § TIERS.findIndex((t) => t.from < r.m) §
    <D>.getTimezoneOffset() § [0, 1, 2].findLastIndex((v) => <B>) § ["m", "s", "e"].filter((k) => r[k] == null).length §
    new Line(r, <N>).sum § Line.of(<A>).sum § new Line(r.o).none § faults(<B>, <B>, <A>).length § Object.values({ b: <N>, 1: <N> }).reduce((a, v) => 2 * a + v, 0) § <L>.length § <L>.reduce((v, it) => v + <N>, <N>) § <L>.findIndex((it, v) => <B>) § <L>.find((it) => <B>)?.n §
    r.os.find((it) => (count("a"), <B>))?.n § r.ns.findIndex((v) => (count("b"), <B>)) §
    Math.max(...r.ns) § Math.min(...<L>.map((it) => <N>)) § r.ns[1] § r.ns[<N>] § r.ns[<S>] § r.os[r.os.length - 1]?.n § r.os[<N>].n § r.ns.at(-1) § r.ts?.length § r.os[0].n §
    r.ns.filter((v) => <B>).map((v) => <N>).reduce((a, v, i) => a + v * i, 0) § r.ns.reduce((a, v) => <A>, <A>)`,
  S: `<S> + <A> § \`\${<A>}-\${<N>}\` § <S>.slice(0, 2) § <S>?.slice(1, 3) § <S>.toUpperCase() § <S> || <S> § <S> ?? <S> §
    <B> ? <S> : <S> § <D>.toISOString().slice(0, 7) § <D>.toISOString().slice(5, 13) § <D>?.toISOString().split("T")[0] §
    <S>?.trim().toLowerCase() § <S>.slice(-3) § <S>.slice(1, -1) § <S> + <S> § <S> + <N> § \`\${r.c}|\${<N>}\${<D>.getUTCDay()}\` § r.c + r.o?.c § r.s || null §
    <B> ? null : \`\${<B> ? <S> : null}-\${<S>}\` § <B> ? (<B> ? null : r.s).trim() : null § <B> ? <S> : null §
    <D>.toLocaleDateString("en-US", { weekday: "long" }) § <D>.toLocaleDateString() § <S>.split("a").join(<S>) §
    <D>.toLocaleString("de", { day: "numeric", hour: "2-digit", timeZone: "Asia/Kathmandu" }) §
    <D>.toLocaleTimeString("en", { hour: "numeric", minute: "numeric" }) § <D>.toJSON() § typeof <A> § String(<A>) § <N>.toFixed(1) § NAMES.get(<A>) § HOUR.format(r.d) § new Line(r).above(<N>) § HOUR.formatToParts(r.d).find((p) => p.type === "hour").value § WORDS.findLast((w) => w < <S>) §
    /(?<a>a)|(?<constructor>b)/.exec(<S>)?.groups.constructor § r.c.match(/(?<é>é)|b/)?.groups?.é § r.s.match(WORD).groups?.a § WORDS.filter((w, v) => <B>).join() § ({ ...TIERS })[r.c]?.name §
    HOUR.format(r.e ?? <N> ?? 0) § EUR.format(<A>) § faults(<B>, <B>, <A>).join() §
    new Intl.DateTimeFormat("en", { timeZone: r.is ? "Asia/Tokyo" : r.c ? "UTC" : r.s }).format(r.d) § r.d.toLocaleString("en", { hour: r.is ? "numeric" : r.v }) §
    JSON.stringify([r.c, <N>, <B>]) § JSON.stringify({ c: r.c, d: r.d.getDay() }) § [r.c, <B> ? "a" : null, <N>].join("|") § NAMES.get(r.c) ?? "none" § <D>.toLocaleString("en", { month: "long" }) § TIERS.find((t) => r.m >= t.from).name § tier(<N>) § <S>.replace(ALL, "b") §
    <S>.split("a")[1] § <S>.split("é😀")[0] § (([a, , b]) => b ?? a)(<S>.split(".")) §
    <S>[0] § <S>.match(/(a)|(b)/)?.[2] § ({ a: "x" })[<S>] § TIERS.find((t) => r.n >= t.from)?.name §
    r.ts?.[0] § r.ts[<N>] § r.os[v]?.c § r.ts.at(-2) § <L>.map((it) => <S>).join() § r.ts.find((t) => t > <S>) § r.os.at(1)?.c`,
  D: "new Date(<N>) § <B> ? <D> : <D> § <D> ?? <D> § <B> ? <D> : void 0 § <B> ? null : <D> § r.e ?? null § <D> || <D> § new Date(r.e.getFullYear(), r.e.getMonth()) § new Date(r.c) § new Date(r.s) § new Date(<A>) § new Date(<D>) § new Date(<D> - <N> * 4e7) § monday(<D>) § plusDays(<D>, <N>) § r.os[1]?.d § <L>.find((it) => <B>).d",
  L: `<L>.filter((it) => <B>) § <L>.filter((it, v) => <B>) § <L>.map((it, v) => ({ ...it, n: <N> })) § r.os ?? [] § r.os ?? [] § (r.ts || []).map((c) => ({ c, n: v })) § <B> ? <L> : [] §
    Array.from({ length: <N> % 4 }, (_, v) => ({ n: <N>, c: <S>, d: <D> })) § Array.from(r.ts, (c, v) => ({ c, n: v })) §
    [{ n: <N>, c: <S>, d: <D> }, ...<L>] § [...r.os.map((it) => ({ n: it.n, c: it.c })), ...r.ns.map((n, v, all) => ({ n: all[v - 1], c: <S> }))] §
    [...new Set(r.ts)].map((c) => ({ c })) § [...<S>].map((c) => ({ c, n: v })) § r.os.map((it) => ({ c: r.c, ...it })).concat(<L>) § r.os.flatMap((it) => r.ns.map((n) => ({ it, n, c: it?.c }))) §
    r.os.map((it) => ({ it, all: r.os, c: <S> })) § r.os.map((it) => ({ it, first: r.os[0] })) §
    <S>.split("a").map((c, v) => ({ c, n: <N>, d: r.d })) § <S>.match(ALL)?.flatMap((c) => r.ns.map((n) => ({ c, n }))) ?? [] §
    r.ns.map((v) => ({ n: v, c: <S>, d: <D> })) § r.ts?.map((c) => ({ c, n: <N> })) ?? [] § <L>.flatMap((it) => <B> ? [it, it] : [])`,
  M: `<B> ? <M> : Decimal.from(0) § <B> ? null : <M> § r.paid ?? 0 § <M>.times(<N> / 8).round(2) § Decimal.from(<N> / 100).dividedBy(<M>, 1) §
    <M>.plus(<M>) § <M>.minus(<N>) § <M>.times(<N>) § <M>.times("-1.075") § <M>.times(<M>) § <M>.plus("0.001") § <M>.round(1) § <M>.round(4) §
    <M>.dividedBy(<N>, 2) § <M>.dividedBy(<M>, 3) § <M>.minus(<A>) § <M>.minus(r.paid ?? 0) § <M>.times(VAT[r.c] ?? 1) § VAT[r.c] § <M>.times(FX[<S>]).round(2) § Decimal.from(<A>) § <M>.plus(<B> ? 0.5 : <M>) § <B> ? <M> : <M> § <M> ?? <M> § (y = <M>, y === y ? y : null)`,
  R: `<B> ? <R> : <R> § <B> ? <R> : <R> § { ...<R>, n: <N> } § { s: <S>, ...<R> } § { n: <A>, ...(<B> && <R>), ...(<A> ? <R> : <R>) } § { a: <R>, b: <R> } §
    <B> ? [<N>, <R>] : [<A>, <R>] § (({ n, ...rest }) => rest)(<R> ?? {}) § Object.assign({ n: <N> }, <R>, <R>) § (y = <R>, { a: y, b: <B> ? y : <R> }) §
    typeof r.v === "string" ? { v: r.v, w: r.v + 1 } : { v: r.v, w: r.v + 1 } § r.o ? { c: r.o.c } : null § (count("a"), <R>) § <B> ? <R> : must(0)`,
  P: `ADD(<R>); § if (<B>) <P> § if (<B>) { <T> <P> } else <P> § { <P> <P> } § for (const it of <L>) <P> § for (const it of r.os) <P> §
    for (const v of r.ns) { if (<B>) continue; <P> } § for (const v of r.ns) { if (<B>) break; <P> } §
    for (let v = 0; v < r.os.length; v++) { const it = r.os[v]; <P> } § for (const [v, it] of <L>.entries()) <P> §
    for (let v = 0; v < r.n % 4; v++) <P> § for (let v = 0; v < r.m % 4; v++) { <T> <P> } § { let v = 9; while (v > 1) { <P> v /= 3; } } §
    { let v = 0; do { if (<B>) continue; <P> } while (++v < 2); x = v; } § for (const c of <S>.split("a")) { if (y) ADD({ c, y }); y = c; } §
    for (const d = new Date(<D>), end = new Date(+d + 2e8); d < end; d.setDate(d.getDate() + 1)) ADD({ day: dayOf(d), d: new Date(d), n: <N> }); §
    for (let d = <D>, v = 0; v < r.n % 4; v++, d = <B> ? d : plusDays(d, 1)) ADD({ day: dayOf(d), n: d - r.e }); §
    for (let d = r.d; d - r.d < 2e8; d = plusDays(d, 1)) { ADD({ d, s: <S> }); y = d; } §
    for (let v = 1; v < r.ns.length - 1; v++) ADD([v, r.ns[v], r.ns[v - 1], <N>]); §
    r.os?.forEach((it, v) => { if (<B>) return; out.push(<A>); }); § r.ts.forEach((c) => out.push({ c, n: <N> }));`,
  B: `<A> instanceof Date § "m" in r § "c" in r.o § "x" in r § Object.hasOwn(r.os[0], "n") § <N> < <N> § <N> >= <N> § <N> === <N> § <S> === <S> § <S> != <S> § <S> < <S> § <D> <= <D> § <D> === <D> § <A> == <A> §
    [1, 2, 3, 4, 5, "2", "é", "", "\\ud83d", void 0].includes(<S>) § r.s > "\uff21" § "a" <= r.s §
    r.s <= r.c § r.o?.c > r.s § <A> !== undefined § <A> === null § <A> != null § ! <B> § <B> && <B> § <B> && <B> && <B> § <B> || <B> § <S>.includes(<S>) §
    <S>?.startsWith(<S>) § <S>.endsWith(<S>) § WORDS.includes(<S>) § [0, 2.5].includes(<N>) § SET.has(<A>) § WORD.test(<S>) § /aé|b$|fine/.test(<S>) § <S>.includes("é😀") §
    between(<N>) § between(<N>, <A>, 3) § isLarge(<N>) § isLate(<D>) § WORDS.some((w) => w === r.c) §
    r.pair.some((it) => it > 1) § <S>.split("a").every((w) => w.length < 2) § [<A>, <A>].filter(Boolean).length > 1 §
    <A>.find((it) => it.x) === 1 § <S>.split("").pop() === "a" § Object.assign({ n: 1 }, <A>, r).n > 0 § <S> in RATES §
    [<A>, <A>].every(Boolean) § r.v !== undefined && r.v.length § r.s !== undefined && r.s.length > 1 § r.o && r.o.n > 0 §
    typeof r.v === "string" && r.v.trim() § <B> ? false : <B> § <B> ? <B> : true § <B> ? true : <A> § count("b", 2), <B> §
    <L>.some((it) => <B>) § <L>.every((it, v) => <B>) § r.ts.includes("a") § r.ts?.includes(<S>) § r.ns.includes(-0) § r.ts §
    r.c.split("a").some((w) => w > <S>) § it === r.os[0] § it === r.os[<N>] § r.os.indexOf(it) > 0 § r.os.find((it) => <B>) === r.os[0] § it.d === r.os[1]?.d`,
  A: `r.os.reduce((a, it) => <B> ? it : a)?.n § <L>.reduce((a, it) => a === null || it.n > a.n ? it : a, null) § (r.os ?? []).reduce((a, it) => !a || <B> ? it : a, void 0)?.c § <A>.reduce((a, v) => a + v) §
    r.os.reduce((a, it) => <B> ? it : a, r.os[0]) === r.os[1] § <L>.reduce((a, it) => <B> ? { ...a, n: a.n + <N> } : <B> ? a : { n: <A>, c: a.n }, { n: <N>, c: 1 }) §
    (() => { const s = { n: 0, c: <A> }; let b = null; for (const it of r.os) { if (<B>) s.n += <N>; s.c = s.n; if (<B>) b = it; if (<B>) break; } return <B> ? [s, b] : s.c + b?.n; })() §
    r.os.map((it) => ({ c: 1, ...it, m: <N> })).reduce((a, it) => a + it.c + it.n + it.m, 0) § r.os.map(({ n, ...it }) => ({ ...it })) § [r.ns, <A>].flat() § new Set(r.ns).size §
    <R>.n § <R>?.s § ({ ...<R>, s: 1 }).n § <M> § <M> § <M>.compare(<M>) § <M>.equals(<N>) § <M>.toNumber() § <M> > <N> § <R> § <R> § BY[<S>](r) § (BY[r.c] ?? BY.a)(<R>) § BY_MAP.get(<S>)?.(r) § RULES.find((it) => it.test(r))?.name § (<B> ? net : BY[<A>])(r) § parsed(<S>) §
    RULES.filter((rule) => rule.test(r) || <B>).map(({ name }, v) => [name, <N>, v]) § RULES.filter((rule) => rule.test(<R>)).length §
    "a_b_é".replace(/_(.)/g, (_, c, v) => c.toUpperCase() + v) § "a_b".replaceAll(/_(x)?/g, (_, c) => c ?? <S>) §
    RULES.flatMap((rule) => rule.test(r) ? [rule.name, <A>] : []) § RULES.flatMap((rule) => <A>) § RULES.filter((rule) => <B>)[0]?.name §
    Object.entries(CHECKS).filter(([, f]) => f(r)).filter((_, v) => <B>).map(([key]) => key).join() § Object.keys(CHECKS).filter((key) => CHECKS[key](r)) §
    Object.values(CHECKS).filter((f) => !f(r)).reduce((sum, f, v) => sum + v + <N>, 1) § Object.values(CHECKS).filter((f) => f(r)).every((f) => f(<R>)) §
    Object.entries(RATES).filter(([k, w]) => w || <B>).map(([k, w]) => [k, <N> * w]) § Object.entries(RATES).filter((it) => <B>) § WORDS.filter((w) => <B>).map((w) => w + <S>) §
    [...NAMES].filter(([k]) => <B>).map((it) => [it, it]) § [...NAMES.keys(), ...SET.entries()].map((it, v) => <B> ? it : v) § Array.from(NAMES.values()).includes(<A>) §
    (() => { for (const [k, w] of NAMES) if (<B>) return w ?? k; for (const it of NAMES.entries()) if (<B>) return [touch(it), it.n, it.pop(), it[1]]; })() §
    Object.entries(LARGE).find(([, v]) => <B>)?.[0] § Object.entries(LARGE).find(([, v]) => v > <N>) § Object.values(LARGE).filter((v) => <B>).length §
    Object.entries(CHECKS).find(([, f]) => f(r))?.[0] § (() => { const all = Object.values(CHECKS); if (<B>) all.pop(); return all.map((f) => f(r)); })() §
    (({ name = "none" } = {}) => name)(RULES.find(({ test }) => test(r))) § [<S>, <A>, r.s].sort() § [...r.ns].reverse() §
    [<N>, <A>, r.n].sort((a, b) => a - b) § <A>.toSorted() § r.ns.toSorted((a, b) => b - a) § [{ v: <N>, s: 1 }, { v: <N> }, { v: <A> }].sort((a, b) => b.v - a.v) §
    <L>.toSorted((a, b) => b.d.getTime() - a.d.getTime()) § [<D>, r.d, <A>].sort((a, b) => new Date(a).getTime() - new Date(b).getTime()) §
    (() => { let k = 0; return [[<N>, 1, 2].sort((a, b) => (k++, a - b)), k]; })() §
    [...<S>.matchAll(/(a)(?<b>b)?|é/g)].map((m) => [m[1], m.index, m.groups.b]) § Array.from(<A>.matchAll(/a*/gu), (m) => m[0]) § [...r.s.matchAll(<A>)].length §
    (() => { let n = 0; for (const [w] of <S>.matchAll(/\\w+/g)) n += w.length; return n; })() §
    Object.entries(<R>).filter(([, w]) => w != null).map(([k]) => k) § Object.values({ 1: <A>, ...r, n: <N> }).some((w) => w === <A>) § Object.keys(r).map((k) => r[k]) §
    Object.fromEntries(Object.entries(r).map(([k, w]) => [k.toUpperCase(), typeof w === "string" ? w.trim() : w])) § (({ n, o, ...rest }) => Object.values(rest))(r) §
    (() => { const o = { a: 1 }; for (const k in r) if (k < "d") o[k + k] = r[k]; return o; })() § Object.values(r).includes(r.d) § [r.d, r.o][+!r.n] === [r][+!r.n]?.d § typeof <A> !== "number" § typeof r.nn === "number" § typeof r.sn == "string" §
    (() => { const o = { a: 1, ab: <A> }; o[<S>] = <A>; delete o[<S>]; return [o.a, o.ab, o[<S>]][v]; })() § (() => { const o = { a: <A> }; o[<S>] = 5; return o.a; })() §
    (() => { const o = { a: 1 }; for (const k of ["b", "__proto__"]) o[k] = <R>; return o.n; })() § (([, ...rest]) => rest)(<S>.split("a")) §
    [r, r.d].map((w) => w.d ?? w) § new Set([r.d, r.o, ...Object.values(r)]).size § new Map([[r.d, 1]]).get(r["d" + r.c.slice(9)]) § Object.is(r.o, { ...r }[r.is ? "o" : "d"]) §
    [[r.os[0]], r.os].flat().lastIndexOf(r.os[0]) § [r.o].concat(r.os).map((it) => it?.d).indexOf(<D>) § [r.d, r.e].sort((a, b) => b - a)[0] === r.d § r.os.toSorted((a, b) => a.d - b.d)[0] === r.os[0] §
    r.os.map((it) => { let n = 0; for (let i = 0; i < it.c.length; i++) n += it.c.charCodeAt(i) + <S>.length; return n; }) § r.ns.map((v) => r.os.filter((it) => <B> && it.c + <S> > <S>).length) §
    r.os.flatMap((it) => (<B> ? r.ns.map((v) => it.c?.trim() + v) : [it.c?.trim()])) § Object.entries(r.o ?? {}).map(([k, w]) => typeof w === "number" ? k : w) § Object.values(r.o).indexOf(r.o.d) §
    Object.fromEntries(<S>.split("a").map((w) => w.split("b"))) § [<A>, <A>].flat().includes(<A>) § [r.pair, r.ns].indexOf(Object.values(r).at(-1)) § (() => { const c = { ...r }; return c[<S>] === r.ts || c.os === r.os; })() §
    <S>.matchAll(/\\w/g).filter((it, v) => <B>).map(([it], v) => [it, <A>]).toArray() § <S>.matchAll(/a|b/g).some((it) => <B>) §
    [...<S>.matchAll(ALL)].length § (() => { const o = {}; for (const [k, w] of Object.entries(<R>)) if (<B>) o[k] = w; return o; })() § (() => { const o = { ...r }; for (const k of ["s", "d"]) delete o[k]; return Object.keys(o); })() §
    Object.entries(r).reduce((o, [k, w]) => { if (k < "e" && <B>) o[k + k] = w; return o; }, {}) § ["s", "n"].reduce((o, k) => Object.assign(o, { [k]: r[k], a: o.a + k }), { a: <A> }) §
    ["s", "n", "m"].reduce((o, k) => { if (<B>) return o; o[k] = <A>; delete o.a; return o; }, { a: 1 }) § ["s", "n", "m"].reduce((o, k) => { o[k] = 1; return <B> ? r.o : { o }; }, {}) §
    (() => { const first = ["s"].reduce((o, k) => { o[k] = <A>; return o; }, {}); return [["n", "m"].reduce((o, k) => { o[k] = 1; if (<B>) return first; return o; }, {}), first]; })() §
    ["s", "n"].reduce((o, k) => { if (o.o) touch(o.o); o[k] = <N>; if (<B>) return o; return { o }; }, {}) §
    <N> § <S> § <D> § <B> § [<A>, [<S>, <N>]] § { n: <N>, s: <S>, 1: <B> } § { ...r, n: <N> } § { n: <A>, ...r.o } §
    ({ m: <A>, s: <A>, ...r }).m § ({ c: <S>, ...r, n: <N> }).c § ({ ...r.o, ...r }).c § ({ c: <N>, ...{ ...r.o } }).c + 1 §
    { x: <A>, ...r, e: <D> } § { m: <N>, ...r } § { ...{ ...r, s: <S> }, 1: r.s } §
    { a: { b: r.s, d: <D> } } § <A> && <A> § <A> ?? <A> § y ??= <A> § (({ n, ...rest }) => rest)(r) § r.big * 2n §
    pick(r, ["s", "n"]) § Object.entries({ s: <S>, 0: <A>, s: <D> }) § Object.keys({ a: <A> }) § <L> § r.os[0] § r.ts.flatMap((t) => <A>) § new Set(r.ns.map(() => r.d)).size § r.ts.map(Number)`,
  T: `if (<B>) return <R>; § if (<B>) console.warn(<A>); § if (<B>) { console.warn("x"); x++; return <R>; } § if (<B>) throw new Late(<S>); §
    try { <T> y = <A>; } catch { console.warn("y"); <T> } § { const f = BY[<S>]; if (!f) return; y = f(r); } §
    { const o = { ...r, a: <A> }; if (<B>) delete o.n; delete o.a; y = o.n; if (<B>) return o; } §
    { const o = { ...r.o, s: <S> }; if (<B>) o.n = <N>; o.s += <S>; y = o.n; if (<B>) return o; } §
    { const o = {}; y = [<B> ? o : 1].includes(o); } § x = <N>; § y = <A>; § if (<B>) <T> § if (<B>) { <T> <T> } else <T> § if (<B>) return <A>; § if (<B>) return false; §
    { const d = new Date(<D>); x = d.getDay(); if (<B>) x = d.setUTCMonth(<N>, d.setUTCHours(<A>) % 9); y = <B> ? d : d.getTime(); } §
    for (let v = <N> % 5; v > 0; v--) <T> § { let v = 0; while (true) { if (++v > 2 || <B>) break; <T> } x += v; } § y = <A>; x = y--; §
    { let v = 0; do { <T> if (<B>) continue; x++; } while (v++ < r.m % 3); } § for (let v = 1; ; v *= 2) { if (v > 4) return <A>; <T> } §
    { const d = new Date(<D>); for (let v = 0; v < r.n % 3; v++) { if (<B>) d.setUTCMonth(d.getUTCMonth() + 1); x += d.getDay(); } y = d; } §
    { const d = new Date(<D>), end = new Date(+d + 3e8); while (d <= end) { y = dayOf(d); d.setHours(d.getHours() + 30); } } §
    y = (() => { const out = []; if (<B>) out.push(<A>); r.ns.forEach((v) => out.push(<N>)); return <B> ? out.length : [out, out]; })(); §
    { const made = <A>; y = r.ns.map((v) => (<B> ? made : [made, <A>])); } § { const made = <L>; y = made.map((it, v) => [made[v] === it, made.length, made]); } §
    { const made = { n: <N>, d: <D>, in: [] }; return r.ns.map((v) => ({ ...made, v })); } § { const made = r.os.slice(1); for (const v of r.ns) { x += y === made; y = made; } } §
    { const made = r.ns.map((v) => <N>), top = Math.max(...made); return made.map((v) => ({ v: v / top, n: made.length })); } §
    { const [a, , b] = <S>.split("a").map((t, v) => t.trim() + v); y = [a, b]; } § return { parts: <S>.split(" "), n: <N> }; § return r.s.split("a").filter(Boolean); §
    for (const k in RATES) { if (<B>) break; x += RATES[k]; y = r[k]; } §
    { const unused = <A>; } § { const [a, b = <S>] = r.pair; y = b; } § { const { n: x } = r.o ?? {}; y = x; } §
    switch (<S>) { case "a": <T> default: <T> break; case <S>: <T> } § for (let i = 0; i < 2; i++) { if (<B>) continue; <T> } §
    for (const w of WORDS) { if (w === r.s) break; x += w.length; } § { const o = [<N>]; y = (<B> ? o : []) === o; } §
    for (const it of <L>) <T> § for (const v of r.ns) { if (<B>) continue; x += v; y = x; } § for (const [k, v] of NAMES) y = v; §
    for (const it of <L>) { <T> if (<B>) break; <T> } § for (const it of r.os) if (<B>) return <A>; §
    for (const v of r.ns) { for (const it of r.os) { if (<B>) return v; if (<B>) break; x++; } <T> } §
    for (let v = 0; v < <L>.length; v++) { const it = r.os[v]; <T> } § for (let v = 0, n = r.s.length; v < n; v += 2) x = x * 31 + r.s.charCodeAt(v); §
    for (let v = r.ns.length - 1; v >= 0; v--) { if (r.ns[v] > r.ns[x]) x = v; <T> } § for (let v = 0; v <= 70; v++) x += v; §
    for (let i = 0; i < r.ns.length; i++) for (let v = i + 1; v < r.ns.length; v++) <T> §
    { let all = r.ns; for (let v = 0; v < all.length; v++) { if (<B>) all = [1]; x++; } } § for (let v = 0; v < r.ns.length; v++) { if (<B>) v++; x += v; } §
    <L>.forEach((it, v) => { <T> <T> }); § r.ts?.forEach((t) => y = t); § NAMES.forEach((t, v) => { x = v + 1; }); § WORDS.forEach((t, v) => { <T> }); §
    for (const [v, it] of <L>.entries()) <T> § for (const [v, t] of NAMES.entries()) x = v + 1; § r.s.forEach(() => x++);`,
};
/** What cannot be an expression, or only seems to be a constant. */
const TRAPS: Record<string, string> = {
  N: "moving § seen.length § box.n § lazy.n § touch(r) § touch(r.o) § r.d.setTime(5) § ({ get a() { return r.m; } }).a",
  S: "[...<S>].reverse().join() § <S>.replace(/a/, () => r.c) § (([first]) => first)(<S>)",
  D: "clock",
  B: '<D> instanceof Object § "s" in r § r.hasOwnProperty("m") § ((o) => [o, r.n].filter((it) => it === o).length > 0)({}) § r.pair.some((it) => it === r.n)',
  A: "r[<S>] § { [<S>]: <A> } § Object.keys(r) § JSON.stringify(r.o)",
  T: `{ const o = { a: {} }; if (<B>) o.b = { n: 1 }; o.c = 2; touch(o.b ?? o.a); return o; } §
    { const d = new Date(<D>); y = d; d.setDate(2); } § { const d = new Date(0); for (const n of [3, 4]) { d.setDate(n); y ??= d; } } §
    for (let d = new Date(0), n = 0; n < 2; n++, d.setUTCDate(9)) y ??= d; § { const d = new Date(0); y = must(d); d.setDate(2); } §
    { const d = new Date(0); while (d < 2e8) { y ??= ignore(0, [d]); d.setTime(+d + 1e8); } } § { const d = new Date(0); x = d - (d.setTime(5), 1); } §
    { const l = new Line(r); l.grow(); y = l.sum; } § y = new Odd(<A>).v; § y = new Line(r.o); § { const l = new Line({ n: 1 }); touch(l.r); y = l.sum; } § Line(r); §
    r.n = <S>; § delete r.m; § r.os.forEach((it) => { it.n = 5; }); § ((o) => { o.n = 7; })(r); § try { <T> } finally { y = 3; } § { const o = { n: r.n }; touch(o); y = o.n; } § { const all = [1]; all.pop(); y = all[0]; } §
    try { <T> } catch { <T> } § for (const it of r.pair) <T> § r.pair.forEach(() => x++); § { const o = { r }; touch(o.r); }`,
};

/** `next` gives a number in [0, 1). */
export function randomSource(next: () => number): string {
  const pick = (all: readonly string[]) => all[Math.floor(next() * all.length)]!.trim();
  const fill = (text: string, depth: number): string =>
    text.replace(/<([NSDBATLPRM])>/g, (_, wanted: string) => {
      const kind = !/[TP]/.test(wanted) && next() < 0.05 ? "A" : wanted;
      const table = depth <= 0 || next() < 0.2 ? LEAVES : next() < 0.04 ? TRAPS : BRANCHES;
      const code = fill(pick((table[kind] ?? BRANCHES[kind])!.split("§")), depth - 1);
      return /[TP]/.test(kind) ? code : `(${code})`;
    });
  const [depth, style] = [1 + Math.floor(next() * 3), next()];
  const start = `(r, { count }) => { const it = r.o, v = 1; let x = 0, y; ${pick(["", "", "<T>", "<T> <T>"])}`;
  if (style < 0.1)
    return fill(`${start} const out = []; <P> return out; }`, depth).replaceAll("ADD", "out.push");
  if (style < 0.2)
    return fill(`function* ${start.replace("=>", "")} const out = []; <P> }`, depth).replaceAll(
      "ADD",
      "yield ",
    );
  if (style < 0.25) {
    const change = () =>
      pick(["r.n = r.m + 1;", "if (r.is) r.x = r.s;", "delete r.c;", "r.d ??= r.e;", "r.n++;"]);
    const result = pick(["r", "r", "Object.assign(r, { s: r.n })", "{ ...r, y: 1 }", "r.n"]);
    return `(r) => { ${change()} ${change()} return ${result}; }`;
  }
  if (style < 0.35)
    return fill(`${start} return r.is ? <R> : { n: <N>, a: r.paid?.plus(<M>) }; }`, depth - 1);
  const results =
    "<R> § <R> § { a: <M>, b: <N> } § <A> § <B> § [<N>, <S>] § [<D>, <S>] § <B> ? [<A>] : [] § { x, y } § <L> § <N>";
  return fill(`${start} return ${pick(results.split("§"))}; }`, depth);
}

export function seededNumbers(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}
