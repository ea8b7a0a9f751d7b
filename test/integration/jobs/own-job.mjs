/** A program that runs its own job and exports nothing: `node own-job.mjs INPUT OUTPUT`. */

import process from "node:process";
import { defineJob, identity, int, run, string, text } from "sheaf";

const [input, output] = process.argv.slice(2);

const job = defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, 1),
  reduce: identity,
});

const { parts } = await run(job, { inputs: [input], output, slots: 2 });
console.log(parts.length);
