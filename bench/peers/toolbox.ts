/** The tools of all contenders. */

import type { Tool } from "../suite.ts";
import { Duckdb } from "./duckdb.ts";
import { PlainNode } from "./plain-node.ts";
import { programTool } from "./program.ts";
import { Clickhouse, DuckdbPython, Polars, Tpchgen } from "./python-package.ts";
import { Sheaf } from "./sheaf.ts";
import { Spark } from "./spark.ts";

export interface Toolbox {
  readonly sheaf: Sheaf;
  readonly mawk: Tool;
  readonly sort: Tool;
  readonly grep: Tool;
  readonly ripgrep: Tool;
  readonly duckdb: Duckdb;
  readonly duckdbPython: DuckdbPython;
  readonly node: PlainNode;
  readonly clickhouse: Clickhouse;
  readonly polars: Polars;
  readonly tpchgen: Tpchgen;
  readonly spark: Spark;
}

/** The settings that the tools need. */
export interface ToolboxOptions {
  /** The root folder of the repository. */
  readonly root: string;
  /** The folder for files that can be created again. */
  readonly dataRoot: string;
  readonly slots: number;
  readonly say: (line: string) => void;
}

export function makeToolbox(options: ToolboxOptions): Toolbox {
  return {
    sheaf: new Sheaf(options),
    mawk: programTool("mawk", ["-W", "version"], "mawk"),
    sort: programTool("sort", ["--version"], "GNU coreutils"),
    grep: programTool("grep", ["--version"], "GNU grep"),
    ripgrep: programTool("rg", ["--version"], "ripgrep"),
    duckdb: new Duckdb(options),
    duckdbPython: new DuckdbPython(options),
    node: new PlainNode(options),
    clickhouse: new Clickhouse(options),
    polars: new Polars(options),
    tpchgen: new Tpchgen(options),
    spark: new Spark(options),
  };
}
