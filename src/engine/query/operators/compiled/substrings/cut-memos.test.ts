import { expect, test } from "vitest";
import { ENTRIES_MAX } from "../../batches/text-dictionary.ts";
import { KeptStrings } from "../runtime/kept-strings.ts";
import { CutMemos } from "./cut-memos.ts";

test("CutMemos gives each text its own result, also after its table was full", () => {
  const memos = new CutMemos(new KeptStrings({ bytes: 0 }));
  const results = memos.newResults();
  let [calls, wrong] = [0, 0];
  const rows = 5 * (ENTRIES_MAX + 1000);
  for (let row = 0; row < rows; row++) {
    const value = row % 5 === 4 ? 0 : Math.floor(row / 5);
    const bytes = Buffer.from(` ${value}`);
    const code = memos.codeOf(bytes, 1, bytes.length - 1);
    let result = results[code];
    if (result === memos) {
      calls++;
      result = memos.keep(results, code, value);
    }
    if (result !== value) wrong++;
  }
  expect(wrong).toBe(0);
  expect(calls).toBeLessThan(rows / 5 + 10);
  expect(results.length).toBeLessThan(1010);
});

test("the memos of one loop keep strings until they take 32 MB together", () => {
  const total = { bytes: 0 };
  const all = Array.from({ length: 4 }, () => new CutMemos(new KeptStrings(total)));
  const results = all.map((it) => it.newResults());
  for (const [at, memos] of all.entries())
    for (let row = 0; row < 20_000; row++) {
      const bytes = Buffer.from(`${row}`);
      memos.keep(results[at]!, memos.codeOf(bytes, 0, bytes.length), `${row}`.padEnd(250, "я"));
    }
  const kept = results.flat().filter((it) => typeof it === "string").length;
  expect(500 * kept).toBeGreaterThan(28 * 2 ** 20);
  expect(500 * kept).toBeLessThan(32 * 2 ** 20);
});
