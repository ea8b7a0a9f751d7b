/** What `syntax/` hands to the front end. It is JSON, so a thread can get it without the parser. */

import type { Function as FunctionNode, Identifier } from "@babel/types";
import type { Path } from "../uses.ts";

export interface ParsedFunction {
  readonly root: FunctionNode;
  /** By name, the variables around it that keep their values: the parts of each that may change. */
  readonly fixed: Readonly<Record<string, readonly Path[]>>;
}

/** An identifier in `root`. */
export interface Name extends Identifier {
  /** Set for a variable of the function itself. */
  local?: {
    readonly id: number;
    readonly isConstant: boolean;
    readonly isAssigned: boolean;
    /** Set if it is assigned, and an inner function has it. */
    readonly isShared: boolean;
  };
}

/** In a path: any property or element. A last step such as "push()" is a call of that method. */
export const ANY_KEY = "*";
/** In a path: any key or value of a `Map`. */
export const MAP_ENTRY = "@";

/** What may change of the part `name`, if these paths of the whole may. */
export function below(paths: readonly Path[], name: string): Path[] {
  const leadsTo = (key: string | undefined) =>
    key === undefined || key === name || key === ANY_KEY || name === ANY_KEY || key.endsWith("()");
  return paths.filter(([key]) => leadsTo(key)).map((path) => path.slice(1));
}
