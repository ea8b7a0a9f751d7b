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
import { COPIES, holdsNoCode, KEEPS_RECORDS, OTHER_ARGUMENTS, propertiesOf } from "./arguments.ts";
import { CodeUses, codesIn } from "./code-columns.ts";
import { FolderUses, isFolder, PICKING_MEASURES } from "./folder-columns.ts";
import {
  COUNT,
  type DatasetShape,
  extended,
  merged,
  NO_KEY,
  type RecordShape,
  type Shape,
} from "./shapes.ts";
import { fieldMistake } from "./value-mistakes.ts";
import { ValueUses } from "./value-uses.ts";

export interface UnknownNames extends Pick<ValueUses, "mistakes" | "warnings" | "retyped"> {
  readonly variables: Set<string>;
  /** All that are called on a dataset or read from it, known or not. */
  readonly methods: Set<string>;
  /** All that are called on the argument of `aggregate`'s function, known or not. */
  readonly measures: Set<string>;
  readonly fields: { readonly name: string; readonly of: RecordShape }[];
  /** Warnings about the columns in `retyped`, which the next analysis cannot repeat. */
  readonly notes: string[];
}

/**
 * `inputs` has the shape of each input's records. `output` is the name of the output; without it,
 * all columns of folders keep their inferred types.
 */
export function unknownNames(
  expression: Node,
  inputs: ReadonlyMap<string, Shape>,
  output?: string,
): UnknownNames {
  const finder = new Finder(expression, inputs, output);
  finder.follow(expression);
  // A column that is about to change may still change the other key of its join.
  if (finder.retyped.size > 0) return finder;
  for (const column of codesIn(inputs.values()))
    if (!finder.codes.isUsed(column)) finder.retyped.set(column, "string");
  if (output === undefined) return finder;
  const { strings, mistakes, warnings } = finder.folders.settle();
  for (const column of strings) finder.retyped.set(column, "string");
  finder.mistakes.unshift(...mistakes);
  finder.notes.push(...warnings);
  return finder;
}

class Finder extends ValueUses implements UnknownNames {
  readonly variables = new Set<string>();
  readonly methods = new Set<string>();
  readonly measures = new Set<string>();
  readonly fields: UnknownNames["fields"] = [];
  readonly notes: string[] = [];
  /** The fields that the expression has named so far. */
  readonly #read = new Set<Shape>();
  /** The variables that were mentioned before their declaration, as in a closure. */
  readonly #early = new Set<Variable | string>();
  readonly codes = new CodeUses();
  readonly folders: FolderUses;
  readonly #named: Variables["named"];
  /** By variable, and by name for the inputs. */
  readonly #shapes: Map<Variable | string, Shape>;

