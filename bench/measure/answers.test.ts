import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Answer, bytesInOrder, linesInAnyOrder, tableRows } from "./answers.ts";

describe("answers", () => {
  let folder = "";
  beforeAll(() => {
    folder = mkdtempSync(path.join(tmpdir(), "sheaf-bench-"));
  });
  afterAll(() => rmSync(folder, { recursive: true }));
  const digest = (answer: Answer, ...contents: string[]) => {
    const files = contents.map((_content, index) => path.join(folder, `part-${index}`));
    for (const [index, file] of files.entries()) writeFileSync(file, contents[index]!);
    return answer(files);
  };

  test("rows: the header, their order, the spelling of numbers and their last digits do not count", async () => {
    const rows = (text: string) => digest(tableRows(","), text);
    const right = await rows("a,b\nx,3\ny,0.3\nz,1735689600\n");
    expect(await rows("c,d\nz,1735689600\ny,0.30000000000000004\nx,3.00\n")).toBe(right);
    expect(await rows('a,b\n"x#",1995-03-08\n')).toBe(
      await rows("a,b\nx#,1995-03-08T00:00:00.000Z\n"),
    );
    for (const wrong of [
      "x,0.3\ny,3\nz,1735689600",
      "x,3\ny,0.30001\nz,1735689600",
      "x,3\ny,0.3\nz,1735689601",
    ])
      expect(await rows(`a,b\n${wrong}\n`)).not.toBe(right);
  });

  test("bytes in order: the same bytes in other files are equal", async () => {
    const whole = await digest(bytesInOrder, "a\nb\n");
    expect(await digest(bytesInOrder, "a\n", "b\n")).toBe(whole);
    expect(await digest(bytesInOrder, "b\na\n")).not.toBe(whole);
  });

  test("lines in any order: an additional, missing or changed line is a difference", async () => {
    const whole = await digest(linesInAnyOrder, "a 1\nb 2\nb 2\n");
    expect(await digest(linesInAnyOrder, "b 2\n", "b 2\na 1\n")).toBe(whole);
    expect(await digest(linesInAnyOrder, "a 1\nb 2\n")).not.toBe(whole);
    expect(await digest(linesInAnyOrder, "a 2\nb 1\nb 2\n")).not.toBe(whole);
  });
});
