/**
 * What the program alone says about the fields of a dataset: those that an input declares, and
 * those that `select` and `aggregate` give. With them a misspelt name is refused before anything
 * runs, and an output has its columns even if it has no record.
 */

import type { DatasetNode, MeasureNode, Picker, Site } from "../../api/dataset/nodes.ts";
import { errorAt } from "../../api/defined-in.ts";
import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import type { KnownField } from "../../formats/records/destination.ts";

/** Undefined if only the records tell. */
export type KnownFields = readonly KnownField[] | undefined;

const NAMES_SHOWN_MAX = 30;

/** The fields of a node's records. `of` gives those of the nodes that it reads. */
export function knownFieldsOf(
  node: DatasetNode,
  of: (parent: DatasetNode) => KnownFields,
): KnownFields {
  const named = (name: string, parent: DatasetNode): KnownField =>
    of(parent)?.find((field) => field.name === name) ?? { name, type: undefined };
  switch (node.kind) {
    case "files": {
      const columns = node.withKeys ? undefined : node.format.columns;
      return columns && Object.entries(columns).map(([name, type]) => ({ name, type }));
    }
    case "filter":
    case "take":
    case "distinct":
    case "sort":
      return of(node.parent);
    case "groups":
      return typeof node.each === "number" ? of(node.parent) : undefined;
    case "join":
      return node.how === "semiJoin" || node.how === "antiJoin" ? of(node.left) : undefined;
    case "select":
      return node.names.map((name) => named(name, node.parent));
    case "aggregate": {
      const by = node.key?.by ?? [];
      if (typeof by === "function") return undefined;
      const typeOf = ({ kind, by: picker }: MeasureNode): string | undefined =>
        measureType(kind, typeof picker === "string" ? named(picker, node.parent).type : undefined);
      const fields = new Map(by.map((name) => [name, named(name, node.parent).type]));
      for (const measure of node.measures) fields.set(measure.name, typeOf(measure));
      return [...fields].map(([name, type]) => ({ name, type }));
    }
    default:
      return undefined;
  }
}

function measureType(kind: MeasureNode["kind"], type: string | undefined): string | undefined {
  switch (kind) {
    case "count":
    case "countDistinct":
      return "int";
    case "average":
    case "standardDeviation":
    case "quantile":
      return "number?";
    case "sum":
      return type?.startsWith("number") === true ? "number" : undefined;
    case "list":
      return undefined;
    default:
      return type === undefined || type.endsWith("?") ? type : `${type}?`;
  }
}

/** @throws SheafError `JOB_INVALID` if a name is none of the known fields. */
export function checkFieldNames(
  pickers: readonly (Picker | undefined)[],
  fields: KnownFields,
  site: Site,
): void {
  const names = fields?.map(({ name }) => name);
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