  constructor(expression: Node, inputs: ReadonlyMap<string, Shape>, output: string | undefined) {
    super();
    const variables = new Variables(treeOf(expression));
    this.#named = variables.named;
    this.folders = new FolderUses(inputs.values(), this.codes, variables, output);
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
    return this.folders.meet(node, this.#follow(node));
  }

  #follow(node: Node): Shape {
    if (isFunction(node)) return void this.codes.use(this.#call(node, undefined));
    switch (node.type) {
      case "Identifier": {
        const variable = this.#variableOf(node);
        if (variable === node.name && this.#named.has(node) && !this.#shapes.has(variable))
          this.variables.add(node.name);
        if (!this.#shapes.has(variable)) this.#early.add(variable);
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
        const [a, b] = [this.follow(left), this.follow(right)];
        if (!this.folders.compare(a, operator, b))
          this.codes.use(this.folders.judge(left), this.folders.judge(right));
        this.compare(a, operator, right);
        return void this.compare(b, operator, left);
      }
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
        return void this.#bind(node.id, node.init ? this.follow(node.init) : undefined);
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
    if (name in String.prototype) this.asText(shape);
    if ("kind" in shape) return void this.note(fieldMistake(shape, name));
    if (!shape.fields.has(name) && !(name in {})) this.fields.push({ name, of: shape });
    this.#read.add(shape.fields.get(name));
    return shape.fields.get(name);
  }

  #member({ key, isMeasures, isWindow }: DatasetShape, name: string): void {
    if (isWindow) return;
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
    if (pattern.type === "Identifier") {
      if (this.#early.has(this.#variableOf(pattern))) this.codes.use(shape);
      this.#shapes.set(this.#variableOf(pattern), shape);
    } else if (pattern.type === "RestElement") this.#bind(pattern.argument, undefined);
    else if (pattern.type === "AssignmentPattern") {
      this.shapeOf(pattern.right);
      this.#bind(pattern.left, shape);
    } else if (pattern.type === "ArrayPattern") {
      const items = shape && "items" in shape ? shape.items : [];
      if (items.length === 0) this.codes.use(shape);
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
    if (!holdsNoCode(by)) this.codes.use(record);
    return void this.shapeOf(by);
  }

  #method({ callee, arguments: given }: CallExpression): Shape {
    const isMember = callee.type === "MemberExpression";
    const object = this.follow(isMember ? callee.object : callee);
    const method = isMember ? this.#name(callee) : undefined;
    if (method === undefined || object === undefined || !("record" in object)) {
      this.codes.use(object);
      const shapes = given.map((each) => this.shapeOf(each));
      this.folders.pickLost(method ?? "", given, shapes);
      return void this.call(callee, object, method ?? "", shapes);
    }
    const { record, key } = object;
    this.#member(object, method);
    const [first, second, third] = given;
    if (/join$/i.test(method) && first !== undefined) return this.#join(object, method, given);
    if (/^(aggregate|window)$/.test(method) && first !== undefined && isFunction(first)) {
      const isWindow = method === "window";
      const measures = this.#call(first, { record, isMeasures: true, isWindow });
      const base = isWindow ? record : (key ?? NO_KEY);
      const result = isWindow ? extended(base, measures) : merged(base, measures);
      return { record: result ?? void this.codes.use(base, measures) };
    }
    if (method === "pivot" && third !== undefined && isFunction(third)) {
      this.folders.pivot(this.#pick(first, record), second);
      this.shapeOf(second!);
      return void this.codes.use(key, this.#call(third, { record, isMeasures: true }));
    }
    if (method === "write" && first) {
      this.write(first, record, this.#read);
      this.folders.write(first, record);
    }
    const isOther = OTHER_ARGUMENTS.includes(method) || (method === "flatMap" && "key" in object);
    const picked = given.map((each, index) => {
      if (method !== "filter" || index === 0) return this.#pick(each, isOther ? undefined : record);
      const fields = record && "fields" in record ? record.fields : undefined;
      const value = first?.type === "StringLiteral" ? fields?.get(first.value) : undefined;
      return this.#pick(each, value && "kind" in value ? value : undefined);
    });
    const areNames = given.every((it) => it.type === "StringLiteral");
    const others = this.folders.pick(method, given, picked);
    if (!COPIES.includes(method) || (picked.length > 1 && !areNames && method !== "sortBy"))
      this.codes.use(...others);
    if (object.isWindow && /^(running|preceding)$/.test(method)) return object;
    if (object.isMeasures && PICKING_MEASURES.test(method) && isFolder(picked[0])) return picked[0];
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
    // The function of a flatMap is the only way for its records to go on.
    const isEnd = object.isMeasures || method === "write" || (method === "flatMap" && !isOther);
    return isEnd ? undefined : void this.codes.use(object);
  }

  #join(object: DatasetShape, method: string, given: readonly Node[]): Shape {
    const { record } = object;
    const other = this.follow(given[0]!);
    const right = other && "record" in other ? other.record : undefined;
    const end = method === "rangeJoin" ? 4 : 3;
    const key = this.#pick(given[1], record);
    const matches = [given[2] ?? given[1], ...given.slice(3, end)].map((by) =>
      this.#pick(by, right),
    );
    for (const match of matches) {
      this.folders.join(key, match);
      this.join(key, match);
    }
    this.join(matches[0], key);
    this.folders.pick(method, given.slice(1), key ? [key] : []);
    if (given.length <= end)
      return KEEPS_RECORDS.includes(method) ? object : { record: { items: [record, right] } };
    const name = new Map(propertiesOf(given[end]!)).get("as");
    const fields = name?.type === "StringLiteral" && new Map([[name.value, right]]);
    const named = fields ? extended(record, { fields }) : undefined;
    return named ? { record: named } : void this.codes.use(object, other);
  }
}
