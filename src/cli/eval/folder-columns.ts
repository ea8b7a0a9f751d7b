/**
 * Decides whether a column from the names of folders, such as `y=2024`, is read in its inferred
 * type. Command lines rely on its strings, so it is only if that is of use and no code can notice.
 *
 * What always holds: a value counts as a string wherever `CodeUses.use` gets it. The methods here
 * only exempt uses that need the type, or that give the same result with both.
 */

import type { Node } from "@babel/types";
import { childrenOf, isMember } from "../../base/syntax.ts";
import { show } from "../../base/wording/show.ts";
import { nameOf } from "../../engine/query/expressions/syntax/function-code.ts";
import type { Variables } from "../../engine/query/expressions/syntax/variables.ts";
import { type TypeName, typeNamed } from "../../types/type-names.ts";
import { propertyName } from "../peek/column-kinds.ts";
import type { PeekedColumn } from "../peek/peeked-file.ts";
import { propertiesOf } from "./arguments.ts";
import { type CodeUses, valuesIn } from "./code-columns.ts";
import { type Demand, demandOn, familyOf } from "./folder-demands.ts";
import type { Shape } from "./shapes.ts";
import type { ValueShape } from "./value-mistakes.ts";

type FolderShape = ValueShape & { readonly column: PeekedColumn };

const ORDERS = /^(sortBy|min|max|minBy|maxBy|asOfJoin|rangeJoin)$/;
const NUMERIC_MEASURES = /^(sum|average|standardDeviation|quantile)$/;
/** The result of these measures is a value of their first argument. */
export const PICKING_MEASURES = /^(min|max|first|last|minBy|maxBy|lag|lead)$/;

export function isFolder(shape: Shape): shape is FolderShape {
  return !!shape && "kind" in shape && shape.kind !== "string" && !!shape.column?.folders;
}

export class FolderUses {
  readonly #all: readonly FolderShape[];
  readonly #codes: CodeUses;
  readonly #variables: Variables;
  readonly #shapes = new Map<Node, Shape>();
  readonly #needed = new Set<PeekedColumn>();
  readonly #ordered = new Set<PeekedColumn>();
  /** Those that may be meant as their type, where that is not certain. */
  readonly #doubted = new Set<PeekedColumn>();
  /** Those that `write` declares, or puts into the names of folders: whether as their type. */
  readonly #written = new Map<PeekedColumn, boolean>();
  #isOutputTyped: boolean;

  constructor(inputs: Iterable<Shape>, codes: CodeUses, variables: Variables, output = "") {
    this.#all = valuesIn(inputs).filter(isFolder);
    this.#codes = codes;
    this.#variables = variables;
    this.#isOutputTyped = /\.(parquet|arrows?|feather|ipc|xlsx)[/\\]*$/i.test(output);
  }

  /** Returns the shape, without its column if the code around the node is fine with the type. */
  meet(node: Node, shape: Shape): Shape {
    this.#shapes.set(node, shape);
    // An operand waits for the shape of the other one.
    const isOperand = this.#variables.parents.get(node)?.type === "BinaryExpression";
    return isOperand ? shape : this.judge(node);
  }

