/**
 * Finds out which peers can be measured. It looks for each tool once, when the first suite needs
 * it, because that may install the tool.
 */

import type { FoundTool, Suite, Tool } from "../suite.ts";

/** The names that `--peers` accepts. */
export const PEER_NAMES = [
  "mawk",
  "sort",
  "grep",
  "rg",
  "duckdb",
  "duckdb-python",
  "clickhouse",
  "polars",
  "tpchgen",
  "spark",
] as const;

export class PeerTools {
  readonly #chosen: ReadonlySet<string>;
  readonly #found = new Map<string, FoundTool>();

  /** @param chosen names of peers. Sheaf, its containers and plain Node are always used. */
  constructor(chosen: Iterable<string>) {
    this.#chosen = new Set(["sheaf", "containers", "node", ...chosen]);
  }

  look(tool: Tool): FoundTool {
    let found = this.#found.get(tool.name);
    if (found === undefined) {
      found = this.#chosen.has(tool.name) ? tool.find() : { absent: "left out by --peers" };
      this.#found.set(tool.name, found);
    }
    return found;
  }

  /** The versions of the tools that a suite needs and that are there, by name. */
  versionsOf({ contenders, probes = [] }: Suite): ReadonlyMap<string, string> {
    return new Map(
      [...contenders, ...probes].flatMap(({ tool }) => {
        const found = this.look(tool);
        return "version" in found ? [[tool.name, found.version] as const] : [];
      }),
    );
  }
}
