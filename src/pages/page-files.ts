/**
 * The files of the pages, which the build writes to dist/pages, and the HTML document that loads
 * them. All addresses in them are relative, so they work behind any prefix. Their content security
 * policy allows scripts, styles, images and connections only from the server itself.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageFacts } from "../base/package-facts.ts";

/**
 * The media types of the files, by name. Their addresses are relative to the list of jobs:
 * `./page.js`.
 */
export const PAGE_FILES = {
  "page.js": "text/javascript; charset=utf-8",
  "page.css": "text/css; charset=utf-8",
  "icon.svg": "image/svg+xml",
} as const;

export type PageFile = keyof typeof PAGE_FILES;

/** Throws if Sheaf is not built. */
export function readPageFile(name: PageFile): Buffer {
  return readFileSync(join(packageFacts().root, "dist/pages", name));
}

/**
 * The HTML document of every page. Its script chooses the page from the address. `up` is the
 * relative path from the page to the list of jobs: `""` for `./` and `cluster`, `"../"` for
 * `runs/ID`.
 */
export function pageHtml(up: "" | "../"): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Sheaf</title>
<link rel="icon" href="${up}icon.svg">
<link rel="stylesheet" href="${up}page.css">
<script type="module" src="${up}page.js"></script>
<noscript>
These pages need JavaScript. In a terminal, <code>sheaf jobs</code> and <code>sheaf status</code>
show the same data.
</noscript>
`;
}
