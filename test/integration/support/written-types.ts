/** Runs a dataset that is given as text, and reads what it has written. */

import { readFileSync } from "node:fs";
import { parquetMetadata } from "hyparquet";
import * as sheaf from "sheaf";
import { typeOfLeaf } from "../../../src/formats/parquet/parquet-types.ts";
import { typeName } from "../../../src/types/type-names.ts";
import { IN_THIS_THREAD } from "../../support/fast-paths.ts";
import { RunFolder } from "./run-folder.ts";

export type Files = Record<string, string | Uint8Array>;

/** Runs an expression. `rows` are the Parquet files in `in`, and `read()` names another input. */
export async function outputOf(expression: string, files: Files, ending = "csv") {
  using folder = new RunFolder(files);
  const read = (format: sheaf.InputFormat<unknown, unknown>, name: string) =>
    sheaf.from(format, { name, path: folder.at(name) });
  const scope = { ...sheaf, read, rows: read(sheaf.parquet(), "in") };
  const build = new Function("{ rows, read, from, csv, ndjson, parquet }", `return ${expression}`);
  const [output, warnings] = [folder.at(`out.${ending}`), [] as string[]];
  const onEvent = (event: sheaf.JobEvent) =>
    void (event.type === "warning" && warnings.push(event.message));
  const { steps } = await sheaf.run(build(scope), {
    ...IN_THIS_THREAD,
    output,
    partitions: 1,
    onEvent,
  });
  const bytes = readFileSync(output);
  return { bytes, text: bytes.toString(), warnings, steps: steps.length };
}

export async function typesIn(expression: string, files: Files): Promise<string> {
  const { schema } = parquetMetadata((await outputOf(expression, files, "parquet")).bytes);
  return schema
    .flatMap((it) => (it.type ? `${it.name} ${typeName(typeOfLeaf(it))}` : []))
    .join("; ");
}
