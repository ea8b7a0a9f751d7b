/**
 * Chooses how to declare the columns of a Parquet table, from the schema that a run uses and from
 * the statistics in the footers. Rows are read only for a column whose footers leave it open.
 */

import type { InputFile } from "../../api/input.ts";
import { parquet } from "../../formats/parquet/parquet.ts";
import type { ParquetFile } from "../../formats/parquet/parquet-file.ts";
import type { StoredColumn } from "../../formats/parquet/parquet-schema.ts";
import { storedNumber } from "../../formats/parquet/pruning/zones.ts";
import { ALL_COLUMNS } from "../../formats/parquet/selection.ts";
import { tableSchema } from "../../formats/parquet/table-schema.ts";
import { DATE_DAYS_MAX } from "../../formats/parquet/values/times.ts";
import { nullType } from "../../formats/parquet/values/value-types.ts";
import { deltaTypesByFile } from "../../formats/tables/current-files.ts";
import type { DataType } from "../../types/data-type.ts";
import { EXACT_DIGITS } from "../../types/decimal.ts";
import { DAY_MS, TICKS_PER_MS } from "../../types/times.ts";
import { findKinds } from "./column-kinds.ts";
import { partitionColumns } from "./partition-columns.ts";
import type { PeekedColumn, PeekedFile } from "./peeked-file.ts";

interface ColumnStatistics {
  readonly mayHaveNulls: boolean;
  /** The greatest absolute value among the stored integers; NaN if that is not known. */
  readonly magnitude: number;
}

/** What the footers say about a column, and the kinds that can read it, the best first. */
interface Stored extends ColumnStatistics {
  readonly kinds: readonly string[];
  /** Whether it has only nulls, so that its type in the files means nothing. */
  readonly isVoid: boolean;
}

export async function parquetColumns(
  first: PeekedFile,
  files: readonly InputFile[],
): Promise<PeekedColumn[]> {
  const stored = new Map<string, Stored>();
  const logs = await deltaTypesByFile(files);
  const schema = await tableSchema(files, ALL_COLUMNS, logs, (file) => note(file, stored));
  const log = logs.get(first.file);
  const logged = log && new Map(Array.from(log.columns, ([name, { kind }]) => [name, kind]));
  const partitions = partitionColumns(files, logged).map(
    (it): PeekedColumn => ({ ...it, isCopiedAsText: !logged?.has(it.name) }),
  );
  const columns = new Map<string, PeekedColumn>();
  for (const { name, type, mayBeAbsent } of schema.kind === "struct" ? schema.fields : []) {
    const facts = stored.get(name);
    const partition = facts ? undefined : partitions.find((column) => column.name === name);
    const mark = mayBeAbsent || (!type.isRequired && facts?.mayHaveNulls !== false) ? "?" : "";
    const kind = facts && certainKind(type, facts);
    const found = partition ?? (kind ? { kind } : await sampled(first, name, type, facts));
    columns.set(name, partition ?? { ...found, name, type, kind: found.kind + mark });
  }
  for (const [name, kind] of logged ?? [])
    if (!columns.has(name)) columns.set(name, { name, kind: `${kind}?` });
  return [...columns.values()];
}

function note(file: ParquetFile, stored: Map<string, Stored>): void {
  const seen = new Set<string>();
  for (const column of file.columns) {
    const { name, type } = column;
    const [own, known] = [statisticsOf(file, column), stored.get(name)];
    const isVoid =
      ((own.mayHaveNulls || file.rows === 0) && file.hasNoValues(column)) || type === nullType;
    const kinds = Object.keys(type.kinds).filter((kind) => kind !== "float");
    const common =
      known?.isVoid === false
        ? known.kinds.filter((kind) => isVoid || kinds.includes(kind))
        : kinds;
    stored.set(name, {
      // A name that two columns have cannot be declared.
      kinds: seen.has(name) ? [] : common,
      isVoid: isVoid && known?.isVoid !== false,
      mayHaveNulls: own.mayHaveNulls || known?.mayHaveNulls === true,
      magnitude: Math.max(isVoid ? 0 : own.magnitude, known?.magnitude ?? 0),
    });
    seen.add(name);
  }
}

function statisticsOf(file: ParquetFile, column: StoredColumn): ColumnStatistics {
  const { node, type } = column;
  const hasIntegers = node.element.type === "INT32" || node.element.type === "INT64";
  let [mayHaveNulls, magnitude] = [false, hasIntegers ? 0 : Number.NaN];
  for (const group of file.groups) {
    const { nulls, min, max, isLegacy } = file.statisticsIn(group, column);
    const bound = (bytes?: Buffer) =>
      Number(bytes && !isLegacy ? storedNumber(bytes, column) : undefined);
    const [least, greatest] = [bound(min), bound(max)];
    const isWrapped = type.meaning?.name === "unsigned" && greatest < 0;
    mayHaveNulls ||= nulls !== 0;
    if (nulls !== group.rows)
      magnitude = Math.max(magnitude, -least, isWrapped ? 2 ** 64 : greatest);
  }
  return { mayHaveNulls, magnitude };
}

/** The kind that reads every value, if the footers prove that. */
function certainKind(type: DataType, { kinds, magnitude }: Stored): string | undefined {
  if (kinds.length === 0) return undefined;
  switch (type.kind) {
    case "int":
      if (type.bits < 64 || magnitude <= Number.MAX_SAFE_INTEGER) return "int";
      return Number.isNaN(magnitude) ? undefined : "bigint";
    case "float":
      return "number";
    case "decimal":
      if (type.precision > EXACT_DIGITS && !(magnitude < 10 ** EXACT_DIGITS)) return undefined;
      return type.scale === 0 ? "int" : "number";
    case "day":
      return magnitude <= DATE_DAYS_MAX ? "date" : undefined;
    case "timestamp": {
      const most = Math.min(2 ** 63, DATE_DAYS_MAX * DAY_MS * TICKS_PER_MS[type.unit]);
      return type.isInt96 || magnitude < most ? "date" : undefined;
    }
    case "bytes":
    case "null":
    case "encoded":
    case "unknown":
      return undefined;
    default:
      return kinds[0];
  }
}

async function sampled(first: PeekedFile, name: string, type: DataType, facts: Stored | undefined) {
  const read = (_: string, kind: string) => parquet({ columns: { [name]: kind as "string" } });
  const kinds = facts?.kinds ?? [];
  const [found] = kinds.length > 0 ? (await findKinds(first, [name], kinds, read)).columns : [];
  const kind = found?.kind.replace("?", "") ?? "json";
  const isWhole = type.kind === "int" || (type.kind === "decimal" && type.scale === 0);
  const takesAll =
    kind === "bytes" ||
    (kind === "bigint" && isWhole) ||
    (kind === "string" && /int|decimal/.test(type.kind));
  return { kind, isUnsure: !takesAll };
}
