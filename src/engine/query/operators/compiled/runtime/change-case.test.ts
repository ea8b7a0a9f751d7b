import { expect, test } from "vitest";
import { changeCase } from "./change-case.ts";

test.each(["toLowerCase", "toUpperCase"] as const)(
  "%s is that of V8 for each character",
  (change) => {
    const [wrong, refused] = [[] as number[], [] as number[]];
    for (let point = 0; point <= 0x10ffff; point += point < 0x20100 ? 1 : 257) {
      if (point >= 0xd800 && point < 0xe000) continue;
      const own = String.fromCodePoint(point);
      const bytes = Buffer.from(`Qq${own}qQ`);
      const isDone = changeCase(bytes, 1, bytes.length - 1, change);
      if (!isDone) refused.push(point);
      else if (bytes.toString() !== `Q${`q${own}q`[change]()}Q`) wrong.push(point);
      // What a refusal leaves changed must not alter the form of a final sigma.
      const part = Buffer.from(`${own}Σ`);
      changeCase(part, 0, part.length, change);
      if (part.toString()[change]() !== `${own}Σ`[change]()) wrong.push(point);
    }
    expect(wrong).toEqual([]);
    expect(refused.length).toBeLessThan(200);
  },
);