  /** The same for a node that was met before. */
  judge(node: Node): Shape {
    const shape = this.#shapes.get(node);
    const demand = (it: ValueShape) => demandOn(node, it, this.#variables, this.#shapes);
    for (const it of shape ? [] : this.#namesakes(node))
      if (demand(it) === "type") this.#doubted.add(it.column);
    if (!isFolder(shape)) return shape;
    return this.#note(shape, demand(shape)) ? { ...shape, column: undefined } : shape;
  }

  /** For two folder columns that are compared. Returns whether that is all there is to it. */
  compare(left: Shape, operator: string, right: Shape): boolean {
    if (!isFolder(left) || !isFolder(right) || left.kind !== right.kind) return false;
    const isOrder = /^[<>]=?$/.test(operator);
    if (!isOrder && (left.kind === "date" || !/^[=!]==?$/.test(operator))) return false;
    this.#codes.join(left, right);
    if (isOrder) this.#ordered.add(left.column);
    return true;
  }

  /** A key that is joined with a typed one needs its type. */
  join(left: Shape, right: Shape): void {
    if (left && right && "items" in left && "items" in right)
      for (const [index, item] of left.items.entries()) this.join(item, right.items[index]);
    else if (!this.#matches(left, right) && !this.#matches(right, left))
      this.#codes.join(left, right);
  }

  /** For what the arguments of a method pick. Returns those with which it may do anything. */
  pick(method: string, given: readonly Node[], picked: readonly Shape[]): Shape[] {
    this.pickLost(method, given, picked);
    const isNumeric = NUMERIC_MEASURES.test(method);
    const keys = /^(min|max)By$/.test(method) ? picked.slice(1) : picked;
    for (const { column } of valuesIn(keys).filter(isFolder)) {
      if (isNumeric) this.#needed.add(column);
      if (ORDERS.test(method)) this.#ordered.add(column);
    }
    const isHarmless = isNumeric || PICKING_MEASURES.test(method) || method === "countDistinct";
    const isPassedOn = (index: number) => method === "filter" && index < given.length - 1;
    return picked.filter((it, index) => !isFolder(it) || !(isHarmless || isPassedOn(index)));
  }

  /** For arguments that name a column whose way is not known, as after `concat`. */
  pickLost(method: string, given: readonly Node[], picked: readonly Shape[]): void {
    for (const { column } of given.flatMap((it, at) => (picked[at] ? [] : this.#namesakes(it))))
      if (NUMERIC_MEASURES.test(method) || (ORDERS.test(method) && !sortAlike([column])))
        this.#doubted.add(column);
  }

  /** The values of a pivot are compared with its field. */
  pivot(field: Shape, values: Node | undefined): void {
    const items = values?.type === "ArrayExpression" ? childrenOf(values) : [];
    const familyOfItem = (it: Node) => familyOf(it, this.#variables, this.#shapes);
    if (!items.some((it) => this.#matches(field, { kind: familyOfItem(it) ?? "string" })))
      this.#codes.use(field);
  }

  write(options: Node, record: Shape): void {
    if (options.type !== "ObjectExpression")
      this.#codes.use(...valuesIn([record]).filter(isFolder));
    const note = (name: string | undefined, isTyped: boolean) => {
      const field = record && "fields" in record ? record.fields.get(name ?? "") : undefined;
      if (isFolder(field)) this.#written.set(field.column, isTyped);
    };
    for (const [option, value] of propertiesOf(options)) {
      if (option === "format") this.#isOutputTyped = /^(parquet|arrows?|xlsx)$/.test(textOf(value));
      if (option === "partitionBy") for (const it of childrenOf(value)) note(textOf(it), false);
      for (const [name, type] of option === "columns" ? propertiesOf(value) : [])
        note(name, !textOf(type).startsWith("string"));
    }
  }

  /** The columns to read as strings, and the messages for those that need their type too. */
  settle(): { strings: PeekedColumn[]; mistakes: string[]; warnings: string[] } {
    const [strings, mistakes, warnings] = [[] as PeekedColumn[], [] as string[], [] as string[]];
    for (const shape of this.#all) {
      const { column } = shape;
      const linked = this.#codes.linkedTo(column);
      const isNeeded = linked.some((it) => this.#needed.has(it));
      const isMisordered = linked.some((it) => this.#ordered.has(it)) && !sortAlike(linked);
      if (!this.#codes.isUsed(column)) {
        const isKept = (it: PeekedColumn) =>
          this.#written.get(it) ?? (this.#isOutputTyped || !it.isCopiedAsText);
        if (!isNeeded && !isMisordered && !linked.some(isKept)) strings.push(column);
      } else if (isNeeded) {
        if (this.#needed.has(column)) mistakes.push(conflict(shape));
      } else {
        strings.push(column);
        if (isMisordered || this.#doubted.has(column)) warnings.push(doubt(shape));
      }
    }
    return { strings, mistakes, warnings };
  }

  /** Whether the use is fine with the type. */
  #note({ column }: FolderShape, demand: Demand): boolean {
    if (demand === "type") this.#needed.add(column);
    if (demand === "unclear") this.#doubted.add(column);
    return demand === "type" || demand === "either";
  }

  #matches(own: Shape, other: Shape): boolean {
    if (!isFolder(own) || isFolder(other) || !other || !("kind" in other)) return false;
    const [a, b] = [own, other].map(({ kind }) => kind.replace("bigint", "number"));
    return a === b && this.#note(own, "type");
  }

  /** The columns that a value of unknown origin may be, as after `flatMap`. */
  #namesakes(node: Node): FolderShape[] {
    if (node.type === "ArrowFunctionExpression") return this.#namesakes(node.body);
    if (node.type === "ObjectExpression")
      return propertiesOf(node).flatMap(([, value]) => this.#namesakes(value));
    const name = isMember(node) ? nameOf(node.property, node.computed) : nameOf(node, false);
    return this.#all.filter(({ column }) => column.name === name);
  }
}

function textOf(node: Node): string {
  return node.type === "StringLiteral" ? node.value : "";
}

/** Whether the names of the folders have the order of their values, unlike 9 and 10. */
function sortAlike(columns: readonly PeekedColumn[]): boolean {
  const entries = columns.flatMap(({ kind, folders = [] }) => {
    const { parse } = typeNamed(kind.replace("?", "") as TypeName);
    return folders.map((text) => [text, parse(text) as number] as const);
  });
  const values = new Map(entries);
  const sorted = [...values.keys()].sort().map((text) => values.get(text)!);
  return sorted.every((value, index) => index === 0 || sorted[index - 1]! < value);
}

function conflict(shape: FolderShape): string {
  return (
    `The partition column ${show(shape.column.name)} is used as a ${shape.kind}, but also by ` +
    `code that may expect the string in its directory's name. ${advice(shape)}`
  );
}

function doubt(shape: FolderShape): string {
  return (
    `The partition column ${show(shape.column.name)} is read as strings, so it is sorted, ` +
    `compared and added as text. ${advice(shape)}`
  );
}

function advice({ kind, column: { name } }: FolderShape): string {
  const field = propertyName(name) === name ? `row.${name}` : `row[${JSON.stringify(name)}]`;
  const convert = kind === "date" ? "new Date" : kind === "bigint" ? "BigInt" : "Number";
  const converted = kind === "boolean" ? `${field} === "true"` : `${convert}(${field})`;
  return `Write ${converted} wherever you need a ${kind}.`;
}
