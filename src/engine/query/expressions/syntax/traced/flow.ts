/** What a node of a traced function may evaluate to. */

import type { Path } from "../../uses.ts";

/**
 * A list stands for any iterable. An object has the value in the field after the dot, and a table,
 * which has no prototype, in all its fields.
 */
export type Container = "list" | "map" | "table" | `.${string}`;

interface Layer {
  readonly container: Container;
  /** Whether the function stores into what it takes out, which must then be its own. */
  readonly hasTargets: boolean;
}

/** The value at a path of a record. An object into which it is spread counts as that value. */
export interface Flow {
  readonly path: Path;
  /** The containers around it, from the outermost. */
  readonly layers: readonly Layer[];
}

/** It ends a loop such as `all = [all]`. */
const LAYERS_MAX = 4;

export function within(container: Container, { path, layers }: Flow, hasTargets = false): Flow {
  return { path, layers: [{ container, hasTargets }, ...layers] };
}

export function listOf(flow: Flow): Flow {
  return within("list", flow);
}

export function containerOf({ layers }: Flow): Container | undefined {
  return layers[0]?.container;
}

export function contentOf({ path, layers }: Flow): Flow {
  return { path, layers: layers.slice(1) };
}

/** Whether it is in no container but one list. */
export function isFlat({ layers }: Flow): boolean {
  return layers.every(({ container }, at) => at === 0 && container === "list");
}

/** Most fields are scalars, so only records and the sides of pairs are worth any container. */
export function isTooDeep(flow: Flow): boolean {
  if (flow.layers.length > LAYERS_MAX) return true;
  return !isFlat(flow) && !flow.path.every((name) => /^\d$/.test(name));
}

/** What a method gives, to its callback or as its result. */
export type Part = "item" | "whole" | "items" | "entries" | undefined;

type Method = readonly [names: RegExp, params: readonly Part[], result?: Part];

const VISITED = ["item", undefined, "whole"] as const;
const LIST_METHODS: readonly Method[] = [
  [/^(slice|splice|reverse|toReversed|toArray|values|take|drop)$/, [], "whole"],
  [/^entries$/, [], "entries"],
  [/^(at|pop|shift)$/, [], "item"],
  [/^(push|unshift)$/, []],
  [/^(sort|toSorted)$/, ["item", "item"], "whole"],
  [/^filter$/, VISITED, "whole"],
  [/^find(Last)?$/, VISITED, "item"],
  [/^(map|flatMap|forEach|some|every|find(Last)?Index)$/, VISITED],
  [/^reduce$/, [undefined, ...VISITED]],
];
const MAP_METHODS: readonly Method[] = [
  [/^(has|delete|clear|keys)$/, []],
  [/^get$/, [], "item"],
  [/^set$/, [], "whole"],
  [/^values$/, [], "items"],
  [/^entries$/, [], "entries"],
  [/^forEach$/, VISITED],
];

export function methodOf(container: Container | undefined, name: string): Method | undefined {
  return (container === "map" ? MAP_METHODS : LIST_METHODS).find(([names]) => names.test(name));
}

export function partOf(flow: Flow, part: NonNullable<Part>): Flow {
  if (part === "whole") return flow;
  const item = contentOf(flow);
  return part === "item" ? item : listOf(part === "items" ? item : within(".1", item));
}
