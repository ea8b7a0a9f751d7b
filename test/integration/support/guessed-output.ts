/** A job with a large CSV output, whose header a sample tells. With `isWrong`, it lacks a field. */

import { expect } from "vitest";
import { partsIn } from "../../spark/support/spark-run.ts";
import { sheaf } from "./command.ts";
import type { RunFolder } from "./run-folder.ts";

/** Gives its file, and the parts of a local run that stores its records. `turns` slow it down. */
export async function guessedOutput(folder: RunFolder, isWrong: boolean, turns = 0) {
  const lines = Array.from({ length: 18_000 }, (_, id) =>
    JSON.stringify({ id, text: "x".repeat(999), ...(isWrong && id === 1500 && { rare: 1 }) }),
  );
  folder.write("guessed.ndjson", lines.join("\n"));
  const jobWith = (loops: number) => `import { from, ndjson } from "sheaf";
export default from(ndjson(), { path: ${JSON.stringify(folder.at("guessed.ndjson"))} })
  .map(({ text, ...others }) => others)
  .filter(({ id }) => { let n = id; for (let i = 0; i < ${loops}; i++) n = (n * 31 + i) % 1009; return n >= 0; })
  .write({ format: "csv" });`;
  // The turns change no record, so the local run needs none.
  folder.write("guessed.ts", jobWith(0));
  const output = folder.freshOutput();
  const ended = await sheaf(folder.path, "run", "guessed.ts", "-o", output, "--no-optimize");
  expect(ended.code, ended.stderr).toBe(0);
  folder.write("guessed.ts", jobWith(turns));
  return { job: "guessed.ts", expected: partsIn(output) };
}
