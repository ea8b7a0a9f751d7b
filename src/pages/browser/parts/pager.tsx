/** Links to the other pages of a table; nothing if there is only one page. */

import type { JSX } from "preact";
import { withCommas } from "../../../base/wording/numbers.ts";
import { changeQuery } from "../address.ts";

export function Pager({
  page,
  pages,
  name,
}: {
  /** The index of the page, from 0, as in the address. */
  readonly page: number;
  readonly pages: number;
  /** The name of the query parameter that holds the page's index. */
  readonly name: string;
}): JSX.Element | null {
  if (pages < 2) return null;
  const go = (to: number): void => changeQuery({ [name]: to === 0 ? undefined : String(to) });
  return (
    <nav class="pager" aria-label="Pages of the table">
      <button type="button" disabled={page === 0} onClick={() => go(page - 1)}>
        Previous
      </button>
      <span class="dim">
        {withCommas(page + 1)} of {withCommas(pages)}
      </span>
      <button type="button" disabled={page >= pages - 1} onClick={() => go(page + 1)}>
        Next
      </button>
    </nav>
  );
}
