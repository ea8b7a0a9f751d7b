/** `sheaf stream` with `cat` as mapper and reducer, against Sheaf's own sort of the same lines. */

import { linesInAnyOrder } from "../measure/answers.ts";
import { partFiles } from "../peers/sheaf.ts";
import { sizeText } from "../report/figures.ts";
import type { Contender, Suite } from "../suite.ts";
import type { Setting, SuiteMaker } from "./setting.ts";

export const streaming: SuiteMaker = {
  make({ sizeBytes, slots, data, tools: { sheaf } }: Setting): Suite {
    const input = data.lines(sizeBytes);
    const words = ["stream", "--mapper", "cat", "--reducer", "cat", input, "--slots", `${slots}`];
    const contenders = ["1", "8"].flatMap((reduces): Contender[] => [
      {
        id: `stream ${reduces}`,
        label: `sheaf stream, R = ${reduces}`,
        tool: sheaf,
        command: ({ output }) => ({ argv: [sheaf.program, ...words, "-R", reduces, "-o", output] }),
        output: partFiles,
      },
      sheaf.contender({
        id: `sort ${reduces}`,
        label: `the sort of lines, R = ${reduces}`,
        job: "sort-lines",
        input,
        flags: ["-R", reduces],
      }),
    ]);
    return {
      title: "Streaming",
      input: `${sizeText(sizeBytes)} of text in lines of 40 to 120 bytes`,
      inputPaths: [input],
      contenders,
      answer: linesInAnyOrder,
      comparisons: [
        { name: "streaming, R = 1", ours: "stream 1", peer: "sort 1" },
        { name: "streaming, R = 8", ours: "stream 8", peer: "sort 8" },
        { name: "streaming, R = 1", ours: "stream 1", peer: "sort 8" },
      ],
    };
  },
};
