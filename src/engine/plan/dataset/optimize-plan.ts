/**
 * Runs the optimizer, and reads for it what it needs of the tables.
 *
 * What always holds: the result follows from the program and the files, so a new leader agrees.
 */

import type { Site } from "../../../api/dataset/nodes.ts";
import { type InputFile, sizeOf } from "../../../api/input.ts";
import { remembered } from "../../../base/cache/code-cache.ts";
import { KIB } from "../../../base/limits.ts";
import type { DataType } from "../../../types/data-type.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { liftAll } from "../../query/expressions/lift.ts";
import { Cardinality, type Statistics } from "../../query/logical/cardinality.ts";
import {
  functionsOf,
  joinedNodes,
  type LogicalPlan,
  nodesOf,
  type PlanNode,
} from "../../query/logical/plan.ts";
import { Properties } from "../../query/logical/properties.ts";
import type { Source } from "../../query/physical/operators.ts";
import { recordTypeOf } from "../../query/physical/schema/record-type.ts";
import { largeCounts } from "../../query/rules/distinct-aggregation.ts";
import { countedBy } from "../../query/rules/distinct-counting.ts";
import {
  COST_BASED_RULES,
  HEURISTIC_RULES,
  type Optimized,
  optimize,
} from "../../query/rules/optimize.ts";
import { manyCellsOf } from "../../query/rules/pivot-aggregation.ts";
import { totalsOf } from "../../query/rules/window-aggregation.ts";
import { type ColumnUse, tableStatistics } from "./table-statistics.ts";

/** An input with its files. */
export interface Table {
  readonly source: Source;
  readonly files: readonly InputFile[];
  readonly schema: DataType;
}

/** Smaller inputs are joined sooner than they are sampled. */
const SAMPLED_BYTES_MIN = 256 * KIB;

export class Optimizer {
  readonly properties: Properties;
  readonly #written: LogicalPlan;
  readonly #tables: ReadonlyMap<Site, Table>;

  private constructor(
    written: LogicalPlan,
    tables: ReadonlyMap<Site, Table>,
    properties: Properties,
  ) {
    this.properties = properties;
    this.#written = written;
    this.#tables = tables;
  }

  static async open(
    written: LogicalPlan,
    tables: ReadonlyMap<Site, Table>,
    bundle: JobBundle,
  ): Promise<Optimizer> {
    const context = { remember: remembered, bundle };
    const expressions = await liftAll(functionsOf(nodesOf(written)), context);
    const properties = new Properties(expressions, ({ format, site }) =>
      recordTypeOf(format, tables.get(site)!.schema),
    );
    return new Optimizer(written, tables, properties);
  }

  /** The candidates, the best first. The second has the joins in their written order. */
  async plans(skipsNoRecord: boolean): Promise<{ plans: Optimized[]; cardinality: Cardinality }> {
    const { properties } = this;
    let cardinality = new Cardinality(properties, () => undefined);
    const pushed = optimize(this.#written, HEURISTIC_RULES, {
      properties,
      cardinality,
      skipsNoRecord,
    });
    if (sizeOf([...this.#tables.values()].flatMap(({ files }) => files)) >= SAMPLED_BYTES_MIN)
      cardinality = await this.cardinalityOf(joinedNodes(pushed), nodesOf(pushed));
    const best = optimize(pushed, COST_BASED_RULES, { properties, cardinality, skipsNoRecord });
    return { plans: [...new Set([best, pushed])], cardinality };
  }

  /**
   * Estimates once without statistics, to learn which of them the rows of `nodes` need, and the
   * distinct counts, windows and pivots among `others`.
   */
  async cardinalityOf(
    nodes: readonly PlanNode[],
    others: readonly PlanNode[] = [],
  ): Promise<Cardinality> {
    const wanted = new Map<Site, Map<string, ColumnUse>>();
    const trial = new Cardinality(this.properties, ({ site }, columns, isKey) => {
      const uses = wanted.get(site) ?? new Map<string, ColumnUse>();
      for (const name of columns)
        uses.set(name, isKey && uses.get(name) !== "values" ? "key" : "values");
      wanted.set(site, uses);
      return undefined;
    });
    for (const node of nodes) trial.rowsOf(node);
    for (const node of others)
      for (const ask of [countedBy, largeCounts, totalsOf, manyCellsOf])
        ask(node, { properties: this.properties, cardinality: trial });
    const found = new Map<Site, Statistics>();
    for (const [site, columns] of wanted) {
      const { source, files } = this.#tables.get(site)!;
      const statistics = await tableStatistics(source.format, files, columns);
      if (files.length > 0)
        found.set(site, source.withKeys ? { ...statistics, sample: [] } : statistics);
    }
    return new Cardinality(this.properties, ({ site }, columns, isKey) => {
      const [statistics, uses] = [found.get(site), wanted.get(site)];
      const hasAll = columns.every((name) =>
        isKey ? uses?.has(name) : uses?.get(name) === "values",
      );
      return hasAll ? statistics : statistics && { ...statistics, sample: [] };
    });
  }
}
