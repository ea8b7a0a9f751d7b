import { expect, test } from "vitest";
import { CodeWriter } from "./code-writer.ts";
import { orTrue } from "./compile.ts";
import { call, constant, type Expression, INPUT, operator } from "./expression.ts";
import { field } from "./walk.ts";

test("a moved predicate keeps a record with a missing value, without an exception", () => {
  const [writer, name] = [new CodeWriter(), field(field(INPUT, "cart"), "name")];
  const result = writer.value(orTrue(call("startsWith", name, constant("a"))));
  const uncaught = writer.statements.replace(/catch \{.*\}/, "finally {}");
  const keeps = new Function("record", "k0", `${uncaught}; return ${result};`);
  const carts = [undefined, null, {}, { name: null }, { name: "a" }, { name: "b" }];
  expect(carts.filter((cart) => !keeps({ cart }, "a"))).toEqual([{ name: "b" }]);
});

test("a list of chosen items is made without `concat`", () => {
  const list = (...args: unknown[]): Expression => ({ kind: "array", args: args.map(constant) });
  const inner = operator("?:", field(INPUT, "b"), call("concat", list(2), list(3)), list(4));
  const e = call("concat", list(1), operator("?:", field(INPUT, "a"), inner, list()), list(5));
  const writer = new CodeWriter();
  const result = writer.value(e);
  const make = new Function("record", `${writer.statements}; return ${result};`);
  expect([{ b: 1 }, { a: 1 }, { a: 1, b: 1 }].map((it) => `${make(it)}`)).toEqual([
    "1,5",
    "1,4,5",
    "1,2,3,5",
  ]);
  expect(writer.statements).not.toContain("concat");
});

test("an index is written as a number, and any other name as a string", () => {
  const [writer, names] = [new CodeWriter(), ["0", "12", "01", "-1", "1e3", "9007199254740993"]];
  const result = writer.value({ kind: "array", args: names.map((it) => field(INPUT, it)) });
  const read = new Function("record", `${writer.statements}; return ${result};`);
  expect(read(Object.fromEntries(names.map((it) => [it, it])))).toEqual(names);
  expect(writer.statements).toContain("record[12]");
});
