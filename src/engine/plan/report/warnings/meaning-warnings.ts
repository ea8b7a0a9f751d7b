/**
 * Warnings about values that mean more than their JavaScript type shows: a Decimal is an object, a
 * time of day a string with a fraction, a day a Date in UTC, and a wide decimal may be a string.
 */

import { dayIn } from "../../../../api/calendar.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { show } from "../../../../base/wording/show.ts";
import { isWideDecimal, memberOf } from "../../../../types/data-type.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { parseColumnType, typeNamed } from "../../../../types/type-names.ts";
import type { Expression } from "../../../query/expressions/expression.ts";
import {
  isCallOf,
  isConditional,
  isVarying,
  nodesOf,
  pathOf,
} from "../../../query/expressions/walk.ts";
import { inputsOf, type PlanNode } from "../../../query/logical/plan.ts";
import { routesOf } from "../../../query/logical/routes.ts";
import type { Table } from "../../dataset/optimize-plan.ts";
import { type Compared, comparedIn } from "./comparisons.ts";
import {
  functionsAt,
  pastSpreads,
  showPath,
  testedPaths,
  warningsOfInputs,
} from "./field-reads.ts";
import type { Reading } from "./type-warnings.ts";

type Meaning =
  | { readonly name: "decimal" | "day" }
  | { readonly name: "time"; readonly spell: (text: string) => unknown }
  | {
      readonly name: "wide";
      readonly table: Table;
      readonly column: string;
      readonly type: string;
    };

type MeaningOf = (e: Expression) => Meaning | undefined;

const GIVES_DECIMAL = /^(plus|minus|times|dividedBy|round)$/;
/** The measures whose result has the type of their values. */
const KEEPS_TYPE = /^(sum|min|max|minBy|maxBy|first|last)$/;
const LOCAL_GETTER = /^get(FullYear|Month|Date|Day)$/;
const MIDNIGHTS = [new Date("2024-01-01"), new Date("2024-07-01")];

export function meaningWarnings(
  nodes: readonly PlanNode[],
  reading: Reading,
): Promise<[Site, string][]> {
  return warningsOfInputs(nodes, async (node, port, input) => {
    const messages: (string | undefined)[] = [];
    for (const root of functionsAt(node, port, reading.properties)) {
      const tested = new Set(testedPaths(root));
      const of: MeaningOf = (e) =>
        tested.has(String(pathOf(e))) ? undefined : meaningAt(input, e, reading);
      for (const e of nodesOf(root)) {
        const compared = comparedIn(e).map((it) => decimalMistake(it, of) ?? timeMistake(it, of));
        messages.push(
          compared.find(Boolean) ?? dayMistake(e, of) ?? (await sumMistake(e, of, reading)),
        );
      }
    }
    return messages;
  });
}

/** Follows a value of a node's records to its column. */
function meaningAt(node: PlanNode, given: Expression, reading: Reading): Meaning | undefined {
  const [e, { properties, samples }] = [pastSpreads(given), reading];
  if (e.kind === "constant") return e.value instanceof Decimal ? { name: "decimal" } : undefined;
  if (e.kind === "call" && GIVES_DECIMAL.test(e.name)) return meaningAt(node, e.args[0]!, reading);
  const path = pathOf(e);
  if (!path?.length) return undefined;
  const name = path.length === 1 ? path[0] : undefined;
  if (node.kind === "files")
    return name && !node.withKeys ? meaningOfColumn(samples.tableOf(node), name) : undefined;
  if (inputsOf(node).length === 0 || !properties.isReadOnly(node)) return undefined;
  if (node.kind === "aggregate") {
    const { kind = "", by } = node.measures.find((it) => it.name === name) ?? {};
    const picked = by && KEEPS_TYPE.test(kind) && properties.picked(by, node.parent);
    if (picked) return meaningAt(node.parent, picked, reading);
  }
  const [route, other] = routesOf(node, e, properties);
  return route && !other ? meaningAt(route.input, route.expression, reading) : undefined;
}

