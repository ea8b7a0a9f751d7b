/**
 * The schema of each operator's records, from those of the sources and the lineage of columns.
 *
 * What always holds: a type is proven, or marked as tentative. A writer checks the latter against
 * all values before it uses it.
 */

import {
  type DataType,
  type Field,
  hasDuration,
  isScalar,
  memberOf,
  nullable,
  required,
  someType,
  structOf,
  tentative,
  UNKNOWN,
} from "../../../../types/data-type.ts";
import { scalarOf } from "../../../../types/scalars.ts";
import { unify } from "../../../../types/unify.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { Path } from "../../expressions/uses.ts";
import type { Operator, OperatorOf } from "../operators.ts";
import { afterConversion } from "./conversions.ts";
import {
  inputsOf,
  type Lineage,
  type Lineages,
  lineageOf,
  type ObjectPart,
  type Origin,
  originsIn,
} from "./lineage.ts";
import { withRenamedFields } from "./renamed-fields.ts";

/** A type that still changes after so many rounds, as one that nests itself does, is unknown. */
const ROUNDS_MAX = 4;
const PLAIN_NULL: DataType = { kind: "unknown", isNull: true };

export class Schemas {
  readonly #operators: readonly Operator[];
  readonly #ofSource: (source: number) => DataType;
  readonly #lineages: Lineages;
  readonly #types: DataType[] = [];
  /** By their `before`. */
  readonly #loops = new Map<Operator, OperatorOf<"repeat">>();
  /** The operators whose records may have one object in two places. A change shows in both. */
  readonly #withAliases = new Set<number>();

  /** `operators` may still grow. Without `lineages`, no function is looked into. */
  constructor(
    operators: readonly Operator[],
    ofSource: (source: number) => DataType,
    lineages: Lineages = new Map(),
  ) {
    this.#operators = operators;
    this.#ofSource = ofSource;
    this.#lineages = lineages;
    for (const it of operators) if (it.kind === "repeat") this.#loops.set(it.before, it);
  }

  of({ id }: Operator): DataType {
    // In the order of the ids, since a chain of calls may be longer than the stack is deep.
    while (this.#types.length <= id) {
      const operator = this.#operators[this.#types.length]!;
      if (operator.kind === "source") this.#types.push(required(this.#ofSource(operator.source)));
      else if (this.#loops.has(operator)) this.#addLoop(this.#loops.get(operator)!);
      else this.#types.push(this.#resultsOf(operator));
    }
    return this.#types[id]!;
  }

  #resultsOf(operator: Operator): DataType {
    const { result, input } = this.lineageOf(operator);
    const type = typeOf(result, input);
    if (operator.kind !== "map" && operator.kind !== "flatMap") return type;
    const [record, lineage] = [memberOf(input, "0"), this.#lineages.get(operator.f)];
    return withRenamedFields(
      type,
      record,
      (fieldsAt) =>
        lineage?.withFields?.(fieldsAt)?.[operator.kind === "map" ? "record" : "item"](),
      (path) => tentative(confirmable(path.reduce(memberOf, record))),
    );
  }

  /** A round gets the start or the result of a round, so its type must hold both. */
  #addLoop({ start, before, after }: OperatorOf<"repeat">): void {
    let type = this.of(start);
    for (let round = 0; round < ROUNDS_MAX; round++) {
      this.#types.push(type);
      const wider = unify(type, this.of(after));
      if (JSON.stringify(wider) === JSON.stringify(unify(type, type))) return;
      this.#types.length = before.id;
      type = wider;
    }
    this.#types.push(UNKNOWN);
  }

