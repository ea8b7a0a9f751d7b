/** Measures the time that a job takes at least: one line of input, from start to exit. */

import { linesInAnyOrder } from "../measure/answers.ts";
import type { Suite } from "../suite.ts";
import { ONE_BY_ONE, type Setting, type SuiteMaker } from "./setting.ts";

export const startup: SuiteMaker = {
  make({ slots, data, tools }: Setting): Suite {
    const input = data.oneLine();
    const { sheaf } = tools;
    return {
      title: "Start to exit",
      input: "one line of text",
      inputPaths: [input],
      contenders: [
        sheaf.contender({
          id: "sheaf",
          label: `Sheaf, ${ONE_BY_ONE}, ${slots} slots`,
          job: "word-count-one-by-one",
          input,
        }),
      ],
      answer: linesInAnyOrder,
      comparisons: [],
    };
  },
};
