import { expect, test } from "vitest";
import { lifted } from "../../../../../test/support/lifted.ts";
import { interpret } from "../interpret.ts";
import { has } from "../walk.ts";

const MODULE = "function ordered(list) { const all = list ?? ['b', 'a']; all.sort(); return all; }";
const lift = (body: string) => lifted(MODULE, `(r) => { ${body} }`);

test.each([
  "const all = r.s.split(' '); if (r.n > 1) all.reverse(); return all;",
  "const all = [...r.list]; all.sort((a, b) => b - a); return all.map((it, at) => it - all[at - 1]);",
  "const all = r.list.filter((it) => it > 0); if (all.length > 1) { all.sort(); all.reverse(); } return all;",
  "const all = []; for (const it of r.list) all.push({ it }); all.sort((a, b) => a.it - b.it); return all[0];",
  "const all = [r.s, 'b']; all.sort(); return all.join('+');",
])("a statement that sorts a new list is followed: %s", async (body) => {
  const { functions, e } = await lift(body);
  expect(has(e, "opaque")).toBe(false);
  for (const n of [0, 1, 2, 4]) {
    const record = Object.freeze({ n, s: "c a b".slice(n), list: [3, 10, -1, 2].slice(0, n) });
    expect(interpret(e, record)).toStrictEqual(functions[0]!(record, {}));
  }
});

test.each([
  "const all = r.list; all.sort(); return r.list;",
  "const all = r.s.split(' '); const same = all; all.reverse(); return same;",
  "const all = r.s.split(' '); all.sort(); const same = all; same.reverse(); return all;",
  "const all = r.s.split(' '); const held = { all }; all.sort(); return held;",
  "const all = r.s.split(' '); const same = kept(); all.sort(); return same; function kept() { return all; }",
  "const all = r.s.split(' '); for (const it of r.list) all.reverse(); return all;",
  "let first; for (let all = [r.s, 'b'], i = 0; i < 2; i++) { all.reverse(); first ??= all; } return first;",
  "const all = r.s.split(' '); all.reverse(); return [ordered(all), all];",
  "const all = r.n > 1 ? r.list : r.s.split(' '); all.reverse(); return r.list;",
])("it runs as written if other code may have the list: %s", async (body) => {
  expect(has((await lift(body)).e, "opaque")).toBe(true);
});
