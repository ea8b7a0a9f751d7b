/** Inverted index: for each word, the files that contain it, sorted. */

import path from "node:path";
import { linesInAnyOrder } from "../measure/answers.ts";
import { SQL_PLAIN, sqlLines } from "../peers/duckdb.ts";
import { shellContender } from "../peers/shell.ts";
import { sizeText } from "../report/figures.ts";
import type { Suite } from "../suite.ts";
import type { Setting, SuiteMaker } from "./setting.ts";

/**
 * The first mawk prints each word once for each file. So sort gets an eighth of the words, in the
 * order of the files. This pipeline is more than twice as fast as `sort -u` alone.
 */
const PIPELINE = `cd "$2" && mawk '
  FNR == 1 { split("", seen) }
  { for (i = 1; i <= NF; i++) if (!($i in seen)) { seen[$i]; print $i "\\t" FILENAME } }
' *.txt | sort --parallel="$1" -S 50% -T "$SCRATCH" | mawk -F '\\t' '
  $1 != word { if (NR > 1) printf "\\n"; word = $1; printf "%s\\t%s", word, $2; next }
  { printf ",%s", $2 }
  END { printf "\\n" }
'`;

export const invertedIndex: SuiteMaker = {
  make({ sizeBytes, slots, data, tools }: Setting): Suite {
    const folder = data.manyFiles(sizeBytes);
    const name = "inverted index";
    return {
      title: "Inverted index",
      input: `${sizeText(sizeBytes)} of text in files of 500 KB`,
      inputPaths: [folder],
      contenders: [
        tools.sheaf.contender({
          id: "sheaf",
          label: `Sheaf, ${slots} slots`,
          job: "inverted-index",
          input: folder,
        }),
        shellContender({
          id: "pipeline",
          label: "mawk | sort | mawk",
          tool: tools.mawk,
          script: PIPELINE,
          args: [String(slots), folder],
        }),
        tools.duckdb.contender({
          id: "duckdb",
          label: `DuckDB, ${slots} threads`,
          sql: (output) => [
            "SET preserve_insertion_order = false",
            `COPY (SELECT word, array_to_string(list_sort(list(DISTINCT file)), ',') FROM (
               SELECT parse_filename(filename) AS file, unnest(string_split(line, ' ')) AS word
               FROM ${sqlLines(path.join(folder, "*.txt"), ", filename = true")}
             ) GROUP BY word) TO ${output} ${SQL_PLAIN}`,
          ],
        }),
        tools.spark.contender({ id: "spark", job: "inverted-index", args: [folder] }),
      ],
      answer: linesInAnyOrder,
      comparisons: [
        { name, ours: "sheaf", peer: "pipeline" },
        { name, ours: "sheaf", peer: "spark" },
        { name, ours: "sheaf", peer: "duckdb" },
      ],
    };
  },
};
