/** Tests how the lines of WARC files are cut into segments. */

import { describe, expect, test } from "vitest";
import { cutAt, readAll, splitOf } from "../../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import { text } from "../text.ts";

function record(url: string, content: string): string {
  const length = Buffer.byteLength(content);
  return `WARC/1.0\r\nWARC-Target-URI: ${url}\r\nContent-Length: ${length}\r\n\r\n${content}\r\n\r\n`;
}

const INNER = record("inner", "a page in an archive\n") + record("inner", "another\n");
const ARCHIVE = [
  record("a", "first page\n"),
  record("b", `WARC/1.0\r\n\r\n${INNER}and more\n`),
  record("c", ""),
  record("d", "the last page, which is longer than the others\n".repeat(5)),
].join("");

describe("the lines of a WARC file", () => {
  test("are the same in several segments, each of which begins with a record", async () => {
    using folder = new InputFolder({ "a.warc": ARCHIVE });
    const file = folder.file("a.warc");
    const starts = ["a", "b", "c", "d"].map((url) =>
      ARCHIVE.indexOf(`WARC/1.0\r\nWARC-Target-URI: ${url}\r\n`),
    );
    for (const format of [text(), text({ as: "bytes", exact: true })]) {
      const open = (split: Parameters<typeof format.open>[0]) => format.open(split);
      const whole = await readAll([splitOf(file)], open);
      expect(whole).toHaveLength(ARCHIVE.split("\n").length - 1);
      for (let cut = 1; cut < ARCHIVE.length; cut++) {
        const [first, second] = cutAt(file, [cut]);
        const before = await readAll([first!], open);
        const after = await readAll([second!], open);
        expect([...before, ...after], `cut at ${cut}`).toEqual(whole);
        if (after.length > 0) expect(starts).toContain(after[0]!.offset);
      }
    }
  });

  test("are divided as the job says, if its records are not lines", async () => {
    using folder = new InputFolder({ "a.warc": ARCHIVE });
    const file = folder.file("a.warc");
    const format = text({ firstLine: /^WARC\// });
    const whole = await readAll([splitOf(file)], (split) => format.open(split));
    expect(whole).toHaveLength(7);
    for (let cut = 1; cut < ARCHIVE.length; cut += 5) {
      expect(await readAll(cutAt(file, [cut]), (split) => format.open(split))).toEqual(whole);
    }
  });
});
