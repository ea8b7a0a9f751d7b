/**
 * The generated pages, by their paths relative to the root of the checkout.
 */

import { apiPages } from "./api-pages.ts";
import { commandLinePage } from "./command-line-page.ts";

/** Generates the pages. It needs the declarations that `npm run build` writes to dist/. */
export function referencePages(root: string): ReadonlyMap<string, string> {
  return new Map([["docs/reference/cli.md", commandLinePage()], ...apiPages(root)]);
}
