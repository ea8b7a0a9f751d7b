/** What all suites are made from. */

import type { DataFolder } from "../data/data-folder.ts";
import { bytesInOrder } from "../measure/answers.ts";
import type { Toolbox } from "../peers/toolbox.ts";
import type { Suite, Tool } from "../suite.ts";

export interface Setting {
  /** The folder of the repository. */
  readonly root: string;
  /** The size of the input, for most suites. */
  readonly sizeBytes: number;
  /** How many threads each contender may use, unless its label says otherwise. */
  readonly slots: number;
  /** How many measurements the median of a probe is taken from. */
  readonly rounds: number;
  /** The number of workers in clusters with many workers. */
  readonly workers: number;
  /** How many times a leader is killed. */
  readonly leaderDeaths: number;
  readonly data: DataFolder;
  readonly tools: Toolbox;
  /** Looks for a tool that the data need. */
  readonly isPresent: (tool: Tool) => boolean;
}

/** Makes a suite and its input data. */
export interface SuiteMaker {
  make(setting: Setting): Suite;
}

/** The fields of a suite that has only probes. */
export const NO_CONTENDERS = {
  contenders: [],
  comparisons: [],
  answer: bytesInOrder,
} satisfies Partial<Suite>;

/** The name of jobs/word-count-one-by-one.ts. "word count" alone is the job of the README. */
export const ONE_BY_ONE = "word count, words emitted one by one";