function meaningOfColumn(table: Table, column: string): Meaning | undefined {
  const [{ guarantee }, stored] = [table.source.format, memberOf(table.schema, column)];
  if (typeof guarantee !== "object") return undefined;
  const { kind } = parseColumnType(guarantee.columns[column]) ?? {};
  const declared = kind && typeNamed(kind);
  if (declared?.type.kind === "decimal") return { name: "decimal" };
  if (declared?.type.kind === "time") return { name: "time", spell: declared.parse };
  if (stored.kind === "day" && kind !== "string") return { name: "day" };
  if (kind || !isWideDecimal(stored)) return undefined;
  return { name: "wide", table, column, type: `decimal(${stored.precision},${stored.scale})` };
}

/** `==` converts a Decimal that it compares with a number. */
function decimalMistake({ left, operator, right }: Compared, of: MeaningOf): string | undefined {
  if (!/^[=!]==?$/.test(operator) || left.kind === "constant" || of(left)?.name !== "decimal")
    return undefined;
  const isPlain = right.kind === "constant" && /^(number|string|bigint)$/.test(typeof right.value);
  if (of(right)?.name !== "decimal" && !(isPlain && operator.length === 3)) return undefined;
  const mistake = "A Decimal is an object, so ===, includes() and has() never find it equal";
  return `Check a comparison of decimals. ${mistake} to another value. Use its equals().`;
}

/** A shorter text sorts before all times that begin with it, which suits only `<` and `>=`. */
function timeMistake({ left, operator, right }: Compared, of: MeaningOf): string | undefined {
  const text = right.kind === "constant" && !isVarying(right) && right.value;
  const meaning = typeof text === "string" ? of(left) : undefined;
  const whole = meaning?.name === "time" && meaning.spell(text as string);
  if (typeof whole !== "string" || whole === text) return undefined;
  if (/^(<|>=)$/.test(operator) && whole.startsWith(text as string)) return undefined;
  return (
    `Check the comparison of ${showPath(pathOf(left)!)} with ${show(text)}. A time of day is ` +
    `a string with all digits of its unit. Write ${show(whole)}.`
  );
}

function dayMistake(e: Expression, of: MeaningOf): string | undefined {
  if (e.kind !== "call") return undefined;
  const [, part] = LOCAL_GETTER.exec(e.name) ?? [];
  const isZoned = ["dayIn", "weekIn", "monthIn"].some((name) => isCallOf(e, name));
  const day = part ? e.args[0] : isZoned ? e.args[1] : undefined;
  if (!day || of(day)?.name !== "day") return undefined;
  const isWest = part ? MIDNIGHTS.some((it) => it.getTimezoneOffset() > 0) : mayBeWest(e.args[0]!);
  if (!isWest) return undefined;
  const what = `${showPath(pathOf(day)!)} is a day, which is read as midnight in UTC.`;
  return part
    ? `${what} In this machine's time zone, ${e.name}() sees the day before. Write getUTC${part}().`
    : `${what} West of Greenwich, ${e.name}() sees the day before. Give it the zone "UTC".`;
}

/** One that a record names may be any. */
function mayBeWest(zone: Expression): boolean {
  if (isConditional(zone)) return zone.args.slice(1).some(mayBeWest);
  if (zone.kind !== "constant") return nodesOf(zone).some(({ kind }) => kind === "input");
  try {
    return MIDNIGHTS.some((it) => !it.toJSON().startsWith(dayIn(zone.value as string, it)));
  } catch {
    // The run reports an unknown zone.
    return false;
  }
}

async function sumMistake(e: Expression, of: MeaningOf, { samples }: Reading) {
  if (e.kind !== "operator" || e.name !== "+" || e.args.length !== 2) return undefined;
  const mayBeNumber = (it: Expression) =>
    it.kind === "constant" ? typeof it.value === "number" : of(it)?.name === "wide";
  for (const meaning of e.args.every(mayBeNumber) ? e.args.map(of) : []) {
    if (meaning?.name !== "wide") continue;
    const values = await samples.valuesOf(meaning.table, meaning.column);
    const text = values?.find((it) => typeof it === "string");
    if (text !== undefined)
      return (
        `The column ${show(meaning.column)} has values such as ${show(text)}, which are too long ` +
        `for a number. They are read as strings, so + joins them. Declare the column as ` +
        `"${meaning.type}" and use plus(), or as "float" to round it.`
      );
  }
  return undefined;
}
