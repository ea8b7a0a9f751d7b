/**
 * Reads the pages of the documentation: their blocks of code, headings and links.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const ROOT = join(import.meta.dirname, "../../..");

/** A fenced block of code. */
export interface Block {
  /** The word after the fence: `ts`, `sh`, `text`, ... */
  readonly language: string;
  readonly text: string;
  /** The line of the page on which the text begins, from 1. */
  readonly line: number;
  /** Whether only white space is between this block and the one before. */
  readonly followsBlock: boolean;
}

/** One page. */
export interface Page {
  /** Its path below the root of the checkout. */
  readonly path: string;
  readonly text: string;
  readonly blocks: readonly Block[];
}

/** All pages, including the generated ones. */
export function allPages(): Page[] {
  const docs = readdirSync(join(ROOT, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name.replaceAll("\\", "/")}`);
  const bench = ["bench/README.md", "bench/RESULTS.md"];
  return ["README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", ...bench, ...docs.sort()].map(
    readPage,
  );
}

/**
 * The pages that are not generated. The snippets of generated ones are tested with the docstrings.
 */
export function writtenPages(): Page[] {
  return allPages().filter(({ path }) => !path.startsWith("docs/reference/"));
}

function readPage(path: string): Page {
  const text = readFileSync(join(ROOT, path), "utf8");
  return { path, text, blocks: blocksOf(path, text) };
}

function blocksOf(path: string, text: string): Block[] {
  const blocks: Block[] = [];
  let block: { language: string; lines: string[]; line: number; followsBlock: boolean } | undefined;
  let followsBlock = false;
  for (const [index, line] of text.split("\n").entries()) {
    const fence = /^```(\S*)/.exec(line);
    if (block === undefined) {
      if (fence !== null) {
        block = { language: fence[1]!, lines: [], line: index + 2, followsBlock };
      } else if (line.trim() !== "") followsBlock = false;
    } else if (fence === null) {
      block.lines.push(line);
    } else {
      const { lines, ...rest } = block;
      blocks.push({ ...rest, text: lines.join("\n") });
      block = undefined;
      followsBlock = true;
    }
  }
  if (block !== undefined) throw new Error(`${path}:${block.line}: the block has no end.`);
  return blocks;
}

/** Whether the page says that a block does not compile. */
export function isWrong({ text }: Block): boolean {
  return /^\/\/ .*\(does not compile\)\n/.test(text);
}

/** The name of the file that a block contains, from its first line `// NAME`. */
export function fileNameOf({ language, text }: Block): string | undefined {
  if (language !== "ts" && language !== "js") return undefined;
  return /^\/\/ ([\w.-]+\.m?[jt]s)( \(does not compile\))?\n/.exec(text)?.[1];
}

/** The text of the page without blocks of code and comments. */
export function proseOf({ text }: Page): string {
  return text.replace(/^```[\s\S]*?^```/gm, "").replace(/<!--[\s\S]*?-->/g, "");
}

/** The anchors that GitHub gives to the headings of a page. */
export function anchorsOf(page: Page): Set<string> {
  const anchors = new Set<string>();
  for (const [, title = ""] of proseOf(page).matchAll(/^#{1,6} (.*)$/gm)) {
    const slug = title
      .replace(/\[([^\]]*)\]\([^)]*\)/g, "$1")
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, "")
      .replaceAll(" ", "-");
    let anchor = slug;
    for (let count = 1; anchors.has(anchor); count++) anchor = `${slug}-${count}`;
    anchors.add(anchor);
  }
  return anchors;
}

/** The targets of all links of a page, including those in tables and of images. */
export function linksOf(page: Page): string[] {
  const prose = proseOf(page).replace(/`[^`]*`/g, "");
  return [...prose.matchAll(/\]\(([^)\s]+)\)/g)].map((match) => match[1]!);
}
