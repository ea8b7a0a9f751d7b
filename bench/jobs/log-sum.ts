/** Adds up the bytes of each URL in the log of a web server. A regular expression parses a line. */

import { defineJob, int, string, sum, text } from "sheaf";

const REQUEST = /"GET ([^ ]+) [^"]*" \d+ (\d+)/;

export default defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    const match = REQUEST.exec(line);
    if (match !== null) emit(match[1]!, Number(match[2]));
  },
  combine: sum,
  reduce: sum,
});
