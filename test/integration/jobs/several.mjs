/** Jobs and pipelines of one module, made in different ways; one of them is its default export. */

import { defineJob, identity, int, outputOf, pipeline, string, text } from "sheaf";

/** Repeats each line this many times. */
function repeatLines(times) {
  return defineJob({
    input: text(),
    intermediate: { key: string(), value: int() },
    map: (_position, line, emit) => emit(line.repeat(times), 1),
    reduce: identity,
  });
}

export const once = repeatLines(1);
export const twice = repeatLines(2);
/** Its declaration does not show which name gets the job. */
export const [picked] = [repeatLines(3)];

/** Removes the first letter. */
export const shorter = defineJob({
  input: outputOf(once),
  intermediate: { key: string(), value: int() },
  map: (line, count, emit) => emit(line.slice(1), count),
  reduce: identity,
});

export const started = pipeline(once);
export const shortened = started.step(shorter);

export default started
  .step(shorter)
  .step(shorter)
  .repeat(shorter, { times: 2, until: ({ iteration }) => iteration === 9 });
