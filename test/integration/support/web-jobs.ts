/** The same rows as CSV and as Parquet, with jobs that add them up. */

import { gzipSync } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { childEnvironment } from "../../support/child-environment.ts";
import { Command, type Ended } from "./command.ts";

const IDS = Array.from({ length: 30_000 }, (_, id) => id);
const kindOf = (id: number) => (id % 2 === 0 ? "even" : "odd");
const CSV = `id,kind\n${IDS.map((id) => `${id},${kindOf(id)}\n`).join("")}`;
const columnData = [
  { name: "id", data: IDS, type: "INT32" as const },
  { name: "kind", data: IDS.map(kindOf), type: "STRING" as const },
];

export const WEB_FILES = {
  "a.csv": CSV,
  "a.csv.gz": gzipSync(CSV),
  "a.parquet": new Uint8Array(
    parquetWriteBuffer({ columnData, rowGroupSize: 5_000, codec: "UNCOMPRESSED" }),
  ),
};
export const SUMS = "even\t224985000\nodd\t225000000\n";

const jobOf = (format: string) => `
  import { defineJob, int, ${format}, string, sum } from "sheaf";
  export default defineJob({
    input: ${format}({ columns: { id: "int", kind: "string" } }),
    intermediate: { key: string(), value: int() },
    map: (_position, { id, kind }, emit) => emit(kind, id),
    reduce: sum,
  });`;
export const WEB_JOBS = { "csv.ts": jobOf("csv"), "parquet.ts": jobOf("parquet") };

/** Adds up the file at a URL, in small splits, to standard output unless `flags` say otherwise. */
export function addUp(
  folder: string,
  url: string,
  env: Record<string, string> = {},
  flags = ["-o", "-", "--slots", "1"],
): Promise<Ended> {
  const job = url.includes(".parquet") ? "parquet.ts" : "csv.ts";
  const words = ["run", job, url, "-R", "1", "--split-size", "64KiB", ...flags];
  return new Command(folder, words, false, childEnvironment(env)).ended();
}
