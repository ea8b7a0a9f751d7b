/** The types of the columns of `parquetOutput()`: named by the job, or derived from its codecs. */

import type { ColumnValue, ColumnValues, TypeName } from "../../../types/type-names.ts";
import { typeNamed } from "../../../types/type-names.ts";

/** The values of each type of column. */
export type ParquetCells = ColumnValues & {
  [Name in Exclude<TypeName, keyof ColumnValues>]: ColumnValue<Name>;
};

/** The type of a column of `parquetOutput()`. */
export type ParquetOutputKind = TypeName;

/** Derives the column kinds from a codec's name: `tuple(string(), int())` gives two columns. */
export function kindsOfCodec(name: string): ParquetOutputKind[] {
  const [, combinator = "", inner = ""] = /^(\w+)\((.*)\)$/s.exec(name) ?? [];
  if (combinator === "tuple" || combinator === "grouped") return partsOf(inner).flatMap(kindOf);
  return [kindOf(name)];
}

function kindOf(name: string): ParquetOutputKind {
  const [, combinator = "", inner = ""] = /^(\w+)\((.*)\)$/s.exec(name) ?? [];
  if (combinator === "optional") return kindOf(inner);
  // A scalar codec has the name of its type. All others are written as JSON.
  return typeNamed(combinator)?.isGeneral ? (combinator as TypeName) : "json";
}

/** Splits an argument list at the commas that are outside parentheses. */
function partsOf(text: string): string[] {
  const parts: string[] = [];
  let [start, depth] = [0, 0];
  for (const [index, character] of [...text].entries()) {
    if (character === "(") depth++;
    if (character === ")") depth--;
    if (character !== "," || depth > 0) continue;
    parts.push(text.slice(start, index).trim());
    start = index + 1;
  }
  const last = text.slice(start).trim();
  return last === "" ? parts : [...parts, last];
}
