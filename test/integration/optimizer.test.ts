/** The optimizer in whole runs. `test/optimizer` tests its rules. */

import { expect, test } from "vitest";
import { shopParts, writeShopQuery } from "../optimizer/support/shop-query.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

test("an optimized run equals one as written, also from a cache and after an edit", async () => {
  using folder = new RunFolder();
  const job = writeShopQuery(folder);
  const explained = async (...flags: string[]) =>
    JSON.parse((await sheaf(folder.path, "explain", job, "--json", ...flags)).stdout);
  const { rules, opaque } = await explained();
  expect(rules).toEqual(["predicate pushdown", "join order", "runtime filters"]);
  expect(opaque[0]).toMatchObject({ place: "shop.ts:15", method: "map" });
  expect((await explained("--no-optimize")).rules).toEqual([]);
  const parts = await shopParts(folder, "--no-optimize");
  expect(parts.join("").split("\n").length).toBeGreaterThan(100);
  for (const _ of ["cold", "warm"])
    expect(await shopParts(folder, "--cache", "cache")).toEqual(parts);
  writeShopQuery(folder, 4);
  const edited = await shopParts(folder, "--cache", "cache");
  expect(edited).not.toEqual(parts);
  expect(edited).toEqual(await shopParts(folder, "--no-optimize"));
});

test("a moved predicate fails only on a row that reaches it, and shows its line", async () => {
  using folder = new RunFolder({
    "a.csv": "id,name,price\n1,ann,3.10\n2,,1\n3,b,1\n",
    "job.ts": `import { csv, from } from "sheaf";
const people = from(csv({ columns: { id: "int", name: "string?", price: "number" } }), { path: "a.csv" });
export default people.semiJoin(from(csv({ columns: { id: "int" } })), "id", "id")
  .filter(({ name }) => name.length > 1);`,
    "good.csv": "id\n1\n3\n",
    "bad.csv": "id\n2\n",
  });
  const run = (input: string) => sheaf(folder.path, "run", "job.ts", input, "-o", "-", "-q");
  expect((await run("good.csv")).stdout).toMatch(/^id,name,price\n1,ann,3.10?\n$/);
  const { code, stderr } = await run("bad.csv");
  expect(code).toBe(1);
  expect(stderr).toContain("job.ts:4");
  expect(stderr).toContain("2,,1");
});
