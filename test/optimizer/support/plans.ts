/** Optimizes queries, given as source code, with statistics that a test states. */

import { from } from "../../../src/api/dataset/from.ts";
import { type LiftContext, liftAll } from "../../../src/engine/query/expressions/lift.ts";
import { Cardinality, type StatisticsOf } from "../../../src/engine/query/logical/cardinality.ts";
import { functionsOf, inputsOf, nodesOf } from "../../../src/engine/query/logical/plan.ts";
import { Properties } from "../../../src/engine/query/logical/properties.ts";
import { resolvePlan } from "../../../src/engine/query/logical/resolve.ts";
import { decodePlan, encodePlan } from "../../../src/engine/query/logical/serialize.ts";
import { recordTypeOf } from "../../../src/engine/query/physical/schema/record-type.ts";
import {
  COST_BASED_RULES,
  HEURISTIC_RULES,
  optimize,
} from "../../../src/engine/query/rules/optimize.ts";
import { csv } from "../../../src/formats/csv/csv.ts";
import { ndjson } from "../../../src/formats/json/ndjson.ts";
import { parquet } from "../../../src/formats/parquet/parquet.ts";
import { UNKNOWN } from "../../../src/types/data-type.ts";

export const RULES = [...HEURISTIC_RULES, ...COST_BASED_RULES];

/** Each query is an expression, which may use what `prelude` defines. */
export async function plansOf(
  prelude: string,
  queries: readonly string[],
  statisticsOf: StatisticsOf,
) {
  const code = `const { csv, from, ndjson, parquet } = sheaf;
    ${prelude}
    const all = from([]).concat(${queries.join(",\n")});`;
  const all = await resolvePlan(
    new Function("sheaf", `${code} return all;`)({ csv, from, ndjson, parquet }),
    {},
  );
  const context: LiftContext = { remember: (_, compute) => compute(), bundle: { code, hash: "" } };
  const expressions = await liftAll(functionsOf(nodesOf(all)), context);
  const properties = new Properties(expressions, ({ format }) => recordTypeOf(format, UNKNOWN));
  return inputsOf(all.outputs[0]!.of)
    .slice(1)
    .map((of) => {
      const written = { ...all, outputs: [{ ...all.outputs[0]!, of }] };
      const cardinality = new Cardinality(properties, statisticsOf);
      const optimized = optimize(written, RULES, { properties, cardinality, skipsNoRecord: true });
      const json = JSON.stringify(encodePlan(optimized, written, properties));
      return {
        written,
        optimized,
        properties,
        inSlot: () => decodePlan(JSON.parse(json), written, context),
      };
    });
}