  /**
   * `input` is the type at which the paths begin, after the operator's functions have run: a tuple
   * of its inputs, and last its sides.
   */
  lineageOf(operator: Operator): Lineage & { readonly input: DataType } {
    const lineage = lineageOf(operator, this.#lineages);
    const items = inputsOf(operator).map((each) => this.of(each));
    const given = required({ kind: "tuple", items: [...items, this.#sidesOf(operator)] });
    const hasAliases = inputsOf(operator).some((it) => this.#withAliases.has(it.id));
    const mayChange = lineage.escaped.some((path) => isMutable(path.reduce(memberOf, given)));
    const escaped = hasAliases && mayChange ? items.map((_, port) => [`${port}`]) : lineage.escaped;
    const isOwn = operator.kind === "map" && operator.pickers === undefined;
    if (hasAliases || (isOwn && returnsObjectTwice(lineage.result, given)))
      this.#withAliases.add(operator.id);
    const input = escaped.reduce(afterEscape, given);
    return { ...lineage, input: lineage.conversions?.reduce(afterConversion, input) ?? input };
  }

  /** Their records are frozen, so no function changes a type. */
  #sidesOf(operator: Operator): DataType {
    const fields = ("sides" in operator ? operator.sides : []).flatMap(({ name, stored }) =>
      stored ? { name, type: { kind: "list", item: this.of(stored) } as const } : [],
    );
    return structOf(fields);
  }
}

function isMutable(type: DataType): boolean {
  return !isScalar(type) || scalarOf(type).isMutable === true;
}

function returnsObjectTwice(result: Origin, input: DataType): boolean {
  const all = originsIn(result).flatMap((it) => (it.kind === "input" ? [it.path] : []));
  const isWithin = (path: Path, other: Path) =>
    other !== path && other.every((name, at) => name === path[at]);
  return all.some(
    (path) => isMutable(path.reduce(memberOf, input)) && all.some((it) => isWithin(path, it)),
  );
}

function afterEscape(type: DataType, [first, ...rest]: Path): DataType {
  if (isScalar(type)) return scalarOf(type).isMutable ? tentative(type) : type;
  const inner = (name: string, of: DataType) => (name === first ? afterEscape(of, rest) : of);
  if (first !== undefined && type.kind === "struct")
    return { ...type, fields: type.fields.map((it) => ({ ...it, type: inner(it.name, it.type) })) };
  if (first !== undefined && type.kind === "tuple")
    return { ...type, items: type.items.map((it, index) => inner(String(index), it)) };
  if (first !== undefined && "item" in type) return { ...type, item: afterEscape(type.item, rest) };
  return tentative(type);
}

export function typeOf(origin: Origin, input: DataType): DataType {
  switch (origin.kind) {
    case "computed":
    case "number":
      return UNKNOWN;
    case "missing":
      return { kind: "null" };
    case "input":
      return origin.path.reduce(memberOf, input);
    case "side":
      return input.kind === "tuple" ? origin.path.reduce(memberOf, input.items.at(-1)!) : UNKNOWN;
    case "member":
      return memberOf(typeOf(origin.of, input), origin.name);
    case "guess": {
      const { of } = origin;
      const type = of.kind === "object" ? objectType(of.parts, input, true) : typeOf(of, input);
      if (type.kind === "struct" && type.fields.length === 0) return UNKNOWN;
      return tentative(origin.isWeak ? confirmable(type) : type);
    }
    case "either":
      return commonType(origin.items, input, origin.isLoose ? likeOthers : unify);
    case "list": {
      const item = typeOf(origin.of, input);
      return item.kind === "unknown" ? UNKNOWN : { kind: "list", item };
    }
    case "tuple":
      return required({ kind: "tuple", items: origin.items.map((item) => typeOf(item, input)) });
    case "object":
      return objectType(origin.parts, input);
    case "measure":
      return AGGREGATES[origin.measure].resultType(nullable(typeOf(origin.of, input)));
  }
}

/** Any integer fits a time or a duration, and any string fits bytes or JSON, whatever it means. */
function confirmable(type: DataType): DataType {
  if (type.kind === "struct")
    return { ...type, fields: type.fields.map((it) => ({ ...it, type: confirmable(it.type) })) };
  if (type.kind === "tuple") return { ...type, items: type.items.map(confirmable) };
  const isVague = (it: DataType) => /^(time|bytes|json)$/.test(it.kind) || hasDuration(it);
  if (someType(type, isVague)) return UNKNOWN;
  return "item" in type ? { ...type, item: confirmable(type.item) } : { ...type, isWeak: true };
}

/** A type of numbers stays beside a number that it holds. */
function commonType(items: readonly Origin[], input: DataType, join: typeof unify): DataType {
  const types = items.map((it) => typeOf(it, input));
  const own = types.find((it) => it.kind === "decimal" || it.kind === "int" || it.kind === "float");
  const holds = (value: number) =>
    own?.kind === "float"
      ? Math.fround(value) === value && own.bits >= 32
      : own && scalarOf(own).store(value) !== undefined;
  return types
    .filter((_, at) => !(items[at]!.kind === "number" && holds(items[at]!.value)))
    .reduce((a, b) => join(a, b));
}

/** A computed value is expected to have the type that its field has in other records. */
function likeOthers(a: DataType, b: DataType): DataType {
  const like = (own: DataType, other: DataType): DataType => {
    if (own.kind === "struct" && other.kind === "struct") {
      const fields = own.fields.map((it) => ({
        ...it,
        type: like(it.type, memberOf(other, it.name)),
      }));
      return { ...own, fields };
    }
    const isOpen = own.kind === "unknown" && !own.partly && !own.isNull && other.kind !== "null";
    return isOpen ? tentative(confirmable(nullable(other))) : own;
  };
  return unify(like(a, b), like(b, a));
}

function objectType(parts: readonly ObjectPart[], input: DataType, isGuess = false): DataType {
  const fields = new Map<string, Field>();
  let [isOpen, isPartial] = [false, false];
  let pair: DataType | undefined;
  for (const { name, origin, except } of parts) {
    const type = typeOf(origin, input);
    if (name !== undefined) {
      // What the program builds may be null in a file, and a plain null has no type yet.
      const own =
        origin.kind === "missing" ? PLAIN_NULL : origin.kind === "object" ? nullable(type) : type;
      fields.set(name, { name, type: own });
      continue;
    }
    if (origin.kind === "missing") continue;
    // Guesses are combined as spreads, but the pair of a join is no record.
    if (isGuess && type.kind === "tuple") pair = type;
    if (type.kind !== "struct" || type.isOpen) {
      isOpen = true;
      isPartial ||= type.kind !== "struct" || type.isPartial === true;
      for (const it of fields.values()) fields.set(it.name, { ...it, type: tentative(it.type) });
    }
    for (const field of spreadFields(type, except)) {
      const before = field.mayBeAbsent ? fields.get(field.name) : undefined;
      fields.set(field.name, before ? { ...before, type: unify(before.type, field.type) } : field);
    }
  }
  return pair ?? required({ ...structOf([...fields.values()], isOpen), isPartial });
}

/** The known fields that a spread of such a value copies. */
export function spreadFields(type: DataType, except: readonly string[] = []): Field[] {
  if (type.kind !== "struct") return [];
  const fields = type.fields.filter(({ name }) => !except.includes(name));
  return type.isRequired
    ? fields
    : fields.map((it) => ({ ...it, type: nullable(it.type), mayBeAbsent: true }));
}
