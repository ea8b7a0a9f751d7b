/** Derives from the filters above a source the predicate by which its scan may skip rows. */

import type { ColumnTest, ScanFilter } from "../../../../api/scan.ts";
import { UNKNOWN } from "../../../../types/data-type.ts";
import { call, constant, type Expression, INPUT, operator } from "../../expressions/expression.ts";
import { field, pathsOf, transform } from "../../expressions/walk.ts";
import type { ReadSource } from "../add-writers.ts";
import type { Graph, Operator } from "../operators.ts";
import { recordTypeOf } from "../schema/record-type.ts";
import { columnTests } from "./column-tests.ts";
import { judge, KeySet } from "./judge.ts";

/** Undefined if all records of the operator are needed, as when they are stored. */
export type ReadersOf = (operator: Operator) => readonly Operator[] | undefined;

/** Of a join that drops the rows without a match: their key, and where the other side has keys. */
export interface KeyProbe extends KeySet {
  readonly field: string;
}

const TRUE = constant(true);

/** Undefined if no row can be skipped. */
export function scanFilter(
  graph: Graph,
  source: ReadSource,
  readersOf: ReadersOf,
  probes: ReadonlyMap<Operator, KeyProbe> = new Map(),
): Omit<ScanFilter, "counts"> | undefined {
  /** It is false for a record that every branch drops. */
  const isNeeded = (of: Operator): Expression => {
    const branches = readersOf(of)?.map((reader) => {
      const probe = probes.get(reader);
      const own = probe
        ? call("has", constant(new KeySet(probe)), field(INPUT, probe.field))
        : conditionOf(graph, reader);
      if (probe && !(reader.kind === "join" && reader.isRuntimeFilter)) return own!;
      return own ? operator("&&", own, isNeeded(reader)) : TRUE;
    });
    if (!branches?.length || branches.includes(TRUE)) return TRUE;
    return branches.reduce((all, each) => operator("||", all, each));
  };
  const predicate =
    graph.isOptimized === false || source.withKeys ? TRUE : isNeeded(source.operator);
  if (predicate === TRUE) return undefined;
  const record = recordTypeOf(source.format, UNKNOWN);
  let tests: ColumnTest[] | undefined;
  return {
    tests: () => (tests ??= columnTests(predicate, record)),
    fields: [...new Set(pathsOf(predicate).flatMap((path) => path.slice(0, 1)))],
    judge: (zones) => judge(predicate, zones, record),
  };
}

function conditionOf({ expressions }: Graph, reader: Operator): Expression | undefined {
  if (reader.kind !== "filter") return undefined;
  const [own, name] = [expressions.get(reader.f), reader.field];
  if (own === undefined || name === undefined) return own;
  return transform(own, (e) => (e.kind === "input" ? field(INPUT, name) : e));
}
