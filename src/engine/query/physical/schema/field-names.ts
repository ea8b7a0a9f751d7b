/** Refuses a misspelt field before anything runs, if the program declares the fields. */

import type { Picker, Site } from "../../../../api/dataset/nodes.ts";
import { errorAt } from "../../../../api/defined-in.ts";
import { jobInvalid } from "../../../../base/error.ts";
import { show } from "../../../../base/wording/show.ts";
import { nearest } from "../../../../base/wording/suggest.ts";
import { type DataType, fieldNames } from "../../../../types/data-type.ts";

const NAMES_SHOWN_MAX = 30;

/** @throws SheafError `JOB_INVALID` if a name is none of the known fields. */
export function checkFieldNames(
  pickers: readonly (Picker | undefined)[],
  schema: DataType,
  site: Site,
): void {
  const names = fieldNames(schema);
  const wrong = pickers.find((by) => typeof by === "string" && names?.includes(by) === false);
  if (typeof wrong !== "string") return;
  throw errorAt(
    site,
    jobInvalid(`There is no field ${show(wrong)}. ${fieldAdvice(wrong, names!)}`),
  );
}

/** Names the field that was probably meant, or else the fields that there are. */
export function fieldAdvice(wrong: string, names: readonly string[]): string {
  const meant = nearest(wrong, names);
  if (meant !== undefined) return `Did you mean ${show(meant)}?`;
  const shown = names.slice(0, NAMES_SHOWN_MAX).map((name) => show(name, 50));
  return `The fields are ${shown.join(", ")}${names.length > shown.length ? ", ..." : ""}.`;
}
