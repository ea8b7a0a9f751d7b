/**
 * Looks at the first records of a job's input for what the job would miss in silence: a column that
 * none of them has, values in MongoDB's wrappers, and columns in the names of folders.
 */

import type { InputFile } from "../../api/input.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { columnIndexes } from "../rows/columns.ts";
import { partitionTexts, partitionValue } from "../rows/partition-values.ts";
import { WRAPPED } from "./extended-json.ts";
import type { JsonColumns } from "./json-columns.ts";

/** The name of a property at any depth, if it has no escapes. */
const NAME = /"([^"\\]{0,200})"\s*:/g;

/** Remarks about a file that begins with this text; none for most files. */
export function recordRemarks(file: InputFile, text: string, columns?: JsonColumns): string[] {
  const names = [...new Set(Array.from(text.matchAll(NAME), ([, name]) => name!))];
  if (columns !== undefined) return names.length === 0 ? [] : missingColumns(file, names, columns);
  const remarks: string[] = [];
  const wrapper = WRAPPED.exec(text)?.[1];
  if (wrapper !== undefined) {
    remarks.push(`{"${wrapper}": ...} stays an object, but ndjson({ columns }) reads its value`);
  }
  const folder = [...partitionTexts(file).keys()].find(
    (key) => columnIndexes(key, names).length === 0,
  );
  if (folder !== undefined) {
    remarks.push(`only ndjson({ columns }) reads "${folder}" from the name of its folder`);
  }
  return remarks;
}

/** A required column that is missing makes its record a bad one, so it needs no remark. */
function missingColumns(file: InputFile, names: readonly string[], columns: JsonColumns): string[] {
  const found = new Set(names.map((name) => columns.looseIndexOf(name)));
  return columns.wanted.flatMap(({ column, isOptional }, index) => {
    // A name that is not plain ASCII may be written with escapes.
    const isFound = found.has(index) || names.includes(column) || /[^ -~]|["\\/]/.test(column);
    const asText = { column, kind: "string", isOptional } as const;
    if (!isOptional || isFound || partitionValue(file, asText) !== undefined) return [];
    const meant = nearest(column, names);
    return [
      `its first records have no "${column}"${meant === undefined ? "" : `, but "${meant}"`}`,
    ];
  });
}
