/** Counts words. The job itself finds them, with a regular expression. */

import { defineJob, int, string, sum, text } from "sheaf";

export default defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    for (const word of line.match(/\p{L}+/gu) ?? []) emit(word, 1);
  },
  combine: sum,
  reduce: sum,
});
