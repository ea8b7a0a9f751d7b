import { expect, test } from "vitest";
import { CodeWriter } from "./code-writer.ts";
import { orTrue } from "./compile.ts";
import { call, constant, INPUT } from "./expression.ts";
import { field } from "./walk.ts";

test("a moved predicate keeps a record with a missing value, without an exception", () => {
  const [writer, name] = [new CodeWriter(), field(field(INPUT, "cart"), "name")];
  const result = writer.value(orTrue(call("startsWith", name, constant("a"))));
  const uncaught = writer.statements.replace(/catch \{.*\}/, "finally {}");
  const keeps = new Function("record", "k0", `${uncaught}; return ${result};`);
  const carts = [undefined, null, {}, { name: null }, { name: "a" }, { name: "b" }];
  expect(carts.filter((cart) => !keeps({ cart }, "a"))).toEqual([{ name: "b" }]);
});
