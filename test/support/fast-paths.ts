/** Counts the rows that have taken each fast path in this thread. */

import { subscribe } from "node:diagnostics_channel";
import type { FastPath } from "../../src/base/fast-paths.ts";

/** Without `inline`, a query moves to another thread after a slow run, as on a busy machine. */
export const IN_THIS_THREAD = { inline: true, slots: 1 };

/** `onRows` is called whenever the path has taken some. */
export function onFastPath(wanted: FastPath, onRows: (rows: number) => void): void {
  subscribe("sheaf:fast-path", (note) => {
    const { path, rows } = note as { path: FastPath; rows: number };
    if (path === wanted) onRows(rows);
  });
}

/** The rows that the path takes from now on. */
export function counted(path: FastPath): { readonly path: FastPath; rows: number } {
  const count = { path, rows: 0 };
  onFastPath(path, (rows) => {
    count.rows += rows;
  });
  return count;
}
