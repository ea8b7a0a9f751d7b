/**
 * Warnings about `ndjson<T>()`, whose type nothing checks. The first records show a misspelt name,
 * and a text that the type calls a `Date`.
 */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { show } from "../../../../base/wording/show.ts";
import { nearest } from "../../../../base/wording/suggest.ts";
import type { Expression } from "../../../query/expressions/expression.ts";
import { infer } from "../../../query/expressions/typing.ts";
import type { Path } from "../../../query/expressions/uses.ts";
import { DATA } from "../../../query/expressions/value-type.ts";
import { nodesOf, pathOf } from "../../../query/expressions/walk.ts";
import { inputsOf, type PlanNode } from "../../../query/logical/plan.ts";
import type { Properties } from "../../../query/logical/properties.ts";
import type { Table } from "../../dataset/optimize-plan.ts";
import { firstRecordsOf } from "../../dataset/table-statistics.ts";
import {
  functionsAt,
  requiredFields,
  scannedPath,
  showPath,
  testedPaths,
  valuesAt,
} from "./field-reads.ts";

const SAMPLE_RECORDS = 100;
const SHORT_NAME_CHARS_MAX = 4;
const EXAMPLE_CHARS_MAX = 40;

/** A field that a function reads. */
interface Read {
  readonly path: Path;
  readonly site: Site;
  /** Set if an operator converts it to a number. */
  readonly isNumeric: boolean;
}

export async function jsonWarnings(
  nodes: readonly PlanNode[],
  properties: Properties,
  tables: ReadonlyMap<Site, Table>,
): Promise<[Site, string][]> {
  const warnings = new Map<string, Site>();
  if (!nodes.some((it) => it.kind === "files" && it.format.guarantee === "data")) return [];
  for (const [scan, reads] of readsByScan(nodes, properties)) {
    const { source, files } = tables.get(scan)!;
    const sample = await firstRecordsOf(source.format, files, SAMPLE_RECORDS);
    for (const read of reads) {
      const message = read.isNumeric ? textWarning(read, sample) : nameWarning(read, reads, sample);
      if (message && !warnings.has(message)) warnings.set(message, read.site);
    }
  }
  return Array.from(warnings, ([message, site]) => [site, message]);
}

function readsByScan(nodes: readonly PlanNode[], properties: Properties): Map<Site, Read[]> {
  const all = new Map<Site, Read[]>();
  for (const node of nodes.toReversed())
    for (const [port, input] of inputsOf(node).entries()) {
      const note = (value: Expression, isNumeric: boolean): void => {
        const [scan, path] = scannedPath(input, value, properties) ?? [];
        if (scan?.format.guarantee !== "data") return;
        const read = { path: path!, site: node.site, isNumeric };
        all.set(scan.site, [...(all.get(scan.site) ?? []), read]);
      };
      for (const e of functionsAt(node, port, properties)) {
        for (const value of requiredFields(e)) note(value, false);
        for (const value of numericFields(e)) note(value, true);
      }
    }
  return all;
}

/** Those in arithmetic, or compared with a number or a date, unless `typeof` tests them. */
function numericFields(root: Expression): Expression[] {
  const operators = nodesOf(root).filter((e) => e.kind === "operator");
  const tested = testedPaths(root);
  const { types } = infer(root, DATA);
  const isNumber = (e: Expression) => /^(number|date)$/.test(types.get(e)?.kind ?? "");
  const converts = ({ name, args }: (typeof operators)[number]) =>
    /^[<>]=?$/.test(name)
      ? args.some(isNumber)
      : /^[-*/]$/.test(name) || (name === "+" && !args[1]);
  return operators
    .flatMap((e) => (converts(e) ? e.args : []))
    .filter((e) => pathOf(e)?.length && !tested.includes(String(pathOf(e))));
}

/** A field may be rare. So it warns only if the records have a similar one that nothing reads. */
function nameWarning({ path }: Read, all: readonly Read[], sample: readonly unknown[]) {
  const [outer, name] = [path.slice(0, -1), path.at(-1)!];
  const owners = valuesAt(sample, outer).filter((it) => Object(it) === it && !Array.isArray(it));
  if (valuesAt(owners, [name]).length > 0) return undefined;
  const names = [...new Set(owners.flatMap((it) => Object.keys(it as object)))];
  const meant = nearest(
    name,
    names.filter((it) => mayBeMeant(it, name)),
  );
  if (meant === undefined || all.some((it) => String(it.path) === String([...outer, meant])))
    return undefined;
  return `The first records have no field ${showPath(path)}, so it is undefined. Did you mean ${show(meant)}?`;
}

/** Short names such as "id" and "ip" are similar by chance, unless they have the same letters. */
function mayBeMeant(other: string, name: string): boolean {
  const lettersOf = (text: string) => String([...text.toLowerCase()].sort());
  return name.length > SHORT_NAME_CHARS_MAX || lettersOf(other) === lettersOf(name);
}

function textWarning({ path }: Read, sample: readonly unknown[]) {
  const values = valuesAt(sample, path).filter((it) => it !== null);
  const isNoNumber = (it: unknown) => typeof it === "string" && Number.isNaN(Number(it));
  if (values.length === 0 || !values.every(isNoNumber)) return undefined;
  return (
    `The field ${showPath(path)} is text such as ${show(values[0], EXAMPLE_CHARS_MAX)}, which is NaN as a number. ` +
    'Convert it, as with new Date(), or declare it in ndjson({ columns }), as with "date".'
  );
}
