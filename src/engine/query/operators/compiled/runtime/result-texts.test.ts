import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { ResultTexts } from "./result-texts.ts";

const EDITS = ["trim", "toLowerCase", "toUpperCase"] as const;
const texts = new ResultTexts();

function edited(text: string, name: (typeof EDITS)[number], add = texts.addValue): string {
  texts.to.position = 0;
  add.call(texts, `|${text}`);
  texts.edit(1, name);
  return Buffer.from(texts.to.written()).toString().slice(1);
}

test("an edit in place gives what the method of the string gives", async () => {
  const spaces = " \t\u00a0\u1680\u2003\u2028\u205f\u3000\ufeff";
  const unit = fc.constantFrom(...`${spaces}\u0085aZéЖßİΣς東あ😀𐐀`);
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 6 }), fc.constantFrom(...EDITS), (text, name) => {
      expect(edited(text, name)).toBe(text[name]());
    }),
    { numRuns: 5000 },
  );
});

test.each(EDITS)("%s makes no string of the usual letters beyond ASCII", (name) => {
  const [text, add] = [" Москва München 東京 ", texts.addValue];
  const spy = vi.spyOn(texts, "addValue");
  expect(edited(text, name, add)).toBe(text[name]());
  expect(spy).not.toHaveBeenCalled();
  spy.mockRestore();
});
