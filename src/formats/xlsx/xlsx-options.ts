/** Checks the options of `xlsx()`, and makes the settings of its reader. */

import { isRegExp } from "node:util/types";
import { checkNames, oneOf, optionInvalid } from "../../api/format-options.ts";
import { RECORD_BYTES_LIMIT } from "../../base/limits.ts";
import { show } from "../../base/wording/show.ts";
import { csvSettings } from "../csv/csv-options.ts";
import type { CsvOptions } from "../csv/csv-types.ts";
import type { XlsxSettings } from "./xlsx-settings.ts";

const SHARED = "header totals skip decimal leadingZeros dates timeZone booleans empty others";

type Given = Partial<Pick<XlsxSettings, "sheet" | "merged">> & { readonly columns?: unknown };

export function xlsxSettings(options: CsvOptions & Given): XlsxSettings {
  checkNames("xlsx()", options, ["columns", "sheet", "merged", ...SHARED.split(" ")]);
  const { sheet, merged, ...shared } = options;
  if (sheet !== undefined && typeof sheet !== "string" && !isRegExp(sheet))
    throw optionInvalid("xlsx()", `"sheet" is a name or a regular expression, not ${show(sheet)}.`);
  // The first rows of a sheet are laid out in this grammar, for the detection of the table.
  const grammar = {
    ...({ separator: ",", quote: '"', escape: false, comment: false, rowNames: false } as const),
    ...{ encoding: "utf-8", rowBytesMax: RECORD_BYTES_LIMIT },
  };
  const repeats = merged && oneOf("xlsx()", "merged", merged, ["repeat", "first"]);
  return { ...csvSettings({ ...shared, ...grammar }, undefined, "xlsx"), sheet, merged: repeats };
}
