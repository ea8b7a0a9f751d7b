/** The error for a table whose rows are not simply those of its files. */

import { SheafError } from "../../base/error.ts";
import { portablePath } from "../../base/paths/path-bytes.ts";

export type TableKind = "Delta" | "Iceberg" | "Hudi";

const WITH_SPARK = (format: string): string =>
  `in Spark: spark.read.format("${format}").load(TABLE).write.parquet("rows")`;

const EXPORTS: Readonly<Record<TableKind, string>> = {
  Delta: WITH_SPARK("delta"),
  Iceberg:
    'in Python: pyarrow.parquet.write_table(catalog.load_table(NAME).scan().to_arrow(), "rows.parquet")',
  Hudi: WITH_SPARK("hudi"),
};

export function tableRefused(root: string, kind: TableKind, why: string): SheafError {
  const file = portablePath(root);
  return new SheafError(
    "INPUT_UNREADABLE",
    `Cannot read the ${kind} table ${file}: ${why}. Write its current rows as plain Parquet ` +
      `files, and give the job these; for example ${EXPORTS[kind]}. To read files as they are, ` +
      `copy them out of the table's folder${kind === "Iceberg" ? ", under other names" : ""}.`,
    { data: { file } },
  );
}
