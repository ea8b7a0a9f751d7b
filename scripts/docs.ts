/**
 * `npm run docs`: generates the pages of docs/reference. The page about the command line is made
 * from the definitions of the commands, and those about the API from the published declarations
 * and their docstrings. A test checks that the pages are up to date.
 */

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { API_FOLDER } from "./docs/api-pages.ts";
import { referencePages } from "./docs/reference-pages.ts";

const root = process.cwd();
const pages = referencePages(root);
// The page of a topic that no longer exists must go.
rmSync(join(root, API_FOLDER), { recursive: true, force: true });
for (const [path, text] of pages) {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
  console.log(`Wrote ${path}.`);
}
