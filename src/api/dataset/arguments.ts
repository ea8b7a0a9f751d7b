/**
 * Checks the arguments of a dataset's methods, because not every program is type-checked. Each
 * error is thrown while the program is loaded, and so shows the line of the call.
 */

import { jobInvalid, type SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { checkMethodArity } from "../arity.ts";
import { type CallOptions, callSettings } from "../calls.ts";
import { checkNames } from "../format-options.ts";
import type { DatasetNode, JoinKind, Picker, SortOrder, UserFunction } from "./nodes.ts";

export function wrongArgument(
  call: string,
  wanted: string,
  given: unknown,
  but = ", not",
): SheafError {
  return jobInvalid(`${call} takes ${wanted}${but} ${show(given)}.`);
}

export function checkFunction(call: string, given: unknown): UserFunction {
  if (typeof given !== "function") throw wrongArgument(call, "a function", given);
  return given as UserFunction;
}

export function checkBy(call: string, given: unknown): Picker {
  if (typeof given === "string" || typeof given === "function") return given as Picker;
  throw wrongArgument(call, "the name of a field, or a function of the record", given);
}

export function checkFields(call: string, given: readonly unknown[]): string[] {
  const wrong = given.findIndex((name) => typeof name !== "string");
  if (given.length > 0 && wrong === -1) return [...new Set(given as string[])];
  throw wrongArgument(call, "field names as separate arguments", given[wrong]);
}

export function checkCount(call: string, given: unknown, least: number): number {
  if (Number.isSafeInteger(given) && (given as number) >= least) return given as number;
  throw wrongArgument(call, `an integer, ${least} or more`, given);
}

export function checkOrders(given: readonly unknown[]): SortOrder[] {
  const wanted = 'the name of a field, a function, or { descending: "name" }';
  if (given.length === 0) throw wrongArgument("sortBy()", wanted, undefined);
  return given.map((order) => {
    const isDescending = typeof order === "object" && order !== null && "descending" in order;
    if (isDescending) checkNames("An order of sortBy()", order, ["descending"]);
    const by = isDescending ? order.descending : order;
    if (typeof by === "string" || typeof by === "function")
      return { by, isDescending } as SortOrder;
    throw wrongArgument("sortBy()", wanted, order);
  });
}

/** The one option that a call takes, which is false by default. */
export function checkFlag(call: string, name: string, options: unknown = {}): boolean {
  const flag = (options as Record<string, unknown> | null)?.[name] ?? false;
  if (typeof options !== "object" || options === null || typeof flag !== "boolean")
    throw wrongArgument(call, `options such as { ${name}: true }`, options);
  checkNames(call, options, [name]);
  return flag;
}

/** The node of a dataset. */
export function nodeOf(call: string, given: unknown, wanted = "a dataset"): DatasetNode {
  const { kind, node } = (given ?? {}) as { kind?: unknown; node?: DatasetNode };
  if (kind === "dataset" && node !== undefined) return node;
  if (kind === "groups") {
    throw jobInvalid(
      `${call} takes ${wanted}, but groupBy() alone does not return one. Add .count(), ` +
        ".aggregate(), .take() or .flatMap().",
    );
  }
  throw wrongArgument(
    call,
    Array.isArray(given) ? `${wanted}, such as from([...])` : wanted,
    given,
  );
}

/** The options of `mapAsync` and `mapBatches`. */
export function callsOf(options: CallOptions & { readonly otherwise?: unknown }) {
  const calls = callSettings(options, ["otherwise"]);
  const { otherwise } = options;
  return {
    calls,
    otherwise: otherwise === undefined ? otherwise : checkFunction("otherwise", otherwise),
  };
}

export function joinArguments(how: JoinKind, given: readonly unknown[]) {
  const [call, count] = [`${how}()`, how === "rangeJoin" ? 4 : 3];
  checkMethodArity(call, given, /^(full|semi|anti)/.test(how) ? count : count + 1);
  const right = nodeOf(call, given[0]);
  if (given.length < count) {
    throw jobInvalid(
      how === "rangeJoin"
        ? `${call} takes a key and two bounds: hits.rangeJoin(networks, "address", "low", "high").`
        : `${call} takes a key for each side: orders.${how}(customers, "customer", "id").`,
    );
  }
  const [key, otherKey, high] = given.slice(1, count).map((by) => checkBy(call, by));
  return { right, key: key!, otherKey: otherKey!, high, as: joinName(call, given[count]) };
}

/** The name in the options of a join. */
function joinName(call: string, options: unknown): string | undefined {
  if (options === undefined) return undefined;
  const name = (options as { as?: unknown } | null)?.as;
  if (typeof name !== "string" || name === "")
    throw wrongArgument(call, 'options such as { as: "order" }', options);
  checkNames(call, options as object, ["as"]);
  return name;
}
