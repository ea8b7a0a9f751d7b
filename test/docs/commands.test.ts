/**
 * Runs every command in the documentation, and compares the output with the page.
 *
 * The blocks of a page run in their order, in one folder that starts as a checkout:
 * - a block that begins with a comment such as `// job.ts` is saved under that name;
 * - a block of `sh` is run, and must succeed; a block of `text` directly below it is its standard
 *   output;
 * - a block of `console` has commands after a `$`, each followed by its standard output and
 *   standard error. Durations may differ. A command that fails is followed by `echo $?`.
 *
 * For the how-to pages see test/examples/how-to.test.ts.
 */

import { describe, expect, test } from "vitest";
import { type Block, fileNameOf, type Page, writtenPages } from "./support/pages.ts";
import { Shell } from "./support/shell.ts";

/** Commands that this test does not run, and why. Each must be in its page. */
const NOT_RUN: readonly (readonly [page: string, command: string, why: string])[] = [
  ["README.md", "npm run demo", ".ci/run runs it"],
  ["README.md", "npm test", "this is it"],
  ["README.md", "npm run test:all", "this is it"],
  ["README.md", "npm install path/to/sheaf", "test/package installs"],
  ["README.md", "docker compose -f deploy/compose.yaml up --detach", "test/docker runs it"],
  [
    "README.md",
    "docker compose -f deploy/compose.yaml run --rm client sheaf run \\",
    "test/docker runs it",
  ],
  [
    "README.md",
    "examples/word-count.ts examples/data/notes -o /data/counts \\",
    "test/docker runs it",
  ],
  ["README.md", "--masters master-1:7077,master-2:7077,master-3:7077", "test/docker runs it"],
  ["README.md", "node bin/sheaf master --data master-data", "test/cluster runs it"],
  ["README.md", "node bin/sheaf worker --masters 127.0.0.1:7077 --slots 1", "test/cluster runs it"],
  [
    "README.md",
    "node bin/sheaf run examples/word-count.ts examples/data/notes -o counts --masters 127.0.0.1:7077",
    "test/cluster runs it",
  ],
  ...[
    "npm run simulate -- --seeds 300 --jobs 2",
    "npm run simulate -- --seeds 300 --seed 5001",
    "npm run simulate -- --seed 42 --trace 100",
    "npm run simulate -- --seed 42 --faults 0,3",
    "node test/simulation/mutations/main.ts --only vote",
  ].map((command) => ["docs/internals/simulation.md", command, "test/simulation runs it"] as const),
  ...["npm run check", "npm run format"].map(
    (command) => ["CONTRIBUTING.md", command, ".ci/run runs what it does"] as const,
  ),
  ...[
    "npm test",
    "npm run test:all",
    "npm test -- src/api/codec",
    "SHEAF_TEST_SEED=random npm test",
  ].map((command) => ["CONTRIBUTING.md", command, "this is it"] as const),
  ["CONTRIBUTING.md", "SHEAF_KERNELS=off npm test", "the engine's tests run both ways anyway"],
  ["docs/tutorial.md", "npm run build", "npm test has done so"],
  ["docs/tutorial.md", "npm install", "test/package installs; here the packages are at hand"],
  ["docs/tutorial.md", "npm install valibot", "likewise"],
];

function isNotRun(page: Page, line: string): boolean {
  const command = line.replace(/\s+#.*$/, "").trim();
  return NOT_RUN.some(([path, words]) => page.path === path && command === words);
}

/**
 * Durations and ids of runs differ in each run, and the number of slots is that of the cores. Only
 * a slow step of a dataset is named.
 */
function withoutChance(text: string): string {
  return text
    .replace(/^step \d+ of \d+, .*: (map|reduce) (done|\d+%).*\n|; the longest: .*/gm, "")
    .replace(/\b\d+(\.\d+)? (ms|s|min)\b/g, "<duration>")
    .replace(/\b\d+ slots?\b/g, "<slots>")
    .replace(/\br-[0-9a-f]{16}\b/g, "<run>")
    .replace(/, [\d.,]+ \w+\/s/g, "")
    .replace(/[ \t]+$/gm, "")
    .trim();
}

interface Step {
  readonly command: string;
  readonly printed: string;
}

/** The commands of a `console` block, each with its output. */
function stepsOf(block: Block): Step[] {
  return `\n${block.text}`
    .split(/\n\$ /)
    .slice(1)
    .map((step) => {
      const [, command = "", printed = ""] = /^((?:.*\\\n)*.*)\n?([\s\S]*)$/.exec(step) ?? [];
      return { command, printed };
    });
}

function follow(page: Page): void {
  const shell = new Shell();
  let printed = "";
  let status = 0;
  try {
    for (const block of page.blocks) {
      const where = `${page.path}:${block.line}`;
      const file = fileNameOf(block);
      if (file !== undefined) shell.write(file, block.text);
      if (block.language === "sh") {
        const script = block.text.split("\n").filter((line) => !isNotRun(page, line));
        const result = shell.run(script.join("\n"));
        expect(result.status, `${where}\n${result.stdout}${result.stderr}`).toBe(0);
        printed = result.stdout;
      }
      if (block.language === "text" && block.followsBlock) {
        expect(withoutChance(printed), where).toBe(withoutChance(block.text));
      }
      if (block.language !== "console") continue;
      for (const step of stepsOf(block)) {
        if (isNotRun(page, step.command)) continue;
        if (step.command === "echo $?") {
          expect(status, where).toBe(Number(step.printed));
          status = 0;
          continue;
        }
        expect(status, `${where}: what came before "${step.command}" failed`).toBe(0);
        const result = shell.runMixed(step.command);
        status = result.status;
        expect(withoutChance(result.stdout), `${where}: ${step.command}`).toBe(
          withoutChance(step.printed),
        );
      }
    }
    expect(status, `${page.path}: its last command failed`).toBe(0);
  } finally {
    shell.remove();
  }
}

const PAGES = writtenPages();
const isFollowed = ({ path, blocks }: Page) =>
  !path.startsWith("docs/how-to/") &&
  blocks.some(({ language }) => language === "sh" || language === "console");

describe("the commands of", () => {
  test.each(PAGES.filter(isFollowed).map((page) => [page.path, page] as const))(
    "%s",
    (_path, page) => follow(page),
    // The tutorial runs some forty commands.
    300_000,
  );
});

test("the commands that are not run are in their pages", () => {
  const missing = NOT_RUN.filter(([path, command]) => {
    const page = PAGES.find((it) => it.path === path);
    return page === undefined || !page.text.includes(command);
  });
  expect(missing).toEqual([]);
});

test("blocks of code have a language that the tests know", () => {
  // Those of other programs, for their own files, are not run.
  const settings = ["dockerfile", "nginx", "python", "yaml"];
  const known = ["console", "js", "sh", "text", "ts", "", ...settings];
  const unknown = PAGES.flatMap(({ path, blocks }) =>
    blocks
      .filter(({ language }) => !known.includes(language))
      .map(({ language, line }) => `${path}:${line}: ${language}`),
  );
  expect(unknown).toEqual([]);
});
