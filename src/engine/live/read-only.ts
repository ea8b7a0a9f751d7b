/**
 * Proves that a function only reads a value that it has captured. It follows the real value through
 * the syntax: fields, local variables, loops, and the reading methods of built-in containers.
 *
 * What always holds: a mutable object that goes anywhere else counts as changed.
 */

import { types } from "node:util";
import type { Node, VariableDeclaration, VariableDeclarator } from "@babel/types";
import { contentsOf } from "../../base/contents.ts";
import { isMember } from "../../base/syntax.ts";
import {
  isCall,
  isWritten,
  memberName,
  partsOfPattern,
} from "../query/expressions/syntax/function-code.ts";
import type { Variables } from "../query/expressions/syntax/variables.ts";
import { isObject } from "./platform.ts";

const GIVES_PRIMITIVE =
  /^(has|hasOwnProperty|includes|indexOf|lastIndexOf|join|valueOf|toJSON|to\w*String)$/;
/** Not of a Map, whose `getOrInsert` changes it. */
const DATE_GETTER = /^get[A-Z]\w+$/;
const GIVES_ELEMENT = /^(get|at)$/;
const GIVES_ELEMENTS = /^(slice|keys|values|toReversed)$/;
const ITERATES = /^(some|every|find(Last)?(Index)?|filter|map|flatMap|forEach)$/;
const ONLY_LOOKS = /^((Unary|Binary)Expression|(If|While|Switch|Expression)Statement|SwitchCase)$/;
/** These methods of a string leave the `lastIndex` of a pattern at 0, unless it is sticky. */
const TAKES_PATTERN = /^(replace(All)?|match(All)?|split|search)$/;
const STEPS_MAX = 1000;

type Values = readonly unknown[];

export class ReadOnly {
  readonly #variables: Variables;
  readonly #isInert: (value: object) => boolean;
  #steps = 0;

  /** An inert object has no state that its methods change, so it may go anywhere. */
  constructor(variables: Variables, isInert: (value: object) => boolean) {
    this.#variables = variables;
    this.#isInert = isInert;
  }

  /** Whether the code around `node`, which gives one of `values`, leaves them all as they are. */
  holds(node: Node, values: Values): boolean {
    const { parents } = this.#variables;
    const parent = parents.get(node)!;
    if (++this.#steps > STEPS_MAX || isWritten(node, parents)) return false;
    if (!values.some(isObject)) return true;
    const mutable = this.#mutable(values);
    if (isMember(parent) && parent.object === node) {
      const [call, name] = [parents.get(parent)!, memberName(parent, node)];
      if (isCall(call) && call.callee === parent) return this.#method(call, name, mutable);
      const fields = this.#fields(values, name);
      return fields !== undefined && this.holds(parent, fields);
    }
    if (parent.type === "VariableDeclarator") return this.#declared(parent, values);
    if (mutable.length === 0 || ONLY_LOOKS.test(parent.type)) return true;
    if ("callee" in parent && parent.callee === node) return true;
    if (parent.type === "ConditionalExpression" && parent.test === node) return true;
    if (/^(Logical|Conditional|Sequence)Expression$/.test(parent.type))
      return this.holds(parent, values);
    if (parent.type === "SpreadElement") return this.#areFlat(mutable);
    if (parent.type === "ForOfStatement" && parent.left.type === "VariableDeclaration") {
      const items = mutable.map((each) => (types.isMap(each) ? [...each] : contentsOf(each)));
      return (
        !items.includes(undefined) && this.#declared(parent.left.declarations[0]!, items.flat())
      );
    }
    return isCall(parent) && this.#argument(parent.callee, mutable);
  }

  #argument(callee: Node, mutable: readonly object[]): boolean {
    if (!isMember(callee)) return false;
    const { object } = callee;
    const name = memberName(callee, object) ?? "";
    if (TAKES_PATTERN.test(name)) return mutable.every((it) => types.isRegExp(it) && !it.sticky);
    const isOfObject =
      object.type === "Identifier" &&
      object.name === "Object" &&
      !this.#variables.named.get(object);
    return isOfObject && /^(keys|values|entries|hasOwn)$/.test(name) && this.#areFlat(mutable);
  }

