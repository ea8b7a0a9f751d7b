/** Pipelines that need a function, against a plain script, DuckDB with Python, and PySpark. */

import type { PIPELINE_INPUTS } from "../data/pipeline-inputs.ts";
import { tableRows } from "../measure/answers.ts";
import { countText } from "../report/figures.ts";
import { inFolder, USUAL_BYTES } from "./datasets.ts";
import { NO_CONTENDERS, type SuiteMaker } from "./setting.ts";

export const userAgents = pipeline("user-agents", "User agents", 2e6, "requests, as NDJSON");
export const htmlText = pipeline("html-text", "HTML to text", 30e3, "pages of 5.5 KB, as NDJSON");
export const minhash = pipeline("minhash", "MinHash", 60e3, "documents of 300 words, as NDJSON");
export const sessions = pipeline("sessions", "Sessions", 10e6, "clicks, as CSV");

/** `usualRows` are those at the default size. */
function pipeline(
  name: keyof typeof PIPELINE_INPUTS,
  title: string,
  usualRows: number,
  what: string,
): SuiteMaker {
  return {
    make({ sizeBytes, slots, data, tools, isPresent }) {
      const rows = Math.round((usualRows * sizeBytes) / USUAL_BYTES);
      const named = { title: `Pipeline: ${title}`, input: `${countText(rows)} ${what}` };
      if (!isPresent(tools.node)) return { ...named, ...NO_CONTENDERS, inputPaths: [] };
      const cwd = data.pipeline(name, rows);
      const job = `../pipelines/${name}`;
      const ours = tools.sheaf.contender({ id: "sheaf", label: `Sheaf, ${slots} slots`, job });
      const peers = [
        tools.node.pipeline(name),
        tools.duckdbPython.pipeline(name),
        tools.spark.contender({ id: "spark", job: name }),
      ];
      return {
        ...named,
        inputPaths: [cwd],
        contenders: [ours, ...peers].map((each) => inFolder(each, cwd, "tsv")),
        answer: tableRows("\t"),
        comparisons: peers.map(({ id }) => ({ name: title, ours: "sheaf", peer: id })),
      };
    },
  };
}
