/**
 * Finds the names in an expression that stand for nothing: variables that it does not declare, and
 * fields that its records do not have. It also finds values that are used as if they had another
 * type (`value-mistakes.ts`). A job file has the type checker for this; a line has none.
 *
 * What always holds: a field is reported only if the calls before it show all fields of its record.
 */

import type { CallExpression, Function as FunctionNode, Identifier, Node } from "@babel/types";
import { childrenOf } from "../../base/syntax.ts";
import { isFunction } from "../../engine/bundle/program/syntax.ts";
import { treeOf } from "../../engine/query/expressions/syntax/function-code.ts";
import { type Variable, Variables } from "../../engine/query/expressions/syntax/variables.ts";
import type { PeekedColumn } from "../peek/peeked-file.ts";
import { COPIES, CodeUses, codesIn } from "./code-columns.ts";
import {
  COUNT,
  type DatasetShape,
  merged,
  NO_KEY,
  type RecordShape,
  type Shape,
} from "./shapes.ts";
import {
  fieldMistake,
  hasOtherLiterals,
  literalMistake,
  reconciled,
  searchMistake,
  zoneWarning,
} from "./value-mistakes.ts";

export interface UnknownNames {
  readonly variables: Set<string>;
  /** All that are called on a dataset or read from it, known or not. */
  readonly methods: Set<string>;
  /** All that are called on the argument of `aggregate`'s function, known or not. */
  readonly measures: Set<string>;
  readonly fields: { readonly name: string; readonly of: RecordShape }[];
  /** Each is a message. */
  readonly mistakes: string[];
  readonly warnings: string[];
  /** The columns whose inferred kind contradicts their use, with the kind that fits it. */
  readonly retyped: Map<PeekedColumn, string>;
}

/** `inputs` has the shape of each input's records. */
export function unknownNames(expression: Node, inputs: ReadonlyMap<string, Shape>): UnknownNames {
  const finder = new Finder(expression, inputs);
  finder.follow(expression);
  // A column that is about to change may still change the other key of its join.
  for (const column of finder.retyped.size === 0 ? codesIn(inputs.values()) : [])
    if (!finder.codes.isUsed(column)) finder.retyped.set(column, "string");
  return finder;
}

const KEEPS_RECORDS = ["filter", "take", "distinct", "sortBy", "using", "semiJoin", "antiJoin"];
/** Their functions get no single record, and their texts are no fields. */
const OTHER_ARGUMENTS = ["mapBatches", "repeat", "using", "write"];
class Finder implements UnknownNames {
  readonly variables = new Set<string>();
  readonly methods = new Set<string>();
  readonly measures = new Set<string>();
  readonly fields: UnknownNames["fields"] = [];
  readonly mistakes: string[] = [];
  readonly warnings: string[] = [];
  /** The fields that the expression has named so far. */
  readonly #read = new Set<Shape>();
  readonly retyped = new Map<PeekedColumn, string>();
  readonly codes = new CodeUses();
  readonly #named: Variables["named"];
  /** By variable, and by name for the inputs. */
  readonly #shapes: Map<Variable | string, Shape>;

  constructor(expression: Node, inputs: ReadonlyMap<string, Shape>) {
    this.#named = new Variables(treeOf(expression)).named;
    this.#shapes = new Map([...inputs].map(([name, record]) => [name, { record }]));
  }

