/** Collects what the uses of single values show: mistakes, and columns to read in another type. */

import type { Node } from "@babel/types";
import { childrenOf } from "../../base/syntax.ts";
import type { PeekedColumn } from "../peek/peeked-file.ts";
import { isFolder } from "./folder-columns.ts";
import type { Shape } from "./shapes.ts";
import {
  hasOtherLiterals,
  literalMistake,
  reconciled,
  searchMistake,
  zoneWarning,
} from "./value-mistakes.ts";

export class ValueUses {
  /** Each is a message. */
  readonly mistakes: string[] = [];
  readonly warnings: string[] = [];
  /** The columns whose inferred kind contradicts their use, with the kind that fits it. */
  readonly retyped = new Map<PeekedColumn, string>();

  note(mistake: string | undefined): void {
    if (mistake !== undefined) this.mistakes.push(mistake);
  }

  compare(shape: Shape, operator: string, other: Node): void {
    if (!shape || !("kind" in shape) || shape.isSample) return;
    if (other.type === "StringLiteral" && operator !== "+") this.asText(shape);
    this.note(literalMistake(shape, operator, other));
  }

  /** A word such as NO stays a string if it is used as one. */
  asText(shape: Shape): void {
    if (shape && "kind" in shape && shape.kind === "boolean" && shape.column?.spelt === "cell")
      this.retyped.set(shape.column, "string");
  }

  /** For a call of anything but a method of a dataset. */
  call(callee: Node, object: Shape, method: string, given: readonly Shape[]): void {
    const isSearch = /^(includes|has|indexOf|test)$/.test(method) && !hasOtherLiterals(callee);
    for (const shape of given) {
      if (isSearch) this.asText(shape);
      if (callee.type === "MemberExpression" && shape && "kind" in shape)
        this.note(searchMistake(shape, callee));
    }
    if (method in String.prototype && !/^(valueOf|toString)$/.test(method)) this.asText(object);
    const warning = object && "kind" in object && zoneWarning(object, method);
    if (warning) this.warnings.push(warning);
  }

  join(own: Shape, other: Shape): void {
    if (own && other && "items" in own && "items" in other)
      for (const [index, item] of own.items.entries()) this.join(item, other.items[index]);
    if (!own || !other || !("kind" in own) || !("kind" in other)) return;
    const [column, kind] = [own.column, reconciled(own, other)];
    if (kind !== undefined && !isFolder(own)) this.retyped.set(column!, kind);
  }

  /** The folder of a partition should have the word NO, not the boolean that it may stand for. */
  write(options: Node, record: Shape, read: ReadonlySet<Shape>): void {
    for (const name of stringsIn(options)) {
      const field = record && "fields" in record ? record.fields.get(name) : undefined;
      if (!read.has(field)) this.asText(field);
    }
  }
}

function stringsIn(node: Node): string[] {
  return node.type === "StringLiteral" ? [node.value] : childrenOf(node).flatMap(stringsIn);
}
