import { expect, test } from "vitest";
import { typeName } from "../../../types/type-names.ts";
import { parseWork } from "./work.ts";

test("parseWork reads the work that an earlier version has kept for a replay", () => {
  const fields = [{ name: "a", type: "number?" }, { name: "b" }, { name: "c", type: "json" }];
  const { destinations, rewrites } = parseWork(JSON.stringify({ destinations: [{ fields }, {}] }));
  expect(destinations.map(({ schema }) => typeName(schema))).toEqual([
    "{ a: float64, b: unknown, c: unknown }",
    "unknown",
  ]);
  expect(rewrites).toEqual({ casts: {}, twins: [] });
});