  #variableOf(id: Identifier): Variable | string {
    return this.#named.get(id) ?? id.name;
  }

  /** For a value with which the expression may do anything. */
  shapeOf(node: Node): Shape {
    const shape = this.follow(node);
    this.codes.use(shape);
    return shape;
  }

  /** For a value whose further uses the caller accounts for. */
  follow(node: Node): Shape {
    if (isFunction(node)) return void this.codes.use(this.#call(node, undefined));
    switch (node.type) {
      case "Identifier": {
        const variable = this.#variableOf(node);
        if (variable === node.name && this.#named.has(node) && !this.#shapes.has(variable))
          this.variables.add(node.name);
        return this.#shapes.get(variable);
      }
      case "TSNonNullExpression":
        return this.follow(node.expression);
      case "MemberExpression":
      case "OptionalMemberExpression":
        return this.#field(this.follow(node.object), this.#name(node));
      case "AssignmentExpression": {
        this.shapeOf(node.right);
        const { left } = node;
        if (left.type === "Identifier") {
          this.codes.use(this.#shapes.get(this.#variableOf(left)));
          this.#bind(left, undefined);
        }
        if (left.type !== "MemberExpression") return undefined;
        const [object, name] = [this.shapeOf(left.object), this.#name(left)];
        if (object && "fields" in object && name !== undefined) object.fields.set(name, undefined);
        return undefined;
      }
      case "BinaryExpression": {
        const { left, operator, right } = node;
        this.#compare(this.shapeOf(left), operator, right);
        return void this.#compare(this.shapeOf(right), operator, left);
      }
      case "TemplateLiteral":
        for (const each of node.expressions) this.#asText(this.shapeOf(each), true);
        return undefined;
      case "ArrayExpression": {
        const items = node.elements.map((each) => (each ? this.follow(each) : undefined));
        return node.elements.some((each) => each?.type === "SpreadElement")
          ? void this.codes.use(...items)
          : { items };
      }
      case "ObjectExpression":
        return this.#object(node.properties);
      case "CallExpression":
        return this.#method(node);
      case "VariableDeclarator":
        return void this.#bind(node.id, node.init ? this.shapeOf(node.init) : undefined);
      default:
        for (const child of childrenOf(node)) this.shapeOf(child);
        return undefined;
    }
  }

  /** The name of a member or a property, if it is written out. */
  #name(node: { computed: boolean } & ({ key: Node } | { property: Node })) {
    const name = "key" in node ? node.key : node.property;
    if (name.type === "StringLiteral" || name.type === "NumericLiteral") return String(name.value);
    if (name.type === "Identifier" && !node.computed) return name.name;
    return void this.shapeOf(name);
  }

  #field(shape: Shape, name: string | undefined): Shape {
    if (shape === undefined) return undefined;
    if (
      name === undefined ||
      "kind" in shape ||
      "record" in shape ||
      ("items" in shape && name in Array.prototype)
    )
      this.codes.use(shape);
    if (name === undefined) return undefined;
    if ("record" in shape) return void this.#member(shape, name);
    if ("items" in shape) return shape.items[Number(name)];
    if (name in String.prototype) this.#asText(shape);
    if ("kind" in shape) return void this.#note(fieldMistake(shape, name));
    if (!shape.fields.has(name) && !(name in {})) this.fields.push({ name, of: shape });
    this.#read.add(shape.fields.get(name));
    return shape.fields.get(name);
  }

  #compare(shape: Shape, operator: string, other: Node): void {
    if (!shape || !("kind" in shape) || shape.isSample) return;
    if (other.type === "StringLiteral" || (operator === "+" && shape.kind === "date"))
      this.#asText(shape, operator === "+");
    this.#note(literalMistake(shape, operator, other));
  }

  /** The name of a folder, or a word such as NO, stays a string if it is used as one. */
  #asText(shape: Shape, isPrinted = false): void {
    if (!shape || !("kind" in shape) || !shape.column || shape.kind === "string") return;
    if ((shape.kind === "boolean" && !isPrinted) || shape.column.spelt === "folder")
      this.retyped.set(shape.column, "string");
  }

  #join(own: Shape, other: Shape): void {
    if (own && other && "items" in own && "items" in other)
      for (const [index, item] of own.items.entries()) this.#join(item, other.items[index]);
    if (!own || !other || !("kind" in own) || !("kind" in other)) return;
    const kind = reconciled(own, other);
    if (kind !== undefined) this.retyped.set(own.column!, kind);
  }

  #note(mistake: string | undefined): void {
    if (mistake !== undefined) this.mistakes.push(mistake);
  }

  #member({ key, isMeasures }: DatasetShape, name: string): void {
    if (isMeasures) this.measures.add(name);
    else if (key === undefined) this.methods.add(name);
  }

  #object(properties: (Node & { type: "ObjectExpression" })["properties"]): Shape {
    const fields = new Map<string, Shape>();
    const parts: Shape[] = [];
    let sampleOf: string | undefined;
    let areAllKnown = true;
    for (const property of properties) {
      if (property.type === "SpreadElement") {
        const spread = this.follow(property.argument);
        parts.push(spread);
        if (spread === undefined || !("fields" in spread)) areAllKnown = false;
        else {
          for (const [name, shape] of spread.fields) {
            // The earlier value stays if the record is missing, as in an outer join.
            if (fields.has(name)) this.codes.join(fields.get(name), shape);
            fields.set(name, shape);
          }
          sampleOf ??= spread.sampleOf;
        }
        continue;
      }
      const name = this.#name(property);
      const shape = this.follow("value" in property ? property.value : property);
      parts.push(shape);
      if (name === undefined) areAllKnown = false;
      else fields.set(name, shape);
    }
    return areAllKnown ? { fields, sampleOf } : void this.codes.use(...parts);
  }

  #bind(pattern: Node, shape: Shape): void {
    if (
      [pattern, ...childrenOf(pattern)].some(({ type }) =>
        /^(RestElement|AssignmentPattern)$/.test(type),
      )
    )
      this.codes.use(shape);
    if (pattern.type === "Identifier") this.#shapes.set(this.#variableOf(pattern), shape);
    else if (pattern.type === "RestElement") this.#bind(pattern.argument, undefined);
    else if (pattern.type === "AssignmentPattern") {
      this.shapeOf(pattern.right);
      this.#bind(pattern.left, shape);
    } else if (pattern.type === "ArrayPattern") {
      const items = shape && "items" in shape ? shape.items : [];
      for (const [index, each] of pattern.elements.entries()) {
        if (each) this.#bind(each, items[index]);
      }
    } else if (pattern.type === "ObjectPattern") {
      for (const each of pattern.properties) {
        if (each.type === "RestElement") this.#bind(each, undefined);
        else this.#bind(each.value, this.#field(shape, this.#name(each)));
      }
    }
  }

  /** The shape of a function's result, if its first argument has this shape. */
  #call(f: FunctionNode, argument: Shape): Shape {
    for (const [index, param] of f.params.entries()) {
      this.#bind(param, index === 0 ? argument : undefined);
    }
    if (f.type !== "ArrowFunctionExpression") this.codes.use(argument);
    return this.follow(f.body);
  }

  /** The shape of what an argument picks from a record: a name, a function, or `{ descending }`. */
  #pick(by: Node | undefined, record: Shape): Shape {
    if (by === undefined) return undefined;
    if (by.type === "StringLiteral") return this.#field(record, by.value);
    if (isFunction(by)) return this.#call(by, record);
    const [order] = by.type === "ObjectExpression" ? by.properties : [];
    if (order?.type === "ObjectProperty" && this.#name(order) === "descending") {
      return this.#pick(order.value, record);
    }
    if (by.type !== "NumericLiteral") this.codes.use(record);
    return void this.shapeOf(by);
  }

  #method({ callee, arguments: given }: CallExpression): Shape {
    const isMember = callee.type === "MemberExpression";
    const object = this.follow(isMember ? callee.object : callee);
    const method = isMember ? this.#name(callee) : undefined;
    if (method === undefined || object === undefined || !("record" in object)) {
      this.codes.use(object);
      const isSearch =
        /^(includes|has|indexOf|test)$/.test(method ?? "") && !hasOtherLiterals(callee);
      for (const shape of given.map((each) => this.shapeOf(each))) {
        const isCast = callee.type === "Identifier" && callee.name === "String";
        if (isSearch || isCast) this.#asText(shape, isCast);
        if (isMember && shape && "kind" in shape) this.#note(searchMistake(shape, callee));
      }
      if (method !== undefined && method in String.prototype && method !== "valueOf")
        this.#asText(object, method === "toString");
      const warning = object && "kind" in object && zoneWarning(object, method ?? "");
      if (warning) this.warnings.push(warning);
      return undefined;
    }
    const { record, key } = object;
    this.#member(object, method);
    const [first, second, third] = given;
    if (/join$/i.test(method) && first !== undefined) {
      const other = this.follow(first);
      const right = other && "record" in other ? other.record : undefined;
      const keys = [this.#pick(second, record), this.#pick(third ?? second, right)];
      this.codes.join(keys[0], keys[1]);
      this.#join(keys[0], keys[1]);
      this.#join(keys[1], keys[0]);
      const isRange = method === "rangeJoin";
      if (isRange) this.#join(keys[0], this.#pick(given[3], right));
      if (given.length > (isRange ? 4 : 3)) return void this.codes.use(object, other);
      return KEEPS_RECORDS.includes(method) ? object : { record: { items: [record, right] } };
    }
    if (method === "aggregate" && first !== undefined && isFunction(first)) {
      const result = merged(key ?? NO_KEY, this.#call(first, { record, isMeasures: true }));
      return { record: result ?? void this.codes.use(key) };
    }
    // The folder of a partition should have the word NO, not the boolean that it may stand for.
    for (const name of method === "write" && first ? stringsIn(first) : []) {
      const field = record && "fields" in record ? record.fields.get(name) : undefined;
      if (field && "kind" in field && field.kind === "boolean" && !this.#read.has(field))
        this.#asText(field);
    }
    const isOther = OTHER_ARGUMENTS.includes(method) || (method === "flatMap" && "key" in object);
    const picked = given.map((each, index) => {
      if (method !== "filter" || index === 0) return this.#pick(each, isOther ? undefined : record);
      const fields = record && "fields" in record ? record.fields : undefined;
      const value = first?.type === "StringLiteral" ? fields?.get(first.value) : undefined;
      return this.#pick(each, value && "kind" in value ? value : undefined);
    });
    const areNames = given.every((it) => it.type === "StringLiteral");
    if (!COPIES.includes(method) || (picked.length > 1 && !areNames)) this.codes.use(...picked);
    const named = (): Shape =>
      given.every((each) => each.type === "StringLiteral")
        ? { fields: new Map(given.map(({ value }, index) => [value, picked[index]])) }
        : undefined;
    if (method === "map" || method === "mapAsync") return { record: picked[0] };
    if (method === "select") return { record: named() };
    if (method === "groupBy") return { record, key: named() ?? picked[0] ?? { items: [] } };
    if (method === "count" && !object.isMeasures)
      return { record: merged(key ?? NO_KEY, COUNT) ?? void this.codes.use(key) };
    if (method === "take" || method === "sample") return { record };
    if (KEEPS_RECORDS.includes(method)) return object;
    const isEnd = object.isMeasures ? given.length > 0 || method === "count" : method === "write";
    return isEnd ? undefined : void this.codes.use(object);
  }
}

function stringsIn(node: Node): string[] {
  return node.type === "StringLiteral" ? [node.value] : childrenOf(node).flatMap(stringsIn);
}
