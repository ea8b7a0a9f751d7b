/**
 * Peers that are packages of Python: ClickHouse (as chdb), polars, DuckDB, the generator of TPC-H.
 * The benchmark installs each in a virtual environment of its own when it needs it.
 * A run is a few lines of Python.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Contender, FoundTool, Tool } from "../suite.ts";
import { sqlText } from "./duckdb.ts";
import type { PeerFolders } from "./packages.ts";
import { firstLineOf } from "./program.ts";

type PythonOptions = PeerFolders & { readonly slots: number };

export abstract class PythonPackage implements Tool {
  abstract readonly name: string;
  /** What pip installs, with spaces between the packages. */
  protected abstract readonly requirement: string;
  /** Python that prints the version. */
  protected abstract readonly printVersion: string;
  protected readonly options: PythonOptions;

  constructor(options: PythonOptions) {
    this.options = options;
  }

  protected get python(): string {
    return path.join(this.#environment, "bin", "python");
  }

  get #environment(): string {
    return path.join(this.options.dataRoot, this.name);
  }

  find(): FoundTool {
    const absent = this.#install();
    if (absent !== undefined) {
      rmSync(this.#environment, { recursive: true, force: true });
      return { absent };
    }
    const version = firstLineOf(this.python, ["-c", this.printVersion]);
    return version === undefined ? { absent: `${this.requirement} does not load` } : { version };
  }

  /** Returns the reason if it fails. */
  #install(): string | undefined {
    const [{ say }, { requirement }] = [this.options, this];
    const installed = path.join(this.#environment, "installed.txt");
    if (existsSync(installed) && readFileSync(installed, "utf8") === requirement) return undefined;
    say(`installing ${requirement} into the benchmark's data folder`);
    const venv = spawnSync("python3", ["-m", "venv", this.#environment]);
    if (venv.status !== 0) return "Python 3 with venv is not here";
    const flags = ["-m", "pip", "install", "--quiet", "--disable-pip-version-check"];
    const pip = spawnSync(this.python, [...flags, ...requirement.split(" ")], { encoding: "utf8" });
    if (pip.status !== 0) {
      say(pip.stderr.split("\n").slice(0, 4).join("\n"));
      return `pip could not install ${requirement}`;
    }
    writeFileSync(installed, requirement);
    return undefined;
  }
}

/** What `pipeline_functions.py` needs. */
export const FUNCTION_PACKAGES =
  "numpy==2.6.0 pyarrow==27.0.0 selectolax==1.0.2 ua-parser[regex]==1.0.2";

export class DuckdbPython extends PythonPackage {
  readonly name = "duckdb-python";
  protected readonly requirement = `duckdb==2.0.1 ${FUNCTION_PACKAGES}`;
  protected readonly printVersion = "import duckdb; print('DuckDB ' + duckdb.__version__)";

  pipeline(name: string): Contender {
    const { root, slots } = this.options;
    const script = path.join(root, "bench", "peers", "duckdb-pipelines.py");
    return {
      id: this.name,
      label: `DuckDB with Python, ${slots} threads`,
      tool: this,
      command: ({ output }) => ({ argv: [this.python, script, name, String(slots), output] }),
      output: ({ output }) => [output],
    };
  }
}

export class Clickhouse extends PythonPackage {
  readonly name = "clickhouse";
  protected readonly requirement = "chdb-core==26.12.0";
  protected readonly printVersion = "import chdb; print('ClickHouse ' + chdb.engine_version)";

  /** Writes the rows of a query as lines, with tabs between their fields. */
  contender(select: string): Contender {
    const { slots } = this.options;
    return {
      id: this.name,
      label: `ClickHouse, ${slots} threads`,
      tool: this,
      command: ({ output }) => ({
        argv: [
          this.python,
          "-c",
          "import sys, chdb; chdb.query(sys.argv[1])",
          `${select} INTO OUTFILE ${sqlText(output)} FORMAT TSVRaw SETTINGS max_threads = ${slots}`,
        ],
      }),
      output: ({ output }) => [output],
    };
  }
}

export class Polars extends PythonPackage {
  readonly name = "polars";
  protected readonly requirement = "polars==2.2.0";
  protected readonly printVersion = "import polars; print('polars ' + polars.__version__)";

  /** The same for a lazy frame. `frame` is Python, in which `path` is the input. */
  contender(input: string, frame: string): Contender {
    const { slots } = this.options;
    const program = [
      "import sys, polars as pl",
      "path, output = sys.argv[1:]",
      `rows = (${frame}).collect(engine="streaming")`,
      'rows.write_csv(output, separator="\\t", include_header=False)',
    ];
    return {
      id: this.name,
      label: `polars, ${slots} threads`,
      tool: this,
      command: ({ output }) => ({
        argv: [this.python, "-c", program.join("\n"), input, output],
        env: { POLARS_MAX_THREADS: String(slots) },
      }),
      output: ({ output }) => [output],
    };
  }

  /** A query of `polars-queries.py`. */
  query(name: string): Contender {
    const { root, slots } = this.options;
    const script = path.join(root, "bench", "peers", "polars-queries.py");
    return {
      id: this.name,
      label: "polars",
      tool: this,
      command: ({ output }) => ({
        argv: [this.python, script, name, output],
        env: { POLARS_MAX_THREADS: String(slots) },
      }),
      output: ({ output }) => [output],
    };
  }
}

/** The rows of lineitem at the scale factor 1. */
const TPCH_ROWS = 6_000_000;

export class Tpchgen extends PythonPackage {
  readonly name = "tpchgen";
  protected readonly requirement = "tpchgen-cli==4.0.0";
  protected readonly printVersion =
    "import importlib.metadata as m; print(m.version('tpchgen-cli'))";

  /** Writes the tables as Parquet. `rows` are those of lineitem. */
  write(folder: string, rows: number): void {
    const flags = ["-s", String(rows / TPCH_ROWS)];
    const program = path.join(path.dirname(this.python), "tpchgen-cli");
    execFileSync(program, ["parquet", ...flags], { cwd: folder, stdio: "pipe" });
  }
}
