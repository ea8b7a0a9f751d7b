import { expect, test } from "vitest";
import { lifted } from "../../../../../../test/support/lifted.ts";
import { has } from "../../walk.ts";

const classWith = (members = "") => `var V = class _V { constructor(n) { this.n = n; }
  static of(n) { return new _V(n); } static over(r, limit) { return r.n > limit.n; }
  minus(other) { return this.n - other.n; } ${members} };`;
const isConstant = async (module: string, body: string) =>
  !has((await lifted(`${module} var MIN = V.of(2);`, `(r) => ${body}`)).e, "opaque");

test.each([
  "MIN.n + r.n",
  "new V(r.n).minus(MIN)",
  "V.of(r.n).minus(MIN)",
  "{ const v = V.of(r.n); return v.minus(MIN) + v.n; }",
  "V.over(r, MIN)",
])("an instance stays a constant in %s", async (body) => {
  expect(await isConstant(classWith(), body)).toBe(true);
});

const BUMP = "function bump(it) { it.n++; }";

test.each([
  ["grow(it) { it.n++; }", "new V(1).grow(MIN)"],
  ["static grow(it) { it.n++; }", "V.grow(MIN)"],
  ["grow(...all) { all[0].n++; }", "new V(1).grow(MIN)"],
  ["grow() { arguments[0].n++; }", "new V(1).grow(MIN)"],
  ["same(it) { return it; }", "new V(1).same(MIN).n++"],
  ["keep(it) { this.kept = it; }", "new V(1).keep(MIN)"],
  ["look() {} look = bump;", "new V(1).look(MIN)"],
  ["look() {} ['lo' + 'ok'] = bump;", "new V(1).look(MIN)"],
  ["look() {} get look() { return bump; }", "new V(1).look(MIN)"],
  ["look() {} static look(it) { it.n++; }", "V.look(MIN)"],
  ["look() {} arm() { this.look = bump; }", "{ const v = new V(1); v.arm(); v.look(MIN); }"],
  ["look() {}", "{ const v = new V(1); v.look = bump; v.look(MIN); }"],
  ["look() {}", "{ const v = new V(1), w = v; w.look = bump; v.look(MIN); }"],
  ["look() {}", "{ const v = new V(1); Object.assign(v, { look: bump }); v.look(MIN); }"],
  ["look() {}", "{ let v = new V(1); v = { look: bump }; v.look(MIN); }"],
  [
    "look() {} static any(n) { if (n) return new _V(n); return { look: bump }; }",
    "V.any(0).look(MIN)",
  ],
  ["look() {}", "r.look(MIN)"],
  ["look() {}", "new (class extends V { look(it) { it.n++; } })(1).look(MIN)"],
])("with %s, it may change in %s", async (members, body) => {
  const module = `${classWith(members)} ${BUMP} var f = (r) => ${body};`;
  expect(await isConstant(module, "MIN.n + r.n")).toBe(false);
});

test.each([
  "var v = new V(1); v.minus = bump; var f = () => v.minus(MIN);",
  "var v = new V(1), key = 'minus'; v[key] = bump; var f = () => v.minus(MIN);",
  "V.prototype.minus = bump; var f = () => new V(1).minus(MIN);",
  "V.over = (_, it) => it.n++; var f = () => V.over(1, MIN);",
])("it may change after %s", async (rest) => {
  expect(await isConstant(`${classWith()} ${BUMP} ${rest}`, "MIN.n + r.n")).toBe(false);
});
