/**
 * The process that is measured for DuckDB: `duckdb-query THREADS SCRATCH STATEMENT...`, or
 * `--version`. It is compiled to JavaScript before the first run, so that no measurement includes
 * that time.
 */

import { createRequire } from "node:module";

/**
 * The part of DuckDB's package that is used. The package is not installed when types are checked.
 */
interface DuckdbModule {
  readonly DuckDBInstance: {
    create(path: string, options: Readonly<Record<string, string>>): Promise<Instance>;
  };
  version(): string;
}
interface Instance {
  connect(): Promise<{ run(sql: string): Promise<unknown> }>;
}

// For `import`, Node scans the package for its exports, which adds a third to DuckDB's start.
const duckdb = createRequire(import.meta.url)("@duckdb/node-api") as DuckdbModule;
const [threads, scratch, ...statements] = process.argv.slice(2);

if (threads === "--version" || threads === undefined || scratch === undefined) {
  console.log(duckdb.version());
} else {
  const options = { threads, temp_directory: scratch };
  const instance = await duckdb.DuckDBInstance.create(":memory:", options);
  const connection = await instance.connect();
  for (const statement of statements) await connection.run(statement);
}
