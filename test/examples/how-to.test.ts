/**
 * The code on the how-to pages is that of the examples, and the commands print the output that the
 * page shows.
 */

import { execFileSync } from "node:child_process";
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const namesIn = (folder: string, ending: string): string[] => {
  const names = readdirSync(join(root, folder)).filter((name) => name.endsWith(ending));
  return names.map((name) => name.slice(0, -ending.length)).sort();
};

interface Block {
  readonly language: string;
  readonly text: string;
}

function blocksOf(page: string): Block[] {
  const blocks = page.matchAll(/^```(\w+)\n(.*?)^```$/gms);
  return [...blocks].map(([, language = "", text = ""]) => ({ language, text }));
}

const examples = namesIn("examples", ".ts");

const pages = namesIn("docs/how-to", ".md").filter((name) => name !== "README");
/**
 * Pages whose commands need more than a checkout. Others test them: how-to-s3.test.ts, test/docker,
 * test/cluster, test/spark and databases.test.ts. No test runs the commands of `kubernetes`, and
 * `cloud-stores`, `https` and `parquet` have none.
 */
const followedElsewhere = [
  "api-calls",
  "cloud-stores",
  "cluster",
  "databases",
  "docker",
  "hdfs",
  "https",
  "kubernetes",
  "metrics",
  "parquet",
  "s3",
  "spark",
  "ui",
];

test("how-to: the index lists every page", () => {
  const listed = read("docs/how-to/README.md").matchAll(/\(([a-z0-9-]+)\.md\)/g);
  expect([...listed].map(([, name]) => name).sort()).toEqual(pages);
});

const sections = pages.flatMap((name) => read(`docs/how-to/${name}.md`).split(/^## /m));

test.each(examples)("how-to: a page links to %s, and any listing of it is current", (name) => {
  const link = `(../../examples/${name}.ts)`;
  const section = sections.find((text) => text.includes(link)) ?? "";
  expect(section).toContain(link);
  const code = read(`examples/${name}.ts`).replace(/^\/\*\*.*?\*\/\n\n/s, "");
  const blocks = blocksOf(section.slice(section.indexOf(link)));
  const shown = blocks.find(({ language }) => language === "ts");
  if (shown !== undefined) expect(shown.text).toBe(code);
});

test.each(pages.filter((name) => !followedElsewhere.includes(name)))(
  "how-to: the commands on %s print the output that the page shows",
  (name) => {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), "sheaf-how-to-")));
    const env = { ...process.env, SHEAF_HISTORY: join(folder, "history") };
    try {
      for (const each of ["bin", "examples", "node_modules"]) {
        symlinkSync(join(root, each), join(folder, each));
      }
      const blocks = blocksOf(read(`docs/how-to/${name}.md`));
      expect(blocks.some(({ language }) => language === "sh")).toBe(true);
      for (const [index, block] of blocks.entries()) {
        // A block that begins with a comment such as `// job.ts` is saved under that name.
        const file = /^\/\/ ([\w.-]+\.ts)\n/.exec(block.text)?.[1];
        if (block.language === "ts" && file !== undefined) {
          writeFileSync(join(folder, file), block.text);
        }
        if (block.language !== "sh") continue;
        const printed = execFileSync("sh", ["-euc", block.text], {
          cwd: folder,
          env,
          encoding: "utf8",
          stdio: ["ignore", "pipe", "ignore"],
        });
        const after = blocks[index + 1];
        const shown = printed.replaceAll(folder, "/home/you");
        expect(shown).toBe(after?.language === "text" ? after.text : "");
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);
