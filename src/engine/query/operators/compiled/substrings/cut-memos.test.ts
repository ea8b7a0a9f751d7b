import { expect, test } from "vitest";
import { ENTRIES_MAX } from "../../batches/text-dictionary.ts";
import { CutMemos } from "./cut-memos.ts";

test("CutMemos gives each text its own result, also after its table was full", () => {
  const memos = new CutMemos();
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