  #method(call: Node & { arguments: Node[] }, name = "", mutable: readonly object[]): boolean {
    // An own method is a function of the job, for which the same is proven.
    const owners = mutable.filter((each) => !hasOwnMethod(each, name));
    if (owners.length === 0) return true;
    // Only the option `stream` leaves bytes in a decoder.
    if (owners.every((each) => each instanceof TextDecoder)) return call.arguments.length < 2;
    const elements = this.#fields(owners, undefined);
    if (elements === undefined) return false;
    if (GIVES_PRIMITIVE.test(name)) return name !== "valueOf" || owners.every(types.isDate);
    if (DATE_GETTER.test(name)) return owners.every(types.isDate);
    if (GIVES_ELEMENT.test(name)) return this.holds(call, elements);
    const copyHolds = () => this.#mutable(elements).length === 0 || this.holds(call, [elements]);
    // The slice of a buffer shares its bytes.
    if (GIVES_ELEMENTS.test(name)) return !owners.some(Buffer.isBuffer) && copyHolds();
    const [f] = call.arguments;
    // The third argument of the callback is the container itself.
    if (!ITERATES.test(name) || f?.type !== "ArrowFunctionExpression" || f.params.length > 2)
      return false;
    const reads = (parameter: Node, index: number) =>
      parameter.type !== "RestElement" &&
      ((index === 1 && owners.every(Array.isArray)) || this.#pattern(parameter, elements));
    if (!f.params.every(reads)) return false;
    if (/^find(Last)?$/.test(name)) return this.holds(call, elements);
    return name !== "filter" || copyHolds();
  }

  /** A `using` declaration calls a method of its value. */
  #declared(declarator: VariableDeclarator, values: Values): boolean {
    const { kind } = this.#variables.parents.get(declarator) as VariableDeclaration;
    return !kind.endsWith("using") && this.#pattern(declarator.id, values);
  }

  #pattern(pattern: Node, values: Values): boolean {
    if (!values.some(isObject)) return true;
    const variable = this.#variables.named.get(pattern);
    if (variable?.id === pattern)
      return variable.mentions.every((each) => this.holds(each, values));
    const iterates = pattern.type === "ArrayPattern" && !this.#mutable(values).every(Array.isArray);
    const parts = iterates ? undefined : partsOfPattern(pattern);
    return (
      parts?.every(([name, part]) => {
        const fields = this.#fields(values, name);
        return fields !== undefined && this.#pattern(part, fields);
      }) ?? false
    );
  }

  /** What the field may be, or any field without `name`. Undefined if reading may run code. */
  #fields(values: Values, name: string | undefined): Values | undefined {
    const fields = values.filter(isObject).map((each): Values | undefined => {
      if (this.#isInert(each)) return [each];
      const field = typeof each === "function" && fieldOf(each, name ?? "");
      if (field && "value" in field && name !== "prototype" && typeof field.value !== "object")
        return [field.value];
      const contents = contentsOf(each);
      return contents && name !== undefined ? [Reflect.get(each, name)] : contents;
    });
    return fields.includes(undefined) ? undefined : fields.flat().filter(isObject);
  }

  #areFlat(values: Values): boolean {
    const fields = this.#fields(values, undefined);
    return fields !== undefined && this.#mutable(fields).length === 0;
  }

  #mutable(values: Values): object[] {
    return values.filter(isObject).filter((each) => !this.#isInert(each));
  }
}

/** The methods of arrays work on any object, and so may change one that has borrowed them. */
function hasOwnMethod(owner: object, name: string): boolean {
  const field = fieldOf(owner, name);
  if (field === undefined) return typeof owner === "function" && /^(call|apply)$/.test(name);
  return field.value !== (Reflect.get([], field.value?.name) ?? owner);
}

/** An own field, or a static one that a class inherits from another. */
function fieldOf(owner: object, name: string): PropertyDescriptor | undefined {
  const parent: unknown = Object.getPrototypeOf(owner);
  const isClass = typeof parent === "function" && parent !== Function.prototype;
  return (
    Object.getOwnPropertyDescriptor(owner, name) ?? (isClass ? fieldOf(parent, name) : undefined)
  );
}
