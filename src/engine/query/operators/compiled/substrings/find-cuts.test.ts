import * as fc from "fast-check";
import { expect, test } from "vitest";
import { onFastPath } from "../../../../../../test/support/fast-paths.ts";
import { lifted } from "../../../../../../test/support/lifted.ts";
import { rowRange, valueAt } from "../../../../../api/batch.ts";
import { ProgressCells } from "../../../../task/progress.ts";
import { asBatch, asColumn } from "../../batches/columns.ts";
import { compiledMap } from "../compiled-map.ts";
import { ResultTexts } from "../runtime/result-texts.ts";

let [cuts, states] = [0, 0];
onFastPath("substring states", () => states++);
onFastPath("substrings", () => cuts++);
onFastPath("matched bytes", () => cuts++);

const PIECES = [..."aab1207 =,,.-é€\u00a0\ufeff", "a=1", "0x", "2024-02-29", "x".repeat(210)];
const textsOf = async (pieces: string[]) =>
  (await fc.sample(fc.array(fc.constantFrom(...pieces), { maxLength: 8 }), { numRuns: 300 })).map(
    (it) => it.join(""),
  );

function columnOf(texts: (string | undefined)[]) {
  const all = new ResultTexts();
  for (const [row, text] of texts.entries()) {
    all.places.set([all.to.position, text === undefined ? -1 : Buffer.byteLength(text)], 2 * row);
    all.addValue(text ?? "");
  }
  return all.take();
}

/** Gives the results for some texts, or undefined if the loop leaves them to the function. */
async function compile(body: string) {
  const { functions, e } = await lifted("var PAIR = /(?<k>\\S+)=(?<v>\\d)?/;", `(s) => ${body}`);
  const map = compiledMap(e, { progress: new ProgressCells(), scope: {} }, { mayCopy: true });
  const run = (texts: (string | undefined)[]) => {
    const batch = map(asBatch(columnOf(texts), rowRange(0, texts.length)), 0);
    return batch && Array.from(batch.rows, (row) => valueAt(asColumn(batch), row));
  };
  return { f: (text: unknown) => functions[0]!(text, {}), run };
}

function fails(f: (text: unknown) => unknown, text: unknown) {
  try {
    f(text);
    return false;
  } catch {
    return true;
  }
}

async function expectResults(body: string, isCut: boolean) {
  const [{ f, run }, before] = [await compile(body), cuts];
  const texts = [...(await textsOf(PIECES)), undefined];
  const good = texts.filter((it) => !fails(f, it));
  expect(run(good)).toStrictEqual(good.map((it) => f(it)));
  for (const text of texts.filter((it) => fails(f, it))) expect(run([text])).toBeUndefined();
  expect(cuts > before).toBe(isCut);
  // Half of a pair has no bytes, so the loop may give up once.
  const paired = (await textsOf([...PIECES, ..."😀😀😀"])).filter((it) => !fails(f, it));
  for (const text of paired) expect(run([text]) ?? run([text])).toStrictEqual([f(text)]);
}

