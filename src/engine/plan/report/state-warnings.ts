/** The warnings about variables that change from record to record (`syntax/changing-variables.ts`). */

import { remembered } from "../../../base/cache/code-cache.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { displayPath } from "../../bundle/job-name.ts";
import { sourcesOf } from "../../bundle/source-map.ts";

/** Code without any of these is not parsed, and gets no warning. */
const MAY_CHANGE =
  /\+\+|--|([-+*/%|&^?]|<<|>>)=|\.(add|set|push|unshift)\(|(?<!\b(var|let|const) [^=\n]{1,200}) = /;
const WARNINGS_MAX = 3;

const ADVICE = {
  collection: "Use distinct() to drop duplicates, and groupBy() or a reduce for state by key.",
  value:
    "To number or compare records in order, keep the variable inside groupBy(...).sortBy(...)" +
    ".flatMap() or a reduce. To count, use a counter.",
};

export async function stateWarnings(
  bundle: JobBundle,
  functions: readonly unknown[] = [],
): Promise<string[]> {
  const { code } = bundle;
  const sources = functions
    .flatMap((f) => (typeof f === "function" ? Function.prototype.toString.call(f) : []))
    .filter((source) => code.includes(source));
  if (sources.length === 0 || !MAY_CHANGE.test(code)) return [];
  const found = await remembered(`state ${bundle.hash} ${sources}`, async () =>
    (await import("../../query/expressions/syntax/changing-variables.ts")).changingVariables(
      sources,
      code,
    ),
  );
  return found.slice(0, WARNINGS_MAX).flatMap(({ name, offset, isCollection }) => {
    const lines = code.slice(0, offset).split("\n");
    const at = sourcesOf(bundle).locate(lines.length, lines.at(-1)!.length + 1);
    if (at === undefined || !sourcesOf(bundle).isOwn(at.file)) return [];
    return (
      `${displayPath(at.file, bundle.cwd)}:${at.line}: "${name.split("$_$")[0]}" changes from record to record. Each ` +
      "slot has its own copy, so a result that depends on it varies with slots and retries. " +
      ADVICE[isCollection ? "collection" : "value"]
    );
  });
}
