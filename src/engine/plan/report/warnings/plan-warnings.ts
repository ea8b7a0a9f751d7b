/** The warnings about a program as it is written. */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { show } from "../../../../base/wording/show.ts";
import { type DataType, memberOf } from "../../../../types/data-type.ts";
import type { Expression } from "../../../query/expressions/expression.ts";
import { DATA, type ValueType } from "../../../query/expressions/value-type.ts";
import { type PlanNode, replacedKeyOf } from "../../../query/logical/plan.ts";
import { Properties } from "../../../query/logical/properties.ts";
import { recordTypeOf } from "../../../query/physical/schema/record-type.ts";
import type { Table } from "../../dataset/optimize-plan.ts";
import { columnWarnings } from "./column-warnings.ts";
import { concatWarnings } from "./concat-warnings.ts";
import { jsonWarnings } from "./json-warnings.ts";
import { likelyTypeOf } from "./likely-types.ts";
import { meaningWarnings } from "./meaning-warnings.ts";
import { missingWarnings } from "./missing-warnings.ts";
import { nullWarnings } from "./null-warnings.ts";
import { Samples } from "./samples.ts";
import { typeWarnings } from "./type-warnings.ts";

export async function planWarnings(
  nodes: readonly PlanNode[],
  expressions: ReadonlyMap<object, Expression>,
  tables: ReadonlyMap<Site, Table>,
): Promise<[Site, string][]> {
  const properties = new Properties(expressions, ({ format, site }) => {
    const { schema } = tables.get(site)!;
    return withoutNulls(recordTypeOf(format, schema), schema);
  });
  const likely = new Properties(expressions, ({ site }) => likelyTypeOf(tables.get(site)!));
  const reading = { properties, likely, samples: new Samples(tables) };
  return [
    ...nodes.flatMap(keyWarnings),
    ...nullWarnings(nodes, properties),
    ...(await typeWarnings(nodes, reading)),
    ...(await columnWarnings(nodes, reading)),
    ...(await meaningWarnings(nodes, reading)),
    ...(await missingWarnings(nodes, reading)),
    ...concatWarnings(nodes, reading),
    ...(await jsonWarnings(nodes, properties, tables)),
  ];
}

function keyWarnings(node: PlanNode): [Site, string][] {
  const name = replacedKeyOf(node);
  if (name === undefined) return [];
  const advice =
    "Give the measure another name, as in aggregate((of) => ({ groups: of.count() })).";
  return [[node.site, `The measure ${show(name)} replaces the key of that name. ${advice}`]];
}

/** Only a column of JSON has nulls. In one of CSV that is not declared, an empty cell is "". */
function withoutNulls(type: ValueType, schema: DataType): ValueType {
  if (type.kind !== "object") return type;
  const fields = Array.from(type.fields, ([name, it]): [string, ValueType] => {
    const isKnown = !/^(json|encoded|unknown)$/.test(memberOf(schema, name).kind);
    return [name, isKnown ? { ...it, mayBeNull: false } : it];
  });
  return { ...type, fields: new Map(fields), others: DATA };
}
