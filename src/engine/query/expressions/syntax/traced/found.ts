/** What the trace of a function and its helpers reads, and has found so far. See `TracedUses`. */

import type { Node } from "@babel/types";
import type { Path } from "../../uses.ts";
import type { Variables } from "../variables.ts";

export interface FunctionSyntax {
  readonly text: string;
  readonly root: Node;
  readonly variables: Variables;
}

/** The source of the function that the free name at this offset of a source always means. */
export type HelperAt = (source: string, offset: number) => string | undefined;

export interface Found {
  /** The function that an operator calls. */
  readonly root: Node;
  readonly touched: Path[];
  readonly kept: Path[];
  /** The values that it needs whole, but only reads as a date or a number. */
  readonly asked: Path[];
  /** The values whose fields are copied to another object. */
  readonly spread: Path[];
  readonly globals: string[];
  readonly overridden: string[];
  assignsOrCopies: boolean;
  merges: boolean;
  /** Once the record itself is kept, there is nothing more to find. */
  isWhole: boolean;
}

export function nothingFoundIn(root: Node): Found {
  const lists = { touched: [], kept: [], asked: [], spread: [], globals: [], overridden: [] };
  return { root, ...lists, assignsOrCopies: false, merges: false, isWhole: false };
}
