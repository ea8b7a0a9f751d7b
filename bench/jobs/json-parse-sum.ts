/** Adds up the bytes of each URL. The job itself parses each line, with all its properties. */

import { defineJob, int, string, sum, text } from "sheaf";

export default defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    const { url, bytes } = JSON.parse(line) as { url: string; bytes: number };
    emit(url, bytes);
  },
  combine: sum,
  reduce: sum,
});
