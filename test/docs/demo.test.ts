/**
 * Checks the output of `npm run demo`, with two speeches instead of the corpus that it would
 * download.
 */

import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "./support/pages.ts";
import { Shell } from "./support/shell.ts";

test("the demo shows the most frequent words, the counters and the output folder", () => {
  const shell = new Shell();
  try {
    shell.run("mkdir -p .demo/speeches");
    shell.write(".demo/speeches/1790.txt", `${"the ".repeat(1000)}a b c d e f g h i j k l m n`);
    shell.write(".demo/speeches/1791.txt", `${"the ".repeat(200)}${"Union ".repeat(600)}`);
    const demo = join(ROOT, "scripts/demo.ts");
    const { status, stdout, stderr } = shell.run(`node ${demo}`);
    expect(status, stderr).toBe(0);
    expect(stderr).toMatch(/^ {2}MAP_OUTPUT_RECORDS +1,814\n/m);
    expect(stderr).toMatch(/^ {2}REDUCE_OUTPUT_RECORDS +16\n/m);
    const [title, top = "", where] = stdout.trim().split("\n\n");
    expect(title).toBe("The 15 most frequent of 16 words:");
    expect(top.split("\n")).toHaveLength(15);
    expect(top.split("\n").slice(0, 3)).toEqual([
      `  the             1,200  ${"█".repeat(40)}`,
      `  Union             600  ${"█".repeat(20)}`,
      "  a                   1  ",
    ]);
    expect(where).toContain("The counts are in .demo/word-count/part-*, all counters in");
    expect(shell.run("cat .demo/word-count/part-*").stdout).toContain("the\t1200\n");
  } finally {
    shell.remove();
  }
});
