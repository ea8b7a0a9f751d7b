/**
 * Finds the *foreign* nodes of an expression with foreign calls: those whose values or effects
 * depend on when they are evaluated. They are the calls, the objects that a call may get, shared
 * global patterns, and all that is computed from these. Any other node can be evaluated later, and
 * for a whole batch.
 */

import { type Expression, INPUT, resultOf } from "../../../expressions/expression.ts";
import { hasGlobalPattern } from "../../../expressions/front-end/captured.ts";
import {
  evaluatedNodesOf,
  isForeignCall,
  operandsOf,
} from "../../../expressions/front-end/foreign-calls.ts";
import { givesPrimitive } from "../../../expressions/standard.ts";
import type { FieldUse, Path } from "../../../expressions/uses.ts";
import {
  allSourcesOf,
  field,
  isConditional,
  makesList,
  pathOf,
} from "../../../expressions/walk.ts";
import type { Slot } from "../layout.ts";

export class ForeignNodes {
  /** The paths of the record's objects that foreign code may get. */
  readonly shared: Path[] = [];
  /** The same for the objects that the function makes. */
  readonly #escaped = new Set<Expression>();
  readonly #hasResources: boolean;
  readonly #known = new Map<Expression, boolean>();

  constructor(hasResources: boolean) {
    this.#hasResources = hasResources;
  }

  has(e: Expression): boolean {
    if (!this.#known.has(e)) this.#known.set(e, this.#isForeign(e));
    return this.#known.get(e)!;
  }

  /** Whether it is a part of the record that holds a shared object. */
  holdsShared(e: Expression): boolean {
    const path = pathOf(e);
    return path !== undefined && this.shared.some((it) => isWithin(it, path));
  }

  /**
   * Whether it only places values in literals, so that it can be built once these are known. A
   * spread reads its operand at once, unless that is such a literal too.
   */
  isSpelt(e: Expression): boolean {
    if (!this.has(e) || e.kind === "throw") return true;
    if (this.#escaped.has(e)) return false;
    if (e.kind === "sequence") return this.isSpelt(resultOf(e));
    if (e.kind === "object") return e.parts.every((it) => "name" in it || this.isSpelt(it.value));
    if (isConditional(e)) return e.args.slice(1).every((it) => this.isSpelt(it));
    return e.kind === "array";
  }

  /** Foreign code gets these values, and has this use of the record. False if nothing is new. */
  share(values: readonly Expression[], use: FieldUse | undefined, input: Slot): boolean {
    const before = this.shared.length + this.#escaped.size;
    for (const e of allSourcesOf(...values)) if (mayBeNewObject(e)) this.#escaped.add(e);
    for (const path of objectsIn(input, use))
      if (!this.shared.some((it) => isWithin(path, it))) this.shared.push(path);
    this.#known.clear();
    return this.shared.length + this.#escaped.size > before;
  }

  #isForeign(e: Expression): boolean {
    const path = pathOf(e);
    if (path) return this.shared.some((it) => isWithin(path, it));
    // A call may `test` it, and rely on a `replace` to reset it.
    if (e.kind === "constant") return hasGlobalPattern(e.value);
    if (e.kind === "scope") return this.#hasResources;
    if (/^(opaque|count|throw)$/.test(e.kind) || this.#escaped.has(e)) return true;
    const all = operandsOf(e);
    const read = e.kind === "sequence" ? all.slice(-1) : e.kind === "check" ? [] : all;
    return all.some((it) => this.has(it)) || read.some((it) => this.holdsShared(it));
  }

  /** Whether a spread would read its foreign operand only after a later call. */
  spreadsLate(root: Expression): boolean {
    const calls = (e: Expression) => [...evaluatedNodesOf(e)].some(isForeignCall);
    return [...evaluatedNodesOf(root)].some((e) => {
      if (e.kind !== "object") return false;
      const first = e.parts.findIndex((it) => !("name" in it) && !this.isSpelt(it.value));
      return first >= 0 && e.parts.slice(first + 1).some((it) => calls(it.value));
    });
  }

  /** A part that `holdsShared`, as a literal. Undefined unless it always has these fields. */
  spelt(e: Expression, input: Slot): Expression | undefined {
    const path = pathOf(e)!;
    const slot = path.reduce<Slot | undefined>((it, name) => it?.fields.get(name), input);
    const own = path.reduce(field, INPUT);
    if (slot?.kind !== "record" || slot.type.isNullable) return undefined;
    const names = [...slot.fields.keys()];
    if (slot.type.kind === "tuple")
      return { kind: "array", args: names.map((it) => field(own, it)) };
    if (slot.type.kind !== "object" || slot.type.isOpen) return undefined;
    return { kind: "object", parts: names.map((name) => ({ name, value: field(own, name) })) };
  }
}

function isWithin(path: Path, outer: Path): boolean {
  return outer.every((name, at) => path[at] === name);
}

function mayBeNewObject(e: Expression): boolean {
  if (e.kind === "call") return !givesPrimitive(e.name);
  return e.kind === "object" || e.kind === "array" || makesList(e);
}

/** The paths of the objects that code with this use may keep or change. */
function objectsIn(slot: Slot | undefined, use: FieldUse | undefined): Path[] {
  const isImmutable =
    slot?.scale !== undefined || /^(number|bigint|text|flag|primitives)$/.test(slot?.kind ?? "");
  if (isImmutable) return [];
  if (typeof use !== "object") return use === "kept" ? [[]] : [];
  const isClosed = slot?.type.kind === "object" && !slot.type.isOpen;
  return [...use].flatMap(([name, inner]) => {
    if (isClosed && !slot.fields.has(name)) return [];
    const paths = objectsIn(slot?.fields.get(name), inner);
    // The items of a list have no paths of their own.
    if (slot?.kind !== "record") return paths.length > 0 ? [[]] : [];
    return paths.map((it) => [name, ...it]);
  });
}