test.each([
  "[s.slice(1, 4), s.slice(-3), s.slice(2, -1), s.slice(-2.5, NaN), s.slice(), s.slice(3, 1)]",
  "[s.substring(4, 1), s.substring(-2), s.substring(NaN, s.length - 1), s.substring(1, Infinity)]",
  "[s.slice(s.indexOf('=') + 1).trim(), s.indexOf('€a'), s.trim().length, s.includes('')]",
  "[s.charAt(0), s.charAt(3), s.at(1), s.at(-1), s.at(-3), s.charAt(-1), s.at(-2)?.length]",
  "[s.slice(0, 12), s.slice(0, 9), s.slice(-4, -1), s.slice(-1, -4), s.slice(-2, 0), s.slice(2)]",
  "[s?.[0], (s ?? '').slice(1)[1], (s || '').split(',')[0]]",
  "[s.split(',')[1], s.split(',')[0].split('a').at(-1), s.split('aa').length, s.split('é')[2]]",
  "{ const [a, b = 'none', , d] = s.split(','); return [a === b, b, d + '!', a < 'b']; }",
  "{ const p = s.split(' '); return [p[p.length - 2], p[1].toUpperCase()]; }",
  "{ const p = s.split(',')[1]; return [+p, Number(p), parseInt(p), parseInt(p, 10), parseFloat(p)]; }",
  "[new Date(s.slice(0, 10)).getTime(), ['a', '1'].includes(s.split(',')[1])]",
  "s.split(',').map((it, at) => it.split('=')[at] ?? it.trim()).join('|')",
  "[s.split(',').find((it) => it.startsWith('a'))?.slice(1), s.split(',').some((it) => !it)]",
  "{ let n = 0; for (const it of s.split(',')) for (const p of it.split(' ')) n += p.length; return n; }",
  "{ const m = s.match(PAIR); return m ? { k: m[1], v: m[2], n: m.length, x: m[3] } : null; }",
  "{ const m = PAIR.exec(s); return [m === null, m !== null, m == null, m && m[0], m?.[2]]; }",
  "{ const [, k = '', v] = PAIR.exec(s) ?? []; return [k, v]; }",
  "{ const { k, v } = s.match(PAIR)?.groups ?? {}; return [k, v]; }",
  "{ const { k, v } = s.match(PAIR).groups; return [k.slice(1), Number(v)]; }",
  "[s.match(/^(.)(.*)$/)?.[2], s.match(/\\s(\\S*)/u)?.[1]]",
  "[s.trim().split(/\\s+/)[1], s.split(/[,=] ?|aa/).length, s.split(/\\W/).at(-1)]",
  "[/^\\w+$/.test(s), /^a/i.test(s?.split(',')[1])]",
  "[s.split(/\\s+/).join('|'), s.split(/[,=]/).join(','), s.split(/[,.]+/).length, s.split(/a+?/)[1]]",
  "[s.split(/[^a-z0-9]+/).join('|'), s.split(/[ ,=b]/).join('|'), s.split(/\\W+/, 3).join('|')]",
  "[s.split(',', 1)[1], s.split(',', 2).at(-1), s.split(/ +/, 2).length, s.split('=', 3).join('')]",
  "{ const [a, ...r] = s.split(','); return [a, r.join(','), r.length, r[1], r.join('é')]; }",
  "{ const p = s.split('a'); return [p.slice(-2)[0], p.slice(1, -1).join('a'), p.slice(9).length]; }",
  "{ const p = s.split(',').map((it) => it.trim()).filter(Boolean); return [p[1], p.length]; }",
  "[s.split('a').slice(1).slice(-2).join('a').split(',')[1], +s.split('aa', 2).join('aa')]",
  "[s.split(',').slice(2, 1).join(','), s.split('é').slice(0, -1).join('é').trim().length]",
  "[s.replace(/^a+/, ''), +s.replace(/[ =]$/, ''), s.replace(/^.|.$/g, '').length]",
  "[s.replace(/^\\W+|\\W+$/g, ''), s.replace(/^a|\\b\\d+$|^=/g, ''), s.replace(/^A|,.*$/i, '')]",
  "[s.split(',')[1].replace(/^a.$/g, '').trim(), s.replace(/^.|.$/gu, ''), s.replace(/^[^a]+/g, '')]",
  "s.split(',').map((it) => it.split('=')[1]).join(',')",
  "{ const [, ...r] = s.split(','); return { r, has: s.split('=').includes('a') }; }",
  "{ const p = [s[0]]; for (const it of s.split(',')) if (it) p.push(it); return p.join(); }",
  "{ const p = [s[0]]; if (s[2]) p.push(s[5], 1); else if (s) p.push(''); return p.join('-'); }",
  "Math.min(3, ...s.split(',').map((it) => it.length), s.length)",
  "s.match(PAIR).slice(1).join('=')",
  "[s.match(/a./g)?.[1], (s.match(/\\b\\w+/g) ?? []).join(' '), s.match(/^a|\\d/g)?.length]",
  "[...s.matchAll(/(\\w+)=(\\d)?/g)].map(([, k, v]) => k + v).join()",
  "Array.from(s.matchAll(/(?<k>[^,]+),/g), (m) => m.groups.k).join(',')",
  "[[...s.matchAll(/(.)=/g)][1]?.[1], [...s.matchAll(/a(.)/g)].find((m) => m[1] < 'a')?.[0]]",
  "({ first: 1, ...s.match(PAIR)?.groups, k: 2 })",
])("substrings are cut from bytes in %s", (body) => expectResults(body, true));

