/** Derives from the operators above a source the predicate by which its scan may skip rows. */

import type { ColumnTest, ScanFilter } from "../../../../api/scan.ts";
import { UNKNOWN } from "../../../../types/data-type.ts";
import {
  call,
  constant,
  type Expression,
  INPUT,
  operator,
  yieldedBy,
} from "../../expressions/expression.ts";
import { typeOf } from "../../expressions/typing.ts";
import type { ValueType } from "../../expressions/value-type.ts";
import { field, pathsOf, transform } from "../../expressions/walk.ts";
import type { ReadSource } from "../add-writers.ts";
import type { Graph, Operator } from "../operators.ts";
import { recordTypeOf } from "../schema/record-type.ts";
import { columnTests } from "./column-tests.ts";
import { judge, KeySet } from "./judge.ts";
import type { ReadersOf } from "./selecting.ts";
import { beforeMap, mayGiveItems, TRUE } from "./through-maps.ts";

/** Of a join that drops the rows without a match: their key, and where the other side has keys. */
export interface KeyProbe extends KeySet {
  readonly field: string;
}

/** Each field costs statistics, and multiplies the cases of a verdict. */
const MAPPED_FIELDS_MAX = 8;

/** Undefined if no row can be skipped. */
export function scanFilter(
  graph: Graph,
  source: ReadSource,
  readersOf: ReadersOf,
  probes: ReadonlyMap<Operator, KeyProbe> = new Map(),
): Omit<ScanFilter, "counts"> | undefined {
  if (graph.isOptimized === false || source.withKeys) return undefined;
  const record = recordTypeOf(source.format, UNKNOWN);
  /** It is false for a record that every branch drops. With `type`, it looks past maps too. */
  const isNeeded = (of: Operator, type?: ValueType): Expression => {
    const branches = readersOf(of)?.map((reader) => {
      if (reader.kind === "map" || reader.kind === "flatMap") {
        const e = type && !reader.pickers && graph.expressions.get(reader.f);
        if (!e) return TRUE;
        if (reader.kind === "flatMap") return mayGiveItems(yieldedBy(e) ?? e);
        const later = isNeeded(reader, typeOf(e, type));
        return later === TRUE ? TRUE : beforeMap(later, e, type);
      }
      const probe = probes.get(reader);
      const own = probe
        ? call("has", constant(new KeySet(probe)), field(INPUT, probe.field))
        : conditionOf(graph, reader);
      if (probe && !(reader.kind === "join" && reader.isRuntimeFilter)) return own!;
      return own ? operator("&&", own, isNeeded(reader, type)) : TRUE;
    });
    if (!branches?.length || branches.includes(TRUE)) return TRUE;
    return branches.reduce((all, each) => operator("||", all, each));
  };
  const [direct, mapped] = [isNeeded(source.operator), isNeeded(source.operator, record)];
  const predicate = fieldsIn(mapped).length <= MAPPED_FIELDS_MAX ? mapped : direct;
  if (predicate === TRUE) return undefined;
  let tests: ColumnTest[] | undefined;
  return {
    // A test of single rows would compute the columns of a map a second time.
    tests: () => (tests ??= columnTests(direct, record)),
    fields: fieldsIn(predicate),
    judge: (zones) => judge(predicate, zones, record),
  };
}

function fieldsIn(e: Expression): string[] {
  return [...new Set(pathsOf(e).flatMap((path) => path.slice(0, 1)))];
}

function conditionOf({ expressions }: Graph, reader: Operator): Expression | undefined {
  if (reader.kind !== "filter") return undefined;
  const [own, name] = [expressions.get(reader.f), reader.field];
  if (own === undefined || name === undefined) return own;
  return transform(own, (e) => (e.kind === "input" ? field(INPUT, name) : e));
}
