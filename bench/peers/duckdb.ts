/**
 * DuckDB as a peer: a process of Node that only runs SQL with DuckDB's own package. This takes 0.1
 * s more than DuckDB's command line. The benchmark installs the package in its own folder when it
 * needs it. Users of Sheaf never install it.
 */

import { execFileSync, spawnSync } from "node:child_process";
import type { Contender, FoundTool, Tool } from "../suite.ts";
import { compilePeer, installPackage, type PeerFolders } from "./packages.ts";

/** A run of DuckDB. */
export interface DuckdbRun {
  readonly id: string;
  readonly label: string;
  /** Returns the statements. The last one writes the answer to `output`. */
  sql(output: string): readonly string[];
}

export class Duckdb implements Tool {
  readonly name = "duckdb";
  #script = "";
  readonly #folders: PeerFolders;
  readonly #slots: number;

  constructor(options: PeerFolders & { readonly slots: number }) {
    this.#folders = options;
    this.#slots = options.slots;
  }

  find(): FoundTool {
    return this.#install();
  }

  contender(run: DuckdbRun): Contender {
    return {
      id: run.id,
      label: run.label,
      tool: this,
      command: ({ output, scratch }) => ({
        argv: [
          process.execPath,
          this.#script,
          String(this.#slots),
          scratch,
          ...run.sql(sqlText(output)),
        ],
      }),
      output: ({ output }) => [output],
    };
  }

  /** Runs statements in a folder, without a measurement. */
  run(cwd: string, sql: readonly string[]): void {
    execFileSync(process.execPath, [this.#script, String(this.#slots), cwd, ...sql], { cwd });
  }

  #install(): FoundTool {
    if (!installPackage("@duckdb/node-api", this.#folders)) {
      return { absent: "its npm package could not be installed" };
    }
    this.#script = compilePeer("duckdb-query", this.#folders);
    const asked = spawnSync(process.execPath, [this.#script, "--version"], { encoding: "utf8" });
    if (asked.status === 0) return { version: `DuckDB ${asked.stdout.trim()}` };
    return { absent: "its npm package does not load on this machine" };
  }
}

/** The text as a literal of SQL. */
export function sqlText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/**
 * The lines of text files as a table with the column `line`. To read them in parallel, DuckDB must
 * read them as CSV with a delimiter that does not occur: `read_text` returns a whole file as one
 * value. Blocks of 8 MiB are slightly faster than the default.
 */
export function sqlLines(glob: string, options = ""): string {
  return (
    `read_csv(${sqlText(glob)}, columns = {'line': 'VARCHAR'}, header = false, ` +
    `auto_detect = false, delim = '\u0001', quote = '', escape = '', ` +
    `buffer_size = 8388608${options})`
  );
}

/** The options with which `COPY` writes one column as lines, or two columns separated by a tab. */
export const SQL_PLAIN = "(FORMAT csv, HEADER false, DELIMITER '\t', QUOTE '', ESCAPE '')";