test.each([
  "[s.split(',')]",
  "[s.replace(/^a*|b$/g, ''), s.replace(/^a|b/g, ''), s.replace(/^a/, 'b'), s.replace(/a$/m, '')]",
  "[s.split('')[1], s.split(/(,)/)[1], s.split(/,*/)[1], s.split(/^a/)[1], s.split(',', 0)[0], s.slice('1')]",
  "{ const m = s.match(PAIR); return [m?.index, m?.[1]]; }",
  "[s.match(PAIR)?.groups.length, s.match(PAIR)?.groups[1], s.match(/(a)/)?.groups]",
  "[s.match(PAIR) === undefined, s.match(/a*/g)?.[1]]",
  "[...s.matchAll(/a/g)].map((m) => m.index).join()",
])("strings are made in %s", (body) => expectResults(body, false));

test.each([
  ["let v;", "if (it.startsWith('a')) v = it.slice(1);", "[v, v?.length, Number(v)]", true],
  ["let v = '';", "if (it > v) v = it;", "[v, v.split('=')[1], v.trim()]", true],
  ["let v = s.slice(2);", "if (it[0] === v[0]) { v = it.split('=')[1]; break; }", "v", true],
  ["let v, w;", "{ w = v?.length; v = it ? it.trim() : undefined; }", "({ v, w })", true],
  ["let v;", "for (const p of it.split('=')) if (p) v = p;", "[v ?? 'none']", false],
  ["let v;", "v = it.match(PAIR)?.[2];", "[v.slice(1), v + '!']", true],
  ["let v;", "{ const m = it.match(/=(\\d)|a(.*)/); v = m?.[1] ?? m?.[2] ?? v; }", "[v]", true],
  ["let v;", "v = v || it.split('=')[1] || '';", "[v, v.length]", true],
  ["let v;", "{ const [k, ...r] = it.split('='); if (k) v = r.join('='); }", "[v]", true],
  ["let v = 'none';", "if (it) v = it;", "[v]", false],
  ["let v = null;", "if (it) v = it;", "[v]", false],
  ["let v;", "v = it ? it : it.length;", "[v]", false],
  ["let v, w;", "[v, w] = [w, it];", "[v, w]", true],
])("a loop's state after %s %s", async (start, turn, result, isCut) => {
  const before = states;
  await expectResults(
    `{ ${start} for (const it of s.split(',')) ${turn} return ${result}; }`,
    true,
  );
  expect(states > before).toBe(isCut);
});

test.each([
  ["s.match(/^(.)/)[1].length", "😀=1"],
  ["s.match(/( b?)+/)[0]", "b".padStart(300)],
  ["s.slice(150, 153)", "b".padStart(200)],
  ["s.split(/[^\\w]/).length", "😀,é"],
  ["s.trim()", "é "],
])("%s goes back to strings if they are faster for its texts", async (body, text) => {
  const { f, run } = await compile(`[${body}]`);
  const texts = Array.from({ length: 3000 }, (_, at) => text + at);
  expect(run(texts)?.length).not.toBe(3000);
  const before = cuts;
  expect([run(texts), cuts]).toEqual([texts.map(f), before]);
});

test("splits and patterns stay with the bytes beyond ASCII", async () => {
  const { f, run } = await compile(
    "[s.split(',')[1], s.split('::')[1], s.split(/\\s+/)[1], s.match(PAIR)[1]]",
  );
  const texts = Array(3000).fill("Пётр,東京::é\u00a0😀ü=1");
  expect(run(texts)).toEqual(texts.map(f));
});
