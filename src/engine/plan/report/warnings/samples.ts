/** The samples of tables that confirm warnings. Each is read once, and only if it is asked for. */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { otherFieldsOf } from "../../../../api/scan.ts";
import { partitionTexts } from "../../../../formats/rows/partition-values.ts";
import type { Table } from "../../dataset/optimize-plan.ts";
import { firstRecordsOf, tableStatistics } from "../../dataset/table-statistics.ts";

const SAMPLES_MAX = 8;
const LAST_RECORDS = 100;

export class Samples {
  readonly #tables: ReadonlyMap<Site, Table>;
  readonly #known = new Map<Table, Map<string, unknown[]>>();
  readonly #partial = new Map<Table, readonly string[]>();
  #count = 0;

  constructor(tables: ReadonlyMap<Site, Table>) {
    this.#tables = tables;
  }

  get tables(): Table[] {
    return [...this.#tables.values()];
  }

  tableOf({ site }: { readonly site: Site }): Table {
    return this.#tables.get(site)!;
  }

  /** Whether a later file of a table may have a column that its first header lacks. */
  async mayHave(name: string): Promise<boolean> {
    for (const table of this.#tables.values()) {
      const { source, files, schema } = table;
      const isKnown = schema.kind === "struct" && schema.fields.some((it) => it.name === name);
      if (otherFieldsOf(source.format) !== "texts" || files.length < 2 || isKnown) continue;
      if ((await this.valuesOf(table, name))?.length !== 0) return true;
    }
    return false;
  }

  /** The columns that only some files have. Of CSV, it compares the first file with the last. */
  async partialColumnsOf(table: Table): Promise<readonly string[]> {
    const { source, files, schema } = table;
    if (files.length < 2 || schema.kind !== "struct") return [];
    if (otherFieldsOf(source.format) !== "texts")
      return schema.fields.flatMap((it) => (it.mayBeAbsent ? it.name : []));
    if (!this.#partial.has(table)) {
      const [last] = await firstRecordsOf(source.format, files.slice(-1), 1);
      const first = new Set(schema.fields.map(({ name }) => name));
      this.#partial.set(
        table,
        last ? [...first.symmetricDifference(new Set(Object.keys(last)))] : [],
      );
    }
    return this.#partial.get(table)!;
  }

  /** Some values of a column that are not missing. Undefined after too many samples. */
  async valuesOf(table: Table, name: string): Promise<unknown[] | undefined> {
    const inFolders = table.files.flatMap((file) => partitionTexts(file).get(name) ?? []);
    if (inFolders.length > 0) return [...new Set(inFolders)];
    const known = this.#known.get(table) ?? new Map<string, unknown[]>();
    if (known.has(name) || this.#count++ >= SAMPLES_MAX) return known.get(name);
    const wanted = new Map([[name, "values"] as const]);
    const [{ format }, { files }] = [table.source, table];
    const { sample } = await tableStatistics(format, files, wanted);
    // Where the files of a table differ, the last is the most likely to.
    const last = files.slice(1).slice(-1);
    sample.push(...(await firstRecordsOf(format.only?.([name]) ?? format, last, LAST_RECORDS)));
    const values = sample.map((it) => Reflect.get(Object(it), name)).filter((it) => it != null);
    this.#known.set(table, known.set(name, values));
    return values;
  }
}
